package io.hearsay.system.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipEngine;
import io.hearsay.system.fixture.SimulatedFixture;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that the caches of a paused node expire with the default options, and that those of an idle node do not. */
class CacheLeaseTest extends SimulatedFixture
{
    private final Hearsay a = join("a");
    private final Hearsay b = join("b", this::freezable);

    @ParameterizedTest
    @ValueSource(strings = {"process", "engine", "attached process", "attached engine"})
    void shouldNotReturnAValueThatWasInvalidatedDuringAPause(final String paused)
    {
        final Hearsay node = paused.startsWith("attached") ? attach() : b;
        final NearCache<String, String> writer = filledCache(a);
        final NearCache<String, String> reader = filledCache(node);
        if (paused.endsWith("engine"))
        {
            freeze();
        }
        else
        {
            host(node == b ? "b" : "service").suspend(ofSeconds(9));
        }

        writer.invalidate("key");
        assertTrue(writer.awaitInvalidations(ofSeconds(8)), errors::toString);
        assertNull(reader.getIfPresent("key"));

        release();
        await(() ->
        {
            assertEquals("new", reader.get("key", key -> "new"));
            return reader.getIfPresent("key") != null;
        }, "the cache to be used again");
    }

    @Test
    void shouldKeepUsingTheCachesOfIdleNodes()
    {
        final NearCache<String, String> owned = filledCache(b);
        final NearCache<String, String> attached = filledCache(attach());
        for (int i = 0; i < 2_000; i++)
        {
            simulation.run(ofMillis(10));
            assertEquals("old", owned.getIfPresent("key"));
            assertEquals("old", attached.getIfPresent("key"));
        }
    }

    private Hearsay attach()
    {
        final Hearsay node =
            create("service", builder -> builder.attach(GossipEngine.of(b).directory()).errorHandler(errors::add));
        node.start();
        simulation.run(ofSeconds(1));
        return node;
    }

    private NearCache<String, String> filledCache(final Hearsay node)
    {
        final NearCache<String, String> cache = NearCache.create(node, "prices", Caffeine.newBuilder());
        await(() -> cache.get("key", key -> "old") != null && cache.getIfPresent("key") != null, "the cache");
        return cache;
    }
}
