package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.formats.GoldenFiles;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests that a journal with a file of an unknown version is refused, and remains usable for its own release. */
class FormatVersionsTest
{
    @TempDir
    Path directory;

    @BeforeEach
    void writeJournal() throws IOException
    {
        assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN, "The golden segments are little-endian.");
        for (final Map.Entry<String, byte[]> file : GoldenFiles.read("journal").entrySet())
        {
            Files.write(directory.resolve(file.getKey()), file.getValue());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "members", "offers", "subscriptions", "table.checkpoint", "0000000000000000.index",
        "0000000000000000.journal", "0000000000100000.journal"})
    void shouldRefuseAnUnknownVersionWithoutChangingAnyFile(final String name) throws IOException
    {
        final Path file = directory.resolve(name);
        JournalFixture.flip(file, name.endsWith(".journal") ? Long.BYTES : Long.BYTES + Integer.BYTES - 1);
        Files.delete(directory.resolve(ClusterMarker.fileName("")));
        Files.writeString(directory.resolve(SegmentDescriptor.segmentName(0) + ".tmp"), "a leftover");
        final Map<String, Integer> before = hashes();

        assertRefused(file, () -> new JournalBuilder(directory).open().close());
        assertRefused(file, () -> new JournalInspector(directory, ignore -> {}));

        assertEquals(before, hashes());
    }

    @Test
    void shouldNotLetAReaderSkipASegmentWithAnUnknownVersion() throws IOException
    {
        final Path segment = directory.resolve(SegmentDescriptor.segmentName(0));
        JournalFixture.flip(segment, SegmentDescriptor.VERSION_OFFSET);

        try (JournalReader reader = JournalReader.open(directory))
        {
            assertRefused(segment, () -> reader.poll(new CountingHandler(), 1));
        }
    }

    private static void assertRefused(final Path file, final Executable use)
    {
        final String message = assertThrows(FileSystemException.class, use).getMessage();
        assertTrue(message.startsWith(file + ": has format version "), message);
    }

    private Map<String, Integer> hashes() throws IOException
    {
        final Map<String, Integer> hashes = new TreeMap<>();
        GoldenFiles.filesOf(directory).forEach((name, bytes) -> hashes.put(name, Arrays.hashCode(bytes)));
        return hashes;
    }
}
