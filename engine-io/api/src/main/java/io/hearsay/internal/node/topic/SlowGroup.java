package io.hearsay.internal.node.topic;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.Mailboxes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Limits the publishers with one rate on behalf of many listeners, whose backlogs are small but add up. That happens
 * when they wait for a common thread or lock. Their own rates would measure only that wait, and could not stop a feed
 * whose next message is for a topic with an empty mailbox. Only the {@code Conductor} thread uses this class.
 * <p>
 * A listener joins when it has a backlog. It leaves when its calls return much sooner than those of the others, or when
 * its backlog is large enough for a rate of its own. The idle listeners of the members' executors join when the limit
 * begins, and those of the shared pool only if the backlog keeps growing. The group stalls as a whole, when no member
 * has returned for five seconds.
 */
@NullMarked
final class SlowGroup
{
    private static final double SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** A listener is quick below an eighth of the group's latency, up to this limit, and slow again at half of it. */
    private static final long MAX_REFERENCE_LATENCY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int QUICK_DIVISOR = 8;

    /** The group exists from this fraction of the budget, and is updated whenever the backlog has grown by as much. */
    private static final int STEP_DIVISOR = 16;

    /** The threshold is at least this fraction of the budget, however much the large mailboxes use. */
    private static final int MIN_THRESHOLD_DIVISOR = 8;

    private final TopicSubscription.Context context;
    private final Mailboxes mailboxes;
    private final SubscriptionIndex subscriptions;
    private final long step;
    private @Nullable Episode episode;

    /** The state of a listener that has received a message during an episode. */
    private static final class Candidate implements GroupPlace
    {
        private final Episode episode;
        private final TopicSubscription subscription;
        private volatile boolean isMember;
        private boolean isBusy;
        private boolean isQuick;
        private long processedLength;

        private Candidate(final Episode episode, final TopicSubscription subscription)
        {
            this.episode = episode;
            this.subscription = subscription;
        }

        @Override
        public boolean isLimiting()
        {
            return isMember && episode.isLimiting;
        }

        private int topic()
        {
            return Objects.requireNonNull(subscription.selector.name()).number();
        }
    }

    SlowGroup(final TopicSubscription.Context context, final SubscriptionIndex subscriptions)
    {
        this.context = context;
        this.subscriptions = subscriptions;
        mailboxes = context.mailboxes();
        step = mailboxes.budget() / STEP_DIVISOR;
    }

    /** Records the run that has just been queued for a listener. */
    void onRun(final TopicSubscription subscription)
    {
        if ((episode != null || mailboxes.length() >= step) && mayJoin(subscription))
        {
            if (episode == null)
            {
                episode = new Episode();
            }
            episode.onRun(subscription);
        }
    }

    void onTimer()
    {
        if (episode != null && !episode.onTimer())
        {
            episode = null;
        }
    }

    /** Returns the oldest member if the publishers slow down for the group, and otherwise null. */
    @Nullable TopicSubscription slowMember()
    {
        if (episode == null || !episode.isLimiting || episode.members.isEmpty())
        {
            return null;
        }

        final TopicSubscription oldest = episode.members.iterator().next().subscription;
        return oldest.isIgnored() ? null : oldest;
    }

    boolean isActive()
    {
        return episode != null;
    }

    void clear()
    {
        episode = null;
    }

    private static boolean mayJoin(final TopicSubscription subscription)
    {
        return subscription.selector.name() != null && !subscription.options.skipWhenSlow();
    }

    /** The time from a considerable backlog of the node until some seconds after it has gone. */
    private final class Episode implements Throttle.Backlog
    {
        private final Throttle throttle;
        private final GroupTopics topics;
        private final List<Candidate> candidates = new ArrayList<>();
        private final Set<Candidate> members = new LinkedHashSet<>();

        /** The candidates whose mailboxes were not empty at the previous update, or have had a message since. */
        private final List<Candidate> busy = new ArrayList<>();
        private volatile boolean isLimiting;
        private boolean hasLimited;
        private boolean hasOutgrownLimit;
        private long limitingSinceNs;
        private long loadedNs = mailboxes.clockNs();
        private long progressNs = loadedNs;
        private long sweptNs = loadedNs;

        /** The members' queued bytes, the node's queued bytes and the members' latency at the previous update. */
        private long queuedLength;
        private long nodeLength;
        private long latencyNs;
        private long sampleNs = loadedNs;
        private long sampleLength;
        private double sampledRate;

        /** The recent bytes of messages and of their calls, which differ if a topic has several listeners. */
        private double messageLength;
        private double callLength;
        private long lastPublisherId;
        private long lastSequence;
        private int lastLength;

