package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.publish.Admission;
import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.wire.MemberEndpoints;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.MemberRecordFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Versions this node's member record, and broadcasts it whenever the description or the node ID changes. */
final class MemberAnnouncer implements EndpointRegistry
{
    private static final long MIN_INTERVAL_NS = CycleClock.MS_NS;
    private static final long STATE_INTERVAL_NS = 100 * CycleClock.MS_NS;
    private static final int MAX_QUEUED_LENGTH = 256 * 1024;

    private final CycleClock clock;
    private final Timer timer;
    private final EngineCounters counters;
    private final LocalNode localNode;
    private final Outbox outbox;
    private final SecurityPolicy security;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MemberEndpoints endpoints = new MemberEndpoints();
    private MemberEntry entry;
    private byte[] description;
    private NodeState state = NodeState.NONE;
    private boolean isMinority;
    private boolean awaitsSeeds;
    private boolean hasPartialTables;
    private boolean hasAttachedClient;
    private long forgottenMs;
    private long changedNs = CycleClock.NEVER;

    /** The node ID under which this node last published its record. */
    private long announcedId;
    private long version;
    private boolean isDue = true;
    private boolean isLeaving;

    /** Is true until the record with a client's latest advertisement has entered the stream. */
    private boolean needsReceipt;
    private long announcedNs;

    MemberAnnouncer(
        final Env env,
        final LocalNode localNode,
        final Outbox outbox,
        final SecurityPolicy security,
        final MemberEntry entry)
    {
        clock = env.clock();
        timer = env.timer(TimerId.ANNOUNCEMENT);
        counters = env.counters();
        this.localNode = localNode;
        this.outbox = outbox;
        this.security = security;
        this.entry = entry;
    }

    MemberEntry entry()
    {
        return entry;
    }

    long version()
    {
        return version;
    }

    /** Returns the description that was last announced. */
    byte[] description()
    {
        return description;
    }

    void replace(final MemberEntry newEntry)
    {
        entry = newEntry;
        isDue = true;
        timer.wake();
    }

    /**
     * Schedules a record that outranks a record that another node has forged for this node, in the same way as a member
     * refutes a suspicion in SWIM (Das, Gupta and Motivala, 2002).
     */
    void refute(final long forgedVersion)
    {
        version = Math.max(version, forgedVersion);
        isDue = true;
        timer.wake();
    }

    @Override
    public boolean advertise(final long clientId, final DirectBuffer advertisement, final int offset, final int length)
    {
        final boolean isValid = endpoints.put(clientId, advertisement, offset, length);
        if (isValid)
        {
            needsReceipt = true;
            replace(entry);
        }
        return isValid;
    }

    @Override
    public void withdraw(final long clientId)
    {
        if (endpoints.remove(clientId))
        {
            replace(entry);
        }
    }

    @Override
    public void onUnauthorizedServer(final long nodeId, final String endpoint)
    {
        security.onUnauthorizedServer(nodeId, endpoint);
    }

    @Override
    public void forgetMissingMembers()
    {
        forgottenMs = Math.max(forgottenMs + 1, clock.nowMs());
        replace(entry);
    }

    @Override
    public void announceAttachedClient()
    {
        if (!hasAttachedClient)
        {
            hasAttachedClient = true;
            replace(entry);
        }
    }

    @Override
    public boolean isAnnouncing()
    {
        return needsReceipt && !isLeaving;
    }

    boolean hasEndpoints()
    {
        return !endpoints.isEmpty();
    }

    /** Stops announcing changes. */
    void onLeaving()
    {
        isLeaving = true;
    }

    /** Queues this node's record for broadcast if a broadcast is due. Returns true if it was queued. */
    boolean announce()
    {
        // A node that closes promptly announces only its departure.
        final NodeState current = NodeState.of(counters.get(EngineField.NODE_STATE));
        changedNs = current == state ? CycleClock.NEVER : Math.min(changedNs, clock.nowNs());
        if (current != state && (current != NodeState.CLOSED || timer.await(changedNs + STATE_INTERVAL_NS)))
        {
            state = current;
            isDue = true;
        }
        if (hasPartialTables != (counters.get(EngineField.TABLES_PARTIAL) != 0))
        {
            hasPartialTables = !hasPartialTables;
            isDue = true;
        }
        timer.armDeferrable(STATE_INTERVAL_NS);

        if (outbox.isBroken())
        {
            outbox.open(0); // The record must be the first message of the new stream.
        }
        else if (!isDue || isLeaving || outbox.usedLength() >= MAX_QUEUED_LENGTH ||
            !timer.await(announcedNs + MIN_INTERVAL_NS))
        {
            return false;
        }

        version = Math.max(clock.nowUs(), announcedId == localNode.id() ? version + 1 : 1);
        announcedId = localNode.id();
        announcedNs = clock.nowNs();
        description = security.describe(announcedId, version, endpoints.addTo(addStanding(entry)));
        outbox.add(buffer, MemberRecordFlyweight.put(buffer, announcedId, version, 0, 0, description));
        isDue = false;
        return true;
    }

    void awaitsSeeds(final boolean value)
    {
        if (value != awaitsSeeds)
        {
            awaitsSeeds = value;
            replace(entry);
        }
    }

    void isMinority(final boolean value)
    {
        isMinority = value;
        replace(entry);
    }

    private MemberEntry addStanding(final MemberEntry described)
    {
        MemberEntry result = described.with(MemberEntry.MINORITY, Boolean.toString(isMinority));
        if (state != NodeState.NONE)
        {
            result = result.with(MemberEntry.STATE, state.label());
        }
        if (awaitsSeeds)
        {
            result = result.with(MemberEntry.AWAITS_SEEDS, "true");
        }
        if (hasPartialTables)
        {
            result = result.with(MemberEntry.TABLES, "partial");
        }
        if (hasAttachedClient)
        {
            result = result.with(MemberEntry.ATTACHED, "true");
        }
        return forgottenMs == 0 ? result : result.with(MemberEntry.FORGOTTEN, Long.toString(forgottenMs));
    }

    /** Appends the queued records to the broadcast stream, and returns the work count. */
    int flush()
    {
        if (!outbox.isEmpty())
        {
            timer.retry();
        }
        final int count = outbox.flush(needsReceipt ? Admission.RELIABLE : Admission.BEST_EFFORT);
        needsReceipt &= isDue || !outbox.isEmpty();
        return count;
    }
}
