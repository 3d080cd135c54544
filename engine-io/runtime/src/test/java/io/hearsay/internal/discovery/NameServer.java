package io.hearsay.internal.discovery;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A minimal DNS server (RFC 1035) that serves UDP and TCP on a free loopback port. Closing it stops its two threads.
 */
public final class NameServer implements AutoCloseable
{
    static final int NO_ERROR = 0;
    static final int SERVER_FAILURE = 2;
    static final int NO_SUCH_NAME = 3;
    static final int REFUSED = 5;

    private static final int A = 1;
    private static final int SRV = 33;
    private static final int HEADER_LENGTH = 12;
    private static final int MAX_UDP_LENGTH = 512;

    private final Map<String, List<byte[]>> records = new ConcurrentHashMap<>();
    private final Set<String> failingNames = ConcurrentHashMap.newKeySet();
    private final String address;
    private final DatagramSocket datagrams;
    private final ServerSocket connections;
    private final Thread[] threads;
    private volatile int responseCode = NO_ERROR;

    public NameServer() throws IOException
    {
        DatagramSocket udp = null;
        ServerSocket tcp = null;
        while (tcp == null)
        {
            udp = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            try
            {
                tcp = new ServerSocket(udp.getLocalPort(), 8, InetAddress.getLoopbackAddress());
            }
            catch (final IOException ignore)
            {
                udp.close(); // The matching TCP port is in use, so try another port.
            }
        }
        datagrams = udp;
        address = InetAddress.getLoopbackAddress().getHostAddress() + ":" + udp.getLocalPort();
        connections = tcp;
        threads = new Thread[]{new Thread(this::serveDatagrams), new Thread(this::serveConnections)};
        for (final Thread thread : threads)
        {
            thread.setDaemon(true);
            thread.start();
        }
    }

    public String address()
    {
        return address;
    }

    /** Sets the DNS response code for all subsequent queries. */
    void responseCode(final int code)
    {
        responseCode = code;
    }

    void host(final String name, final String literal)
    {
        records.put(key(name, A), List.of(Hosts.of(literal).getAddress()));
    }

    /** Responds to the queries for one name with SERVFAIL. */
    void fail(final String name)
    {
        failingNames.add(name);
    }

    public void service(final String name, final String... targets) throws IOException
    {
        final List<byte[]> found = new ArrayList<>();
        for (final String target : targets)
        {
            final int colon = target.indexOf(':');
            final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            final DataOutputStream out = new DataOutputStream(bytes);
            out.writeShort(10 + found.size());
            out.writeShort(5);
            out.writeShort(Integer.parseInt(target.substring(colon + 1)));
            for (final String label : target.substring(0, colon).split("\\."))
            {
                out.writeByte(label.length());
                out.write(label.getBytes(StandardCharsets.US_ASCII));
            }
            out.writeByte(0);
            found.add(bytes.toByteArray());
        }
        records.put(key(name, SRV), found);
    }

    @Override
    public void close() throws IOException
    {
        datagrams.close();
        connections.close();
        for (final Thread thread : threads)
        {
            thread.interrupt();
        }
    }

    private static String key(final String name, final int type)
    {
        return name.toLowerCase(Locale.ROOT) + "/" + type;
    }

    private void serveDatagrams()
    {
        final DatagramPacket packet = new DatagramPacket(new byte[MAX_UDP_LENGTH], MAX_UDP_LENGTH);
        try
        {
            while (true)
            {
                packet.setLength(MAX_UDP_LENGTH);
                datagrams.receive(packet);
                final byte[] response =
                    response(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()), MAX_UDP_LENGTH);
                datagrams.send(new DatagramPacket(response, response.length, packet.getSocketAddress()));
            }
        }
        catch (final IOException ignore)
        {
            // The server has been closed.
        }
    }

    private void serveConnections()
    {
        try
        {
            while (true)
            {
                try (Socket socket = connections.accept())
                {
                    final DataInputStream in = new DataInputStream(socket.getInputStream());
                    final byte[] query = new byte[in.readUnsignedShort()];
                    in.readFully(query);
                    final byte[] response = response(ByteBuffer.wrap(query), 0xFFFF);
                    final DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                    out.writeShort(response.length);
                    out.write(response);
                    out.flush();
                }
            }
        }
        catch (final IOException ignore)
        {
            // The server has been closed.
        }
    }

    private byte[] response(final ByteBuffer query, final int maxLength) throws IOException
    {
        final int id = query.getShort();
        query.position(HEADER_LENGTH);
        final StringBuilder name = new StringBuilder();
        for (int length = query.get(); length > 0; length = query.get())
        {
            final byte[] label = new byte[length];
            query.get(label);
            name.append(name.length() == 0 ? "" : ".").append(new String(label, StandardCharsets.US_ASCII));
        }
        final int type = query.getShort();
        final int queryEnd = query.position() + Short.BYTES;
        final List<byte[]> found = records.get(key(name.toString(), type));
        final int forcedCode = failingNames.contains(name.toString()) ? SERVER_FAILURE : responseCode;
        final int code = forcedCode != NO_ERROR || found != null ? forcedCode : NO_SUCH_NAME;

        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        final DataOutputStream out = new DataOutputStream(bytes);
        final int count = found == null || code != NO_ERROR ? 0 : found.size();
        final int length = count == 0 ? 0 : count * (HEADER_LENGTH + found.get(0).length);
        final boolean isTruncated = queryEnd + length > maxLength;
        out.writeShort(id);
        out.writeShort(0x8180 | (isTruncated ? 0x200 : 0) | code);
        out.writeShort(1);
        out.writeShort(isTruncated ? 0 : count);
        out.writeInt(0);
        out.write(query.array(), query.arrayOffset() + HEADER_LENGTH, queryEnd - HEADER_LENGTH);
        for (int i = 0; i < count && !isTruncated; i++)
        {
            out.writeShort(0xC000 | HEADER_LENGTH); // Write a compression pointer to the queried name.
            out.writeShort(type);
            out.writeShort(1);
            out.writeInt(0);
            out.writeShort(found.get(i).length);
            out.write(found.get(i));
        }
        return bytes.toByteArray();
    }
}
