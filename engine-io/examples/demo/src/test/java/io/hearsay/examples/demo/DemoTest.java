package io.hearsay.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class DemoTest
{
    @TempDir
    Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final Map<String, String> properties = new HashMap<>();

    private int run()
    {
        return DemoRunner.run(Demo::run, properties::get, new PrintStream(out, true, UTF_8));
    }

    private String lastLine()
    {
        final List<String> lines = out.toString(UTF_8).lines().toList();
        return lines.get(lines.size() - 1);
    }

    private void input(final byte[] bytes) throws IOException
    {
        properties.put("demo.input", Files.write(directory.resolve("input"), bytes).toString());
    }

    @Test
    void shouldDeliverTheFileDespiteLossAndAStoppedSeed() throws IOException
    {
        input("one\n\nthree\nfour\nfive\nsix\nlast without line feed".getBytes(UTF_8));
        properties.put("demo.repeat", "20");
        properties.put("demo.nodes", "4");
        properties.put("demo.loss", "10");

        assertEquals(0, run(), out::toString);
        assertEquals(
            "DEMO OK nodes=4 lines=140 copies=3 lost=0 duplicated=0 algorithm=AES-256-OCB loss=10%", lastLine());
        assertEquals(
            List.of(
                "70 lines are delivered and confirmed on all 4 running nodes",
                "The seed has stopped",
                "140 lines are delivered and confirmed on all 3 running nodes"),
            out.toString(UTF_8).lines().toList().subList(2, 5));
    }

    @Tag("ci")
    @Test
    void shouldDeliverBinaryFile() throws IOException
    {
        final byte[] bytes = new byte[100_000];
        new SplittableRandom(1).nextBytes(bytes);
        java.util.Arrays.fill(bytes, 10_000, 60_000, (byte)'x');
        input(bytes);
        properties.put("demo.nodes", "3");

        assertEquals(0, run(), out::toString);
        assertTrue(lastLine().startsWith("DEMO OK nodes=3 "), lastLine());
    }

    @Test
    void shouldReportCauseOfFailure() throws IOException
    {
        assertFailed("demo.input", directory.resolve("nowhere").toString(), "nowhere does not exist");
        assertFailed("demo.input", directory.toString(), "is not a regular file");
        assertFailed("demo.input", Files.createFile(directory.resolve("empty")).toString(), "is empty");
        input(new byte[]{'a', '\n', 'b'});
        assertFailed("demo.nodes", "1", "demo.nodes=1 must be an integer from 3 to 64");
        assertFailed("demo.loss", "much", "demo.loss=much must be an integer from 0 to 100");
        assertFailed("demo.repeat", "0", "demo.repeat=0");
    }

    @Tag("ci")
    @Test
    void shouldFailInTimeWhenNothingArrives() throws IOException
    {
        input(new byte[]{'a', '\n', 'b'});
        properties.put("demo.timeout", "1");

        assertFailed("demo.loss", "100", "timed out after 1 s");
    }

    private void assertFailed(final String key, final String value, final String why)
    {
        final String before = properties.put(key, value);
        assertEquals(1, run());
        assertTrue(lastLine().startsWith("DEMO FAILED "), lastLine());
        assertTrue(lastLine().contains(why), lastLine());
        properties.put(key, before);
    }

    @Test
    void shouldRejectACopyWithAChangedMissingOrDuplicateLine() throws IOException
    {
        final String sha256 = DemoInput.read(Files.writeString(directory.resolve("input"), "a\nb"), 1).sha256();

        verify(sha256, "1:b", "0:a\n");
        assertThrows(DemoFailure.class, () -> verify(sha256, "0:a\n", "1:c"));
        assertThrows(DemoFailure.class, () -> verify(sha256, "0:a\n"));
        assertThrows(DemoFailure.class, () -> verify(sha256, "0:a\n", "1:b", "1:b"));
    }

    private static void verify(final String sha256, final String... messages)
    {
        final ReceivedFile file = new ReceivedFile();
        List.of(messages).forEach(file::add);
        file.verify("node", sha256);
    }
}
