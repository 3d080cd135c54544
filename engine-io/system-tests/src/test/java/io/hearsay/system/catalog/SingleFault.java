package io.hearsay.system.catalog;

import java.time.Duration;
import java.util.List;

import io.hearsay.test.TestCluster;

import static java.time.Duration.ofMillis;

/**
 * One entry of the catalog.
 *
 * @param amount the severity, in the unit of the kind.
 * @param activeMs the time for which the fault is active at the start of each period.
 * @param isIdle true if the only operations are a few near the end of the fault.
 */
record SingleFault(Kind kind, long amount, Place place, long activeMs, long periodMs, boolean isIdle)
{
    static final long DURATION_MS = 90_000;

    private static final long RECOVERY_MS = 15_000;
    /** A link of at most this many kbit/s cannot carry the load, and leaves a backlog that takes longer to recover. */
    private static final long EXTREMELY_SLOW_KBPS = 64;
    private static final long SLOW_RECOVERY_MS = 60_000;

    enum Kind
    {
        LOSS("loss-%d%%"),
        DELAY("delay-%dms"),
        JITTER("jitter-%dms"),
        DUPLICATION("duplication-%d%%"),
        CORRUPTION("corruption-%d%%"),
        MTU("mtu-%d"),
        BANDWIDTH("bandwidth-%dkbps"),
        PAUSE("pause"),
        /** The host vanishes with the process. */
        CRASH("crash"),
        KILL("kill"),
        CPU("cpu-%d%%"),
        CLOCK_STEP("clock%+ds"),
        FULL_DISK("full-disk"),
        HUNG_DISK("hung-disk");

        private final String format;

        Kind(final String format)
        {
            this.format = format;
        }
    }

    static SingleFault of(final Kind kind, final long amount, final Place place)
    {
        return new SingleFault(kind, amount, place, DURATION_MS, DURATION_MS, false);
    }

    static SingleFault of(final Kind kind)
    {
        return of(kind, 0, Place.MEMBER);
    }

    SingleFault intermittent(final long newActiveMs, final long newPeriodMs)
    {
        return new SingleFault(kind, amount, place, newActiveMs, newPeriodMs, isIdle);
    }

    SingleFault idle()
    {
        return new SingleFault(kind, amount, place, activeMs, periodMs, true);
    }

    boolean isActive(final long timeMs)
    {
        return timeMs < DURATION_MS && timeMs % periodMs < activeMs;
    }

    /** Returns true if the target runs no code while the fault is active. */
    boolean stopsTarget()
    {
        return kind == Kind.PAUSE || endsTarget();
    }

    boolean endsTarget()
    {
        return kind == Kind.CRASH || kind == Kind.KILL;
    }

    /** Returns true if the fault leaves the same paths completely unusable throughout. */
    boolean isClearCut()
    {
        return activeMs == DURATION_MS && (stopsTarget() || kind == Kind.LOSS && amount == 100);
    }

    boolean needsJournal()
    {
        return kind == Kind.FULL_DISK || kind == Kind.HUNG_DISK;
    }

    long injectedRttMs()
    {
        return kind == Kind.DELAY || kind == Kind.JITTER ? amount * place.directionCount() : 0;
    }

    long recoveryMs()
    {
        return kind == Kind.BANDWIDTH && amount <= EXTREMELY_SLOW_KBPS ? SLOW_RECOVERY_MS : RECOVERY_MS;
    }

    /** Starts an active phase at the given time. */
    void begin(final TestCluster cluster, final List<String> names, final long timeMs)
    {
        final String target = names.get(0);
        final Duration duration = ofMillis(Math.min(activeMs, DURATION_MS - timeMs));
        switch (kind)
        {
            case PAUSE -> cluster.pause(target, duration);
            case CRASH -> cluster.vanish(target);
            case KILL -> cluster.kill(target);
            case CPU -> cluster.limitCpu(target, amount / 100.0, duration);
            case FULL_DISK -> cluster.fillDisk(target, duration);
            case HUNG_DISK -> cluster.hangDisk(target, duration);
            default -> set(cluster, names, amount);
        }
    }

    /** Ends an active phase. After a crash, the caller must restart the target. */
    void end(final TestCluster cluster, final List<String> names)
    {
        set(cluster, names, 0);
    }

    @Override
    public String toString()
    {
        return kind.format.formatted(amount) + "-" + place +
            (activeMs < periodMs ? "-for-" + format(activeMs) + "-of-" + format(periodMs) : "") +
            (isIdle ? "-idle" : "");
    }

    /** Changes a setting that lasts. The value 0 removes the fault. */
    private void set(final TestCluster cluster, final List<String> names, final long value)
    {
        final long bitsPerSecond = value == 0 ? Long.MAX_VALUE : value * 1_000;
        if (kind == Kind.CLOCK_STEP)
        {
            cluster.clockSkew(names.get(0), Duration.ofSeconds(value));
            return;
        }
        if (kind == Kind.BANDWIDTH && place == Place.MEMBER)
        {
            cluster.bandwidth(names.get(0), bitsPerSecond);
            return;
        }

        place.forEachPath(names, (from, to) ->
        {
            switch (kind)
            {
                case LOSS -> cluster.loss(from, to, value / 100.0);
                case DELAY -> cluster.delay(from, to, ofMillis(value));
                case JITTER -> cluster.jitter(from, to, ofMillis(value));
                case DUPLICATION -> cluster.duplication(from, to, value / 100.0);
                case CORRUPTION -> cluster.corruption(from, to, value / 100.0);
                case MTU -> cluster.mtu(from, to, value == 0 ? Integer.MAX_VALUE : (int)value);
                case BANDWIDTH -> cluster.bandwidth(from, to, bitsPerSecond);
                default ->
                {
                    // The other faults end by themselves.
                }
            }
        });
    }

    private static String format(final long ms)
    {
        return ms % 1_000 == 0 ? ms / 1_000 + "s" : ms + "ms";
    }
}
