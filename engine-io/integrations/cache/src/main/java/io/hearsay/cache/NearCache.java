package io.hearsay.cache;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.ClearCause;
import io.hearsay.Hearsay;
import io.hearsay.NodeClosedException;
import io.hearsay.Topic;
import io.hearsay.internal.cache.InvalidatedCache;
import io.hearsay.internal.host.Arguments;
import org.jspecify.annotations.Nullable;

/**
 * A local Caffeine cache in front of a shared data source, such as a database. Values are never sent to other members.
 * A member that changes the source invalidates the key on all members, which load the new value when they need it.
 * Thread-safe.
 * <pre>{@code
 * NearCache<Long, Product> products = NearCache.create(node, "products", Caffeine.newBuilder().maximumSize(10_000));
 * Product product = products.get(id, repository::find);
 * repository.save(changed);
 * products.invalidate(id);
 * }</pre>
 * Other members can return the old value until the invalidation arrives, but no stale value survives a fault:
 * <ul>
 * <li>A value is not stored if its key was invalidated while the value was being loaded.</li>
 * <li>The cache is cleared when it may have missed an invalidation, for one of the {@linkplain ClearCause causes}. A
 * member that joins clears nothing, nor does a member that {@linkplain #close() closes} the cache before it
 * leaves.</li>
 * <li>A member that seems to have failed may still be writing on the other side of a partition. Until it returns or is
 * replaced, the cache is cleared again after 5 s, and then at intervals that double.</li>
 * <li>The cache is bypassed during the node's initial sync, and while the node is catching up.</li>
 * </ul>
 * Configure an expiry as well, for changes by processes that are not members or that never made contact with one.
 * <p>
 * Any object can be a key, and an invalidation removes every equal key. Other members can tell strings, numbers, enums,
 * UUIDs, dates and times apart, and also lists, sets, maps and records of those. Any other class needs a
 * {@link KeyFunction}. Without one, they invalidate all keys that differ only in such objects together, and the node
 * warns once about the class.
 *
 * @param <K> the type of the keys.
 * @param <V> the type of the values.
 */
public interface NearCache<K, V> extends AutoCloseable
{
    /**
     * Creates a cache, before or after the node has started.
     *
     * @param <K>     the type of the keys.
     * @param <V>     the type of the values.
     * @param node    a node from {@link Hearsay#builder()}.
     * @param name    the name that identifies the cache on all members.
     * @param builder the size limit and expiry. It must not use weak keys. Its weigher and listeners must not use
     *     this cache.
     * @param keyFunctions the functions for the application's key classes.
     * @return the cache.
     * @throws IllegalArgumentException if a class has several key functions.
     * @throws NodeClosedException if the node is closed.
     */
    static <K, V> NearCache<K, V> create(
        final Hearsay node,
        final String name,
        final Caffeine<Object, Object> builder,
        final KeyFunction<?>... keyFunctions)
    {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(builder, "builder");
        Arguments.requireElements(keyFunctions, "keyFunctions");
        return new InvalidatedCache<>(node, name, builder.build(), key -> key, List.of(keyFunctions));
    }

    /**
     * Returns a cached value.
     *
     * @param key the key.
     * @return the value, or null if it is not cached.
     */
    @Nullable V getIfPresent(K key);

    /**
     * Returns a cached value, or loads and caches it. Concurrent calls for one key share a load, unless the key is
     * invalidated in between.
     *
     * @param key    the key.
     * @param loader reads the value from the source. Its exceptions are propagated, and a null result is not cached.
     * @return the value, or null if the loader returned null.
     */
    @Nullable V get(K key, Function<? super K, ? extends @Nullable V> loader);

    /**
     * Returns a stamp for {@link #putLoaded} or {@link #putWritten}. Obtain it before accessing the source.
     *
     * @return a number that identifies the present moment. It is valid for all caches of the node.
     */
    long stamp();

    /**
     * Caches a value that was read from the source, unless the key may have been invalidated since.
     *
     * @param key   the key.
     * @param value the value.
     * @param stamp the result of {@link #stamp()} from before the read.
     */
    void putLoaded(K key, V value, long stamp);

    /**
     * Invalidates a key on all members after a write to the source, and caches the written value locally unless another
     * write may have raced with it.
     *
     * @param key   the key.
     * @param value the value.
     * @param stamp the result of {@link #stamp()} from before the write.
     * @return a future as described for {@link #invalidate}.
     */
    CompletableFuture<Void> putWritten(K key, V value, long stamp);

    /**
     * Removes a key from this cache immediately, and from the caches of all other members asynchronously. Call this
     * method after the change to the source has been committed. It never blocks. If the node cannot accept the
     * invalidation, the cache sends it as soon as it can.
     *
     * @param key the key.
     * @return a future that completes when every live member has received the invalidation, or fails as described for
     *     {@link Topic#publish}. The caller need not retry.
     */
    CompletableFuture<Void> invalidate(K key);

    /**
     * Clears the cache on all members.
     *
     * @return a future as described for {@link #invalidate}.
     */
    CompletableFuture<Void> invalidateAll();

    /**
     * Waits until every in-sync member has applied the invalidations that this node's caches have sent so far. No read
     * that starts afterwards returns a value that they have invalidated.
     *
     * @param timeout the longest time to wait.
     * @return false if the time has passed or an invalidation was not confirmed, which is also reported to the node's
     *     error handler, if the node reaches fewer than half of the members, or if the thread is interrupted.
     */
    boolean awaitInvalidations(Duration timeout);

    /**
     * Returns the statistics of this cache.
     *
     * @return the current counts.
     */
    NearCacheStats stats();

    /**
     * Stops listening for invalidations and stops caching. Call this method after the last change to the source, and
     * before closing the node. Otherwise the other members clear this cache 30 s after the node has closed. Repeated
     * calls have no effect.
     */
    @Override
    void close();
}
