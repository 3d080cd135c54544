package io.hearsay.perf.baselines;

import io.hearsay.internal.crypto.keys.KeyFile;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The configuration of a node that has its own process and threads.
 *
 * @param index the position of this node's address in the list.
 * @param addresses the known addresses. The first is the seed, which starts first. For Aeron, it is the publisher.
 * @param isReceiver true if the node receives messages.
 * @param zone the zone, which only Hearsay uses.
 * @param directory a directory that all nodes share, or null if the product needs none.
 */
public record NodeSpec(int index, List<InetSocketAddress> addresses, boolean isReceiver, String zone, Path directory)
{
    private static final String JOURNAL_PROPERTY = "hearsay.journal";

    /** Returns the address of this node. */
    public InetSocketAddress address()
    {
        return addresses.get(index);
    }

    /** Returns the address of the seed. */
    public InetSocketAddress seed()
    {
        return addresses.get(0);
    }

    /** Returns the directory of this node's Hearsay engine. */
    Path engineDirectory()
    {
        return engineDirectory(directory, index);
    }

    /** Returns the directory of a node's Hearsay engine within the directory that all nodes share. */
    public static Path engineDirectory(final Path directory, final int index)
    {
        return directory.resolve("node-" + index);
    }

    /** Returns the directory in which a product stores messages. All products take it from Hearsay's option. */
    Path journalDirectory()
    {
        return Path.of(System.getProperty(JOURNAL_PROPERTY));
    }

    /** Returns the key file of a Hearsay cluster, which the first node creates. A journal keeps its key. */
    Path keyFile() throws IOException
    {
        final String journal = System.getProperty(JOURNAL_PROPERTY);
        final Path file = journal == null ? directory.resolve("cluster.key") : Path.of(journal + ".key");
        if (!Files.exists(file))
        {
            KeyFile.generate(file);
        }
        return file;
    }

    static String text(final InetSocketAddress address)
    {
        return address.getHostString() + ':' + address.getPort();
    }
}
