package io.hearsay.internal.sim;

import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.simnet.LinkDelay;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;

/** Combines the loss and delay of the whole network with those of individual paths, and applies the result. */
final class NetworkConditions
{
    /** An interface queues 50 ms of data, and at least two datagrams of the maximum length. */
    private static final int QUEUES_PER_SECOND = 20;
    private static final long MIN_QUEUE_LENGTH = 16 * 1024;

    private final SimulatedNetwork network;
    private final Condition general = new Condition();
    private final Map<Route, Condition> byRoute = new HashMap<>();

    private record Route(String from, String to)
    {
    }

    private static final class Condition
    {
        private double loss;
        private long delayNs;
    }

    NetworkConditions(final SimulatedNetwork network)
    {
        this.network = network;
    }

    void loss(final double probability)
    {
        general.loss = probability;
        apply();
    }

    void loss(final String from, final String to, final double probability)
    {
        condition(from, to).loss = probability;
        apply();
    }

    void delay(final long delayNs)
    {
        general.delayNs = delayNs;
        apply();
    }

    void delay(final String from, final String to, final long delayNs)
    {
        condition(from, to).delayNs = delayNs;
        apply();
    }

    void bandwidth(final String address, final long bitsPerSecond)
    {
        network.limitHost(address, bitsPerSecond == Long.MAX_VALUE ? LinkRate.UNLIMITED :
            new LinkRate(bitsPerSecond, Math.max(MIN_QUEUE_LENGTH, bitsPerSecond / Byte.SIZE / QUEUES_PER_SECOND)));
    }

    private Condition condition(final String from, final String to)
    {
        return byRoute.computeIfAbsent(new Route(from, to), route -> new Condition());
    }

    private void apply()
    {
        final SimulatedLink link = add(Simulation.DEFAULT_LINK, general);
        network.defaultLink(link);
        byRoute.forEach((route, condition) -> network.link(route.from, route.to, add(link, condition)));
    }

    private static SimulatedLink add(final SimulatedLink link, final Condition condition)
    {
        final LinkDelay delay = link.delay();
        return link
            .withLoss(1 - (1 - link.loss()) * (1 - condition.loss))
            .withDelay(delay.minNs() + condition.delayNs, delay.maxNs() + condition.delayNs);
    }
}
