package io.hearsay.internal.core.push;

import java.util.ArrayList;
import java.util.BitSet;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.Peer;
import org.agrona.collections.LongArrayList;

/**
 * The members that relays do not reach, although this node does. Such a member reveals itself by pulling most
 * broadcasts from their publisher. For a while, it then receives direct pushes and is not used as a relay.
 */
final class UnrelayedMembers
{
    /** Each member adds a copy to the publisher's uplink. Any further members keep pulling. */
    private static final int MAX_COUNT = 4;
    private static final long PERIOD_NS = 100 * CycleClock.MS_NS;
    private static final int MIN_MESSAGES_PER_PERIOD = 32;
    private static final long EXPIRY_NS = 2_000 * CycleClock.MS_NS;

    /** The members in order of expiry. */
    private final ArrayList<Peer> members = new ArrayList<>(MAX_COUNT);
    private final LongArrayList expiriesNs = new LongArrayList();
    /** The indexes of the members that pulled in the previous period. One overflow at a relay can explain that. */
    private final BitSet suspects = new BitSet();
    private long periodEndNs;
    private long periodStartSequence;

    ArrayList<Peer> members()
    {
        return members;
    }

    /** Evaluates the retransmissions once per period, given the highest sequence number that has been sent. */
    void update(final ArrayList<Peer> all, final long sent, final long nowNs)
    {
        while (!members.isEmpty() && expiriesNs.getLong(0) <= nowNs)
        {
            members.remove(0);
            expiriesNs.removeAt(0);
        }

        // The difference is negative after the stream has been replaced.
        final long count = Math.abs(sent - periodStartSequence);
        if (nowNs < periodEndNs || count < MIN_MESSAGES_PER_PERIOD)
        {
            return;
        }

        periodEndNs = nowNs + PERIOD_NS;
        periodStartSequence = sent;
        for (int i = 0; i < all.size(); i++)
        {
            final Peer member = all.get(i);
            final boolean hasPulled = member.broadcastProgress().pollRetransmitted() > count / 2;
            final boolean wasSuspected = suspects.get(i);
            suspects.set(i, hasPulled);
            if (hasPulled && wasSuspected && members.size() < MAX_COUNT && !members.contains(member))
            {
                members.add(member);
                expiriesNs.addLong(nowNs + EXPIRY_NS);
            }
        }
    }
}
