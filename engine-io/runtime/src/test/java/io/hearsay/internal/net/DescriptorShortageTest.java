package io.hearsay.internal.net;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.net.WatchFixture.Node;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Runs in a separate JVM with a low limit, because it uses up all descriptors. */
@Tag("ci")
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class DescriptorShortageTest
{
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPauseAcceptingAndEvictUnknownWatchers(final boolean usesTcp) throws IOException, InterruptedException
    {
        final Process process = new ProcessBuilder(
            "sh", "-c", "ulimit -n 256 && exec \"$@\"", "sh",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
            "-XX:-UseContainerSupport", "--add-exports", "java.base/jdk.internal.misc=ALL-UNNAMED",
            "-cp", System.getProperty("java.class.path"), getClass().getName(), String.valueOf(usesTcp))
            .redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, process.waitFor(), output);
    }

    public static void main(final String[] args) throws IOException
    {
        try (WatchFixture net = new WatchFixture(Boolean.parseBoolean(args[0])))
        {
            final Node node = net.node();
            node.transport.resolve("127.0.0.1:1");
            final SocketChannel member = net.connectAndGreet("127.0.0.1", node);
            final SocketChannel unknown = net.connectAndGreet("127.0.0.2", node);
            final SocketChannel waiting = net.connect("127.0.0.1", node);
            // Loading a class also needs a descriptor.
            new ErrorReporter(error -> {}, null).onError(new IOException());
            node.counters.add(CounterDescriptor.CONNECTIONS_REJECTED, 0);

            final List<SocketChannel> others = useAllDescriptors();
            net.await(() -> !node.errors.isEmpty(), "the failed accept");
            CloseHelper.closeAll(others);

            assertEquals(WatchFixture.RESET, net.awaitEnd(unknown));
            net.poll();
            assertEquals(0, WatchFixture.tryRead(waiting));
            net.advance(TimeUnit.SECONDS.toNanos(1));
            assertEquals('h', net.read(waiting, WatchGreeting.LENGTH)[0]);
            assertEquals(0, WatchFixture.tryRead(member));
            assertEquals(1, node.errors.size());
        }
    }

    private static List<SocketChannel> useAllDescriptors()
    {
        final List<SocketChannel> channels = new ArrayList<>();
        try
        {
            while (true)
            {
                channels.add(SocketChannel.open());
            }
        }
        catch (final IOException ex)
        {
            return channels;
        }
    }
}
