package io.hearsay.perf.link;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.perf.baselines.NodeSpec;

/**
 * The configuration of an {@link Endpoint}.
 *
 * @param protocol   the protocol under test.
 * @param address    the local IP address.
 * @param seed       the IP address of the endpoint that starts first. For Aeron, it must be the publisher.
 * @param isReceiver true if the endpoint receives messages.
 * @param zone       the zone, which only Hearsay uses.
 */
record EndpointSpec(Protocol protocol, String address, String seed, boolean isReceiver, String zone)
{
    static final int PORT = 7400;

    static EndpointSpec parse(final String[] args)
    {
        return new EndpointSpec(
            Protocol.valueOf(args[0]), args[1], args[2], Boolean.parseBoolean(args[3]), args[4]);
    }

    NodeSpec node()
    {
        final List<InetSocketAddress> addresses =
            Stream.of(seed, address).distinct().map((host) -> new InetSocketAddress(host, PORT)).toList();
        return new NodeSpec(addresses.size() - 1, addresses, isReceiver, zone, null);
    }

    /** Returns the arguments that {@link #parse} accepts. */
    String[] format()
    {
        return new String[]{protocol.name(), address, seed, Boolean.toString(isReceiver), zone};
    }
}
