package io.hearsay.perf.link;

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
    static EndpointSpec parse(final String[] args)
    {
        return new EndpointSpec(
            Protocol.valueOf(args[0]), args[1], args[2], Boolean.parseBoolean(args[3]), args[4]);
    }

    /** Returns the arguments that {@link #parse} accepts. */
    String[] format()
    {
        return new String[]{protocol.name(), address, seed, Boolean.toString(isReceiver), zone};
    }
}
