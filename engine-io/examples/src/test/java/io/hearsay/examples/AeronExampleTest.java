package io.hearsay.examples;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class AeronExampleTest
{
    @TempDir
    Path directory;

    @Test
    void shouldRunTheExample()
    {
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(directory.resolve("aeron").toString()).threadingMode(ThreadingMode.SHARED));
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
            GossipEngine engine = GossipEngine.launch(TestEngines.context(directory.resolve("node")));
            GossipClient client = GossipClient.attach(engine.directory());
            Subscription subscription = aeron.addSubscription("aeron:ipc", 1001))
        {
            final AtomicBoolean isReceived = new AtomicBoolean();
            AeronExample.run(engine, driver.aeronDirectoryName(), () ->
            {
                Await.until(subscription::isConnected, "the bridge");
                final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
                assertTrue(client.offer(message, 0, 100, 7) > 0);
                Await.until(() -> subscription.poll((buffer, offset, length, header) -> {}, 1) > 0, "the message");
                isReceived.set(true);
            });
            assertTrue(isReceived.get());
        }
    }
}
