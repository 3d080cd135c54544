package io.hearsay.examples;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.io.File.pathSeparator;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs the program at the start of each feature guide in two processes, with the options from GETTING-STARTED.md.
 */
@Timeout(120)
class FeatureGuideTest
{
    private static final Pattern PROGRAM = Pattern.compile("```java\n(import[^`]*?public class (\\w+)[^`]*)```");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "TOPICS.md, b: buy 100 EURUSD",
        "TABLES.md, desk-b = 1000000",
        "REQUESTS.md, b quotes EURUSD at 1.09",
        "MEMBERSHIP.md, b {role=pricing}",
        "CACHES.md, last changed by",
    })
    void shouldRunFirstProgram(final String guide, final String expectedOutput) throws IOException
    {
        final String main = compile(guide);
        KeyFile.generate(directory.resolve("cluster.key"));
        final String first;
        final String second;
        try (DatagramSocket one = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            DatagramSocket other = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            first = "127.0.0.1:" + one.getLocalPort();
            second = "127.0.0.1:" + other.getLocalPort();
        }

        final Process a = start(main, "a", first, first + "," + second);
        final Process b = start(main, "b", second, first + "," + second);
        try
        {
            Await.until(
                () -> Documents.read(directory.resolve("a.out")).contains(expectedOutput),
                "the output \"" + expectedOutput + "\"");
        }
        finally
        {
            a.destroyForcibly().onExit().join();
            b.destroyForcibly().onExit().join();
        }
    }

    /** Compiles the guide's first program, and returns the name of its class. */
    private String compile(final String guide) throws IOException
    {
        final Matcher program = PROGRAM.matcher(Documents.read("engine-io/docs/" + guide));
        assertTrue(program.find(), guide + " has no program");
        final Path source = Files.writeString(directory.resolve(program.group(2) + ".java"), program.group(1));
        assertEquals(0, ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", CLASS_PATH, source.toString()));
        return program.group(2);
    }

    private Process start(final String main, final String name, final String address, final String seeds)
        throws IOException
    {
        return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-exports", "java.base/jdk.internal.misc=ALL-UNNAMED", "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp", directory + pathSeparator + CLASS_PATH,
            "-Dhearsay.keyFile=cluster.key", "-Dhearsay.discovery=" + seeds,
            "-Dhearsay.nodeName=" + name, "-Dhearsay.bind=" + address,
            "-Dhearsay.directory=" + directory.resolve(name), "-Dhearsay.warmUp=false", main)
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT).redirectOutput(directory.resolve(name + ".out").toFile())
            .start();
    }
}
