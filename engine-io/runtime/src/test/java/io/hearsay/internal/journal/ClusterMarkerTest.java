package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.formats.GoldenFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that only the cluster that has written a journal can open it. */
class ClusterMarkerTest
{
    @TempDir
    Path directory;

    static List<String> names()
    {
        return List.of("", "a", "A", "a.", "../a", "a b", "a+b", "*\n\"%", "\u00e4", "\u4e2d".repeat(200));
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldAcceptOnlyTheSameName(final String cluster) throws IOException
    {
        open(cluster);

        for (final String other : names())
        {
            assertRefused(other.equals(cluster) ? other + "x" : other, "belongs to the cluster");
        }
        open(cluster);
    }

    @Test
    void shouldNameBothClustersAndTheRemedy() throws IOException
    {
        open("eu production");
        Files.delete(directory.resolve(JournalDirectory.LOCK_NAME));
        Files.writeString(directory.resolve(SegmentDescriptor.segmentName(0) + ".tmp"), "a leftover");

        assertRefused("", "belongs to the cluster \"eu production\", and this node is in the cluster without a name");
        assertRefused("staging", "rename the file cluster=eu+production to cluster=staging");

        Files.move(directory.resolve("cluster=eu+production"), directory.resolve("cluster=staging"));
        open("staging");
    }

    @ParameterizedTest
    @ValueSource(strings = {"members", "offers", "subscriptions", "table.checkpoint", ".index", ".journal"})
    void shouldRefuseAPartialCopyUntilItHasAMarker(final String suffix) throws IOException
    {
        for (final Map.Entry<String, byte[]> file : GoldenFiles.read("journal").entrySet())
        {
            if (file.getKey().endsWith(suffix))
            {
                Files.write(directory.resolve(file.getKey()), file.getValue());
            }
        }

        assertRefused("", "no record of their cluster");
        assertRefused("staging", "create the empty file cluster=staging");

        Files.createFile(directory.resolve("cluster=staging"));
        open("staging");
    }

    @ParameterizedTest
    @ValueSource(strings = {"production", "%zz", "%1B%0A"})
    void shouldRefuseADirectoryWithASecondMarker(final String name) throws IOException
    {
        open("staging");
        Files.createFile(directory.resolve("cluster=" + name));

        assertRefused("staging", "replace the files cluster=* with the empty file cluster=staging");
    }

    @Test
    void shouldIgnoreTheContentsOfTheMarkerAndUnrelatedFiles() throws IOException
    {
        Files.createDirectory(directory.resolve("lost+found"));
        Files.createFile(directory.resolve("cluster.key"));
        open("staging");
        Files.writeString(directory.resolve("cluster=staging"), "production");

        open("staging");
    }

    private void open(final String cluster) throws IOException
    {
        new JournalBuilder(directory).cluster(cluster).open().close();
    }

    private void assertRefused(final String cluster, final String reason) throws IOException
    {
        final Map<String, Integer> before = hashes();
        final String message = assertThrows(FileSystemException.class, () -> open(cluster)).getMessage();

        assertTrue(message.startsWith(directory.toString()) && message.contains(reason), message);
        assertTrue(message.chars().noneMatch(Character::isISOControl), message);
        assertEquals(before, hashes());
    }

    private Map<String, Integer> hashes() throws IOException
    {
        final Map<String, Integer> hashes = new TreeMap<>();
        GoldenFiles.filesOf(directory).forEach((name, bytes) -> hashes.put(name, Arrays.hashCode(bytes)));
        return hashes;
    }
}
