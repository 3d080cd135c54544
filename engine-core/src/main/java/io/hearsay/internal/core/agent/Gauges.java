package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.clients.ClientSessions;
import io.hearsay.internal.core.clients.JournalCursor;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.reliability.CongestionWindow;

/**
 * Updates once per millisecond: counters that show a state instead of a sum, and the tables of peers, origins and
 * clients.
 */
final class Gauges
{
    private static final long INTERVAL_NS = NodeState.MS_NS;

    private final NodeState node;
    private final CongestionWindow pushLimit;
    private final AckWindows ackWindows;
    private final ClientSessions clients;
    /** Null without a journal. */
    private final JournalCursor journalCursor;
    private final StatusTables tables;
    private long shownNs;

    Gauges(
        final NodeState node,
        final CongestionWindow pushLimit,
        final AckWindows ackWindows,
        final ClientSessions clients,
        final JournalCursor journalCursor,
        final StatusTables tables)
    {
        this.node = node;
        this.pushLimit = pushLimit;
        this.ackWindows = ackWindows;
        this.clients = clients;
        this.journalCursor = journalCursor;
        this.tables = tables;
    }

    void onCycle()
    {
        if (node.nowNs - shownNs >= INTERVAL_NS)
        {
            shownNs = node.nowNs;
            tables.onCycle(); // first: a peer that the gauge counts is then in the table
            update();
            clients.show();
        }
    }

    private void update()
    {
        node.counters.set(CounterDescriptor.PEERS_LIVE, node.peers.livePeerCount());
        node.counters.set(CounterDescriptor.ORIGINS, node.origins.count());
        node.counters.set(CounterDescriptor.LOG_USED, node.log.head() - node.log.tail());
        node.counters.set(CounterDescriptor.LOG_LENGTH, node.log.capacity());
        node.counters.set(CounterDescriptor.UNACKED_BYTES, node.log.unackedLength());
        node.counters.set(CounterDescriptor.ACK_WINDOWS_OPEN, ackWindows.openCount());
        node.counters.set(CounterDescriptor.CLIENTS, clients.count());
        node.counters.set(CounterDescriptor.RTT, node.roundTripNs());
        node.counters.set(CounterDescriptor.CONGESTION_WINDOW, pushLimit.limit());
        if (journalCursor != null)
        {
            node.counters.set(CounterDescriptor.JOURNAL_LAG, journalCursor.lag());
            node.counters.set(CounterDescriptor.JOURNAL_POSITION, node.journal.position());
        }
    }
}
