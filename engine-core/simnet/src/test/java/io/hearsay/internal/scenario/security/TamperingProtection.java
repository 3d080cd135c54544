package io.hearsay.internal.scenario.security;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Turns a real node into a malicious relay by modifying every forwarded message batch before the datagram is sealed.
 */
final class TamperingProtection implements PacketProtection
{
    static final int KEY_ID = 0x48454152;

    private final ClearProtection protection = new ClearProtection(KEY_ID, Long.MAX_VALUE);
    private final int change;
    int forgedCount;

    /** A special offset that truncates the datagram's last origin authenticator instead of flipping a bit. */
    static final int CUT = Integer.MAX_VALUE;

    /**
     * Creates a protection that flips a bit at the given batch offset. A negative offset counts from the end of the
     * batch.
     */
    TamperingProtection(final int change)
    {
        this.change = change;
    }

    @Override
    public int seal(final MutableDirectBuffer packet, final int offset, final int bodyLength)
    {
        final byte type = PacketFlyweight.type(packet, offset);
        final int end = offset + PacketFlyweight.BODY_OFFSET + bodyLength - PacketFlyweight.padding(packet, offset);
        int length = bodyLength;
        if (PacketFlyweight.hasBatches(type))
        {
            int run = offset + PacketFlyweight.BODY_OFFSET;
            while (run < end)
            {
                final int runEnd = PacketValidator.endOfBatch(packet, run, end);
                if (BatchFlyweight.origin(packet, run) != PacketFlyweight.sender(packet, offset) &&
                    !BatchFlyweight.isPointToPoint(packet, run))
                {
                    forgedCount++;
                    length -= change == CUT && runEnd == end ? cut(packet, run) : 0;
                    final int at = change == CUT ? run : change < 0 ? runEnd + change : run + change;
                    packet.putByte(at, (byte)(packet.getByte(at) ^ (change == CUT ? 0 : 1)));
                }
                run = runEnd;
            }
        }

        return protection.seal(packet, offset, length);
    }

    /** Truncates an authenticator to the MACs for the first two members, and returns the number of bytes removed. */
    private static int cut(final MutableDirectBuffer packet, final int run)
    {
        final int proof = BatchFlyweight.skipEntries(
            packet, run + BatchFlyweight.HEADER_LENGTH, BatchFlyweight.count(packet, run));
        final int length = BatchFlyweight.authenticatorLength(packet, proof);
        BatchFlyweight.authenticatorLength(packet, proof, 2 * Long.BYTES);
        return length - 2 * Long.BYTES;
    }

    @Override
    public int open(final MutableDirectBuffer packet, final int offset, final int length, final boolean discovered)
    {
        return protection.open(packet, offset, length, discovered);
    }

    @Override
    public void senderCheck(final SenderCheck check)
    {
        protection.senderCheck(check);
    }

    @Override
    public int algorithm()
    {
        return protection.algorithm();
    }

    @Override
    public int overheadLength()
    {
        return protection.overheadLength();
    }

    @Override
    public void onCycle(final long nowNs, final long nowUs)
    {
        protection.onCycle(nowNs, nowUs);
    }

    @Override
    public String explain(final int code, final DirectBuffer packet, final int offset)
    {
        return protection.explain(code, packet, offset);
    }

    @Override
    public void close()
    {
        protection.close();
    }
}
