package io.hearsay.internal.cache;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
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
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.stats.CacheStats;
import io.hearsay.Hearsay;
import io.hearsay.NotAuthorizedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.cache.ClearCause;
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
 * A message has the sending cache's random ID (8 bytes), followed by a fingerprint (8 bytes) unless it clears the
 * cache.
 */
public final class InvalidatedCache<K, V> implements NearCache<K, V>
{
    /** The stamp of a moment at which the node may not have been receiving invalidations. */
    public static final long NO_STAMP = -1;

    private static final int STRIPES = 1_024;
    private static final int MAX_QUEUED = 64 * 1024;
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

    /** The received invalidations. Each is a fingerprint or a {@link ClearCause}, and counts until it is applied. */
    private final Queue<Object> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();
    /** The fingerprints that the node has refused to send. A clear replaces them if there are too many. */
    private final Set<Long> unsent = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isClearUnsent = new AtomicBoolean();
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

    /** A running call of a loader. The thread is null if the loader is asynchronous. */
    private record Load<V>(long stamp, Thread thread, CompletableFuture<V> result)
    {
    }

    /** The keys whose fingerprints select one lock. That lock guards all fields. */
    private final class Stripe
    {
        /** The fingerprint of every cached key, and of some that Caffeine has evicted. */
        private final Map<K, Long> keys = new HashMap<>();
        private int pruningSize;
        /** The number of the latest invalidation from another member. */
        private long remote;

        boolean isCurrent(final K key, final long stamp, final Races races)
        {
            return stamp >= remote && written.get(slotOf(key)).precedes(stamp, races) &&
                cleared.get().precedes(stamp, races) && !isClosed;
        }

        void put(final K key, final long fingerprint, final V value)
        {
            if (keys.size() >= pruningSize)
            {
                keys.keySet().removeIf(other -> !entries.asMap().containsKey(other));
                pruningSize = 2 * keys.size() + 2;
            }
            keys.put(key, fingerprint);
            entries.put(key, value);
            putCount.increment();
        }

        void write(final K key, final long fingerprint, final V value)
        {
            written.updateAndGet(slotOf(key), mark -> mark.next(false));
            if (value == null)
            {
                remove(key);
            }
            else
            {
                put(key, fingerprint, value);
            }
        }

        void remove(final K key)
        {
            keys.remove(key);
            entries.invalidate(key);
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
                enqueue(length == 2 * Long.BYTES ?
                    buffer.getLong(offset + Long.BYTES, BIG_ENDIAN) : ClearCause.INVALIDATION);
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
            for (final Long fingerprint : unsent)
            {
                if (unsent.remove(fingerprint) && broadcast(fingerprint).isCompletedExceptionally())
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
        final Stripe stripe = stripe(fingerprints.of(key));
        if (!isUsable())
        {
            return false;
        }
        synchronized (stripe)
        {
            return stripe.isCurrent(key, stamp, Races.ALL);
        }
    }

    @Override
    public void putLoaded(final K key, final V value, final long stamp)
    {
        Objects.requireNonNull(value, "value");
        final long fingerprint = fingerprints.of(Objects.requireNonNull(key, "key"));
        final Stripe stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            if (stripe.isCurrent(key, stamp, Races.ALL))
            {
                stripe.put(key, fingerprint, value);
            }
        }
    }

    @Override
    public CompletableFuture<Void> putWritten(final K key, final V value, final long stamp)
    {
        return write(key, Objects.requireNonNull(value, "value"), stamp, Races.ALL);
    }

    @Override
    public CompletableFuture<Void> invalidate(final K key)
    {
        return write(key, null, NO_STAMP, Races.ALL);
    }

    /** Invalidates a key on all members, and stores a value unless it is null or has lost a race. */
    public CompletableFuture<Void> write(final K key, final V value, final long stamp, final Races races)
    {
        final long fingerprint = fingerprints.of(Objects.requireNonNull(key, "key"));
        final Stripe stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            stripe.write(key, fingerprint, stripe.isCurrent(key, stamp, races) ? value : null);
        }
        return broadcast(fingerprint);
    }

    /** Removes a key on this member only, and keeps the loads in progress from storing it. */
    public void discard(final K key)
    {
        final long fingerprint = fingerprints.of(key);
        final Stripe stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            stripe.write(key, fingerprint, null);
        }
    }

    /** Returns the value of a key if it has one, and otherwise stores one. Other members keep their values. */
    public V putIfAbsent(final K key, final V value, final long stamp)
    {
        final long fingerprint = fingerprints.of(Objects.requireNonNull(key, "key"));
        final Stripe stripe = stripe(fingerprint);
        final boolean isUsable = isUsable();
        synchronized (stripe)
        {
            final V previous = isUsable ? entries.policy().getIfPresentQuietly(key) : null;
            if (previous == null && stripe.isCurrent(key, stamp, Races.OTHER_MEMBERS))
            {
                stripe.put(key, fingerprint, value);
            }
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

    private Stripe stripe(final long fingerprint)
    {
        final int index = (int)fingerprint & STRIPES - 1;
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
        if (invalidation instanceof Long fingerprint)
        {
            final Stripe stripe = stripe(fingerprint);
            synchronized (stripe)
            {
                stripe.remote = SEQUENCE.incrementAndGet();
                stripe.keys.entrySet().stream().filter(entry -> fingerprint.equals(entry.getValue()))
                    .map(Map.Entry::getKey).toList().forEach(stripe::remove);
            }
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
                synchronized (stripe)
                {
                    List.copyOf(stripe.keys.keySet()).forEach(stripe::remove);
                }
            }
        }
        entries.invalidateAll();
    }

    /** Sends an invalidation, which clears the cache if the fingerprint is null. */
    private CompletableFuture<Void> broadcast(final Long fingerprint)
    {
        final int length = receiver.topic.prefixLength() + (fingerprint == null ? 1 : 2) * Long.BYTES;
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[length]);
        final int offset = receiver.topic.putPrefix(payload, 0);
        payload.putLong(offset, id, BIG_ENDIAN);
        if (fingerprint != null)
        {
            payload.putLong(offset + Long.BYTES, fingerprint, BIG_ENDIAN);
        }

        return node.publish(receiver.topic, payload, failure ->
        {
            // An accepted message is delivered or reported as a gap, even if its receipt fails.
            // Without the permission, a retry would be refused too.
            if (!(failure instanceof NotAuthorizedException) &&
                (!(failure instanceof NotConfirmedException) || !node.isUsable()))
            {
                if (fingerprint == null || unsent.size() >= MAX_QUEUED)
                {
                    isClearUnsent.set(true);
                }
                else
                {
                    unsent.add(fingerprint);
                }
            }
        });
    }
}
