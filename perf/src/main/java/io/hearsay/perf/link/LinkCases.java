package io.hearsay.perf.link;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.hearsay.perf.link.ShapedNetwork.QueueCounters;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import io.hearsay.perf.rig.Samples;
import io.hearsay.system.support.Link;

/**
 * The measurements of {@link ShapedLinkRig}. Each measurement uses new namespaces and processes.
 */
final class LinkCases
{
    private static final long SMALL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A receiver has caught up when it is at most this many round-trip times behind the sender's schedule. */
    private static final int CAUGHT_UP_RTTS = 3;

    private final String congestionControl;
    private final int length;
    private final long warmupNs;
    private final long durationNs;
    private final long timeoutNs;
    private final int outageSeconds;
    private final int offeredMbps;

    /** The result of a bulk transfer. */
    private record Goodput(double mbps, double dropPercent, long gaps)
    {
    }

    LinkCases(final RigOptions options) throws IOException
    {
        congestionControl = options.text("tcp", ShapedNetwork.defaultCongestionControl());
        length = options.number("length", 1024);
        warmupNs = TimeUnit.SECONDS.toNanos(options.number("warmup", 20));
        durationNs = TimeUnit.SECONDS.toNanos(options.number("seconds", 10));
        timeoutNs = TimeUnit.SECONDS.toNanos(options.number("timeout", 30));
        outageSeconds = options.number("outage", 6);
        offeredMbps = options.number("offered", 20);
        if (!congestionControl.matches("\\w+") || durationNs == 0 || offeredMbps == 0)
        {
            throw new IllegalArgumentException(
                "Invalid options " + options.used() + ". Set tcp to a name such as cubic, and seconds and offered to " +
                "at least 1.");
        }
        if (length < LinkMessage.HEADER_LENGTH || length > LinkMessage.MAX_LENGTH)
        {
            throw new IllegalArgumentException(
                "Invalid option length=" + length + ". Use " + LinkMessage.HEADER_LENGTH + " to " +
                LinkMessage.MAX_LENGTH + " bytes.");
        }
    }

    /** Measures both protocols separately, one immediately after the other. */
    Row goodput(final Link link, final int senders, final Protocol first) throws IOException
    {
        final Goodput earlier = goodputOf(link, senders, first);
        final Goodput later = goodputOf(link, senders, first == Protocol.TCP ? Protocol.HEARSAY : Protocol.TCP);
        final Goodput tcp = first == Protocol.TCP ? earlier : later;
        final Goodput hearsay = first == Protocol.TCP ? later : earlier;
        return new Row().of("goodput", link).of("senders", senders).of("TCP", congestionControl)
            .metric("Hearsay Mbit/s", hearsay.mbps())
            .metric("TCP Mbit/s", tcp.mbps())
            .metric("ratio", hearsay.mbps() / tcp.mbps())
            .metric("Hearsay drops %", hearsay.dropPercent())
            .metric("TCP drops %", tcp.dropPercent())
            .metric("gaps", hearsay.gaps());
    }

    /** Measures the one-way latency of small messages from a second client or connection during a bulk transfer. */
    Row latency(final Link link, final Protocol protocol) throws IOException
    {
        try (ShapedNetwork network = new ShapedNetwork(link, 1, congestionControl);
            Transfer transfer = new Transfer(network, protocol, 1))
        {
            transfer.saturate(length, Transfer.UNLIMITED);
            sleep(warmupNs);
            final long count = durationNs / SMALL_INTERVAL_NS;
            transfer.send(0, LinkMessage.SMALL_STREAM, LinkMessage.SMALL_LENGTH, count, SMALL_INTERVAL_NS);
            final Goodput goodput = measure(network, transfer);
            final Deliveries end = transfer.await((now) -> now.small() == count, timeoutNs);
            final Samples latenciesMs = transfer.latenciesMs();
            return new Row().of("latency", link).of("protocol", name(protocol))
                .metric("p50 ms", latenciesMs.median())
                .metric("max ms", latenciesMs.highest())
                .metric("max RTTs", latenciesMs.highest() / link.rttMs())
                .metric("undelivered", count - end.small())
                .metric("bulk Mbit/s", goodput.mbps())
                .metric("drops %", goodput.dropPercent());
        }
    }

