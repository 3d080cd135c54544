package io.hearsay.system.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import com.github.benmanes.caffeine.cache.Caffeine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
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

    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege.")
    @Test
    void shouldBypassTheCachesOfAKilledEngineEvenWithoutItsSocket(@TempDir final Path parent) throws IOException
    {
        // A simulated engine has no socket, and its JVM finds it only under its own path.
        final Path link = Files.createSymbolicLink(parent.resolve("engine"), GossipEngine.of(b).directory());
        final NearCache<String, String> reader = filledCache(attach(link));
        for (int i = 0; i < 500; i++)
        {
            simulation.run(ofMillis(7));
            assertEquals("old", reader.getIfPresent("key"));
        }

        host("b").kill();
        simulation.run(ofMillis(20)); // The other members can have verified the exit by now.

        assertNull(reader.getIfPresent("key"));
    }

    private Hearsay attach()
    {
        return attach(GossipEngine.of(b).directory());
    }

    private Hearsay attach(final Path directory)
    {
        final Hearsay node = create("service", builder -> builder.attach(directory).errorHandler(errors::add));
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
