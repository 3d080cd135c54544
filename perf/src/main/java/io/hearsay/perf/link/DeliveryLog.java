package io.hearsay.perf.link;

import java.util.Arrays;
import java.util.stream.Collectors;

import io.hearsay.perf.baselines.DeliveryHandler;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * Checks the order of received messages, counts them, and records the latency of small messages. Thread-safe.
 */
final class DeliveryLog implements DeliveryHandler
{
    /** The latency of a message that was skipped. */
    static final long LOST = -1;

    private final long[] nextSequences = new long[LinkMessage.SMALL_STREAM + 1];
    private final LongArrayList latenciesNs = new LongArrayList();
    private long small;
    private long bulk;
    private long skipped;
    private long misordered;
    private long gaps;

    @Override
    public synchronized void onMessage(final int node, final DirectBuffer buffer, final int offset, final int length)
    {
        final int stream = buffer.getInt(offset + LinkMessage.STREAM_OFFSET);
        final long sequence = buffer.getLong(offset + LinkMessage.SEQUENCE_OFFSET);
        if (length != buffer.getInt(offset + LinkMessage.LENGTH_OFFSET))
        {
            throw new IllegalStateException("Message " + sequence + " of stream " + stream + " has length " + length);
        }
        if (sequence < nextSequences[stream])
        {
            misordered++;
            return;
        }

        skipped += sequence - nextSequences[stream];
        nextSequences[stream] = sequence + 1;
        if (stream == LinkMessage.SMALL_STREAM)
        {
            while (latenciesNs.size() < sequence)
            {
                latenciesNs.addLong(LOST);
            }
            small++;
            latenciesNs.addLong(System.nanoTime() - buffer.getLong(offset + LinkMessage.SCHEDULED_NS_OFFSET));
        }
        else
        {
            bulk++;
        }
    }

    @Override
    public synchronized void onGap()
    {
        gaps++;
    }

    synchronized Deliveries snapshot()
    {
        return new Deliveries(System.nanoTime(), bulk, skipped, misordered, gaps, small);
    }

    /** Returns the latency in nanoseconds or {@link #LOST} for each sequence number, separated by spaces. */
    synchronized String formatLatencies()
    {
        return latenciesNs.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    static long[] parseLatencies(final String line)
    {
        return line.isEmpty() ? new long[0] : Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
    }
}
