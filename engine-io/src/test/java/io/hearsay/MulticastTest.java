package io.hearsay;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Engines that hear a multicast group, over real sockets.
 */
@Timeout(60)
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
        CloseHelper.closeAll(engines);
        final List<Throwable> errorsBeforeClose = List.copyOf(errors);
        CloseHelper.closeAll(invokers); // Each engine leaves while the others are not running, which it may report.
        assertEquals(List.of(), errorsBeforeClose);
    }

    @Test
    void shouldSendOnceWhatEverybodyHears() throws SocketException
    {
        final String group = "239.255.77.7:" + freePort();
        for (int i = 0; i < NODES; i++)
        {
            launch(i, group);
        }
        engines.forEach(GossipEngine::discover);

        // connected channels come with traffic, the proof with the next probe
        final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
        // and on a busy machine, an engine that answers late gets its own copies for a while
        for (int i = 0; i < 1_000; i++)
        {
            Await.until(() -> pushesFor(message) == 1, "one datagram for all");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "10.0.0.1:7400 | 127.0.0.1:0 | not a multicast address like",
        "[ff15::1]:7401 | 127.0.0.1:0 | bound to 127.0.0.1",
        "239.1.2.3:7401 | 0.0.0.0:0 | no interface nowhere",
    })
    void shouldSayWhyAGroupCannotBeUsed(final String group, final String bind, final String reason)
    {
        final GossipEngine.Context context = context(0).bind(bind)
            .option(EngineProperty.MULTICAST.key(), group).option(EngineProperty.MULTICAST_INTERFACE.key(), "nowhere");
        final String message =
            assertThrows(IllegalArgumentException.class, () -> GossipEngine.launch(context)).getMessage();
        assertTrue(message.startsWith("hearsay.multicast=" + group + ": ") && message.contains(reason), message);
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
            .insecure()
            .option(EngineOption.PROBE_INTERVAL.key(), 10_000_000)
            .errorHandler(errors::add)
            .externalAgent(true)
            .discovery(() -> engines.stream().map(GossipEngine::localAddress).toList());
    }

    private void launch(final int number, final String group)
    {
        final GossipEngine engine = GossipEngine.launch(context(number).option(EngineProperty.MULTICAST.key(), group));
        engines.add(engine);
        final AgentInvoker invoker = new AgentInvoker(errors::add, null, engine.agent());
        invoker.start();
        invokers.add(invoker);
        clients.add(GossipClient.connect(engine.directory(), new ClientContext().engineInvoker(invoker)));
    }

    /** Publish a message, wait until all others have it, and count the datagrams that took it there. */
    private long pushesFor(final UnsafeBuffer message)
    {
        final long before = engines.get(0).counter("pushes-sent");
        final int expected = receivedCount + NODES - 1;
        Await.until(() ->
        {
            cycle();
            return clients.get(0).offer(message, 0, message.capacity()) > 0;
        }, "room");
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
