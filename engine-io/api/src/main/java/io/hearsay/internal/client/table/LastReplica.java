package io.hearsay.internal.client.table;

import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.client.connection.UseCount;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.TableFile;
import org.agrona.concurrent.NanoClock;

/**
 * The tables of an engine that has stopped, which stay mapped after the rest of their connection has been released.
 * A reader must enter {@link #uses}, and closing that count releases the mapping.
 */
final class LastReplica
{
    final TableReader reader;
    final int engineGeneration;
    final long nodeId;
    final UseCount uses;

    /** The client's writes to later engines, which this replica never applies. */
    final PendingWrites writes;
    private final TableFile table;
    private final NanoClock engineClock;

    /** Retains the table of a connection that the client has not closed yet. */
    LastReplica(final ClientConnection lost, final Host host)
    {
        engineClock = lost.view.engineClock;
        table = lost.handle.table().share();
        reader = newReader();
        engineGeneration = lost.engineGeneration();
        nodeId = lost.nodeId();
        uses = new UseCount(table::close);
        writes = new PendingWrites(() -> 0, host);
    }

    TableReader newReader()
    {
        return table.newReader(engineClock);
    }
}
