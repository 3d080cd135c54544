package io.hearsay.internal.core.counters;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import static io.hearsay.internal.core.counters.CounterKind.GAUGE;
import static io.hearsay.internal.core.counters.CounterKind.TOTAL;
import static io.hearsay.internal.core.counters.CounterScope.CLIENT;
import static io.hearsay.internal.core.counters.CounterScope.ENGINE;
import static io.hearsay.internal.core.counters.CounterScope.MEMBER;
import static io.hearsay.internal.core.counters.CounterScope.ORIGIN;
import static io.hearsay.internal.core.counters.CounterScope.PEER;

/**
 * Declares the scope, kind, ID, label, unit and description of every counter, and whether the counter is stable across
 * releases. IDs are never changed or reused, because tools from other releases read them from shared memory.
 */
public enum CounterDescriptor
{
    PACKETS_RECEIVED(1, "packets-received", "datagrams", "Datagrams received, including invalid datagrams."),
    BYTES_RECEIVED(2, "bytes-received", "bytes", "Bytes received, without the headers of the transport."),
    PACKETS_SENT(3, "packets-sent", "datagrams", "Datagrams passed to the transport for sending."),
    BYTES_SENT(4, "bytes-sent", "bytes", "Bytes passed to the transport for sending."),
    SEND_FAILED(6, "send-failed", "datagrams",
        "Datagrams dropped because sending failed, the socket send buffer remained full or a relay was overloaded."),
    SEND_WITHHELD(7, "send-withheld", "datagrams",
        "Datagrams not sent to an unverified address because of the anti-amplification limit."),

    REJECTED_MALFORMED(10, "rejected-malformed", "datagrams",
        "Datagrams dropped because they were malformed, or use a protocol version or feature that is not supported."),
    REJECTED_UNKNOWN_KEY(14, "rejected-unknown-key", "datagrams",
        "Datagrams dropped because they use a key that this node does not have, or a cipher suite that it does not " +
        "accept."),
    REJECTED_STALE(16, "rejected-stale", "datagrams",
        "Datagrams from unknown senders dropped because their timestamp differed too much from the local clock."),
    REJECTED_REPLAYED(17, "rejected-replayed", "datagrams", "Datagrams dropped as duplicates or replays."),
    REJECTED_NOT_AUTHENTIC(19, "rejected-not-authentic", "datagrams",
        "Datagrams dropped because their authentication tag was invalid."),
    REJECTED_OVER_LIMIT(20, "rejected-over-limit", "datagrams",
        "Datagrams and addresses dropped because the sender, peer or address table was full, by the rate limit on " +
        "key derivations, or because they were older than the replay window."),
    CONNECTIONS_REJECTED(608, "connections-rejected", "connections",
        "TCP connections closed because their framing was invalid, they sent no packet in time, or they exceeded a " +
        "limit."),
    WATCHED_PEERS(GAUGE, 620, "watched-peers", "peers",
        "Peers whose exit this node would notice immediately, because it has a direct, idle TCP connection to them."),
    HANDSHAKES_REJECTED(28, "handshakes-rejected", "handshakes",
        "Handshakes, credentials and CRLs rejected because they were invalid or exceeded a limit, and packets that " +
        "arrived before this node had compared its CRLs."),
    CERTIFICATE_EXPIRY(GAUGE, 192, "certificate-expiry", "ms",
        "Unix time at which this node's certificate or one of its CAs expires, or 0 without certificates."),
    CERTIFICATE_INVALID(GAUGE, 193, "certificate-invalid", "boolean",
        "1 if this node's certificate or one of its CAs has expired or is revoked, otherwise 0."),
    REJECTED_MISDIRECTED(22, "rejected-misdirected", "datagrams",
        "Datagrams ignored because they were sent with this node's ID, were addressed to another node ID, or " +
        "acknowledged something that this node did not send."),
    IDS_RENEWED(25, "ids-renewed", "ids", "Node ID changes caused by an ID conflict or a system clock step."),

