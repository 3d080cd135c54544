package io.hearsay.system.check;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Checks that throughput and idle traffic return to their previous levels after faults.
 * <p>
 * The first burst of messages may take 2 s. The next burst may take three times as long as before the faults, plus 100
 * ms. The idle traffic between running nodes has a similar bound.
 */
record RecoveryChecker(History history, Consumer<Violation> report)
{
    /** The tolerance is large because both performance measurements are short and depend on random peer selection. */
    private static final int FACTOR = 3;
    private static final long BURST_TOLERANCE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RAMP_UP_NS = TimeUnit.SECONDS.toNanos(2);
    /**
     * Allowed growth of idle traffic in bytes per second. A node sends five anti-entropy packets per second, and each
     * can grow to a full datagram as more nodes publish.
     */
    private static final long IDLE_TOLERANCE_BYTES = 5 * 1_500;

    void check()
    {
        final History.Performance before = history.performance.get(0);
        final History.Performance after = history.performance.get(1);
        final NodeHistory node = history.survivors().get(0);
        final long toleranceNs = BURST_TOLERANCE_NS + history.schedulingDelayNs();
        if (after.burstNs() == History.NEVER || (after.burstNs() - toleranceNs) / FACTOR > before.burstNs())
        {
            report.accept(new Violation(Rule.THROUGHPUT_NOT_RECOVERED, node, null, before + " became " + after));
        }
        else if (after.firstBurstNs() > RAMP_UP_NS + history.schedulingDelayNs())
        {
            report.accept(new Violation(Rule.SLOW_RAMP_UP, node, null, before + " became " + after));
        }
        if ((after.idleBytesPerSecond() - IDLE_TOLERANCE_BYTES) / FACTOR > before.idleBytesPerSecond())
        {
            report.accept(new Violation(Rule.IDLE_TRAFFIC_NOT_RECOVERED, node, null, before + " became " + after));
        }
    }
}
