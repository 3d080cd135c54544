package io.hearsay.internal.core.env;

/**
 * Bounds the work of a duty cycle, whatever the number of clients and members. Each step of the cycle may spend half of
 * what the earlier steps have left, but at least a minimum share, so that no step starves. A step checks
 * {@link #hasRemaining()} before each item, and leaves the rest of its input for the next cycle.
 * <p>
 * Work is counted instead of timed, so it needs no clock readings, and a simulation exhausts the same budgets as a real
 * node. One unit is the cost of sealing or opening one byte of a packet, which is 1 to 3 ns. There is no limit outside
 * a duty cycle.
 */
public final class WorkBudget
{
    /** The cost of passing a datagram to or from the transport, apart from its bytes. */
    public static final int DATAGRAM = 512;

    /** The cost of examining a record in a ring or in the log, or a slot of a table. */
    public static final int RECORD = 16;

    /** The cost of hashing and indexing a table entry, apart from its bytes. */
    public static final int TABLE_ENTRY = 1_024;

    /** The budget of a cycle. The minimum shares and the last item of each step can exceed it. */
    public static final int CYCLE = 192 * 1024;

    private static final int MIN_SHARE = CYCLE / 16;
    private static final int COPIED_BYTES_PER_UNIT = 8;

    private long spent;
    private long stepEnd = Long.MAX_VALUE;

    /** Returns the cost of copying a record of the given length in bytes. */
    public static int copyCost(final int length)
    {
        return RECORD + length / COPIED_BYTES_PER_UNIT;
    }

    public void beginCycle()
    {
        spent = 0;
    }

    public void beginStep()
    {
        stepEnd = spent + Math.max(MIN_SHARE, (CYCLE - spent) / 2);
    }

    /** Begins a step that gets only the minimum share, because a later step is behind with its output. */
    public void beginMinimalStep()
    {
        stepEnd = spent + MIN_SHARE;
    }

    public void endCycle()
    {
        stepEnd = Long.MAX_VALUE;
    }

    /** Returns true if the current step may begin another item. */
    public boolean hasRemaining()
    {
        return spent < stepEnd;
    }

    public void spend(final long units)
    {
        spent += units;
    }

    /** Returns the units that the current or the latest cycle has spent. */
    public long spent()
    {
        return spent;
    }
}