    MESSAGES_PUBLISHED(
        30, "messages-published", "messages",
        "Messages published by this node. Counts each fragment and internal member or table record."),
    MESSAGES_POINT_TO_POINT(88, "messages-point-to-point", "messages",
        "Point-to-point messages published by this node. Counts each fragment and internal member or table record."),
    MESSAGES_UNDELIVERABLE(89, "messages-undeliverable", "messages",
        "Point-to-point messages reported as undeliverable because the destination left or did not respond. Each " +
        "fragment counts as a message."),
    TOPIC_MESSAGES(59, "topic-messages", "messages",
        "Messages that this node has published or received on topics. Under load, this is an estimate."),
    MESSAGES_BY_PUSH(
        31, "messages-by-push", "messages",
        "New messages received in pushes. Counts each fragment and internal member or table record."),
    MESSAGES_BY_PULL(
        32, "messages-by-pull", "messages",
        "New messages received in pull responses. Counts each fragment and internal member or table record."),
    DUPLICATES_DROPPED(33, "duplicates-dropped", "messages",
        "Received messages dropped because they are duplicates or precede the start of their stream at this node."),
    REJECTED_LOG_FULL(35, "rejected-log-full", "messages",
        "Received messages rejected because the message log was full of undelivered or unacknowledged messages."),
    MESSAGES_DISCARDED(255, "messages-discarded", "messages",
        "Out-of-order messages discarded before delivery. They are pulled again or reported as a gap."),
    MESSAGES_REJECTED(36, "messages-rejected", "messages",
        "Received messages rejected because their origin, destination or sequence number was implausible, or their " +
        "stream could not be tracked or verified yet. Genuine messages are requested again."),
    REJECTED_SIGNATURE(124, "rejected-signature", "messages",
        "Relayed or pulled messages rejected because their publisher's signature was missing or invalid."),
    UNAUTHORIZED(194, "unauthorized", "violations",
        "Messages, table writes and endpoints of other members that were ignored because of the authorization rules."),
    AUTHORIZATION_VERSION(GAUGE, 195, "authorization-version", "versions",
        "Number of times that the authorization rules have been loaded, or 0 without rules."),
    MESSAGES_DELIVERED(40, "messages-delivered", "messages",
        "Messages delivered to local clients, counted once per client. Each fragment counts as a message."),
    DELIVERY_BACK_PRESSURED(41, "delivery-back-pressured", "attempts",
        "Delivery attempts postponed because a client's delivery ring was full."),
    GAPS_DECLARED(
        42, "gaps-declared", "messages",
        "Messages declared lost because no peer supplied them or a restart interrupted them. Counts each fragment " +
        "and internal member or table record."),
    BEST_EFFORT_DROPPED(44, "best-effort-dropped", "messages",
        "Best-effort messages dropped because the message log was full."),
    PUBLISH_BACK_PRESSURED(45, "publish-back-pressured", "cycles",
        "Duty cycles in which local publishers had to wait for log space or ACKs."),
    DELIVERY_TIMEOUTS(46, "delivery-timeouts", "messages",
        "Locally published messages that were not confirmed, because deliveryTimeout passed, a member skipped " +
        "them or no member was reachable. Counts each fragment and internal member or table record."),
    MESSAGES_CONFIRMED(47, "messages-confirmed", "messages",
        "Locally published reliable messages that the required peers have acknowledged. Counts each fragment and " +
        "internal member or table record."),
    CLIENT_STALLS(48, "client-stalls", "stalls",
        "Times that a client blocked the message log for 5 s, and then had to skip messages."),
    LIMIT_CAUSE(GAUGE, 600, "limit-cause", "enum",
        "What has been limiting this node's publishing for several seconds: 0 = nothing, 1 = a listener, 2 = another " +
        "reader, 3 = a link, 4 = a CPU, 5 = a silent member."),
    LIMIT_MEMBER(GAUGE, 601, "limit-member", "id", "Node ID of the member that limits this node's publishing."),
    LIMIT_TOPIC(GAUGE, 602, "limit-topic", "id", "Number of the busiest topic while publishing is limited."),
    LAGGING(GAUGE, 605, "lagging", "boolean",
        "1 while a publisher does not wait for this node, because the node trails too far, otherwise 0."),
    LAGGING_MEMBERS(GAUGE, 606, "lagging-members", "members",
        "Members for which this node does not wait, because they trail too far."),
    // The ID 607 is reserved.
    RECEIPT_FAILURE_CAUSE(GAUGE, 603, "receipt-failure-cause", "enum",
        "Cause of the latest failed receipt: 1 = no member, 2 = timeout, 3 = loss, 4 = table write refused, " +
        "5 = rejected locally, 6 = node ID changed."),
    RECEIPT_FAILURE_MEMBER(GAUGE, 604, "receipt-failure-member", "id",
        "Node ID of the member that caused the latest failed receipt, or 0."),
    PAYLOAD_COPIES(50, "payload-copies", "messages",
        "Messages received in pushes and pull responses, including duplicates."),
    PUBLICATIONS_REJECTED(51, "publications-rejected", "messages",
        "Client messages rejected because they were malformed, too long or invalid table writes."),

