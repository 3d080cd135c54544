package io.hearsay.engine;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("ci")
@Timeout(60)
class TakenPortTest
{
    @Test
    void shouldFailBeforeTheWarmUp(@TempDir final Path directory) throws IOException
    {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getByName("127.0.0.1")))
        {
            final List<String> command = ChildJvm.command(
                Launches.class, directory.resolve("engine").toString(), "127.0.0.1:" + taken.getLocalPort());
            command.set(command.indexOf(ChildJvm.SMALL_HEAP), "-Xmx256m");
            command.add(1, "-Djava.io.tmpdir=" + Files.createDirectory(directory.resolve("tmp")));
            try (ChildJvm child = ChildJvm.start(command))
            {
                assertEquals("failed without warm-up", child.line());
                assertEquals("started after warm-up", child.line());
            }
        }
    }

    /** Recognizes the warm-up by its files in the temporary directory, which change that directory's time. */
    static final class Launches
    {
        public static void main(final String[] args)
        {
            final File temporary = new File(System.getProperty("java.io.tmpdir"));
            temporary.setLastModified(0);
            for (final String address : List.of(args[1], "127.0.0.1:0"))
            {
                String result = "started";
                try
                {
                    GossipEngine.launch(new GossipEngine.Context()
                        .insecure(true).externalAgent(true).bind(address).directory(Path.of(args[0])));
                }
                catch (final UncheckedIOException ignore)
                {
                    result = "failed";
                }
                System.out.println(result + (temporary.lastModified() == 0 ? " without warm-up" : " after warm-up"));
            }
        }
    }
}
