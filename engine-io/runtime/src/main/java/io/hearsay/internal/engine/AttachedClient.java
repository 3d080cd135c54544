package io.hearsay.internal.engine;

import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.PublicationPort;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.HeartbeatMonitor;
import io.hearsay.internal.shm.PublicationMemory;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * The engine's view of an attached client. The client's shared-memory file stays mapped until the protocol agent has
 * stopped using the ring buffers in that file.
 */
final class AttachedClient implements ClientPort
{
    final ClientFile file;
    private final Wakeups wakeups;
    private final List<PublicationPort> publications;
    private final HeartbeatMonitor heartbeat;
    private long lastDroppedCount;
    private State state = State.ATTACHED;
    private boolean hasDoorbell;

    // The state about which the client has been notified.
    private long deliveryPosition;
    private long journalPosition;
    private long publicationPosition;
    private long tableVersion;
    private long memberCount;
    private int pendingEvents;

    /** The engine's side of an attachment. States only advance, and the diagram is in ENGINE.md. */
    enum State
    {
        ATTACHED,
        /** The engine is closing. The client cannot publish, but may still receive. */
        DRAINING,
        /** The client has closed, and the engine publishes its remaining messages. */
        DETACHED,
        /** The client has died or timed out, and the engine publishes its remaining messages. */
        EVICTED,
        /** The engine no longer accesses the client's rings. */
        CLOSED
    }

    private final class Port implements PublicationPort
    {
        private final int index;
        private final PublicationMemory memory;

        Port(final int index)
        {
            this.index = index;
            memory = file.publications().get(index);
        }

        @Override
        public RingBuffer publication()
        {
            return memory.ring();
        }

        @Override
        public void onSettled(final long confirmed, final long unconfirmed, final int memberCount)
        {
            memory.receipts().onSettled(confirmed, unconfirmed, memberCount);
            // Point-to-point messages have no receipts for which a thread could wait.
            pendingEvents |= avoidsCongestion() ? 0 : ClientEvents.RECEIPT;
        }

        @Override
        public boolean avoidsCongestion()
        {
            return index == ClientFileDescriptor.POINT_TO_POINT_RING;
        }

        @Override
        public void onCongestion(final LongArrayList nodeIds)
        {
            memory.congested(nodeIds);
            pendingEvents |= ClientEvents.SPACE;
        }
    }

    AttachedClient(final ClientFile file, final Wakeups wakeups, final long livenessTimeoutNs, final long nowNs)
    {
        this.wakeups = wakeups;
        this.file = file;
        final PublicationPort[] ports = new PublicationPort[file.publications().size()];
        Arrays.setAll(ports, Port::new);
        publications = List.of(ports);
        heartbeat = new HeartbeatMonitor(livenessTimeoutNs, file.heartbeatMs(), nowNs);
    }

    @Override
    public long id()
    {
        return file.id();
    }

    @Override
    public List<PublicationPort> publications()
    {
        return publications;
    }

    @Override
    public RingBuffer delivery()
    {
        return file.delivery();
    }

    @Override
    public boolean deliversLocal()
    {
        return file.has(ClientFileDescriptor.FLAG_LOCAL);
    }

    @Override
    public boolean fromRetained()
    {
        return file.has(ClientFileDescriptor.FLAG_RETAINED);
    }

    @Override
    public boolean skipsWhenSlow()
    {
        return file.has(ClientFileDescriptor.FLAG_SKIPS);
    }

    @Override
    public boolean outlivesEngine()
    {
        return file.has(ClientFileDescriptor.FLAG_OUTLIVES_ENGINE);
    }

    @Override
    public boolean tracksJournal()
    {
        return file.has(ClientFileDescriptor.FLAG_THREE_RINGS); // These are the clients of the typed API.
    }

    @Override
    public boolean replays()
    {
        return file.has(ClientFileDescriptor.FLAG_REPLAYS);
    }

    @Override
    public void flush()
    {
        announceJournal();

        // Positions only grow, so a sum changes whenever any of them does.
        final long delivered = file.delivery().producerPosition() + journalPosition;
        long published = 0;
        for (int i = 0; i < publications.size(); i++)
        {
            published += publications.get(i).publication().consumerPosition();
        }
        final long version = wakeups.tableVersion();
        final long members = wakeups.memberCount();
        final int events = (delivered == deliveryPosition ? 0 : ClientEvents.DELIVERY) |
            (published == publicationPosition ? 0 : ClientEvents.SPACE) |
            (version == tableVersion ? 0 : ClientEvents.TABLE) |
            (members == memberCount ? 0 : ClientEvents.MEMBERS) |
            pendingEvents;
        if (events != 0)
        {
            deliveryPosition = delivered;
            publicationPosition = published;
            tableVersion = version;
            memberCount = members;
            pendingEvents = 0;
            wake(events);
        }
    }

