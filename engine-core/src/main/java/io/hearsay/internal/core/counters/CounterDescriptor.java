package io.hearsay.internal.core.counters;

import static io.hearsay.internal.core.counters.CounterKind.GAUGE;
import static io.hearsay.internal.core.counters.CounterKind.TOTAL;
import static io.hearsay.internal.core.counters.CounterScope.CLIENT;
import static io.hearsay.internal.core.counters.CounterScope.ENGINE;
import static io.hearsay.internal.core.counters.CounterScope.MEMBER;
import static io.hearsay.internal.core.counters.CounterScope.ORIGIN;
import static io.hearsay.internal.core.counters.CounterScope.PEER;

import java.util.Arrays;
import java.util.List;

/**
 * Every counter: scope, kind, id, label, unit and explanation. Ids never change and are never reused, since tools of
 * other versions read them.
 */
public enum CounterDescriptor
{
    PACKETS_RECEIVED(1, "packets-received", "datagrams", "received, good or bad"),
    BYTES_RECEIVED(2, "bytes-received", "bytes", "in datagrams received"),
    PACKETS_SENT(3, "packets-sent", "datagrams", "handed to the transport"),
    BYTES_SENT(4, "bytes-sent", "bytes", "in datagrams handed to the transport"),
    SEND_BACK_PRESSURED(5, "send-back-pressured", "datagrams", "found the send buffer full and were tried again later"),
    SEND_FAILED(6, "send-failed", "datagrams", "could not be sent"),
    SEND_WITHHELD(7, "send-withheld", "datagrams", "not sent to an unverified address beyond the bytes that it sent"),
    SEND_ABANDONED(8, "send-abandoned", "datagrams", "given up because the send buffer stayed full"),
    SEND_TOO_LONG(9, "send-too-long", "datagrams",
        "sent with a message that is longer than the path to the peer carries"),

    MALFORMED_LENGTH(10, "malformed-length", "datagrams",
        "dropped: too short, too long, or of another size than the label says"),
    MALFORMED_VERSION(11, "malformed-version", "datagrams", "dropped: of an unknown version"),
    MALFORMED_TYPE(12, "malformed-type", "datagrams", "dropped: of an unknown type"),
    MALFORMED_BODY(13, "malformed-body", "datagrams", "dropped: authentic, but the body violates the format"),
    REJECTED_UNKNOWN_KEY(14, "rejected-unknown-key", "datagrams", "dropped: name a key that this node does not have"),
    REJECTED_ALGORITHM(15, "rejected-algorithm", "datagrams",
        "dropped: in an algorithm that this node does not accept"),
    REJECTED_STALE(16, "rejected-stale", "datagrams",
        "dropped: from an unknown sender whose clock differs too much"),
    REJECTED_REPLAYED(17, "rejected-replayed", "datagrams", "dropped: accepted before"),
    REJECTED_TOO_OLD(18, "rejected-too-old", "datagrams", "dropped: behind the replay window"),
    REJECTED_NOT_AUTHENTIC(19, "rejected-not-authentic", "datagrams", "dropped: tag or code does not verify"),
    REJECTED_SENDERS_FULL(20, "rejected-senders-full", "datagrams",
        "dropped: from an unknown sender while the table of senders is full"),
    REJECTED_DERIVATIONS(21, "rejected-derivations", "datagrams",
        "dropped: from an unknown sender, beyond the cycle's key derivations"),
    REJECTED_FLAGS(26, "rejected-flags", "datagrams",
        "dropped: authentic, but a newer release set a flag that must not be ignored"),
    REJECTED_NOT_ADMITTED(27, "rejected-not-admitted", "datagrams",
        "dropped: from a node that the trust list does not admit"),
    HANDSHAKES_REJECTED(28, "handshakes-rejected", "handshakes", "with other nodes: forged, or too many at a time"),
    REFLECTED(22, "reflected", "datagrams", "dropped: sent by this node itself"),
    ID_CONFLICTS(24, "id-conflicts", "datagrams", "dropped: another node sent them under this node's id"),
    IDS_RENEWED(25, "ids-renewed", "ids", "taken because another node used the old one, or the clock was set"),
    REJECTED_PEERS_FULL(23, "rejected-peers-full", "addresses", "ignored: the table of peers is full"),

