package io.hearsay.perf.link;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.link.Endpoint.Request;
import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.system.support.SwitchedNetwork;

/**
 * The processes of one protocol in a {@link SwitchedNetwork}. Host 0 publishes, and all other hosts receive. Not
 * thread-safe.
 */
final class Broadcast implements AutoCloseable
{
    /** The endpoints share a few processors, which they would otherwise spend on GC threads. */
    private static final List<String> FLAGS = List.of("-XX:+UseSerialGC", "-Xmx256m");
    /** Larger clusters use only C1, because compiling with C2 would occupy the processors for too long. */
    private static final int MAX_HOSTS_WITH_C2 = 4;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final List<ChildJvm> endpoints = new ArrayList<>();
    /** Contains the files of all endpoints, because a killed endpoint cannot delete its files. */
    private final MemoryDirectory directory = MemoryDirectory.create();

    /** Starts one process per host, and waits until they are connected. */
    Broadcast(final SwitchedNetwork network, final Protocol protocol) throws IOException
    {
        final List<String> flags = new ArrayList<>(FLAGS);
        flags.addAll(directory.flags());
        if (network.hostCount() > MAX_HOSTS_WITH_C2)
        {
            flags.add("-XX:TieredStopAtLevel=1");
        }
        try
        {
            for (int i = 0; i < network.hostCount(); i++)
            {
                final EndpointSpec spec =
                    new EndpointSpec(protocol, network.address(i), network.address(0), i > 0, network.zone(i));
                endpoints.add(ChildJvm.start(network.host(i).launcher(), flags, Endpoint.class, spec.format()));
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

    /** Starts publishing as fast as the protocol accepts the messages. */
    void saturate(final int length, final long count) throws IOException
    {
        endpoints.get(0).call(Request.SEND + " 0 " + length + ' ' + count + " 0");
    }

    /** Starts an endless stream whose latency is measured, and returns the scheduled time of its first message. */
    long publish(final int length, final long intervalNs) throws IOException
    {
        return Long.parseLong(endpoints.get(0).call(
            Request.SEND + " " + LinkMessage.SMALL_STREAM + ' ' + length + ' ' + Transfer.UNLIMITED + ' ' +
            intervalNs));
    }

    /** Returns the latency or {@link DeliveryLog#LOST} for each message up to the last that a host has delivered. */
    long[] latenciesNs(final int host) throws IOException
    {
        return DeliveryLog.parseLatencies(endpoints.get(host).call(Request.LATENCIES.name()));
    }

    /** Returns the process ID of the last host's endpoint. */
    long lastPid()
    {
        return endpoints.get(endpoints.size() - 1).pid();
    }

    /** Kills the last host's endpoint with SIGKILL, and omits it from further snapshots. */
    void killLast()
    {
        ProcessHandle.of(lastPid()).orElseThrow().destroyForcibly();
        endpoints.remove(endpoints.size() - 1).close();
    }

    /** Returns one snapshot per receiver. Throws if a thread of any endpoint has failed. */
    List<Deliveries> deliveries() throws IOException
    {
        final List<Deliveries> all = new ArrayList<>();
        for (final ChildJvm endpoint : endpoints)
        {
            all.add(Deliveries.parse(endpoint.call(Request.DELIVERIES.name())));
        }

        return all.subList(1, all.size());
    }

    /** Waits until every receiver has the messages or a gap, or the timeout expires, and returns the last snapshots. */
    List<Deliveries> await(final long count, final long timeoutNs) throws IOException
    {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        List<Deliveries> all = deliveries();
        while (all.stream().anyMatch((each) -> each.bulk() < count && each.gaps() == 0) &&
            System.nanoTime() - deadlineNs < 0)
        {
            Endpoint.sleepUntil(System.nanoTime() + POLL_INTERVAL_NS);
            all = deliveries();
        }

        return all;
    }

    @Override
    public void close()
    {
        endpoints.parallelStream().forEach(ChildJvm::close);
        directory.close();
    }
}
