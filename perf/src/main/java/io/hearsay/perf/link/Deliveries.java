package io.hearsay.perf.link;

import java.util.Arrays;

/**
 * A snapshot of the receiver's counters.
 *
 * @param timeNs the time of the snapshot.
 * @param bulk the number of bulk messages that were delivered in order.
 * @param skipped the number of messages that were missing when a later message of their stream was delivered.
 * @param misordered the number of messages that were delivered twice or too late.
 * @param gaps the number of gaps that Hearsay reported, or of images that Aeron closed.
 * @param small the number of small messages that were delivered in order.
 */
record Deliveries(long timeNs, long bulk, long skipped, long misordered, long gaps, long small)
{
    static Deliveries parse(final String line)
    {
        final long[] fields = Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
        return new Deliveries(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5]);
    }

    String format()
    {
        return timeNs + " " + bulk + ' ' + skipped + ' ' + misordered + ' ' + gaps + ' ' + small;
    }

    /** Returns the goodput of the bulk streams in Mbit/s, given their message length. */
    double mbpsSince(final Deliveries start, final int length)
    {
        return (bulk - start.bulk) * length * Byte.SIZE * 1e3 / (timeNs - start.timeNs);
    }
}
