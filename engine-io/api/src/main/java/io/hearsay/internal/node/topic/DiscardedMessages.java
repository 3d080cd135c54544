package io.hearsay.internal.node.topic;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.request.Discard;
import io.hearsay.internal.client.request.Requests;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the senders of one-way messages that have reached no subscriber. The first notice leaves immediately, and
 * further messages are summarized once per second, sender and topic. A node that shares its engine first compares its
 * discards with those of the other clients in a {@link DiscardTally}. Thread-safe, except that only the
 * {@code Conductor} may call {@link #doWork}.
 */
@NullMarked
public final class DiscardedMessages
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** With this many unsent discards, the node stops distinguishing topics. At half, it ignores the interval. */
    private static final int MAX_UNSENT = 4_096;

    private final NodeClient client;
    private final OneWayCalls calls;
    private volatile DiscardTally tally = new DiscardTally();

    /** The node ID of the engine to which the tally and the unsent discards refer. */
    private volatile long engineId;

    /** The unsent discards that further messages can extend, and those that cannot be extended. */
    @GuardedBy("this")
    private final Map<DiscardTally.Stream, Discard> open = new LinkedHashMap<>();
    @GuardedBy("this")
    private final List<Discard> ended = new ArrayList<>();

    /** The senders whose discards did not fit. They are notified of a possible loss without a topic. */
    @GuardedBy("this")
    private final Set<Long> overflowed = new LinkedHashSet<>();
    private volatile boolean hasUnsent;
    private long deadlineNs;

    /** A one-way message that has been queued for at least one subscription. */
    final class Queued
    {
        final long senderId;
        private final TopicName name;
        private final long sequence;

        /** The number of subscriptions that have not closed before the call, plus one until all have been found. */
        private final AtomicInteger holderCount = new AtomicInteger(1);

        private Queued(final long senderId, final TopicName name, final long sequence)
        {
            this.senderId = senderId;
            this.name = name;
            this.sequence = sequence;
        }

        void hold()
        {
            holderCount.incrementAndGet();
        }

        void release()
        {
            if (holderCount.decrementAndGet() == 0)
            {
                onDiscarded(senderId, name.number(), name, sequence);
                client.wakePoller();
            }
        }
    }

    public DiscardedMessages(final NodeClient client, final OneWayCalls calls, final long nowNs)
    {
        this.client = client;
        this.calls = calls;
        deadlineNs = nowNs;
    }

    /** Records a message that has a subscriber. The caller must release the result. */
    Queued onQueued(final long senderId, final TopicName name, final long sequence)
    {
        if (hasUnsent)
        {
            end(new DiscardTally.Stream(senderId, name.number()));
        }
        return new Queued(senderId, name, sequence);
    }

    synchronized void onDiscarded(
        final long senderId, final int topic, final @Nullable TopicName name, final long sequence)
    {
        followEngine();
        final Discard discard = client.requests().newDiscard(senderId, topic, name, sequence);
        if (discard != null)
        {
            add(discard);
        }
    }

    boolean hasUnsent()
    {
        return hasUnsent;
    }

    /**
     * Reads the discards of the engine's clients, and sends the notices that are due.
     *
     * @param isClosing true if the node may not be able to send later.
     */
    void doWork(final long nowNs, final boolean isClosing)
    {
        followEngine();
        final Requests requests = client.requests();
        for (Discard discard = requests.pollDiscard(); discard != null; discard = requests.pollDiscard())
        {
            tally.add(discard).filter(reporter -> reporter.clientKey() == requests.clientKey())
                .ifPresent(own -> add(own.asLoss()));
        }
        if (hasUnsent && (nowNs - deadlineNs >= 0 || isClosing || client.engine().isClosing() || isHalfFull()))
        {
            deadlineNs = nowNs + INTERVAL_NS;
            flush();
        }
    }

    /** A sender numbers its messages for each engine anew, so the discards of two engines must not be compared. */
    private void followEngine()
    {
        final long currentId = client.connection().nodeId();
        if (currentId == engineId)
        {
            return;
        }

        synchronized (this)
        {
            engineId = currentId;
            tally = new DiscardTally();
            open.values().removeIf(discard -> !discard.isLoss());
            ended.removeIf(discard -> !discard.isLoss());
        }
    }

    private synchronized void add(final Discard discard)
    {
        hasUnsent = true;
        final DiscardTally.Stream stream = DiscardTally.Stream.of(discard);
        final Discard earlier = open.get(stream);
        if (earlier != null && earlier.receiverCount() == discard.receiverCount())
        {
            open.put(stream, earlier.merge(discard));
        }
        else if (open.size() + ended.size() < MAX_UNSENT)
        {
            end(stream);
            open.put(stream, discard);
            countLoss(discard, 1);
        }
        else
        {
            overflowed.add(discard.senderId());
        }
    }

    private synchronized void end(final DiscardTally.Stream stream)
    {
        final Discard discard = open.remove(stream);
        if (discard != null)
        {
            ended.add(discard);
        }
    }

    private synchronized boolean isHalfFull()
    {
        return open.size() + ended.size() >= MAX_UNSENT / 2;
    }

    private synchronized void flush()
    {
        ended.removeIf(this::send);
        open.values().removeIf(this::send);
        overflowed.removeIf(client.requests()::announceUndelivered);
        hasUnsent = !ended.isEmpty() || !open.isEmpty() || !overflowed.isEmpty();
    }

    private boolean send(final Discard discard)
    {
        final boolean isSent = client.requests().announce(discard);
        if (isSent)
        {
            countLoss(discard, -1);
        }
        return isSent;
    }

    /** An engine that closes before the notice has been sent reports the loss with its departure. */
    private void countLoss(final Discard discard, final int delta)
    {
        if (discard.isLoss())
        {
            calls.add(discard.senderId(), delta);
        }
    }
}
