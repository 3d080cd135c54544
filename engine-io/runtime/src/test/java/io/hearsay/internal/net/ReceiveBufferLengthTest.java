package io.hearsay.internal.net;

import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.platform.Platform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class ReceiveBufferLengthTest
{
    private static final int SMALL_LENGTH = 64 * 1024;

    private final NetFixture net = new NetFixture();

    @Test
    void shouldReportRequestedLengthWhileChannelsOpenAndClose() throws IOException
    {
        try (UdpTransport transport = bind(SMALL_LENGTH); DatagramChannel peer = NetFixture.openSocket(NetFixture.V4))
        {
            assertEquals(SMALL_LENGTH, transport.receiveBufferLength());

            final int address = transport.resolve(NetFixture.addressOf(peer));
            net.connect(transport, peer);
            assertEquals(Platform.canSharePorts(), transport.isConnected(address));
            assertEquals(SMALL_LENGTH, transport.receiveBufferLength());

            transport.release(address);
            assertFalse(transport.isConnected(address));
            assertEquals(SMALL_LENGTH, transport.receiveBufferLength());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldReportKernelLimitWhenRequestExceedsIt() throws IOException
    {
        final Path file = Path.of("/proc/sys/net/core/rmem_max");
        assumeTrue(Files.isReadable(file), file + " is not readable.");
        final long limit = Long.parseLong(Files.readAllLines(file).get(0).trim());
        final int requested = 1 << 29;
        assumeTrue(limit < requested, "net.core.rmem_max must be less than " + requested + ".");

        try (UdpTransport transport = bind(requested))
        {
            assertEquals(limit, transport.receiveBufferLength());
        }
    }

    private UdpTransport bind(final int bufferLength)
    {
        net.settings.set(EngineOption.SOCKET_BUFFER_LENGTH, bufferLength);
        return net.bind(NetFixture.V4);
    }
}
