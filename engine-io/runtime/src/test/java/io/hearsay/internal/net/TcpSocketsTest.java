package io.hearsay.internal.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;

import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TcpSocketsTest
{
    @Test
    void shouldTellARefusalFromOtherFailures()
    {
        assertTrue(TcpSockets.isRefusal(new ConnectException("Connection refused"), SECONDS.toNanos(200)));
        assertTrue(TcpSockets.isRefusal(new ConnectException("Verbindungsaufbau abgelehnt"), 0));
        assertFalse(TcpSockets.isRefusal(new ConnectException("Connection timed out"), SECONDS.toNanos(3)));
        assertFalse(TcpSockets.isRefusal(new NoRouteToHostException("No route to host"), 0));
        assertFalse(TcpSockets.isRefusal(new SocketException("Connection reset by peer"), 0));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldProbeAnIdleConnectionEveryMinute() throws IOException
    {
        try (SocketChannel channel = SocketChannel.open())
        {
            TcpSockets.keepAlive(channel);

            assertTrue(channel.getOption(StandardSocketOptions.SO_KEEPALIVE));
            assertEquals(60, channel.getOption(ExtendedSocketOptions.TCP_KEEPIDLE));
            assertEquals(10, channel.getOption(ExtendedSocketOptions.TCP_KEEPINTERVAL));
            assertEquals(3, channel.getOption(ExtendedSocketOptions.TCP_KEEPCOUNT));
        }
    }
}
