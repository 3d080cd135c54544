package io.hearsay.examples;

import io.hearsay.GossipEngine;
import io.hearsay.aeron.AeronBridge;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;

/**
 * The example of AERON.md; ExamplesTest of engine-io compares it, {@link AeronExampleTest} runs it.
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
                .aeronDirectory(aeronDirectory) // of the media driver; it may start later, and again
                .republish(7, "aeron:ipc?term-length=1m", 1001) // gossip on topic 7 goes to stream 1001
                .subscribe("aeron:ipc?term-length=1m", 1002, 8) // what is on stream 1002 goes to topic 8
                .awaitReaders(true));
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
