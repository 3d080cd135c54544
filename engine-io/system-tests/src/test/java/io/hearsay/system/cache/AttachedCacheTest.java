package io.hearsay.system.cache;

import java.nio.file.Path;
import java.util.Map;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests the caches of a node that is attached to the engine of another process. */
class AttachedCacheTest extends SimulatedFixture
{
    @Test
    void shouldStopClearingOnceTheOwnEngineHasBeenReplaced()
    {
        final Path directory = simulation.directory().resolve("shared");
        final Hearsay engine = join("engine", context -> context.directory(directory));
        final Hearsay service =
            create("service", builder -> builder.attach(directory).errorHandler(errors::add)).start();
        final NearCache<String, String> cache =
            NearCache.create(service, "cache", Caffeine.newBuilder().executor(Runnable::run));
        simulation.run(ofSeconds(1));

        nodes.remove(engine);
        host("engine").kill();
        nodes.add(simulation.newHost("successor", host("engine").address(), "", Map.of())
            .call(() -> Hearsay.builder().directory(directory).build().start()));
        simulation.run(ofSeconds(15));
        cache.get("key", key -> "value");
        assertEquals("value", cache.getIfPresent("key"));

        simulation.run(ofSeconds(30));

        assertEquals("value", cache.getIfPresent("key"));
    }
}
