package io.hearsay.internal.core.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;

import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * A ring buffer between two guard regions, which reveal out-of-bounds writes even if bounds checks are disabled. Not
 * thread-safe.
 */
public final class GuardedRing
{
    private static final int GUARD_LENGTH = 16 * 1024;
    private static final byte GUARD = 0x5A;
    private static final UnsafeBuffer INTACT = new UnsafeBuffer(new byte[GUARD_LENGTH]);

    static
    {
        INTACT.setMemory(0, GUARD_LENGTH, GUARD);
    }

    private final UnsafeBuffer memory;
    private final UnsafeBuffer buffer;
    private final ManyToOneRingBuffer ring;

    /** Creates an empty ring buffer. The capacity in bytes must be a power of two. */
    public GuardedRing(final int capacity)
    {
        final int length = capacity + RingBufferDescriptor.TRAILER_LENGTH;
        memory = new UnsafeBuffer(ByteBuffer.allocateDirect(length + 2 * GUARD_LENGTH));
        buffer = new UnsafeBuffer(memory, GUARD_LENGTH, length);
        ring = new ManyToOneRingBuffer(buffer);
        reset();
    }

    /** Clears the ring buffer and restores the guard regions. */
    public void reset()
    {
        memory.setMemory(0, memory.capacity(), GUARD);
        memory.setMemory(GUARD_LENGTH, buffer.capacity(), (byte)0);
    }

    public ManyToOneRingBuffer ring()
    {
        return ring;
    }

    /** Returns the memory of the ring buffer, including its trailer but not the guard regions. */
    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Fails if a guard region was overwritten. */
    public void assertIntact()
    {
        assertEquals(INTACT, new UnsafeBuffer(memory, 0, GUARD_LENGTH), "Memory before the ring was overwritten.");
        assertEquals(
            INTACT,
            new UnsafeBuffer(memory, memory.capacity() - GUARD_LENGTH, GUARD_LENGTH),
            "Memory after the ring was overwritten.");
    }
}
