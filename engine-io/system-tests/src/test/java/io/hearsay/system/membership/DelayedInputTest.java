package io.hearsay.system.membership;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.simnet.SimulatedLink;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests a member whose packets all arrive, but only after many seconds. */
class DelayedInputTest extends HostsFixture
{
    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void shouldReportThatItMayBeOutdatedEvenIfNothingIsPublished(final int size)
    {
        startCluster(size);
        final NearCache<String, String> cache =
            NearCache.create(node(0), "prices", Caffeine.newBuilder().executor(Runnable::run));

        delayInput(SimulatedLink.LAN.withDelay(ofSeconds(12).toNanos(), ofSeconds(12).toNanos()));
        simulation.run(ofSeconds(6));
        for (int i = 0; i < 400; i++)
        {
            simulation.run(ofMillis(250));
            final String notices = node(0).health().notices().toString();
            assertTrue(notices.matches(".*\\[(ROUND_TRIPS_DELAYED|LOST_HALF|MINORITY)].*"), notices);
        }

        assertContains(node(0).health().notices(), "may be outdated", "take at least 12 s");
        cache.get("key", key -> "old");
        assertEquals("new", cache.get("key", key -> "new"));
        delayInput(null);
        await(() -> nodes.stream().allMatch(node -> node.health().notices().isEmpty()), "the end of the notices");
    }

    private void delayInput(final SimulatedLink link)
    {
        addresses.subList(1, nodes.size()).forEach(address -> network.link(address, addresses.get(0), link));
    }
}
