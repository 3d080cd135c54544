package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.PublicationPort;
import io.hearsay.internal.engine.FakeEngine;
import org.agrona.concurrent.AgentInvoker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests a client that reads its receipts after the engine has settled several messages with different outcomes. */
@Timeout(60)
class LateReceiptTest
{
    private final long[] positions = new long[5];
    private AgentInvoker invoker;
    private GossipClient client;

    @BeforeEach
    void settleAllButLastMessage(@TempDir final Path parent) throws IOException
    {
        final Path directory = parent.resolve("engine");
        final FakeEngine engine = new FakeEngine(directory);
        invoker = new AgentInvoker(engine.errors::add, null, engine.agent);
        invoker.start();
        client = GossipClient.attach(directory, new ClientContext().publishOnly(true).engineInvoker(invoker));
        for (int i = 0; i < positions.length; i++)
        {
            positions[i] = client.offer(TestEngines.bytes("x"), 0, 1);
        }

        final PublicationPort port = engine.ports.get(0).publications().get(0);
        port.onSettled(positions[0], 0, 5);
        port.onSettled(positions[0], positions[1], 2);
        port.onSettled(positions[2], positions[1], 3);
        port.onSettled(positions[2], positions[3], 4);
    }

    @AfterEach
    void close()
    {
        client.close();
        invoker.close();
    }

    @Test
    void shouldReturnOutcomeAndCountOfEachMessage()
    {
        assertTrue(client.awaitConfirmed(positions[0], 0, TimeUnit.NANOSECONDS));
        assertEquals(5, client.memberCount(positions[0]));
        assertFalse(client.awaitConfirmed(positions[1], 0, TimeUnit.NANOSECONDS));
        assertEquals(2, client.memberCount(positions[1]));
        assertTrue(client.isConfirmed(positions[2]));
        assertEquals(3, client.memberCount(positions[2], positions[3]));
        assertFalse(client.isConfirmed(positions[4]));
        assertEquals(0, client.memberCount(positions[4]));
        assertFalse(client.isConfirmed(GossipClient.BACK_PRESSURED));
        assertThrows(IllegalArgumentException.class, () -> client.memberCount(positions[1], positions[0]));

        client.close();
        assertEquals(0, client.memberCount(positions[0]));
    }
}