    CLIENT_TIMEOUTS(52, "client-timeouts", "clients",
        "Clients disconnected because their process died or stopped sending heartbeats."),
    CLIENTS_REJECTED(53, "clients-rejected", "clients",
        "Clients rejected because maxClients was reached, or their command, file or ring buffer was invalid."),
    PUBLICATIONS_ABANDONED(54, "publications-abandoned", "bytes",
        "Unpublished bytes discarded from the publication rings of clients that died or were disconnected."),
    CLOSE_ABANDONED(57, "close-abandoned", "messages",
        "Locally published messages that were still unconfirmed when the engine closed. Counts each fragment and " +
        "internal member or table record."),

    PUSHES_SENT(60, "pushes-sent", "datagrams",
        "Push datagrams sent for this node or relayed for other publishers, counting each copy."),
    PUSHES_WITHOUT_MAJORITY(62, "pushes-without-majority", "pushes",
        "Pushes that completed without a majority of ACKs, which triggers additional syncs."),

    TRIGGERED_SYNCS_SENT(71, "triggered-syncs-sent", "datagrams",
        "Sync datagrams sent to advertise recent messages that peers may have missed."),
    PERIODIC_SYNCS_SENT(72, "periodic-syncs-sent", "datagrams", "Periodic anti-entropy sync datagrams sent."),
    REQUESTS_REJECTED(77, "requests-rejected", "requests",
        "Pull requests that were not served because too many were in progress or a journal read timed out."),
    SYNC_RECORDS_IGNORED(82, "sync-records-ignored", "records",
        "Sync records ignored because they were invalid, outdated or the origin table was full."),

    PEERS_LIVE(GAUGE, 90, "peers-live", "peers", "Peers that the failure detector considers live."),
    PEERS_EVICTED(92, "peers-evicted", "addresses",
        "Peer addresses evicted because discovery removed them, or because they were unlisted and idle."),
    PEERS_MOVED(93, "peers-moved", "peers", "Peer address changes."),

