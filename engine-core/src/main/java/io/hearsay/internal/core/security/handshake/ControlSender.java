package io.hearsay.internal.core.security.handshake;

import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.hash.Sha256Digest;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.wire.ControlFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;

/** Sends control messages in fragments. The caller retransmits whole messages. */
final class ControlSender
{
    private final CycleClock clock;
    private final PacketSender sender;
    private final RandomGenerator random;

    ControlSender(final Env env, final PacketSender sender)
    {
        clock = env.clock();
        this.sender = sender;
        random = env.random();
    }

    static long idOf(final byte[] message)
    {
        return ByteBuffer.wrap(Sha256Digest.create().digest(message)).getLong();
    }

    void send(final int address, final int kind, final byte[] message)
    {
        send(address, 0, kind, message);
    }

    /** Sends a message in the session with a node, which need not be a peer. */
    void send(final int address, final long nodeId, final int kind, final byte[] message)
    {
        final long id = idOf(message);
        final int count = ControlFlyweight.fragmentCount(message.length);
        // A full queue on the path drops the end of a burst, so each transmission starts with a different fragment.
        final int first = random.nextInt(count);
        for (int i = 0; i < count && sender.isReady(clock.nowNs()); i++)
        {
            final int length = ControlFlyweight.put(
                sender.packet(), PacketFlyweight.BODY_OFFSET, kind, id, message, (first + i) % count);
            sender.sealFor(nodeId, ControlFlyweight.packetType(kind), length, clock.nowUs());
            sender.sendTo(address, clock.nowNs());
        }
    }
}
