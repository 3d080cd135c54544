package io.hearsay.internal.cache;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.stats.CacheStats;
import io.hearsay.ClearCause;
import io.hearsay.Hearsay;
import io.hearsay.NotAuthorizedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.cache.NearCache;
import io.hearsay.cache.NearCacheStats;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.Invalidations;
import io.hearsay.internal.node.Node;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Implements {@link NearCache}, and adds the operations that Spring and Hibernate need. Caffeine holds the
 * application's keys and values, so a hit costs little more than it does in Caffeine.
 * <p>
 * Members identify a key by its {@linkplain Fingerprints fingerprint}, which also selects a <em>stripe</em>. Every
 * invalidation takes the next number of a sequence, and records it for the key. A value is stored only if its stamp
 * is not below that number. Both hold the stripe's lock, so a racing value is either not stored or removed.
 * <p>
 * Removing an entry runs application code, so the node only queues the invalidations that it receives. They take effect
 * immediately nevertheless, because every operation first applies the queue.
 * <p>
 * A message has the sending cache's random ID (8 bytes), followed by a {@link Version} (16 bytes) unless it clears the
 * cache.
 */
public final class InvalidatedCache<K, V> implements NearCache<K, V>
{
    /** The stamp of a moment at which the node may not have been receiving invalidations. */
    public static final long NO_STAMP = -1;

    private static final int STRIPES = 1_024;
    private static final int MAX_QUEUED = 64 * 1024;
    private static final int MAX_RECENT = 8;
    private static final int MAX_CONFLICTS = 5;
    private static final int KEPT_CODE_POINTS = 40;

    /** All caches share the sequence, so that one stamp covers a transaction that uses several. */
    private static final AtomicLong SEQUENCE = new AtomicLong();

    private final Host host;
    private final Invalidations node;
    private final long id;
    private final Fingerprints fingerprints;
    private final Cache<K, V> entries;
    private final Receiver receiver;
    private final AtomicReferenceArray<Stripe> stripes = new AtomicReferenceArray<>(STRIPES);
    /** The local invalidations by hash code, which also distinguishes the keys that have no canonical encoding. */
    private final AtomicReferenceArray<Mark> written =
        new AtomicReferenceArray<>(Collections.nCopies(STRIPES, Mark.NONE).toArray(Mark[]::new));
    private final Map<K, Load<V>> loads = new ConcurrentHashMap<>();
    private final AtomicReference<Mark> cleared = new AtomicReference<>(Mark.NONE.next(true));

    /** The received invalidations. Each is a version or a {@link ClearCause}, and counts until it is applied. */
    private final Queue<Object> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();
    /** The invalidations that the node has refused to send. A clear replaces them if there are too many. */
    private final Set<Version> unsent = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isClearUnsent = new AtomicBoolean();
    private final AtomicBoolean hasReportedConflicts = new AtomicBoolean();
    private final LongAdder putCount = new LongAdder();
    private final LongAdder bypassedCount = new LongAdder();
    private final AtomicLongArray clearCounts = new AtomicLongArray(ClearCause.values().length);
    private volatile boolean isClosed;

    /** The invalidations that keep a value from being stored if they follow its stamp. */
    public enum Races
    {
        ALL,

        /** Suits a write that has occupied its thread since the stamp, and so supersedes that thread's operations. */
        OTHER_THREADS,

        /** Suits a put that must behave as in a local cache. */
        OTHER_MEMBERS
    }

    /**
     * The numbers of the latest invalidations of some keys or of the whole cache.
     *
     * @param threadId the thread of the latest one, or 0 if it was remote.
     * @param ofOthers the latest one that is not from that thread.
     */
    private record Mark(long latest, long threadId, long ofOthers, long remote)
    {
        static final Mark NONE = new Mark(0, 0, 0, 0);

        Mark next(final boolean isRemote)
        {
            final long number = SEQUENCE.incrementAndGet();
            final long id = isRemote ? 0 : Thread.currentThread().getId();
            return new Mark(number, id, id == threadId ? ofOthers : latest, isRemote ? number : remote);
        }

        boolean precedes(final long stamp, final Races races)
        {
            return stamp >= (races == Races.OTHER_MEMBERS ? remote :
                races == Races.OTHER_THREADS && threadId == Thread.currentThread().getId() ? ofOthers : latest);
        }
    }

