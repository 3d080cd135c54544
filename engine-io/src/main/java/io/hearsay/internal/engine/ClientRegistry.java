package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.CommandDescriptor;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.NanoClock;

/** The clients of an engine: obeys their commands and owns their memory. The protocol's agent limits their number. */
final class ClientRegistry implements MessageHandler
{
    /** Refusals reported one by one, so that clients cannot fill the log of distinct errors. */
    private static final int MAX_DETAILED = 20;
    private static final String UNKNOWN_COMMAND =
        "a process sent this engine a command that it does not know: is it of another version of Hearsay?";

    private static final IOException MORE_REFUSED =
        new IOException("more clients are refused for what is in their files: see clients-rejected");

    private final ArrayList<AttachedClient> clients = new ArrayList<>();
    private final Path directory;
    private final ProtocolAgent gossip;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final NanoClock clock;
    private final long livenessTimeoutNs;
    /** Null if there is none. */
    private final Journal journal;
    private int detailedCount;
    private boolean isLeaving;

    ClientRegistry(final EngineResources resources, final ProtocolAgent gossip)
    {
        this.gossip = gossip;
        directory = resources.directory().path();
        counters = resources.counters();
        errorHandler = resources.errors();
        clock = resources.clock();
        livenessTimeoutNs = resources.file().info().livenessTimeoutNs();
        journal = resources.journal();
    }

    @Override
    public void onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (length < CommandDescriptor.LENGTH)
        {
            refuse(UNKNOWN_COMMAND);
            return;
        }

        final long clientId = buffer.getLong(index + CommandDescriptor.CLIENT_ID_OFFSET);
        switch (typeId)
        {
            case CommandDescriptor.ATTACH_TYPE_ID -> attach(clientId);
            case CommandDescriptor.DETACH_TYPE_ID -> detach(clientId);
            default -> refuse(UNKNOWN_COMMAND);
        }
    }

    /** Tell all clients that the engine leaves, and accept no others. */
    void leave()
    {
        isLeaving = true;
        gossip.leave().run();
    }

    private void refuse(final String cause)
    {
        counters.increment(CounterDescriptor.COMMANDS_REJECTED);
        errorHandler.onError(new IllegalArgumentException(cause));
    }

    private void attach(final long clientId)
    {
        if (find(clientId) != null)
        {
            refuse("client " + clientId + " asked to attach, and is attached already");
            return;
        }

        final ClientFile file = open(clientId);
        if (file == null)
        {
            return;
        }

        final AttachedClient client = new AttachedClient(file, livenessTimeoutNs, clock.nanoTime());
        if (gossip.attach().test(client))
        {
            clients.add(client);
            countRequestHandler(client, 1);
            file.state(ClientFileDescriptor.STATE_ATTACHED, 0);
        }
        else
        {
            counters.increment(CounterDescriptor.CLIENTS_REJECTED);
            final boolean isReadable = journal != null && !journal.isFailed();
            file.state(ClientFileDescriptor.STATE_REFUSED, isLeaving ? ClientFileDescriptor.REFUSED_CLOSING :
                client.replays() && !isReadable ? ClientFileDescriptor.REFUSED_NO_JOURNAL :
                ClientFileDescriptor.REFUSED_TOO_MANY);
            release(client);
        }
    }

    private void countRequestHandler(final AttachedClient client, final int delta)
    {
        if (client.file.has(ClientFileDescriptor.FLAG_RESPONDS))
        {
            counters.add(CounterDescriptor.REQUEST_HANDLERS, delta);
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
            errorHandler.onError(detailedCount < MAX_DETAILED ? ex : MORE_REFUSED);
            detailedCount = Math.min(detailedCount + 1, MAX_DETAILED);
            tellRefused(clientId);
            return null;
        }
    }

    private void tellRefused(final long clientId)
    {
        try
        {
            ClientFile.refuse(directory, clientId);
        }
        catch (final IOException ignore)
        {
            // There is no file to write to; the refusal is reported already.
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
        if (!gossip.detach().test(clientId))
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

    /** Release the memory of closed clients. Returns their number. */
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
                    foldDropped(client);
                }
                finally
                {
                    release(client);
                }
            }
        }

        return count;
    }

    void checkSilence(final long nowNs)
    {
        for (int i = clients.size() - 1; i >= 0; i--)
        {
            final AttachedClient client = clients.get(i);
            if (client.fallsSilent(nowNs))
            {
                client.onAbandoned();
                if (!gossip.abandon().test(client.id()))
                {
                    client.onClosed(ClientPort.CLOSED_TIMED_OUT);
                }
            }
        }
    }

    /** Add what the clients counted to the engine's counters. */
    void foldCounters()
    {
        for (int i = 0; i < clients.size(); i++)
        {
            foldDropped(clients.get(i));
        }
    }

    private void foldDropped(final AttachedClient client)
    {
        final long dropped = client.takeDropped();
        if (dropped > 0)
        {
            counters.add(CounterDescriptor.BEST_EFFORT_DROPPED, dropped);
        }
    }

    /** Close all clients. Call it after the protocol's agent is closed. */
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
