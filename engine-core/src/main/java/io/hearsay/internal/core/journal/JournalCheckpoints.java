package io.hearsay.internal.core.journal;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.table.CheckpointReader;
import io.hearsay.internal.core.table.CheckpointWriter;
import io.hearsay.internal.core.table.TableReplica;

/** Restores the tables from a journal, and keeps its copies of the tables and the member list current. */
public final class JournalCheckpoints
{
    private static final long INTERVAL_NS = 100 * CycleClock.MS_NS;

    private final Timer timer;
    private final MessageJournal journal;
    private final EngineCounters counters;
    private final TableReplica table;
    private final Members members;

    /** Is null if the node has no journal for its tables. */
    private final CheckpointWriter writer;
    private long skippedCount;
    private long memberDigest;
    private long recordCount;

    public JournalCheckpoints(
        final Env env, final MessageJournal journal, final TableReplica table, final Members members)
    {
        timer = env.timer(TimerId.CHECKPOINT);
        this.journal = journal;
        counters = env.counters();
        this.table = table;
        this.members = members;
        writer = journal == null || journal.tables() == null ? null : new CheckpointWriter(table, journal.tables());
        if (writer != null)
        {
            journal.tables().restore(new CheckpointReader(table));
            timer.handler(this::onCycle).poller(this::pollMembers);
        }
    }

    /** A new member is remembered before its first message is journaled. Other changes can wait. */
    private void pollMembers()
    {
        if (recordCount != members.firstRecordCount())
        {
            timer.wake();
        }
    }

    /** Returns true while the tables of the initial sync are on their way to a disk that works. */
    public boolean isStoringInitialSync()
    {
        final boolean isStoring = writer != null && !writer.hasStoredInitialSync() && !journal.isDiskUnavailable();
        if (isStoring)
        {
            timer.retry();
        }
        return isStoring;
    }

    private int onCycle()
    {
        final boolean hasNewMember = recordCount != members.firstRecordCount();
        recordCount = members.firstRecordCount();
        if (hasNewMember || memberDigest != members.digest())
        {
            memberDigest = members.digest();
            journal.rememberMembers(members.descriptions());
        }
        if (skippedCount != counters.get(CounterDescriptor.JOURNAL_SKIPPED))
        {
            skippedCount = counters.get(CounterDescriptor.JOURNAL_SKIPPED);
            table.onUnjournaledChange();
        }

        final int work = writer.onCycle();
        timer.armDeferrable(INTERVAL_NS);
        if (writer.isBusy() && !journal.isDiskUnavailable())
        {
            timer.retry();
        }
        return work;
    }
}