    /**
     * A key's fingerprint with the {@link ValueDigest} of its value. A write does not invalidate the same version, so
     * members that each put what they have read from the database do not evict each other.
     */
    private record Version(long fingerprint, long digest)
    {
        boolean invalidates(final Version other)
        {
            return fingerprint == other.fingerprint && (digest != other.digest || digest == ValueDigest.NONE);
        }
    }

    /** A running call of a loader. The thread is null if the loader is asynchronous. */
    private record Load<V>(long stamp, Thread thread, CompletableFuture<V> result)
    {
    }

    /** The keys whose fingerprints select one lock. That lock guards all fields. */
    private final class Stripe
    {
        /** The version of every cached key, and of some that Caffeine has evicted. */
        private final Map<K, Version> keys = new HashMap<>();
        /** The numbers of all invalidations after {@link #recentFrom}. Only versions with a digest are kept. */
        private final Map<Version, Long> recent = new HashMap<>();
        private long recentFrom;
        private int pruningSize;
        /** The number of the latest invalidation from another member. */
        private long remote;
        /** That invalidation, until the application has reloaded its key. */
        private Version remoteVersion;
        private int conflictCount;

        synchronized boolean isCurrent(final K key, final Version version, final long stamp, final Races races)
        {
            return !isClosed && cleared.get().precedes(stamp, races) &&
                (stamp >= remote && written.get(slotOf(key)).precedes(stamp, races) || stamp >= recentFrom &&
                recent.keySet().stream().noneMatch(other -> other.invalidates(version) && recent.get(other) > stamp));
        }

        /** Stores a value unless it is null or has lost a race, and returns true if it did. */
        synchronized boolean put(final K key, final Version version, final V value, final long stamp, final Races races)
        {
            if (value == null || !isCurrent(key, version, stamp, races))
            {
                return false;
            }
            if (keys.size() >= pruningSize)
            {
                keys.keySet().removeIf(other -> !entries.asMap().containsKey(other));
                pruningSize = 2 * keys.size() + 2;
            }
            entries.put(key, value);
            keys.put(key, version);
            putCount.increment();
            return true;
        }

        synchronized void write(final K key, final Version version, final V value, final long stamp, final Races races)
        {
            if (!put(key, version, value, stamp, races))
            {
                remove(key);
            }
            remember(version, written.updateAndGet(slotOf(key), mark -> mark.next(false)).latest);
        }

        synchronized void onRemoteWrite(final Version version)
        {
            remote = SEQUENCE.incrementAndGet();
            remoteVersion = version;
            remember(version, remote);
            removeIf(version::invalidates);
        }

        /** Returns the number of consecutive reloads that have invalidated the put which caused them. */
        synchronized int onReloaded(final Version version)
        {
            if (remoteVersion != null && remoteVersion.fingerprint == version.fingerprint)
            {
                final boolean wasEviction =
                    remoteVersion.digest == ValueDigest.NONE && version.digest != ValueDigest.NONE;
                conflictCount = version.invalidates(remoteVersion) && !wasEviction ? conflictCount + 1 : 0;
                remoteVersion = null;
            }
            return conflictCount;
        }

        synchronized void removeIf(final Predicate<Version> filter)
        {
            keys.entrySet().stream().filter(entry -> filter.test(entry.getValue()))
                .map(Map.Entry::getKey).toList().forEach(this::remove);
        }

        private void remove(final K key)
        {
            keys.remove(key);
            entries.invalidate(key);
        }

        private void remember(final Version version, final long number)
        {
            if (version.digest == ValueDigest.NONE || recent.put(version, number) == null && recent.size() > MAX_RECENT)
            {
                recent.clear();
                recentFrom = number;
            }
        }
    }

    private final class Receiver implements Invalidations.Receiver
    {
        private final TopicName topic;

        Receiver(final TopicName topic)
        {
            this.topic = topic;
        }

        @Override
        public TopicName topic()
        {
            return topic;
        }

        @Override
        public void onInvalidation(final DirectBuffer buffer, final int offset, final int length)
        {
            if (length < Long.BYTES || buffer.getLong(offset, BIG_ENDIAN) != id)
            {
                enqueue(length != 3 * Long.BYTES ? ClearCause.INVALIDATION : new Version(
                    buffer.getLong(offset + Long.BYTES, BIG_ENDIAN),
                    buffer.getLong(offset + 2 * Long.BYTES, BIG_ENDIAN)));
            }
        }

