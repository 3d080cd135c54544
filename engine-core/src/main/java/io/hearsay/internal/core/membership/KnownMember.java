package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.MemberRecordFlyweight;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds everything that this node knows about one member. The object exists for as long as the member is
 * <em>registered</em>, which means that {@link MemberRegistry} keeps its description, or <em>listed</em>, which means
 * that clients know it. Either can come first, because records and messages travel independently.
 */
final class KnownMember
{
    /** This node's verdict on a member. Only {@link MemberList#transition} changes it. ENGINE.md has the diagram. */
    enum State
    {
        /** The member is known only from other nodes, and this node is trying to make contact. */
        LEARNED,

        /** Clients regard the member as live because its messages have arrived. Its record or contact is missing. */
        PRESUMED,

        /** The member is registered, and the failure detector considers it live. */
        LIVE,

        /** The member is absent, and is not known to have left. */
        FAILED,

        /** The member is absent, and has announced its departure or has had its certificate revoked. */
        LEFT;

        /** Returns true if clients regard a member in this state as live. */
        boolean isPresent()
        {
            return this == PRESUMED || this == LIVE;
        }

        boolean canBecome(final State next)
        {
            return switch (next)
            {
                case LEARNED -> false;
                case PRESUMED -> !isPresent();
                case LIVE, FAILED, LEFT -> next != this;
            };
        }
    }

    private final long id;
    private State state = State.LEARNED;

    /** The time at which the member was registered. */
    private long learnedNs = CycleClock.NEVER;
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

    /** The time at which a departure was reported. The report may be false, so it does not overrule contact. */
    private long markedLeftNs = CycleClock.NEVER;
    /** The time at which the record changed its address, for as long as that change is recent. */
    private long movedNs = CycleClock.NEVER;
    /** The time of the latest change of the state. */
    private long stateNs;
    private boolean wasLive;
    private boolean isCurrent;
    private boolean isRecent;
    private boolean isOnlyRecovered;
    private boolean isCounted;
    private boolean isReachedByOthers;
    private boolean hasEnded;
    private NodeState observedState = NodeState.NONE;

    /** The latest time at which discovery listed the member's address. */
    private long listedNs = Long.MIN_VALUE;
    private int row = CounterTable.NO_ROW;

    /** The latest event for clients, or null if the member is not listed. */
    private MemberChange lastEvent;

    /** The time until which clients wait for the entry that the member's join event is missing. */
    private long entryDeadlineNs;

    /** The log position after that provisional join event. */
    private long joinEnd;

    KnownMember(final long id)
    {
        this.id = id;
    }

    long id()
    {
        return id;
    }

    State state()
    {
        return state;
    }

    void state(final State next)
    {
        assert state.canBecome(next) : "Member " + Long.toHexString(id) + " cannot go from " + state + " to " + next;
        assert next != State.LIVE || isRegistered();
        state = next;
        wasLive |= isLive();
    }

    boolean isLive()
    {
        return state == State.LIVE;
    }

    /** Returns true if the member has been live at any time since it was registered. */
    boolean wasLive()
    {
        return wasLive;
    }

    boolean isRegistered()
    {
        return learnedNs != CycleClock.NEVER;
    }

    void register(final long nowNs, final long lastAliveNs)
    {
        learnedNs = nowNs;
        aliveNs = lastAliveNs;
    }

    /** Discards the record and the observations. The state and the information for clients remain. */
    void unregister()
    {
        assert !isLive() && !isCurrent && row == CounterTable.NO_ROW;
        learnedNs = CycleClock.NEVER;
        version = 0;
        description = null;
        digest = 0;
        entry = MemberEntry.UNKNOWN;
        address = "";
        serial = null;
        unreachableCount = 0;
        lastSeenNs = 0;
        markedLeftNs = CycleClock.NEVER;
        movedNs = CycleClock.NEVER;
        wasLive = false;
        isRecent = false;
        isOnlyRecovered = false;
        listedNs = Long.MIN_VALUE;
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
        version = newVersion;
        description = newDescription;
        digest = newDigest;
        entry = newEntry;
        if (!address.equals(newEntry.get(MemberEntry.ADDRESS)))
        {
            listedNs = Long.MIN_VALUE;
        }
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
        final int allFlags = isMarkedLeft() ? flags | MemberRecordFlyweight.LEFT : flags;
        return MemberRecordFlyweight.put(buffer, id, version, absenceNs(nowNs), allFlags, description);
    }

    /** Returns how long after the latest change of its state the member was still live for another node. */
    long outlivedStateNs()
    {
        return aliveNs - stateNs;
    }

    void stateNs(final long timeNs)
    {
        stateNs = timeNs;
    }

    long aliveNs()
    {
        return aliveNs;
    }

    long absenceNs(final long nowNs)
    {
        return isLive() ? 0 : nowNs - aliveNs;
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

    boolean isListed()
    {
        return lastEvent != null;
    }

    MemberChange lastEvent()
    {
        return lastEvent;
    }

    void lastEvent(final MemberChange value)
    {
        lastEvent = value;
    }

    long entryDeadlineNs()
    {
        return entryDeadlineNs;
    }

    void entryDeadlineNs(final long value)
    {
        entryDeadlineNs = value;
    }

    long joinEnd()
    {
        return joinEnd;
    }

    void joinEnd(final long value)
    {
        joinEnd = value;
    }

    boolean isMarkedLeft()
    {
        return markedLeftNs != CycleClock.NEVER;
    }

    void markLeft(final long nowNs)
    {
        markedLeftNs = nowNs;
    }

    /** Withdraws a reported departure if the member was still live long afterwards, and returns true if it did. */
    boolean disproveDeparture(final long marginNs)
    {
        final boolean isDisproved = isMarkedLeft() && aliveNs - markedLeftNs > marginNs;
        if (isDisproved)
        {
            markedLeftNs = CycleClock.NEVER;
        }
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

    /** Returns true if the address in the record has changed recently. */
    boolean isMoving()
    {
        return movedNs != CycleClock.NEVER;
    }

    long movedNs()
    {
        return movedNs;
    }

    void movedNs(final long value)
    {
        movedNs = value;
    }

    /** Returns true if every record so far came from the member's old messages, which do not show its liveness. */
    boolean isOnlyRecovered()
    {
        return isOnlyRecovered;
    }

    void isOnlyRecovered(final boolean value)
    {
        isOnlyRecovered = value;
    }

    /** Returns true if the member counts toward the size of the cluster; see {@link MissingMembers}. */
    boolean isCounted()
    {
        return isCounted;
    }

    void isCounted(final boolean value)
    {
        isCounted = value;
    }

    /** Returns true while {@link Witnesses} presumes that other members reach this member. */
    boolean isReachedByOthers()
    {
        return isReachedByOthers;
    }

    void isReachedByOthers(final boolean value)
    {
        isReachedByOthers = value;
    }

    /** Returns true if the member's row shows that it has exited or departed. */
    boolean hasEnded()
    {
        return hasEnded;
    }

    void hasEnded(final boolean value)
    {
        hasEnded = value;
    }

    /** Returns the state that the member's row shows if its record has none. */
    NodeState observedState()
    {
        return observedState;
    }

    void observedState(final NodeState value)
    {
        observedState = value;
    }

    long listedNs()
    {
        return listedNs;
    }

    void listedNs(final long timeNs)
    {
        listedNs = timeNs;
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
