package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Queue;
import java.util.function.Consumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Attaches clients to the protocol agent, detaches those that have closed, died or timed out, and owns their memory.
 * It leaves opening, unmapping and deleting their files to {@link FileTasks}.
 */
final class ClientRegistry implements MessageHandler
{
    private static final String UNKNOWN_COMMAND =
        "Received an unknown command from a local process. Use the same Hearsay version in all processes.";

    private final ArrayList<AttachedClient> clients = new ArrayList<>();
    private final EngineDirectory directory;
    private final EngineFile engineFile;
    private final ProtocolAgent protocol;
    private final Wakeups wakeups;
    private final EngineCounters counters;
    private final EventLog errorHandler;
    private final NanoClock clock;
    private final long livenessTimeoutNs;
    private final ClientAdmission admission;
    private final Consumer<ClientFile> adopter = this::adopt;
    private final FileTasks fileTasks;
    private final Queue<Opening> openings = new ArrayDeque<>();

    /** Opens the file of a client that has sent an attach command. */
    private final class Opening implements Runnable
    {
        private final long clientId;
        private ClientFile file;
        private IOException failure;
        private volatile boolean isDone;

        Opening(final long clientId)
        {
            this.clientId = clientId;
        }

        @Override
        public void run()
        {
            try
            {
                file = ClientFile.open(directory.path(), clientId);
                if (wakeups.host() == Host.REAL)
                {
                    file.preTouch();
                }
            }
            catch (final NoSuchFileException ignore)
            {
                // The client has stopped waiting for a response.
            }
            catch (final IOException ex)
            {
                failure = ex;
            }
            finally
            {
                isDone = true;
                wakeups.wakeEngine();
            }
        }
    }

    ClientRegistry(
        final EngineResources resources,
        final ProtocolAgent protocol,
        final Wakeups wakeups,
        final ClientAdmission admission,
        final FileTasks fileTasks)
    {
        this.fileTasks = fileTasks;
        this.wakeups = wakeups;
        this.protocol = protocol;
        directory = resources.directory();
        engineFile = resources.file();
        counters = resources.counters();
        errorHandler = resources.conditions();
        clock = resources.clock();
        livenessTimeoutNs = engineFile.info().livenessTimeoutNs();
        this.admission = admission;
    }

    @Override
    public void onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (length < CommandDescriptor.LENGTH || typeId != CommandDescriptor.ATTACH_TYPE_ID)
        {
            reject(UNKNOWN_COMMAND);
            return;
        }

