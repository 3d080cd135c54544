package io.hearsay.system.swarm;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.hearsay.system.check.History;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;
import io.hearsay.system.swarm.Application.Callback;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scripts in which application code blocks or throws. */
final class CallbackScripts
{
    private CallbackScripts()
    {
    }

    static void slowListener(final Cluster cluster)
    {
        cluster.start(2).node(1).block(Callback.LISTENER, ofSeconds(18));
        DeliveryScripts.overflowLog(cluster.node(0));
        cluster.run(ofSeconds(2));
        triggerCallbacks(cluster);
    }

    /**
     * Overloads a listener that handles a quarter of the log in 4 s, and is therefore fast enough to stay connected.
     * Its node publishes occasionally, which adds a second stream to the log and raises the limit of the queue.
     */
    static void slowListenerOnPublishingNode(final Cluster cluster, final boolean keepsPublishing)
    {
        final int count = keepsPublishing ? 9_000 : 6_000;
        final Application node = cluster.start(2).node(1);
        final Application publisher = cluster.node(0);
        final long startNs = cluster.nowNs();
        cluster.slowListener(1, Subscriber.BULK, ofMillis(10), ofMillis(10L * count));
        for (int i = 0; i < count; i++)
        {
            publisher.publishBulk(1, 10_000);
            final boolean usesOtherTopic = keepsPublishing ? i % 10 == 0 : i == 2_000;
            node.publish(usesOtherTopic ? 1 : 0, 10);
            cluster.run(ofMillis(keepsPublishing || i < 2_500 ? 1 : 10));
        }

        cluster.run(ofMillis(10L * count).minusNanos(cluster.nowNs() - startNs).plusSeconds(1));
        final List<Operation> confirmed = cluster.history().operations.stream()
            .filter(message -> message.key().equals(Subscriber.BULK) && message.isConfirmed()).toList();
        assertEquals(0, cluster.counter("client-stalls"));
        assertTrue(confirmed.stream().allMatch(node.node().listener()::hasReceived));
        assertTrue(confirmed.size() > 0.99 * count, "Too many messages were refused: " + (count - confirmed.size()));
    }

    /** Makes a listener fall behind, although none of its calls is slow enough to be reported as blocked. */
    static void listenerFallsBehind(final Cluster cluster)
    {
        final Application node = cluster.start(2).node(1);
        cluster.slowListener(1, Subscriber.BULK, ofMillis(500), ofSeconds(20));
        cluster.node(0).publishBulk(40, 10);
        Traffic.small(cluster, ofMillis(200));
        cluster.run(ofSeconds(10));
        assertTrue(node.hearsay().health().isHealthy());
        assertTrue(node.hearsay().health().notices().toString().contains("more than five seconds behind"));
        assertFalse(node.node().errors.isEmpty());
    }

    /**
     * Updates a table faster than its change listener can follow. The node must skip intermediate values, because
     * delivering all of them would delay the other callbacks for 40 s.
     */
    static void watcherFallsBehind(final Cluster cluster)
    {
        final Application node = cluster.start(2).node(1);
        node.hearsay().table(Application.TABLE).watch(change -> node.host().pause(ofMillis(50).toNanos()));
        for (int i = 0; i < 1_000; i++)
        {
            cluster.node(0).put("key-" + i % 10, 100);
            cluster.run(ofMillis(10));
        }
        cluster.node(0).request(node, Responder.ECHO, 100);
    }

    /**
     * Floods a slow request handler. The node must skip expired requests, because serving all of them would delay the
     * other callbacks for 100 s.
     */
    static void requestsExpireInQueue(final Cluster cluster)
    {
        final Application node = cluster.start(2).node(1);
        cluster.slowListener(1, Responder.ECHO.name(), ofMillis(100), ofSeconds(10));
        IntStream.range(0, 1_000).forEach(i -> cluster.node(0).request(node, Responder.ECHO, 10));
        cluster.run(History.REQUEST_TIMEOUT.plusSeconds(1));

        cluster.node(0).request(node, Responder.ECHO, 100);
        cluster.run(ofSeconds(1));
        final List<Operation> operations = cluster.history().operations;
        assertTrue(operations.get(operations.size() - 1).isConfirmed());
    }

    static void callbacksNeverReturn(final Cluster cluster)
    {
        cluster.start(2);
        // Do not block the message listener or the table listener, which record the events that the test checks.
        EnumSet.complementOf(EnumSet.of(Callback.LISTENER, Callback.WATCHER))
            .forEach(callback -> cluster.node(1).block(callback, ofDays(1_000)));
        triggerCallbacks(cluster);
        triggerCallbacks(cluster);
    }

    static void callbacksWaitForFutures(final Cluster cluster)
    {
        cluster.start(2);
        EnumSet.allOf(Callback.class).forEach(callback -> cluster.node(1).joinIn(callback, cluster.node(0)));
        triggerCallbacks(cluster);
    }

    static void callbacksThrow(final Cluster cluster)
    {
        cluster.start(2);
        EnumSet.allOf(Callback.class).forEach(callback -> cluster.node(1).fail(callback, IOException::new));
        triggerCallbacks(cluster);
        EnumSet.allOf(Callback.class).forEach(callback -> cluster.node(1).fail(callback, StackOverflowError::new));
        triggerCallbacks(cluster);
    }

    static void respondersFail(final Cluster cluster)
    {
        cluster.start(2);
        EnumSet.allOf(Responder.class).forEach(responder -> cluster.node(0).request(cluster.node(1), responder, 100));
    }

    static void closeWithPendingFutures(final Cluster cluster)
    {
        cluster.start(2).node(0).block(Callback.RESPONDER, ofSeconds(20));
        cluster.node(1).block(Callback.LISTENER, ofSeconds(20));
        cluster.node(1).publish(10, 100);
        cluster.node(1).request(cluster.node(0), Responder.ECHO, 100);
        cluster.run(ofMillis(100));
        cluster.stop(1);
    }

    /** A pause must not use up the time for which <code>close</code> waits for the futures to complete. */
    static void pauseDuringClose(final Cluster cluster)
    {
        cluster.start(2).network().partition(ofSeconds(4), 1);
        cluster.node(1).publish(10, 100);
        cluster.run(ofMillis(100));
        cluster.stop(1);
        cluster.run(ofMillis(100));
        cluster.pause(1, ofSeconds(60));
    }

    /** Causes a call of every type of callback on node 1. */
    private static void triggerCallbacks(final Cluster cluster)
    {
        final Application other = cluster.node(0);
        final Application node = cluster.node(1);
        other.publish(2, 100);
        other.put("key", 100);
        other.request(node, Responder.ECHO, 100);
        other.request(node, Responder.THROWING, 100);
        other.hearsay().updateTags(Map.of("time", Long.toString(cluster.nowNs())));
        node.publish(2, 100);
        node.request(other, Responder.ECHO, 100);
        cluster.run(ofSeconds(10));
    }

    static void twoListenersOfATopicBlock(final Cluster cluster)
    {
        cluster.start(2).node(1).block(Application.Callback.LISTENER, ofSeconds(8));
        cluster.node(0).publish(1, 100);
        cluster.run(ofSeconds(3));
        cluster.node(1).block(Application.Callback.SECOND_LISTENER, ofSeconds(20));
        cluster.node(0).publish(1, 100);
        cluster.run(ofSeconds(21));
    }
}
