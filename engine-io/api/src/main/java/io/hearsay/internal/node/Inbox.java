package io.hearsay.internal.node;

import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.node.cache.CacheLease;
import io.hearsay.internal.node.cache.Invalidations;
import io.hearsay.internal.node.callback.GapListeners;
import io.hearsay.internal.node.callback.Mailboxes;
import io.hearsay.internal.node.callback.MemberListeners;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import io.hearsay.internal.node.topic.Subscriptions;
import org.agrona.DirectBuffer;

/** Polls a node's client, which passes each message, gap and membership event to its handler. */
final class Inbox implements Component, MessageHandler
{
    static final int POLL_LIMIT = 256;

    /** A backlog is read in several polls at once, so that the listeners of many topics get longer runs too. */
    private static final int MAX_POLLS = 16;
    private static final int MAX_UNQUEUED_CALLS = MAX_POLLS * POLL_LIMIT;

    private final Lifecycle lifecycle;
    private final NodeClient client;
    private final Mailboxes mailboxes;
    private final MemberListeners members;
    private final GapListeners gaps;
    private final Subscriptions subscriptions;
    private final Invalidations invalidations;
    private final CacheLease lease;
    /** The limit and the result of the latest poll. */
    private int limit = POLL_LIMIT;
    private int count = POLL_LIMIT;

    Inbox(
        final Lifecycle lifecycle,
        final NodeClient client,
        final Mailboxes mailboxes,
        final MemberListeners members,
        final GapListeners gaps,
        final Subscriptions subscriptions,
        final Invalidations invalidations)
    {
        this.lifecycle = lifecycle;
        this.client = client;
        this.mailboxes = mailboxes;
        this.members = members;
        this.gaps = gaps;
        this.subscriptions = subscriptions;
        this.invalidations = invalidations;
        lease = invalidations.lease();
        // The notice of a departure also concerns the caches that this node creates later.
        client.selection().addPrefix(TopicPrefix.CACHE_PREFIX);
    }

    /** Returns true if the latest poll has read everything that the engine had delivered. */
    boolean isCaughtUp()
    {
        return count < limit;
    }

    @Override
    public int doWork(final long nowNs)
    {
        client.selection().follow(client.connection());
        lease.beforePoll(nowNs);
        // The first poll after a pause may run on the engine's thread, which must leave a backlog to the conductor.
        final int maxPolls = isCaughtUp() ? 1 : MAX_POLLS;
        int work = 0;
        try
        {
            for (int i = 0; i < maxPolls && subscriptions.unqueuedCount() < MAX_UNQUEUED_CALLS; i++)
            {
                work += poll();
                if (count < POLL_LIMIT)
                {
                    break;
                }
            }
        }
        finally
        {
            subscriptions.flush();
        }
        mailboxes.pool.doWork(nowNs); // The listeners need not wait for the other components.

        if (isCaughtUp())
        {
            lease.onCaughtUp(nowNs);
        }
        client.connection().readAheadLength((int)Math.max(0, Math.min(Integer.MAX_VALUE, mailboxes.excess())));
        return work;
    }

    private int poll()
    {
        // Calls beyond the budget close the receive window. Reading continues for a while, because a listener that
        // publishes needs space in the log. A poll without messages still detects requests that have timed out.
        final boolean isFull = mailboxes.excess() >= mailboxes.budget() / 2;
        limit = isFull || lifecycle.failure() instanceof OutOfMemoryError ? 0 : POLL_LIMIT;
        count = client.api().poll(this, limit);
        return count;
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        invalidations.onMessage(header.topic(), buffer, offset, length);
        subscriptions.onMessage(buffer, offset, length, header);
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        members.submitDeferred();
        gaps.onTimer(nowNs);
        return false;
    }

    @Override
    public long idleNs(final long nowNs)
    {
        return limit == 0 ? Signal.POLL_INTERVAL_NS : lease.idleNs(nowNs);
    }

    @Override
    public void onPhase(final Phase phase)
    {
        if (phase == Phase.CLOSED)
        {
            members.clear();
            gaps.close();
        }
    }
}