    /** Reports the journal's end to a client that follows the journal, because the end may be in the next segment. */
    private void announceJournal()
    {
        if (replays() && journalPosition != wakeups.journalPosition())
        {
            journalPosition = wakeups.journalPosition();
            file.journalPosition(journalPosition);
        }
    }

    /** Wakes the client if it is waiting for any of the given {@link ClientEvents}. */
    void wake(final int events)
    {
        if (file.awaited().fenceAndTake(events))
        {
            wakeups.doorbell().wakeClient(id());
        }
    }

    /** Returns true if the client can wake the engine. A doorbell disconnects only when its client has ended. */
    boolean hasDoorbell()
    {
        hasDoorbell = hasDoorbell || wakeups.doorbell().isConnected(id());
        return hasDoorbell;
    }

    @Override
    public int queuedCount()
    {
        return file.queuedCount();
    }

    @Override
    public int undeliveredCount()
    {
        return file.undeliveredCount();
    }

    @Override
    public int readAheadLength()
    {
        return file.readAheadLength();
    }

    @Override
    public long pacingMemberId()
    {
        return file.pacingMemberId();
    }

    @Override
    public int pacedTopic()
    {
        return file.pacedTopic();
    }

    @Override
    public String label()
    {
        return "pid " + file.pid();
    }

    @Override
    public int[] topics()
    {
        return file.topics();
    }

    @Override
    public UnsafeBuffer selection()
    {
        return file.selection();
    }

    @Override
    public void onClosing(final int reason)
    {
        transition(State.DRAINING, reason);
        // This fence prevents a message from being lost unnoticed when the engine closes the connection. The engine
        // marks the connection as closed and then reads the client's remaining messages. The client commits a message
        // and then checks whether the connection is closed. With the fence, either the engine sees the message or the
        // client sees that the connection is closed.
        VarHandle.fullFence();
    }

    @Override
    public void onClosed(final int reason)
    {
        transition(State.CLOSED, reason);
    }

    /**
     * Enters a later state, and notifies the client. An evicted client may only be paused, and must then stop offering.
     * A detached client is notified last, so that it cannot reattach before its messages have been published.
     */
    void transition(final State next, final int reason)
    {
        if (next.compareTo(state) <= 0)
        {
            return;
        }

        final int closeReason = state == State.EVICTED ? ClientPort.CLOSED_TIMED_OUT : reason;
        state = next;
        if (next != State.DETACHED)
        {
            // A client that finds itself closed and not draining must also find the final reason.
            final boolean isDraining = next == State.DRAINING && reason != ClientPort.CLOSED_CORRUPT;
            announceJournal();
            file.draining(isDraining || file.isDraining());
            file.state(ClientFileDescriptor.STATE_CLOSED, closeReason);
            file.draining(isDraining);
            wake(ClientEvents.ALL);
        }
    }

    /** Ends the attachment without notifying the client, as a crash of the engine does. */
    void abort()
    {
        state = State.CLOSED;
    }

    /** Returns true until the client has closed, died or timed out. */
    boolean isPresent()
    {
        return state == State.ATTACHED || state == State.DRAINING;
    }

    boolean isClosed()
    {
        return state == State.CLOSED;
    }

    /** Returns true if the client has closed, but the engine has not reacted yet. */
    boolean hasDetached()
    {
        return isPresent() && file.isDetached();
    }

    /** A client in the engine's process cannot die separately, so it has no timeout. */
    boolean hasTimedOut(final long nowNs)
    {
        return isPresent() && !file.isPrivate() && !heartbeat.isAlive(file.heartbeatMs(), nowNs);
    }

    /**
     * Returns the number of best-effort messages that the client has dropped since the previous call. The result is
     * never negative, even if the client has corrupted its counter.
     */
    long takeDropped()
    {
        final long dropped = file.dropped();
        final long delta = dropped - lastDroppedCount;
        lastDroppedCount = dropped;
        return Math.max(0, delta);
    }
}
