package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.JournalBuilder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(60)
class JournalCommandTest
{
    private static final long NOON_MS = 1_767_268_800_000L; // 2026-01-01T12:00:00Z
    private static final String FIRST = "0000000000000000.journal";

    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final UnsafeBuffer batch = new UnsafeBuffer(new byte[8_192]);

    /** Writes a journal that contains two local messages, 150 large remote messages and a gap. */
    @BeforeEach
    void write() throws IOException
    {
        try (Journal journal = new JournalBuilder(directory).segmentLength(1024 * 1024).open())
        {
            append(journal, 0xAB, 1, true, NOON_MS, "one".getBytes(UTF_8), "w\u00f6r\u001bld\"".getBytes(UTF_8));
            for (int i = 1; i <= 150; i++)
            {
                append(journal, 0xCD, i, false, NOON_MS + 1_000 * i, "x".repeat(8_000).getBytes(UTF_8));
            }
            Await.until(() -> journal.appendGap(17, NOON_MS + 200_000) > 0, "the end of back pressure");
        }
    }

    private void append(
        final Journal journal,
        final long origin,
        final long sequence,
        final boolean isLocal,
        final long timeMs,
        final byte[]... messages)
    {
        BatchFlyweight.putHeader(batch, 0, origin, sequence, 7, 1, messages.length);
        int at = BatchFlyweight.HEADER_LENGTH;
        for (final byte[] message : messages)
        {
            BatchFlyweight.entryLength(batch, at, message.length);
            batch.putBytes(at + BatchFlyweight.ENTRY_HEADER_LENGTH, message);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + message.length;
        }
        final int length = at;
        Await.until(() -> journal.append(batch, 0, length, isLocal, timeMs) > 0, "the end of back pressure");
    }

    private List<String> run(final int exitCode, final String... args)
    {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        final CommandLine commandLine = HearsayCommand.commandLine();
        commandLine.setOut(new LineFeedWriter(out));
        commandLine.setErr(new LineFeedWriter(err));
        assertEquals(exitCode, commandLine.execute(args), () -> out + "" + err);
        return out.toString().lines().toList();
    }

    private String dir()
    {
        return directory.toString();
    }

    @Test
    void shouldListSegments()
    {
        final List<String> lines = run(0, "journal", "list", dir());
        assertEquals(3, lines.size());
        assertEquals(List.of("file", "position", "records", "oldest", "state"),
            List.of(lines.get(0).split(" +")));
        assertTrue(lines.get(1).startsWith(FIRST) && lines.get(1).contains("complete"), lines.get(1));
        assertTrue(lines.get(1).contains("2026-01-01T12:00:00Z"), lines.get(1));
        assertTrue(lines.get(2).contains("open"), lines.get(2));
        assertEquals("", err.toString());

        final List<String> json = run(0, "journal", "list", "--json", dir());
        assertTrue(json.get(0).startsWith("{\"file\":\"" + FIRST + "\",\"position\":0,\"end\":"), json.get(0));
        assertTrue(json.get(0).endsWith(",\"firstMs\":" + NOON_MS + ",\"lastMs\":" + (NOON_MS + 130_000) +
            ",\"state\":\"complete\",\"damaged\":0}"), json.get(0));
        assertTrue(json.get(1).contains("\"records\":21,\"origins\":1,"), json.get(1));
    }

    @Test
    void shouldPrintMessages()
    {
        final List<String> lines = run(0, "journal", "print", dir());
        assertEquals(153, lines.size());
        assertEquals("64 2026-01-01T12:00:00Z 00000000000000ab/1 local topic 7: one", lines.get(0));
        assertEquals(
            "65 2026-01-01T12:00:00Z 00000000000000ab/2 local topic 7: w\u00f6r\\u001bld\"", lines.get(1));
        assertTrue(lines.get(2).startsWith("136 2026-01-01T12:00:01Z 00000000000000cd/1 topic 7: "), lines.get(2));
        assertTrue(lines.get(152).endsWith(
            " 2026-01-01T12:03:20Z 17 messages are missing because the journal was blocked"), lines.get(152));

        assertEquals(List.of(
            "{\"position\":64,\"timeMs\":" + NOON_MS + ",\"local\":true,\"origin\":\"00000000000000ab\"," +
            "\"sequence\":1,\"topic\":7,\"text\":\"one\"}",
            "{\"position\":65,\"timeMs\":" + NOON_MS + ",\"local\":true,\"origin\":\"00000000000000ab\"," +
            "\"sequence\":2,\"topic\":7,\"text\":\"w\u00f6r\\u001bld\\\"\"}"),
            run(0, "journal", "print", "--json", "--count", "1", dir()));
    }