    MESSAGES_PUBLISHED(30, "messages-published", "messages", "of own clients, appended to the log"),
    MESSAGES_POINT_TO_POINT(88, "messages-point-to-point", "messages", "of own clients to one other node"),
    MESSAGES_UNDELIVERABLE(89, "messages-undeliverable", "messages",
        "to one other node, which ended, left or did not answer: reported to the client"),
    MESSAGES_BY_PUSH(31, "messages-by-push", "messages", "accepted from pushes"),
    MESSAGES_BY_PULL(32, "messages-by-pull", "messages", "accepted from pull responses"),
    DUPLICATES_DROPPED(33, "duplicates-dropped", "messages", "received and known already"),
    BELOW_BASE(34, "below-base", "messages", "received, but older than their origin's window"),
    REJECTED_LOG_FULL(35, "rejected-log-full", "messages",
        "refused: the log is full of undelivered or unconfirmed messages"),
    REJECTED_BEYOND_WINDOW(36, "rejected-beyond-window", "messages", "refused: too far ahead of their origin's window"),
    REJECTED_ORIGINS_FULL(37, "rejected-origins-full", "messages", "refused: the table of origins is full"),
    REJECTED_HOLES_FULL(38, "rejected-holes-full", "messages", "refused: too many separate holes"),
    REJECTED_LOCAL_ORIGIN(
        39, "rejected-local-origin", "messages", "refused: another node sent them in this node's name"),
    REJECTED_ORIGIN_MAC(124, "rejected-origin-mac", "messages", "refused: no proof that they come from their origin"),
    MESSAGES_DELIVERED(40, "messages-delivered", "messages", "written to delivery rings"),
    DELIVERY_BACK_PRESSURED(41, "delivery-back-pressured", "attempts", "found a delivery ring full"),
    GAPS_DECLARED(42, "gaps-declared", "messages", "declared lost: nobody holds them"),
    GAPS_ORDER(43, "gaps-order", "messages",
        "skipped for an ordered client because the log was full of their successors"),
    BEST_EFFORT_DROPPED(44, "best-effort-dropped", "messages", "best-effort, dropped because the log was full"),
    PUBLISH_BACK_PRESSURED(45, "publish-back-pressured", "cycles",
        "in which own messages waited for room or for acknowledgements"),
    DELIVERY_TIMEOUTS(46, "delivery-timeouts", "messages", "released unconfirmed after deliveryTimeout"),
    MESSAGES_CONFIRMED(47, "messages-confirmed", "messages", "own reliable messages that enough peers hold"),
    SLOW_CLIENTS_DISCONNECTED(
        48, "slow-clients-disconnected", "clients", "closed because the log waited for them too long"),
    CLIENTS_CORRUPT(49, "clients-corrupt", "clients", "closed because their rings were corrupt"),
    PAYLOAD_COPIES(50, "payload-copies", "messages", "received in pushes and responses, new or not"),
    PUBLICATIONS_REJECTED(51, "publications-rejected", "messages",
        "of clients, refused: malformed, too long, or rejected by the table"),

    CLIENT_TIMEOUTS(52, "client-timeouts", "clients", "closed because their process died or hung"),
    CLIENTS_REJECTED(53, "clients-rejected", "clients",
        "refused: too many at a time, or their file is invalid"),
    PUBLICATIONS_ABANDONED(54, "publications-abandoned", "bytes",
        "of publication rings, never published: open claims of dead clients, or the client was closed first"),
    COMMANDS_REJECTED(55, "commands-rejected", "commands", "of clients, refused as invalid"),
    HISTORY_SKIPPED(56, "history-skipped", "messages",
        "published before this node joined, and held by nobody or older than joinHistory: neither delivered nor " +
            "declared lost"),
    CLOSE_ABANDONED(57, "close-abandoned", "messages",
        "accepted from clients, but not held by enough peers when the engine closed"),

