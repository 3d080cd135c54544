package io.hearsay.examples;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import com.sun.management.ThreadMXBean;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;

/** The consumer of the {@link PriceFeed}. It shares a thread with its engine, so it must never block. */
final class PriceService implements Agent, MessageHandler
{
    private static final int WARM_UP_COUNT = PricePublisher.BURST_COUNT + 20_000;
    private static final int MEASURED_COUNT = 10_000;
    private static final int POLL_LIMIT = 64;

    private final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
    private final Histogram latenciesUs = new Histogram(TimeUnit.HOURS.toMicros(1), 2);
    private final GossipClient client;
    private final Consumer<Report> reports;
    private long startBytes;

    PriceService(final GossipClient client, final Consumer<Report> reports)
    {
        this.client = client;
        this.reports = reports;
    }

    @Override
    public int doWork()
    {
        return client.poll(this, POLL_LIMIT);
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        // The two processes read the same clock only because they run on one machine.
        final long latencyNs = System.nanoTime() - buffer.getLong(offset + PricePublisher.TIME_OFFSET);
        latenciesUs.recordValue(TimeUnit.NANOSECONDS.toMicros(latencyNs));

        final long sequence = buffer.getLong(offset + PricePublisher.SEQUENCE_OFFSET);
        if (sequence == WARM_UP_COUNT)
        {
            latenciesUs.reset();
            startBytes = threads.getCurrentThreadAllocatedBytes();
        }
        else if (sequence == WARM_UP_COUNT + MEASURED_COUNT)
        {
            final long bytes = threads.getCurrentThreadAllocatedBytes() - startBytes;
            reports.accept(new Report(buffer.getLong(offset + PricePublisher.PRICE_OFFSET), latenciesUs.copy(), bytes));
        }
    }

    @Override
    public void onClose()
    {
        client.close();
    }

    @Override
    public String roleName()
    {
        return "price-service";
    }

    /** The measurements for one publisher. */
    record Report(long lastPrice, Histogram latenciesUs, long allocatedBytes)
    {
        void print(final Consumer<String> out)
        {
            final long count = latenciesUs.getTotalCount();
            out.accept("Received " + count + " prices after the warm-up, ending with " + lastPrice);
            for (final HistogramIterationValue bucket : latenciesUs.logarithmicBucketValues(16, 2))
            {
                final long added = bucket.getCountAddedInThisIterationStep();
                final String bar = "#".repeat((int)(50 * added / count));
                out.accept(String.format("  < %6d us %6d %s", bucket.getValueIteratedTo() + 1, added, bar));
            }
            out.accept(String.format(
                "  The service and its engine allocated %.2f bytes per price", (double)allocatedBytes / count));
        }
    }
}
