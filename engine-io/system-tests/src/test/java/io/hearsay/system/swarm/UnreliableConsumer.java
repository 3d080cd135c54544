package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Message;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Topic;
import io.hearsay.system.check.Fault;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;

/**
 * The durable subscriptions of one process that save messages in an unreliable database. They record only their
 * successful calls, and may subscribe late or not at all.
 */
final class UnreliableConsumer
{
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Cluster cluster;
    private final Application process;
    private final Dice dice;
    private final Subscriber subscriber;
    private Interval failing = Interval.at(0);
    private double failureRate;
    private Duration nextDelay = Duration.ZERO;

    /** Creates the consumer of a node that has not started yet. */
    UnreliableConsumer(final Cluster cluster, final Application process, final Dice dice)
    {
        this.cluster = cluster;
        this.process = process;
        this.dice = dice;
        subscriber = process.node().addConsumer();
        // The first process creates the positions, so that they cover the same messages as those of the listener.
        if (process.node().journalPredecessor() == null || cluster.isFinishing() || dice.chance(0.5))
        {
            subscribe();
        }
        else if (dice.chance(0.5))
        {
            schedule(dice.duration(1, 5_000), this::subscribe);
        }
        else
        {
            subscribeWhenFinishing();
        }
    }

    /** Makes a fraction of the calls fail for a time. */
    void fail(final double rate, final Duration duration)
    {
        failureRate = rate;
        failing = cluster.step("the consumer of " + process + " fails with probability " + rate, duration);
        cluster.history().faults.add(new Fault(Fault.Kind.FAILING_CONSUMER, Set.of(process.node()), failing));
    }

    /** Makes the next call block, or its stage complete late. */
    void block(final Duration duration)
    {
        nextDelay = duration;
    }

    private void subscribeWhenFinishing()
    {
        schedule(POLL_INTERVAL, cluster.isFinishing() ? this::subscribe : this::subscribeWhenFinishing);
    }

    private void subscribe()
    {
        if (!process.node().isRunning())
        {
            return;
        }

        final boolean isAsync = dice.chance(0.5);
        cluster.log("the consumer of " + process + " subscribes" + (isAsync ? " asynchronously" : ""));
        for (final String name : List.of(Subscriber.EVENTS, Subscriber.BULK))
        {
            final Topic<String> topic = process.hearsay().topic(name);
            final SubscriptionOptions options = SubscriptionOptions.defaults().durable("consumer").gapHandler(gap ->
                record(new Subscriber.GapNotice(cluster.nowNs(), gap.nodeId(), gap.count(), gap.cause(), name)));
            if (isAsync)
            {
                topic.subscribeAsync(this::onMessageAsync, options);
            }
            else
            {
                topic.subscribe(this::onMessage, options);
            }
        }
    }

    private void onMessage(final Message<String> message)
    {
        final Duration delay = takeDelay(message);
        if (!delay.isZero())
        {
            process.host().pause(delay.toNanos());
        }
        save(message);
    }

    private CompletableFuture<Void> onMessageAsync(final Message<String> message)
    {
        final Duration delay = takeDelay(message);
        // The final measurement of the performance does not wait for this consumer.
        final boolean isImmediate = delay.isZero() && (cluster.isFinishing() || dice.chance(0.5));
        return CompletableFuture.runAsync(
            () -> save(message), isImmediate ? Runnable::run : task -> schedule(delay.plusNanos(100_000), task));
    }

    private Duration takeDelay(final Message<String> message)
    {
        // A retry does not block, because the node would report the earlier failure instead.
        if (nextDelay.isZero() || cluster.isFinishing() || message.isRedelivered())
        {
            return Duration.ZERO;
        }

        final Duration delay = nextDelay;
        nextDelay = Duration.ZERO;
        cluster.history().faults.add(new Fault(Fault.Kind.BLOCKED_READER, Set.of(process.node()),
            cluster.step("the consumer of " + process + " blocks", delay), 0, message.topic()));
        process.onBlocked(cluster.nowNs() + delay.toNanos());
        return delay;
    }

    private void save(final Message<String> message)
    {
        if (cluster.nowNs() < failing.endNs() && dice.chance(failureRate))
        {
            throw Responder.inject(IllegalStateException::new);
        }

        final Operation operation = cluster.history().find(message.value());
        record(new Subscriber.Delivery(cluster.nowNs(), operation, message.sender().nodeId(), true));
        if (message.isRedelivered())
        {
            subscriber.markAsRedelivered(operation);
        }
    }

    private void record(final Subscriber.Event event)
    {
        if (!process.hasEnded())
        {
            subscriber.add(event);
        }
    }

    /** Runs a task in the process, but on none of the node's threads. */
    private void schedule(final Duration delay, final Runnable task)
    {
        cluster.schedule(delay, () ->
        {
            if (process.hasEnded())
            {
                return;
            }
            if (process.host().isSuspended())
            {
                schedule(cluster.isHibernating() ? POLL_INTERVAL : Duration.ofMillis(1), task);
                return;
            }
            process.host().call(() ->
            {
                task.run();
                return null;
            });
            process.host().wake();
        });
    }
}