        @Override
        public void onMissed(final ClearCause cause)
        {
            enqueue(cause);
        }

        @Override
        public boolean flush()
        {
            if (isClearUnsent.getAndSet(false))
            {
                unsent.clear();
                broadcast(null);
            }
            for (final Version version : unsent)
            {
                if (unsent.remove(version) && broadcast(version).isCompletedExceptionally())
                {
                    break;
                }
            }

            final boolean isFlushed = unsent.isEmpty() && !isClearUnsent.get();
            if (isClosed && isFlushed)
            {
                node.remove(this);
            }
            return isFlushed;
        }
    }

    /**
     * Creates a cache.
     *
     * @param entries an empty Caffeine cache.
     * @param unwrapper returns the contents of a framework's key class, or its argument for any other object.
     */
    public InvalidatedCache(
        final Hearsay hearsay, final String name, final Cache<K, V> entries, final UnaryOperator<Object> unwrapper)
    {
        node = Node.of(hearsay).invalidations();
        host = Node.of(hearsay).host();
        id = host.random();
        this.entries = entries;
        fingerprints = new Fingerprints(unwrapper);
        receiver = new Receiver(topicOf(name));
        node.add(receiver);
    }

    /** Shortens a name that is too long for a topic. Caches that share a topic would only invalidate too much. */
    private static TopicName topicOf(final String name)
    {
        final String topic = TopicPrefix.CACHE_PREFIX + name;
        return TopicName.of(topic.getBytes(UTF_8).length <= TopicName.MAX_LENGTH ? topic :
            TopicPrefix.CACHE_PREFIX + name.substring(0, name.offsetByCodePoints(0, KEPT_CODE_POINTS)) + '.' +
            Integer.toHexString(name.hashCode()));
    }

    /** Returns a stamp that is valid for all caches of a node. */
    public static long stamp(final Invalidations node)
    {
        return node.isUsable() ? SEQUENCE.get() : NO_STAMP;
    }

    /** Returns the Caffeine cache, which must not be modified. */
    public Cache<K, V> entries()
    {
        return entries;
    }

    @Override
    public V getIfPresent(final K key)
    {
        if (isUsable())
        {
            return entries.getIfPresent(key);
        }
        Objects.requireNonNull(key, "key");
        bypassedCount.increment();
        return null;
    }

    @Override
    public V get(final K key, final Function<? super K, ? extends V> loader)
    {
        final V value = getIfPresent(key);
        return value != null ? value : load(key, loader, this::stamp);
    }

    /**
     * Loads a missing value, or waits for a concurrent load of the same key.
     *
     * @param stamps returns a stamp that precedes the state which the loader will read.
     */
    public V load(final K key, final Function<? super K, ? extends V> loader, final LongSupplier stamps)
    {
        V value = null;
        while (value == null)
        {
            final Load<V> load = new Load<>(stamps.getAsLong(), Thread.currentThread(), host.newFuture());
            final Load<V> running = share(key, load);
            if (running == load)
            {
                return run(key, load, loader);
            }
            try
            {
                return running.result.join();
            }
            catch (final CompletionException ignore) // As in Caffeine, the waiting threads then try one at a time.
            {
                value = peek(key);
            }
        }
        return value;
    }

    private V run(final K key, final Load<V> load, final Function<? super K, ? extends V> loader)
    {
        try
        {
            final V cached = peek(key);
            final V value = cached == null ? loader.apply(key) : cached;
            finish(key, load, cached == null, value, null);
            return value;
        }
        catch (final Throwable ex)
        {
            finish(key, load, false, null, ex);
            throw ex;
        }
    }

    /** Works like {@link #load} with an asynchronous loader. The callers that share a load also share its failure. */
    public CompletableFuture<V> loadAsync(final K key, final Supplier<CompletableFuture<V>> loader, final long stamp)
    {
        final Load<V> load = new Load<>(stamp, null, host.newFuture());
        final Load<V> running = share(key, load);
        try
        {
            final V loaded = running == load ? peek(key) : null;
            if (running == load)
            {
                (loaded == null ? loader.get() : CompletableFuture.completedFuture(loaded))
                    .whenComplete((value, failure) -> finish(key, load, loaded == null, value, failure));
            }
        }
        catch (final Throwable ex)
        {
            finish(key, load, false, null, ex);
            throw ex;
        }
        return running.result.copy();
    }

