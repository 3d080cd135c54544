package io.hearsay.internal.node.table;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import io.hearsay.Codec;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.table.ClientTable;
import io.hearsay.internal.shm.ReadStamp;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Owns the heap that a node retains for table reads: the values of all tables, and the idle readers
 * with their buffers. Thread-safe, and never blocks a reader.
 * <p>
 * A cached value carries a {@link ReadStamp}, which changes to other keys rarely invalidate. If the engine runs in this
 * process and no value has changed at all, a counter on the heap saves checking the stamp in shared memory. A periodic
 * sweep evicts the values whose stamps are not current. A full cache evicts the value that was added or swept first.
 */
public final class TableCache
{
    /** The estimated heap usage of a cached value's bookkeeping in bytes. */
    private static final int ENTRY_OVERHEAD = 232;
    /** Once the cache is full, it admits one of this many values, because an eviction costs more than a miss. */
    private static final int MISSES_PER_ADMISSION = 32;
    private static final int HEAP_FRACTION = 16;
    private static final int READER_SLOTS = 32;
    private static final int CHECKS_PER_STEP = 1_024;
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final NodeClient client;
    private final long maxLength;
    private final AtomicReferenceArray<Reader> idleReaders = new AtomicReferenceArray<>(READER_SLOTS);

    /** The sections that have values, so that new instances of a table find them. */
    private final Map<SectionKey, Section<?>> sections = new ConcurrentHashMap<>();

    /** Is true from an eviction for lack of space until the cache has shrunk by a sixteenth. */
    private volatile boolean isFull;
    /** Threads may lose each other's updates, which only delays an admission. */
    private int missCount;

    /** Guards the following fields and all changes to sections. No application code runs while it is held. */
    private final Lock lock = new ReentrantLock();

    /** The ends of the list of values, in the order of their eviction. */
    private Cached<?> oldest;
    private Cached<?> newest;
    private int count;
    private long length;
    private long sweptGeneration = NodeClient.NO_GENERATION;
    private long sweepDeadlineNs;
    private int uncheckedCount;

    record Reader(String name, ClientTable table, UnsafeBuffer key)
    {
    }

    /** The values that one codec has decoded from one table. Only the cache may modify the map. */
    record Section<V>(SectionKey key, ConcurrentHashMap<String, Cached<V>> values)
    {
    }

    /** Compares codecs by identity, because their own methods are application code. */
    private record SectionKey(String name, Codec<?> codec)
    {
        @Override
        public boolean equals(final Object other)
        {
            return other instanceof SectionKey key && codec == key.codec && name.equals(key.name);
        }

        @Override
        public int hashCode()
        {
            return name.hashCode() ^ System.identityHashCode(codec);
        }
    }

    /**
     * A value in the cache. The table's sorted keys can still refer to it after its eviction, so the eviction clears
     * its fields, and every reader must expect null.
     */
    static final class Cached<V>
    {
        final Section<V> section;
        volatile String key;

        /** The encoded value. It is null for text, which is decoded immediately. */
        volatile byte[] bytes;

        /** Is null until the bytes have been decoded, and for a mutable value. */
        volatile V value;

        private volatile ReadStamp stamp;
        private final int length;
        private Cached<?> older;
        private Cached<?> newer;

        /** A table generation that was read before the stamp was found to be current. */
        private volatile long generation = NodeClient.NO_GENERATION;

        /** @param valueLength an estimate of the heap that the encoded and the decoded value use, in bytes. */
        Cached(
            final Section<V> section,
            final String key,
            final ReadStamp stamp,
            final byte[] bytes,
            final V value,
            final int valueLength)
        {
            this.section = section;
            this.key = key;
            this.stamp = stamp;
            this.bytes = bytes;
            this.value = value;
            length = ENTRY_OVERHEAD + 2 * key.length() + valueLength;
        }

        boolean isCurrent(final long currentGeneration)
        {
            if (generation == currentGeneration && currentGeneration != NodeClient.NO_GENERATION)
            {
                return true;
            }

            final ReadStamp current = stamp;
            if (!current.isCurrent())
            {
                return false;
            }
            if (currentGeneration != NodeClient.NO_GENERATION && !current.expires())
            {
                generation = currentGeneration;
            }
            return true;
        }

        private void release()
        {
            stamp = ReadStamp.NEVER_CURRENT;
            key = null;
            bytes = null;
            value = null;
        }
    }

    public TableCache(final NodeClient client, final long tableLength, final long nowNs)
    {
        this.client = client;
        maxLength = Math.min(2 * tableLength, Runtime.getRuntime().maxMemory() / HEAP_FRACTION);
        sweepDeadlineNs = nowNs;
    }

