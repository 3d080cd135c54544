package io.hearsay.internal.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.cli.json.JsonLineReader.InvalidLineException;
import io.hearsay.internal.node.table.ReservedTables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class TableBackupTest
{
    private static final String LINE = "{\"table\":\"t\",\"key\":\"k\",\"value\":\"\u00e9\"}";

    @TempDir
    Path parent;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    @ParameterizedTest
    @ValueSource(strings = {"L\nL", "L\nL\n", "\ufeffL\r\nL\r\n", "L  \n\n\tL \n\n"})
    void shouldReadFilesAsEditorsSaveThem(final String layout) throws IOException
    {
        final List<TableBackup.Entry> entries = read(layout.replace("L", LINE).getBytes(UTF_8));

        assertEquals(2, entries.size());
        entries.forEach(entry -> assertArrayEquals("\u00e9".getBytes(UTF_8), entry.value()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"table":"t","key":"k","val                                      | not valid JSON
        {"table":"t","key":"k",                                          | not valid JSON
        garbage                                                          | not valid JSON
        [{"table":"t","key":"k","value":"v"}]                            | not a JSON object
        {"table":"t","key":"k"}                                          | no field "value"
        {"key":"k","value":"v"}                                          | use --table
        {"table":"t","key":"k","value":null}                             | "value" is neither
        {"table":"t","key":"k","value":1}                                | "value" must be a string
        {"table":"t","key":"k","value":"v","value":"w"}                  | Duplicate
        {"table":"t","key":"k","value":"v","expiresMz":1}                | unknown field "expiresMz"
        {"table":"t","key":"k","value":"v","expiresMs":"1"}              | must be a whole number
        {"table":"t","key":"k","value":"*","valueEncoding":"base64"}     | not valid Base64
        {"table":"t","key":"k","value":"00","valueEncoding":"hex"}       | must be "base64"
        {"table":"t","key":"\\ud800","value":"v"}                        | surrogate
        {"table":"hearsay.rates","key":"k","value":"v"}                  | reserved
        """)
    void shouldNameDamagedLine(final String line, final String defect)
    {
        final byte[] backup = (LINE + "\n\n" + line + "\n" + LINE + "\n").getBytes(UTF_8);

        final String message = assertThrows(InvalidLineException.class, () -> read(backup)).getMessage();

        assertTrue(message.startsWith("Line 3 is invalid.") && message.contains(defect), message);
    }

    @Test
    void shouldRejectTruncatedFileAndOtherEncoding()
    {
        final byte[] truncated = (LINE + "\n" + LINE.substring(0, 20)).getBytes(UTF_8);
        assertEquals("Line 2 is invalid. The input ends in the middle of the object.",
            assertThrows(InvalidLineException.class, () -> read(truncated)).getMessage());
        assertTrue(assertThrows(InvalidLineException.class, () -> read(LINE.getBytes(ISO_8859_1)))
            .getMessage().contains("UTF-8"));
    }

    @Tag("ci")
    @Test
    void shouldRestoreBinaryValuesAndExpiryButNoEphemeralEntries() throws IOException
    {
        final byte[] binary = {8, -106, 1, -1};
        try (Hearsay source = builder("a").build().start(); Hearsay target = builder("b").build().start())
        {
            source.table("models", Codec.bytes()).put("a/\n\ud83d\ude00", binary).join();
            source.table("sessions").put("s1", "alice", Duration.ofHours(1)).join();
            source.table("sessions").putEphemeral("s2", "bob").join();
            ((ReservedTables)source).reservedTable("hearsay.test", Codec.text()).put("k", "v").join();
            final Map<String, String> many = IntStream.range(0, 5_000).boxed()
                .collect(Collectors.toMap(i -> "key-" + i, i -> "v".repeat(1_000)));
            source.table("many").putAll(many).join();

            final String backup = table(0, "a", "export");
            assertEquals(
                "{\"table\":\"models\",\"key\":\"a/\\n\ud83d\ude00\",\"value\":\"CJYB/w==\"," +
                "\"valueEncoding\":\"base64\"}\n", table(0, "a", "export", "models"));
            final String expired = "{\"table\":\"sessions\",\"key\":\"s3\",\"value\":\"eve\",\"expiresMs\":1}";
            assertEquals("Imported 5002 entries. Skipped 1 entry that had expired.\n",
                table(0, "b", "import", file(backup + expired)));

            assertArrayEquals(binary, target.table("models", Codec.bytes()).get("a/\n\ud83d\ude00"));
            assertNull(target.table("models", Codec.bytes()).entry("a/\n\ud83d\ude00").expiresAt());
            assertEquals(many, target.table("many").entries(""));
            assertEquals(Map.of("s1", "alice"), target.table("sessions").entries(""));
            assertEquals(0, Duration.between(source.table("sessions").entry("s1").expiresAt(),
                target.table("sessions").entry("s1").expiresAt()).abs().toMinutes());

            assertTrue(table(1, "b", "import", "--table", "copy", file(backup)).contains("would merge"));
            table(0, "b", "import", "--table", "copy", file(table(0, "a", "list", "models", "--json")));
            assertArrayEquals(binary, target.table("copy", Codec.bytes()).get("a/\n\ud83d\ude00"));
        }
    }

    @Tag("ci")
    @Test
    void shouldWriteNothingIfALineIsDamagedAndNameTheLineAtWhichTheTableIsFull() throws IOException
    {
        try (Hearsay node = builder("a").tableLength(65_536).build().start())
        {
            final String damaged = table(1, "a", "import", file(LINE + "\n{\"table\""));
            assertTrue(damaged.contains("Nothing was imported. Line 2 is invalid."), damaged);
            final String tooLong =
                table(1, "a", "import", file(LINE + "\n" + LINE.replace("\u00e9", "v".repeat(2_000))));
            assertTrue(tooLong.contains("Line 2 is invalid. The table entry is too long"), tooLong);
            assertEquals(Map.of(), node.table("t").entries(""));

            final String full = table(1, "a", "import", file(IntStream.range(0, 5_000)
                .mapToObj(i -> LINE.replace("\"k\"", "\"" + i + "\"")).collect(Collectors.joining("\n"))));
            assertTrue(full.contains("the table is full") || full.contains("no space"), full);
        }
    }

    @Tag("ci")
    @Test
    void shouldWarnOfNamedTableWithoutEntries() throws IOException, InterruptedException
    {
        try (Hearsay node = builder("a").build().start())
        {
            node.table("limits").put("k", "v").join();

            final Process export =
                processes.start("table", "export", "limits", "limist", "--dir=" + parent.resolve("a"));

            assertEquals(1, new String(export.getInputStream().readAllBytes(), UTF_8).lines().count());
            assertEquals("hearsay: The table \"limist\" has no entries to export. Check its name.",
                new String(export.getErrorStream().readAllBytes(), UTF_8).strip());
            assertEquals(0, export.waitFor());
        }
    }

    private static List<TableBackup.Entry> read(final byte[] backup) throws IOException
    {
        return TableBackup.read(new ByteArrayInputStream(backup), null);
    }

    private HearsayBuilder builder(final String name)
    {
        return TestEngines.builder(parent.resolve(name)).option("hearsay.warmUp", "false").errorHandler(error -> {});
    }

    private String file(final String contents) throws IOException
    {
        return Files.writeString(parent.resolve("backup.jsonl"), contents).toString();
    }

    private String table(final int exitCode, final String node, final String... args)
    {
        final String[] all = new String[args.length + 2];
        all[0] = "table";
        System.arraycopy(args, 0, all, 1, args.length);
        all[args.length + 1] = "--dir=" + parent.resolve(node);
        return processes.run(exitCode, all);
    }
}
