package io.hearsay.internal.core.config;

import static io.hearsay.internal.core.config.Unit.BYTES;
import static io.hearsay.internal.core.config.Unit.COUNT;
import static io.hearsay.internal.core.config.Unit.TIME;

/**
 * Every numeric option of an engine: key, unit, default, range and explanation. Parsing, validation, {@code --help} and
 * the reference in engine-io/docs come from here.
 */
public enum EngineOption
{
    FANOUT("fanout", COUNT, 3, 1, 64, "random peers that a push goes to"),
    FULL_MESH_MAX_PEERS(
        "fullMeshMaxPeers", COUNT, 63, 0, 64, "with at most this many other nodes, a push goes to all of them"),
    EAGER_HOPS("eagerHops", COUNT, -1, -1, 255,
        "hops made by push before pull takes over; -1 = from the cluster's size, 0 = pull only"),
    MAX_DATAGRAM_LENGTH("maxDatagramLength", BYTES, 0, 0, 8_192,
        "longest datagram; 0 = from the interface's MTU, else at least 1152"),
    ACK_TIMEOUT("ackTimeout", TIME, 300_000_000L, 1_000_000L, 60_000_000_000L,
        "longest wait for the acknowledgements of a push"),
    ACK_DELAY("ackDelay", TIME, 500_000L, 0, 1_000_000L, "how long acknowledgements for one peer may be collected"),
    ACK_WINDOWS("ackWindows", COUNT, 4_096, 16, 1 << 20, "pushes that may wait for acknowledgements at a time"),
    SYNC_INTERVAL("syncInterval", TIME, 200_000_000L, 1_000_000L, 60_000_000_000L,
        "interval of the idle sync with one random peer"),
    PULL_BUDGET("pullBudget", BYTES, 64 * 1024, 8 * 1024, 16 * 1024 * 1024, "estimated bytes asked for at a time"),
    PEER_TIMEOUT("peerTimeout", TIME, 5_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "silence after which a peer counts as gone; after half of it, it is probed until it answers"),
    PROBE_INTERVAL("probeInterval", TIME, 1_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "interval of the probes of an address without a live peer"),
    GAP_TIMEOUT("gapTimeout", TIME, 10_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "time after which a missing message is declared lost at the latest"),
    DELIVERY_TIMEOUT("deliveryTimeout", TIME, 10_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "longest time that an own reliable message is held until enough peers have it"),
    CLIENT_LIVENESS_TIMEOUT("clientLivenessTimeout", TIME, 10_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "time for a client to give a sign of life, and for one that blocks the log to read a quarter of it"),
    CLOSE_TIMEOUT("closeTimeout", TIME, 5_000_000_000L, 0, 3_600_000_000_000L,
        "longest time that a closing engine waits until enough peers have what its clients offered"),
    LOG_LENGTH("logLength", BYTES, 16 * 1024 * 1024, 64 * 1024, 1 << 30, "size of the message log, a power of two"),
    TABLE_LENGTH("tableLength", BYTES, 4 * 1024 * 1024, 64 * 1024, 1 << 30,
        "size of the table, a power of two: half of it is for current values, and a value has at most a 32nd"),
    MAX_ORIGINS("maxOrigins", COUNT, 4_096, 4, 1 << 20,
        "origins known at a time; messages to one node are one of their own at both ends"),
    ORIGIN_LINGER("originLinger", TIME, 60_000_000_000L, 10_000_000L, 86_400_000_000_000L,
        "silence after which an origin of which nothing is retained is forgotten"),
    ORIGIN_TOMBSTONES("originTombstones", COUNT, 65_536, 16, 1 << 24, "forgotten origins that are still recognised"),
    RECEIVE_WINDOW("receiveWindow", COUNT, 1 << 20, 1_024, 1 << 30,
        "how far ahead of the contiguous ones a message of an origin is accepted"),
    JOIN_HISTORY("joinHistory", COUNT, 1 << 18, 0, 1 << 30,
        "messages of each origin that a new node asks for when it joins; 0 = only later ones"),
    MAX_PEERS("maxPeers", COUNT, 65_536, 2, 1 << 24, "addresses known at a time, in discovery or not"),
    RECEIVE_LIMIT("receiveLimit", COUNT, 64, 1, 65_536, "datagrams received in one duty cycle"),
    PUBLISH_LIMIT("publishLimit", COUNT, 1_024, 1, 1 << 20, "messages taken from each client in one duty cycle"),
    MAX_CLIENTS("maxClients", COUNT, 64, 1, 1_024, "clients attached at a time"),
    STATUS_ROWS("statusRows", COUNT, 1_024, 0, 65_536, "peers, and origins, that tools can see one by one"),
    DUTY_CYCLE_THRESHOLD("dutyCycleThreshold", TIME, 10_000_000L, 1_000L, 3_600_000_000_000L,
        "time from one duty cycle to the next above which it counts as slow"),
    MAX_CLOCK_SKEW("maxClockSkew", TIME, 60_000_000_000L, 1_000_000L, 3_600_000_000_000L,
        "largest clock difference at which an unknown sender is accepted"),
    REPLAY_WINDOW("replayWindow", COUNT, 16_384, 64, 1 << 24,
        "packets by which a datagram may be late, per sender; a power of two"),
    MAX_SENDERS("maxSenders", COUNT, 16_384, 16, 1 << 24,
        "senders whose keys and replay windows are kept, in at most an eighth of the heap"),
    CONNECTED_PEERS("connectedPeers", COUNT, 64, 0, 4_096, "most active peers that get a socket of their own"),
    MULTICAST_TTL("multicastTtl", COUNT, 1, 0, 255, "networks that what is sent to the multicast group may cross"),
    MAX_GSO_SEGMENTS("maxGsoSegments", COUNT, 16, 1, 64,
        "datagrams for one peer that leave with one call to the kernel, where it and the JVM's flags allow that; " +
            "1: also each received alone"),
    INJECTED_LOSS_PERCENT("injectedLossPercent", COUNT, 0, 0, 100,
        "percentage of received datagrams that are dropped on purpose, to see how an application copes"),
    SOCKET_BUFFER_LENGTH("socketBufferLength", BYTES, 2 * 1024 * 1024, 16 * 1024, 1 << 30,
        "send and receive buffer asked for per socket"),
    PUBLICATION_RING_LENGTH("publicationRingLength", BYTES, 2 * 1024 * 1024, 64 * 1024, 1 << 30,
        "size of a client's publication ring, a power of two; a message has at most half of it, and 16 MiB"),
    DELIVERY_RING_LENGTH("deliveryRingLength", BYTES, 4 * 1024 * 1024, 64 * 1024, 1 << 30,
        "size of a client's delivery ring, a power of two"),
    JOURNAL_LENGTH("journalLength", BYTES, 8L << 30, 1L << 20, 1L << 50,
        "size above which the journal's oldest segments are removed; two of 64 MiB always stay"),
    JOURNAL_AGE("journalAge", TIME, 0, 0, 8_784L * 3_600_000_000_000L,
        "age above which the journal's oldest segments are removed; 0 = none"),
    JOURNAL_SYNC_INTERVAL("journalSyncInterval", TIME, 1_000_000_000L, 1_000_000L, 3_600_000_000_000L,
        "how often the journal is forced to the disk, with journalSync=interval");

    /** Start of every key. */
    public static final String PREFIX = "hearsay.";

    private final String name;
    private final Unit unit;
    private final long defaultValue;
    private final long min;
    private final long max;
    private final String explanation;

    EngineOption(
        final String name,
        final Unit unit,
        final long defaultValue,
        final long min,
        final long max,
        final String explanation)
    {
        this.name = name;
        this.unit = unit;
        this.defaultValue = defaultValue;
        this.min = min;
        this.max = max;
        this.explanation = explanation;
    }

    /** The system property that sets this option, for example {@code hearsay.fanout}. */
    public String key()
    {
        return PREFIX + name;
    }

    public Unit unit()
    {
        return unit;
    }

    public long defaultValue()
    {
        return defaultValue;
    }

    public long min()
    {
        return min;
    }

    public long max()
    {
        return max;
    }

    public String explanation()
    {
        return explanation;
    }

    /** The allowed range as text, for example {@code 1ms … 1m}. */
    public String range()
    {
        return unit.format(min) + " … " + unit.format(max);
    }
}
