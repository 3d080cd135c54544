package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

import org.jspecify.annotations.NullMarked;

/**
 * The empty files <code>trust=ID.CLUSTER</code>, which record the cluster keys and CAs that the nodes of a journal have
 * used. They distinguish clusters that have the same name.
 * <p>
 * A key ID is derived from the cluster name, so each marker ends with a checksum of that name. Renaming the
 * {@link ClusterMarker} makes the markers of the previous name obsolete.
 */
@NullMarked
public final class TrustMarkers
{
    private static final String PREFIX = "trust=";
    private static final String KEY = "key-";
    private static final String CA = "ca-";
    private static final int CA_DIGITS = 16;

    private final JournalContext context;
    private final Queue<String> unrecorded = new ConcurrentLinkedQueue<>();

    TrustMarkers(final JournalContext context)
    {
        this.context = context;
    }

    /** Returns the trust ID of a cluster key. */
    public static String ofKey(final int keyId)
    {
        return KEY + HexFormat.of().toHexDigits(keyId);
    }

    /** Returns the trust ID of a CA, given the hash of its public key in hexadecimal. */
    public static String ofCa(final String keyHash)
    {
        return CA + keyHash.substring(0, CA_DIGITS);
    }

    /** Returns the trust IDs that a directory has recorded under any cluster name. */
    static Set<String> list(final Path directory) throws IOException
    {
        return ids(directory, "");
    }

    /**
     * Returns true if two sets of trust IDs are from different clusters. A shared CA does not make up for different
     * keys, because the clusters of an organization often have the same CA.
     */
    static boolean conflict(final Set<String> first, final Set<String> second)
    {
        return conflict(KEY, first, second) || conflict(CA, first, second);
    }

    /**
     * Checks that a node has one of the keys and one of the CAs of a journal, without modifying the directory.
     *
     * @param hasClusterMarker false if the journal's cluster name is unknown, so that none of the markers is obsolete.
     * @throws FileSystemException if the journal belongs to another cluster.
     */
    static void verify(final JournalContext context, final boolean hasClusterMarker) throws IOException
    {
        final Set<String> recorded = ids(context.directory(), hasClusterMarker ? suffix(context) : "");
        if (conflict(recorded, context.trustIds()))
        {
            final boolean isKey = conflict(KEY, recorded, context.trustIds());
            final String kind = isKey ? KEY : CA;
            final String reason = "belongs to a cluster with another " + (isKey ? "key" : "CA") + ": its IDs are " +
                select(kind, recorded) + ", and this node has " + select(kind, context.trustIds()) + ". Correct " +
                (isKey ? "the cluster key" : "ca.crt") + " or hearsay.journal, or move the directory aside to start " +
                "with an empty journal. If you are sure that the journal is from this cluster, as after a missed " +
                "rotation or a lost key, delete the files " + PREFIX + "* in that directory.";
            throw new FileSystemException(context.directory().toString(), null, reason.replaceAll("\\p{C}", "?"));
        }
    }

    /**
     * Creates the missing markers of a starting node, and deletes the obsolete markers.
     *
     * @return true if the directory has to be synced.
     */
    static boolean record(final JournalContext context) throws IOException
    {
        boolean isChanged = false;
        for (final String id : context.trustIds())
        {
            isChanged |= create(context, id);
        }
        for (final String name : JournalDirectory.names(context.directory()))
        {
            if (name.startsWith(PREFIX) && !name.endsWith(suffix(context)))
            {
                Files.delete(context.directory().resolve(name));
            }
        }
        return isChanged;
    }

    /** Schedules a trust ID for {@link #flush()}. Thread-safe. */
    void offer(final String id)
    {
        unrecorded.add(id);
    }

    /** Records the offered IDs under every sync policy. An ID remains offered after a failure. */
    void flush() throws IOException
    {
        for (String id = unrecorded.peek(); id != null; id = unrecorded.peek())
        {
            create(context, id);
            JournalDirectory.force(context.disk(), context.directory());
            unrecorded.remove();
        }
    }

    private static boolean create(final JournalContext context, final String id) throws IOException
    {
        final Path marker = context.directory().resolve(PREFIX + id + suffix(context));
        final boolean isMissing = !Files.exists(marker);
        if (isMissing)
        {
            JournalDirectory.create(marker).close();
        }
        return isMissing;
    }

    private static String suffix(final JournalContext context)
    {
        return "." + ClusterMarker.checksum(context.cluster());
    }

    private static Set<String> ids(final Path directory, final String suffix) throws IOException
    {
        return JournalDirectory.names(directory).stream()
            .filter(name -> name.startsWith(PREFIX) && name.endsWith(suffix))
            .map(name -> name.substring(PREFIX.length()).replaceFirst("\\..*", ""))
            .collect(Collectors.toSet());
    }

    private static boolean conflict(final String kind, final Set<String> first, final Set<String> second)
    {
        final List<String> firstIds = select(kind, first);
        final List<String> secondIds = select(kind, second);
        return !firstIds.isEmpty() && !secondIds.isEmpty() && Collections.disjoint(firstIds, secondIds);
    }

    private static List<String> select(final String kind, final Set<String> ids)
    {
        return ids.stream().filter(id -> id.startsWith(kind)).map(id -> id.substring(kind.length())).sorted().toList();
    }
}
