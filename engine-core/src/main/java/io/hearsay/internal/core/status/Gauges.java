package io.hearsay.internal.core.status;

import io.hearsay.internal.core.clients.ClientSessions;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.journal.JournalCursor;
import io.hearsay.internal.core.log.LogBudget;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.table.TableHealth;

/**
 * Refreshes the gauge counters and the clients' status rows once per millisecond, and drives the {@link StatusTables}
 * and the {@link TopicSampler}.
 */
public final class Gauges
{
    private static final long INTERVAL_NS = CycleClock.MS_NS;
    private static final long EXPIRY_INTERVAL_NS = 250 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final MessageLog log;
    private final LogBudget budget;
    private final OriginTable origins;
    private final MessageJournal journal;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final ClientSessions clients;

    /**
     * The component that copies records from the in-memory message log to the journal, or null if journaling is
     * disabled.
     */
    private final JournalCursor journalCursor;
    private final StatusTables tables;
    private final TableHealth tableHealth;
    private final TopicSampler topics;
    private final LagReporter lag;
    private final Conditions conditions;
    private long expiryDueNs;

    public Gauges(
        final Env env,
        final MessageStore store,
        final PeerTable peers,
        final TableHealth tableHealth,
        final ClientSessions clients,
        final JournalCursor journalCursor,
        final StatusTables tables,
        final LagReporter lag)
    {
        clock = env.clock();
        timer = env.timer(TimerId.STATUS).handler(this::onCycle).poller(this::pollTables);
        log = store.log();
        budget = store.budget();
        origins = store.origins();
        journal = store.journal();
        this.peers = peers;
        counters = env.counters();
        this.tableHealth = tableHealth;
        this.clients = clients;
        this.journalCursor = journalCursor;
        this.tables = tables;
        topics = new TopicSampler(log, counters, clock.nowNs());
        this.lag = lag;
        conditions = env.conditions();
    }

    private int onCycle()
    {
        timer.armDeferrable(INTERVAL_NS);
        // Update the status tables before the gauges, so that a monitoring tool that reads the new peer count also
        // finds a status row for each peer.
        tables.onCycle();
        lag.onCycle();
        topics.onCycle(clock.nowNs(), clock.nowMs());
        update();
        if (clock.nowNs() >= expiryDueNs)
        {
            expiryDueNs = clock.nowNs() + EXPIRY_INTERVAL_NS;
            conditions.onTimer();
        }
        return 0;
    }

    /** Publishes the latest values before the agent sleeps, unless the status tables have to be updated first. */
    public void onIdle()
    {
        lag.renewCacheLease(); // After a late wake-up, the timer runs before the socket is known to be empty.
        if (tables.nextUpdateNs() > clock.nowNs())
        {
            update();
        }
    }

    private void pollTables()
    {
        timer.arm(Math.max(Math.min(tables.nextUpdateNs(), lag.dueNs()), timer.dueNs()));
    }

    private void update()
    {
        clients.updateStatus();
        tableHealth.updateGauges();
        counters.set(EngineField.PEERS_LIVE, peers.livePeerCount());
        counters.set(CounterDescriptor.ORIGINS, origins.count());
        counters.set(CounterDescriptor.LOG_USED, log.head() - log.tail());
        counters.set(CounterDescriptor.LOG_LENGTH, log.capacity());
        counters.set(CounterDescriptor.UNACKED_BYTES, budget.outbound());
        counters.set(CounterDescriptor.CLIENTS, clients.count());
        if (journalCursor != null)
        {
            counters.set(CounterDescriptor.JOURNAL_LAG, journalCursor.lag());
            counters.set(CounterDescriptor.JOURNAL_POSITION, journal.position());
        }
    }
}