    PUSHES_SENT(60, "pushes-sent", "datagrams", "copies of pushes sent"),
    PUSHES_ACKNOWLEDGED(61, "pushes-acknowledged", "pushes", "ended by a majority of acknowledgements"),
    PUSHES_WITHOUT_MAJORITY(
        62, "pushes-without-majority", "pushes", "ended without a majority, so their origins became hot"),
    PUSHES_DELAYED(63, "pushes-delayed", "cycles", "in which a push waited for a free acknowledgement window"),
    RETRANSMITS(84, "retransmits", "pushes", "of own messages that were not confirmed in time, sent again"),
    ACKS_SENT(64, "acks-sent", "datagrams", "of acknowledgements sent"),
    ACKS_RECEIVED(65, "acks-received", "records", "of acknowledgements received for an open window"),
    ACKS_UNSOLICITED(66, "acks-unsolicited", "records",
        "ignored: no open window, a peer that was not asked, a duplicate, or a wrong count"),
    ACKS_MISDIRECTED(67, "acks-misdirected", "datagrams", "ignored: addressed to another node id"),
    BACK_PRESSURE_RECEIVED(68, "back-pressure-received", "records", "that said no room"),
    ACKS_DROPPED(69, "acks-dropped", "records", "not sent: their peer is gone or the send buffer stayed full"),

    SYNCS_SENT(70, "syncs-sent", "datagrams", "of syncs sent, all kinds"),
    HOT_SYNCS_SENT(71, "hot-syncs-sent", "datagrams", "of syncs sent because an origin was hot"),
    PERIODIC_SYNCS_SENT(72, "periodic-syncs-sent", "datagrams", "of idle syncs sent"),
    SYNCS_RECEIVED(73, "syncs-received", "datagrams", "of syncs received"),
    REQUESTS_SENT(74, "requests-sent", "datagrams", "of pull requests sent"),
    REQUESTS_RECEIVED(75, "requests-received", "datagrams", "of pull requests received"),
    REQUESTS_MISDIRECTED(76, "requests-misdirected", "datagrams", "ignored: addressed to another node id"),
    REQUESTS_REJECTED(77, "requests-rejected", "datagrams", "of pull requests refused: too many at a time"),
    REQUESTS_EXPIRED(78, "requests-expired", "requests", "that were not answered in time"),
    RESPONSES_SENT(79, "responses-sent", "datagrams", "of pull responses sent"),
    RESPONSES_RECEIVED(80, "responses-received", "datagrams", "of pull responses received"),
    ADVERTISED_RANGES_DROPPED(81, "advertised-ranges-dropped", "claims",
        "dropped: not honoured three times, or no room for them"),
    SYNC_RECORDS_IGNORED(82, "sync-records-ignored", "records",
        "ignored: out of order, or of origins for which there is no room"),
    PROBES_SENT(83, "probes-sent", "datagrams", "of probes sent"),

    PEERS_LIVE(GAUGE, 90, "peers-live", "peers", "heard from, and not silent since"),
    PEERS_EVICTED(92, "peers-evicted", "addresses", "forgotten: removed from discovery, or silent and never in it"),
    PEERS_MOVED(93, "peers-moved", "peers", "whose address changed"),

