package io.hearsay.internal.engine;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.host.ChannelSelector;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.shm.Doorbell;

/** Holds an engine's means of sleeping and of waking others, and detects the changes that concern all clients. */
public final class Wakeups implements AutoCloseable
{
    private static final int MAX_CONTROLS = 8;

    private final ChannelSelector selector;
    private final Host host;
    private final Doorbell doorbell;
    private final LongSupplier tableVersion;
    private final EngineCounters counters;
    private final Journal journal;
    private final Signal stateSignal;
    private long signalledMemberCount;

    /**
     * Opens the engine's doorbell.
     *
     * @param selector the selector of the engine's sockets, or null if the network is simulated.
     * @param tableVersion returns a number that changes with every change of a table.
     */
    public Wakeups(
        final EngineResources resources,
        final ChannelSelector selector,
        final LongSupplier tableVersion,
        final Host host)
    {
        this.selector = selector;
        this.host = host;
        this.tableVersion = tableVersion;
        counters = resources.counters();
        journal = resources.journal();
        stateSignal = new Signal(host);
        doorbell = new Doorbell(resources.directory().path(), selector == null ? host::wake : selector::wakeUp);
        if (selector != null && resources.directory().isOwned())
        {
            // A client that reattaches has two connections for a while.
            doorbell.listen(selector, 2 * resources.file().info().clientRows() + MAX_CONTROLS);
        }
    }

    /** Wakes the engine after input that is not in shared memory. Any thread may call this method. */
    public void wakeEngine()
    {
        doorbell.wakeEngine();
    }

    /** Returns the source that reports changes of the member count, and the end of the engine. */
    public Signal stateSignal()
    {
        return stateSignal;
    }

    Doorbell doorbell()
    {
        return doorbell;
    }

    Host host()
    {
        return host;
    }

    void select(final long timeoutNs)
    {
        if (selector == null)
        {
            LockSupport.parkNanos(Math.min(timeoutNs, Signal.POLL_INTERVAL_NS));
        }
        else
        {
            selector.select(timeoutNs);
        }
    }

    long tableVersion()
    {
        return tableVersion.getAsLong();
    }

    long journalPosition()
    {
        return journal == null ? 0 : journal.writtenPosition();
    }

    long memberCount()
    {
        return counters.get(EngineField.MEMBERS);
    }

    void onCycle()
    {
        if (signalledMemberCount != memberCount())
        {
            signalledMemberCount = memberCount();
            stateSignal.signal();
        }
    }

    @Override
    public void close()
    {
        doorbell.close();
    }
}
