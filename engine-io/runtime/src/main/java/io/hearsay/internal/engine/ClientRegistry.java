package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.CommandDescriptor;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Executes the commands with which clients attach to and detach from the engine, and owns the mapping of each client's
 * shared-memory file. The limit on the number of clients is enforced by the protocol agent, not here.
 */
final class ClientRegistry implements MessageHandler
{
    /**
     * Maximum number of invalid client files that are reported individually. Later invalid files share one generic
     * error, so that clients cannot fill the error log.
     */
    private static final int MAX_DETAILED = 20;
    private static final String UNKNOWN_COMMAND =
        "Received an unknown command from a local process. Use the same Hearsay version in all processes.";

    private static final String MORE_REJECTED =
        "More clients were rejected because their files are invalid. Only the first " + MAX_DETAILED +
        " are logged individually. See the clients-rejected counter for the total.";

    private final ArrayList<AttachedClient> clients = new ArrayList<>();
    private final Path directory;
    private final ProtocolAgent protocol;
    private final Wakeups wakeups;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final NanoClock clock;
    private final long livenessTimeoutNs;
    private final int minMembers;
    /** The engine's journal, or null if journaling is disabled. */
    private final Journal journal;
    private int detailedCount;
    private boolean isLeaving;

    ClientRegistry(final EngineResources resources, final ProtocolAgent protocol, final Wakeups wakeups)
    {
        this.wakeups = wakeups;
        this.protocol = protocol;
        directory = resources.directory().path();
        counters = resources.counters();
        errorHandler = resources.errors();
        clock = resources.clock();
        livenessTimeoutNs = resources.file().info().livenessTimeoutNs();
        minMembers = resources.minMembers();
        journal = resources.journal();
    }

    @Override
    public void onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (length < CommandDescriptor.LENGTH)
        {
            reject(UNKNOWN_COMMAND);
            return;
        }

        final long clientId = buffer.getLong(index + CommandDescriptor.CLIENT_ID_OFFSET);
        switch (typeId)
        {
            case CommandDescriptor.ATTACH_TYPE_ID -> attach(clientId);
            case CommandDescriptor.DETACH_TYPE_ID -> detach(clientId);
            default -> reject(UNKNOWN_COMMAND);
        }
    }

    /** Starts a graceful shutdown, which notifies the attached clients and rejects new clients. */
    void leave()
    {
        isLeaving = true;
        protocol.leave().run();
    }

    boolean isLeaving()
    {
        return isLeaving;
    }

    private void reject(final String cause)
    {
        counters.increment(CounterDescriptor.CLIENTS_REJECTED);
        errorHandler.onError(new Warning(Warning.Code.ATTACH_FAILED, cause));
    }

    private void attach(final long clientId)
    {
        if (find(clientId) != null)
        {
            reject("Cannot attach client " + clientId + ": it is already attached.");
            return;
        }

        final ClientFile file = open(clientId);
        if (file == null)
        {
            return;
        }

        final AttachedClient client = new AttachedClient(file, wakeups, livenessTimeoutNs, clock.nanoTime());
        if (protocol.attach().test(client))
        {
            clients.add(client);
            countRequestHandler(client, 1);
            file.minMembers(minMembers);
            file.state(ClientFileDescriptor.STATE_ATTACHED, 0);
            client.wake(ClientEvents.ALL);
        }
        else
        {
            counters.increment(CounterDescriptor.CLIENTS_REJECTED);
            final boolean isReadable = journal != null && !journal.isFailed();
            file.state(ClientFileDescriptor.STATE_REJECTED, isLeaving ? ClientFileDescriptor.REJECTED_CLOSING :
                client.replays() && !isReadable ? ClientFileDescriptor.REJECTED_NO_JOURNAL :
                ClientFileDescriptor.REJECTED_TOO_MANY);
            client.wake(ClientEvents.ALL);
            release(client);
        }
    }

    private void countRequestHandler(final AttachedClient client, final int delta)
    {
        if (client.file.has(ClientFileDescriptor.FLAG_RESPONDS))
        {
            counters.add(EngineField.REQUEST_HANDLERS, delta);
        }
    }

    private ClientFile open(final long clientId)
    {
        try
        {
            return ClientFile.open(directory, clientId);
        }
        catch (final IOException ex)
        {
            counters.increment(CounterDescriptor.CLIENTS_REJECTED);
            errorHandler.onError(detailedCount < MAX_DETAILED ? ex : new IOException(MORE_REJECTED));
            detailedCount = Math.min(detailedCount + 1, MAX_DETAILED);
            notifyRejected(clientId);
            return null;
        }
    }

    private void notifyRejected(final long clientId)
    {
        try
        {
            ClientFile.reject(directory, clientId);
        }
        catch (final IOException ignore)
        {
            // The client's file is not writable, so the client cannot be notified that the engine rejected its attach
            // command. The caller has already logged the rejection.
        }
    }

    private void detach(final long clientId)
    {
        final AttachedClient client = find(clientId);
        if (client == null || client.isClosed())
        {
            return;
        }

        client.onLeaving();
        if (!protocol.detach().test(clientId))
        {
            client.onClosed(ClientPort.CLOSED_BY_CLIENT);
        }
    }

    private AttachedClient find(final long clientId)
    {
        for (int i = 0; i < clients.size(); i++)
        {
            if (clients.get(i).id() == clientId)
            {
                return clients.get(i);
            }
        }

        return null;
    }

    /** Unmaps and deletes the files of closed clients. Returns the number of clients removed. */
    int sweep()
    {
        int count = 0;
        for (int i = clients.size() - 1; i >= 0; i--)
        {
            final AttachedClient client = clients.get(i);
            if (client.isClosed())
            {
                clients.remove(i);
                countRequestHandler(client, -1);
                count++;
                try
                {
                    collectDropped(client);
                }
                finally
                {
                    release(client);
                }
            }
        }

        return count;
    }

    /** Returns the nanoseconds for which the clients allow the engine to sleep. */
    long idleNs()
    {
        long idleNs = Long.MAX_VALUE;
        for (int i = 0; i < clients.size(); i++)
        {
            final AttachedClient client = clients.get(i);
            idleNs = Math.min(idleNs, client.isClosed() ? 0 : client.hasDoorbell() ? idleNs : Signal.POLL_INTERVAL_NS);
        }
        return idleNs;
    }

    void checkHeartbeats(final long nowNs)
    {
        for (int i = clients.size() - 1; i >= 0; i--)
        {
            final AttachedClient client = clients.get(i);
            if (client.hasTimedOut(nowNs))
            {
                client.onAbandoned();
                if (!protocol.abandon().test(client.id()))
                {
                    client.onClosed(ClientPort.CLOSED_TIMED_OUT);
                }
            }
        }
    }

    /** Adds each client's count of dropped messages to the engine's counter. */
    void collectCounters()
    {
        for (int i = 0; i < clients.size(); i++)
        {
            collectDropped(clients.get(i));
        }
    }

    private void collectDropped(final AttachedClient client)
    {
        final long dropped = client.takeDropped();
        if (dropped > 0)
        {
            counters.add(CounterDescriptor.BEST_EFFORT_DROPPED, dropped);
        }
    }

    /** Closes all clients. Must be called after the protocol agent has been closed. */
    void close()
    {
        for (int i = 0; i < clients.size(); i++)
        {
            if (!clients.get(i).isClosed())
            {
                clients.get(i).onClosed(ClientPort.CLOSED_BY_ENGINE);
            }
        }
        sweep();
    }

    private void release(final AttachedClient client)
    {
        CloseHelper.closeAll(errorHandler, client.file, client.file::delete);
    }
}
