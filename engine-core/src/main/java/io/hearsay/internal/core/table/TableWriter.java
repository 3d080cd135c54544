package io.hearsay.internal.core.table;

import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Assigns versions to this node's table writes and stores them before they are published. */
public final class TableWriter
{
    /** The outcome of a table write, which determines whether the write is published and confirmed. */
    public enum Result
    {
        /** The entry is stored, a later write has already replaced it, or more fragments follow. */
        ACCEPTED,

        /** The entry is stored, but it is so far in the future that a peer with a slower clock may reject it. */
        UNCONFIRMABLE,

        /** The entry is malformed or does not fit. */
        REJECTED
    }

    private final TableStore store;
    private final long clockMarginUs;

    /**
     * Reassembles local writes. Received entries use a separate assembler, so peers cannot cause a local write to be
     * evicted.
     */
    private final MessageAssembler assembler =
        new MessageAssembler(16 * EntryFlyweight.MAX_LENGTH, length -> true, () -> 0, (origin, first, last) -> {});

    /** The fragmented write in progress has a version but is not stored yet. No other write may get that version. */
    private long pendingKeyHash;
    private long pendingVersion;

    public TableWriter(final TableStore store, final long maxClockSkewNs)
    {
        this.store = store;
        clockMarginUs = Math.min(maxClockSkewNs / 1_000, Versions.MAX_AHEAD_US / 2);
    }

    /**
     * Assigns a version and writer ID to a local table message in place, and stores the entry once it is complete.
     *
     * @param at the offset of the message's length field.
     * @param number a message counter that increases like the sequence, but is not reset when the node ID changes.
     */
    public Result write(
        final MutableDirectBuffer buffer, final int at, final long number, final long nodeId, final long nowUs)
    {
        final int length = BatchFlyweight.entryLength(buffer, at);
        final int payload = at + BatchFlyweight.ENTRY_HEADER_LENGTH;
        if (!BatchFlyweight.isFragment(buffer, at))
        {
            return stamp(buffer, payload, length, nodeId, nowUs) ?
                store(buffer, payload, length, nowUs) : Result.REJECTED;
        }

        if (FragmentFlyweight.offsetInMessage(buffer, payload) == 0)
        {
            final int entry = payload + FragmentFlyweight.HEADER_LENGTH;
            if (FragmentFlyweight.messageLength(buffer, payload) > EntryFlyweight.MAX_LENGTH ||
                !stamp(buffer, entry, length - FragmentFlyweight.HEADER_LENGTH, nodeId, nowUs))
            {
                return Result.REJECTED;
            }
            pendingKeyHash = EntryFlyweight.hash(buffer, entry);
            pendingVersion = EntryFlyweight.version(buffer, entry);
        }
        if (!assembler.add(0, number, buffer, payload, length))
        {
            return Result.ACCEPTED;
        }

        pendingVersion = 0;
        final Result result = store(assembler.message(), 0, assembler.length(), nowUs);
        assembler.release();
        return result;
    }

    private boolean stamp(
        final MutableDirectBuffer buffer, final int entry, final int length, final long nodeId, final long nowUs)
    {
        if (!EntryFlyweight.isValid(buffer, entry, length))
        {
            return false;
        }

        long version = Versions.next(store.version(buffer, entry), nowUs);
        if (pendingVersion >= version && pendingKeyHash == EntryFlyweight.hash(buffer, entry))
        {
            version = Math.max(version, Versions.next(pendingVersion, nowUs));
        }
        EntryFlyweight.stamp(buffer, entry, version, nodeId);
        return true;
    }

    private Result store(final DirectBuffer buffer, final int entry, final int length, final long nowUs)
    {
        if (store.merge(buffer, entry, length, nowUs) == MergeResult.REJECTED)
        {
            return Result.REJECTED;
        }

        return Versions.isAcceptable(EntryFlyweight.version(buffer, entry), nowUs - clockMarginUs) ?
            Result.ACCEPTED : Result.UNCONFIRMABLE;
    }
}
