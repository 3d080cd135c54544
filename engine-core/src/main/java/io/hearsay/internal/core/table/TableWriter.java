package io.hearsay.internal.core.table;

import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Assigns a version to each table entry that this node writes, and stores the entry locally before it is broadcast.
 */
public final class TableWriter
{
    /** The outcome of a table write, which determines whether the write is published and confirmed. */
    public enum Result
    {
        /** The write was accepted. The entry is stored, is already superseded, or awaits its remaining fragments. */
        ACCEPTED,

        /**
         * The entry is stored locally, but its timestamp is so far in the future that a peer whose clock is behind may
         * reject it.
         */
        UNCONFIRMABLE,

        /** The entry is malformed or does not fit into the table. */
        REJECTED
    }

    private final TableStore store;
    private final long clockMarginUs;

    /**
     * Reassembles the fragmented table entries that this node writes. Entries from peers use a separate assembler, so
     * they cannot exhaust the memory needed for local writes.
     */
    private final MessageAssembler assembler =
        new MessageAssembler(16 * EntryFlyweight.MAX_LENGTH, length -> true, () -> 0, (origin, first, last) -> {});

    /**
     * Key hash and version of the fragmented entry that is being written. The table does not contain this entry yet, so
     * these fields prevent another write to the same key from getting the same version.
     */
    private long pendingKeyHash;
    private long pendingVersion;

    public TableWriter(final TableStore store, final long maxClockSkewNs)
    {
        this.store = store;
        clockMarginUs = Math.min(maxClockSkewNs / 1_000, Versions.MAX_AHEAD_US / 2);
    }

    /**
     * Processes a locally published message that contains a table entry or a fragment of an entry. Writes the entry's
     * version and this node's ID into the buffer, and stores the entry once it is complete.
     *
     * @param at the offset of the message's length field.
     * @param number the count of messages that this node has broadcast. Unlike the sequence number, it is not reset
     *     when the node ID changes.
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
