package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Simulates origin authentication with a fast, insecure hash instead of pairwise MACs. Members are numbered in the
 * order in which they are added, and the lowest byte of a node ID is the member number.
 */
public final class SimulatedAuthenticator implements OriginAuthenticator
{
    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    private final int number;
    private final Members members;

    /** The member count, which all nodes of a cluster share. */
    public static final class Members
    {
        private int count;

        public Members(final int count)
        {
            this.count = count;
        }
    }

    public SimulatedAuthenticator(final int number, final Members members)
    {
        this.number = number;
        this.members = members;
        members.count = Math.max(members.count, number + 1);
    }

    /** Returns a node ID that combines random bits with a member number. */
    public static long nodeId(final long random, final int number)
    {
        return random & ~0xFFL | number;
    }

    @Override
    public int length()
    {
        return members.count * Long.BYTES;
    }

    @Override
    public void authenticate(final long origin, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        final long hash = hash(origin, buffer, offset, length);
        for (int i = 0; i < members.count; i++)
        {
            buffer.putLong(offset + length + i * Long.BYTES, pairwiseMac(hash, number, i));
        }
    }

    @Override
    public int verify(
        final long origin, final DirectBuffer buffer, final int offset, final int length, final int authenticatorLength)
    {
        final int at = number * Long.BYTES;
        if (authenticatorLength < at + Long.BYTES)
        {
            return TOO_OLD;
        }

        final long expected = pairwiseMac(hash(origin, buffer, offset, length), (int)origin & 0xFF, number);
        return buffer.getLong(offset + length + at) == expected ? VALID : INVALID;
    }

    @Override
    public void hash(final DirectBuffer packet, final int offset, final int length, final MutableDirectBuffer hash)
    {
        final int sender = PacketFlyweight.SENDER_OFFSET;
        final byte type = PacketFlyweight.type(packet, offset);
        final long header = (long)type << Integer.SIZE | packet.getInt(offset + PacketFlyweight.VERSION_OFFSET);
        final boolean hasBatches = PacketFlyweight.hasBatches(type);
        // The packet MAC excludes message batches, so that forgery tests can modify them in transit.
        final int end = hasBatches ? PacketFlyweight.BODY_OFFSET : length;
        hash.putLong(0, hash(header, packet, offset + sender, end - sender));
    }

    @Override
    public long mac(final long nodeId, final DirectBuffer hash)
    {
        final int other = (int)nodeId & 0xFF;
        return pairwiseMac(hash.getLong(0), Math.min(number, other), Math.max(number, other));
    }

    private static long pairwiseMac(final long hash, final int from, final int to)
    {
        return mix(hash + (from << 8 | to) * FACTOR);
    }

    private static long hash(final long origin, final DirectBuffer buffer, final int offset, final int length)
    {
        final int hops = offset + BatchFlyweight.HOPS_OFFSET;
        long hash = origin;
        int at = offset;
        for (; at <= offset + length - Long.BYTES; at += Long.BYTES)
        {
            final long value = buffer.getLong(at);
            hash = mix(hash ^ (at == hops ? value & ~0xFFL : value));
        }
        for (; at < offset + length; at++)
        {
            hash = mix(hash ^ buffer.getByte(at));
        }

        return hash;
    }

    private static long mix(final long value)
    {
        final long mixed = (value ^ value >>> 32) * FACTOR;
        return mixed ^ mixed >>> 29;
    }
}
