package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.membership.PresumedMembers;
import io.hearsay.internal.core.pull.PullResponder;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.replication.EntryReceiver;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.security.Authorization;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Releases received batches in the order of their streams. Before a batch becomes visible, the log must have its
 * publisher's join event, and the earlier fragments of a message that a restart has interrupted. The engine's own
 * readers, which are the table and the member list, process each batch as it is released and before it is acknowledged.
 */
public final class Releaser
{
    private final WorkBudget budget;
    private final Timer timer;
    private final MessageStore store;
    private final PresumedMembers members;
    private final Authorization authorization;
    private final Readers readers;
    private final AckSender ackSender;
    private final FragmentRereader rereader;
    private final UnsafeBuffer log;
    private final IntArrayList indexes = new IntArrayList();
    private int next;

    /** The readers of the internal topics. */
    public record Readers(EntryReceiver entries, TableSync tableSync, MemberSync members)
    {
    }

    public Releaser(
        final Env env,
        final MessageStore store,
        final PresumedMembers members,
        final Authorization authorization,
        final Readers readers,
        final PullResponder responder,
        final AckSender ackSender)
    {
        budget = env.budget();
        timer = env.timer(TimerId.RELEASE).handler(this::onCycle);
        this.store = store;
        this.members = members;
        this.authorization = authorization;
        this.readers = readers;
        this.ackSender = ackSender;
        rereader = new FragmentRereader(store, responder, env.counters(), this::onReread);
        log = store.log().buffer();
    }

    /**
     * Appends the records that must precede the next batch of a stream. Returns false if the batch has to wait.
     *
     * @param source the address from which the batch arrived.
     */
    boolean prepare(final Origin origin, final int topic, final int source)
    {
        if (origin.rereadFrom() == 0)
        {
            return origin.isPublisherListed() || BatchFlyweight.isInternalTopic(topic) ||
                members.introduce(origin, source);
        }

        if (members.introduce(origin, source))
        {
            rereader.read(origin);
        }
        return false;
    }

    /** Authorizes a batch that has become visible, before any reader has seen it, and passes it on. */
    void onReleased(final Origin origin, final int record)
    {
        authorization.check(origin, log, record + RecordDescriptor.BODY_OFFSET);
        read(origin, record);
    }

    /** Passes on fragments from the journal, which were authorized before the restart. */
    private void onReread(final Origin origin, final int record)
    {
        authorization.onReread(origin, log, record + RecordDescriptor.BODY_OFFSET);
        read(origin, record);
    }

    private void read(final Origin origin, final int record)
    {
        final int batch = record + RecordDescriptor.BODY_OFFSET;
        final int topic = BatchFlyweight.topic(log, batch);
        if (topic == BatchFlyweight.MEMBER_TOPIC)
        {
            readers.members.onBatch(origin, log, batch);
        }
        else if (topic == BatchFlyweight.TABLE_TOPIC)
        {
            readers.entries.onBatch(origin, log, batch);
        }
        else if (topic == BatchFlyweight.TABLE_SYNC_TOPIC && origin.isPointToPoint())
        {
            readers.tableSync.onBatch(origin, log, batch);
        }
        else if (origin.isPointToPoint())
        {
            store.log().markPointToPoint();
        }
    }

    /** Releases the held batches of a stream that no hole precedes, and returns their number. */
    int release(final Origin origin)
    {
        int count = 0;
        while (budget.hasRemaining() && origin.window.released() < origin.window.contiguous())
        {
            final int held = store.nextHeld(origin);
            final int topic = BatchFlyweight.topic(log, held + RecordDescriptor.BODY_OFFSET);
            final boolean isReady = prepare(origin, topic, RecordDescriptor.source(log, held));
            final int record = isReady ? store.releaseNext(origin) : MessageLog.FULL;
            if (record == MessageLog.FULL)
            {
                break;
            }
            onReleased(origin, record);
            budget.spend(WorkBudget.copyCost(RecordDescriptor.length(log, record)));
            count++;
        }

        if (count > 0)
        {
            ackSender.onProgress(origin);
        }
        return count;
    }

    /** Releases the batches that follow a gap, or that had to wait. */
    private int onCycle()
    {
        if (store.releasable().isEmpty())
        {
            return 0;
        }

        // Releasing a stream changes the set.
        indexes.clear();
        for (final IntHashSet.IntIterator iterator = store.releasable().iterator(); iterator.hasNext();)
        {
            indexes.addInt(iterator.nextValue());
        }
        int work = 0;
        for (int i = 0; i < indexes.size() && budget.hasRemaining(); i++)
        {
            next = (next + 1) % indexes.size();
            work += release(store.origins().at(indexes.getInt(next)));
        }
        if (!store.releasable().isEmpty())
        {
            timer.retry();
        }
        return work;
    }
}
