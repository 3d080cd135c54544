package io.hearsay.engine;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests multicast delivery between engines over real sockets.
 */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class MulticastTest
{
    private static final int NODES = 4;

    @TempDir
    Path parent;

    private final List<GossipEngine> engines = new ArrayList<>();
    private final List<AgentInvoker> invokers = new ArrayList<>();
    private final List<GossipClient> clients = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private int receivedCount;

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(clients);
        engines.forEach(GossipEngine::requestClose);
        final List<Throwable> errorsBeforeClose = List.copyOf(errors);
        // Ignore shutdown errors, because each engine leaves while its peers are not being run.
        CloseHelper.closeAll(invokers);
        assertEquals(List.of(), errorsBeforeClose);
    }

    @Test
    void shouldReachAllPeersWithOneDatagram() throws SocketException
    {
        final String group = "239.255.77.7:" + freePort();
        for (int i = 0; i < NODES; i++)
        {
            launch(i, group);
        }
        engines.forEach(GossipEngine::discover);

        // Multicast is used only after probes have verified that it reaches the peers.
        final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
        // Retry each message, because a peer that acknowledges late temporarily receives unicast copies.
        for (int i = 0; i < Seeded.count(100, 1_000); i++)
        {
            Await.until(() -> pushesFor(message) == 1, "delivery with a single multicast datagram");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "10.0.0.1:7400 | 127.0.0.1:0 | Expected a multicast address such as",
        "[ff15::1]:7401 | 127.0.0.1:0 | bind address 127.0.0.1",
        "239.1.2.3:7401 | 0.0.0.0:0 | Unknown network interface nowhere",
    })
    void shouldReportInvalidMulticastConfiguration(final String group, final String bind, final String reason)
    {
        final GossipEngine.Context context = context(0).bind(bind)
            .option(EngineProperty.MULTICAST.key(), group).option(EngineProperty.MULTICAST_INTERFACE.key(), "nowhere");
        final String message =
            assertThrows(IllegalArgumentException.class, () -> GossipEngine.launch(context)).getMessage();
        assertTrue(
            message.startsWith("Invalid hearsay.multicast=" + group + ": ") && message.contains(reason), message);
    }

    private static int freePort() throws SocketException
    {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            return socket.getLocalPort();
        }
    }

    private GossipEngine.Context context(final int number)
    {
        return new GossipEngine.Context()
            .bind("127.0.0.1:0")
            .directory(parent.resolve("node-" + number))
            .insecure(true)
            .option(EngineOption.PROBE_INTERVAL.key(), "10ms")
            .errorHandler(errors::add)
            .externalAgent(true)
            .discovery(() -> engines.stream().map(GossipEngine::localAddress).toList());
    }

    private void launch(final int number, final String group)
    {
        final GossipEngine engine = GossipEngine.launch(context(number)
            .option(EngineProperty.MULTICAST.key(), group).option("hearsay.closeTimeout", "0s"));
        engines.add(engine);
        final AgentInvoker invoker = new AgentInvoker(errors::add, null, engine.agent());
        invoker.start();
        invokers.add(invoker);
        clients.add(GossipClient.attach(engine.directory(), new ClientContext().engineInvoker(invoker)));
    }

    /** Publishes a message, waits until all peers have received it, and returns the number of datagrams sent. */
    private long pushesFor(final UnsafeBuffer message)
    {
        final long before = engines.get(0).counter("pushes-sent");
        final int expected = receivedCount + NODES - 1;
        Await.until(() ->
        {
            cycle();
            return clients.get(0).offer(message, 0, message.capacity()) > 0;
        }, "free capacity");
        Await.until(() ->
        {
            cycle();
            return receivedCount >= expected;
        }, "the message");
        assertEquals(expected, receivedCount);
        return engines.get(0).counter("pushes-sent") - before;
    }

    private void cycle()
    {
        invokers.forEach(AgentInvoker::invoke);
        clients.stream().skip(1).forEach((client) -> client.poll(
            (buffer, offset, length, header) -> receivedCount++, 10));
    }
}
