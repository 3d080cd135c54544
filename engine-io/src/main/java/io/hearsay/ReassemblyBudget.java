package io.hearsay;

import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.internal.core.rings.MessageAssembler;

/**
 * One client's share of the heap for reassembly. All clients of a process draw on a common budget, because each of them
 * receives the same fragments. Used by the polling thread, and closed after the last poll.
 */
final class ReassemblyBudget implements AutoCloseable
{
    /**
     * Each client may use this many bytes outside the process-wide reassembly budget, so that it can always receive a
     * message of the default maximum length.
     */
    static final int GUARANTEED_LENGTH = 5 * 512 * 1024;

    private static final long HEAP_LENGTH = Runtime.getRuntime().maxMemory();

    /** Capacity of one client's fragment pool. A heap of 128 MiB is enough for the longest message. */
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

    boolean tryReserve(final int length)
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

    @Override
    public void close()
    {
        available.addAndGet(charge(reservedLength));
        reservedLength = 0;
    }

    private static long charge(final long length)
    {
        return Math.max(0, length - GUARANTEED_LENGTH);
    }
}