    /**
     * Measures the recovery from an outage at a constant offered load. A third Hearsay member on the sender's side
     * keeps acknowledging, so the publisher continues during the outage and the receiver must catch up.
     */
    Row catchUp(final Link link, final Protocol protocol) throws IOException
    {
        final int members = protocol == Protocol.HEARSAY ? 2 : 1;
        try (ShapedNetwork network = new ShapedNetwork(link, members, congestionControl);
            Transfer transfer = new Transfer(network, protocol, members))
        {
            final long intervalNs = length * Byte.SIZE * 1_000L / offeredMbps;
            final long startNs = transfer.send(0, 0, length, Transfer.UNLIMITED, intervalNs);
            final long toleranceNs = TimeUnit.MILLISECONDS.toNanos((long)CAUGHT_UP_RTTS * link.rttMs());
            final Predicate<Deliveries> isCaughtUp =
                (now) -> now.timeNs() - startNs - (now.bulk() + now.skipped()) * intervalNs <= toleranceNs;
            sleep(warmupNs);
            network.outage(true);
            sleep(TimeUnit.SECONDS.toNanos(outageSeconds));
            final QueueCounters queueStart = network.queueCounters();
            final Deliveries restored = transfer.deliveries();
            network.outage(false);

            final Deliveries resumed = transfer.await((now) -> now.bulk() > restored.bulk(), timeoutNs);
            final Deliveries end = transfer.await(isCaughtUp, timeoutNs - (resumed.timeNs() - restored.timeNs()));
            final double dropPercent = network.queueCounters().dropPercentSince(queueStart);
            transfer.checkEndpoints();
            return new Row().of("catch-up", link).of("protocol", name(protocol))
                .metric("resumed s", secondsUntil(restored, resumed, resumed.bulk() > restored.bulk()))
                .metric("caught up s", secondsUntil(restored, end, isCaughtUp.test(end)))
                .metric("Mbit/s", end.mbpsSince(resumed, length))
                .metric("drops %", dropPercent)
                .metric("gaps", end.gaps())
                .metric("lost messages", end.skipped());
        }
    }

    private Goodput goodputOf(final Link link, final int senders, final Protocol protocol) throws IOException
    {
        try (ShapedNetwork network = new ShapedNetwork(link, senders, congestionControl);
            Transfer transfer = new Transfer(network, protocol, senders))
        {
            transfer.saturate(length, Transfer.UNLIMITED);
            sleep(warmupNs);
            return measure(network, transfer);
        }
    }

    private Goodput measure(final ShapedNetwork network, final Transfer transfer) throws IOException
    {
        final QueueCounters queueStart = network.queueCounters();
        final Deliveries start = transfer.deliveries();
        sleep(durationNs);
        final Deliveries end = transfer.deliveries();
        final double dropPercent = network.queueCounters().dropPercentSince(queueStart);
        transfer.checkEndpoints();
        if (end.misordered() > 0)
        {
            throw new IllegalStateException("Messages were duplicated or reordered: " + end);
        }

        return new Goodput(end.mbpsSince(start, length), dropPercent, end.gaps());
    }

    private String name(final Protocol protocol)
    {
        return protocol == Protocol.TCP ? "TCP " + congestionControl : "Hearsay";
    }

    private static double secondsUntil(final Deliveries start, final Deliveries end, final boolean hasHappened)
    {
        return hasHappened ? (end.timeNs() - start.timeNs()) / 1e9 : Double.POSITIVE_INFINITY;
    }

    private static void sleep(final long sleepNs)
    {
        Endpoint.sleepUntil(System.nanoTime() + sleepNs);
    }
}
