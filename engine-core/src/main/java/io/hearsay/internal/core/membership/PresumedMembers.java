package io.hearsay.internal.core.membership;

import java.util.ArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.membership.KnownMember.State;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import org.agrona.collections.ArrayListUtil;

import static io.hearsay.internal.core.options.ProtocolParameters.ACK_TIMEOUT_NS;

/**
 * Decides when a member enters and leaves the state {@link State#PRESUMED}. A publisher's join must precede its first
 * message, so a publisher that clients do not know is presumed live until it becomes live or <code>peerTimeout</code>
 * has passed.
 */
public final class PresumedMembers
{
    private static final long CHECK_INTERVAL_NS = 10 * CycleClock.MS_NS;

    private final LocalNode localNode;
    private final OriginTable origins;
    private final PeerTable peers;
    private final MemberRegistry registry;
    private final MemberList list;
    private final CycleClock clock;
    private final Timer timer;
    private final long peerTimeoutNs;
    private final ArrayList<Introduction> pending = new ArrayList<>();
    private ObjLongConsumer<Peer> recordRequester = (peer, id) -> {};
    private BooleanSupplier isReady = () -> false;
    private long checkNs;

    /** A member that is presumed or whose entry clients await, and the address from which its record is requested. */
    private record Introduction(KnownMember member, int source)
    {
    }

    PresumedMembers(
        final Env env,
        final LocalNode localNode,
        final OriginTable origins,
        final PeerTable peers,
        final MemberRegistry registry,
        final MemberList list)
    {
        this.localNode = localNode;
        this.origins = origins;
        this.peers = peers;
        this.registry = registry;
        this.list = list;
        clock = env.clock();
        timer = env.timer(TimerId.MEMBER_EVENTS);
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
    }

    /** Sets the function that requests a node's record from a peer. */
    void recordRequester(final ObjLongConsumer<Peer> requester)
    {
        recordRequester = requester;
    }

    /** Sets the function that returns whether this node has finished its initial sync. */
    public void readiness(final BooleanSupplier readiness)
    {
        isReady = readiness;
    }

    /** Returns false while any member is listed only because of its messages. Its join may be delaying the clients. */
    boolean isEmpty()
    {
        return pending.isEmpty();
    }

    /**
     * Lists the publisher of a stream, unless it is listed. Returns true once its join event is in the log.
     *
     * @param source the address from which the stream's next message arrived.
     */
    public boolean introduce(final Origin origin, final int source)
    {
        final KnownMember member = registry.findOrCreate(origin.publisher());
        if (!member.isListed())
        {
            presume(member, origin);
            pending.add(new Introduction(member, source));
            checkNs = 0;
        }
        if (list.flush())
        {
            origin.onPublisherListed();
        }
        return origin.isPublisherListed();
    }

    private void presume(final KnownMember member, final Origin origin)
    {
        final long id = member.id();
        final long firstMessageNs = clock.nowNs() - (origin.retainedCount() == 0 ? 0 : origin.ageNs(clock.nowNs()));
        final boolean hasFailed =
            member.isRegistered() && !member.isCurrent() && !needsLookup(member) && isSilent(origin);
        if (firstMessageNs + peerTimeoutNs > clock.nowNs() && id != localNode.id() && !hasFailed &&
            peers.find(id) == null && !list.hasLeft(id))
        {
            peers.expected().add(id, firstMessageNs + peerTimeoutNs);
        }

        // A publisher's record is its first message, so it is worth waiting for only if that message was missed,
        // or if the record decides whether the publisher is still a member.
        final boolean awaitsEntry =
            needsLookup(member) || !list.hasEntry(member) && (!origin.isComplete() || isHistorical(id));
        // The wait delays all deliveries, so only a node that is not ready yet can afford a long one.
        final long waitNs = isReady.getAsBoolean() || peers.find(id) == null ? 0 : peerTimeoutNs / 2;
        member.entryDeadlineNs(awaitsEntry ? firstMessageNs + Math.max(ACK_TIMEOUT_NS, waitNs) : 0);
        list.transition(member, State.PRESUMED);
    }

    void onCycle()
    {
        if (pending.isEmpty() || !timer.await(checkNs))
        {
            return;
        }

        checkNs = clock.nowNs() + CHECK_INTERVAL_NS;
        timer.arm(checkNs);
        for (int i = pending.size() - 1; i >= 0; i--)
        {
            final KnownMember member = pending.get(i).member;
            check(member, peers.at(pending.get(i).source));
            if (member.state() != State.PRESUMED && !list.awaitsEntry(member))
            {
                ArrayListUtil.fastUnorderedRemove(pending, i);
            }
        }
    }

    private void check(final KnownMember member, final Peer source)
    {
        if (member.state().isPresent() && list.hasEntry(member) && !needsLookup(member))
        {
            list.onEntryArrived(member);
        }
        if (list.awaitsEntry(member))
        {
            if (source != null)
            {
                recordRequester.accept(source, member.id());
            }
        }
        else if (member.state() == State.PRESUMED && isGone(member))
        {
            peers.expected().remove(member.id());
            onGone(member);
        }
    }

    /** Returns true if a member has a record, but only a peer's copy can show whether the member is still live. */
    private boolean needsLookup(final KnownMember member)
    {
        return member.isOnlyRecovered() && isHistorical(member.id());
    }

    private boolean isGone(final KnownMember member)
    {
        final long id = member.id();
        final boolean wasAliveSinceStart = member.isRegistered() && member.aliveNs() >= CycleClock.START_NS;
        final boolean isExpected = peers.expected().contains(id) && !isRecordDiscarded(member);
        final boolean mayRespond = id == localNode.id() || peers.isCandidate(peers.addressOf(id)) || isExpected;
        final boolean endedBeforeStart = isHistorical(id) && !wasAliveSinceStart;
        return list.hasLeft(id) || endedBeforeStart || !mayRespond;
    }

    /**
     * Returns true if a silent publisher's record has been discarded, here or at the source of its messages. Only the
     * records of former members are discarded. A complete stream begins with a record, which may not be registered yet.
     */
    private boolean isRecordDiscarded(final KnownMember member)
    {
        final Origin origin = origins.find(member.id());
        return !member.isRegistered() && origin != null && isSilent(origin) &&
            (list.hasEntry(member) || !origin.isComplete());
    }

    private boolean isSilent(final Origin origin)
    {
        return origin.latestNs() + peerTimeoutNs <= clock.nowNs();
    }

    /** Ends the presumption that a member is live. */
    void onGone(final KnownMember member)
    {
        list.transition(member, isHistorical(member.id()) ? State.LEFT : list.absentState(member));
        if (member.isRegistered())
        {
            // Operators still need to see a failure that preceded this process. Clients get no second event.
            list.transition(member, list.absentState(member));
        }
    }

    /**
     * Returns true if a node is known only from messages that are older than this process. If such a node is gone, it
     * is reported as left, because this process cannot have seen it fail.
     */
    boolean isHistorical(final long id)
    {
        final Origin origin = origins.find(id);
        return peers.find(id) == null && origin != null && origin.latestNs() < CycleClock.START_NS;
    }
}
