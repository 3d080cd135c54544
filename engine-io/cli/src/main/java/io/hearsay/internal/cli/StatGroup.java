package io.hearsay.internal.cli;

import java.util.Arrays;

import io.hearsay.internal.core.counters.CounterDescriptor;

/**
 * Assigns counters to the sections of the <code>stat</code> output by ID range. The constants are in display order.
 */
enum StatGroup
{
    NODE("node", 95, 109),
    PEERS("peers and discovery", 90, 94),
    MESSAGES("messages and clients", 30, 59),
    DATAGRAMS("datagrams", 1, 9),
    TRANSPORT("sockets", 110, 119),
    REJECTED("datagrams dropped", 10, 29),
    PUSH("push", 60, 69),
    PULL("sync and pull", 70, 89),
    TABLE("table", 120, 139),
    JOURNAL("journal", 140, 169),
    OTHER("other", 0, Integer.MAX_VALUE);

    final String title;
    private final int from;
    private final int to;

    StatGroup(final String title, final int from, final int to)
    {
        this.title = title;
        this.from = from;
        this.to = to;
    }

    static StatGroup of(final CounterDescriptor descriptor)
    {
        return switch (descriptor)
        {
            case CERTIFICATE_EXPIRY, CERTIFICATE_INVALID, AUTHORIZATION_VERSION, DIRECTORY_LOST, MEMBERS,
                NODE_STATE, SYNCED, KEY_FILE_REFUSED, DUTY_CYCLES_SLOW -> NODE;
            case DELIVERY_PROBLEMS, DELIVERY_GAPS, MESSAGES_POINT_TO_POINT, MESSAGES_UNDELIVERABLE,
                REJECTED_SIGNATURE, UNAUTHORIZED, LIMIT_CAUSE, LIMIT_MEMBER, LIMIT_TOPIC, RECEIPT_FAILURE_CAUSE,
                RECEIPT_FAILURE_MEMBER, MESSAGES_DISCARDED -> MESSAGES;
            case CONNECTIONS_REJECTED, WATCHED_PEERS -> TRANSPORT;
            case DISCOVERY_FAILURES, PEERS_CONTESTED, SILENT_SEEDS, EXCLUSION_CAUSE, LAGGING, LAGGING_MEMBERS -> PEERS;
            default -> Arrays.stream(values())
                .filter(group -> descriptor.id() >= group.from && descriptor.id() <= group.to)
                .findFirst().orElseThrow();
        };
    }
}
