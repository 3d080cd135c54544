package io.hearsay.internal.cache;

import java.time.Duration;
import java.util.Map;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;

/**
 * The settings that the caches of Spring and Hibernate have in common.
 *
 * @param spec the Caffeine specification of every cache that has none of its own.
 * @param specs the specifications by cache name.
 * @param await the longest time for which a change waits until the other members have applied it, or zero.
 */
public record CacheSettings(String spec, Map<String, String> specs, Duration await)
{
    public static final String SPEC = "hearsay.cache.spec";
    public static final String SPECS = "hearsay.cache.specs";
    public static final String AWAIT = "hearsay.cache.await";
    public static final String DEFAULT_SPEC = "maximumSize=10000,expireAfterWrite=10m,recordStats";

    /** Throws an {@link IllegalArgumentException} for an invalid setting, which would otherwise fail at first use. */
    public CacheSettings
    {
        specs = Map.copyOf(specs);
        requireValid(spec);
        specs.values().forEach(CacheSettings::requireValid);
        if (await.isNegative())
        {
            throw new IllegalArgumentException("Invalid " + AWAIT + "=" + await + ": it must not be negative.");
        }
    }

    public Caffeine<Object, Object> builder(final String name)
    {
        return Caffeine.from(specs.getOrDefault(name, spec));
    }

    private static void requireValid(final String spec)
    {
        if (spec.contains("weakKeys"))
        {
            throw new IllegalArgumentException("Invalid cache specification " + spec + ": remove weakKeys, because " +
                "other members cannot identify a key by its identity.");
        }
        Caffeine.from(CaffeineSpec.parse(spec)).build(key -> null);
    }
}
