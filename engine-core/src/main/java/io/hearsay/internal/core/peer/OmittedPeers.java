package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.wire.RouteFlyweight;
import org.agrona.DirectBuffer;

/** The peers that the latest route has omitted. They are slow or paused, and therefore poor sources for a repair. */
public final class OmittedPeers
{
    private static final long EXPIRY_NS = 250 * CycleClock.MS_NS;

    private final int[] tags = new int[RouteFlyweight.MAX_OMITTED];
    private long expiryNs;

    public void onRoute(final DirectBuffer buffer, final int offset, final long nowNs)
    {
        if (RouteFlyweight.omitted(buffer, offset, 0) != 0)
        {
            expiryNs = nowNs + EXPIRY_NS;
            for (int i = 0; i < tags.length; i++)
            {
                tags[i] = RouteFlyweight.omitted(buffer, offset, i);
            }
        }
    }

    public boolean contains(final Peer peer, final long nowNs)
    {
        return nowNs < expiryNs && RouteFlyweight.isOmitted(tags, peer.position());
    }
}