    @Test
    void shouldPrintFromAPositionOrATime()
    {
        final List<String> lines = run(0, "journal", "print", "--from", "136", "--count", "2", dir());
        assertEquals(2, lines.size());
        assertTrue(lines.get(0).startsWith("136 "), lines.get(0));
        final List<String> since = run(0, "journal", "print", "--since", "2026-01-01T12:02:30Z", dir());
        assertEquals(2, since.size());
        assertTrue(since.get(0).contains(" 2026-01-01T12:02:30Z "), since.get(0));
        assertEquals(List.of(), run(0, "journal", "print", "--since", "2027-01-01T00:00:00Z", dir()));
        assertEquals(153, run(0, "journal", "print", "--since", "2025-12-31", dir()).size());
        run(1, "journal", "print", "--from", "9999999", dir());
        assertTrue(err.toString().matches(
            "hearsay: Position 9999999 is beyond the end of the journal in " + Pattern.quote(dir()) +
            ", which ends at [0-9]+\\.\n"),
            err.toString());
    }

    @Test
    void shouldDetectCorruptSegments() throws IOException
    {
        assertEquals("No damage was found.", run(0, "journal", "verify", dir()).get(3));
        flip(directory.resolve(FIRST), 136 + 100);
        final List<String> lines = run(1, "journal", "verify", dir());
        assertTrue(lines.get(1).endsWith("2 damaged"), lines.get(1));
        final List<String> errors = err.toString().lines().toList();
        assertEquals("hearsay: " + directory.resolve(FIRST) +
            " at offset 136: Skipped a record with a CRC mismatch or an invalid body.", errors.get(0));
        assertEquals(
            "hearsay: Journal " + dir() +
            " is damaged in 2 places. Run 'hearsay journal print' to read the intact records.",
            errors.get(errors.size() - 1));
        final List<String> printed = run(0, "journal", "print", dir());
        assertTrue(printed.get(2).startsWith("136 skipped to ") && printed.get(2).endsWith(": corrupt"));

        Files.writeString(directory.resolve(FIRST), "no journal");
        run(1, "journal", "verify", dir());
        assertTrue(err.toString().contains("is not a valid journal segment: it has only"), err.toString());
        assertTrue(out.toString().contains("unreadable"), out.toString());
        assertTrue(run(0, "journal", "list", "--json", dir()).get(0).contains("\"state\":\"unreadable\""));
    }

    private static void flip(final Path file, final long offset) throws IOException
    {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw"))
        {
            access.seek(offset);
            final int value = access.read();
            access.seek(offset);
            access.write(value ^ 1);
        }
    }

    @Test
    void shouldReadJournalWhileWriterIsOpen() throws IOException
    {
        try (Journal journal = new JournalBuilder(directory).segmentLength(1024 * 1024).open())
        {
            append(journal, 0xCD, 151, false, NOON_MS, new byte[10]);
            assertEquals(154, run(0, "journal", "print", dir()).size());
            final List<String> lines = run(0, "journal", "verify", dir());
            assertTrue(lines.get(2).contains("open"), lines.get(2));
        }
    }

    @Test
    void shouldReportInvalidArguments()
    {
        run(2, "journal");
        assertTrue(err.toString().contains("Missing command."), err.toString());
        run(2, "journal", "list");
        run(2, "journal", "print", "--from", "1", "--since", "2026-01-01T12:00:00Z", dir());
        run(2, "journal", "print", "--from", "-1", dir());
        run(2, "journal", "print", "--count", "0", dir());
        run(2, "journal", "print", "--since", "noon", dir());
        assertTrue(err.toString().contains("'noon' is not a valid time"), err.toString());
        for (final String command : new String[]{"list", "verify", "print"})
        {
            run(1, "journal", command, directory.resolve("nothing").toString());
            assertEquals(1, err.toString().lines().count(), err.toString());
            assertTrue(err.toString().contains("nothing does not exist"), err.toString());
        }
    }

