package io.hearsay.perf.scale;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;

/**
 * A steady stream of messages from many nodes: real agents in virtual time. <i>copies</i> (received payloads),
 * <i>datagrams</i>, <i>syncs</i> among them and <i>bytes</i> are what one message costs each node. <i>missing</i> are
 * messages that 20 nodes together did not get. Options:
 * <ul>
 * <li><code>nodes</code>: 300; <code>origins</code>: how many of them publish, 100;</li>
 * <li><code>rate</code>: messages a second of all together, 100,1000,10000; <code>length</code>: of a message,
 * 100;</li>
 * <li><code>loss</code>: percent of datagrams, 1; <code>ms</code>: of virtual time to measure, 1000;
 * <code>seed</code>: 1.</li>
 * </ul>
 */
public final class StreamRig implements Rig
{
    private static final double PERCENT = 100.0;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out)
    {
        final long durationNs = TimeUnit.MILLISECONDS.toNanos(options.number("ms", 1_000));
        for (final int rate : options.numbers("rate", "100,1000,10000"))
        {
            results.add(new StreamSimulation(
                options.number("nodes", 300),
                options.number("origins", 100),
                options.number("length", 100),
                options.number("loss", 1) / PERCENT,
                options.number("seed", 1)).run(rate, durationNs));
        }
    }
}
