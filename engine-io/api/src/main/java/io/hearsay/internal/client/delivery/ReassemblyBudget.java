package io.hearsay.internal.client.delivery;

import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.internal.core.rings.MessageAssembler;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Allocates and limits the native memory that one client uses to reassemble fragmented messages. Each client
 * reassembles a separate copy of a message, so many clients together could exhaust the machine's memory. All clients in
 * a process therefore reserve memory from one shared budget.
 * <p>
 * Only the client's polling thread may use this object.
 */
final class ReassemblyBudget implements MessageAssembler.Memory
{
    /**
     * The number of bytes that each client may always use to reassemble fragmented messages. This amount fits a message
     * of the default maximum length. It does not count toward the memory limit that all clients in the process share.
     */
    static final int GUARANTEED_LENGTH = 5 * 512 * 1024;

    private static final long HEAP_LENGTH = Runtime.getRuntime().maxMemory();

    /**
     * The maximum number of bytes that one client may buffer for reassembling fragments. The limit depends on the heap
     * size, and fits a message of the maximum length if the heap has at least 128 MiB.
     */
    static final int POOL_CAPACITY = (int)Math.min(MessageAssembler.MAX_CAPACITY, HEAP_LENGTH / 6);

    private static final AtomicLong PROCESS_BUDGET = new AtomicLong(HEAP_LENGTH / 3);

    private final AtomicLong available;
    private long reservedLength;

    ReassemblyBudget()
    {
        this(PROCESS_BUDGET);
    }

    ReassemblyBudget(final AtomicLong available)
    {
        this.available = available;
    }

    @Override
    public boolean tryAllocate(final UnsafeBuffer buffer, final int length)
    {
        if (!tryReserve(length))
        {
            return false;
        }

        try
        {
            // A direct ByteBuffer would touch every page now, and could wait for a garbage collection.
            buffer.wrap(UnsafeApi.allocateMemory(length), length);
            return true;
        }
        catch (final OutOfMemoryError ignore)
        {
            release(length);
            return false;
        }
    }

    @Override
    public void free(final UnsafeBuffer buffer)
    {
        UnsafeApi.freeMemory(buffer.addressOffset());
        release(buffer.capacity());
    }

    private boolean tryReserve(final int length)
    {
        final long charge = charge(reservedLength + length) - charge(reservedLength);
        long before;
        do
        {
            before = available.get();
            if (before < charge)
            {
                return false;
            }
        }
        while (!available.compareAndSet(before, before - charge));

        reservedLength += length;
        return true;
    }

    private void release(final int length)
    {
        available.addAndGet(charge(reservedLength) - charge(reservedLength - length));
        reservedLength -= length;
    }

    private static long charge(final long length)
    {
        return Math.max(0, length - GUARANTEED_LENGTH);
    }
}
