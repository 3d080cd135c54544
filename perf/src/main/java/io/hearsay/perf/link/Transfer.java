package io.hearsay.perf.link;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.hearsay.perf.link.Endpoint.Request;
import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.Samples;
import io.hearsay.system.support.Namespace;

/**
 * The receiver process and the sender processes of one protocol in a {@link ShapedNetwork}. Not thread-safe.
 */
final class Transfer implements AutoCloseable
{
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The receiver, followed by the senders. */
    private final List<ChildJvm> endpoints = new ArrayList<>();

    /** Starts the receiver and a sender in each of the first sender namespaces, and waits until they are connected. */
    Transfer(final ShapedNetwork network, final Protocol protocol, final int senders) throws IOException
    {
        try
        {
            start(network.receiver(), protocol, ShapedNetwork.RECEIVER_ADDRESS);
            for (int i = 0; i < senders; i++)
            {
                start(network.sender(i), protocol, ShapedNetwork.senderAddress(i));
            }
            for (final ChildJvm endpoint : endpoints)
            {
                endpoint.call(Request.AWAIT + " " + endpoints.size());
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Starts a stream on a new client or connection, and returns the scheduled time of its first message. */
    long send(final int sender, final int stream, final int length, final long count, final long intervalNs)
        throws IOException
    {
        final String request = Request.SEND + " " + stream + ' ' + length + ' ' + count + ' ' + intervalNs;
        return Long.parseLong(endpoints.get(1 + sender).call(request));
    }

    /** Makes every sender send bulk messages as fast as the protocol accepts them. */
    void saturate(final int length, final long countPerSender) throws IOException
    {
        for (int i = 0; i < endpoints.size() - 1; i++)
        {
            send(i, i, length, countPerSender, 0);
        }
    }

    Deliveries deliveries() throws IOException
    {
        return Deliveries.parse(endpoints.get(0).call(Request.DELIVERIES.name()));
    }

    /** Waits until the condition holds or the timeout expires, and returns the last snapshot in either case. */
    Deliveries await(final Predicate<Deliveries> condition, final long timeoutNs) throws IOException
    {
        Deliveries deliveries = deliveries();
        final long deadlineNs = deliveries.timeNs() + timeoutNs;
        while (!condition.test(deliveries) && deliveries.timeNs() - deadlineNs < 0)
        {
            Endpoint.sleepUntil(deliveries.timeNs() + POLL_INTERVAL_NS);
            deliveries = deliveries();
        }
        return deliveries;
    }

    /** Returns the one-way latencies of the small messages that have arrived. */
    Samples latenciesMs() throws IOException
    {
        return new Samples(Arrays.stream(DeliveryLog.parseLatencies(endpoints.get(0).call(Request.LATENCIES.name())))
            .filter((latencyNs) -> latencyNs != DeliveryLog.LOST)
            .mapToObj((latencyNs) -> latencyNs / 1e6)
            .toList());
    }

    /** Throws if a sending or receiving thread has failed, which would invalidate the measurement. */
    void checkEndpoints() throws IOException
    {
        for (final ChildJvm endpoint : endpoints)
        {
            endpoint.call(Request.DELIVERIES.name());
        }
    }

    @Override
    public void close()
    {
        // The senders stop first, because they may wait for acknowledgements.
        for (int i = endpoints.size() - 1; i >= 0; i--)
        {
            endpoints.get(i).close();
        }
    }

    private void start(final Namespace namespace, final Protocol protocol, final String address) throws IOException
    {
        final String seed = ShapedNetwork.RECEIVER_ADDRESS;
        final EndpointSpec spec = new EndpointSpec(protocol, address, seed, address.equals(seed), "");
        endpoints.add(ChildJvm.start(namespace.launcher(), List.of(), Endpoint.class, spec.format()));
    }
}