    @Test
    void shouldPrintBinaryPayloadWithoutReplacingBytes() throws IOException
    {
        try (Journal journal = new JournalBuilder(directory).segmentLength(1024 * 1024).open())
        {
            append(journal, 0xEF, 1, true, NOON_MS + 300_000, new byte[]{(byte)0xFF, 'x'});
        }

        run(0, "journal", "print", "--json", dir());
        assertTrue(out.toString().contains("\"text\":\"/3g=\",\"textEncoding\":\"base64\"}"));
        run(0, "journal", "print", dir());
        assertTrue(out.toString().contains(": \\xffx\n"));
    }

    @Test
    void shouldReportDirectoryWithoutJournal(@TempDir final Path empty)
    {
        run(1, "journal", "list", empty.toString());
        assertEquals("hearsay: " + empty + " does not contain a journal. Check the path.\n", err.toString());
        run(1, "journal", "print", empty.toString());
        assertEquals("hearsay: " + empty + " does not contain a journal. Check the path.\n", err.toString());
    }

    @Test
    void shouldRejectRegularFileAsDirectory(@TempDir final Path parent) throws IOException
    {
        final Path file = Files.createFile(parent.resolve("file"));
        for (final String command : new String[]{"list", "verify", "print"})
        {
            run(1, "journal", command, file.toString());
            assertEquals("hearsay: " + file + " is not a directory\n", err.toString());
        }
    }

    @Test
    void shouldReassembleFragmentsAndOmitInternalRecords(@TempDir final Path other) throws IOException
    {
        try (Journal journal = new JournalBuilder(other).segmentLength(1024 * 1024).open())
        {
            appendHalf(journal, BatchFlyweight.TABLE_TOPIC, 1, 0, "key");
            appendHalf(journal, BatchFlyweight.TABLE_TOPIC, 2, 1, "val");
            appendHalf(journal, 7, 3, 0, "abc");
            appendHalf(journal, 7, 4, 1, "def");
            appendHalf(journal, 7, 5, 0, "cut");
        }

        final String message = "304 2026-01-01T12:00:00Z 00000000000000ab/4 topic 7: abcdef";
        assertEquals(
            List.of(message, "Skipped an incomplete message from 00000000000000ab (sequence numbers 5 to 5)."),
            run(0, "journal", "print", other.toString()));
        assertEquals(List.of(message), run(0, "journal", "print", "--count", "1", other.toString()));
        assertEquals(
            List.of(message), run(0, "journal", "print", "--from", "304", "--count", "1", other.toString()));
        final List<String> json = run(0, "journal", "print", "--json", other.toString());
        assertTrue(json.get(0).endsWith("\"text\":\"abcdef\"}"), json.get(0));
        assertTrue(json.get(1).endsWith("\"skipped\":\"incomplete\"}"), json.get(1));
    }

    @Test
    void shouldPrintLostMessages(@TempDir final Path other) throws IOException
    {
        try (Journal journal = new JournalBuilder(other).segmentLength(1024 * 1024).open())
        {
            assertTrue(journal.appendLost(0xAB, 3, 5, true, NOON_MS));
        }

        assertEquals(
            List.of("64 2026-01-01T12:00:00Z no peer could supply messages 3 to 5 of 00000000000000ab"),
            run(0, "journal", "print", other.toString()));
        final String json = run(0, "journal", "print", "--json", other.toString()).get(0);
        assertTrue(json.endsWith("\"first\":3,\"last\":5,\"skipped\":\"lost\"}"), json);
    }

    /** Appends one fragment of a two-fragment message. A distance of 0 denotes the first fragment. */
    private void appendHalf(
        final Journal journal, final int topic, final long sequence, final int distance, final String text)
    {
        final int fragment = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
        final int length = FragmentFlyweight.HEADER_LENGTH + text.length();
        BatchFlyweight.putHeader(batch, 0, 0xAB, sequence, topic, 1, 1);
        BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, length);
        BatchFlyweight.markFragment(batch, BatchFlyweight.HEADER_LENGTH);
        FragmentFlyweight.putHeader(batch, fragment, distance, distance == 0 ? 0 : text.length(), 2 * text.length());
        batch.putStringWithoutLengthAscii(fragment + FragmentFlyweight.HEADER_LENGTH, text);
        Await.until(() -> journal.append(batch, 0, fragment + length, false, NOON_MS) > 0, "the end of back pressure");
    }
}
