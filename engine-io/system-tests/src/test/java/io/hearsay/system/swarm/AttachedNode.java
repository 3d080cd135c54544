package io.hearsay.system.swarm;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.host.Host;
import io.hearsay.system.check.History;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;

/**
 * A second node that shares the engine of an application. It subscribes, writes and sends requests, and the same
 * checkers apply to it. It pauses, closes and dies together with that application.
 */
final class AttachedNode
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int MAX_OPERATIONS = 200;
    private static final int KEYS = 5;

    private final Cluster cluster;
    private final Application owner;
    private final NodeHistory node;
    private Hearsay hearsay;
    private Subscriber subscriber;
    private long nextNs;
    private int count;

    private AttachedNode(final Cluster cluster, final Application owner)
    {
        this.cluster = cluster;
        this.owner = owner;
        node = owner.node();
    }

    /** Attaches a node, and returns when it has started. */
    static void attach(final Cluster cluster, final Application owner)
    {
        cluster.log("a node attaches to " + owner);
        final AttachedNode attached = new AttachedNode(cluster, owner);
        owner.host().call(attached::start);
        owner.host().start(attached::doWork, attached::idleNs, () -> {});
    }

    private Hearsay start()
    {
        hearsay =
            Hearsay.builder().attach(GossipEngine.of(owner.hearsay()).directory()).errorHandler(this::onError).build();
        hearsay.onMember((event, member) -> add(new Subscriber.MemberChange(cluster.nowNs(), event, member.nodeId())));
        hearsay.topic(Subscriber.EVENTS).subscribe(
            message -> add(new Subscriber.Delivery(
                cluster.nowNs(), cluster.history().find(message.value()), message.sender().nodeId(), true)),
            SubscriptionOptions.defaults().gapHandler(
                gap -> add(new Subscriber.GapNotice(cluster.nowNs(), gap.nodeId(), gap.count(), gap.cause()))));
        hearsay.start();
        subscriber = node.subscribe("the attached node", Subscriber.Mode.ATTACHED, cluster.nowNs());
        return hearsay;
    }

    private void add(final Subscriber.Event event)
    {
        subscriber.add(event);
    }

    private void onError(final Throwable error)
    {
        if (!owner.host().isDead())
        {
            Application.recordError(cluster.history(), node, cluster.nowNs(), error);
        }
    }

    private long idleNs()
    {
        return node.isRunning() ? nextNs - cluster.nowNs() : 0;
    }

    private int doWork()
    {
        if (!node.isRunning())
        {
            hearsay.close();
            return Host.TERMINATED;
        }
        if (cluster.nowNs() < nextNs)
        {
            return 0;
        }
        final boolean isDone = ++count > MAX_OPERATIONS || cluster.isFinishing();
        nextNs = isDone ? Long.MAX_VALUE : cluster.nowNs() + INTERVAL_NS;
        if (!isDone && hearsay.state() == Hearsay.State.RUNNING)
        {
            startOperation();
        }
        return 1;
    }

    private void startOperation()
    {
        final boolean isPut = count % 2 == 0;
        final String key = isPut ? "key-attached-" + count % KEYS : Responder.ECHO.name();
        final Operation operation = cluster.history()
            .begin(node, isPut ? Operation.Type.PUT : Operation.Type.REQUEST, key, 100, cluster.nowNs());
        final CompletableFuture<?> future;
        if (isPut)
        {
            future = hearsay.table(Application.TABLE).put(key, operation.payload());
        }
        else
        {
            operation.onAddressed(null);
            future = hearsay.endpoint(key).requestAny(operation.payload(), History.REQUEST_TIMEOUT);
        }
        future.whenComplete((result, error) -> owner.recordOutcome(operation, result, error));
    }
}
