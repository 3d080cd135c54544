package io.hearsay.internal.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.LocalEngine;

/**
 * Decides which clients may attach, and passes those of this process to the engine's thread. Thread-safe. The engine
 * takes the lock only when a client arrives or leaves.
 */
final class ClientAdmission implements LocalEngine.Owner
{
    private final List<ClientFile> admitted = new ArrayList<>();
    private final Queue<ClientFile> unadopted = new ConcurrentLinkedQueue<>();
    private final AtomicLong rejectedCount = new AtomicLong();
    private final BooleanSupplier isRunningElsewhere;
    private final Journal journal;
    private final int maxClients;
    private final int minMembers;
    private volatile boolean isClosed;

    ClientAdmission(final EngineResources resources, final BooleanSupplier isRunningElsewhere)
    {
        this.isRunningElsewhere = isRunningElsewhere;
        journal = resources.journal();
        maxClients = resources.file().info().clientRows();
        minMembers = resources.minMembers();
    }

    @Override
    public synchronized void admit(final ClientFile file)
    {
        if (tryReserve(file))
        {
            file.state(ClientFileDescriptor.STATE_ATTACHED, 0);
            unadopted.add(file);
            return;
        }

        if (admitted.stream().noneMatch(ClientFile::isDetached))
        {
            rejectedCount.incrementAndGet();
            reject(file);
        }
        file.close();
    }

    @Override
    public boolean isAdopting(final long clientId)
    {
        return isRunningElsewhere.getAsBoolean() && unadopted.stream().anyMatch(file -> file.id() == clientId);
    }

    /** Reserves a slot, which must be released before the file is closed. Returns false if the client is refused. */
    synchronized boolean tryReserve(final ClientFile file)
    {
        file.minMembers(minMembers);
        return !isClosed && !lacksJournal(file) && admitted.size() < maxClients && admitted.add(file);
    }

    synchronized void release(final ClientFile file)
    {
        admitted.remove(file);
    }

    void reject(final ClientFile file)
    {
        final int reason;
        if (isClosed)
        {
            reason = ClientFileDescriptor.REJECTED_CLOSING;
        }
        else if (lacksJournal(file))
        {
            reason = ClientFileDescriptor.REJECTED_NO_JOURNAL;
        }
        else
        {
            reason = ClientFileDescriptor.REJECTED_TOO_MANY;
        }
        file.state(ClientFileDescriptor.STATE_REJECTED, reason);
    }

    private boolean lacksJournal(final ClientFile file)
    {
        return file.has(ClientFileDescriptor.FLAG_REPLAYS) && journal == null;
    }

    boolean hasUnadopted()
    {
        return !unadopted.isEmpty();
    }

    /** Passes the newly admitted clients of this process to the engine, and returns their number. */
    int adopt(final Consumer<ClientFile> engine)
    {
        int count = 0;
        for (; hasUnadopted(); count++)
        {
            try
            {
                engine.accept(unadopted.element());
            }
            finally
            {
                unadopted.remove();
            }
        }
        return count;
    }

    /** Returns the number of clients that other threads have rejected since the previous call. */
    long takeRejectedCount()
    {
        return rejectedCount.getAndSet(0);
    }

    /** Refuses all further clients. */
    synchronized void close()
    {
        isClosed = true;
    }

    boolean isClosed()
    {
        return isClosed;
    }
}
