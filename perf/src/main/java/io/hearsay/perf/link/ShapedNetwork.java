package io.hearsay.perf.link;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.system.support.Link;
import io.hearsay.system.support.Namespace;
import org.agrona.CloseHelper;

/**
 * Network namespaces that are connected through one bottleneck. Not thread-safe.
 * <pre>
 * sender 0 --veth--+
 *                  +-- router [tbf] near --delay line-- far receiver
 * sender n --veth--+
 * </pre>
 * The queue is in the router because a queue on the sender's interface would apply back pressure to its sockets instead
 * of dropping packets. Only traffic to the receiver is rate-limited. Traffic between senders is not delayed either.
 */
final class ShapedNetwork implements AutoCloseable
{
    static final String RECEIVER_ADDRESS = "10.1.0.2";

    private static final String SENDER_NETWORKS = "10.2.0.0/16";
    private static final Pattern QUEUE_COUNTERS = Pattern.compile("Sent \\d+ bytes (\\d+) pkt \\(dropped (\\d+)");

    private final List<Namespace> senders = new ArrayList<>();
    private Namespace router;
    private Namespace receiver;

    /** The numbers of packets that the bottleneck has forwarded and dropped. */
    record QueueCounters(long forwarded, long dropped)
    {
        double dropPercentSince(final QueueCounters start)
        {
            final long drops = dropped - start.dropped;
            return 100.0 * drops / (drops + forwarded - start.forwarded);
        }
    }

    /** Creates the network. Its TCP senders use the given congestion control algorithm. */
    ShapedNetwork(final Link link, final int senderCount, final String congestionControl) throws IOException
    {
        try
        {
            createBottleneck(link);
            for (int i = 0; i < senderCount; i++)
            {
                addSender(i, congestionControl);
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Returns the reason why this machine cannot create a shaped network, if there is one. */
    static Optional<String> unavailableReason()
    {
        try
        {
            new ShapedNetwork(new Link(1, 1, 10), 1, "reno").close();
            return Optional.empty();
        }
        catch (final IOException ex)
        {
            return Optional.of(
                "Cannot create a shaped link. Run as root on Linux with veth, TUN and tbf support, and install " +
                "iproute2 (ip, tc), util-linux and perl. Cause: " + ex.getMessage());
        }
    }

    static String defaultCongestionControl() throws IOException
    {
        try (Namespace namespace = Namespace.create())
        {
            return namespace.run("cat /proc/sys/net/ipv4/tcp_congestion_control");
        }
    }

    static String senderAddress(final int index)
    {
        return "10.2." + index + ".2";
    }

    Namespace sender(final int index)
    {
        return senders.get(index);
    }

    Namespace receiver()
    {
        return receiver;
    }

    /** Starts or ends an outage, during which the router silently discards packets in both directions. */
    void outage(final boolean isActive) throws IOException
    {
        final String route = "route " + (isActive ? "add" : "delete") + " blackhole ";
        final List<String> commands = new ArrayList<>(List.of(route + RECEIVER_ADDRESS));
        for (int i = 0; i < senders.size(); i++)
        {
            commands.add(route + senderAddress(i) + " table 1");
        }
        router.ip(commands.toArray(String[]::new));
    }

    QueueCounters queueCounters() throws IOException
    {
        final String output = router.run("tc -s qdisc show dev near");
        final Matcher matcher = QUEUE_COUNTERS.matcher(output);
        if (!matcher.find())
        {
            throw new IOException("The output of tc contains no packet counters: " + output);
        }

        return new QueueCounters(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(senders);
        CloseHelper.closeAll(receiver, router);
    }

    private void createBottleneck(final Link link) throws IOException
    {
        receiver = Namespace.create();
        router = Namespace.withDelayLine(link.rttMs());
        router.ip(
            "link set far netns " + receiver.pid(),
            "address add 10.1.0.1/24 dev near",
            "link set near" + Namespace.DELAY_LINE_UP,
            // Routes in table 1 apply only to packets from the receiver, so an outage does not separate the senders.
            "rule add iif near table 1");
        receiver.ip(
            "link set lo up",
            "address add " + RECEIVER_ADDRESS + "/24 dev far",
            "link set far" + Namespace.DELAY_LINE_UP,
            "route add " + SENDER_NETWORKS + " dev far");

        router.enableForwarding();
        router.limitRate("near", link.mbps(), link.queueKb());
    }

    private void addSender(final int index, final String congestionControl) throws IOException
    {
        final Namespace sender = Namespace.create();
        senders.add(sender);
        final String port = "sender" + index;
        final String gateway = "10.2." + index + ".1";
        router.ip(
            "link add name " + port + " type veth peer name eth0 netns " + sender.pid(),
            "address add " + gateway + "/24 dev " + port,
            "link set " + port + " mtu " + Namespace.MTU + " up");
        sender.ip(
            "link set lo up",
            "address add " + senderAddress(index) + "/24 dev eth0",
            // The kernel segments TCP and UDP before the veth device, so the queue receives individual packets.
            "link set eth0 mtu " + Namespace.MTU + " gso_max_segs 1 up",
            "route add default via " + gateway + " congctl " + congestionControl);
    }
}
