package io.hearsay.examples;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

import io.hearsay.GossipClient;
import io.hearsay.GossipEngine;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The first example of CLIENTS.md; {@link ExamplesTest} compares and runs it.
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
            engine.awaitMembers(2, TimeUnit.SECONDS.toNanos(5)); // false if nobody else is there by then
            final UnsafeBuffer message = new UnsafeBuffer("hello".getBytes(StandardCharsets.UTF_8));
            final long result = client.offer(message, 0, message.capacity()); // > 0, or a negative code

            client.poll(
                (payload, offset, length, header) ->
                    System.out.println(payload.getStringWithoutLengthUtf8(offset, length)),
                64); // at most so many now; call it again and again, it never waits
            return result;
        }
        // end
    }
}
