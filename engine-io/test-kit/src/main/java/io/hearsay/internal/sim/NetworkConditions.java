package io.hearsay.internal.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.hearsay.internal.simnet.LinkDelay;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;

/** Combines the faults of the whole network with those of hosts and individual paths, and applies the result. */
final class NetworkConditions
{
    /** Matches every address. */
    static final String ANY = "*";

    /** An interface queues 50 ms of data, and at least two datagrams of the maximum length. */
    private static final int QUEUES_PER_SECOND = 20;
    private static final long MIN_QUEUE_LENGTH = 16 * 1024;

    private final SimulatedNetwork network;
    private final List<String> addresses = new ArrayList<>();
    private final Condition general = new Condition();
    private final Map<Route, Condition> byRoute = new LinkedHashMap<>();

    private record Route(String from, String to)
    {
    }

    /** The faults of the paths that match one route. */
    static final class Condition
    {
        private double loss;
        private double duplication;
        private double corruption;
        private long delayNs;
        private long jitterNs;
        private int maxLength = Integer.MAX_VALUE;
        private long bitsPerSecond = Long.MAX_VALUE;

        void loss(final double value)
        {
            loss = value;
        }

        void duplication(final double value)
        {
            duplication = value;
        }

        void corruption(final double value)
        {
            corruption = value;
        }

        void delayNs(final long value)
        {
            delayNs = value;
        }

        void jitterNs(final long value)
        {
            jitterNs = value;
        }

        void maxLength(final int value)
        {
            maxLength = value;
        }

        void bitsPerSecond(final long value)
        {
            bitsPerSecond = value;
        }

        private SimulatedLink addTo(final SimulatedLink link)
        {
            final LinkDelay delay = link.delay();
            final LinkRate rate = link.rate();
            final boolean isSlower = rate.equals(LinkRate.UNLIMITED) || bitsPerSecond < rate.bitsPerSecond();
            final LinkRate lowerRate = isSlower ? rateOf(bitsPerSecond) : rate;
            return link
                .withLoss(either(link.loss(), loss))
                .withDuplication(either(link.duplication(), duplication))
                .withCorruption(either(link.corruption(), corruption))
                .withDelay(delay.minNs() + delayNs, delay.maxNs() + delayNs + jitterNs)
                .withMaxLength(Math.min(link.maxLength(), maxLength))
                .withBandwidth(lowerRate.bitsPerSecond(), lowerRate.queueLength());
        }
    }

    NetworkConditions(final SimulatedNetwork network)
    {
        this.network = network;
    }

    /** Subjects a new address to the conditions that were set for {@link #ANY}. */
    void addAddress(final String address)
    {
        addresses.add(address);
        if (!byRoute.isEmpty())
        {
            apply();
        }
    }

    /** Changes the condition between two addresses, each of which may be {@link #ANY}. */
    void change(final String from, final String to, final Consumer<Condition> change)
    {
        if (ANY.equals(from) && ANY.equals(to))
        {
            change.accept(general);
        }
        else
        {
            change.accept(byRoute.computeIfAbsent(new Route(from, to), route -> new Condition()));
        }
        apply();
    }

    void bandwidth(final String address, final long bitsPerSecond)
    {
        network.limitHost(address, rateOf(bitsPerSecond));
    }

    private void apply()
    {
        final SimulatedLink common = general.addTo(Simulation.DEFAULT_LINK);
        final Map<Route, SimulatedLink> links = new HashMap<>();
        byRoute.forEach((route, condition) -> pathsOf(route).forEach(path ->
        {
            links.put(path, condition.addTo(links.getOrDefault(path, common)));
            network.link(path.from, path.to, links.get(path));
        }));
        network.defaultLink(common);
    }

    private List<Route> pathsOf(final Route route)
    {
        return matching(route.from).stream()
            .flatMap(from -> matching(route.to).stream().filter(to -> !to.equals(from)).map(to -> new Route(from, to)))
            .toList();
    }

    private List<String> matching(final String address)
    {
        return ANY.equals(address) ? addresses : List.of(address);
    }

    private static LinkRate rateOf(final long bitsPerSecond)
    {
        return bitsPerSecond == Long.MAX_VALUE ? LinkRate.UNLIMITED :
            new LinkRate(bitsPerSecond, Math.max(MIN_QUEUE_LENGTH, bitsPerSecond / Byte.SIZE / QUEUES_PER_SECOND));
    }

    /** Returns the probability that at least one of two independent events occurs. */
    private static double either(final double first, final double second)
    {
        return 1 - (1 - first) * (1 - second);
    }
}
