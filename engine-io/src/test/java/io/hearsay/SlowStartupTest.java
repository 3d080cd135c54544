package io.hearsay;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

import io.hearsay.internal.host.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

class SlowStartupTest
{
    @Test
    void shouldAcceptClientsAfterLaunchOutlastsLivenessTimeout(@TempDir final Path directory)
    {
        final AtomicLong nowMs = new AtomicLong(1_700_000_000_000L);
        Host.CURRENT.set(new Host()
        {
            @Override
            public long time()
            {
                return nowMs.get();
            }

            /** Simulates a pause of one minute while the launcher starts its first background service. */
            @Override
            public boolean tryRun(final IntSupplier cycle, final Runnable abort)
            {
                nowMs.set(1_700_000_060_000L);
                return false;
            }
        });

        // The agent never runs, so only the launcher can have written the engine's heartbeat.
        try (GossipEngine engine =
            GossipEngine.launch(TestEngines.context(directory.resolve("node")).externalAgent(true)))
        {
            assertDoesNotThrow(
                () -> GossipClient.connect(engine.directory(), new ClientContext().connectTimeoutNs(0)).close());
        }
        finally
        {
            Host.CURRENT.remove();
        }
    }
}
