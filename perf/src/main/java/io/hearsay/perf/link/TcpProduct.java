package io.hearsay.perf.link;

import io.hearsay.perf.baselines.Product;
import io.hearsay.perf.baselines.Background;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Unencrypted TCP with one connection per stream. The kernel tunes the socket buffers, and closes the sockets when the
 * process exits.
 */
final class TcpProduct implements Product
{
    private static final int READ_BUFFER_LENGTH = 64 * 1024;

    TcpProduct(final String address, final DeliveryLog log) throws IOException
    {
        if (address.equals(ShapedNetwork.RECEIVER_ADDRESS))
        {
            final ServerSocket server = new ServerSocket(EndpointSpec.PORT);
            Background.start("acceptor", () -> accept(server, log));
        }
    }

    @Override
    public void awaitMembers(final int count)
    {
    }

    @Override
    public Channel openChannel() throws IOException
    {
        // Nagle's algorithm stays enabled so that bulk streams fill their segments. It does not delay a small message
        // when the previous one has been acknowledged.
        final OutputStream out = new Socket(ShapedNetwork.RECEIVER_ADDRESS, EndpointSpec.PORT).getOutputStream();
        return out::write;
    }

    @Override
    public void close()
    {
    }

    private static void accept(final ServerSocket server, final DeliveryLog log) throws IOException
    {
        while (!server.isClosed())
        {
            final Socket socket = server.accept();
            Background.start("receiver", () -> receive(socket, log));
        }
    }

    private static void receive(final Socket socket, final DeliveryLog log) throws IOException
    {
        final DataInputStream in =
            new DataInputStream(new BufferedInputStream(socket.getInputStream(), READ_BUFFER_LENGTH));
        final byte[] bytes = new byte[LinkMessage.MAX_LENGTH];
        final UnsafeBuffer message = new UnsafeBuffer(bytes);
        while (in.readNBytes(bytes, 0, LinkMessage.HEADER_LENGTH) == LinkMessage.HEADER_LENGTH)
        {
            final int length = message.getInt(LinkMessage.LENGTH_OFFSET);
            in.readFully(bytes, LinkMessage.HEADER_LENGTH, length - LinkMessage.HEADER_LENGTH);
            log.onMessage(0, message, 0, length);
        }
    }
}
