package io.hearsay.internal.journal;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The empty file <code>cluster=NAME</code>, which records the cluster that a journal belongs to. Because the file has
 * no contents, a crash cannot tear it, and it fits on a full disk. An operator renames it to rename the cluster.
 */
final class ClusterMarker
{
    private static final String PREFIX = "cluster=";

    /** The longest encoded cluster name that is not abbreviated. File systems limit a name to 255 bytes. */
    private static final int MAX_NAME_LENGTH = 128;

    private ClusterMarker()
    {
    }

    static String fileName(final String cluster)
    {
        // Windows allows neither an asterisk nor a final period in a file name.
        final String encoded = URLEncoder.encode(cluster, UTF_8).replace("*", "%2A").replaceFirst("\\.$", "%2E");
        if (encoded.length() <= MAX_NAME_LENGTH)
        {
            return PREFIX + encoded;
        }

        return PREFIX + encoded.substring(0, MAX_NAME_LENGTH) + "-" + checksum(cluster);
    }

    static String checksum(final String cluster)
    {
        final CRC32C crc = new CRC32C();
        crc.update(cluster.getBytes(UTF_8));
        return HexFormat.of().toHexDigits((int)crc.getValue());
    }

    /** Returns the sorted file names of a directory's markers. */
    static List<String> list(final Path directory) throws IOException
    {
        return JournalDirectory.names(directory).stream().filter(name -> name.startsWith(PREFIX)).sorted().toList();
    }

    /**
     * Checks that a cluster may use a directory, without modifying the directory.
     *
     * @return true if the directory has the cluster's marker, or false if it has no marker. Such a journal is new
     *     or older than the markers, and adopts the cluster.
     * @throws FileSystemException if the journal belongs to another cluster.
     */
    static boolean verify(final Path directory, final String cluster) throws IOException
    {
        final String expected = fileName(cluster);
        final List<String> markers = list(directory);
        if (markers.equals(List.of(expected)))
        {
            return true;
        }
        if (markers.isEmpty())
        {
            return false;
        }

        final String problem;
        final String adoption;
        if (markers.size() == 1)
        {
            problem = "belongs to " + describeMarker(markers.get(0));
            adoption = "If you have deliberately renamed the cluster, rename the file " + markers.get(0) + " to " +
                expected;
        }
        else
        {
            problem = "has files of " +
                markers.stream().map(ClusterMarker::describeMarker).collect(Collectors.joining(" and of "));
            adoption = "If you are sure that all files are from this cluster, replace the files " + PREFIX +
                "* with the empty file " + expected;
        }

        final String reason = problem + ", and this node is in " + describe(cluster) + ". Correct hearsay.cluster " +
            "or hearsay.journal, or move the directory aside to start with an empty journal. " + adoption +
            " in that directory.";
        throw new FileSystemException(directory.toString(), null, reason.replaceAll("\\p{C}", "?"));
    }

    static void create(final Path directory, final String cluster) throws IOException
    {
        JournalDirectory.create(directory.resolve(fileName(cluster))).close();
    }

    private static String describeMarker(final String fileName)
    {
        final String encoded = fileName.substring(PREFIX.length());
        try
        {
            return describe(URLDecoder.decode(encoded, UTF_8));
        }
        catch (final IllegalArgumentException ignore)
        {
            return describe(encoded); // The name was abbreviated or edited within an escape sequence.
        }
    }

    private static String describe(final String cluster)
    {
        return cluster.isEmpty() ? "the cluster without a name" : "the cluster \"" + cluster + "\"";
    }
}
