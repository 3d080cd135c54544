package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;

import io.hearsay.system.check.History;
import io.hearsay.system.check.Responder;

import static java.time.Duration.ofSeconds;

/** The continuous load of a service, which runs beside the steps of a scenario. */
final class Traffic
{
    private static final int KEYS = 20;

    private final Cluster cluster;
    private boolean isStopped;
    private int count;

    private Traffic(final Cluster cluster)
    {
        this.cluster = cluster;
    }

    /** Makes every ready node publish, write, invalidate and send requests in turn, one operation per interval. */
    static Traffic small(final Cluster cluster, final Duration interval)
    {
        cluster.log("every node starts an operation every " + interval);
        final Traffic traffic = new Traffic(cluster);
        traffic.repeat(interval, traffic::startOperations);
        return traffic;
    }

    /** Makes every node send one-way messages to the members in turn, including those that are starting or closing. */
    static Traffic oneWay(final Cluster cluster, final Duration interval)
    {
        cluster.log("every node sends a one-way message every " + interval);
        final Traffic traffic = new Traffic(cluster);
        traffic.repeat(interval, () ->
        {
            final Application target = cluster.node(traffic.count++ % cluster.size());
            cluster.running().forEach(node -> node.send(target, 100));
        });
        return traffic;
    }

    /** Offers bulk messages at a constant rate. A message is skipped while the previous one is blocked. */
    static Traffic bulk(final Cluster cluster, final int slot, final int bytesPerSecond, final int length)
    {
        cluster.log("slot " + slot + " offers " + bytesPerSecond + " bytes/s in bulk messages of " + length + " bytes");
        final Traffic traffic = new Traffic(cluster);
        traffic.repeat(
            ofSeconds(length).dividedBy(bytesPerSecond),
            () -> cluster.node(slot).publishBulk(cluster.node(slot).isIdle() ? 1 : 0, length));
        return traffic;
    }

    /** Writes the keys of a {@link SlowWatcher} faster than it can follow. Every other write is to the same key. */
    static void busyKeys(final Cluster cluster, final Application writer, final Duration duration)
    {
        cluster.step(writer + " writes the busy keys", duration);
        final Traffic traffic = new Traffic(cluster);
        final List<String> keys = SlowWatcher.KEYS;
        traffic.repeat(SlowWatcher.CALL_TIME.dividedBy(3), () ->
            writer.put(keys.get(traffic.count++ % 2 == 0 ? 0 : traffic.count / 2 % keys.size()), 20));
        cluster.schedule(duration, traffic::stop);
    }

    void stop()
    {
        isStopped = true;
    }

    private void repeat(final Duration interval, final Runnable action)
    {
        if (!isStopped && !cluster.isFinishing())
        {
            action.run();
            cluster.schedule(interval, () -> repeat(interval, action));
        }
    }

    private void startOperations()
    {
        final List<Application> nodes = cluster.running();
        count++;
        for (int i = 0; i < nodes.size(); i++)
        {
            final Application node = nodes.get(i);
            if (node.node().readyNs() == History.NEVER)
            {
                continue;
            }

            switch ((count + i) % 6)
            {
                case 0 -> node.put(count % 4 < 2 ? "key-" + count % KEYS : "key-" + node + "-" + count, 100);
                case 1 -> node.request(nodes.get((i + 1 + count / 6) % nodes.size()), Responder.ECHO, 200);
                case 2 -> node.requestAny(200);
                case 3 -> node.invalidate("key-" + count % KEYS);
                default -> node.publish(1, 200);
            }
        }
    }
}
