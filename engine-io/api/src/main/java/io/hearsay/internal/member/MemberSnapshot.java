package io.hearsay.internal.member;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.hearsay.Member;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.MemberStatus;

/**
 * Implements {@link Member}. The name and the tags are derived from the entry once, because they are read often.
 *
 * @param lastSeenMs the time of the member's last packet in milliseconds since the epoch, or 0 if it is unknown.
 */
public record MemberSnapshot(
    long nodeId, String name, Map<String, String> tags, MemberEntry entry, State state, long lastSeenMs)
    implements Member
{
    /** Orders the members that share a name. The last member in this order holds the name. */
    public static final Comparator<Member> NAME_PRECEDENCE =
        Comparator.comparing((Member member) -> member.state() == State.ALIVE)
        .thenComparing(Member::startedAt).thenComparingLong(Member::nodeId);

    /** Orders members by their start times. Members whose start time is unknown come last. */
    public static final Comparator<Member> OLDEST_FIRST =
        Comparator.comparing((Member member) -> member.startedAt().equals(Instant.EPOCH))
        .thenComparing(Member::startedAt).thenComparingLong(Member::nodeId);

    public MemberSnapshot
    {
        tags = Collections.unmodifiableMap(new TreeMap<>(tags));
    }

    public static Member of(final long nodeId, final MemberEntry entry, final State state, final long lastSeenMs)
    {
        final String name = entry.name().isEmpty() ? Amounts.nodeId(nodeId) : entry.name();
        return new MemberSnapshot(nodeId, name, entry.tags(), entry, state, lastSeenMs);
    }

    public static Member of(final MemberStatus status)
    {
        final State state = switch (status.state())
        {
            case MemberEntry.STATE_ALIVE -> State.ALIVE;
            case MemberEntry.STATE_LEFT -> State.LEFT;
            case MemberEntry.STATE_FAILED -> State.FAILED;
            default -> State.SUSPECT;
        };
        return of(status.nodeId(), status.entry(), state, status.lastSeenMs());
    }

    public static List<Member> listOf(final List<MemberStatus> members)
    {
        return members.stream().map(MemberSnapshot::of).toList();
    }

    /** Selects the live members, with the oldest first. */
    public static List<Member> present(final List<Member> members)
    {
        return members.stream().filter(Member::isPresent).sorted(OLDEST_FIRST).toList();
    }

    /** Selects the members that have left or failed, with the oldest first. */
    public static List<Member> former(final List<Member> members)
    {
        return members.stream().filter(member -> !member.isPresent()).sorted(OLDEST_FIRST).toList();
    }

    /** Returns a member whose attributes are unavailable. */
    public static Member unknown(final long nodeId, final State state)
    {
        return of(nodeId, MemberEntry.UNKNOWN, state, 0);
    }

    public static Member withState(final Member member, final State state)
    {
        final MemberSnapshot snapshot = (MemberSnapshot)member;
        return of(snapshot.nodeId, snapshot.entry, state, snapshot.lastSeenMs);
    }

    /** Returns true if the name, address or tags differ between two snapshots. */
    public static boolean isUpdate(final Member earlier, final Member later)
    {
        return !later.name().equals(earlier.name()) || !later.address().equals(earlier.address()) ||
            !later.tags().equals(earlier.tags());
    }

    /** Finds a present member by node ID, name, identity or address; see {@link io.hearsay.Hearsay#member}. */
    public static Optional<Member> find(final String text, final List<Member> members)
    {
        // With certificates, addresses do not identify members, because a member can advertise any address.
        return members.stream().filter(Member::isPresent)
            .filter(member -> text.equals(member.name()) || text.equals(Amounts.nodeId(member.nodeId())) ||
                text.equals(member.identity().isEmpty() ? member.address() : member.identity()))
            .max(NAME_PRECEDENCE);
    }

    /** Works like {@link #find}, but throws an exception that lists the candidates if no member matches. */
    public static Member require(final String text, final List<Member> members)
    {
        return find(text, members).orElseThrow(() -> new IllegalArgumentException(
            "No member matches " + text + ". Candidates: " + members.stream().filter(Member::isPresent)
                .map(member -> member.name() + ", " + Amounts.nodeId(member.nodeId()) + ", " +
                (member.identity().isEmpty() ? "at " + member.address() : member.identity()))
                .collect(Collectors.joining("; "))));
    }

    /** Returns true if a member's record shows the state RUNNING. */
    static boolean isRunning(final MemberEntry entry)
    {
        return entry.get(MemberEntry.STATE).equals(NodeState.RUNNING.label());
    }

    @Override
    public boolean isReady()
    {
        return isPresent() && isRunning(entry);
    }

    @Override
    public String identity()
    {
        return entry.get(MemberEntry.IDENTITY);
    }

    @Override
    public String address()
    {
        return entry.get(MemberEntry.ADDRESS);
    }

    @Override
    public String zone()
    {
        return entry.get(MemberEntry.ZONE);
    }

    @Override
    public String version()
    {
        return entry.get(MemberEntry.VERSION);
    }

    @Override
    public Instant startedAt()
    {
        return Instant.ofEpochMilli(entry.startedMs());
    }

    @Override
    public Optional<Instant> lastSeenAt()
    {
        return lastSeenMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(lastSeenMs));
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof MemberSnapshot member && member.nodeId == nodeId;
    }

    @Override
    public int hashCode()
    {
        return Long.hashCode(nodeId);
    }

    @Override
    public String toString()
    {
        return name + " (" + Amounts.nodeId(nodeId) + (address().isEmpty() ? "" : " at " + address()) + ")";
    }
}
