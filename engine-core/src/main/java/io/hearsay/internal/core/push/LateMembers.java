package io.hearsay.internal.core.push;

import java.util.ArrayList;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.MemberState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.RouteFlyweight;
import org.agrona.collections.LongArrayList;

/**
 * The members that the relays omit because they are late, or were late a moment ago. Relays have no windows, so they
 * would overload a slow member. The publisher instead pushes to these members directly, as far as their windows allow,
 * which also serves a member that only the publisher can reach.
 */
final class LateMembers
{
    /** Each direct push takes a share of the publisher's uplink, so the relays are tried again after this time. */
    private static final long EXPIRY_NS = 250 * CycleClock.MS_NS;

    private final ArrayList<Peer> members = new ArrayList<>(RouteFlyweight.MAX_OMITTED);
    private final LongArrayList expiriesNs = new LongArrayList();

    ArrayList<Peer> members()
    {
        return members;
    }

    /** Updates the members. A busy network has no capacity for direct pushes, so they are then not prolonged. */
    void update(final PeerTable peers, final ArrayList<Peer> all, final boolean isBusy, final long nowNs)
    {
        for (int i = members.size() - 1; i >= 0; i--)
        {
            final Peer member = members.get(i);
            if (peers.isLive(member) && member.broadcastProgress().isLate())
            {
                expiriesNs.setLong(i, nowNs + EXPIRY_NS);
            }
            else if (isBusy || nowNs >= expiriesNs.getLong(i) ||
                MemberState.of(member, nowNs) != MemberState.REPLICATING)
            {
                members.remove(i);
                expiriesNs.removeAt(i);
            }
        }
        for (int i = 0; i < all.size() && members.size() < RouteFlyweight.MAX_OMITTED; i++)
        {
            final Peer member = all.get(i);
            if (member.broadcastProgress().isLate() && !members.contains(member) && hasUniqueTag(member, all))
            {
                members.add(member);
                expiriesNs.addLong(nowNs + EXPIRY_NS);
            }
        }
    }

    private static boolean hasUniqueTag(final Peer member, final ArrayList<Peer> all)
    {
        int count = 0;
        for (int i = 0; i < all.size(); i++)
        {
            count += RouteFlyweight.tag(all.get(i).position()) == RouteFlyweight.tag(member.position()) ? 1 : 0;
        }
        return count == 1;
    }
}
