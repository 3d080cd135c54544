package io.hearsay.internal.engine;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.keys.KeyringCommands;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.MessageHandler;

/**
 * The duty cycle of an engine: commands, heartbeat, then the protocol. It owns all memory and files of the engine, and
 * releases them after the protocol's agent has left: in {@link #onClose()}, or in a call of {@link #doWork()} after
 * {@link #requestClose()}.
 */
public final class EngineAgent implements Agent
{
    private static final long SLOW_CYCLE_THRESHOLD_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int COMMAND_LIMIT = 16;
    private static final long HEARTBEAT_INTERVAL_NS = 100_000_000L;
    /** Extra time for the protocol's agent to end by its own timeout. */
    private static final long CLOSE_SPARE_NS = 1_000_000_000L;

    private final EngineResources resources;
    private final EngineFile file;
    private final EngineCounters counters;
    private final EngineErrors errors;
    private final Journal journal;
    private final ProtocolAgent gossip;
    private final ClientRegistry clients;
    private final KeyringCommands keys;
    private final CommandRing commands;
    private final DutyCycle dutyCycle;
    private final MessageHandler onCommand = this::onCommand;
    private final String roleName;
    private final CountDownLatch released = new CountDownLatch(1);
    private long heartbeatDeadlineNs;
    private boolean isReleased;
    /** After an error the protocol's state may be half changed: another cycle might deliver a message twice. */
    private boolean isBroken;
    private volatile boolean isCloseRequested;
    private volatile Thread thread;
    private volatile long nodeId;

    /** Takes over the resources and the keyring's commands. */
    public EngineAgent(
        final EngineResources resources, final GossipAgent agent, final KeyringCommands keys, final String roleName)
    {
        this(resources, ProtocolAgent.of(agent), keys, roleName);
    }

    EngineAgent(
        final EngineResources resources, final ProtocolAgent gossip, final KeyringCommands keys, final String roleName)
    {
        this.resources = resources;
        file = resources.file();
        counters = resources.counters();
        heartbeatDeadlineNs = resources.clock().nanoTime();
        errors = resources.errors();
        journal = resources.journal();
        this.gossip = gossip;
        nodeId = gossip.nodeId().getAsLong();
        this.keys = keys;
        this.roleName = roleName;
        clients = new ClientRegistry(resources, gossip);
        commands = new CommandRing(file.commands(), errors);
        dutyCycle = new DutyCycle(counters, SLOW_CYCLE_THRESHOLD_NS);
    }

    @Override
    public void onStart()
    {
        gossip.agent().onStart();
    }

    @Override
    public int doWork() throws Exception
    {
        if (isReleased)
        {
            return 0;
        }
        if (thread != Thread.currentThread())
        {
            thread = Thread.currentThread();
        }
        if (isCloseRequested)
        {
            clients.leave();
            if (gossip.hasLeft().getAsBoolean())
            {
                release();
                return 0;
            }
        }

        try
        {
            return onCycle();
        }
        catch (final Error ex)
        {
            isBroken = true;
            throw ex;
        }
    }

    private int onCycle() throws Exception
    {
        final long nowNs = resources.clock().update();
        dutyCycle.onCycle(nowNs);
        int work = clients.sweep();
        work += commands.read(onCommand, COMMAND_LIMIT);
        work += keys.doWork();
        if (nowNs - heartbeatDeadlineNs >= 0)
        {
            heartbeatDeadlineNs = nowNs + HEARTBEAT_INTERVAL_NS;
            nodeId = gossip.nodeId().getAsLong();
            file.nodeId(nodeId);
            file.activityMs(resources.clock().milliTime());
            clients.checkSilence(nowNs);
            clients.foldCounters();
            commands.checkStuck();
            showJournal();
        }

        return work + gossip.agent().doWork();
    }

    private void showJournal()
    {
        if (journal != null)
        {
            counters.set(CounterDescriptor.JOURNAL_SYNCED_POSITION, journal.syncedPosition());
            counters.set(CounterDescriptor.JOURNAL_LENGTH, journal.totalLength());
            counters.set(CounterDescriptor.JOURNAL_DISK_FULL, journal.isDiskFull() ? 1 : 0);
            counters.set(CounterDescriptor.JOURNAL_FAILED, journal.isFailed() ? 1 : 0);
            counters.set(CounterDescriptor.JOURNAL_DAMAGED, journal.damageCount());
            counters.set(CounterDescriptor.JOURNAL_SYNC_FAILURES, journal.syncFailureCount());
            counters.set(CounterDescriptor.JOURNAL_SEGMENTS_REMOVED, journal.removedSegmentCount());
            counters.set(CounterDescriptor.JOURNAL_ORIGINS_EVICTED, journal.forgottenOriginCount());
            counters.set(CounterDescriptor.JOURNAL_HOLES_CLOSED, journal.closedHoleCount());
        }
    }

    private void onCommand(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (typeId == CommandDescriptor.KEYRING_TYPE_ID)
        {
            keys.onCommand(buffer, index, length);
        }
        else
        {
            clients.onMessage(typeId, buffer, index, length);
        }
    }

    /** Leave, within <code>closeTimeout</code>, and release everything. An interrupt does not shorten it. */
    @Override
    public void onClose()
    {
        isCloseRequested = true;
        boolean isInterrupted = false;
        final IdleStrategy idleStrategy = new BackoffIdleStrategy();
        final long startNs = System.nanoTime();
        final long timeoutNs = resources.closeTimeoutNs() + CLOSE_SPARE_NS;
        try
        {
            while (!isReleased && !isBroken && System.nanoTime() - startNs < timeoutNs)
            {
                isInterrupted |= Thread.interrupted();
                idleStrategy.idle(doWork());
            }
        }
        catch (final Throwable ex)
        {
            errors.onError(ex);
        }
        finally
        {
            release();
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Release everything at once, as if the process had died. For the thread that runs the cycles. */
    public void abort()
    {
        isBroken = true;
        onClose();
    }

    private void release()
    {
        if (isReleased)
        {
            return;
        }

        isReleased = true;
        try
        {
            close(gossip.agent()::onClose);
            close(journal);
            close(clients::close);
            close(keys);
            close(() -> file.activityMs(EngineFileDescriptor.ACTIVITY_CLOSED));
            close(resources.counterReader());
            close(counters);
            close(errors);
            close(file);
            close(resources.log());
            close(resources.table());
            close(resources.directory());
        }
        finally
        {
            released.countDown();
        }
    }

    private void close(final AutoCloseable resource)
    {
        try
        {
            CloseHelper.close(resource);
        }
        catch (final Throwable ex)
        {
            // release the other resources all the same
            errors.onError(ex);
        }
    }

    /** Let the next duty cycles leave and release everything, unless the runner closes the agent before. Any thread. */
    public void requestClose()
    {
        isCloseRequested = true;
    }

    /** Whether the caller is the thread that ran the last cycle. */
    public boolean isCurrentThread()
    {
        return thread == Thread.currentThread();
    }

    /** Longest time that {@link #onClose()} takes, with some to spare. */
    public long closeTimeoutMs()
    {
        return TimeUnit.NANOSECONDS.toMillis(resources.closeTimeoutNs() + 5 * CLOSE_SPARE_NS);
    }

    /** Opens when everything is released. */
    public CountDownLatch released()
    {
        return released;
    }

    /** Id of the node as of the last heartbeat. Any thread. */
    public long nodeId()
    {
        return nodeId;
    }

    @Override
    public String roleName()
    {
        return roleName;
    }
}
