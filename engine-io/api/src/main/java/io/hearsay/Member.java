package io.hearsay;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * An immutable snapshot of a cluster member. Two snapshots are equal if they have the same {@linkplain #nodeId() node
 * ID}. Each node runs an independent failure detector, so nodes may disagree about a member's state during a fault.
 * <p>
 * If a member's attributes are unavailable, for example because it crashed immediately after starting, its name is its
 * node ID in hexadecimal, the other strings and the tags are empty, and its start time is {@link Instant#EPOCH}.
 */
public interface Member
{
    /** The state of a member according to the local failure detector. */
    public enum State
    {
        /** The state of a member from which the local node has recently received a packet. */
        ALIVE,

        /**
         * The state of a member from which the local node has received no packet for 60% of
         * <code>hearsay.peerTimeout</code>, and that does not respond to probes. A suspect member still belongs to the
         * cluster.
         */
        SUSPECT,

        /** The state of a member that has left the cluster gracefully. */
        LEFT,

        /**
         * The state of a member whose process has ended, that has been unreachable for
         * <code>hearsay.peerTimeout</code>, or that has been replaced by a restarted instance with a new node ID.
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
         * The event reported when a member's address or tags change, or when its attributes arrive after it has
         * joined. The event also follows the departure of another member with the same name.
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
     * Returns the ID of this incarnation of the member. A restarted node has a new ID.
     *
     * @return the node ID, which the command-line tools print as 16 hexadecimal digits.
     */
    long nodeId();

    /**
     * Returns the name of the member, which need not be unique. With certificates, the name ends with the member's
     * {@link #identity()}, so that no member can use the name of another identity.
     *
     * @return the member's <code>hearsay.nodeName</code>, or its address if that option is not set. With certificates,
     *     <code>nodeName@identity</code>, or only the identity if the node name is not set or equal to it.
     */
    String name();

    /**
     * Returns the name that the member's certificate proves. Use it to authorize messages and requests, because the
     * member chooses all of its other attributes itself. Replicas that share a certificate have the same identity.
     *
     * @return a URI, such as a SPIFFE ID, or a DNS name. It is empty if the cluster does not use certificates, or if
     *     this node does not have the member's record.
     */
    String identity();

    /**
     * Returns the address that the member advertises.
     *
     * @return the address as <code>host:port</code>.
     */
    String address();

    /**
     * Returns the availability zone or site of the member.
     *
     * @return the member's <code>hearsay.zone</code>, which is empty by default.
     */
    String zone();

    /**
     * Returns the Hearsay release that the member runs.
     *
     * @return the version, or an empty string in a simulated cluster.
     */
    String version();

    /**
     * Returns the key-value pairs that the member advertises.
     *
     * @return an unmodifiable map that is sorted by key.
     */
    Map<String, String> tags();

    /**
     * Returns the time at which the member started.
     *
     * @return the time according to the member's clock.
     */
    Instant startedAt();

    /**
     * Returns the time at which the local node last received a packet from the member. If the member had already failed
     * when the local node learned of it, this is the time at which another member last regarded it as live.
     *
     * @return the time according to the local clock, or an empty result if it is unknown.
     */
    Optional<Instant> lastSeenAt();

    /**
     * Returns the state of the member.
     *
     * @return the state according to the local node.
     */
    State state();

    /**
     * Returns whether this member currently belongs to the cluster.
     *
     * @return true if the state is {@link State#ALIVE} or {@link State#SUSPECT}.
     */
    default boolean isPresent()
    {
        return state() == State.ALIVE || state() == State.SUSPECT;
    }

    /**
     * Returns whether this member has announced that it is {@linkplain Hearsay.State#RUNNING running}: it has the
     * tables and is healthy. A change causes no event, so take the member from {@link Hearsay#members()}.
     *
     * @return false if the member is syncing, degraded, closing or not {@linkplain #isPresent() present}.
     */
    default boolean isReady()
    {
        return isPresent();
    }
}
