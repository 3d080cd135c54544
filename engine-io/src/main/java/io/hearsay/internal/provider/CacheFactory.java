package io.hearsay.internal.provider;

/**
 * Creates near caches.
 *
 * @param <N> <code>Hearsay</code>.
 * @param <B> Caffeine's builder.
 * @param <C> <code>NearCache</code>, with any types of keys and values.
 */
public interface CacheFactory<N, B, C>
{
    C newCache(N node, String name, B builder);
}
