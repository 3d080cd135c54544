package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import io.hearsay.system.support.Namespace;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import static io.hearsay.perf.defaults.ProcessCluster.percentile;

/**
 * Compares the <code>systems</code> (hearsay, hearsay-tcp and jgroups) at each percentage of <code>loss</code> (0 and
 * 1), with three processes each, default settings and 64-byte messages. The clusters warm up for at most
 * <code>warmup</code> (30) seconds each, and then alternate in <code>slices</code> (7) measurements of requests at 100
 * per second, of a broadcast and its echo at 1,000 per second, and of a flood.
 * <p>
 * All processes share a network namespace, which needs root and nftables. Its loopback interface has an MTU of 1,500
 * bytes and no segmentation offload, so that the loss affects single IP packets of both protocols alike.
 */
public final class TransportRig implements Rig
{
    private static final int ECHO_RATE = 1_000;
    private static final List<Workload> WORKLOADS = List.of(Workload.REQUEST, Workload.ECHO, Workload.FLOOD);

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final Map<String, ProcessCluster> clusters = new LinkedHashMap<>();
        try (Namespace host = Namespace.create())
        {
            host.ip("link set lo mtu " + Namespace.MTU + " gso_max_segs 1 up");
            for (final String system : options.texts("systems", "hearsay,hearsay-tcp,jgroups"))
            {
                clusters.put(system, new ProcessCluster(system, List.of(), host.launcher()));
                final Row ramp = new Row().of("system", system);
                clusters.get(system).warmUp(WORKLOADS, options.number("warmup", 30), ramp);
                out.println(ramp);
            }

            final List<String> order = new ArrayList<>(clusters.keySet());
            for (final String percent : options.texts("loss", "0,1"))
            {
                host.run("nft 'flush ruleset; table ip loss { chain input { type filter hook input priority 0; " +
                    "numgen random mod 100 < " + Integer.parseInt(percent) + " drop; }; }'");
                for (int slice = 0; slice < options.number("slices", 7); slice++)
                {
                    for (final String system : order)
                    {
                        final Row row = new Row().of("loss %", percent).of("system", system);
                        results.add(measure(clusters.get(system), row));
                        out.println(row);
                    }
                    Collections.reverse(order);
                }
            }
        }
        finally
        {
            CloseHelper.closeAll(clusters.values());
        }
    }

    private static Row measure(final ProcessCluster cluster, final Row row) throws IOException
    {
        final int rate = Workload.REQUEST.rate();
        final double[] requests = cluster.latenciesUs(Workload.REQUEST, rate / 2, rate);
        final double[] echoes = cluster.latenciesUs(Workload.ECHO, ECHO_RATE, ECHO_RATE);
        return row.metric("request p50 µs", percentile(requests, 50))
            .metric("request p99 µs", percentile(requests, 99))
            .metric("echo p50 µs", percentile(echoes, 50)).metric("echo p99 µs", percentile(echoes, 99))
            .metric("thousand messages/s", cluster.flood(Workload.FLOOD, 1_000).thousandsPerSecond());
    }
}
