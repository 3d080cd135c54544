package io.hearsay;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.MemberStatus;

/**
 * An immutable snapshot of a cluster member. Each node runs an independent failure detector, so nodes may disagree
 * about a member's state during a network fault.
 * <p>
 * If a member's attributes are unavailable, for example because it crashed immediately after starting, the name is its
 * {@link #id()}, the other strings and the tags are empty, and the start time is 0.
 *
 * @param nodeId the ID of this incarnation of the member, which is also the origin of its messages.
 * @param name the member's <code>hearsay.nodeName</code>, or its address if that option is not set.
 * @param address the advertised address as <code>host:port</code>.
 * @param version the member's Hearsay version, or an empty string if it does not run from a packaged jar.
 * @param metadata the application-defined text set with {@link GossipEngine#metadata}.
 * @param tags the key-value pairs set with {@link GossipEngine#tags}. The map is immutable and sorted by key.
 * @param startedMs the start time in milliseconds since the epoch, according to the member's clock.
 * @param state the member's state according to the local node.
 * @param lastSeenMs the time of the last packet from the member in milliseconds since the epoch, or 0 if there was
 *     none.
 */
public record Member(
    long nodeId,
    String name,
    String address,
    String version,
    String metadata,
    Map<String, String> tags,
    long startedMs,
    State state,
    long lastSeenMs)
{
    /** Orders the members that share a name. The last member in this order holds the name. */
    static final Comparator<Member> NAME_PRECEDENCE =
        Comparator.comparing((Member member) -> member.state == State.ALIVE)
        .thenComparingLong(Member::startedMs).thenComparingLong(Member::nodeId);

    /** Creates a snapshot with a copy of the tags. */
    public Member
    {
        tags = Collections.unmodifiableMap(new TreeMap<>(tags));
    }

    /** The state of a member according to the local failure detector. */
    public enum State
    {
        /** The state of a member from which the local node has recently received a packet. */
        ALIVE,

        /**
         * The state of a member from which the local node has received no packet for half of
         * <code>hearsay.peerTimeout</code>, or no packet at all. A suspect member still belongs to the cluster.
         */
        SUSPECT,

        /** The state of a member that has left the cluster gracefully. */
        LEFT,

        /**
         * The state of a member that has been unreachable for <code>hearsay.peerTimeout</code>, or that has been
         * replaced by a restarted instance with a new node ID.
         */
        FAILED
    }

    /** The kind of membership change that is reported to a {@link MemberHandler}. */
    public enum Event
    {
        /**
         * The event reported when a member joins the cluster. A newly attached client also receives this event for each
         * member that is already present.
         */
        JOINED,

        /**
         * The event reported when a member's address, tags or metadata change, or when its attributes arrive after it
         * has joined. The event also follows the departure of another member with the same name.
         */
        UPDATED,

        /** The event reported when a member leaves the cluster gracefully. */
        LEFT,

        /**
         * The event reported when a member becomes unreachable. If the member becomes reachable again, a
         * {@link #JOINED} event follows.
         */
        FAILED
    }

    /**
     * Returns whether this member currently belongs to the cluster.
     *
     * @return true if the state is {@link State#ALIVE} or {@link State#SUSPECT}.
     */
    public boolean isPresent()
    {
        return state == State.ALIVE || state == State.SUSPECT;
    }

    /**
     * Finds a {@linkplain #isPresent() present} member by name, address or node ID.
     * <p>
     * Names need not be unique, because a restarted node joins before its previous process has timed out. If several
     * members match, a responsive member takes precedence over a suspect member, and then the member that started last.
     *
     * @param text a name, an address, or a node ID as 16 hexadecimal digits.
     * @param members the members to search.
     * @return the matching member.
     * @throws IllegalArgumentException if no present member matches. The message lists the present members.
     */
    public static Member find(final String text, final List<Member> members)
    {
        final List<Member> present = members.stream().filter(Member::isPresent).toList();
        return present.stream()
            .filter(member -> text.equals(member.name) || text.equals(member.address) || text.equals(member.id()))
            .max(NAME_PRECEDENCE)
            .orElseThrow(() -> new IllegalArgumentException("No member matches " + text + ". Candidates: " +
                present.stream().map(member -> member.name + ", " + member.id() + ", at " + member.address)
                    .collect(Collectors.joining("; "))));
    }

    /**
     * Formats the node ID in the same way as the command-line tools.
     *
     * @return the node ID as 16 hexadecimal digits.
     */
    public String id()
    {
        return Amounts.nodeId(nodeId);
    }

    Member withState(final State newState)
    {
        return new Member(nodeId, name, address, version, metadata, tags, startedMs, newState, lastSeenMs);
    }

    /** Returns true if the name, address, tags or metadata differ from those in an earlier snapshot. */
    boolean isUpdateOf(final Member earlier)
    {
        return !name.equals(earlier.name) || !address.equals(earlier.address) || !tags.equals(earlier.tags) ||
            !metadata.equals(earlier.metadata);
    }

    static Member of(final MemberStatus status)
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

    static Member of(final long nodeId, final MemberEntry entry, final State state, final long lastSeenMs)
    {
        return new Member(
            nodeId,
            entry.attributes().getOrDefault(MemberEntry.NAME, Amounts.nodeId(nodeId)),
            entry.get(MemberEntry.ADDRESS),
            entry.get(MemberEntry.VERSION),
            entry.text(),
            entry.tags(),
            entry.startedMs(),
            state,
            lastSeenMs);
    }

    static List<Member> listOf(final List<MemberStatus> members)
    {
        return members.stream().map(Member::of).toList();
    }
}
