package io.hearsay.system.support;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.agrona.CloseHelper;

/**
 * Hosts in network namespaces whose uplinks and downlinks are rate-limited. Not thread-safe.
 * <pre>
 *   host 0 [tbf] --- [tbf] router 0 [tbf] near --delay line-- far [tbf] router 1 [tbf] --- [tbf] host 1
 *   host 2 [tbf] --- [tbf]                                                       [tbf] --- [tbf] host 3
 * </pre>
 * Without a zone link, all hosts are connected to router 0.
 */
public final class SwitchedNetwork implements AutoCloseable
{
    /** The length of the queue between a router and each of its hosts. */
    public static final int DOWNLINK_QUEUE_KB = 256;

    /** The default transmit queue of a Linux interface holds 1,000 packets. */
    private static final int UPLINK_QUEUE_KB = 1_500;
    private static final Pattern SENT_BYTES = Pattern.compile("Sent (\\d+) bytes");

    private final List<Namespace> routers = new ArrayList<>();
    private final List<Namespace> hosts = new ArrayList<>();

    /** Creates the network. The zone link is null for a single zone. */
    public SwitchedNetwork(final int hostCount, final int hostMbps, final Link zoneLink) throws IOException
    {
        try
        {
            routers.add(zoneLink == null ? Namespace.create() : Namespace.withDelayLine(zoneLink.rttMs()));
            if (zoneLink != null)
            {
                addSecondZone(zoneLink);
            }
            for (final Namespace router : routers)
            {
                router.enableForwarding();
            }
            for (int i = 0; i < hostCount; i++)
            {
                addHost(i, hostMbps);
            }
            for (final Namespace host : hosts)
            {
                // The kernel reports the carrier with a delay, and JGroups refuses to bind before that.
                host.run("timeout 10 sh -c 'until ip link show eth0 | grep -q \"state UP\"; do sleep 0.05; done'");
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Creates a network with a single zone. */
    public SwitchedNetwork(final int hostCount, final int hostMbps) throws IOException
    {
        this(hostCount, hostMbps, null);
    }

    public int hostCount()
    {
        return hosts.size();
    }

    public Namespace host(final int index)
    {
        return hosts.get(index);
    }

    /** Returns the router that a host is connected to. */
    public Namespace router(final int index)
    {
        return routers.get(index % routers.size());
    }

    /** Limits the rate of a host's uplink and downlink. */
    public void limitRate(final int index, final int mbps) throws IOException
    {
        host(index).limitRate("eth0", mbps, UPLINK_QUEUE_KB);
        router(index).limitRate("host" + index, mbps, DOWNLINK_QUEUE_KB);
    }

    public String address(final int index)
    {
        return subnet(index) + ".2";
    }

    /** Returns the name of a host's zone, which is empty if there is only one zone. */
    public String zone(final int index)
    {
        return routers.size() == 1 ? "" : "zone-" + index % routers.size();
    }

    /**
     * Returns the bytes, including headers, that have crossed the link that all broadcasts of host 0 must take. This is
     * the zone link if there is one, and otherwise the host's uplink.
     */
    public long bottleneckBytes() throws IOException
    {
        final String output = routers.size() == 1 ?
            hosts.get(0).run("tc -s qdisc show dev eth0") : routers.get(0).run("tc -s qdisc show dev near");
        final Matcher matcher = SENT_BYTES.matcher(output);
        if (!matcher.find())
        {
            throw new IOException("The output of tc contains no byte counter: " + output);
        }

        return Long.parseLong(matcher.group(1));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(hosts);
        CloseHelper.closeAll(routers);
    }

    private String subnet(final int index)
    {
        return "10." + index % routers.size() + '.' + index;
    }

    private void addSecondZone(final Link link) throws IOException
    {
        routers.add(Namespace.create());
        routers.get(0).ip("link set far netns " + routers.get(1).pid());
        for (int zone = 0; zone < routers.size(); zone++)
        {
            final String device = zone == 0 ? "near" : "far";
            routers.get(zone).ip(
                "link set " + device + Namespace.DELAY_LINE_UP, "route add 10." + (1 - zone) + ".0.0/16 dev " + device);
            routers.get(zone).limitRate(device, link.mbps(), link.queueKb());
        }
    }

    private void addHost(final int index, final int mbps) throws IOException
    {
        final Namespace host = Namespace.create();
        hosts.add(host);
        final Namespace router = router(index);
        final String port = "host" + index;
        router.ip(
            "link add name " + port + " type veth peer name eth0 netns " + host.pid(),
            "address add " + subnet(index) + ".1/24 dev " + port,
            "link set " + port + " up");
        host.ip(
            "link set lo up",
            "address add " + address(index) + "/24 dev eth0",
            "link set eth0 gso_max_segs 1 up",
            "route add default via " + subnet(index) + ".1");
        limitRate(index, mbps);
    }
}
