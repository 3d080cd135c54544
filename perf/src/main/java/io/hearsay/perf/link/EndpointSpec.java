package io.hearsay.perf.link;

import java.io.IOException;
import java.util.List;

import io.hearsay.perf.rig.ChildJvm;

/**
 * The configuration of an {@link Endpoint}.
 *
 * @param protocol   the protocol under test.
 * @param address    the local IP address.
 * @param seed       the IP address of the endpoint that starts first. For Aeron, it must be the publisher.
 * @param isReceiver true if the endpoint receives messages.
 * @param zone       the zone, which only Hearsay uses.
 */
record EndpointSpec(Endpoint.Protocol protocol, String address, String seed, boolean isReceiver, String zone)
{
    static EndpointSpec parse(final String[] args)
    {
        return new EndpointSpec(
            Endpoint.Protocol.valueOf(args[0]), args[1], args[2], Boolean.parseBoolean(args[3]), args[4]);
    }

    /** Starts the endpoint's process, and waits until it accepts requests. */
    ChildJvm start(final Namespace namespace, final List<String> flags) throws IOException
    {
        return ChildJvm.start(
            namespace.launcher(), flags, Endpoint.class,
            protocol.name(), address, seed, Boolean.toString(isReceiver), zone);
    }
}
