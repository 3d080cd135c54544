package io.hearsay.internal.core.send;

import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PairwiseProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Seals the current packet for each of its destinations. It keeps a private copy of the plaintext, because sealing
 * different content under the same packet number would reuse a nonce.
 */
final class PairwiseSealer
{
    private static final int MAX_RECEIVERS = Topology.MAX_DIRECT_MEMBERS;
    private static final int CAPACITY = PacketFlyweight.MAX_PACKET_LENGTH + PacketFlyweight.MAX_OVERHEAD_LENGTH +
        PacketFlyweight.macsLength(MAX_RECEIVERS);

    private final PairwiseProtection protection;
    private final PeerTable peers;
    private final UnsafeBuffer plaintext = new UnsafeBuffer(new byte[CAPACITY]);
    private final UnsafeBuffer sealed = new UnsafeBuffer(BufferUtil.allocateDirectAligned(CAPACITY, 64));
    private final LongArrayList receivers = new LongArrayList(MAX_RECEIVERS, 0);
    private int bodyLength;

    PairwiseSealer(final PairwiseProtection protection, final PeerTable peers)
    {
        this.protection = protection;
        this.peers = peers;
    }

    /** Copies a plaintext packet, and returns its maximum length when it is sealed for one receiver. */
    int prepare(final DirectBuffer packet, final int length)
    {
        bodyLength = length;
        plaintext.putBytes(0, packet, 0, PacketFlyweight.BODY_OFFSET + length);

        return PacketFlyweight.BODY_OFFSET + length + protection.overheadLength();
    }

    boolean hasSession(final long receiver)
    {
        return protection.credentials().hasSession(receiver);
    }

    int macsLength()
    {
        return PacketFlyweight.macsLength(Math.min(peers.livePeerCount(), MAX_RECEIVERS));
    }

    /** Returns the length of the packet in {@link #sealed()}, or {@link PairwiseProtection#NO_SESSION}. */
    int sealFor(final long receiver)
    {
        sealed.putBytes(0, plaintext, 0, PacketFlyweight.BODY_OFFSET + bodyLength);
        return protection.sealFor(receiver, sealed, bodyLength);
    }

    /** Seals the packet for the live peers, and returns its length in {@link #sealed()}. */
    int sealForGroup()
    {
        receivers.clear();
        for (int i = 0; i < peers.candidateCount() && receivers.size() < MAX_RECEIVERS; i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer != null && peers.isLive(peer))
            {
                receivers.addLong(peer.id());
            }
        }
        sealed.putBytes(0, plaintext, 0, PacketFlyweight.BODY_OFFSET + bodyLength);

        return protection.sealForGroup(receivers, sealed, bodyLength);
    }

    UnsafeBuffer sealed()
    {
        return sealed;
    }
}
