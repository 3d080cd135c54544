package io.hearsay.examples;

import io.hearsay.aeron.AeronBridge;
import io.hearsay.engine.GossipEngine;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;

/**
 * Bridges Hearsay topics and Aeron streams in both directions. Shown in AERON.md.
 */
final class AeronExample
{
    private AeronExample()
    {
    }

    static void run(final GossipEngine engine, final String aeronDirectory, final Runnable application)
    {
        // begin
        try (AeronBridge bridge = AeronBridge.connect(new AeronBridge.Context()
                .engine(engine.directory())
                .aeronDirectory(aeronDirectory) // The media driver may start later or restart.
                .republish(7, "aeron:ipc?term-length=1m", 1001) // Forwards topic 7 to stream 1001.
                .subscribe("aeron:ipc?term-length=1m", 1002, 8) // Forwards stream 1002 to topic 8.
                .awaitSubscribers(true));
            AgentRunner runner =
                new AgentRunner(new BackoffIdleStrategy(), Throwable::printStackTrace, null, bridge))
        {
            AgentRunner.startOnThread(runner);
            application.run();
            System.out.println(bridge.counters());
        }
        // end
    }
}
