package io.hearsay.perf.rig;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/** Decides when a warm-up is complete. */
final class Compilers
{
    private static final double IDLE_SHARE = 0.03;

    private Compilers()
    {
    }

    /** Returns the elapsed time of all JIT compilations that this process has completed. */
    static long compiledMs()
    {
        return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
    }

    /** Returns true if the compilation time that a period of load has caused is negligible. */
    static boolean areIdle(final long compiledMs, final long loadNs)
    {
        return TimeUnit.MILLISECONDS.toNanos(compiledMs) < IDLE_SHARE * loadNs;
    }
}
