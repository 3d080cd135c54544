package io.hearsay.internal.sim.check;

import java.util.EnumSet;
import java.util.stream.LongStream;

import io.hearsay.Member;

/** The circumstances of a violation, from which the triggers of {@link ExpectedFailure} are built. */
record Evidence(History history, Violation violation)
{
    private static final long FIRST_REPEATED_CLEAR_NS = 5 * Timeouts.SECOND_NS;
    private static final long CALLBACK_SKEW_NS = Timeouts.SECOND_NS / 10;

    NodeHistory node()
    {
        return violation.node();
    }

    /** Returns true if a cache clear coincides with a member event, or with a repetition that such an event started. */
    boolean followsMemberEvent()
    {
        // A slow callback or processor delays the cache's member listener and the application's by different times.
        final boolean isDelayed = history.faults.has(node(), Fault.SLOW_READERS, Interval.ALWAYS) ||
            history.faults.has(node(), Fault.Kind.SLOW_CPU, Interval.ALWAYS);
        final long toleranceNs = isDelayed ? Timeouts.EVENT_DELAY_NS : 0;
        for (final Subscriber.MemberChange change : node().listener().memberChanges())
        {
            Interval due = Interval.at(change.timeNs()).extend(toleranceNs + CALLBACK_SKEW_NS, toleranceNs);
            for (long intervalNs = FIRST_REPEATED_CLEAR_NS; due.endNs() < period().startNs(); intervalNs *= 2)
            {
                // The timer of an idle node fires up to a second late.
                due = new Interval(
                    pauseEndsNs(due.startNs() + intervalNs).min().orElse(due.startNs() + intervalNs),
                    resumedNs(due.endNs() + intervalNs + Timeouts.SECOND_NS));
            }
            if (change.event() != Member.Event.UPDATED && due.overlaps(period()))
            {
                return true;
            }
        }
        return false;
    }

    /** Returns the latest time at which a timer of the node fires, given that the node may be paused then. */
    private long resumedNs(final long dueNs)
    {
        final long endNs = pauseEndsNs(dueNs).max().orElse(dueNs);
        return endNs == dueNs ? dueNs : resumedNs(endNs);
    }

    private LongStream pauseEndsNs(final long timeNs)
    {
        return history.faults.at(node(), EnumSet.of(Fault.Kind.PAUSE), Interval.at(timeNs))
            .mapToLong(fault -> fault.period().endNs());
    }

    private Interval period()
    {
        return violation.period();
    }
}
