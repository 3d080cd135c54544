package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.hearsay.internal.formats.GoldenFiles;
import org.agrona.IoUtil;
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

    @Test
    void shouldAdoptTheClusterOfTheFirstNodeIfThereAreNoMarkers() throws IOException
    {
        for (final Map.Entry<String, byte[]> file : GoldenFiles.read("journal").entrySet())
        {
            Files.write(directory.resolve(file.getKey()), file.getValue());
        }
        Files.delete(directory.resolve("cluster="));

        open("staging", "key-1");

        assertRefused("", "belongs to the cluster \"staging\"", "key-1");
        assertRefused("staging", "another key: its IDs are [1], and this node has [2]", "key-2");
    }

    @Test
    void shouldAcceptEveryKeyThatANodeOfTheJournalHasHad() throws IOException
    {
        open("", "key-1");
        open("", "key-2", "key-1");
        open("", "key-3", "key-2");

        open("", "key-3");
        open("", "key-1");
        assertRefused("", "another key", "key-4", "key-5");
    }

    @Test
    void shouldRequireBothAKeyAndACaOfTheJournal() throws IOException
    {
        open("", "key-1");
        open("", "key-1", "ca-a");

        assertRefused("", "another key", "key-2", "ca-a");
        assertRefused("", "another CA: its IDs are [a], and this node has [b]", "key-1", "ca-b");
        open("", "key-1", "ca-a", "ca-b");
        open("", "key-1", "ca-b");
    }

    @Test
    void shouldReplaceTheKeysWhenTheClusterIsRenamed() throws IOException
    {
        open("a", "key-1");
        Files.move(directory.resolve("cluster=a"), directory.resolve("cluster=b"));

        open("b", "key-2");

        assertEquals(Set.of("key-2"), TrustMarkers.list(directory));
        assertRefused("b", "another key", "key-1");
    }

    @Test
    void shouldCheckTheKeysOfACopyWithoutItsClusterMarker() throws IOException
    {
        open("production", "key-1");
        Files.delete(directory.resolve("cluster=production"));

        assertRefused("staging", "another key", "key-2");
        open("production", "key-1");
    }

    @Test
    void shouldNotLetAPinnedReaderEnterTheJournalOfAnotherKey() throws IOException
    {
        final JournalFixture fixture = new JournalFixture(directory);
        open("", "key-1");
        try (JournalReader reader = JournalReader.open(directory))
        {
            reader.pinCluster();
            IoUtil.delete(directory.toFile(), false);
            try (fixture)
            {
                fixture.open(context -> context.trustIds("key-2"));
                fixture.append(2, 1, 1, 100);
            }

            assertEquals(List.of(), JournalFixture.read(reader));
            reader.pinCluster();
            assertEquals(List.of("2/1+1"), JournalFixture.read(reader));
        }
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

    private void open(final String cluster, final String... trustIds) throws IOException
    {
        new JournalBuilder(directory).cluster(cluster).trustIds(trustIds).open().close();
    }

    private void assertRefused(final String cluster, final String reason, final String... trustIds) throws IOException
    {
        final Map<String, Integer> before = hashes();
        final String message = assertThrows(FileSystemException.class, () -> open(cluster, trustIds)).getMessage();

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
