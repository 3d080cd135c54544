package io.hearsay.engine;

import java.nio.file.Path;
import java.util.Locale;

import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A child process that attaches to an engine, republishes one message in uppercase and detaches.
 */
public final class EchoProcess
{
    private EchoProcess()
    {
    }

    /**
     * Echoes one message and exits.
     *
     * @param args the engine directory.
     */
    public static void main(final String[] args)
    {
        final UnsafeBuffer reply = new UnsafeBuffer(new byte[100]);
        final int[] length = new int[1];
        try (GossipClient client = GossipClient.attach(
            Path.of(args[0]), new ClientContext().history(History.inMemory())))
        {
            Await.until(
                () -> client.poll(
                    (payload, at, size, header) ->
                        length[0] = reply.putStringWithoutLengthAscii(
                            0, payload.getStringWithoutLengthAscii(at, size).toUpperCase(Locale.ROOT)),
                    1) > 0,
                "a message");
            if (client.offer(reply, 0, length[0]) < 0)
            {
                System.exit(1);
            }
        }
    }
}
