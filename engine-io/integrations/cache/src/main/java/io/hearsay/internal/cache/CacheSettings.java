package io.hearsay.internal.cache;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import io.hearsay.cache.KeyFunction;

/**
 * The settings that the caches of Spring and Hibernate have in common.
 *
 * @param spec the Caffeine specification of every cache that has none of its own.
 * @param specs the specifications by cache name.
 * @param await the longest time for which a change waits until the other members have applied it, or zero.
 * @param keyFunctions the functions for the application's key classes.
 * @param usedNames the names for which a builder has been requested.
 */
public record CacheSettings(
    String spec, Map<String, String> specs, Duration await, List<KeyFunction<?>> keyFunctions, Set<String> usedNames)
{
    public static final String PREFIX = "hearsay.cache.";
    public static final String SPEC = "hearsay.cache.spec";
    public static final String SPECS = "hearsay.cache.specs";
    public static final String AWAIT = "hearsay.cache.await";
    public static final String DEFAULT_SPEC = "maximumSize=10000,expireAfterWrite=10m,recordStats";

    /** Throws an {@link IllegalArgumentException} for an invalid setting, which would otherwise fail at first use. */
    public CacheSettings
    {
        specs = Map.copyOf(specs);
        keyFunctions = List.copyOf(Fingerprints.byClassName(keyFunctions).values());
        parse(spec);
        specs.values().forEach(CacheSettings::parse);
        if (await.isNegative())
        {
            throw new IllegalArgumentException("Invalid " + AWAIT + "=" + await + ": it must not be negative.");
        }
    }

    public CacheSettings(final String spec, final Map<String, String> specs, final Duration await)
    {
        this(spec, specs, await, List.of(), ConcurrentHashMap.newKeySet());
    }

    public CacheSettings withKeyFunctions(final List<KeyFunction<?>> functions)
    {
        return new CacheSettings(spec, specs, await, functions, usedNames);
    }

    /** Throws an {@link IllegalArgumentException} unless a key is the name of a cache setting. */
    public static void requireKnown(final String key)
    {
        if (!key.equals(SPEC) && !key.equals(AWAIT) && !key.startsWith(SPECS + '.') && !key.startsWith(SPECS + '['))
        {
            throw new IllegalArgumentException(
                key + " is not a known cache setting. Use " + SPEC + ", " + SPECS + ".NAME or " + AWAIT + ".");
        }
    }

    /** Returns a warning for each specification whose cache has been neither built nor declared. */
    public List<String> unusedSpecs(final Set<String> declaredNames)
    {
        final Set<String> names = new TreeSet<>(usedNames);
        names.addAll(declaredNames);
        return specs.keySet().stream().filter(name -> !names.contains(name))
            .map(name -> "Property " + SPECS + '.' + name + " has no effect unless a cache of that name is created " +
                "later. Check the name against the known caches: " + names + ".")
            .toList();
    }

    public Caffeine<Object, Object> builder(final String name)
    {
        usedNames.add(name);
        return Caffeine.from(specs.getOrDefault(name, spec));
    }

    /** Returns the builder for a specification, or throws an {@link IllegalArgumentException}. */
    public static Caffeine<Object, Object> parse(final String spec)
    {
        if (spec.contains("weakKeys"))
        {
            throw new IllegalArgumentException("Invalid cache specification " + spec + ": remove weakKeys, because " +
                "other members cannot identify a key by its identity.");
        }
        final Caffeine<Object, Object> builder = Caffeine.from(CaffeineSpec.parse(spec));
        builder.build(key -> null);
        return builder;
    }
}