    PEERS_CONTESTED(102, "peers-contested", "packets",
        "Packets from an unknown node ID at the address of a live peer. The address is then probed."),
    DISCOVERY_FAILURES(119, "discovery-failures", "events",
        "Failed discovery lookups. The previous result remains in use after a failure."),
    ORIGINS(GAUGE, 95, "origins", "origins", "Origins (publishing nodes) that are currently tracked."),
    ORIGINS_EVICTED(96, "origins-evicted", "origins", "Origins evicted and replaced by a tombstone."),
    LOG_USED(GAUGE, 98, "log-used", "bytes",
        "Bytes in the message log, including delivered messages that are retained for repair."),
    CLIENTS(GAUGE, 99, "clients", "clients", "Clients that are currently attached."),
    DELIVERY_PROBLEMS(GAUGE, 180, "delivery-problems", "problems",
        "Problems that currently impair delivery to the application, such as blocked listeners."),
    DELIVERY_GAPS(181, "delivery-gaps", "gaps", "Gaps that the Hearsay API reported to the application."),
    LOG_LENGTH(GAUGE, 103, "log-length", "bytes", "Capacity of the message log."),
    UNACKED_BYTES(GAUGE, 104, "unacked-bytes", "bytes",
        "Locally published bytes that await ACKs. Publishers are back-pressured at half of the log capacity."),
    DUTY_CYCLES(106, "duty-cycles", "cycles", "Duty cycles (event loop iterations) of the engine."),
    DUTY_CYCLE_MAX(GAUGE, 108, "duty-cycle-max", "ns",
        "Longest duty cycle, not counting intended sleep."),
    DUTY_CYCLES_SLOW(178, "duty-cycles-slow", "cycles",
        "Duty cycles that took longer than dutyCycleThreshold, not counting intended sleep."),

    TRANSPORT_LOSS_INJECTED(112, "transport-loss-injected", "datagrams",
        "Datagrams dropped deliberately because hearsay.injectedLossPercent is set."),
    OFFLOADED_DATAGRAMS(116, "offloaded-datagrams", "datagrams",
        "Datagrams sent with UDP segmentation offload (GSO) or received with UDP receive offload (GRO)."),

    MEMBERS(GAUGE, 123, "members", "nodes", "Members that have not left or failed, including this node."),
    TABLE_USED(GAUGE, 120, "table-used", "bytes",
        "Bytes used by the values of all replicated tables. The limit for local writes is half of tableLength."),
    TABLE_CAPACITY(GAUGE, 132, "table-capacity", "bytes",
        "Bytes that the values of all replicated tables can use before local writes fail."),
    RECORDS_REJECTED(121, "records-rejected", "records",
        "Table entries, member records and journal records rejected because they were invalid or there was no space."),
    TABLE_DEGRADED(GAUGE, 130, "table-degraded", "boolean",
        "1 while this node is missing table writes for which it had no space, or table.dat cannot grow."),
    TABLE_SYNCS(126, "table-syncs", "sessions", "Anti-entropy sessions in which this node pulled from a peer."),
    TABLE_SYNC_DELETIONS(133, "table-sync-deletions", "keys",
        "Table keys deleted in anti-entropy sessions, because the peer reported them as removed."),
    TABLE_WRITERS(GAUGE, 134, "table-writers", "writers",
        "Node IDs that the tables remember as writers. Writes of new nodes fail if all 32768 have values."),
    TABLE_FUTURE_DATED(128, "table-future-dated", "entries",
        "Table entries received with a timestamp more than a second ahead of this node's clock."),

