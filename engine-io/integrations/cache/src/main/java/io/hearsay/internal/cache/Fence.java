package io.hearsay.internal.cache;

import java.util.Collections;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;

import com.github.benmanes.caffeine.cache.Cache;
import org.agrona.collections.Hashing;

/**
 * Makes all changes to a Caffeine cache, and keeps outdated values out of it. Every invalidation takes the next number
 * of a sequence, and a <em>stamp</em> is the number from before a value was obtained. There is one rule:
 * <p>
 * <b>A value is stored only if no invalidation of its key follows its stamp, except those by its own writer.</b>
 * <p>
 * An invalidation covers one key, all keys with a {@linkplain Fingerprints fingerprint}, or all keys. The history has a
 * fixed number of slots, so a collision can reject a current value, but never admits an outdated value. Storing and
 * invalidating hold the lock of the fingerprint's stripe, so a racing value is either rejected or removed. Thread-safe.
 */
final class Fence<K, V>
{
    /** The writer of loads and of remote invalidations. It differs from every writer, including itself. */
    static final long ANONYMOUS = 0;
    static final int STRIPES = 1_024;

    private static final int ALL_KEYS_SLOT = 2 * STRIPES;

    /** All caches share the sequence, so that one stamp covers a transaction that uses several. */
    private static final AtomicLong SEQUENCE = new AtomicLong();

    private final Cache<K, V> entries;
    /** Each has the keys whose fingerprints select it, and is their lock. */
    private final AtomicReferenceArray<KeyIndex<K>> stripes = new AtomicReferenceArray<>(STRIPES);
    /** Has the slots of the fingerprints, then those of the keys' hash codes, and then the slot of all keys. */
    private final AtomicReferenceArray<Mark> history =
        new AtomicReferenceArray<>(Collections.nCopies(ALL_KEYS_SLOT + 1, Mark.NONE).toArray(Mark[]::new));
    private final LongAdder putCount = new LongAdder();
    private volatile boolean isClosed;

    /** The number and writer of the latest invalidation in a slot, and the latest number of any other writer. */
    private record Mark(long latest, long writer, long latestOfOthers)
    {
        static final Mark NONE = new Mark(0, ANONYMOUS, 0);

        long latestExcept(final long excepted)
        {
            return excepted == writer && excepted != ANONYMOUS ? latestOfOthers : latest;
        }
    }

    Fence(final Cache<K, V> entries)
    {
        this.entries = entries;
        mark(ALL_KEYS_SLOT, ANONYMOUS); // The invalidations from before the cache existed are unknown.
    }

    static long stamp()
    {
        return SEQUENCE.get();
    }

    boolean admits(final K key, final long fingerprint, final long stamp, final long writer)
    {
        return !isClosed &&
            stamp >= history.get(keySlot(key)).latestExcept(writer) &&
            stamp >= history.get(fingerprintSlot(fingerprint)).latestExcept(writer) &&
            stamp >= history.get(ALL_KEYS_SLOT).latestExcept(writer);
    }

    /** Stores a value if the rule admits it, and returns true if it did. */
    boolean put(final K key, final long fingerprint, final V value, final long stamp, final long writer)
    {
        final KeyIndex<K> stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            if (!admits(key, fingerprint, stamp, writer))
            {
                return false;
            }
            stripe.add(fingerprint, key);
            entries.put(key, value);
            putCount.increment();
            return true;
        }
    }

    /** Returns the value of a key if it has one. Otherwise, works like {@link #put} and returns null. */
    V putIfAbsent(final K key, final long fingerprint, final V value, final long stamp, final long writer)
    {
        synchronized (stripe(fingerprint))
        {
            final V previous = entries.policy().getIfPresentQuietly(key);
            if (previous == null)
            {
                put(key, fingerprint, value, stamp, writer);
            }
            return previous;
        }
    }

    /** Invalidates a key, and replaces its value if the new value is not null and the rule admits it. */
    void write(final K key, final long fingerprint, final V value, final long stamp, final long writer)
    {
        final KeyIndex<K> stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            if (value == null || !put(key, fingerprint, value, stamp, writer))
            {
                stripe.remove(fingerprint, key);
                entries.invalidate(key);
            }
            mark(keySlot(key), writer);
        }
    }

    /** Invalidates all keys with a fingerprint, and returns the number of entries that it has removed. */
    int invalidate(final long fingerprint)
    {
        final KeyIndex<K> stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            mark(fingerprintSlot(fingerprint), ANONYMOUS);
            int count = 0;
            for (final K key : stripe.removeAll(fingerprint))
            {
                count += entries.asMap().remove(key) != null ? 1 : 0;
            }
            return count;
        }
    }

    /** Invalidates all keys. Taking each lock waits for the puts that have not seen the mark. */
    void clear(final long writer)
    {
        mark(ALL_KEYS_SLOT, writer);
        for (int i = 0; i < STRIPES; i++)
        {
            final KeyIndex<K> stripe = stripes.get(i);
            if (stripe != null)
            {
                synchronized (stripe)
                {
                    entries.invalidateAll(stripe.clear());
                }
            }
        }
        entries.invalidateAll();
    }

    /** Removes all values, and admits no more. */
    void close()
    {
        isClosed = true;
        clear(ANONYMOUS);
    }

    boolean isClosed()
    {
        return isClosed;
    }

    long putCount()
    {
        return putCount.sum();
    }

    private void mark(final int slot, final long writer)
    {
        history.updateAndGet(slot, mark -> new Mark(SEQUENCE.incrementAndGet(), writer, mark.latestExcept(writer)));
    }

    private KeyIndex<K> stripe(final long fingerprint)
    {
        final int index = fingerprintSlot(fingerprint);
        final KeyIndex<K> stripe = stripes.get(index);
        if (stripe != null)
        {
            return stripe;
        }
        return stripes.updateAndGet(
            index, other -> other == null ? new KeyIndex<>(entries.asMap()::containsKey) : other);
    }

    private static int fingerprintSlot(final long fingerprint)
    {
        return (int)fingerprint & STRIPES - 1;
    }

    private static int keySlot(final Object key)
    {
        return STRIPES + Hashing.hash(key.hashCode(), STRIPES - 1);
    }
}
