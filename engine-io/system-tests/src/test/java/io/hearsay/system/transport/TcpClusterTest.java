package io.hearsay.system.transport;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.net.AddressLiteral;
import org.agrona.concurrent.AgentRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(120)
class TcpClusterTest extends TcpClusterFixture
{
    @Test
    void shouldConnectAnEmbeddedEngineToOneOnAnAgentRunnerWithAnAttachedNode() throws IOException
    {
        final Participant embedded = start(builder("embedded", false));
        final GossipEngine engine = GossipEngine.launch(TestEngines.emptyContext().bind("127.0.0.1:0")
            .option("hearsay.transport", "tcp").option("hearsay.warmUp", "false").externalAgent(true)
            .keyFile(TestEngines.keyFile(directory, "cluster.key")).directory(directory.resolve("runner"))
            .discovery(embedded.node().self().address()));
        final AgentRunner runner =
            new AgentRunner(engine.blockingIdleStrategy(), Throwable::printStackTrace, null, engine.agent());
        open.add(runner);
        AgentRunner.startOnThread(runner);
        final Participant attached = start(Hearsay.builder().attach(engine.directory()));
        final List<Participant> both = List.of(embedded, attached);
        awaitMembers(both);

        publish(attached, 0, 200).join();
        embedded.node().table("flags").put("tcp", "on").join();

        assertWorks(both, 200);
        Await.until(() -> "on".equals(attached.node().table("flags").get("tcp")), "the table write");
        try (DatagramSocket socket = new DatagramSocket(AddressLiteral.parse(engine.localAddress(), 1)))
        {
            assertTrue(socket.isBound(), "The node must not use its port for UDP");
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAdmitMembersWhileAnUnknownHostHoldsConnections(final boolean hasCertificates) throws IOException
    {
        final Participant seed = start(builder("seed", hasCertificates));
        final String address = seed.node().self().address();
        for (int i = 0; i < 300; i++)
        {
            connectWithoutKey(AddressLiteral.parse(address, 1));
        }
        Await.until(() -> GossipEngine.of(seed.node()).counter("connections-rejected") >= 300 - 256, "the limit");

        final List<Participant> all = List.of(
            seed, start(builder("b", hasCertificates).discovery(address)),
            start(builder("c", hasCertificates).discovery(address)));
        awaitMembers(all);
        publish(all.get(1), 0, 200).join();

        assertWorks(all, 200);
    }

    @Test
    void shouldRefuseAnUnknownTransportAndTcpWithMulticast()
    {
        assertEquals(
            "Invalid hearsay.transport=quic: expected udp or tcp.",
            assertThrows(
                IllegalArgumentException.class, builder("a", false).option("hearsay.transport", "quic")::build)
                .getMessage());
        final String message = assertThrows(
            IllegalArgumentException.class, builder("b", false).multicast("239.1.2.3:7401")::build).getMessage();
        assertTrue(message.contains("cannot be combined with hearsay.transport=tcp"), message);
    }

    /** Sends a valid preamble, and a frame that is no authentic packet. */
    private void connectWithoutKey(final InetSocketAddress node) throws IOException
    {
        final Socket socket = new Socket(node.getAddress(), node.getPort());
        open.add(socket);
        socket.getOutputStream().write(ByteBuffer.allocate(130).putChar((char)26).put("hearsay\1".getBytes(US_ASCII))
            .putLong(0).putInt(0xFFFF).putInt(0x7F000001).putChar((char)9).putChar((char)100).array());
    }
}
