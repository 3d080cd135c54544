package io.hearsay.internal.crypto.testing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Places a received datagram between guard bytes in off-heap memory. Reading past the datagram fails a bounds check,
 * and writing outside it changes the guard bytes.
 */
public final class GuardedDatagram
{
    private static final int MAX_LENGTH = 10_000;
    private static final int GUARD_LENGTH = 64;
    private static final byte GUARD = 0x5a;
    private static final byte[] INTACT = new byte[GUARD_LENGTH];

    private final UnsafeBuffer memory = new UnsafeBuffer(ByteBuffer.allocateDirect(MAX_LENGTH + 2 * GUARD_LENGTH));
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final byte[] guard = new byte[GUARD_LENGTH];
    private byte[] received = new byte[0];
    private int offset;

    static
    {
        Arrays.fill(INTACT, GUARD);
    }

    /**
     * Opens a datagram and asserts that the guard bytes and header are unchanged, as is the body of a rejected
     * datagram.
     *
     * @param prefix the datagram's offset in its buffer.
     * @return the result of {@link PacketProtection#open}.
     */
    public int open(
        final PacketProtection protection, final byte[] datagram, final int prefix, final boolean discovered)
    {
        memory.putBytes(0, INTACT);
        memory.putBytes(GUARD_LENGTH, datagram);
        memory.putBytes(GUARD_LENGTH + datagram.length, INTACT);
        view.wrap(memory, GUARD_LENGTH - prefix, prefix + datagram.length);
        received = datagram;
        offset = prefix;
        final int result = protection.open(view, prefix, datagram.length, discovered);

        assertGuards();
        final int opened = PacketFlyweight.BODY_OFFSET + result;
        if (result < 0)
        {
            assertTrue(result >= PacketProtection.MALFORMED, () -> "unknown result " + result);
            assertArrayEquals(
                datagram, bytes(0, datagram.length), () -> "modified although rejected with result " + result);
        }
        else
        {
            assertTrue(opened <= datagram.length, () -> "a body of " + result + " from " + datagram.length + " bytes");
            assertArrayEquals(
                Arrays.copyOf(datagram, PacketFlyweight.BODY_OFFSET),
                bytes(0, PacketFlyweight.BODY_OFFSET),
                "label or header were changed");
        }
        return result;
    }

    /** Returns a copy of a range of the datagram's current contents. */
    public byte[] bytes(final int from, final int length)
    {
        final byte[] bytes = new byte[length];
        view.getBytes(offset + from, bytes);
        return bytes;
    }

    public byte[] body(final int length)
    {
        return bytes(PacketFlyweight.BODY_OFFSET, length);
    }

    private void assertGuards()
    {
        memory.getBytes(0, guard);
        assertArrayEquals(INTACT, guard, "a byte before the datagram was changed");
        memory.getBytes(GUARD_LENGTH + received.length, guard);
        assertArrayEquals(INTACT, guard, "a byte after the datagram was changed");
    }
}
