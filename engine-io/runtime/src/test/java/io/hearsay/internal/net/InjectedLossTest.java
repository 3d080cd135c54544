package io.hearsay.internal.net;

import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.BitSet;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.counters.CounterDescriptor.TRANSPORT_LOSS_INJECTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class InjectedLossTest
{
    private static final int DATAGRAMS = 2_000;

    @Test
    void shouldDropTheSameDatagramsForTheSameSeed() throws Exception
    {
        final BitSet first = receive(5, 7_406);
        assertEquals(first, receive(5, 7_406));
        assertNotEquals(first, receive(5, 7_407));
        assertTrue(first.cardinality() > DATAGRAMS * 0.92 && first.cardinality() < DATAGRAMS * 0.98);
    }

    private static BitSet receive(final int percentage, final long seed) throws Exception
    {
        final NetFixture net = new NetFixture();
        final BitSet received = new BitSet();
        try (UdpTransport udp = net.bind(NetFixture.V4);
            DatagramChannel sender = NetFixture.openSocket(NetFixture.V4))
        {
            udp.injectLoss(percentage, seed);
            final ByteBuffer datagram = ByteBuffer.allocateDirect(4);
            final int[] dispatched = new int[1];
            for (int i = 0; i < DATAGRAMS; i++)
            {
                sender.send(datagram.putInt(0, i).clear(), NetFixture.target(udp));
                final int sentCount = i + 1;
                NetFixture.await(() ->
                {
                    dispatched[0] += udp.poll(
                        (address, buffer, offset, length) -> received.set(Integer.reverseBytes(buffer.getInt(offset))),
                        10);
                    return dispatched[0] == sentCount;
                });
            }

            assertEquals(DATAGRAMS - received.cardinality(), net.count(TRANSPORT_LOSS_INJECTED));
        }

        return received;
    }
}
