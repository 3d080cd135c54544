package io.hearsay.examples;

import java.nio.file.Path;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageHandler;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Attaches a client to an engine in another process. Shown in CLIENTS.md.
 */
final class AttachExample
{
    private AttachExample()
    {
    }

    static long run(final Path directory, final DirectBuffer buffer, final int length)
    {
        final MessageHandler handler = (payload, offset, payloadLength, header) -> {};
        final IdleStrategy idle = new BackoffIdleStrategy();
        // begin
        try (GossipClient client = GossipClient.connect(directory, new ClientContext()
            .topics(1, 2).reattach(true)
            .gapHandler((nodeId, first, last, cause) -> System.err.println("lost: " + first + " to " + last))))
        {
            long result = client.offer(buffer, 0, length, 1); // Publishes on topic 1.
            while (result == GossipClient.BACK_PRESSURED)
            {
                idle.idle(); // Any Agrona IdleStrategy works here.
                result = client.offer(buffer, 0, length, 1);
            }
            client.poll(handler, 64);
            return result;
        }
        // end
    }
}
