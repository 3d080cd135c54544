package io.hearsay.internal.crypto.protection;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encrypts and authenticates packets in clusters where each node has an individual key pair. Each node encrypts its
 * data packets with a different key. The shared cluster key protects only handshake packets.
 * <p>
 * Handshake packets are not checked against the replay window. If they were, an attacker with the cluster key could
 * advance the window by forging a high packet number. Genuine handshake packets would then be rejected as too old.
 */
final class NodeProtection implements Keyring
{
    private static final long SWEEP_NS = TimeUnit.MILLISECONDS.toNanos(NodeKeys.SWEEP_MS);

    private final SuiteRing ring;
    private final SuiteProtection handshake;
    private final SuiteProtection data;
    private final NodeKeys nodeKeys;
    private final SenderKeys senderKeys;
    private boolean requiresMacs;
    private long sweepNs;

    NodeProtection(
        final Settings settings, final SuiteRing ring, final NodeKeys nodeKeys, final SenderKeys senderKeys)
    {
        this.ring = ring;
        this.nodeKeys = nodeKeys;
        this.senderKeys = senderKeys;
        handshake = new SuiteProtection(settings, ring, null, false);
        data = new SuiteProtection(settings, ring, nodeKeys, true);
    }

    @Override
    public SenderKeys senderKeys()
    {
        return senderKeys;
    }

    @Override
    public int algorithm()
    {
        return data.algorithm();
    }

    @Override
    public int overheadLength()
    {
        return data.overheadLength();
    }

    @Override
    public void senderCheck(final SenderCheck check)
    {
        data.senderCheck(check);
        requiresMacs = true;
    }

    @Override
    public void onCycle(final long nowNs, final long nowUs)
    {
        if (nowNs - sweepNs >= SWEEP_NS)
        {
            sweepNs = nowNs;
            if (nodeKeys.sweep())
            {
                data.wipeClosedSuites();
            }
        }
        handshake.onCycle(nowNs, nowUs);
        data.onCycle(nowNs, nowUs);
    }

    @Override
    public boolean hasPendingWork()
    {
        return handshake.hasPendingWork() || data.hasPendingWork();
    }

    @Override
    public int seal(final MutableDirectBuffer packet, final int offset, final int bodyLength)
    {
        nodeKeys.onSealed(PacketFlyweight.sender(packet, offset));
        return protection(packet, offset).seal(packet, offset, bodyLength);
    }

    @Override
    public int open(final MutableDirectBuffer packet, final int offset, final int length, final boolean discovered)
    {
        return protection(packet, offset).open(packet, offset, length, discovered);
    }

    @Override
    public String explain(final int code, final DirectBuffer packet, final int offset)
    {
        final SuiteProtection protection = protection(packet, offset);
        final boolean hasMacs = (PacketFlyweight.flags(packet, offset) & PacketFlyweight.HAS_MACS) != 0;
        if (requiresMacs && code == NOT_AUTHENTIC && !hasMacs)
        {
            return "the packet has no pairwise MAC. Set hearsay.originAuthentication to the same value on all nodes.";
        }
        if (protection == handshake || code != UNKNOWN_KEY && code != ALGORITHM_NOT_ACCEPTED)
        {
            return protection.explain(code, packet, offset);
        }

        // A data packet that is encrypted with the shared cluster key shows that the sender has no identity (key pair)
        // configured, so report an error. Do not report a packet with an unknown key, which is normal until the
        // handshake with the sender has finished.
        return ring.hasKey(PacketFlyweight.keyId(packet, offset)) ?
            "the sender has no identity, but this node accepts only members of the trust list. " +
            "Set hearsay.identity and hearsay.trust on the sender." : null;
    }

    @Override
    public void addKey(final ClusterKey key)
    {
        handshake.addKey(key);
    }

    @Override
    public void useKey(final int keyId)
    {
        handshake.useKey(keyId);
    }

    @Override
    public void removeKey(final int keyId)
    {
        handshake.removeKey(keyId);
    }

    @Override
    public List<KeyringEntry> entries()
    {
        return handshake.entries();
    }

    @Override
    public void close()
    {
        data.close();
        handshake.close();
        nodeKeys.close();
        senderKeys.close();
    }

    private SuiteProtection protection(final DirectBuffer packet, final int offset)
    {
        return PacketFlyweight.type(packet, offset) == PacketFlyweight.KEY_EXCHANGE ? handshake : data;
    }
}
