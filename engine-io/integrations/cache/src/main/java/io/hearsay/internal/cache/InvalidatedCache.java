package io.hearsay.internal.cache;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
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
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.stats.CacheStats;
import io.hearsay.ClearCause;
import io.hearsay.Hearsay;
import io.hearsay.NotAuthorizedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.cache.KeyFunction;
import io.hearsay.cache.NearCache;
import io.hearsay.cache.NearCacheStats;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.launch.OwnerView;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.cache.Invalidations;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Implements {@link NearCache}, and adds the operations that Spring and Hibernate need. Caffeine holds the
 * application's keys and values, so a hit costs little more than it does in Caffeine.
 * <p>
 * The {@link Fence} decides which values are stored. This class shares loads, and exchanges invalidations with the
 * other members, which identify a key by its {@linkplain Fingerprints fingerprint}.
 * <p>
 * Removing an entry runs application code, so the node only queues the invalidations that it receives. They take effect
 * immediately nevertheless, because every operation first applies the queue.
 * <p>
 * A message has the sending cache's random ID (8 bytes), followed by a fingerprint (8 bytes) and its
 * {@linkplain Fingerprints#scheme scheme} (4 bytes) unless it clears the cache.
 */
public final class InvalidatedCache<K, V> implements NearCache<K, V>
{
    /** The stamp of a moment at which the node may not have been receiving invalidations. */
    public static final long NO_STAMP = -1;

    private static final int FINGERPRINT_OFFSET = Long.BYTES;
    private static final int SCHEME_OFFSET = FINGERPRINT_OFFSET + Long.BYTES;
    private static final int KEY_MESSAGE_LENGTH = SCHEME_OFFSET + Integer.BYTES;
    private static final int MAX_QUEUED = 64 * 1024;
    private static final int KEPT_CODE_POINTS = 40;

    private final Host host;
    private final Invalidations node;
    private final long id;
    private final Fingerprints fingerprints;
    private final Cache<K, V> entries;
    private final Receiver receiver;
    private final Fence<K, V> fence;
    private final Map<K, Load<V>> loads = new ConcurrentHashMap<>();

    /** The received invalidations. Each is a fingerprint or a {@link ClearCause}, and counts until it is applied. */
    private final Queue<Object> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();
    /** The invalidations that the node has refused to send. A clear replaces them if there are too many. */
    private final Set<Long> unsent = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isClearUnsent = new AtomicBoolean();
    private final LongAdder bypassedCount = new LongAdder();
    private final AtomicLongArray clearCounts = new AtomicLongArray(ClearCause.values().length);

    /** A running call of a loader. The thread is null if the loader is asynchronous. */
    private record Load<V>(long stamp, Thread thread, CompletableFuture<V> result)
    {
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

        String name()
        {
            return topic.toString().substring(TopicPrefix.CACHE_PREFIX.length());
        }

        @Override
        public OwnerView.CacheCounts counts()
        {
            final CacheStats stats = entries.stats();
            return new OwnerView.CacheCounts(
                name(), stats.hitCount(), stats.missCount(), bypassedCount.sum(), clears());
        }

        @Override
        public int scheme()
        {
            return fingerprints.scheme();
        }

        @Override
        public boolean isClosed()
        {
            return fence.isClosed();
        }

        @Override
        public void onInvalidation(final DirectBuffer buffer, final int offset, final int length)
        {
            if (length < Long.BYTES || buffer.getLong(offset, BIG_ENDIAN) != id)
            {
                final boolean hasKey = length >= KEY_MESSAGE_LENGTH &&
                    buffer.getInt(offset + SCHEME_OFFSET, BIG_ENDIAN) == fingerprints.scheme();
                enqueue(hasKey ? buffer.getLong(offset + FINGERPRINT_OFFSET, BIG_ENDIAN) : ClearCause.INVALIDATION);
            }
        }

        @Override
        public void onMissed(final ClearCause cause)
        {
            enqueue(cause);
        }

        @Override
        public void applyReceived()
        {
            if (queuedCount.get() > 0)
            {
                applyQueue();
            }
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
            if (fence.isClosed() && isFlushed)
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
        final Hearsay hearsay,
        final String name,
        final Cache<K, V> entries,
        final UnaryOperator<Object> unwrapper,
        final List<KeyFunction<?>> keyFunctions)
    {
        node = Node.of(hearsay).invalidations();
        host = Node.of(hearsay).host();
        id = host.random();
        this.entries = entries;
        fingerprints = new Fingerprints(unwrapper, keyFunctions, this::onUnknownKey);
        fence = new Fence<>(entries);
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
        final boolean isUsable = node.isUsable();
        node.applyReceived(); // A queued invalidation would otherwise follow the stamp, and reject a current value.
        return isUsable ? Fence.stamp() : NO_STAMP;
    }

    /** Returns the Caffeine cache, which must not be modified. */
    public Cache<K, V> entries()
    {
        return entries;
    }

    @Override
    public V getIfPresent(final K key)
    {
        Objects.requireNonNull(key, "key");
        if (isUsable())
        {
            return entries.getIfPresent(key);
        }
        bypassedCount.increment();
        return null;
    }

    @Override
    public V get(final K key, final Function<? super K, ? extends V> loader)
    {
        Objects.requireNonNull(loader, "loader");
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
        return isUsable() ? Fence.stamp() : NO_STAMP;
    }

    /** Returns true if a key has certainly not been invalidated since a stamp was obtained. */
    public boolean isCurrent(final K key, final long stamp)
    {
        return isUsable() && fence.admits(key, fingerprint(key), stamp, Fence.ANONYMOUS);
    }

    /** Returns the stamp for a value that is about to be put, and that supersedes everything until it is stored. */
    public long latestStamp()
    {
        return isUsable() ? Long.MAX_VALUE : NO_STAMP;
    }

    @Override
    public void putLoaded(final K key, final V value, final long stamp)
    {
        fence.put(key, fingerprint(key), Objects.requireNonNull(value, "value"), stamp, Fence.ANONYMOUS);
    }

    @Override
    public CompletableFuture<Void> putWritten(final K key, final V value, final long stamp)
    {
        return write(key, Objects.requireNonNull(value, "value"), stamp, Fence.ANONYMOUS);
    }

    @Override
    public CompletableFuture<Void> invalidate(final K key)
    {
        return write(key, null, NO_STAMP);
    }

    /**
     * Works like {@link #putWritten} for a write that has occupied this thread since the stamp, and so supersedes the
     * thread's own invalidations. A null value only invalidates the key.
     */
    public CompletableFuture<Void> write(final K key, final V value, final long stamp)
    {
        return write(key, value, stamp, currentWriter());
    }

    private CompletableFuture<Void> write(final K key, final V value, final long stamp, final long writer)
    {
        final long fingerprint = fingerprint(key);
        fence.write(key, fingerprint, value, stamp, writer);
        return broadcast(fingerprint);
    }

    /** Removes a key on this member only, and keeps the loads in progress from storing it. */
    public void discard(final K key)
    {
        fence.write(key, fingerprint(key), null, NO_STAMP, currentWriter());
    }

    /** Returns the value of a key if it has one, and otherwise stores one. Other members keep their values. */
    public V putIfAbsent(final K key, final V value, final long stamp)
    {
        final long fingerprint = fingerprint(key);
        return isUsable() ? fence.putIfAbsent(key, fingerprint, value, stamp, currentWriter()) : null;
    }

    @Override
    public CompletableFuture<Void> invalidateAll()
    {
        clear(ClearCause.INVALIDATION, currentWriter());
        return broadcast(null);
    }

    @Override
    public boolean awaitInvalidations(final Duration timeout)
    {
        Objects.requireNonNull(timeout, "timeout");
        return node.await(timeout);
    }

    @Override
    public NearCacheStats stats()
    {
        applyQueue();
        final CacheStats stats = entries.stats();
        return new NearCacheStats(
            stats.hitCount(), stats.missCount(), bypassedCount.sum(), fence.putCount(), stats.evictionCount(),
            entries.estimatedSize(), clears());
    }

    private Map<ClearCause, Long> clears()
    {
        final Map<ClearCause, Long> clears = new EnumMap<>(ClearCause.class);
        for (final ClearCause cause : ClearCause.values())
        {
            clears.put(cause, clearCounts.get(cause.ordinal()));
        }
        return Collections.unmodifiableMap(clears);
    }

    @Override
    public void close()
    {
        fence.close();
        receiver.flush();
    }

    private boolean isUsable()
    {
        final boolean isUsable = node.isUsable(receiver) && !fence.isClosed();
        receiver.applyReceived();
        return isUsable;
    }

    private static long currentWriter()
    {
        return Thread.currentThread().threadId();
    }

    private long fingerprint(final K key)
    {
        return fingerprints.of(Objects.requireNonNull(key, "key"));
    }

    private void onUnknownKey(final Class<?> type)
    {
        node.warn(Warning.Code.AMBIGUOUS_CACHE_KEY, type.getName(), () -> "The cache " + receiver.name() +
            " cannot identify keys of the class " + type.getName() + " to other members, so they invalidate all such " +
            "keys together. Use an ID or a record as the key, or supply a KeyFunction that accepts every such key, " +
            "as a Spring bean or to NearCache.create.");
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
            if (fence.invalidate(fingerprint) > 1)
            {
                clearCounts.incrementAndGet(ClearCause.AMBIGUOUS_KEY.ordinal());
            }
            return;
        }

        hasOverflowed.compareAndSet(invalidation == hasOverflowed, false);
        clear(invalidation instanceof ClearCause cause ? cause : ClearCause.INVALIDATION, Fence.ANONYMOUS);
    }

    private void clear(final ClearCause cause, final long writer)
    {
        clearCounts.incrementAndGet(cause.ordinal());
        fence.clear(writer);
    }

    /** Sends an invalidation, which clears the cache if the fingerprint is null. */
    private CompletableFuture<Void> broadcast(final Long fingerprint)
    {
        final int length = receiver.topic.prefixLength() + (fingerprint == null ? Long.BYTES : KEY_MESSAGE_LENGTH);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[length]);
        final int offset = receiver.topic.putPrefix(payload, 0);
        payload.putLong(offset, id, BIG_ENDIAN);
        if (fingerprint != null)
        {
            payload.putLong(offset + FINGERPRINT_OFFSET, fingerprint, BIG_ENDIAN);
            payload.putInt(offset + SCHEME_OFFSET, fingerprints.scheme(), BIG_ENDIAN);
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
