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
    /**
     * The outcome of writing an entry to this node's copy of the replicated table. The outcome determines whether the
     * entry is sent to peers, and whether its delivery can be confirmed to the client.
     */
    public enum Result
    {
        /**
         * The result of a successful table write. It also applies if a newer write has already superseded the entry, or
         * if more fragments of the entry are still to come.
         */
        ACCEPTED,

        /**
         * The outcome of a write that is stored locally but that peers may reject. The write's timestamp may be too far
         * in the future for a peer whose clock is behind.
         */
        UNCONFIRMABLE,

        /** Write result: the entry was rejected because it is malformed or does not fit into the table. */
        REJECTED
    }

    private final TableStore store;
    private final long clockMarginUs;

    /**
     * The assembler for fragmented table entries that this node writes. Entries from peers use a separate assembler, so
     * they cannot exhaust the memory needed for local writes.
     */
    private final MessageAssembler assembler =
        new MessageAssembler(16 * EntryFlyweight.MAX_LENGTH, length -> true, () -> 0, (origin, first, last) -> {});

    /**
     * The key hash and the version of a table entry whose fragments are still being written. The entry is not in the
     * table yet, so its version is remembered here. Without these fields, another write to the same key could be
     * assigned the same version.
     */
    private long pendingKeyHash;
    private long pendingVersion;

    public TableWriter(final TableStore store, final long maxClockSkewNs)
    {
        this.store = store;
        clockMarginUs = Math.min(maxClockSkewNs / 1_000, Versions.MAX_AHEAD_US / 2);
    }

    /**
     * Applies a locally published message to this node's copy of the table. The message contains a table entry or one
     * fragment of an entry. This method fills in the entry's version and this node's ID, and stores the entry once it
     * has all fragments.
     *
     * @param at the offset of the message's length field.
     * @param number the count of messages that this node has broadcast. Unlike a sequence number, this count is not
     *     reset when the node ID changes.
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