    JOURNAL_APPENDED(
        140, "journal-appended", "messages", "Messages appended to the journal. Each fragment counts as a message."),
    JOURNAL_LAG(GAUGE, 144, "journal-lag", "bytes",
        "Bytes in the message log that have not yet been written to the journal."),
    JOURNAL_SKIPPED(143, "journal-skipped", "messages",
        "Messages that were not written to the journal because it was blocked for too long."),
    JOURNAL_SYNCED_POSITION(GAUGE, 160, "journal-synced-position", "bytes",
        "Position up to which the journal has been flushed to disk."),
    JOURNAL_LENGTH(GAUGE, 161, "journal-length", "bytes",
        "Total size of the journal segments."),
    JOURNAL_WRITE_FAILING(GAUGE, 162, "journal-write-failing", "boolean",
        "1 if the latest write to the journal has failed, otherwise 0."),
    JOURNAL_DISK_HUNG(GAUGE, 164, "journal-disk-hung", "boolean",
        "1 if the journal has been waiting for its disk for 3 s, otherwise 0."),
    CATCHING_UP(GAUGE, 165, "catching-up", "boolean",
        "1 while the node is fetching messages that it missed during a restart, an outage or a lag, otherwise 0."),
    NODE_STATE(GAUGE, 251, "node-state", "code",
        "State of the node that owns the engine: 1 syncing, 2 running, 3 degraded, 4 closed, 5 failed, or 0 for none."),
    SYNCED(GAUGE, 254, "synced", "boolean", "1 once the engine has finished its initial sync, otherwise 0."),
    SILENT_SEEDS(GAUGE, 252, "silent-seeds", "addresses",
        "Addresses that discovery has listed for 30 s without a member. Until the node's first contact with a " +
        "member, they count immediately, and a discovery source that has no result counts as one."),
    EXCLUSION_CAUSE(GAUGE, 253, "exclusion-cause", "code",
        "Why the node is excluded from its cluster: 1 key mismatch, 2 clock skew, 3 clock step, 4 key file, or 0."),
    JOURNAL_DAMAGED(163, "journal-damaged", "records", "Corrupt or truncated journal records and files found."),
    JOURNAL_POSITION(GAUGE, 145, "journal-position", "bytes",
        "Write position of the journal, counted from its creation."),
    MESSAGES_SKIPPED(58, "messages-skipped", "messages",
        "Messages and gap reports evicted from the log before a slow client read them."),
    DIRECTORY_LOST(GAUGE, 190, "directory-lost", "boolean",
        "1 if other processes cannot attach, because the engine directory was deleted or is unusable, otherwise 0."),
    KEY_FILE_REFUSED(GAUGE, 250, "key-file-refused", "boolean",
        "1 while the key or passphrase files are unreadable or their latest contents were refused, otherwise 0."),
    THREADS_FAILED(109, "threads-failed", "threads",
        "Engine threads terminated by an error. The error log has the details."),

    PEER_LIVE(PEER, GAUGE, 200, "live", "boolean", "1 if the peer is considered live, otherwise 0."),
    PEER_RTT(PEER, GAUGE, 204, "rtt", "ns",
        "Minimum RTT to the peer in the last 5 to 10 seconds of traffic, or 0 if unknown."),
    PEER_LIMITING_TIME(PEER, TOTAL, 212, "limiting-time", "ns",
        "Time for which publishing waited for the peer. The peer with the fastest increase slows this node down."),
    PEER_LAG(PEER, GAUGE, 220, "lag", "messages",
        "Local broadcasts that the peer has not acknowledged."),
    PEER_LAGGING(PEER, GAUGE, 223, "lagging", "boolean",
        "1 while this node does not wait for the peer, because the peer trails too far, otherwise 0."),
    PEER_RECEIVE_WINDOW(PEER, GAUGE, 221, "receive-window", "bytes",
        "Window for pushes that the peer last advertised."),
    PEER_CONGESTION_WINDOW(PEER, GAUGE, 222, "congestion-window", "bytes",
        "Congestion window of the path to the peer."),
    PEER_PATH_MTU(PEER, GAUGE, 214, "path-mtu", "bytes",
        "Largest UDP payload known to reach the peer without IP fragmentation."),
    PEER_MULTICAST_REACHABLE(PEER, GAUGE, 215, "multicast-reachable", "boolean",
        "1 if the peer receives this node's multicast datagrams, otherwise 0."),
    PEER_SILENT_SEED(PEER, GAUGE, 224, "silent-seed", "boolean",
        "1 if discovery has listed the address for 30 s without a member, otherwise 0."),

    ORIGIN_CONTIGUOUS(ORIGIN, GAUGE, 301, "contiguous", "sequence",
        "Sequence number up to which no message from the origin is missing."),
    ORIGIN_MISSING(ORIGIN, GAUGE, 303, "missing", "messages",
        "Missing messages from the origin that are being requested."),
    ORIGIN_LOST(ORIGIN, TOTAL, 305, "lost", "messages", "Messages from the origin that were declared lost."),

