package io.hearsay.examples;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Embeds an engine, then publishes and receives with the polling API. Shown in CLIENTS.md.
 */
final class EmbeddingExample
{
    private EmbeddingExample()
    {
    }

    static long run(final String secret)
    {
        // begin
        try (GossipEngine engine = GossipEngine.launch(new GossipEngine.Context()
                .bind("127.0.0.1:0").nodeName("pricing-3").passphrase(secret)
                .discovery("127.0.0.1:7401", "127.0.0.1:7402"));
            GossipClient client = engine.newClient())
        {
            engine.awaitMembers(2, 5, TimeUnit.SECONDS); // Returns false if no other node joins in time.
            final UnsafeBuffer message = new UnsafeBuffer("hello".getBytes(StandardCharsets.UTF_8));
            final long result = client.offer(message, 0, message.capacity()); // A negative result is an error code.

            client.poll(
                (payload, offset, length, header) ->
                    System.out.println(payload.getStringWithoutLengthUtf8(offset, length)),
                64); // Delivers up to 64 messages and never blocks. Call it in a loop.
            return result;
        }
        // end
    }
}
