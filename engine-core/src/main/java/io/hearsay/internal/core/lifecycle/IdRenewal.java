package io.hearsay.internal.core.lifecycle;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.Isolation;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.collections.LongArrayList;

/**
 * Changes this node's ID to prevent the reuse of a nonce or a message sequence number. In each of these cases, the node
 * stops sending packets until its ID has changed:
 * <ul>
 * <li>Another node has the same ID.</li>
 * <li>The clock has jumped, which suggests that a VM snapshot was restored.</li>
 * <li>The packet numbers or sequence numbers are running out.</li>
 * </ul>
 */
public final class IdRenewal
{
    /**
     * The safety margin against running out of message sequence numbers. When fewer than this many numbers remain, this
     * node switches to a new node ID. The check runs once per duty cycle, so the margin must exceed the number of
     * messages that one cycle can publish.
     */
    private static final long SEQUENCE_MARGIN = 1L << 31;

    /**
     * The largest change of the wall clock relative to the monotonic clock that is tolerated between two duty cycles. A
     * larger change is treated as a clock step. Gradual NTP adjustments stay far below this limit.
     */
    private static final long MAX_CLOCK_STEP_US = 1_000_000;

    /**
     * The minimum interval between node ID changes that are caused by another node using the same ID. Each change
     * interrupts communication with peers, so without this limit an attacker could isolate this node by forging
     * conflicts.
     */
    private static final long CONFLICT_PAUSE_NS = 10_000_000_000L;

    private static final int MAX_FORMER_IDS = 8;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final RandomGenerator random;
    private final EngineCounters counters;
    private final Conditions conditions;
    /** Receives the broadcast stream of the previous ID after each change. */
    private final Consumer<Origin> listener;
    private final SecurityPolicy security;
    private final Isolation isolation;

    /** Pairs of a recent former ID and the first packet number that this node did not use under it, oldest first. */
    private final LongArrayList formerIds = new LongArrayList();
    private long clockOffsetUs;
    private long conflictNs;
    private String cause;

    public IdRenewal(
        final Env env,
        final LocalNode localNode,
        final OriginTable origins,
        final PeerTable peers,
        final PacketSender sender,
        final Consumer<Origin> listener,
        final SecurityPolicy security,
        final long clockOffsetUs,
        final Isolation isolation)
    {
        clock = env.clock();
        this.localNode = localNode;
        this.origins = origins;
        this.peers = peers;
        this.sender = sender;
        random = env.random();
        counters = env.counters();
        conditions = env.conditions();
        this.listener = listener;
        this.security = security;
        this.clockOffsetUs = clockOffsetUs;
        this.isolation = isolation;
    }

    /**
     * Handles a received packet whose sender ID equals this node's ID. The packet is either an echo of this node's own
     * packet or comes from another node with the same ID. If another node has the ID, this node changes its own ID.
     */
    public void onPacketWithLocalId(final int address, final long packetNumber)
    {
        if (sender.isUsed(packetNumber))
        {
            onReflected(address, packetNumber);
            return;
        }

        counters.increment(CounterDescriptor.REJECTED_MISDIRECTED);
        if (isPauseOver())
        {
            onConflict(sender.describe(address));
        }
    }

    /**
     * Returns true if this node sent a packet before it changed its ID. Such a packet must not create a peer. A clone
     * that keeps the former ID is still recognized, because it uses higher packet numbers.
     */
    public boolean wasSentUnderFormerId(final long senderId, final long packetNumber)
    {
        for (int i = 0; i < formerIds.size(); i += 2)
        {
            if (formerIds.getLong(i) == senderId && Long.compareUnsigned(packetNumber, formerIds.getLong(i + 1)) < 0)
            {
                return true;
            }
        }
        return false;
    }

    /** Handles a packet that this node has sent to itself. */
    public void onReflected(final int address, final long packetNumber)
    {
        counters.increment(CounterDescriptor.REJECTED_MISDIRECTED);
        peers.onReflected(address, clock.nowNs());
        peers.onProbeReflected(packetNumber, clock.nowNs());
    }

    private boolean isPauseOver()
    {
        return clock.nowNs() - conflictNs >= CONFLICT_PAUSE_NS;
    }

    private void onConflict(final String address)
    {
        conflictNs = clock.nowNs();
        halt("another node at " + address + " used the same ID. " +
            "Unless this machine was cloned, the cluster key may be compromised and should be rotated.");
    }

    /**
     * Gives this node a new ID if another node uses the same ID, the system clock has jumped, or the packet or sequence
     * numbers are running out. Must run at the start of each duty cycle, before any packet is sent.
     */
    public void onCycle()
    {
        final String cloneAddress = security.pollCloneAddress();
        if (cloneAddress != null && isPauseOver())
        {
            onConflict(cloneAddress);
        }
        final long offsetUs = clock.nowUs() - clock.nowNs() / 1_000;
        final long stepUs = offsetUs - clockOffsetUs;
        clockOffsetUs = offsetUs;
        if (Math.abs(stepUs) > MAX_CLOCK_STEP_US)
        {
            isolation.onClockStep();
            // Even a small step can take the clock beyond the limit, because steps add up.
            halt("the system clock jumped by " + stepUs / 1_000 + " ms. Check that it is now correct, because nodes " +
                "reject each other's packets if their clocks differ by more than " +
                TimeUnit.NANOSECONDS.toSeconds(ProtocolParameters.MAX_CLOCK_SKEW_NS) + " s.");
        }
        else if (sender.isExhausted() || localNode.origin().window.highest() > Origin.MAX_SEQUENCE - SEQUENCE_MARGIN)
        {
            halt("the packet or sequence numbers of the previous ID were exhausted. No action is required.");
        }
        final long newId = cause == null ? 0 : security.pollNewId(this::randomId);
        if (newId != 0)
        {
            renew(newId);
        }
    }

    private long randomId()
    {
        long id;
        do
        {
            // Mix the current time into the new node ID, because all VMs that are restored from one snapshot generate
            // the same random numbers.
            id = random.nextLong() ^ clock.nowUs();
        }
        while (id == 0 || origins.find(id) != null || peers.find(id) != null);

        return id;
    }

    private void halt(final String reason)
    {
        sender.halt();
        cause = reason;
    }

    /**
     * Changes the node ID. Messages published under the old ID remain in the log, where peers that missed them can
     * still fetch them through anti-entropy.
     */
    private void renew(final long id)
    {
        final Origin before = localNode.origin();
        changeId(id);
        listener.accept(before);
        security.onIdRenewed();
        counters.increment(CounterDescriptor.IDS_RENEWED);
        conditions.onError(new Warning(Warning.Code.NODE_ID_CHANGED, localNode.id(),
            "Node ID changed to " + Long.toHexString(localNode.id()) + " because " + cause));
        cause = null;
    }

    /**
     * Switches this node to an unused node ID, and adds a message stream for that ID to the table of streams.
     * <p>
     * The stream is added even if the table is full, because waiting for space could deadlock. Evicting another stream
     * may require requesting its missing messages first, and this node cannot send requests until its ID has changed.
     */
    private void changeId(final long id)
    {
        counters.table(CounterScope.ORIGIN).free(localNode.origin().index());
        if (formerIds.size() == 2 * MAX_FORMER_IDS)
        {
            formerIds.subList(0, 2).clear();
        }
        formerIds.addLong(localNode.id());
        formerIds.addLong(sender.nextPacketNumber());
        localNode.switchTo(origins.add(id, clock.nowNs()));
        localNode.origin().startNew(clock.nowNs());
        peers.localId(id);
        sender.renewId(id);
    }
}