    PEERS_CONTESTED(102, "peers-contested", "packets",
        "from a live peer's address, but of an unknown node: probed; only its probes are answered"),
    ADDRESSES_INVALID(94, "addresses-invalid", "addresses", "from discovery that are invalid, each counted once"),
    DISCOVERY_FAILURES(119, "discovery-failures", "times",
        "that a part of discovery gave no valid answer: its last one stands"),
    ORIGINS(GAUGE, 95, "origins", "origins", "known now"),
    ORIGINS_EVICTED(96, "origins-evicted", "origins", "forgotten, a tombstone left"),
    TOMBSTONES_EVICTED(97, "tombstones-evicted", "tombstones", "evicted: the oldest of too many"),
    LOG_USED(GAUGE, 98, "log-used", "bytes", "of the log in use now"),
    CLIENTS(GAUGE, 99, "clients", "clients", "attached now"),
    DELIVERY_PROBLEMS(GAUGE, 180, "delivery-problems", "problems",
        "that currently impair a Hearsay node's delivery, such as blocked listeners"),
    DELIVERY_GAPS(181, "delivery-gaps", "gaps", "that a Hearsay node reported to the application"),
    REQUEST_HANDLERS(GAUGE, 182, "request-handlers", "clients", "attached with a request handler"),
    RTT(GAUGE, 100, "rtt", "ns", "smoothed over the peers' smallest recent ones"),
    CONGESTION_WINDOW(GAUGE, 101, "congestion-window", "bytes", "of own pushes that may wait for acknowledgements now"),
    LOG_LENGTH(GAUGE, 103, "log-length", "bytes", "that the log holds when it is full"),
    UNACKED_BYTES(
        GAUGE, 104, "unacked-bytes", "bytes", "of own messages held until enough peers have them, at most half a log"),
    ACK_WINDOWS_OPEN(GAUGE, 105, "ack-windows-open", "pushes", "that wait for acknowledgements now"),
    DUTY_CYCLES(106, "duty-cycles", "cycles", "of the engine's agent"),
    DUTY_CYCLES_SLOW(107, "duty-cycles-slow", "cycles", "that began later than dutyCycleThreshold after the last one"),
    DUTY_CYCLE_MAX(GAUGE, 108, "duty-cycle-max", "ns", "longest time from the start of one cycle to the next"),

    TRANSPORT_UNREACHABLE(110, "transport-unreachable", "datagrams",
        "for which the kernel reported a closed port"),
    TRANSPORT_ERRORS(111, "transport-errors", "errors", "of sockets, each in the error log"),
    TRANSPORT_LOSS_INJECTED(
        112, "transport-loss-injected", "datagrams", "dropped on purpose, see hearsay.injectedLossPercent"),
    TRANSPORT_CONNECTED(GAUGE, 113, "transport-connected", "channels", "connected to a peer now"),
    TRANSPORT_TRUNCATED(114, "transport-truncated", "datagrams", "dropped: longer than 8 192 bytes"),
    TRANSPORT_ADDRESSES_FULL(115, "transport-addresses-full", "datagrams", "dropped: no room for their address"),
    GSO_DATAGRAMS(116, "gso-datagrams", "datagrams", "sent with others by one call to the kernel"),
    GRO_DATAGRAMS(118, "gro-datagrams", "datagrams", "received with others by one call to the kernel"),
    TRANSPORT_UNSENT(117, "transport-unsent", "datagrams", "queued to leave with others, but refused by the socket"),

    MEMBERS(GAUGE, 123, "members", "nodes", "that are there, this one included"),
    TABLE_USED(GAUGE, 120, "table-used", "bytes", "of the table that current entries take"),
    TABLE_ENTRIES_REJECTED(
        121, "table-entries-rejected", "entries", "rejected: malformed, incomplete, future-dated, or table full"),
    TABLE_REPAIRED(122, "table-repaired", "entries", "that this node lacked and got from a peer's table"),