        Episode()
        {
            final String key = context.rates().newGroupKey();
            throttle = new Throttle(this, context.mailboxes(), context.rates(), key);
            topics = new GroupTopics(context.rates(), key);
        }

        void onRun(final TopicSubscription subscription)
        {
            final Candidate candidate = candidateOf(subscription);
            if (!candidate.isBusy)
            {
                candidate.isBusy = true;
                candidate.processedLength = subscription.mailbox.processedLength();
                subscription.mailbox.pollLatencyNs();
                busy.add(candidate);
            }

            if (candidate.isMember || !candidate.isQuick && isSmall(subscription))
            {
                final MessageRun run = subscription.run;
                final long length = run.length(Mailbox.CALL_OVERHEAD);
                lastLength = (int)(length / run.count());
                callLength += length;
                if (run.publisherId() != lastPublisherId || run.lastSequence() != lastSequence)
                {
                    lastPublisherId = run.publisherId();
                    lastSequence = run.lastSequence();
                    messageLength += length;
                    throttle.onMessages(run);
                }
            }

            if (mailboxes.length() >= nodeLength + step)
            {
                update(); // Fast publishers cannot wait for the timer.
            }
        }

        private Candidate candidateOf(final TopicSubscription subscription)
        {
            if (subscription.candidate == null)
            {
                final Candidate created = new Candidate(this, subscription);
                subscription.candidate = created;
                candidates.add(created);
            }
            return (Candidate)subscription.candidate;
        }

        private boolean isSmall(final TopicSubscription subscription)
        {
            return subscription.mailbox.queuedLength() < mailboxes.smallLength();
        }

        /** Returns false once the episode has ended. */
        boolean onTimer()
        {
            final long nowNs = mailboxes.clockNs();
            if (nowNs - sweptNs >= SWEEP_INTERVAL_NS)
            {
                sweptNs = nowNs;
                candidates.removeIf(this::removeIfStopped);
            }

            final boolean isThrottled = update();
            if (isLimiting)
            {
                enforce(nowNs);
            }
            if (isThrottled || mailboxes.length() >= step)
            {
                loadedNs = nowNs;
                return true;
            }

            // The members are remembered for the next burst. The clock stands still once all mailboxes are idle.
            if (hasLimited && !busy.isEmpty() && nowNs - loadedNs < TopicSubscription.STALL_TIMEOUT_NS)
            {
                return true;
            }
            List.copyOf(members).forEach(this::leave);
            if (hasLimited && !topics.flush())
            {
                return true;
            }
            candidates.forEach(candidate -> candidate.subscription.candidate = null);
            return false;
        }

        private boolean removeIfStopped(final Candidate candidate)
        {
            final boolean isStopped = candidate.subscription.isStopped();
            if (isStopped)
            {
                leave(candidate);
            }
            return isStopped;
        }

        /** Measures the members, and adjusts the rate. Returns false if the throttle is not needed. */
        private boolean update()
        {
            final long nowNs = mailboxes.clockNs();
            final long referenceNs = Math.min(latencyNs, MAX_REFERENCE_LATENCY_NS);
            nodeLength = mailboxes.length();
            queuedLength = 0;
            latencyNs = 0;
            busy.removeIf(candidate -> !measure(candidate, referenceNs, nowNs));
            sample(nowNs);

            final boolean isThrottled = throttle.update(true, nowNs);
            if (throttle.isLimiting() && !isLimiting)
            {
                limitingSinceNs = nowNs;
                hasLimited = true;
                addIdleListeners(false);
            }
            if (!hasOutgrownLimit && queuedLength >= mailboxes.budget() / 8 * 3)
            {
                hasOutgrownLimit = true;
                addIdleListeners(true);
            }
            isLimiting = throttle.isLimiting();
            if (hasLimited)
            {
                topics.flush();
            }
            return isThrottled;
        }

        /** Decides whether a candidate is a member, and adds its figures if so. Returns false if it is idle. */
        private boolean measure(final Candidate candidate, final long referenceNs, final long nowNs)
        {
            final TopicSubscription subscription = candidate.subscription;
            final Mailbox mailbox = subscription.mailbox;
            final long ownLatencyNs = mailbox.pollLatencyNs();
            final long progress = mailbox.processedLength() - candidate.processedLength;
            candidate.processedLength += progress;
            candidate.isBusy = mailbox.isBusy();
            if (progress > 0 && ownLatencyNs < referenceNs / QUICK_DIVISOR)
            {
                candidate.isQuick = true;
            }
            else if (ownLatencyNs > referenceNs / 2)
            {
                candidate.isQuick = false;
            }

            if (candidate.isQuick || !isSmall(subscription) || !subscription.mayLimit() || subscription.isStopped())
            {
                leave(candidate);
            }
            else if (candidate.isBusy)
            {
                join(candidate);
            }

            if (candidate.isMember)
            {
                queuedLength += mailbox.queuedLength();
                latencyNs = Math.max(latencyNs, ownLatencyNs);
                sampleLength += progress;
                if (progress > 0)
                {
                    progressNs = nowNs;
                }
            }
            return candidate.isBusy;
        }

