package io.hearsay;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.logging.LogManager;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.engine.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Closes a node in a shutdown hook, as the guides do. */
@Tag("ci")
@Timeout(60)
class ShutdownHookTest
{
    @Test
    void shouldReportAbandonedMessagesAfterTheLoggerHasShutDown(@TempDir final Path directory) throws SocketException
    {
        try (DatagramSocket silentSeed = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            ChildJvm child = ChildJvm.start(
                Application.class, directory.resolve("node").toString(), "127.0.0.1:" + silentSeed.getLocalPort()))
        {
            final String output =
                Stream.generate(child::line).takeWhile(Objects::nonNull).collect(Collectors.joining("\n"));
            assertTrue(output.contains("The engine closed before other nodes acknowledged all messages"), output);
        }
    }

    static final class Application
    {
        public static void main(final String[] args)
        {
            System.setErr(System.out);
            final Hearsay node = Hearsay.builder().insecure(true).bind("127.0.0.1:0").directory(Path.of(args[0]))
                .discovery(args[1]).closeTimeout(Duration.ofMillis(100)).build().start();
            node.topic("orders").publish("buy");
            Runtime.getRuntime().addShutdownHook(new Thread(() ->
            {
                LogManager.getLogManager().reset(); // The JDK's own hook does this concurrently.
                node.close();
            }));
            System.exit(0);
        }
    }
}
