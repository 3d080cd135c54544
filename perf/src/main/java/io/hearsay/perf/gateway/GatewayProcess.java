package io.hearsay.perf.gateway;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.internal.cli.HearsayCommand;
import org.jspecify.annotations.NullMarked;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs <code>hearsay gateway</code> with a heap of 256 MB. Closing it kills the process. */
@NullMarked
final class GatewayProcess implements AutoCloseable
{
    static final String TOKEN = "0123456789abcdef0123456789abcdef";
    static final String AUTHORIZATION = "Authorization: Bearer " + TOKEN;

    private static final Pattern LISTENING = Pattern.compile("listening at http://127.0.0.1:([0-9]+)");

    private final Process process;
    private final int port;

    GatewayProcess(final Path directory, final List<String> options) throws IOException
    {
        final Path token = Files.writeString(Files.createTempFile(directory, "token", ""), TOKEN);
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of(
            "-Xmx256m", "-XX:+ExitOnOutOfMemoryError", "-cp", System.getProperty("java.class.path"),
            HearsayCommand.class.getName(), "gateway", "--listen=127.0.0.1:0", "--token-file=" + token));
        command.addAll(options);
        process = new ProcessBuilder(command).redirectErrorStream(true).start();

        final BufferedReader output = process.inputReader(UTF_8);
        port = awaitPort(output);
        Thread.ofPlatform().daemon().start(() -> forward(output));
    }

    private static int awaitPort(final BufferedReader output) throws IOException
    {
        final StringBuilder before = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine())
        {
            final Matcher matcher = LISTENING.matcher(line);
            if (matcher.find())
            {
                return Integer.parseInt(matcher.group(1));
            }
            before.append('\n').append(line);
        }
        throw new IOException("The gateway has not started:" + before);
    }

    private static void forward(final BufferedReader output)
    {
        try
        {
            for (String line = output.readLine(); line != null; line = output.readLine())
            {
                System.err.println(line);
            }
        }
        catch (final IOException ignore)
        {
            // Killing the process closes its output.
        }
    }

    int port()
    {
        return port;
    }

    long pid()
    {
        return process.pid();
    }

    /** Opens a stream of events. HTTP/1.0 has no chunks, so the caller can parse the events directly. */
    SocketChannel openStream(final String path) throws IOException
    {
        final SocketChannel channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        channel.write(ByteBuffer.wrap(("GET " + path + " HTTP/1.0\r\n" + AUTHORIZATION + "\r\n\r\n").getBytes(UTF_8)));
        return channel;
    }

    @Override
    public void close()
    {
        process.destroyForcibly().onExit().join();
    }
}
