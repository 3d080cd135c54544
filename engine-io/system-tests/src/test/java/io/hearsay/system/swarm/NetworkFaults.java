package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.SimulatedTransport;
import io.hearsay.system.check.Fault;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;

/** The network of a {@link Cluster}. Faults can overlap, and each one ends by itself. */
final class NetworkFaults
{
    private static final int MIN_MTU = 1_152;

    private static final LinkRate HOST_RATE = new LinkRate(1_000_000_000, 2 << 20);
    private static final int ROUND_TRIPS = 10;
    /** The time until anti-entropy has repaired a lost push. */
    private static final long REPAIR_NS = TimeUnit.SECONDS.toNanos(1);

    private final Cluster cluster;
    private final SimulatedNetwork network;
    private final Map<String, NodeHistory> nodeByAddress = new HashMap<>();
    private final List<DropRule> dropRules = new ArrayList<>();
    private final List<Path> distantPaths = new ArrayList<>();
    private final List<Runnable> onRestore = new ArrayList<>();
    private SimulatedLink commonLink = SimulatedLink.LAN;
    private long receivedBytes;
    private final Set<NodeHistory> droppingRelays = new HashSet<>();

    private record Path(String from, String to)
    {
    }

    @FunctionalInterface
    private interface DropRule
    {
        boolean drops(NodeHistory from, NodeHistory to, int length);
    }

    NetworkFaults(final Cluster cluster, final SimulatedNetwork network)
    {
        this.cluster = cluster;
        this.network = network;
        network.filter(this::passes);
        network.observer(this::onEvent);
        restore();
    }

    /** Connects a process through a 1 Gbit/s interface. */
    void attach(final String address, final NodeHistory node)
    {
        nodeByAddress.put(address, node);
        node.addresses.add(address);
        network.limitHost(address, HOST_RATE);
    }

    /** Sets the delay, loss and reordering between all hosts, until {@link #restore()}. */
    void link(final SimulatedLink link)
    {
        cluster.log("all links become " + link);
        network.defaultLink(link);
        commonLink = link;
        poorNetwork(2 * (link.delay().maxNs() + link.reorderDelayNs()), Math.max(link.loss(), link.corruption()));
    }

    /** Runs an action during which the links lose no datagram at random. */
    void withoutLoss(final Runnable action)
    {
        network.defaultLink(commonLink.withLoss(0));
        action.run();
        network.defaultLink(commonLink);
    }

    /** Permanently delays the datagrams from a node to the other running nodes. */
    void delayOutbound(final int slot, final Duration delay)
    {
        final SimulatedLink link = SimulatedLink.LAN.withDelay(delay.toNanos(), delay.toNanos());
        cluster.running().forEach(other -> network.link(transport(slot).address(), other.host().address(), link));
        poorNetwork(delay.toNanos(), 0);
    }

    /** Sets the round-trip time between a node and the other running nodes, until {@link #restore()}. */
    void roundTripTime(final int slot, final Duration rtt)
    {
        cluster.log("the round-trip time to " + cluster.node(slot) + " becomes " + rtt);
        poorNetwork(rtt.toNanos(), 0);
        final String address = transport(slot).address();
        final SimulatedLink link = SimulatedLink.LAN.withDelay(rtt.toNanos() / 2, rtt.toNanos() / 2);
        for (final Application other : cluster.running())
        {
            final String otherAddress = other.host().transport().address();
            network.link(address, otherAddress, link).link(otherAddress, address, link);
            distantPaths.add(new Path(address, otherAddress));
        }
    }

    /** A small burst needs several round trips for slow start and repair. */
    private void poorNetwork(final long rttNs, final double loss)
    {
        final long startNs = cluster.nowNs();
        final long delayNs = ROUND_TRIPS * rttNs + Fault.lossDelayNs(loss);
        onRestore.add(() -> cluster.history().faults.add(
            new Fault(Fault.Kind.POOR_NETWORK, Set.of(), new Interval(startNs, cluster.nowNs()), delayNs, "")));
    }

    void restore()
    {
        onRestore.forEach(Runnable::run);
        onRestore.clear();
        network.defaultLink(SimulatedLink.LAN);
        commonLink = SimulatedLink.LAN;
        distantPaths.forEach(path -> network.link(path.from, path.to, null).link(path.to, path.from, null));
        distantPaths.clear();
    }

    /** Separates some nodes from all others, including those that start later. */
    void partition(final Duration duration, final int... slots)
    {
        final Set<NodeHistory> island = island("is partitioned", duration, slots);
        drop(duration, (from, to, length) -> island.contains(from) != island.contains(to));
    }

    /** Separates a node from all others until the returned action runs. */
    Runnable isolate(final int slot)
    {
        final NodeHistory node = cluster.node(slot).node();
        final long startNs = cluster.nowNs();
        final DropRule rule = (from, to, length) -> (from == node) != (to == node);
        cluster.log(node + " is partitioned");
        dropRules.add(rule);
        return () ->
        {
            cluster.log("the partition of " + node + " heals");
            dropRules.remove(rule);
            cluster.history().faults.add(
                new Fault(Fault.Kind.PARTITION, Set.of(node), new Interval(startNs, cluster.nowNs())));
        };
    }

    /** Drops the datagrams from some nodes to all other nodes, but not the datagrams in the opposite direction. */
    void partitionOutbound(final Duration duration, final int... slots)
    {
        final Set<NodeHistory> island = island("cannot send to the other nodes", duration, slots);
        drop(duration, (from, to, length) -> island.contains(from) && !island.contains(to));
    }

    /** Drops the datagrams from all other nodes to some nodes, but not the datagrams in the opposite direction. */
    void partitionInbound(final Duration duration, final int... slots)
    {
        final Set<NodeHistory> island = island("cannot receive from the other nodes", duration, slots);
        drop(duration, (from, to, length) -> !island.contains(from) && island.contains(to));
    }

