package io.hearsay.internal.node.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.hearsay.NodeClosedException;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.Callbacks;
import io.hearsay.internal.node.table.ReservedTables;
import io.hearsay.internal.shm.FileFailure;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The open file stores of one node. Thread-safe. */
@NullMarked
public final class FileStores
{
    private final Owner owner;
    @GuardedBy("this")
    private final Map<String, NodeFileStore> stores = new LinkedHashMap<>();
    @GuardedBy("this")
    private boolean isClosed;

    /** The parts of a node that a store uses. */
    record Owner(Hearsay node, ReservedTables tables, Host host, Callbacks callbacks, NodeClient client)
    {
        /** Returns false if the authorization rules forbid it. A rejected write would be reported as an error. */
        BooleanSupplier mayWriteTables()
        {
            return () ->
            {
                final Permissions permissions = client.connection().permissionsOf(null);
                return permissions == null || permissions.writesTables();
            };
        }
    }

    public <N extends Hearsay & ReservedTables> FileStores(
        final N node, final Host host, final Callbacks callbacks, final NodeClient client)
    {
        owner = new Owner(node, node, host, callbacks, client);
    }

    /** Implements the method <code>files</code> of {@link Hearsay}. */
    public FileStore open(final String name, final Path directory)
    {
        return open(name, directory, null);
    }

    /**
     * Opens a store for a tool that does not keep its directory. Receipts do not count a guest, or wait for it.
     *
     * @param filter selects the names of the files to fetch.
     */
    public FileStore openAsGuest(final String name, final Path directory, final Predicate<String> filter)
    {
        return open(name, directory, filter);
    }

    private synchronized FileStore open(final String name, final Path path, final @Nullable Predicate<String> filter)
    {
        if (!name.matches("[A-Za-z0-9._-]{1,100}"))
        {
            throw new IllegalArgumentException("Invalid name \"" + name + "\" of a file store: expected 1 to 100 " +
                "ASCII letters, digits, dots, underscores or hyphens.");
        }
        if (isClosed)
        {
            throw new NodeClosedException("Cannot open a file store, because the node is closed.");
        }
        final Path directory = path.toAbsolutePath();
        final NodeFileStore existing = stores.get(name);
        if (existing != null && !existing.isClosed())
        {
            if (!existing.directory().normalize().equals(directory.normalize()))
            {
                throw new IllegalStateException("This node already has the file store \"" + name + "\" open in " +
                    existing.directory() + ". Use that directory, or close the store first.");
            }
            return existing;
        }

        DirectCall.forbid("open a file store");
        try
        {
            final NodeFileStore store = create(name, StoreDirectory.open(owner.host, directory, name), filter);
            stores.put(name, store);
            return store;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(
                "Cannot open the file store \"" + name + "\" in " + directory + ": " + FileFailure.describe(ex), ex);
        }
    }

    private NodeFileStore create(
        final String name, final StoreDirectory directory, final @Nullable Predicate<String> filter) throws IOException
    {
        try
        {
            return new NodeFileStore(owner, name, directory, filter);
        }
        catch (final IOException | RuntimeException ex)
        {
            directory.close();
            throw ex;
        }
    }

    /** Closes all stores, and waits for that unless the caller is a direct callback. */
    public void close()
    {
        final List<NodeFileStore> open;
        synchronized (this)
        {
            isClosed = true;
            open = List.copyOf(stores.values());
        }
        open.forEach(NodeFileStore::closeWithNode);
    }
}