    CLIENT_DELIVERED(
        CLIENT, TOTAL, 401, "delivered", "messages",
        "Messages written to the client's delivery ring. Each fragment counts as a message."),
    CLIENT_LAG(CLIENT, GAUGE, 406, "lag", "bytes",
        "Bytes in the message log that have not yet been delivered to the client."),
    CLIENT_STALLED(CLIENT, GAUGE, 411, "stalled", "ns", "Time for which the client has been blocking the message log."),

    MEMBER_STATE(MEMBER, GAUGE, 500, "state", "enum",
        "State of the member: 1 = alive, 2 = suspect, 3 = left, 4 = failed."),
    MEMBER_LAST_SEEN(MEMBER, GAUGE, 501, "last-seen", "ms", "Unix time of the member's last packet, or 0 if none."),
    MEMBER_UNREACHABLE_MEMBERS(MEMBER, GAUGE, 502, "unreachable-members", "members",
        "Number of other members that this member reports as unreachable.");

    private static final Set<CounterDescriptor> SUPPORTED = EnumSet.of(
        BYTES_RECEIVED, BYTES_SENT, REJECTED_UNKNOWN_KEY, REJECTED_NOT_AUTHENTIC, REJECTED_STALE, MESSAGES_PUBLISHED,
        MESSAGES_DELIVERED, MESSAGES_UNDELIVERABLE, GAPS_DECLARED, DELIVERY_GAPS, DELIVERY_PROBLEMS,
        DELIVERY_TIMEOUTS, PEER_LIMITING_TIME, BEST_EFFORT_DROPPED, CLIENT_STALLS,
        CERTIFICATE_EXPIRY, DISCOVERY_FAILURES, MEMBERS, LOG_LENGTH, UNACKED_BYTES, TABLE_USED, TABLE_CAPACITY,
        TABLE_DEGRADED, JOURNAL_LENGTH, JOURNAL_WRITE_FAILING, JOURNAL_SKIPPED, JOURNAL_DAMAGED,
        DIRECTORY_LOST, THREADS_FAILED, PEER_RTT, MEMBER_STATE, MEMBER_UNREACHABLE_MEMBERS, CLIENT_LAG, SILENT_SEEDS,
        PEER_LAGGING, WATCHED_PEERS);

    private final CounterScope scope;
    private final CounterKind kind;
    private final int id;
    private final String label;
    private final String unit;
    private final String explanation;

    CounterDescriptor(final int id, final String label, final String unit, final String explanation)
    {
        this(ENGINE, TOTAL, id, label, unit, explanation);
    }

    CounterDescriptor(
        final CounterKind kind, final int id, final String label, final String unit, final String explanation)
    {
        this(ENGINE, kind, id, label, unit, explanation);
    }

    CounterDescriptor(
        final CounterScope scope,
        final CounterKind kind,
        final int id,
        final String label,
        final String unit,
        final String explanation)
    {
        this.scope = scope;
        this.kind = kind;
        this.id = id;
        this.label = label;
        this.unit = unit;
        this.explanation = explanation;
    }

    /** Returns the counters for one kind of entity, such as a peer or a client, in declaration order. */
    public static List<CounterDescriptor> of(final CounterScope scope)
    {
        return Arrays.stream(values()).filter(descriptor -> descriptor.scope == scope).toList();
    }

    public CounterScope scope()
    {
        return scope;
    }

    public CounterKind kind()
    {
        return kind;
    }

    public int id()
    {
        return id;
    }

    public String label()
    {
        return label;
    }

    public String unit()
    {
        return unit;
    }

    /**
     * Returns the description that appears in the reference documentation, the CLI output and the Prometheus help text.
     */
    public String explanation()
    {
        return explanation;
    }

    /** Returns true if this counter is stable across releases. All other counters are diagnostic and may change. */
    public boolean isSupported()
    {
        return SUPPORTED.contains(this);
    }
}