    /** Drops a large share of the datagrams that a node receives, or of those that it sends. */
    void loseOneWay(
        final int slot, final boolean isInbound, final int percent, final Duration duration, final Dice dice)
    {
        final NodeHistory node = cluster.node(slot).node();
        final String description = "loses " + percent + "% of its " + (isInbound ? "inbound" : "outbound") + " traffic";
        cluster.inject(Fault.Kind.HEAVY_LOSS, slot, description, duration);
        drop(duration, (from, to, length) ->
            from != to && (isInbound ? to : from) == node && dice.below(100) < percent);
    }

    /** Breaks one direction of the path between two nodes, which can still communicate through a third. */
    void breakPath(final int fromSlot, final int toSlot, final Duration duration)
    {
        final NodeHistory source = cluster.node(fromSlot).node();
        final NodeHistory target = cluster.node(toSlot).node();
        cluster.history().faults.add(new Fault(
            Fault.Kind.BROKEN_LINK, Set.copyOf(List.of(source, target)),
            cluster.step(source + " cannot reach " + target, duration)));
        drop(duration, (from, to, length) -> from == source && to == target);
    }

    /** Drops the routed pushes that a node sends. The node still acknowledges the pushes that it should relay. */
    void dropRelayed(final int slot, final Duration duration)
    {
        final NodeHistory relay = cluster.node(slot).node();
        slowdown(Fault.Kind.LOST_PUSHES, slot, "silently drops relayed pushes", duration, REPAIR_NS);
        droppingRelays.add(relay);
        network.schedule(duration.toNanos(), () -> droppingRelays.remove(relay));
    }

    /** Silently drops the datagrams to a node that exceed a length. */
    void limitMtu(final int slot, final int maxLength, final Duration duration)
    {
        final NodeHistory target = cluster.node(slot).node();
        final Fault.Kind kind = maxLength < MIN_MTU ? Fault.Kind.UNSUPPORTED_MTU : Fault.Kind.LOW_MTU;
        cluster.inject(kind, slot, "has a path MTU of " + maxLength, duration);
        drop(duration, (from, to, length) -> to == target && length > maxLength);
    }

    void limitBandwidth(final int slot, final LinkRate rate, final Duration duration)
    {
        final String address = transport(slot).address();
        slowdown(Fault.Kind.SLOW_LINK, slot, "is limited to " + rate, duration,
            Fault.linkDelayNs(rate.bitsPerSecond(), rate.queueLength()));
        network.limitHost(address, rate);
        network.schedule(duration.toNanos(), () -> network.limitHost(address, HOST_RATE));
    }

    void fillSendBuffer(final int slot, final Duration duration)
    {
        final SimulatedTransport transport = transport(slot);
        cluster.inject(Fault.Kind.FULL_SEND_BUFFER, slot, "has a full send buffer", duration);
        transport.backPressured(true);
        network.schedule(duration.toNanos(), () -> transport.backPressured(false));
    }

    void dropMulticast(final int slot, final Duration duration)
    {
        final SimulatedTransport transport = transport(slot);
        if (transport.hasMulticast())
        {
            slowdown(Fault.Kind.LOST_PUSHES, slot, "receives no multicast", duration, REPAIR_NS);
            transport.multicast(0);
            network.schedule(duration.toNanos(), () -> transport.multicast(SimulatedNetwork.MAX_DATAGRAM_LENGTH));
        }
    }

    void inject(final int fromSlot, final int toSlot, final byte[] datagram)
    {
        network.inject(transport(fromSlot).address(), transport(toSlot).address(), datagram);
    }

    /** Returns the bytes that have reached running nodes. */
    long receivedBytes()
    {
        return receivedBytes;
    }

    long count(final NetworkEvent event)
    {
        return network.count(event);
    }

    long traceHash()
    {
        return network.traceHash();
    }

    private SimulatedTransport transport(final int slot)
    {
        return cluster.node(slot).host().transport();
    }

    private Set<NodeHistory> island(final String description, final Duration duration, final int[] slots)
    {
        final Set<NodeHistory> island = new LinkedHashSet<>();
        Arrays.stream(slots).forEach(slot -> island.add(cluster.node(slot).node()));
        final Interval period = cluster.step(island + " " + description, duration);
        cluster.history().faults.add(new Fault(Fault.Kind.PARTITION, island, period));
        return island;
    }

    private void slowdown(
        final Fault.Kind kind, final int slot, final String description, final Duration duration, final long delayNs)
    {
        final NodeHistory node = cluster.node(slot).node();
        cluster.history().faults.add(
            new Fault(kind, Set.of(node), cluster.step(node + " " + description, duration), delayNs, ""));
    }

    private void drop(final Duration duration, final DropRule rule)
    {
        dropRules.add(rule);
        network.schedule(duration.toNanos(), () -> dropRules.remove(rule));
    }

    private void onEvent(
        final long nowNs, final NetworkEvent event, final String from, final String to, final byte[] packet)
    {
        if (event == NetworkEvent.ARRIVED)
        {
            receivedBytes += packet.length;
        }
    }

    private boolean passes(final String from, final String to, final byte[] packet)
    {
        if (droppingRelays.contains(nodeByAddress.get(from)) && packet.length > PacketFlyweight.FLAGS_OFFSET &&
            (packet[PacketFlyweight.FLAGS_OFFSET] & PacketFlyweight.ROUTED) != 0)
        {
            return false;
        }
        for (final DropRule rule : dropRules)
        {
            if (rule.drops(nodeByAddress.get(from), nodeByAddress.get(to), packet.length))
            {
                return false;
            }
        }
        return true;
    }
}
