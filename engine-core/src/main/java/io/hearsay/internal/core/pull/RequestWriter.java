package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Writes and sends a PullRequest for ranges of one stream.
 */
final class RequestWriter
{
    static final int MAX_RANGES = 64;

    private static final int RANGES_OFFSET = PacketFlyweight.BODY_OFFSET + RangeFlyweight.TO_LENGTH;

    private final CycleClock clock;
    private final PeerTable peers;
    private final PacketSender sender;
    private final int[] selected = new int[1];
    private long wireId;
    private int at;

    RequestWriter(final Env env, final PeerTable peers, final PacketSender sender)
    {
        clock = env.clock();
        this.peers = peers;
        this.sender = sender;
    }

    boolean isReady()
    {
        return sender.isReady(clock.nowNs());
    }

    void begin(final Origin origin)
    {
        wireId = origin.wireId();
        at = RANGES_OFFSET;
    }

    boolean hasCapacity()
    {
        return at + RangeFlyweight.LENGTH <= Math.min(
            PacketFlyweight.BODY_OFFSET + sender.syncCapacity(), RANGES_OFFSET + MAX_RANGES * RangeFlyweight.LENGTH);
    }

    void add(final long first, final long last)
    {
        RangeFlyweight.put(sender.packet(), at, wireId, first, last);
        at += RangeFlyweight.LENGTH;
    }

    /** Returns a random live peer, or null if there is none. */
    Peer randomPeer()
    {
        return peers.select(selected, 1, PacketTransport.NULL_ADDRESS, PacketTransport.NULL_ADDRESS) == 0 ?
            null : peers.at(selected[0]);
    }

    /**
     * Sends the request unless it is empty, and returns the number of packets sent. The packet requests an ACK, because
     * a node that only receives messages has no other RTT samples.
     */
    int sendTo(final Peer peer)
    {
        if (at == RANGES_OFFSET)
        {
            return 0;
        }

        sender.packet().putLong(PacketFlyweight.BODY_OFFSET, peer.id(), BIG_ENDIAN);
        final long packetNumber =
            sender.seal(PacketFlyweight.PULL_REQUEST, at - PacketFlyweight.BODY_OFFSET, true, clock.nowUs());
        if (sender.sendTo(peer.address(), clock.nowNs()))
        {
            peer.path().onControlSent(packetNumber, clock.nowNs());
        }

        return 1;
    }
}
