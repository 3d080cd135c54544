package io.hearsay;

import java.util.List;
import java.util.stream.Collectors;

import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.MemberStatus;

/**
 * A node of the cluster, as it describes itself and as this node sees it. Each node judges for itself whether others
 * are there, so two nodes may disagree while the network between them is disturbed.
 * <p>
 * If a publisher's description is unavailable, for example because it crashed right after its start, the name is its
 * {@link #id()}, the other texts are empty and the start time is 0.
 *
 * @param nodeId      id of this life of the node: the origin of its messages.
 * @param name        <code>hearsay.nodeName</code>; the address if that is not set.
 * @param address     host and port at which others reach it.
 * @param version     release of Hearsay that it runs; empty if that is not packaged.
 * @param metadata    whatever it says besides, see {@link GossipEngine#metadata}.
 * @param startedMs   time of its start in milliseconds since the epoch, by its clock.
 * @param state       whether it is there.
 * @param lastSeenMs time of its last packet in milliseconds since the epoch; 0 = never.
 */
public record Member(
    long nodeId,
    String name,
    String address,
    String version,
    String metadata,
    long startedMs,
    State state,
    long lastSeenMs)
{
    /** Whether a node is there. */
    public enum State
    {
        /** It was heard from within a few seconds. */
        ALIVE,

        /** It was not heard from for half of <code>hearsay.peerTimeout</code>, or not yet. It still counts. */
        SUSPECT,

        /** It closed in good order. */
        LEFT,

        /** It was not heard from for <code>hearsay.peerTimeout</code>, or another life took its place. */
        FAILED
    }

    /** What happened to a node. */
    public enum Event
    {
        /** It is there: since now, or since before this client attached. */
        JOINED,

        /** Its metadata or address changed, or its description arrived after it joined. */
        UPDATED,

        /** It closed in good order. */
        LEFT,

        /** It is no longer heard. If it was only out of reach, it joins again. */
        FAILED
    }

    /** Whether it counts as a part of the cluster. */
    public boolean isPresent()
    {
        return state == State.ALIVE || state == State.SUSPECT;
    }

    /**
     * The member that a text means.
     *
     * @param text a name, an address, or an id as 16 hexadecimal digits.
     * @throws IllegalArgumentException that says which ones there are, unless exactly one that is there matches.
     */
    public static Member find(final String text, final List<Member> members)
    {
        final List<Member> present = members.stream().filter(Member::isPresent).toList();
        final List<Member> matches = present.stream().filter(member ->
            text.equals(member.name) || text.equals(member.address) || text.equals(member.id())).toList();
        if (matches.size() != 1)
        {
            throw new IllegalArgumentException((matches.isEmpty() ? "no node is " : "several nodes are ") + text +
                "; there is " + (matches.isEmpty() ? present : matches).stream()
                    .map(member -> member.name + ", " + member.id() + ", at " + member.address)
                    .collect(Collectors.joining("; ")));
        }

        return matches.get(0);
    }

    /** The node id as tools show it: 16 hexadecimal digits. */
    public String id()
    {
        return Amounts.nodeId(nodeId);
    }

    Member withState(final State newState)
    {
        return new Member(nodeId, name, address, version, metadata, startedMs, newState, lastSeenMs);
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
            entry.startedMs(),
            state,
            lastSeenMs);
    }

    static List<Member> listOf(final List<MemberStatus> members)
    {
        return members.stream().map(Member::of).toList();
    }
}