    /** Returns the running load of a key if its result is still acceptable, and otherwise registers the given one. */
    private Load<V> share(final K key, final Load<V> load)
    {
        while (true)
        {
            final Load<V> other = loads.putIfAbsent(key, load);
            if (other != null && other.thread != Thread.currentThread() && isCurrent(key, other.stamp))
            {
                return other;
            }
            if (other == null || loads.replace(key, other, load))
            {
                return load;
            }
        }
    }

    private void finish(final K key, final Load<V> load, final boolean isNew, final V value, final Throwable failure)
    {
        try
        {
            if (isNew && value != null)
            {
                putLoaded(key, value, load.stamp);
            }
        }
        finally
        {
            loads.remove(key, load);
            if (failure == null)
            {
                load.result.complete(value);
            }
            else
            {
                load.result.completeExceptionally(
                    failure instanceof CompletionException ? failure : new CompletionException(failure));
            }
        }
    }

    /** Returns a cached value without counting the read. */
    public V peek(final K key)
    {
        return isUsable() ? entries.policy().getIfPresentQuietly(key) : null;
    }

    @Override
    public long stamp()
    {
        return isUsable() ? SEQUENCE.get() : NO_STAMP;
    }

    /** Returns true if a key has certainly not been invalidated since a stamp was obtained. */
    public boolean isCurrent(final K key, final long stamp)
    {
        return isCurrent(key, ValueDigest.NONE, stamp);
    }

    /** Works like {@link #isCurrent(Object, long)}, but disregards the writes of a value with the given digest. */
    public boolean isCurrent(final K key, final long digest, final long stamp)
    {
        final Version version = version(key, digest);
        return isUsable() && stripe(version).isCurrent(key, version, stamp, Races.ALL);
    }

    @Override
    public void putLoaded(final K key, final V value, final long stamp)
    {
        final Version version = version(key, ValueDigest.NONE);
        stripe(version).put(key, version, Objects.requireNonNull(value, "value"), stamp, Races.ALL);
    }

    @Override
    public CompletableFuture<Void> putWritten(final K key, final V value, final long stamp)
    {
        return write(key, Objects.requireNonNull(value, "value"), ValueDigest.NONE, stamp, Races.ALL);
    }

    @Override
    public CompletableFuture<Void> invalidate(final K key)
    {
        return write(key, null, ValueDigest.NONE, NO_STAMP, Races.ALL);
    }

    /**
     * Invalidates a key on all members, and stores a value unless it is null or has lost a race.
     *
     * @param digest the {@link ValueDigest} of the value. The members that have written the same one keep it.
     */
    public CompletableFuture<Void> write(
        final K key, final V value, final long digest, final long stamp, final Races races)
    {
        final Version version = version(key, digest);
        stripe(version).write(key, version, value, stamp, races);
        return broadcast(version);
    }

    /** Records that the application puts a value after a miss, and warns once if the members never agree on it. */
    public void onReloaded(final K key, final long digest)
    {
        final Version version = version(key, digest);
        if (stripe(version).onReloaded(version) >= MAX_CONFLICTS && !hasReportedConflicts.getAndSet(true))
        {
            node.warn("The members keep evicting each other's values in " + receiver.topic + ", because each one " +
                "puts a different value after a miss. Load values with get(key, loader) or @Cacheable instead.");
        }
    }

    /** Removes a key on this member only, and keeps the loads in progress from storing it. */
    public void discard(final K key)
    {
        final Version version = version(key, ValueDigest.NONE);
        stripe(version).write(key, version, null, NO_STAMP, Races.ALL);
    }

    /** Returns the value of a key if it has one, and otherwise stores one. Other members keep their values. */
    public V putIfAbsent(final K key, final V value, final long stamp)
    {
        final Version version = version(key, ValueDigest.NONE);
        final boolean isUsable = isUsable();
        synchronized (stripe(version))
        {
            final V previous = isUsable ? entries.policy().getIfPresentQuietly(key) : null;
            stripe(version).put(key, version, previous == null ? value : null, stamp, Races.OTHER_MEMBERS);
            return previous;
        }
    }

    @Override
    public CompletableFuture<Void> invalidateAll()
    {
        clear(ClearCause.INVALIDATION, false);
        return broadcast(null);
    }

