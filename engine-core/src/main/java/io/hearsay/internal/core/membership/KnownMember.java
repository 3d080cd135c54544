package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.MemberRecordFlyweight;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One member's latest record, and this node's observations of that member. */
final class KnownMember
{
    private final long id;
    private final long learnedNs;
    private long version;
    private byte[] description;
    private long digest;
    private MemberEntry entry = MemberEntry.UNKNOWN;
    private String address = "";
    private String serial;
    private int unreachableCount;

    /** The latest time at which any node is known to have considered the member live. */
    private long aliveNs;

    /** The time of the last packet that this node received from the member, or 0. */
    private long lastSeenNs;
    private boolean isPresent;
    private boolean wasPresent;
    private boolean wasNeighbor;
    private boolean hasUnreportedChange;
    private boolean hasLeft;
    private long markedLeftNs;
    private boolean isCurrent;
    private boolean isRecent;
    private int row = CounterTable.NO_ROW;

    KnownMember(final long id, final long nowNs, final long aliveNs)
    {
        this.id = id;
        this.aliveNs = aliveNs;
        learnedNs = nowNs;
    }

    long id()
    {
        return id;
    }

    long learnedNs()
    {
        return learnedNs;
    }

    long version()
    {
        return version;
    }

    byte[] description()
    {
        return description;
    }

    long digest()
    {
        return digest;
    }

    MemberEntry entry()
    {
        return entry;
    }

    String address()
    {
        return address;
    }

    int unreachableCount()
    {
        return unreachableCount;
    }

    void update(final long newVersion, final byte[] newDescription, final long newDigest)
    {
        final MemberEntry newEntry = MemberEntry.read(new UnsafeBuffer(newDescription), 0, newDescription.length);
        hasUnreportedChange |= newEntry.isUpdateOf(entry);
        version = newVersion;
        description = newDescription;
        digest = newDigest;
        entry = newEntry;
        address = newEntry.get(MemberEntry.ADDRESS);
        unreachableCount = newEntry.unreachable().size();
    }

    /** Describes a peer that has not sent a record. The description is only for this node's member list. */
    void describe(final MemberEntry placeholder)
    {
        entry = placeholder;
        address = placeholder.get(MemberEntry.ADDRESS);
    }

    boolean hasRecord()
    {
        return version > 0;
    }

    /** Returns the serial number in the member's row, or null. */
    String serial()
    {
        return serial;
    }

    void serial(final String value)
    {
        serial = value;
    }

    /** Writes the record for a peer, and returns its length. */
    int encode(final MutableDirectBuffer buffer, final int flags, final long nowNs)
    {
        return MemberRecordFlyweight.put(
            buffer, id, version, absenceNs(nowNs), hasLeft ? flags | MemberRecordFlyweight.LEFT : flags, description);
    }

    long aliveNs()
    {
        return aliveNs;
    }

    long absenceNs(final long nowNs)
    {
        return isPresent ? 0 : nowNs - aliveNs;
    }

    void onAlive(final long timeNs)
    {
        aliveNs = Math.max(aliveNs, timeNs);
    }

    long lastSeenNs()
    {
        return lastSeenNs;
    }

    void onSeen(final long timeNs)
    {
        lastSeenNs = timeNs;
    }

    /** Returns true if the last event for clients reported the member as live. */
    boolean isPresent()
    {
        return isPresent;
    }

    boolean wasPresent()
    {
        return wasPresent;
    }

    /** Returns true if this node was monitoring the member when the member last failed. */
    boolean wasNeighbor()
    {
        return wasNeighbor;
    }

    void wasNeighbor(final boolean value)
    {
        wasNeighbor = value;
    }

    boolean hasUnreportedChange()
    {
        return hasUnreportedChange;
    }

    void onReported(final boolean isLive)
    {
        isPresent = isLive;
        wasPresent |= isLive;
        hasUnreportedChange = false;
    }

    boolean hasLeft()
    {
        return hasLeft;
    }

    void markLeft(final long nowNs)
    {
        hasLeft = true;
        markedLeftNs = nowNs;
    }

    /** Withdraws a reported departure if the member was still live long afterwards, and returns true if it did. */
    boolean disproveDeparture(final long marginNs)
    {
        final boolean isDisproved = hasLeft && aliveNs - markedLeftNs > marginNs;
        hasLeft &= !isDisproved;
        return isDisproved;
    }

    /** Returns true if the record counts toward the digests of {@link MemberRegistry}. */
    boolean isCurrent()
    {
        return isCurrent;
    }

    void isCurrent(final boolean value)
    {
        isCurrent = value;
    }

    /** Returns true if {@link MemberAddresses} expects a response at the member's address. */
    boolean isRecent()
    {
        return isRecent;
    }

    void isRecent(final boolean value)
    {
        isRecent = value;
    }

    int row()
    {
        return row;
    }

    void row(final int newRow)
    {
        row = newRow;
    }
}
