package io.hearsay.system.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Member;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs nodes behind HAProxy, which connects to them from an address of its own. Node <i>i</i> listens at
 * 127.77.1.<i>i</i>, and its proxy at 127.77.2.<i>i</i>.
 */
@Tag("ci")
@Timeout(120)
class TcpProxyTest extends TcpClusterFixture
{
    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
    private static final int SIZE = 3;

    private int port;

    @BeforeEach
    void reservePort() throws IOException
    {
        assumeTrue(Files.isExecutable(HAPROXY), "The test needs the package haproxy.");
        final ServerSocket reservation = new ServerSocket(0, 1, InetAddress.getByName("127.77.0.1"));
        open.add(reservation);
        port = reservation.getLocalPort();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWorkIfEachNodeIsBehindAProxyThatRestarts(final boolean hasCertificates) throws IOException
    {
        final StringBuilder sections = new StringBuilder();
        for (int i = 1; i <= SIZE; i++)
        {
            sections.append(section(i));
        }
        final Process proxy = startProxy(sections.toString());
        final List<Participant> all = new ArrayList<>();
        for (int i = 1; i <= SIZE; i++)
        {
            all.add(start(
                builder("node" + i, hasCertificates).bind(direct(i)).advertise(proxied(i)).discovery(proxied(1))));
        }
        awaitMembers(all);
        publish(all.get(1), 0, 200).join();

        proxy.destroyForcibly().onExit().join();
        final CompletableFuture<?> receipts = publish(all.get(1), 200, 400);
        Await.until(() -> all.get(1).received().size() == 400, "the publisher's own messages");
        assertFalse(all.get(2).received().contains("200"), "No connection should bypass the proxy");
        startProxy(sections.toString());
        receipts.join();

        assertWorks(all, 400);
        assertEquals(
            List.of(proxied(1), proxied(2), proxied(3)),
            all.get(2).node().members().stream().map(Member::address).sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldJoinThroughAProxyThatOnlyDiscoveryKnows(final boolean hasCertificates) throws IOException
    {
        final Participant first = start(builder("node1", hasCertificates).bind(direct(1)));
        startProxy(section(1));
        final List<Participant> all = List.of(
            first,
            start(builder("node2", hasCertificates).bind(direct(2)).discovery(proxied(1))),
            start(builder("node3", hasCertificates).bind(direct(3)).discovery(proxied(1))));
        awaitMembers(all);

        publish(all.get(2), 0, 200).join();

        assertWorks(all, 200);
    }

    private String direct(final int node)
    {
        return "127.77.1." + node + ":" + port;
    }

    private String proxied(final int node)
    {
        return "127.77.2." + node + ":" + port;
    }

    private String section(final int node)
    {
        return "listen proxy" + node + "\n  bind " + proxied(node) + "\n" +
            "  server node " + direct(node) + " source 127.77.3.1\n";
    }

    private Process startProxy(final String sections) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("haproxy.cfg"), """
            global
              maxconn 200
            defaults
              mode tcp
              retries 0
              timeout connect 5s
              timeout client 1m
              timeout server 1m
            """ + sections);
        final Process process = new ProcessBuilder(HAPROXY.toString(), "-db", "-f", file.toString())
            .redirectErrorStream(true).redirectOutput(directory.resolve("haproxy.log").toFile()).start();
        open.add(0, () -> process.destroyForcibly().waitFor());
        Await.until(this::isProxyListening, "HAProxy to listen");
        return process;
    }

    private boolean isProxyListening()
    {
        try (Socket socket = new Socket("127.77.2.1", port))
        {
            return socket.isConnected();
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }
}
