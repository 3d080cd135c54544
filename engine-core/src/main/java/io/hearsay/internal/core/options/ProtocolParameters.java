package io.hearsay.internal.core.options;

/** The fixed protocol parameters that several components share. PROTOCOL.md lists their values. */
public final class ProtocolParameters
{
    /**
     * The number of peers to which each relay forwards a publisher's messages while they have a backlog, and to which a
     * node advertises messages that peers may have missed.
     */
    public static final int FANOUT = 4;

    /** The time without an ACK after which pushes to a peer are suspended. It also caps the backoff of retries. */
    public static final long ACK_TIMEOUT_NS = 300_000_000L;

    /** The interval between ACKs to a peer under load. The first ACK after a quiet interval is not delayed. */
    public static final long ACK_DELAY_NS = 500_000L;

    /** The interval between anti-entropy syncs, each with one random peer. It grows while nothing changes. */
    public static final long SYNC_INTERVAL_NS = 200_000_000L;

    /** The time without progress after which missing messages are declared lost. */
    public static final long GAP_TIMEOUT_NS = 10_000_000_000L;

    /** The largest clock difference at which a packet from an unknown sender is accepted. */
    public static final long MAX_CLOCK_SKEW_NS = 60_000_000_000L;

    /** The size of the anti-replay window per sender, in packets. */
    public static final int REPLAY_WINDOW = 16_384;

    /** The number of evicted origins that are remembered for duplicate detection. */
    public static final int ORIGIN_TOMBSTONES = 65_536;

    /** The time for which a new node waits for every seed, before it may conclude that the cluster is new. */
    public static final long SEED_TIMEOUT_NS = 30_000_000_000L;

    /** The time for which a node that is not in a minority expects a failed member to return. */
    public static final long MISSING_TIMEOUT_NS = 60_000_000_000L;

    private ProtocolParameters()
    {
    }
}
