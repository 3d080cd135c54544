package io.hearsay.internal.core.table;

import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Assigns a version and a dot to each entry that this node writes, and stores the entry before it is broadcast. */
public final class TableWriter
{
    /** More nodes are unlikely to fill the tables in the same instant, and a smaller share would slow one writer. */
    private static final int MAX_CONCURRENT_WRITERS = 8;

    private final TableReplica replica;
    private final TableHealth health;

    /** Entries from peers use a separate assembler, so they cannot exhaust the memory needed for local writes. */
    private final MessageAssembler assembler = new MessageAssembler(
        16 * EntryFlyweight.MAX_LENGTH, MessageAssembler.Memory.HEAP, () -> 0, (origin, first, last) -> {});

    /**
     * The key hash and the version of an entry whose fragments are still being written. The entry is not in the table
     * yet, so another write to the same key could otherwise be assigned an earlier version.
     */
    private int pendingKeyHash;
    private long pendingVersion;

    /** The net number of bytes that local writes have added: in total, up to a broadcast, and as all peers know. */
    private long growth;
    private long markedGrowth;
    private long markedNumber;
    private long deliveredGrowth;

    public TableWriter(final TableReplica replica, final TableHealth health)
    {
        this.replica = replica;
        this.health = health;
    }

    /**
     * Applies a locally published message, which contains an entry or one fragment of an entry. The entry is stored
     * once all its fragments have been written.
     *
     * @param at the offset of the message's length field.
     * @param number the count of messages that this node has broadcast. Unlike a sequence number, this count is not
     *     reset when the node ID changes.
     * @return false if the entry is malformed or does not fit, in which case the message must not be sent.
     */
    public boolean write(
        final MutableDirectBuffer buffer, final int at, final long number, final long nodeId, final long clientId)
    {
        final int length = BatchFlyweight.entryLength(buffer, at);
        final int payload = at + BatchFlyweight.ENTRY_HEADER_LENGTH;
        if (!BatchFlyweight.isFragment(buffer, at))
        {
            return stamp(buffer, payload, length, nodeId, clientId) && store(clientId, buffer, payload, length);
        }

        if (FragmentFlyweight.offsetInMessage(buffer, payload) == 0)
        {
            final int entry = payload + FragmentFlyweight.HEADER_LENGTH;
            if (FragmentFlyweight.messageLength(buffer, payload) > EntryFlyweight.MAX_LENGTH ||
                !stamp(buffer, entry, length - FragmentFlyweight.HEADER_LENGTH, nodeId, clientId))
            {
                return false;
            }
            pendingKeyHash = EntryFlyweight.keyHash(buffer, entry, 0);
            pendingVersion = EntryFlyweight.version(buffer, entry);
        }
        if (!assembler.add(0, number, buffer, payload, length))
        {
            return true;
        }

        pendingVersion = 0;
        final boolean isStored = store(clientId, assembler.message(), 0, assembler.length());
        assembler.release();
        return isStored;
    }

    /** Schedules the withdrawal of the ephemeral entries of a client that has ended. */
    public void withdraw(final long clientId)
    {
        if (replica.owners().end(clientId))
        {
            replica.lifetimes().reviewAll();
        }
    }

    /**
     * Returns false while this node must wait for its earlier writes to arrive. Each node checks the capacity against
     * its own replica, so the writes in flight of all nodes together must fit into what a replica has beyond that.
     *
     * @param lastNumber the number of this node's latest broadcast.
     * @param deliveredNumber the number up to which the responsive members have the broadcasts.
     */
    public boolean admitsWrite(final long lastNumber, final long deliveredNumber, final int memberCount)
    {
        if (deliveredNumber >= markedNumber)
        {
            deliveredGrowth = deliveredNumber >= lastNumber ? growth : markedGrowth;
            markedGrowth = growth;
            markedNumber = lastNumber;
        }
        final long free = Math.max(0, replica.layout().replicaLimit() - replica.store().valueLength());
        return growth - deliveredGrowth <= free / (2L * Math.min(memberCount, MAX_CONCURRENT_WRITERS));
    }

    private boolean stamp(
        final MutableDirectBuffer buffer, final int entry, final int length, final long nodeId, final long clientId)
    {
        if (!EntryFlyweight.isValid(buffer, entry, length))
        {
            return false;
        }

        final long deadlineNs = EntryFlyweight.pendingDeadlineNs(buffer, entry);
        if (deadlineNs != 0 && EntryFlyweight.hasExpiry(buffer, entry))
        {
            final long remainingUs = (deadlineNs - replica.clock().monotonicNs()) / 1_000 + 1;
            EntryFlyweight.expiry(buffer, entry, Math.max(0, replica.clock().wallUs() + remainingUs));
        }

        final long version = EntryFlyweight.isWithdrawn(buffer, entry) ?
            replica.withdrawalVersion(clientId, buffer, entry, nodeId) : nextVersion(buffer, entry, nodeId);
        EntryFlyweight.stamp(buffer, entry, version, nodeId, replica.nextCounter(nodeId));
        return true;
    }

    private long nextVersion(final DirectBuffer buffer, final int entry, final long nodeId)
    {
        final boolean isEphemeral = EntryFlyweight.isEphemeral(buffer, entry);
        long version = replica.nextVersion(buffer, entry, nodeId);
        if (pendingVersion >= version && pendingKeyHash == EntryFlyweight.keyHash(buffer, entry, 0))
        {
            version = isEphemeral ? EphemeralVersions.after(pendingVersion) : pendingVersion + 1;
        }
        // A client that restores an ephemeral entry supplies the previous version, so that later writes still win.
        final long restored = isEphemeral ? EntryFlyweight.version(buffer, entry) : 0;
        if (restored <= 0 || restored >= version)
        {
            return version;
        }

        // If the value loses against a takeover, this node recognizes and undoes that by the previous version.
        final long stored = replica.version(buffer, entry);
        if (stored > restored && (!replica.isVacant(buffer, entry) || replica.endedVersion(buffer, entry) > restored))
        {
            return restored;
        }

        final long highest = Math.max(restored, stored);
        return EphemeralVersions.ofRewrite(EphemeralVersions.mayBeLatest(restored, highest), highest);
    }

    private boolean store(final long clientId, final DirectBuffer buffer, final int entry, final int length)
    {
        final long before = replica.store().valueLength();
        final MergeResult result = replica.applyLocal(clientId, buffer, entry, length);
        growth += replica.store().valueLength() - before;
        if (result.isRejected())
        {
            health.onLocalWriteRejected(result);
        }
        return !result.isRejected();
    }
}