    /** Returns a reader for exclusive use until it is passed to {@link #release}. */
    Reader acquire(final String name)
    {
        final Reader idle = idleReaders.getAndSet(slot(name), null);
        return idle != null && idle.name.equals(name) ?
            idle : new Reader(name, client.tables().open(name), new UnsafeBuffer());
    }

    void release(final Reader reader)
    {
        idleReaders.setRelease(slot(reader.name), reader);
    }

    private static int slot(final String name)
    {
        return Hashing.hash(name.hashCode() + System.identityHashCode(Thread.currentThread()), READER_SLOTS - 1);
    }

    @SuppressWarnings("unchecked")
    <V> Section<V> section(final String name, final Codec<V> codec)
    {
        final SectionKey key = new SectionKey(name, codec);
        final Section<V> existing = (Section<V>)sections.get(key);
        return existing == null ? new Section<>(key, new ConcurrentHashMap<>()) : existing;
    }

    /** Returns true if the value of a key that is not in the cache should be {@linkplain #offer offered}. */
    boolean admits()
    {
        return !isFull || ++missCount % MISSES_PER_ADMISSION == 0;
    }

    /** Returns false if a value would evict another, for which a pass over a whole table is no reason. */
    boolean hasSpace()
    {
        return !isFull;
    }

    /** Adds a value, and returns false if another thread is changing the cache. */
    <V> boolean offer(final Cached<V> added)
    {
        if (!lock.tryLock())
        {
            return false;
        }

        try
        {
            append(added);
            length += added.length;
            sections.putIfAbsent(added.section.key, added.section);
            final Cached<V> replaced = added.section.values.put(added.key, added);
            if (replaced != null)
            {
                evict(replaced);
            }
            while (length > maxLength)
            {
                isFull = true;
                evict(oldest);
            }
            // The key may have been removed after it was read, but before the latest sweep.
            sweptGeneration = NodeClient.NO_GENERATION;
            return true;
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Performs one short step of the sweep. Returns true if the sweep is incomplete. */
    public boolean onTimer(final long nowNs)
    {
        if (!lock.tryLock())
        {
            return true;
        }

        try
        {
            final long generation = client.tableGeneration();
            if (uncheckedCount == 0 && nowNs - sweepDeadlineNs >= 0)
            {
                final boolean isUnchanged = generation == sweptGeneration && generation != NodeClient.NO_GENERATION;
                uncheckedCount = isUnchanged ? 0 : count;
                sweptGeneration = generation;
                sweepDeadlineNs = nowNs + SWEEP_INTERVAL_NS;
                releaseReaders();
            }

            uncheckedCount = Math.min(uncheckedCount, count);
            for (int i = 0; i < CHECKS_PER_STEP && uncheckedCount > 0; i++, uncheckedCount--)
            {
                final Cached<?> first = oldest;
                if (first.isCurrent(generation))
                {
                    unlink(first);
                    append(first);
                }
                else
                {
                    evict(first);
                }
            }
            return uncheckedCount > 0;
        }
        finally
        {
            lock.unlock();
        }
    }

    public void clear()
    {
        lock.lock();
        try
        {
            while (oldest != null)
            {
                evict(oldest);
            }
            releaseReaders();
        }
        finally
        {
            lock.unlock();
        }
    }

    private void releaseReaders()
    {
        for (int i = 0; i < READER_SLOTS; i++)
        {
            idleReaders.setRelease(i, null);
        }
    }

    private void evict(final Cached<?> cached)
    {
        final Section<?> section = cached.section;
        unlink(cached);
        length -= cached.length;
        if (isFull && length < maxLength - maxLength / 16)
        {
            isFull = false;
        }
        section.values.remove(cached.key, cached);
        cached.release();
        if (section.values.isEmpty() && sections.get(section.key) == section)
        {
            sections.remove(section.key);
        }
    }

    private void append(final Cached<?> cached)
    {
        cached.older = newest;
        if (newest == null)
        {
            oldest = cached;
        }
        else
        {
            newest.newer = cached;
        }
        newest = cached;
        count++;
    }

    private void unlink(final Cached<?> cached)
    {
        if (cached.older == null)
        {
            oldest = cached.newer;
        }
        else
        {
            cached.older.newer = cached.newer;
        }
        if (cached.newer == null)
        {
            newest = cached.older;
        }
        else
        {
            cached.newer.older = cached.older;
        }
        cached.older = null;
        cached.newer = null;
        count--;
    }
}
