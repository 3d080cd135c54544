package io.hearsay.system.cache;

import java.nio.file.Path;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.ClearCause;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Tests the clear that covers the changes which an application makes after it has closed its node. */
class CacheDepartureTest extends SimulatedFixture
{
    enum Writer
    {
        MEMBER, ATTACHED_TO_OTHER_MEMBER, ATTACHED_TO_READER
    }

    private static NearCache<String, String> cache(final Hearsay node, final String name)
    {
        return NearCache.create(node, name, Caffeine.newBuilder().executor(Runnable::run));
    }

    private Hearsay joinShared(final String name)
    {
        return join(name, context -> context.directory(simulation.directory().resolve(name)));
    }

    private Hearsay attachTo(final String name)
    {
        final Path directory = simulation.directory().resolve(name);
        return create("attached", builder -> builder.attach(directory).errorHandler(errors::add)).start();
    }

    private static long clearCount(final NearCache<?, ?> cache)
    {
        return cache.stats().clears().values().stream().mapToLong(Long::longValue).sum();
    }

    @ParameterizedTest
    @EnumSource
    void shouldClearOnlyTheOpenCachesOfAClosedNodeOnce(final Writer kind)
    {
        final Hearsay reader = joinShared("reader");
        final Hearsay other = joinShared("other");
        final Hearsay writer = switch (kind)
        {
            case MEMBER -> other;
            case ATTACHED_TO_OTHER_MEMBER -> attachTo("other");
            case ATTACHED_TO_READER -> attachTo("reader");
        };
        final NearCache<String, String> prices = cache(reader, "prices");
        final NearCache<String, String> users = cache(reader, "users");
        final NearCache<String, String> orders = cache(reader, "orders");
        cache(writer, "prices");
        cache(writer, "users").close();
        simulation.run(ofSeconds(1));
        prices.get("key", key -> "old");

        writer.close();
        simulation.run(ofSeconds(29));
        assertEquals("old", prices.getIfPresent("key"));
        simulation.run(ofSeconds(3));
        assertNull(prices.getIfPresent("key"));
        simulation.run(ofMinutes(2));

        assertEquals(1, prices.stats().clears().get(ClearCause.DEPARTURE));
        assertEquals(1, clearCount(prices));
        assertEquals(0, clearCount(users) + clearCount(orders));
        assertEquals("[]", errors.toString());
    }

    @Test
    void shouldClearACacheThatIsCreatedAfterTheDeparture()
    {
        final Hearsay reader = join("reader");
        final Hearsay writer = join("writer");
        cache(writer, "prices");
        writer.close();
        simulation.run(ofSeconds(1));

        final NearCache<String, String> prices = cache(reader, "prices");
        prices.get("key", key -> "old");
        assertEquals("old", prices.getIfPresent("key"));
        simulation.run(ofSeconds(31));

        assertNull(prices.getIfPresent("key"));
    }

    @Test
    void shouldShareOneFurtherClearAmongTheDeparturesOfADeployment()
    {
        final NearCache<String, String> prices = cache(join("reader"), "prices");
        for (int i = 0; i < 4; i++)
        {
            cache(join("writer-" + i), "prices");
        }

        for (final Hearsay writer : nodes.subList(1, nodes.size()))
        {
            simulation.run(ofSeconds(5));
            writer.close();
        }
        simulation.run(ofSeconds(29));
        prices.get("key", key -> "old");
        assertEquals("old", prices.getIfPresent("key"));
        simulation.run(ofSeconds(3));

        assertNull(prices.getIfPresent("key"));
        assertEquals(2, clearCount(prices));
    }
}
