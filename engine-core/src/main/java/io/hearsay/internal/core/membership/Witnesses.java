package io.hearsay.internal.core.membership;

import java.util.ArrayList;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether other members still reach an older member that is missing here. If they do, only a link is broken,
 * and this node must not take over as the oldest. The member is presumed to be reached until several peers in a row
 * have denied that, or none has confirmed it for <code>peerTimeout</code>.
 */
@NullMarked
final class Witnesses
{
    private static final long LOOKUP_INTERVAL_NS = 200 * CycleClock.MS_NS;
    private static final long RETRY_NS = 10 * CycleClock.MS_NS;

    /** A member that half of the peers reach is overlooked with a probability of 0.4%, until the next anti-entropy. */
    private static final int ENOUGH_DENIALS = 8;

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final MissingMembers missing;
    private final MemberRows rows;
    private final MemberAnnouncer announcer;
    private final long peerTimeoutNs;
    private final ArrayList<Inquiry> inquiries = new ArrayList<>();

    /** Requests a member's record from a peer, and returns false if that has to be retried later. */
    @FunctionalInterface
    interface Lookup
    {
        boolean send(Peer peer, long nodeId);
    }

    private static final class Inquiry
    {
        private final KnownMember member;
        private final long startNs;

        /** The peer that has confirmed the member since the latest lookup, or 0. */
        private long witnessId;
        private long queriedId;
        private int nextPeer;
        private int denialCount;
        private long dueNs;
        private long expiryNs;

        Inquiry(final KnownMember member, final long startNs)
        {
            this.startNs = startNs;
            this.member = member;
        }
    }

    Witnesses(
        final Env env,
        final PeerTable peers,
        final MissingMembers missing,
        final MemberRows rows,
        final MemberAnnouncer announcer)
    {
        clock = env.clock();
        timer = env.timer(TimerId.MEMBER_SYNC);
        this.peers = peers;
        this.missing = missing;
        this.rows = rows;
        this.announcer = announcer;
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
    }

    /** Must precede a member's failure, so that no client sees that failure without the presumption. */
    void onFailing(final KnownMember member)
    {
        final Peer peer = peers.find(member.id());
        if (peer == null || !peer.isGone())
        {
            presumeReached(member, 0);
        }
    }

    /** Handles a peer's copy of a member's record, which shows whether that peer considers the member live. */
    void onRecord(final long peerId, final KnownMember member, final boolean isLive)
    {
        final Inquiry inquiry = find(member);
        if (isLive && missing.contains(member))
        {
            presumeReached(member, peerId);
        }
        else if (!isLive && inquiry != null && inquiry.queriedId == peerId)
        {
            inquiry.queriedId = 0;
            inquiry.denialCount++;
            inquiry.dueNs = clock.nowNs();
            timer.wake();
        }
    }

    private void presumeReached(final KnownMember member, final long witnessId)
    {
        if (peers.livePeerCount() == 0 || member.entry().startedMs() > announcer.entry().startedMs())
        {
            return;
        }

        Inquiry inquiry = find(member);
        if (inquiry == null)
        {
            inquiry = new Inquiry(member, clock.nowNs());
            inquiries.add(inquiry);
            markReached(member, true);
            timer.wake();
        }
        inquiry.witnessId = witnessId;
        inquiry.denialCount = 0;
        inquiry.expiryNs = clock.nowNs() + peerTimeoutNs;
        if (witnessId != 0)
        {
            // After a crash, the verdicts follow each other closely. A broken link can last, and needs fewer lookups.
            final long intervalNs = Math.min((clock.nowNs() - inquiry.startNs) / 4, peerTimeoutNs / 3);
            inquiry.dueNs = clock.nowNs() + Math.max(LOOKUP_INTERVAL_NS, intervalNs);
        }
    }

    /** Runs in the timer of {@link MemberSync}. The most overdue inquiry goes first, because lookups are limited. */
    void onCycle(final Lookup lookup)
    {
        Inquiry next = null;
        for (int i = inquiries.size() - 1; i >= 0; i--)
        {
            final Inquiry inquiry = inquiries.get(i);
            if (!missing.contains(inquiry.member) || clock.nowNs() >= inquiry.expiryNs ||
                inquiry.denialCount >= Math.min(ENOUGH_DENIALS, peers.livePeerCount()))
            {
                inquiries.remove(i);
                markReached(inquiry.member, false);
            }
            else if (next == null || inquiry.dueNs <= next.dueNs)
            {
                next = inquiry;
            }
        }

        if (next != null && timer.await(next.dueNs))
        {
            query(next, lookup);
            timer.arm(clock.nowNs() + RETRY_NS);
        }
    }

    private void query(final Inquiry inquiry, final Lookup lookup)
    {
        final ArrayList<Peer> live = peers.ring().all();
        final Peer witness = peers.find(inquiry.witnessId);
        final boolean hasWitness = witness != null && peers.isLive(witness);
        final Peer peer = hasWitness ? witness : live.get(Math.floorMod(inquiry.nextPeer, live.size()));
        if (lookup.send(peer, inquiry.member.id()))
        {
            inquiry.nextPeer += hasWitness ? 0 : 1;
            inquiry.witnessId = 0;
            inquiry.queriedId = peer.id();
            inquiry.dueNs = clock.nowNs() + Math.max(LOOKUP_INTERVAL_NS, 2 * peer.rttNs());
        }
    }

    private void markReached(final KnownMember member, final boolean isReached)
    {
        member.isReachedByOthers(isReached);
        rows.onDescriptionChanged(member);
    }

    private @Nullable Inquiry find(final KnownMember member)
    {
        for (int i = 0; member.isReachedByOthers() && i < inquiries.size(); i++)
        {
            if (inquiries.get(i).member == member)
            {
                return inquiries.get(i);
            }
        }
        return null;
    }
}
