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
    BYTES_RECEIVED(2, "bytes-received", "bytes", "UDP payload bytes received."),
    PACKETS_SENT(3, "packets-sent", "datagrams", "Datagrams passed to the transport for sending."),
    BYTES_SENT(4, "bytes-sent", "bytes", "UDP payload bytes passed to the transport for sending."),
    SEND_BACK_PRESSURED(5, "send-back-pressured", "datagrams",
        "Datagrams postponed because the socket send buffer was full."),
    SEND_FAILED(6, "send-failed", "datagrams", "Datagrams that the transport failed to send."),
    SEND_WITHHELD(7, "send-withheld", "datagrams",
        "Datagrams not sent to an unverified address because of the anti-amplification limit."),
    SEND_ABANDONED(8, "send-abandoned", "datagrams", "Datagrams dropped because the socket send buffer remained full."),
    SEND_TOO_LONG(9, "send-too-long", "datagrams", "Datagrams sent although a message made them exceed the path MTU."),

    MALFORMED_LENGTH(10, "malformed-length", "datagrams",
        "Datagrams dropped because their length was out of range or did not match their header."),
    MALFORMED_VERSION(11, "malformed-version", "datagrams",
        "Datagrams dropped because of an unknown protocol version."),
    MALFORMED_TYPE(12, "malformed-type", "datagrams", "Datagrams dropped because of an unknown packet type."),
    MALFORMED_BODY(13, "malformed-body", "datagrams", "Authenticated datagrams dropped because of a malformed body."),
    REJECTED_UNKNOWN_KEY(14, "rejected-unknown-key", "datagrams",
        "Datagrams dropped because they use a key that this node does not have."),
    REJECTED_ALGORITHM(15, "rejected-algorithm", "datagrams",
        "Datagrams dropped because they use a cipher suite that this node does not accept."),
    REJECTED_STALE(16, "rejected-stale", "datagrams",
        "Datagrams from unknown senders dropped because their timestamp differed too much from the local clock."),
    REJECTED_REPLAYED(17, "rejected-replayed", "datagrams", "Datagrams dropped as duplicates or replays."),
    REJECTED_TOO_OLD(18, "rejected-too-old", "datagrams",
        "Datagrams dropped because they were older than the replay window."),
    REJECTED_NOT_AUTHENTIC(19, "rejected-not-authentic", "datagrams",
        "Datagrams dropped because their authentication tag or MAC was invalid."),
    REJECTED_SENDERS_FULL(20, "rejected-senders-full", "datagrams",
        "Datagrams from unknown senders dropped because the sender table was full."),
    REJECTED_DERIVATIONS(21, "rejected-derivations", "datagrams",
        "Datagrams from unknown senders dropped by the rate limit on key derivations."),
    REJECTED_FLAGS(26, "rejected-flags", "datagrams",
        "Authenticated datagrams dropped because they have a mandatory flag that this release does not support."),
    REJECTED_CREDENTIALS(27, "rejected-credentials", "messages",
        "Credentials, CRLs and requests for them that were dropped because they were invalid or exceeded a limit."),
    HANDSHAKES_COMPLETED(191, "handshakes-completed", "handshakes", "Handshakes that authenticated a peer."),
    HANDSHAKES_REJECTED(28, "handshakes-rejected", "handshakes",
        "Handshakes rejected because authentication failed or too many arrived concurrently."),
    CERTIFICATE_EXPIRY(GAUGE, 192, "certificate-expiry", "ms",
        "Unix time at which this node's certificate or one of its CAs expires, or 0 without certificates."),
    CERTIFICATE_INVALID(GAUGE, 193, "certificate-invalid", "boolean",
        "1 if this node's certificate or one of its CAs has expired or is revoked, otherwise 0."),
    REFLECTED(22, "reflected", "datagrams", "Datagrams dropped because this node sent them."),
    ID_CONFLICTS(24, "id-conflicts", "datagrams",
        "Datagrams dropped because another node sent them with this node's ID."),
    IDS_RENEWED(25, "ids-renewed", "ids", "Node ID changes caused by an ID conflict or a system clock step."),
    REJECTED_PEERS_FULL(23, "rejected-peers-full", "addresses", "Addresses ignored because the peer table was full."),

    MESSAGES_PUBLISHED(
        30, "messages-published", "messages",
        "Messages published by this node. Counts each fragment and internal member or table record."),
    MESSAGES_POINT_TO_POINT(88, "messages-point-to-point", "messages",
        "Point-to-point messages published by this node. Counts each fragment and internal member or table record."),
    MESSAGES_UNDELIVERABLE(89, "messages-undeliverable", "messages",
        "Point-to-point messages reported as undeliverable because the destination left or did not respond. Each " +
        "fragment counts as a message."),
    MESSAGES_BY_PUSH(
        31, "messages-by-push", "messages",
        "New messages received in pushes. Counts each fragment and internal member or table record."),
    MESSAGES_BY_PULL(
        32, "messages-by-pull", "messages",
        "New messages received in pull responses. Counts each fragment and internal member or table record."),
    DUPLICATES_DROPPED(33, "duplicates-dropped", "messages", "Received messages dropped as duplicates."),
    BELOW_BASE(34, "below-base", "messages",
        "Received messages dropped because they precede the receive window of their origin."),
    REJECTED_LOG_FULL(35, "rejected-log-full", "messages",
        "Received messages rejected because the message log was full of undelivered or unacknowledged messages."),
    REJECTED_BEYOND_WINDOW(36, "rejected-beyond-window", "messages",
        "Received messages rejected because of an implausible sequence number, a wrong destination or too many holes."),
    REJECTED_ORIGINS_FULL(37, "rejected-origins-full", "messages",
        "Received messages rejected because the origin table was full."),
    REJECTED_NOT_STARTED(38, "rejected-not-started", "messages",
        "Received messages rejected because this node had no start position for their stream yet."),
    REJECTED_LOCAL_ORIGIN(39, "rejected-local-origin", "messages",
        "Received messages rejected because they falsely identify this node as their origin."),
    REJECTED_SIGNATURE(124, "rejected-signature", "messages",
        "Relayed or pulled messages rejected because their publisher's signature was missing or invalid."),
    REJECTED_UNVERIFIED(183, "rejected-unverified", "messages",
        "Relayed or pulled messages dropped because no valid credential of their publisher was known, or too many " +
        "were waiting for verification. They are requested again."),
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
    SLOW_CLIENTS_DISCONNECTED(48, "slow-clients-disconnected", "clients",
        "Clients disconnected because they read too slowly and blocked the message log."),
    CLIENTS_CORRUPT(49, "clients-corrupt", "clients", "Clients disconnected because their ring buffers were corrupt."),
    PAYLOAD_COPIES(50, "payload-copies", "messages",
        "Messages received in pushes and pull responses, including duplicates."),
    PUBLICATIONS_REJECTED(51, "publications-rejected", "messages",
        "Client messages rejected because they were malformed, too long or invalid table writes."),

    CLIENT_TIMEOUTS(52, "client-timeouts", "clients",
        "Clients disconnected because their process died or stopped sending heartbeats."),
    CLIENTS_REJECTED(53, "clients-rejected", "clients",
        "Clients rejected because maxClients was reached or their shared-memory file was invalid."),
    PUBLICATIONS_ABANDONED(54, "publications-abandoned", "bytes",
        "Unpublished bytes discarded from the publication rings of clients that died or were disconnected."),
    COMMANDS_REJECTED(55, "commands-rejected", "commands", "Client commands rejected as invalid."),
    MESSAGES_BELOW_MIN_MEMBERS(56, "messages-below-min-members", "messages",
        "Locally published messages whose receipts failed because fewer than minMembers members have them."),
    CLOSE_ABANDONED(57, "close-abandoned", "messages",
        "Locally published messages that were still unconfirmed when the engine closed. Counts each fragment and " +
        "internal member or table record."),

    PUSHES_SENT(60, "pushes-sent", "datagrams", "Push datagrams sent, counting each copy."),
    PUSHES_RELAYED(85, "pushes-relayed", "datagrams",
        "Push datagrams sent on behalf of other publishers, counting each copy."),
    RELAYS_DROPPED(86, "relays-dropped", "datagrams",
        "Relayed pushes that were not sent because this node was overloaded. Their recipients pull the messages."),
    PUSHES_ACKNOWLEDGED(61, "pushes-acknowledged", "pushes", "Pushes acknowledged by a majority of their recipients."),
    PUSHES_WITHOUT_MAJORITY(62, "pushes-without-majority", "pushes",
        "Pushes that completed without a majority of ACKs, which triggers additional syncs."),
    PUSHES_DELAYED(63, "pushes-delayed", "cycles", "Duty cycles in which a push had to wait for a free ACK window."),
    RETRANSMITS(84, "retransmits", "datagrams",
        "Pull responses that carried locally published messages to a member that had missed them."),
    ACKS_SENT(64, "acks-sent", "datagrams", "ACK datagrams sent."),
    ACKS_RECEIVED(65, "acks-received", "datagrams",
        "ACK datagrams processed."),
    ACKS_UNSOLICITED(66, "acks-unsolicited", "records",
        "ACKs ignored because they covered a packet or message that was not sent, or came from an unknown peer."),
    ACKS_MISDIRECTED(67, "acks-misdirected", "datagrams",
        "ACK datagrams ignored because they were addressed to another node ID."),
    ACKS_DROPPED(69, "acks-dropped", "records",
        "Probe ACKs not sent because the socket send buffer was full."),

    SYNCS_SENT(70, "syncs-sent", "datagrams", "Sync datagrams sent, which advertise available messages."),
    TRIGGERED_SYNCS_SENT(71, "triggered-syncs-sent", "datagrams",
        "Sync datagrams sent to advertise recent messages that peers may have missed."),
    PERIODIC_SYNCS_SENT(72, "periodic-syncs-sent", "datagrams", "Periodic anti-entropy sync datagrams sent."),
    SYNCS_RECEIVED(73, "syncs-received", "datagrams", "Sync datagrams received."),
    REQUESTS_SENT(74, "requests-sent", "datagrams", "Pull requests sent."),
    REQUESTS_RECEIVED(75, "requests-received", "datagrams", "Pull requests received."),
    REQUESTS_MISDIRECTED(76, "requests-misdirected", "datagrams",
        "Pull requests ignored because they were addressed to another node ID."),
    REQUESTS_REJECTED(77, "requests-rejected", "datagrams",
        "Pull requests rejected because too many responses were in progress."),
    REQUESTS_EXPIRED(78, "requests-expired", "requests", "Pull requests that timed out."),
    RESPONSES_SENT(79, "responses-sent", "datagrams", "Pull response datagrams sent."),
    RESPONSES_RECEIVED(80, "responses-received", "datagrams", "Pull response datagrams received."),
    SYNC_RECORDS_IGNORED(82, "sync-records-ignored", "records",
        "Sync records ignored because they were invalid, outdated or the origin table was full."),
    PROBES_SENT(83, "probes-sent", "datagrams", "Probe datagrams sent."),

    PEERS_LIVE(GAUGE, 90, "peers-live", "peers", "Peers that the failure detector considers live."),
    PEERS_EVICTED(92, "peers-evicted", "addresses",
        "Peer addresses evicted because discovery removed them, or because they were unlisted and idle."),
    PEERS_MOVED(93, "peers-moved", "peers", "Peer address changes."),

    PEERS_CONTESTED(102, "peers-contested", "packets",
        "Packets from an unknown node ID at the address of a live peer. The address is then probed."),
    ADDRESSES_INVALID(94, "addresses-invalid", "addresses", "Distinct invalid addresses returned by discovery."),
    DISCOVERY_FAILURES(119, "discovery-failures", "events",
        "Failed discovery lookups. The previous result remains in use after a failure."),
    ORIGINS(GAUGE, 95, "origins", "origins", "Origins (publishing nodes) that are currently tracked."),
    ORIGINS_EVICTED(96, "origins-evicted", "origins", "Origins evicted and replaced by a tombstone."),
    TOMBSTONES_EVICTED(97, "tombstones-evicted", "tombstones",
        "Origin tombstones evicted because the originTombstones limit was reached."),
    LOG_USED(GAUGE, 98, "log-used", "bytes",
        "Bytes in the message log, including delivered messages that are retained for repair."),
    CLIENTS(GAUGE, 99, "clients", "clients", "Clients that are currently attached."),
    DELIVERY_PROBLEMS(GAUGE, 180, "delivery-problems", "problems",
        "Problems that currently impair delivery to the application, such as blocked listeners."),
    DELIVERY_GAPS(181, "delivery-gaps", "gaps", "Gaps that the Hearsay API reported to the application."),
    REQUEST_HANDLERS(GAUGE, 182, "request-handlers", "clients", "Attached clients that have a request handler."),
    RTT(GAUGE, 100, "rtt", "ns", "Smoothed average of the peers' recent minimum RTTs."),
    CONGESTION_WINDOW(GAUGE, 101, "congestion-window", "bytes",
        "Smallest congestion window among the paths to live peers."),
    LOG_LENGTH(GAUGE, 103, "log-length", "bytes", "Capacity of the message log."),
    UNACKED_BYTES(GAUGE, 104, "unacked-bytes", "bytes",
        "Locally published bytes that await ACKs. Publishers are back-pressured at half of the log capacity."),
    ACK_WINDOWS_OPEN(GAUGE, 105, "ack-windows-open", "pushes", "Pushes that currently await ACKs."),
    DUTY_CYCLES(106, "duty-cycles", "cycles", "Duty cycles (event loop iterations) of the engine."),
    DUTY_CYCLES_SLOW(107, "duty-cycles-slow", "cycles",
        "Duty cycles that took more than 10 ms, not counting intended sleep."),
    DUTY_CYCLE_MAX(GAUGE, 108, "duty-cycle-max", "ns",
        "Longest duty cycle, not counting intended sleep."),

    TRANSPORT_UNREACHABLE(110, "transport-unreachable", "datagrams",
        "ICMP port unreachable errors reported by the kernel."),
    TRANSPORT_ERRORS(111, "transport-errors", "errors", "Socket errors. The error log has the details."),
    TRANSPORT_LOSS_INJECTED(112, "transport-loss-injected", "datagrams",
        "Datagrams dropped deliberately because hearsay.injectedLossPercent is set."),
    TRANSPORT_CONNECTED(GAUGE, 113, "transport-connected", "channels",
        "UDP sockets that are currently connected to a peer."),
    TRANSPORT_TRUNCATED(114, "transport-truncated", "datagrams", "Datagrams dropped because they exceeded 8192 bytes."),
    TRANSPORT_ADDRESSES_FULL(115, "transport-addresses-full", "datagrams",
        "Datagrams from new addresses dropped because the address table was full."),
    GSO_DATAGRAMS(116, "gso-datagrams", "datagrams", "Datagrams sent with UDP segmentation offload (GSO)."),
    GRO_DATAGRAMS(118, "gro-datagrams", "datagrams", "Datagrams received with UDP receive offload (GRO)."),
    TRANSPORT_UNSENT(117, "transport-unsent", "datagrams",
        "Datagrams that were queued for GSO but rejected by the socket."),

    MEMBERS(GAUGE, 123, "members", "nodes", "Members that have not left or failed, including this node."),
    MEMBER_RECORDS_REJECTED(129, "member-records-rejected", "records",
        "Member records rejected because they were malformed, future-dated or forged, or too many members were known."),
    TABLE_USED(GAUGE, 120, "table-used", "bytes",
        "Bytes used by the values of all replicated tables. The limit for local writes is half of tableLength."),
    TABLE_CAPACITY(GAUGE, 132, "table-capacity", "bytes",
        "Bytes that the values of all replicated tables can use before local writes fail."),
    TABLE_ENTRIES_REJECTED(121, "table-entries-rejected", "entries",
        "Table entries and sync messages rejected because they were malformed or incomplete, or the table was full."),
    TABLE_REPAIRED(122, "table-repaired", "entries", "Missing table entries received through anti-entropy."),
    TABLE_DEGRADED(GAUGE, 130, "table-degraded", "boolean",
        "1 while this node is missing table writes for which it had no space, or table.dat cannot grow."),
    TABLE_ALLOCATED(GAUGE, 131, "table-allocated", "bytes",
        "Memory allocated for replicated tables. It grows on demand up to tableLength."),
    TABLE_WRITERS(GAUGE, 125, "table-writers", "nodes", "Node IDs in the version vector of the replicated tables."),
    TABLE_SYNCS(126, "table-syncs", "sessions", "Anti-entropy sessions in which this node pulled from a peer."),
    TABLE_EXPIRED(127, "table-expired", "entries",
        "Table entries discarded because their TTL had passed or their owner had been absent for a long time."),
    TABLE_FUTURE_DATED(128, "table-future-dated", "entries",
        "Table entries received with a timestamp more than a second ahead of this node's clock."),

    JOURNAL_APPENDED(
        140, "journal-appended", "messages", "Messages appended to the journal. Each fragment counts as a message."),
    JOURNAL_BACK_PRESSURED(141, "journal-back-pressured", "cycles",
        "Duty cycles in which the journal could not accept more messages."),
    JOURNAL_TIMEOUTS(142, "journal-timeouts", "events", "Times that the engine stopped waiting for a blocked journal."),
    JOURNAL_STALLS(153, "journal-stalls", "events",
        "Times that the journal accepted nothing for a second, so that messages were delivered without being stored."),
    JOURNAL_SKIPPED(143, "journal-skipped", "messages",
        "Messages that were not written to the journal because it was blocked for too long."),
    JOURNAL_SYNCED_POSITION(GAUGE, 160, "journal-synced-position", "bytes",
        "Position up to which the journal has been flushed to disk."),
    JOURNAL_LENGTH(GAUGE, 161, "journal-length", "bytes",
        "Total size of the journal segments, including the preallocated segment."),
    JOURNAL_DISK_FULL(GAUGE, 162, "journal-disk-full", "boolean",
        "1 if the next journal segment could not be created, otherwise 0."),
    JOURNAL_DAMAGED(163, "journal-damaged", "records", "Corrupt or truncated journal records and files found."),
    JOURNAL_SYNC_FAILURES(164, "journal-sync-failures", "events", "Failed attempts to flush the journal to disk."),
    JOURNAL_SEGMENTS_REMOVED(165, "journal-segments-removed", "segments",
        "Journal segments deleted by the retention policy."),
    JOURNAL_ORIGINS_EVICTED(166, "journal-origins-evicted", "origins",
        "Idle origins evicted from the journal's full origin index. They are treated as new after a restart."),
    JOURNAL_LAG(GAUGE, 144, "journal-lag", "bytes",
        "Bytes in the message log that have not yet been written to the journal."),
    JOURNAL_POSITION(GAUGE, 145, "journal-position", "bytes",
        "Write position of the journal, counted from its creation."),
    JOURNAL_MESSAGES_SENT(148, "journal-messages-sent", "messages",
        "Messages served to peers from the journal because they were no longer in memory."),
    JOURNAL_READS_REJECTED(149, "journal-reads-rejected", "reads",
        "Journal reads postponed because the journal was busy."),
    JOURNAL_READ_MISSES(150, "journal-read-misses", "messages",
        "Requested messages that were deleted from the journal before they could be read."),
    JOURNAL_BATCHES_INVALID(151, "journal-batches-invalid", "batches",
        "Invalid message batches that were read from the journal and dropped."),
    JOURNAL_READS_EXPIRED(152, "journal-reads-expired", "reads",
        "Journal reads that timed out. The requesting peer retries."),
    OBSERVERS_MISSED(58, "observers-missed", "messages",
        "Messages and gap reports evicted from the log before an observer client, such as tail, read them."),
    JOURNAL_FAILED(GAUGE, 168, "journal-failed", "boolean",
        "1 if the journal thread has failed, otherwise 0. Journaling resumes only after a restart."),
    DIRECTORY_LOST(GAUGE, 190, "directory-lost", "boolean",
        "1 if the engine directory or a file in it was deleted or replaced, which requires a restart, otherwise 0."),
    THREADS_FAILED(109, "threads-failed", "threads",
        "Engine threads terminated by an error. The error log has the details."),

    PEER_LIVE(PEER, GAUGE, 200, "live", "boolean", "1 if the peer is considered live, otherwise 0."),
    PEER_DISCOVERED(PEER, GAUGE, 201, "discovered", "boolean",
        "1 if discovery returned the peer's address, otherwise 0."),
    PEER_ACK_EXPECTED(PEER, GAUGE, 202, "ack-expected", "boolean",
        "1 if messages are pushed to the peer, or 0 while the path is suspended for lack of ACKs."),
    PEER_LAST_SEEN(PEER, GAUGE, 203, "last-seen", "ms", "Unix time of the peer's last packet, or 0 if none."),
    PEER_RTT(PEER, GAUGE, 204, "rtt", "ns",
        "Minimum RTT to the peer in the last 5 to 10 seconds of traffic, or 0 if unknown."),
    PEER_PACKETS_RECEIVED(PEER, TOTAL, 205, "packets-received", "datagrams",
        "Authenticated datagrams received from the peer."),
    PEER_BYTES_RECEIVED(PEER, TOTAL, 206, "bytes-received", "bytes", "Authenticated bytes received from the peer."),
    PEER_PACKETS_SENT(PEER, TOTAL, 207, "packets-sent", "datagrams", "Datagrams sent to the peer since first contact."),
    PEER_BYTES_SENT(PEER, TOTAL, 208, "bytes-sent", "bytes", "Bytes sent to the peer since first contact."),
    PEER_MESSAGES_RECEIVED(PEER, TOTAL, 209, "messages-received", "messages",
        "Messages received from the peer, including duplicates. Counts each fragment and internal member or table " +
        "record."),
    PEER_MESSAGES_NEW(
        PEER, TOTAL, 210, "messages-new", "messages",
        "New messages accepted from the peer. Counts each fragment and internal member or table record."),
    PEER_ACK_TIMEOUTS(PEER, TOTAL, 211, "ack-timeouts", "pushes",
        "Probe timeouts, each of which sent the peer this node's stream status and requested an ACK."),
    PEER_LIMITING_TIME(PEER, TOTAL, 212, "limiting-time", "ns",
        "Time for which publishing waited for the peer. The peer with the fastest increase slows this node down."),
    PEER_LAG(PEER, GAUGE, 220, "lag", "messages",
        "Local broadcasts that the peer has not acknowledged."),
    PEER_RECEIVE_WINDOW(PEER, GAUGE, 221, "receive-window", "bytes",
        "Window for pushes that the peer last advertised."),
    PEER_CONGESTION_WINDOW(PEER, GAUGE, 222, "congestion-window", "bytes",
        "Congestion window of the path to the peer."),
    PEER_PROBES_UNACKED(PEER, GAUGE, 213, "probes-unacked", "probes",
        "Probes sent since the last packet from the peer."),
    PEER_PATH_MTU(PEER, GAUGE, 214, "path-mtu", "bytes",
        "Largest UDP payload known to reach the peer without IP fragmentation."),
    PEER_MULTICAST_REACHABLE(PEER, GAUGE, 215, "multicast-reachable", "boolean",
        "1 if the peer receives this node's multicast datagrams, otherwise 0."),

    ORIGIN_BASE(ORIGIN, GAUGE, 300, "base", "sequence",
        "Sequence number at which this node started tracking the origin. Earlier messages are not requested."),
    ORIGIN_CONTIGUOUS(ORIGIN, GAUGE, 301, "contiguous", "sequence",
        "Sequence number up to which no message from the origin is missing."),
    ORIGIN_HIGHEST(ORIGIN, GAUGE, 302, "highest", "sequence",
        "Highest sequence number that is known to exist."),
    ORIGIN_MISSING(ORIGIN, GAUGE, 303, "missing", "messages",
        "Missing messages from the origin that are being requested."),
    ORIGIN_RETAINED(ORIGIN, GAUGE, 304, "retained", "messages", "Messages from the origin that are in the log."),
    ORIGIN_LOST(ORIGIN, TOTAL, 305, "lost", "messages", "Messages from the origin that were declared lost."),
    ORIGIN_DUPLICATES(ORIGIN, TOTAL, 306, "duplicates", "messages", "Duplicate messages from the origin."),
    ORIGIN_REPAIRING(ORIGIN, GAUGE, 307, "repairing", "boolean",
        "1 while this node requests missing messages of the origin, otherwise 0."),
    ORIGIN_LAST_SEEN(ORIGIN, GAUGE, 308, "last-seen", "ms",
        "Unix time of the last message from the origin."),

    CLIENT_PUBLISHED(
        CLIENT, TOTAL, 400, "published", "messages",
        "Messages published by the client. Counts each fragment and table write."),
    CLIENT_DELIVERED(
        CLIENT, TOTAL, 401, "delivered", "messages",
        "Messages written to the client's delivery ring. Each fragment counts as a message."),
    CLIENT_PUBLICATION_USED(CLIENT, GAUGE, 402, "publication-used", "bytes",
        "Bytes in the client's publication ring that the engine has not read."),
    CLIENT_PUBLICATION_LENGTH(CLIENT, GAUGE, 403, "publication-length", "bytes",
        "Capacity of the client's publication ring."),
    CLIENT_DELIVERY_USED(CLIENT, GAUGE, 404, "delivery-used", "bytes",
        "Bytes in the delivery ring that the client has not polled."),
    CLIENT_DELIVERY_LENGTH(CLIENT, GAUGE, 405, "delivery-length", "bytes", "Capacity of the client's delivery ring."),
    CLIENT_LAG(CLIENT, GAUGE, 406, "lag", "bytes",
        "Bytes in the message log that have not yet been delivered to the client."),
    CLIENT_REJECTED(CLIENT, TOTAL, 407, "rejected", "messages", "Messages from the client rejected as malformed."),
    CLIENT_DROPPED(CLIENT, TOTAL, 408, "dropped", "messages",
        "Best-effort messages from the client dropped because the log was full."),
    CLIENT_PUBLISH_BACK_PRESSURED(CLIENT, TOTAL, 409, "publish-back-pressured", "cycles",
        "Duty cycles in which the client's messages had to wait for log space or ACKs."),
    CLIENT_DELIVERY_BACK_PRESSURED(CLIENT, TOTAL, 410, "delivery-back-pressured", "cycles",
        "Duty cycles in which the client's delivery ring was full."),
    CLIENT_STALLED(CLIENT, GAUGE, 411, "stalled", "ns", "Time for which the client has been blocking the message log."),

    MEMBER_STATE(MEMBER, GAUGE, 500, "state", "enum",
        "State of the member: 1 = alive, 2 = suspect, 3 = left, 4 = failed."),
    MEMBER_LAST_SEEN(MEMBER, GAUGE, 501, "last-seen", "ms", "Unix time of the member's last packet, or 0 if none."),
    MEMBER_UNREACHABLE_MEMBERS(MEMBER, GAUGE, 502, "unreachable-members", "members",
        "Number of other members that this member reports as unreachable.");

    private static final Set<CounterDescriptor> SUPPORTED = EnumSet.of(
        BYTES_RECEIVED, BYTES_SENT, REJECTED_UNKNOWN_KEY, REJECTED_NOT_AUTHENTIC, REJECTED_STALE, MESSAGES_PUBLISHED,
        MESSAGES_DELIVERED, MESSAGES_UNDELIVERABLE, GAPS_DECLARED, DELIVERY_GAPS, DELIVERY_PROBLEMS,
        DELIVERY_TIMEOUTS, PUBLISH_BACK_PRESSURED, PEER_LIMITING_TIME, BEST_EFFORT_DROPPED, SLOW_CLIENTS_DISCONNECTED,
        CERTIFICATE_EXPIRY, DISCOVERY_FAILURES, MEMBERS, LOG_LENGTH, UNACKED_BYTES, TABLE_USED, TABLE_CAPACITY,
        TABLE_DEGRADED, JOURNAL_LENGTH, JOURNAL_DISK_FULL, JOURNAL_FAILED, JOURNAL_SKIPPED, JOURNAL_DAMAGED,
        DIRECTORY_LOST, THREADS_FAILED, PEER_RTT, MEMBER_STATE, MEMBER_UNREACHABLE_MEMBERS, CLIENT_LAG);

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