    JOURNAL_APPENDED(140, "journal-appended", "messages", "accepted or published, and appended to the journal"),
    JOURNAL_BACK_PRESSURED(141, "journal-back-pressured", "cycles",
        "in which the journal had no room, so messages had to stay in the log"),
    JOURNAL_TIMEOUTS(142, "journal-timeouts", "times",
        "that the log stopped waiting for the journal, which had no room for too long"),
    JOURNAL_SKIPPED(143, "journal-skipped", "messages", "missing in the journal because it was cut off"),
    JOURNAL_SYNCED_POSITION(GAUGE, 160, "journal-synced-position", "bytes", "of the journal that survive a power cut"),
    JOURNAL_LENGTH(GAUGE, 161, "journal-length", "bytes", "of all segments, including the next one"),
    JOURNAL_DISK_FULL(GAUGE, 162, "journal-disk-full", "yes or no", "the next segment could not be created"),
    JOURNAL_DAMAGED(163, "journal-damaged", "records", "or files, found corrupt or truncated"),
    JOURNAL_SYNC_FAILURES(164, "journal-sync-failures", "times", "that forcing data to the disk failed"),
    JOURNAL_SEGMENTS_REMOVED(165, "journal-segments-removed", "segments", "that retention removed"),
    JOURNAL_ORIGINS_EVICTED(166, "journal-origins-evicted", "origins",
        "forgotten, longest silent first, because there were too many: new after a restart"),
    JOURNAL_HOLES_CLOSED(167, "journal-holes-closed", "holes",
        "of an origin with too many: they count as accepted after a restart"),
    JOURNAL_LAG(GAUGE, 144, "journal-lag", "bytes", "of the log that are not in the journal yet"),
    JOURNAL_POSITION(GAUGE, 145, "journal-position", "bytes", "since the journal's first record ever"),
    JOURNAL_RESTORED(146, "journal-restored", "messages", "known from the journal at the start"),
    JOURNAL_RANGES_IGNORED(147, "journal-ranges-ignored", "ranges",
        "of the journal, ignored at the start as invalid"),
    JOURNAL_MESSAGES_SENT(148, "journal-messages-sent", "messages",
        "sent to peers from the journal because they had left the log"),
    JOURNAL_READS_REJECTED(149, "journal-reads-rejected", "questions",
        "refused by a busy journal, asked again later"),
    JOURNAL_READ_MISSES(150, "journal-read-misses", "messages",
        "requested from the journal, but removed before it answered"),
    JOURNAL_BATCHES_INVALID(151, "journal-batches-invalid", "runs", "in the journal's answers, dropped as invalid"),
    JOURNAL_READS_EXPIRED(152, "journal-reads-expired", "questions",
        "given up because the journal did not answer: peers ask again"),
    OBSERVERS_MISSED(58, "observers-missed", "messages",
        "or reports of lost ones, that left the log before an observer read them"),
    JOURNAL_FAILED(GAUGE, 168, "journal-failed", "yes or no",
        "an error ended its thread: nothing is journaled until the node restarts"),
    DIRECTORY_LOST(GAUGE, 190, "directory-lost", "yes or no",
        "the engine directory or one of its files was deleted or replaced: restart the node"),
    THREADS_FAILED(109, "threads-failed", "threads", "of the engine ended by an error, see the error log"),

    PEER_LIVE(PEER, GAUGE, 200, "live", "yes or no", "heard from, and not silent since"),
    PEER_DISCOVERED(PEER, GAUGE, 201, "discovered", "yes or no", "named by discovery"),
    PEER_ACK_EXPECTED(PEER, GAUGE, 202, "ack-expected", "yes or no",
        "asked to acknowledge pushes: not after three in a row unanswered"),
    PEER_LAST_SEEN(PEER, GAUGE, 203, "last-seen", "ms", "since the epoch when its last packet came; 0 = never"),
    PEER_RTT(PEER, GAUGE, 204, "rtt", "ns", "smallest one of the last two seconds; 0 = not known"),
    PEER_PACKETS_RECEIVED(PEER, TOTAL, 205, "packets-received", "datagrams", "authentic ones that came from it"),
    PEER_BYTES_RECEIVED(PEER, TOTAL, 206, "bytes-received", "bytes", "in these datagrams"),
    PEER_PACKETS_SENT(PEER, TOTAL, 207, "packets-sent", "datagrams", "sent to it since it was first heard from"),
    PEER_BYTES_SENT(PEER, TOTAL, 208, "bytes-sent", "bytes", "in these datagrams"),
    PEER_MESSAGES_RECEIVED(PEER, TOTAL, 209, "messages-received", "messages", "in its packets, new or not"),
    PEER_MESSAGES_NEW(PEER, TOTAL, 210, "messages-new", "messages", "that were accepted from it"),
    PEER_ACK_TIMEOUTS(PEER, TOTAL, 211, "ack-timeouts", "pushes", "that it did not acknowledge in time"),
    PEER_BACK_PRESSURE(PEER, TOTAL, 212, "back-pressure", "answers", "that reported no room"),
    PEER_PROBES_UNACKED(PEER, GAUGE, 213, "probes-unacked", "probes", "sent since its last packet"),
    PEER_PATH_MTU(PEER, GAUGE, 214, "path-mtu", "bytes",
        "of the longest datagram known to reach it unfragmented"),
    PEER_MULTICAST_REACHABLE(
        PEER, GAUGE, 215, "multicast-reachable", "yes or no", "hears the multicast group, so needs no copy"),

