package io.hearsay.internal.crypto.protection;

import java.util.List;
import java.util.function.Function;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.PairwiseProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Protects the packets of a cluster with certificates. The cluster key protects only handshake packets, and
 * {@link Sessions} protects all others.
 * <p>
 * Handshake packets have no replay window, because their sender ID is not authenticated: anyone with the cluster key
 * could advance the window of another node.
 */
final class NodeProtection implements Keyring, PairwiseProtection
{
    private final SuiteRing ring;
    private final SuiteProtection handshake;
    private final Sessions sessions;
    private final Credentials credentials;

    NodeProtection(final Settings settings, final SuiteRing ring, final Function<Sessions, Credentials> factory)
    {
        this.ring = ring;
        handshake = new SuiteProtection(settings, ring, false);
        sessions = new Sessions(settings, ring);
        credentials = factory.apply(sessions);
    }

    @Override
    public Credentials credentials()
    {
        return credentials;
    }

    @Override
    public int algorithm()
    {
        return handshake.algorithm();
    }

    @Override
    public int overheadLength()
    {
        return handshake.overheadLength();
    }

    @Override
    public long maxPacketsPerKey()
    {
        return handshake.maxPacketsPerKey();
    }

    @Override
    public void onCycle(final long nowNs, final long nowUs)
    {
        handshake.onCycle(nowNs, nowUs);
        sessions.onCycle(nowNs);
    }

    @Override
    public int seal(final MutableDirectBuffer packet, final int offset, final int bodyLength)
    {
        return handshake.seal(packet, offset, bodyLength);
    }

    @Override
    public int sealFor(final long receiver, final MutableDirectBuffer packet, final int bodyLength)
    {
        return sessions.sealFor(receiver, packet, bodyLength);
    }

    @Override
    public int open(final MutableDirectBuffer packet, final int offset, final int length, final boolean discovered)
    {
        return isHandshake(packet, offset) ?
            handshake.open(packet, offset, length, discovered) : sessions.open(packet, offset, length);
    }

    @Override
    public String explain(final int code, final DirectBuffer packet, final int offset)
    {
        if (isHandshake(packet, offset))
        {
            return handshake.explain(code, packet, offset);
        }

        // Any other unknown key is normal until the handshake has finished, which reports its own failures.
        final boolean hasNoCertificate = PacketFlyweight.algorithm(packet, offset) == Algorithm.NONE.number() ||
            ring.hasKey(PacketFlyweight.keyId(packet, offset));
        return hasNoCertificate && (code == UNKNOWN_KEY || code == ALGORITHM_NOT_ACCEPTED) ?
            "the sender has no certificate, but this node requires one. Set hearsay.certificates on both nodes." : null;
    }

    @Override
    public void addKey(final PreparedKey key)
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
    public void forEachEntry(final EntryConsumer consumer)
    {
        handshake.forEachEntry(consumer);
    }

    @Override
    public void close()
    {
        handshake.close();
        sessions.close();
        credentials.close();
    }

    private static boolean isHandshake(final DirectBuffer packet, final int offset)
    {
        return PacketFlyweight.type(packet, offset) == PacketFlyweight.KEY_EXCHANGE;
    }
}
