package io.hearsay.perf.rig;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

import com.sun.management.ThreadMXBean;

/**
 * Runs the two nodes of {@link ExchangeRig} in a child process. The command <code>measure</code> returns the
 * nanoseconds per message of a burst, the nanoseconds of a request, and the bytes allocated per message. The command
 * <code>warm-up</code> repeats that for a second, and returns <code>true</code> if the JIT compilers were idle.
 */
public final class PollingProcess
{
    private static final int BURSTS = 101;
    private static final int REQUESTS = 501;
    private static final long WARM_UP_NS = TimeUnit.SECONDS.toNanos(1);

    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private final ExchangeRig.Pair pair;

    private PollingProcess(final ExchangeRig.Pair pair)
    {
        this.pair = pair;
    }

    /** Serves the parent's commands. */
    public static void main(final String[] args) throws IOException
    {
        try (ExchangeRig.Pair pair = new ExchangeRig.Pair(64, false))
        {
            final PollingProcess process = new PollingProcess(pair);
            ChildJvm.serve(command -> command.equals("measure") ? process.measure() : process.warmUp());
        }
    }

    private String warmUp()
    {
        final long compiledMs = Compilers.compiledMs();
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < WARM_UP_NS)
        {
            measure();
        }
        return Boolean.toString(Compilers.areIdle(Compilers.compiledMs() - compiledMs, WARM_UP_NS));
    }

    private String measure()
    {
        final long[] bursts = new long[BURSTS];
        final long[] requests = new long[REQUESTS];
        pair.resume();
        final long allocated = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < BURSTS; i++)
        {
            bursts[i] = pair.burst(1);
        }
        final double bytes = threads.getCurrentThreadAllocatedBytes() - allocated;
        Arrays.setAll(requests, i -> pair.request());

        Arrays.sort(bursts);
        Arrays.sort(requests);
        return (double)bursts[BURSTS / 2] / ExchangeRig.BLOCK + " " + requests[REQUESTS / 2] + " " +
            bytes / BURSTS / ExchangeRig.BLOCK;
    }
}
