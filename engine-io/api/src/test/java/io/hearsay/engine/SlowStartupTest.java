package io.hearsay.engine;

import java.nio.file.Files;
import java.nio.file.Path;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

class SlowStartupTest
{
    @Test
    void shouldAcceptClientsAfterLaunchOutlastsLivenessTimeout(@TempDir final Path directory)
    {
        final Path engineFile = directory.resolve("node").resolve(EngineFileDescriptor.FILE_NAME);
        Host.CURRENT.set(new Host()
        {
            /** Simulates a pause of one minute after the launcher has created the engine's shared-memory file. */
            @Override
            public long time()
            {
                return 1_700_000_000_000L + (Files.exists(engineFile) ? 60_000 : 0);
            }
        });

        // The agent never runs, so only the launcher can have written the engine's heartbeat.
        try (GossipEngine engine =
            GossipEngine.launch(TestEngines.context(directory.resolve("node")).externalAgent(true)))
        {
            assertDoesNotThrow(
                () -> GossipClient.attach(engine.directory(), new ClientContext().attachTimeoutNs(0)).close());
        }
        finally
        {
            Host.CURRENT.remove();
        }
    }
}
