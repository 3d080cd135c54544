package io.hearsay.internal.aeron;

import java.util.concurrent.TimeUnit;

import io.hearsay.aeron.AeronBridgeCounter;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;
import org.jspecify.annotations.NullMarked;

/**
 * Counts and reports the messages of one stream that were dropped for one reason. The first drop is reported at once,
 * and further drops together once per minute, so that a flood neither fills the log nor allocates for each message.
 */
@NullMarked
final class Drops
{
    static final long REPORT_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final AeronBridgeCounter counter;
    private final String explanation;
    private final BridgeCounters counters;
    private final ErrorHandler errorHandler;
    private long count;
    private long reportedCount;
    private long reportedNs;

    /** The explanation continues the sentence "The Aeron bridge has dropped N messages", and gives the remedy. */
    Drops(
        final AeronBridgeCounter counter,
        final String explanation,
        final BridgeCounters counters,
        final ErrorHandler errorHandler)
    {
        this.counter = counter;
        this.explanation = explanation;
        this.counters = counters;
        this.errorHandler = errorHandler;
    }

    void onDrop()
    {
        counters.increment(counter);
        count++;
    }

    void reportIfDue(final long nowNs)
    {
        if (count > reportedCount && (reportedCount == 0 || nowNs - reportedNs >= REPORT_INTERVAL_NS))
        {
            reportedNs = nowNs;
            report();
        }
    }

    /** Reports the total so far, unless it has been reported. */
    void report()
    {
        if (count > reportedCount)
        {
            reportedCount = count;
            errorHandler.onError(new Warning(Warning.Code.CLIENT_MESSAGES_LOST,
                "The Aeron bridge has dropped " + count + (count == 1 ? " message " : " messages ") + explanation));
        }
    }
}