        private void sample(final long nowNs)
        {
            if (queuedLength == 0)
            {
                sampleNs = nowNs;
                sampleLength = 0;
            }
            else if (nowNs - sampleNs >= SAMPLE_NS && sampleLength > 0)
            {
                sampledRate = sampleLength * SECOND_NS / (nowNs - sampleNs);
                sampleNs = nowNs;
                sampleLength = 0;
                if (messageLength > lastLength)
                {
                    messageLength /= 2;
                    callLength /= 2;
                }
            }
        }

        /** A feed may have more topics than the mailboxes have space for messages. */
        private void addIdleListeners(final boolean includesPool)
        {
            final Set<@Nullable Executor> executors = busyExecutors(includesPool);
            subscriptions.forEach(subscription ->
            {
                if (subscription.candidate == null && mayJoin(subscription) && subscription.mayLimit() &&
                    executors.contains(subscription.options.executor()))
                {
                    join(candidateOf(subscription));
                }
            });
        }

        /** Returns the executors of the members that have calls. The shared pool is null. */
        private Set<@Nullable Executor> busyExecutors(final boolean includesPool)
        {
            final Set<@Nullable Executor> executors = Collections.newSetFromMap(new IdentityHashMap<>());
            busy.stream().filter(candidate -> candidate.isMember)
                .forEach(member -> executors.add(member.subscription.options.executor()));
            if (!includesPool)
            {
                executors.remove(null);
            }
            return executors;
        }

        private void join(final Candidate candidate)
        {
            if (!candidate.isMember)
            {
                candidate.isMember = true;
                members.add(candidate);
                topics.add(candidate.topic());
            }
        }

        private void leave(final Candidate candidate)
        {
            if (candidate.isMember)
            {
                candidate.isMember = false;
                members.remove(candidate);
                topics.remove(candidate.topic());
            }
        }

        /** Applies the stall rule and <code>maxLag</code>. */
        private void enforce(final long nowNs)
        {
            if (nowNs - Math.max(progressNs, limitingSinceNs) >= TopicSubscription.STALL_TIMEOUT_NS)
            {
                stall();
            }
            else if (load() >= TopicSubscription.OVERRUN_LOAD)
            {
                for (final Candidate candidate : busy)
                {
                    if (candidate.isMember && candidate.subscription.exceedsMaxLag())
                    {
                        throttle.onOverrun();
                        candidate.subscription.overrun();
                    }
                }
            }
        }

        /** The idle listeners of a blocked executor stall too, or they would stop the publishers in turn. */
        private void stall()
        {
            final Set<@Nullable Executor> blocked = busyExecutors(mailboxes.isPoolSaturated());
            subscriptions.forEach(subscription ->
            {
                final Candidate candidate = (Candidate)subscription.candidate;
                final boolean isWaiting = candidate != null && candidate.isMember && candidate.isBusy;
                final boolean isIdle = candidate == null || !candidate.isBusy && !candidate.isQuick;
                if (isWaiting || isIdle && blocked.contains(subscription.options.executor()))
                {
                    subscription.stall();
                }
            });
        }

        @Override
        public double load()
        {
            return (double)queuedLength / Math.max(mailboxes.threshold(), mailboxes.budget() / MIN_THRESHOLD_DIVISOR);
        }

        /** The current sample counts once it is overdue, as if one more call had just returned. */
        @Override
        public double rate()
        {
            final long elapsedNs = mailboxes.clockNs() - sampleNs;
            final double current = (sampleLength + lastLength) * SECOND_NS / Math.max(SAMPLE_NS / 4, elapsedNs);
            double callRate = current;
            if (sampledRate > 0)
            {
                callRate = elapsedNs < SAMPLE_NS ? sampledRate : Math.min(sampledRate, current);
            }
            return callLength > 0 ? callRate * messageLength / callLength : callRate;
        }

        @Override
        public boolean isBusy()
        {
            return queuedLength > 0;
        }
    }
}
