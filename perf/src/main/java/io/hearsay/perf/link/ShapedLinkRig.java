package io.hearsay.perf.link;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import io.hearsay.system.support.Link;

/**
 * Compares Hearsay with TCP over a {@link ShapedNetwork}, which requires root. The protocol that runs first alternates
 * between rounds. The options and their defaults are:
 * <ul>
 * <li><code>cases</code> (goodput,latency,catchup): the measurements, see {@link LinkCases};</li>
 * <li><code>links</code> (10/40/50,100/40/64): the rate in Mbit/s, RTT in ms and queue in kB of each link;</li>
 * <li><code>senders</code> (1,4): the numbers of senders in the goodput case;</li>
 * <li><code>length</code> (1024): the length of bulk messages in bytes;</li>
 * <li><code>rounds</code> (3), <code>warmup</code> (20) and <code>seconds</code> (10): the repetitions, and the seconds
 * before and of each measurement;</li>
 * <li><code>tcp</code> (the kernel's default): the TCP congestion control algorithm;</li>
 * <li><code>catchupLink</code> (100/80/1000), <code>outage</code> (6) and <code>offered</code> (20): the link, the
 * outage in seconds and the load in Mbit/s of the catch-up case;</li>
 * <li><code>timeout</code> (30): the maximum wait in seconds for catch-up and for late small messages.</li>
 * </ul>
 */
public final class ShapedLinkRig implements Rig
{
    private static final String CASES = "goodput,latency,catchup";

    /** One round of one case. */
    private interface Measurement
    {
        List<Row> run(Protocol first, Protocol second) throws IOException;
    }

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final Optional<String> unavailableReason = ShapedNetwork.unavailableReason();
        if (unavailableReason.isPresent())
        {
            throw new IOException(unavailableReason.get());
        }

        final List<Measurement> measurements = measurements(options);
        final int rounds = options.number("rounds", 3);
        for (int round = 1; round <= rounds; round++)
        {
            for (final Measurement measurement : measurements)
            {
                final List<Row> rows = round % 2 == 1 ?
                    measurement.run(Protocol.HEARSAY, Protocol.TCP) : measurement.run(Protocol.TCP, Protocol.HEARSAY);
                for (final Row row : rows)
                {
                    results.add(row);
                    out.println("round " + round + ": " + row);
                }
            }
        }
    }

    private static List<Measurement> measurements(final RigOptions options) throws IOException
    {
        final LinkCases cases = new LinkCases(options);
        final List<Link> links = options.texts("links", "10/40/50,100/40/64").stream().map(Link::parse).toList();
        final List<Integer> senderCounts = options.numbers("senders", "1,4");
        final Link catchUpLink = Link.parse(options.text("catchupLink", "100/80/1000"));
        final List<Measurement> all = new ArrayList<>();
        for (final String name : options.texts("cases", CASES))
        {
            switch (name)
            {
                case "goodput" -> links.forEach((link) -> senderCounts.forEach(
                    (senders) -> all.add((first, second) -> List.of(cases.goodput(link, senders, first)))));
                case "latency" -> links.forEach((link) ->
                    all.add((first, second) -> List.of(cases.latency(link, first), cases.latency(link, second))));
                case "catchup" -> all.add(
                    (first, second) -> List.of(cases.catchUp(catchUpLink, first), cases.catchUp(catchUpLink, second)));
                default -> throw new IllegalArgumentException("Unknown case \"" + name + "\". Use any of " + CASES);
            }
        }
        return all;
    }
}