    ORIGIN_BASE(ORIGIN, GAUGE, 300, "base", "sequence", "below which nothing is missing: older than this node"),
    ORIGIN_CONTIGUOUS(ORIGIN, GAUGE, 301, "contiguous", "sequence", "up to which nothing is missing"),
    ORIGIN_HIGHEST(ORIGIN, GAUGE, 302, "highest", "sequence", "accepted or declared lost"),
    ORIGIN_MISSING(ORIGIN, GAUGE, 303, "missing", "messages", "that are asked for now"),
    ORIGIN_RETAINED(ORIGIN, GAUGE, 304, "retained", "messages", "in the log"),
    ORIGIN_LOST(ORIGIN, TOTAL, 305, "lost", "messages", "declared lost"),
    ORIGIN_DUPLICATES(ORIGIN, TOTAL, 306, "duplicates", "messages", "received and known already"),
    ORIGIN_HOT(ORIGIN, GAUGE, 307, "hot", "yes or no", "syncs are spreading its news"),
    ORIGIN_LAST_SEEN(ORIGIN, GAUGE, 308, "last-seen", "ms", "since the epoch when it was last heard of"),

    CLIENT_PUBLISHED(CLIENT, TOTAL, 400, "published", "messages", "taken from it"),
    CLIENT_DELIVERED(CLIENT, TOTAL, 401, "delivered", "messages", "written to its delivery ring"),
    CLIENT_PUBLICATION_USED(CLIENT, GAUGE, 402, "publication-used", "bytes", "of its publication ring wait"),
    CLIENT_PUBLICATION_LENGTH(CLIENT, GAUGE, 403, "publication-length", "bytes", "that its publication ring holds"),
    CLIENT_DELIVERY_USED(CLIENT, GAUGE, 404, "delivery-used", "bytes", "of its delivery ring wait for its poll"),
    CLIENT_DELIVERY_LENGTH(CLIENT, GAUGE, 405, "delivery-length", "bytes", "that its delivery ring holds"),
    CLIENT_LAG(CLIENT, GAUGE, 406, "lag", "bytes", "of the log that are not written to its delivery ring yet"),
    CLIENT_REJECTED(CLIENT, TOTAL, 407, "rejected", "messages", "of it refused: malformed"),
    CLIENT_DROPPED(CLIENT, TOTAL, 408, "dropped", "messages", "of it, best-effort, dropped because the log was full"),
    CLIENT_PUBLISH_BACK_PRESSURED(CLIENT, TOTAL, 409, "publish-back-pressured", "cycles",
        "in which its messages waited for room or for acknowledgements"),
    CLIENT_DELIVERY_BACK_PRESSURED(CLIENT, TOTAL, 410, "delivery-back-pressured", "cycles",
        "in which its delivery ring was full"),
    CLIENT_STALLED(CLIENT, GAUGE, 411, "stalled", "ns", "that the log has been waiting for it; 0 = not waiting"),

    MEMBER_STATE(MEMBER, GAUGE, 500, "state", "code", "1 = alive, 2 = silent, 3 = left, 4 = failed"),
    MEMBER_LAST_SEEN(MEMBER, GAUGE, 501, "last-seen", "ms", "since the epoch when its last packet came; 0 = never"),
    MEMBER_UNREACHABLE_MEMBERS(
        MEMBER, GAUGE, 502, "unreachable-members", "members", "that it does not hear, as it says itself");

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

    /** The counters of a scope, in the order of their declaration. */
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

    /** What is counted; continues the unit. */
    public String explanation()
    {
        return explanation;
    }
}
