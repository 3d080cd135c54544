package io.hearsay.internal.node.topic;

import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.node.callback.Mailboxes;
import io.hearsay.internal.node.send.TopicRates;
import io.hearsay.internal.pacing.RateLimits;

import static io.hearsay.internal.pacing.RateLimits.MESSAGE_OVERHEAD;

/**
 * Limits the publishers while one listener or a {@link SlowGroup} has a backlog. Only the {@code Conductor} thread
 * uses it.
 * <p>
 * The limit begins when the backlog reaches its threshold, and ends at half of it. The total rate is inversely
 * proportional to the backlog, and equals the listener's measured rate at 80% of the threshold. It is divided by the
 * effective number of publishers, which is the total traffic divided by that of the busiest one. Publishers that need
 * less than the limit thus leave the rest to the others, so the rates converge to a max-min fair allocation.
 */
final class Throttle
{
    /** The load from which the publishers' traffic is measured. */
    static final double MEASURED_LOAD = 0.25;

    private static final double RELEASE_LOAD = 0.5;
    private static final double TARGET_LOAD = 0.8;

    /** The lowest fraction of the listener's rate, and that fraction while the node is short of space. */
    private static final double MIN_FRACTION = 0.8;
    private static final double URGENT_FRACTION = 0.5;

    /** A smaller relative change is advertised only with the next refresh. */
    private static final double MIN_CHANGE = 0.2;

    /** The traffic counts are halved once they cover this time, and this many messages per publisher. */
    private static final long AGING_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int AGING_MESSAGES = 16;

    private final Backlog backlog;
    private final Mailboxes mailboxes;
    private final TopicRates rates;
    private final String key;
    private final Map<Long, long[]> lengthByPublisher = new HashMap<>();
    private int messageCount;
    private long agedNs;
    private boolean isLimiting;
    private boolean isOverrun;
    private boolean isAdvertised;
    private double advertisedRate;
    private long advertisedNs;

    /** The queued calls that a throttle keeps near their threshold. */
    interface Backlog
    {
        /** Returns the bytes of the calls as a fraction of the threshold. */
        double load();

        /** Returns the bytes of messages per second that are processed. */
        double rate();

        boolean isBusy();
    }

    Throttle(final Backlog backlog, final Mailboxes mailboxes, final TopicRates rates, final String key)
    {
        this.backlog = backlog;
        this.mailboxes = mailboxes;
        this.rates = rates;
        this.key = key;
        agedNs = mailboxes.clockNs();
    }

    void onMessages(final MessageRun run)
    {
        lengthByPublisher.computeIfAbsent(run.publisherId(), ignore -> new long[1])[0] += run.length(MESSAGE_OVERHEAD);
        messageCount += run.count();
    }

    /** Keeps advertising until the listener is idle, so that it counts as slow although it has skipped its backlog. */
    void onOverrun()
    {
        isOverrun = true;
    }

    /** Returns true if the listener holds the publishers back. */
    boolean isLimiting()
    {
        return isLimiting;
    }

    /**
     * Adjusts the limit. Returns false once the throttle is no longer needed.
     *
     * @param mayLimit false if the listener must not hold anybody back.
     */
    boolean update(final boolean mayLimit, final long nowNs)
    {
        isOverrun &= mayLimit && backlog.isBusy();
        final double load = Math.max(backlog.load(), isOverrun ? RELEASE_LOAD : 0);
        isLimiting = mayLimit && load >= (isLimiting ? RELEASE_LOAD : 1);
        if (isLimiting)
        {
            final double minFraction = mailboxes.length() < mailboxes.budget() / 8 * 5 ? MIN_FRACTION : URGENT_FRACTION;
            final double rate = backlog.rate() * Math.max(minFraction, TARGET_LOAD / load) / publisherCount();
            final boolean isDue = !isAdvertised || nowNs - advertisedNs >= RateLimits.REFRESH_NS ||
                Math.abs(rate - advertisedRate) > MIN_CHANGE * advertisedRate;
            if (isDue && rates.advertise(rates.withNodeId(key), (long)Math.ceil(rate)))
            {
                isAdvertised = true;
                advertisedRate = rate;
                advertisedNs = nowNs;
            }
        }
        else
        {
            isAdvertised = isAdvertised && !rates.withdraw(rates.withNodeId(key));
        }

        age(nowNs);
        return isAdvertised || load >= MEASURED_LOAD;
    }

    private double publisherCount()
    {
        final LongSummaryStatistics lengths =
            lengthByPublisher.values().stream().mapToLong(length -> length[0]).summaryStatistics();
        return lengths.getCount() == 0 ? 1 : (double)lengths.getSum() / lengths.getMax();
    }

    private void age(final long nowNs)
    {
        if (nowNs - agedNs >= AGING_NS && messageCount >= AGING_MESSAGES * lengthByPublisher.size())
        {
            agedNs = nowNs;
            messageCount /= 2;
            lengthByPublisher.values().forEach(length -> length[0] /= 2);
            lengthByPublisher.values().removeIf(length -> length[0] < MESSAGE_OVERHEAD);
        }
    }
}
