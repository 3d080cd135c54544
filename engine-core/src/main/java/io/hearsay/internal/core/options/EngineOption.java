package io.hearsay.internal.core.options;

import java.util.EnumSet;
import java.util.Set;

import io.hearsay.internal.core.wire.PacketFlyweight;

import static io.hearsay.internal.core.options.Unit.BYTES;
import static io.hearsay.internal.core.options.Unit.COUNT;
import static io.hearsay.internal.core.options.Unit.TIME;

/**
 * Declares the key, unit, default, range and description of every numeric engine option, and whether the option is
 * stable across releases. Parsing, validation, {@code --help} and REFERENCE.md are derived from these declarations.
 */
public enum EngineOption
{
    MAX_DATAGRAM_LENGTH("maxDatagramLength", BYTES, 0, 0, 8_192,
        "Maximum UDP payload length, at least 1152 bytes. Use 0 to derive the length from the interface MTU."),
    PEER_TIMEOUT("peerTimeout", TIME, 5_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "Time without packets after which the failure detector marks a peer as failed. Probing starts after half of " +
        "this time."),
    PROBE_INTERVAL("probeInterval", TIME, 1_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "Interval between probes to an address that has no live peer."),
    DELIVERY_TIMEOUT("deliveryTimeout", TIME, 10_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "Time for which a live member may acknowledge nothing before the receipts that wait for it fail."),
    MIN_MEMBERS("minMembers", COUNT, 0, 0, 65_536,
        "Number of members, including this node, that a receipt needs. A node that has fewer is in a minority. Use 0 " +
        "for half of the members. With 1, a partitioned node acts as the whole cluster."),
    MAX_LAG("maxLag", TIME, 0, 0, 3_600_000_000_000L,
        "Time by which a member may trail the majority before broadcasts and their receipts stop waiting for it. " +
        "That member can then get gaps. Use 0s to slow down for every member that can keep up within " +
        "deliveryTimeout."),
    CLIENT_LIVENESS_TIMEOUT("clientLivenessTimeout", TIME, 10_000_000_000L, 10_000_000L, 3_600_000_000_000L,
        "Time after which a silent client in another process, or one with an open claim, is disconnected."),
    CLOSE_TIMEOUT("closeTimeout", TIME, 5_000_000_000L, 0, 3_600_000_000_000L,
        "Maximum time that a closing engine waits for peers to acknowledge its remaining messages."),
    MAX_BLOCK_TIME("maxBlockTime", TIME, 10_000_000_000L, 0, 8_784L * 3_600_000_000_000L,
        "Maximum time for which the typed API blocks a message, table write or request during back pressure. Use 0s " +
        "to fail instead of blocking."),
    LOG_LENGTH("logLength", BYTES, 16 * 1024 * 1024, 64 * 1024, 1 << 30,
        "Size of the message log in native memory, which buffers messages for delivery and repair. Must be a power " +
        "of two."),
    TABLE_LENGTH("tableLength", BYTES, 64 * 1024 * 1024, 64 * 1024, 1 << 30,
        "Size to which the store of all replicated tables can grow. Must be a power of two. Current entries can use " +
        "half of this size, and one entry can use 1/128."),
    MAX_ORIGINS("maxOrigins", COUNT, 4_096, 4, 1 << 20,
        "Maximum number of tracked origins (publishing nodes). Each point-to-point stream counts as an additional " +
        "origin on both nodes."),
    MAX_PEERS("maxPeers", COUNT, 65_536, 2, 1 << 24,
        "Maximum number of tracked peer addresses, including addresses that discovery did not return."),
    MAX_CLIENTS("maxClients", COUNT, 64, 1, 1_024, "Maximum number of attached clients."),
    STATUS_ROWS("statusRows", COUNT, 1_024, 1, 65_536,
        "Maximum number of peers, of origins and of members for which individual metrics are published."),
    MAX_SENDERS("maxSenders", COUNT, 16_384, 16, 1 << 24,
        "Maximum number of senders whose keys and replay windows are cached. Half are reserved for the addresses " +
        "that discovery lists. The cache is also limited to 1/8 of the heap."),
    MULTICAST_TTL("multicastTtl", COUNT, 1, 0, 255, "IP time to live (hop limit) of multicast datagrams."),
    MAX_GSO_SEGMENTS("maxGsoSegments", COUNT, 16, 1, 64,
        "Maximum number of datagrams per system call when UDP segmentation offload is available. Use 1 to disable " +
        "GSO and GRO."),
    DUTY_CYCLE_THRESHOLD("dutyCycleThreshold", TIME, 10_000_000L, 1_000L, 3_600_000_000_000L,
        "Time between the starts of two duty cycles above which duty-cycles-slow is incremented. It includes JVM " +
        "pauses and other work on the engine's thread."),
    INJECTED_LOSS_PERCENT("injectedLossPercent", COUNT, 0, 0, 100,
        "Percentage of received datagrams that are dropped deliberately, for testing."),
    SOCKET_BUFFER_LENGTH("socketBufferLength", BYTES, 2 * 1024 * 1024, 16 * 1024, 1 << 30,
        "Requested size of each UDP socket's send and receive buffers (SO_SNDBUF and SO_RCVBUF). With TCP, it " +
        "only limits the data in flight to this node."),
    PUBLICATION_RING_LENGTH("publicationRingLength", BYTES, 2 * 1024 * 1024, 64 * 1024, 1 << 30,
        "Default size of the ring buffer from a client to the engine. Must be a power of two. A message is limited " +
        "to half of this size and to 16 MiB."),
    DELIVERY_RING_LENGTH("deliveryRingLength", BYTES, 4 * 1024 * 1024, 64 * 1024, 1 << 30,
        "Default size of the ring buffer from the engine to a client. Must be a power of two."),
    JOURNAL_LENGTH("journalLength", BYTES, 8L << 30, 192L << 20, 1L << 50,
        "Journal size above which the oldest segments are deleted. It includes up to 128 MiB of preallocated space."),
    JOURNAL_AGE("journalAge", TIME, 0, 0, 8_784L * 3_600_000_000_000L,
        "Age after which journal segments are deleted. Use 0s for no age limit.");

    private static final Set<EngineOption> SUPPORTED = EnumSet.of(
        PEER_TIMEOUT, DELIVERY_TIMEOUT, MIN_MEMBERS, MAX_LAG, CLOSE_TIMEOUT, MAX_BLOCK_TIME, LOG_LENGTH, TABLE_LENGTH,
        PUBLICATION_RING_LENGTH, JOURNAL_LENGTH, JOURNAL_AGE);

    /** Prefix of all option keys. */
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

    /** Returns the system property that sets this option, for example {@code hearsay.maxPeers}. */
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

    /** Returns the allowed range as text, for example {@code 1ms to 1m}. */
    public String range()
    {
        return (minEnabled() > min ? "0, or " : "") + unit.format(minEnabled()) + " to " + unit.format(max);
    }

    /** Returns the lowest value other than a 0 that has a special meaning. */
    long minEnabled()
    {
        if (this == MAX_DATAGRAM_LENGTH)
        {
            return PacketFlyweight.BASE_PACKET_LENGTH;
        }
        return this == MAX_LAG ? 50_000_000L : min;
    }

    /** Returns true if this option is stable across releases. All other options are diagnostic and may change. */
    public boolean isSupported()
    {
        return SUPPORTED.contains(this);
    }
}
