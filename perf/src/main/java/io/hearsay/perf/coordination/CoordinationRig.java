package io.hearsay.perf.coordination;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.jspecify.annotations.NullMarked;

/**
 * Measures roles and counters on three processes, whose monotonic clocks must have the same origin, as on Linux.
 * <p>
 * The option <code>cases</code> selects from <code>failover</code>, <code>add</code> and <code>limit</code>. There are
 * <code>rounds</code> (5) failovers of each kind, additions to each number of <code>keys</code> (1,1000,50000), and
 * <code>windows</code> (2) for the rate limit.
 */
@NullMarked
public final class CoordinationRig implements Rig
{
    private static final int SIZE = 3;
    private static final int REPEATED_FAILOVERS = 20;
    private static final int WARM_UP_SLICES = 5;
    private static final int SLICES = 9;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<String> cases = options.texts("cases", "failover,add,limit");
        try (MemoryDirectory directory = MemoryDirectory.create(); Nodes nodes = new Nodes(directory))
        {
            nodes.fill();
            nodes.get(0).call("await-takeover");
            if (cases.contains("failover"))
            {
                for (final String cause : List.of("Role.close", "Hearsay.close", "kill -9"))
                {
                    for (int i = options.number("rounds", 5); i > 0; i--)
                    {
                        results.add(new Row().of("failover after", cause).metric("ms", failOver(nodes, cause)));
                    }
                }
                measureRepeatedFailovers(nodes, results);
            }
            if (cases.contains("add"))
            {
                for (final int keyCount : options.numbers("keys", "1,1000,50000"))
                {
                    measureAdd(nodes.get(0), keyCount, results);
                }
                for (int i = 0; i < SLICES; i++)
                {
                    results.add(new Row().metric("isHeld, ns", Double.parseDouble(nodes.get(0).call("is-held"))));
                }
            }
            for (int i = cases.contains("limit") ? options.number("windows", 2) : 0; i > 0; i--)
            {
                results.add(new Row().metric("overshoot, %", measureOvershoot(nodes)));
            }
        }
    }

    /** Returns the milliseconds until the listener of the second node is called, in that JVM's first takeover. */
    private static double failOver(final Nodes nodes, final String cause) throws IOException
    {
        nodes.awaitIdle();
        final ChildJvm holder = nodes.get(0);
        final long startNs = switch (cause)
        {
            case "Role.close" -> Long.parseLong(holder.call("close-role"));
            case "Hearsay.close" -> Long.parseLong(holder.call("close-node"));
            default -> kill(holder);
        };
        final long endNs = Long.parseLong(nodes.get(1).call("await-takeover"));

        nodes.replaceOldest();
        return (endNs - startNs) / 1e6;
    }

    /** Passes the role back and forth between the first two nodes, and leaves it with the first node. */
    private static void measureRepeatedFailovers(final Nodes nodes, final Results results) throws IOException
    {
        for (int i = 0; i < REPEATED_FAILOVERS; i++)
        {
            nodes.awaitIdle();
            final ChildJvm holder = nodes.get(i % 2);
            final long startNs = Long.parseLong(holder.call("close-role"));
            final long endNs = Long.parseLong(nodes.get(1 - i % 2).call("await-takeover"));
            holder.call("stand");
            holder.call("await-holder");
            results.add(new Row().of("failover after", "Role.close, repeated").metric("ms", (endNs - startNs) / 1e6));
        }
    }

    private static long kill(final ChildJvm child)
    {
        final ProcessHandle process = ProcessHandle.of(child.pid()).orElseThrow();
        final long startNs = System.nanoTime();
        process.destroyForcibly();
        return startNs;
    }

    private static void measureAdd(final ChildJvm node, final int keyCount, final Results results) throws IOException
    {
        node.call("keys " + keyCount);
        for (int i = -WARM_UP_SLICES; i < SLICES; i++)
        {
            final double counterNs = Double.parseDouble(node.call("add"));
            final double adderNs = Double.parseDouble(node.call("add-baseline"));
            if (i >= 0)
            {
                results.add(new Row().of("counter keys", keyCount).metric("add, ns", counterNs)
                    .metric("map of LongAdders, ns", adderNs).metric("ratio", counterNs / adderNs));
            }
        }
    }

    private static double measureOvershoot(final Nodes nodes) throws IOException
    {
        final long windowMs = CoordinationNode.WINDOW_MS;
        final long startMs = Math.ceilDiv(System.currentTimeMillis() + 100, windowMs) * windowMs;
        for (int i = 0; i < SIZE; i++)
        {
            nodes.get(i).call("start-load " + startMs);
        }
        long admittedCount = 0;
        for (int i = 0; i < SIZE; i++)
        {
            admittedCount += Long.parseLong(nodes.get(i).call("await-load"));
        }
        return 100.0 * (admittedCount - CoordinationNode.LIMIT) / CoordinationNode.LIMIT;
    }

    /** The running nodes, with the oldest first. */
    private static final class Nodes implements AutoCloseable
    {
        private static final long IDLE_CHECK_NS = 150_000_000;
        private static final int MAX_IDLE_CHECKS = 60;

        private final List<ChildJvm> children = new ArrayList<>();
        private final MemoryDirectory directory;
        private int startedCount;

        Nodes(final MemoryDirectory directory)
        {
            this.directory = directory;
        }

        ChildJvm get(final int index)
        {
            return children.get(index);
        }

        void fill() throws IOException
        {
            while (children.size() < SIZE)
            {
                final String path = directory.path().resolve("node-" + startedCount++).toString();
                final String[] args =
                    children.isEmpty() ? new String[]{path} : new String[]{path, children.getLast().call("address")};
                children.add(ChildJvm.start(List.of(), directory.flags(), CoordinationNode.class, args));
                children.getLast().call("await-holder");
            }
        }

        /** Waits until the processes use little CPU time, which they do not while a new JVM compiles its code. */
        void awaitIdle()
        {
            long previousNs = -IDLE_CHECK_NS;
            for (int i = 0; i < MAX_IDLE_CHECKS && cpuNs() - previousNs > IDLE_CHECK_NS / 5; i++)
            {
                previousNs = cpuNs();
                LockSupport.parkNanos(IDLE_CHECK_NS);
            }
        }

        private long cpuNs()
        {
            return children.stream().flatMap(child -> ProcessHandle.of(child.pid()).stream())
                .flatMap(process -> process.info().totalCpuDuration().stream()).mapToLong(Duration::toNanos).sum();
        }

        void replaceOldest() throws IOException
        {
            children.removeFirst().close();
            fill();
        }

        @Override
        public void close()
        {
            children.forEach(ChildJvm::close);
        }
    }
}