    @Override
    public boolean awaitInvalidations(final Duration timeout)
    {
        return node.await(timeout);
    }

    @Override
    public NearCacheStats stats()
    {
        applyQueue();
        final CacheStats stats = entries.stats();
        final Map<ClearCause, Long> clears = new EnumMap<>(ClearCause.class);
        for (final ClearCause cause : ClearCause.values())
        {
            clears.put(cause, clearCounts.get(cause.ordinal()));
        }
        return new NearCacheStats(
            stats.hitCount(), stats.missCount(), bypassedCount.sum(), putCount.sum(), stats.evictionCount(),
            entries.estimatedSize(), Collections.unmodifiableMap(clears));
    }

    @Override
    public void close()
    {
        isClosed = true;
        receiver.flush();
        removeAll();
    }

    private boolean isUsable()
    {
        final boolean isUsable = node.isUsable() && !isClosed;
        if (queuedCount.get() > 0)
        {
            applyQueue();
        }
        return isUsable;
    }

    private static int slotOf(final Object key)
    {
        return Hashing.hash(key.hashCode(), STRIPES - 1);
    }

    private Version version(final K key, final long digest)
    {
        return new Version(fingerprints.of(Objects.requireNonNull(key, "key")), digest);
    }

    private Stripe stripe(final Version version)
    {
        final int index = (int)version.fingerprint & STRIPES - 1;
        final Stripe stripe = stripes.get(index);
        return stripe != null ? stripe : stripes.updateAndGet(index, other -> other == null ? new Stripe() : other);
    }

    private void enqueue(final Object invalidation)
    {
        final boolean isFull = queuedCount.get() >= MAX_QUEUED;
        if (!isFull || !hasOverflowed.getAndSet(true))
        {
            queue.add(isFull ? hasOverflowed : invalidation);
            if (queuedCount.getAndIncrement() == 0)
            {
                node.executor.execute(this::applyQueue);
            }
        }
    }

    private void applyQueue()
    {
        synchronized (queue)
        {
            for (Object invalidation = queue.poll(); invalidation != null; invalidation = queue.poll())
            {
                try
                {
                    apply(invalidation);
                }
                finally
                {
                    queuedCount.decrementAndGet();
                }
            }
        }
    }

    private void apply(final Object invalidation)
    {
        if (invalidation instanceof Version version)
        {
            stripe(version).onRemoteWrite(version);
            return;
        }

        hasOverflowed.compareAndSet(invalidation == hasOverflowed, false);
        clear(invalidation instanceof ClearCause cause ? cause : ClearCause.INVALIDATION, true);
    }

    private void clear(final ClearCause cause, final boolean isRemote)
    {
        clearCounts.incrementAndGet(cause.ordinal());
        cleared.updateAndGet(mark -> mark.next(isRemote));
        removeAll();
    }

    /** Taking each lock waits for the puts that have not seen the clear. Later puts may stay or be removed. */
    private void removeAll()
    {
        for (int i = 0; i < STRIPES; i++)
        {
            final Stripe stripe = stripes.get(i);
            if (stripe != null)
            {
                stripe.removeIf(version -> true);
            }
        }
        entries.invalidateAll();
    }

    /** Sends an invalidation, which clears the cache if the version is null. */
    private CompletableFuture<Void> broadcast(final Version version)
    {
        final int length = receiver.topic.prefixLength() + (version == null ? 1 : 3) * Long.BYTES;
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[length]);
        final int offset = receiver.topic.putPrefix(payload, 0);
        payload.putLong(offset, id, BIG_ENDIAN);
        if (version != null)
        {
            payload.putLong(offset + Long.BYTES, version.fingerprint, BIG_ENDIAN);
            payload.putLong(offset + 2 * Long.BYTES, version.digest, BIG_ENDIAN);
        }

        return node.publish(receiver.topic, payload, failure ->
        {
            // An accepted message is delivered or reported as a gap, even if its receipt fails.
            // Without the permission, a retry would be refused too.
            if (!(failure instanceof NotAuthorizedException) &&
                (!(failure instanceof NotConfirmedException) || !node.isUsable()))
            {
                if (version == null || unsent.size() >= MAX_QUEUED)
                {
                    isClearUnsent.set(true);
                }
                else
                {
                    unsent.add(version);
                }
            }
        });
    }
}