        attach(buffer.getLong(index + CommandDescriptor.CLIENT_ID_OFFSET));
    }

    /** Starts a graceful shutdown, which notifies the attached clients and rejects new clients. */
    void leave()
    {
        admission.close();
        admission.adopt(adopter);
        protocol.leave().run();
    }

    boolean isLeaving()
    {
        return admission.isClosed();
    }

    private void reject(final String cause)
    {
        counters.increment(CounterDescriptor.CLIENTS_REJECTED);
        errorHandler.onError(new Warning(Warning.Code.ATTACH_FAILED, cause).about(cause));
    }

    private void attach(final long clientId)
    {
        if (find(clientId) != null || isOpening(clientId))
        {
            reject("Cannot attach client " + clientId + ": it is already attached.");
            return;
        }

        final Opening opening = new Opening(clientId);
        openings.add(opening);
        fileTasks.execute(opening);
        pollOpened();
    }

    /** Returns true while an attach command is waiting for its file. */
    boolean isOpening()
    {
        return !openings.isEmpty();
    }

    private boolean isOpening(final long clientId)
    {
        for (final Opening opening : openings)
        {
            if (opening.clientId == clientId)
            {
                return true;
            }
        }

        return false;
    }

    private boolean hasOpened()
    {
        return isOpening() && openings.element().isDone;
    }

    private int pollOpened()
    {
        int count = 0;
        for (; hasOpened(); count++)
        {
            final Opening opening = openings.remove();
            if (opening.file == null)
            {
                onOpenFailed(opening);
            }
            else if (find(opening.clientId) != null || !admission.tryReserve(opening.file) || !tryAdd(opening.file))
            {
                refuse(opening.file);
            }
        }
        return count;
    }

    private void adopt(final ClientFile file)
    {
        if (!tryAdd(file))
        {
            refuse(file);
        }
    }

    private boolean tryAdd(final ClientFile file)
    {
        final long nowNs = clock.nanoTime();
        final AttachedClient client = new AttachedClient(file, wakeups, livenessTimeoutNs, nowNs);
        if (!protocol.attach().test(client))
        {
            return false;
        }

        clients.add(client);
        countRoles(client, 1);
        file.acceptedNs(nowNs);
        file.state(ClientFileDescriptor.STATE_ATTACHED, 0);
        client.wake(ClientEvents.ALL);
        return true;
    }

    private void refuse(final ClientFile file)
    {
        counters.increment(CounterDescriptor.CLIENTS_REJECTED);
        admission.reject(file);
        wakeups.doorbell().wakeClient(file.id());
        release(file);
    }

    private void countRoles(final AttachedClient client, final int delta)
    {
        if (client.file.has(ClientFileDescriptor.FLAG_RESPONDS))
        {
            counters.add(EngineField.REQUEST_HANDLERS, delta);
        }
        if (client.topics() == null || client.topics().length > 0)
        {
            engineFile.addReceivers(delta);
        }
    }

    private void onOpenFailed(final Opening opening)
    {
        counters.increment(CounterDescriptor.CLIENTS_REJECTED);
        if (opening.failure != null)
        {
            errorHandler.onError(new Warning(Warning.Code.ATTACH_FAILED,
                "Cannot attach client " + opening.clientId + ", because its file is unusable.")
                .withDetail(ErrorLogger.describe(opening.failure)).about(opening.clientId));
            fileTasks.execute(() -> notifyRejected(opening.clientId));
        }
    }

    private void notifyRejected(final long clientId)
    {
        try
        {
            ClientFile.reject(directory.path(), clientId);
        }
        catch (final IOException ignore)
        {
            // The client's file is not writable, so the client cannot be notified that the engine rejected its attach
            // command. The caller has already logged the rejection.
        }
    }

    private void detach(final AttachedClient client)
    {
        client.transition(AttachedClient.State.DETACHED, ClientPort.CLOSED_BY_CLIENT);
        if (!protocol.detach().test(client.id()))
        {
            client.onClosed(ClientPort.CLOSED_BY_CLIENT);
        }
    }

    private void evict(final AttachedClient client, final String cause)
    {
        client.transition(AttachedClient.State.EVICTED, ClientPort.CLOSED_TIMED_OUT);
        if (!protocol.abandon().test(client.id()))
        {
            client.onClosed(ClientPort.CLOSED_TIMED_OUT);
        }
        errorHandler.onEvent("Detached client " + client.id() + " (" + client.label() + "), which " + cause + ".");
    }

    /** Removes a client whose doorbell has disconnected, and returns the work done. Read the commands first. */
    int pollDisconnected()
    {
        if (!hasDisconnected())
        {
            return 0;
        }

        final long clientId = wakeups.doorbell().takeDisconnected();
        final AttachedClient client = find(clientId);
        if (client == null)
        {
            fileTasks.execute(() -> deleteOrphan(clientId));
        }
        else if (client.isPresent() && !client.hasDetached())
        {
            evict(client, "has ended without closing");
        }
        return 1;
    }

    /** A disconnection must not overtake the attach command of its client. */
    private boolean hasDisconnected()
    {
        return !isOpening() && wakeups.doorbell().hasDisconnected();
    }

    /** A process may die between the creation of its file and its attach command. */
    private void deleteOrphan(final long clientId)
    {
        if (directory.isOwned())
        {
            directory.path().resolve(ClientFileDescriptor.fileName(clientId)).toFile().delete();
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

    /** Removes the clients that have closed, and attaches the new ones. Returns the work done. */
    int sweep()
    {
        int count = admission.adopt(adopter);
        for (int i = clients.size() - 1; i >= 0; i--)
        {
            final AttachedClient client = clients.get(i);
            if (client.hasDetached())
            {
                detach(client);
                count++;
            }
            if (client.isClosed())
            {
                clients.remove(i);
                countRoles(client, -1);
                count++;
                try
                {
                    collectDropped(client);
                }
                finally
                {
                    release(client.file);
                }
            }
        }

        return count + pollOpened();
    }

    /** Returns the nanoseconds for which the clients allow the engine to sleep. */
    long idleNs()
    {
        long idleNs = admission.hasUnadopted() || hasOpened() || hasDisconnected() ? 0 : Long.MAX_VALUE;
        for (int i = 0; i < clients.size(); i++)
        {
            final AttachedClient client = clients.get(i);
            if (client.isClosed() || client.hasDetached())
            {
                idleNs = 0;
            }
            else if (!client.hasDoorbell())
            {
                idleNs = Math.min(idleNs, Signal.POLL_INTERVAL_NS);
            }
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
                evict(client, "has sent no heartbeat for hearsay.clientLivenessTimeout");
            }
        }
    }

    /** Adds each client's count of dropped messages to the engine's counter. */
    void collectCounters()
    {
        counters.add(CounterDescriptor.CLIENTS_REJECTED, admission.takeRejectedCount());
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

    /** Keeps the clients from being notified of the engine's end, as in a crash. */
    void abort()
    {
        clients.forEach(AttachedClient::abort);
    }

    /** Closes all clients. Must be called after the protocol agent has been closed and the file tasks stopped. */
    void close()
    {
        admission.close();
        admission.adopt(this::refuse);
        clients.forEach(client -> client.onClosed(ClientPort.CLOSED_BY_ENGINE));
        sweep();
    }

    private void release(final ClientFile file)
    {
        admission.release(file);
        fileTasks.execute(() -> CloseHelper.closeAll(file, file::delete));
    }
}
