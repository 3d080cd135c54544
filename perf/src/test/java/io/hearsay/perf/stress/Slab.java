package io.hearsay.perf.stress;

import java.nio.ByteBuffer;

import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Allocates small off-heap buffers from shared slabs, because a stress test needs about 10,000 buffers and each direct
 * buffer has a costly cleaner. A slab is freed when none of its buffers is reachable. Thread-safe.
 */
public final class Slab
{
    private static final int LENGTH = 1024 * 1024;

    private static ByteBuffer current = ByteBuffer.allocateDirect(0);

    private Slab()
    {
    }

    /** Returns a zeroed buffer of {@code length} bytes that is aligned to a cache line. */
    public static synchronized UnsafeBuffer take(final int length)
    {
        final int aligned = BitUtil.align(length, BitUtil.CACHE_LINE_LENGTH);
        if (current.remaining() < aligned)
        {
            current = ByteBuffer.allocateDirect(Math.max(LENGTH, aligned) + BitUtil.CACHE_LINE_LENGTH)
                .alignedSlice(BitUtil.CACHE_LINE_LENGTH);
        }

        final UnsafeBuffer piece = new UnsafeBuffer(current, current.position(), length);
        current.position(current.position() + aligned);
        return piece;
    }
}
