package io.hearsay.perf.cycles;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;

/**
 * Reports the thread CPU time of <code>doWork()</code> during events, with all engines and clients on one thread.
 * <i>Long</i> is the cycle time above which the engines spend a tenth of their working time. A <i>unit</i> is the CPU
 * time in which plain NIO sends and receives an 8 kB datagram, and is sampled throughout each event. The options and
 * their defaults are:
 * <ul>
 * <li><code>events</code> (all): names from {@link CycleEvents#GROUPS};</li>
 * <li><code>entries</code> (1000000): the size of the tables, whose values have 100 bytes;</li>
 * <li><code>millis</code> (1500): the duration of each kind of traffic, and of its warm-up;</li>
 * <li><code>rounds</code> (1): the number of repetitions.</li>
 * </ul>
 */
public final class CycleTimesRig implements Rig
{
    private static final List<String> STATISTICS = List.of("p50", "p99", "long", "max");

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<String> known = CycleEvents.GROUPS.stream().flatMap(List::stream).toList();
        final List<String> events = options.texts("events", String.join(",", known));
        if (!known.containsAll(events))
        {
            throw new IllegalArgumentException("Invalid option events=" + events + ". Use some of " + known + ".");
        }

        try (ChildJvm process = ChildJvm.start(
            List.of(), List.of(), CycleEvents.class, String.join(",", events),
            "" + options.number("entries", 1_000_000), "" + options.number("millis", 1_500)))
        {
            for (int i = 0; i < options.number("rounds", 1) * CycleEvents.GROUPS.size(); i++)
            {
                final List<String> group = CycleEvents.GROUPS.get(i % CycleEvents.GROUPS.size());
                if (Collections.disjoint(group, events))
                {
                    continue;
                }
                final long startNs = System.nanoTime();
                for (final String report : process.call(group.get(0)).split(";"))
                {
                    results.add(row(report.split(" ")));
                }
                out.printf("%s took %.1f s.%n", group, (System.nanoTime() - startNs) / 1e9);
            }
        }
    }

    private static Row row(final String[] words)
    {
        final double[] values = Arrays.stream(words).skip(1).mapToDouble(Double::parseDouble).toArray();
        final Row row = new Row().of("event", words[0])
            .metric("cycles", values[0]).metric("total ms", values[1] / 1e6).metric("unit µs", values[2] / 1e3);
        for (int i = 0; i < STATISTICS.size(); i++)
        {
            row.metric(STATISTICS.get(i) + " ms", values[3 + i] / 1e6);
        }
        for (int i = 0; i < STATISTICS.size(); i++)
        {
            row.metric(STATISTICS.get(i) + " units", values[3 + i] / values[2]);
        }
        return row;
    }
}
