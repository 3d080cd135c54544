package io.hearsay.perf.scale;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;

/**
 * Measures a steady stream of messages from many simulated nodes. <i>copies</i> (received payloads), <i>datagrams</i>,
 * <i>syncs</i> and <i>bytes</i> are costs per message and node. <i>missing</i> is the total number of undelivered
 * messages on 20 sampled nodes. The options and their defaults are:
 * <ul>
 * <li><code>nodes</code> (300) and <code>origins</code> (100): the numbers of nodes and publishers;</li>
 * <li><code>rate</code> (100,1000,10000): the total messages per second;</li>
 * <li><code>length</code> (100): the message length in bytes;</li>
 * <li><code>loss</code> (1): the packet loss in percent;</li>
 * <li><code>ms</code> (1000): the measurement time in virtual milliseconds;</li>
 * <li><code>seed</code> (1): the random seed.</li>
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
