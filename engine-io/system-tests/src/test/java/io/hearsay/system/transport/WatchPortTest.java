package io.hearsay.system.transport;

import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.URI;
import java.util.List;

import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks which program gets the TCP port that has the number of a node's UDP port. */
@Tag("ci")
@Timeout(120)
class WatchPortTest extends TcpClusterFixture
{
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void shouldStartAndWatchOthersIfThePortIsTaken() throws IOException
    {
        final Participant node = start(udp("a").bind("127.0.0.1:" + reservePort().getLocalPort()));

        final Participant other = join(node);

        Await.until(() -> watchedCount(node) == 1, "the node to watch the other");
        assertEquals(0, watchedCount(other));
    }

    @Test
    void shouldLeaveThePortToTheMetrics() throws IOException
    {
        final ServerSocket reservation = reservePort();
        final String address = "127.0.0.1:" + reservation.getLocalPort();
        reservation.close();

        start(udp("a").bind(address).metrics(address));

        try (InputStream body = URI.create("http://" + address + "/metrics").toURL().openStream())
        {
            assertTrue(new String(body.readAllBytes(), UTF_8).contains("hearsay_watched_peers"));
        }
    }

    @Test
    void shouldLeaveThePortFreeWithoutExitDetection() throws IOException
    {
        final ServerSocket reservation = reservePort();
        reservation.close();
        final Participant node = start(udp("a").bind("127.0.0.1:" + reservation.getLocalPort()).exitDetection(false));

        final Participant other = join(node);

        open.add(new ServerSocket(reservation.getLocalPort(), 1, LOOPBACK));
        assertEquals(0, watchedCount(node) + watchedCount(other));
    }

    @Test
    void shouldWatchAPeerAtAnAddressThatItDoesNotAdvertise() throws IOException
    {
        final ServerSocket reservation = reservePort();
        final int port = reservation.getLocalPort();
        reservation.close();
        start(udp("a").bind("127.0.0.1:" + port).advertise("127.0.0.2:" + port));

        final Participant other = start(udp("b").discovery("127.0.0.1:" + port));

        Await.until(() -> watchedCount(other) == 1, "the node to watch its seed");
    }

    private HearsayBuilder udp(final String name)
    {
        return builder(name, false).transport(HearsayBuilder.Transport.UDP);
    }

    private Participant join(final Participant seed)
    {
        final Participant other = start(udp("b").discovery(seed.node().self().address()));
        awaitMembers(List.of(seed, other));
        publish(other, 0, 1).join();
        return other;
    }

    private static long watchedCount(final Participant participant)
    {
        return GossipEngine.of(participant.node()).counter("watched-peers");
    }

    /** Listens on a TCP port whose number is free for UDP. */
    private ServerSocket reservePort() throws IOException
    {
        final ServerSocket server = new ServerSocket(0, 1, LOOPBACK);
        open.add(server);
        try
        {
            new DatagramSocket(server.getLocalPort(), LOOPBACK).close();
            return server;
        }
        catch (final SocketException ex)
        {
            return reservePort();
        }
    }
}
