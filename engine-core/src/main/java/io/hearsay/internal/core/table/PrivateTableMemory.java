package io.hearsay.internal.core.table;

import io.hearsay.internal.core.spi.TableMemory;
import org.agrona.concurrent.UnsafeBuffer;

/** Table memory on the heap, for an agent that has no clients in other threads. It moves when it grows. */
public final class PrivateTableMemory implements TableMemory
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);
    private final long hashSeed;

    public PrivateTableMemory(final long hashSeed)
    {
        this.hashSeed = hashSeed;
    }

    @Override
    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    @Override
    public boolean reserve(final int offset, final int length)
    {
        if (offset + length > buffer.capacity())
        {
            final byte[] larger = new byte[Math.max(offset + length, buffer.capacity() + buffer.capacity() / 2)];
            buffer.getBytes(0, larger, 0, buffer.capacity());
            buffer.wrap(larger);
        }
        return true;
    }

    @Override
    public long hashSeed()
    {
        return hashSeed;
    }
}
