package io.hearsay.internal.simnet.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.AuthenticatorDescriptor;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.SimulatedTrace;
import io.hearsay.internal.simnet.SimulatedTransport;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A deterministic cluster that runs in virtual time on one thread. The nodes run the real gossip agent with a simulated
 * network and clocks, and without encryption unless {@link #protections} is set. A {@link DeliveryLedger} checks every
 * delivery. Failure messages include the seed and the virtual time.
 * <pre>{@code
 * SimulatedCluster cluster = new SimulatedCluster(42)
 *     .link(SimulatedLink.LAN.withLoss(0.05))
 *     .set(EngineOption.MIN_MEMBERS, 3)
 *     .start(5);                                        // Each node has one client.
 * cluster.node(0).client().offer("hello");
 * cluster.runUntil(cluster::isComplete, 1_000_000_000); // Fails unless all clients receive the message.
 * cluster.crash(1);
 * cluster.restart(1);                                   // The node has a new ID and the same address.
 * cluster.run(5_000_000_000L);
 * }</pre>
 */
public final class SimulatedCluster
{
    private static final long CHECK_INTERVAL_NS = 10_000;
    /** The time that a slow or paused node may need to leave, in addition to the close timeout. */
    private static final long LEAVE_NS = 60_000_000_000L;
    private static final String SLOW_MEMBER_PREFIX = "Publishing is slowed down by member ";
    private static final String ISOLATION_PREFIX = "No other node ";

    private final SimulatedNetwork network;
    private final SplittableRandom random;
    private final DeliveryLedger ledger = new DeliveryLedger();
    private final PointToPointLedger pointToPointLedger = new PointToPointLedger(ledger);
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final NodeOptions options = new NodeOptions();
    private final SimulatedDiscovery discovery = new SimulatedDiscovery();
    private boolean isDisturbed;
    private Backlog backlog;
    private final UnsafeBuffer sharedStatus = SimulatedNode.newStatus(0);
    private final UnsafeBuffer offerBuffer = new UnsafeBuffer(BufferUtil.allocateDirectAligned(1 << 17, 64));

    /**
     * Creates an empty cluster. The system property <code>hearsay.sim.seed</code> overrides the random seed, and
     * <code>hearsay.sim.trace</code> writes a {@link SimulatedTrace} to a file.
     */
    public SimulatedCluster(final long seed)
    {
        final long actualSeed = ReplayOptions.seed(seed);
        network = new SimulatedNetwork(actualSeed);
        network.trace(ReplayOptions.trace());
        random = new SplittableRandom(actualSeed ^ 0x5DEE_CE66DL);
    }

    /** Sets an option, in its base unit, for nodes that start after this call. */
    public SimulatedCluster set(final EngineOption option, final long value)
    {
        options.configurations.add((settings) -> settings.set(option, value));
        return this;
    }

    /** Sets the default link between all nodes. */
    public SimulatedCluster link(final SimulatedLink link)
    {
        network.defaultLink(link);
        return this;
    }

    /** Configures the transports of nodes that start after this call. */
    public SimulatedCluster transports(final Consumer<SimulatedTransport> configuration)
    {
        options.transportConfiguration = configuration;
        return this;
    }

    /** Also runs agents before their deadlines, and fails if they find work, which reveals a missing deadline. */
    public SimulatedCluster auditDeadlines()
    {
        options.auditsDeadlines = true;
        return this;
    }

    /** Sets the virtual time that a duty cycle takes when it performs work. */
    public SimulatedCluster busyCycle(final long intervalNs)
    {
        options.busyCycleNs = intervalNs;
        return this;
    }

    /** Sets the key ID for nodes that start after this call, which simulates a different cluster key. */
    public SimulatedCluster key(final int id)
    {
        options.keyId = id;
        return this;
    }

    /** Replaces {@link ClearProtection}, for example with real encryption, for nodes that start after this call. */
    public SimulatedCluster protections(final Function<Settings, PacketProtection> factory)
    {
        options.protections = factory;
        return this;
    }

    /**
     * Starts further nodes without a client. {@link #isComplete()} ignores such nodes, so tests must check their
     * counters.
     */
    public SimulatedCluster withoutClients()
    {
        options.hasClients = false;
        return this;
    }

    /**
     * Sets the ring capacities, as powers of two, for the clients that {@link #start} and {@link #restart} attach. The
     * defaults are 64 KiB and 256 KiB. A delivered batch can use at most one eighth of the delivery ring.
     */
    public SimulatedCluster rings(final int publicationBytes, final int deliveryBytes)
    {
        options.publicationLength = publicationBytes;
        options.deliveryLength = deliveryBytes;
        return this;
    }

    /** Makes the clients of new nodes discard messages after checking them, which saves memory in long tests. */
    public SimulatedCluster discardMessages()
    {
        options.keepsMessages = false;
        return this;
    }

    /** Makes the nodes that start after this call sign their broadcasts. Without certificates, this is simulated. */
    public SimulatedCluster signedBroadcasts()
    {
        options.signsBroadcasts = true;
        ledger.maxPayloadLength(AuthenticatorDescriptor.MAX_PAYLOAD_LENGTH);
        return this;
    }

    /**
     * Sets the number of rows in each status table, {@link SimulatedNode#STATUS_ROWS} by default. Large clusters can
     * use 0 to save memory, in which case the nodes also share their histograms.
     */
    public SimulatedCluster statusRows(final int rows)
    {
        options.statusRows = rows;
        return this;
    }

    /** Assigns later nodes round-robin to zones, so that broadcasts are relayed even in a small cluster. */
    public SimulatedCluster zones(final int count)
    {
        options.zoneCount = count;

        return this;
    }

    /** Starts nodes with one client each, and gives every node the addresses of all nodes. */
    public SimulatedCluster start(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final SimulatedNode node = add();
            if (options.hasClients)
            {
                node.attach(options.newClient());
            }
        }
        discoverAll();
        return this;
    }

    /** Starts one node without attaching a client or updating discovery. */
    public SimulatedNode add()
    {
        final int index = nodes.size();
        final SimulatedNode node = newNode(index, addressOf(index));
        nodes.add(node);
        return node;
    }

    /** Sends the current discovery result to every running node. The result includes the node's local address. */
    public void discoverAll()
    {
        discovery.publishTo(nodes);
    }

    /**
     * Adds extra addresses, such as unreachable or malformed entries, to every node's discovery result. Replaces the
     * addresses from any previous call.
     */
    public void discoverOthers(final String... addresses)
    {
        discovery.others(addresses);
        discovery.publishTo(nodes);
    }

    /** Removes a node from the discovery result. The removed node still discovers the other nodes. */
    public void leaveDiscovery(final int index)
    {
        discovery.hide(index);
        discovery.publishTo(nodes);
    }

    /** Adds a previously removed node back to the discovery result. */
    public void joinDiscovery(final int index)
    {
        discovery.show(index);
        discovery.publishTo(nodes);
    }

    /** Stops a node gracefully and advances virtual time until the node has left. */
    public void stop(final int index)
    {
        final SimulatedNode node = nodes.get(index);
        node.leave();
        if (node.isRunning())
        {
            runUntil(() -> !node.isRunning(), node.settings().get(EngineOption.CLOSE_TIMEOUT) + LEAVE_NS);
        }
    }

    /** Starts a graceful shutdown without advancing virtual time, so that a scheduled event can call this method. */
    public void leave(final int index)
    {
        nodes.get(index).leave();
    }

    /** Stops a node abruptly, without notifying its peers or clients. */
    public void crash(final int index)
    {
        nodes.get(index).crash();
    }

    /**
     * Restarts a node at the same address with a new ID, empty state and a new client, and returns the new incarnation.
     * A running node is first stopped gracefully.
     */
    public SimulatedNode restart(final int index)
    {
        final SimulatedNode old = nodes.get(index);
        if (old.isRunning())
        {
            stop(index);
        }

        final SimulatedNode node = newNode(index, old.address());
        nodes.set(index, node);
        if (options.hasClients)
        {
            node.attach(options.newClient());
        }
        discovery.publishTo(nodes);
        return node;
    }

    /** Replaces a node that has stopped with a node at another address, without a client or a discovery result. */
    public SimulatedNode replace(final int index, final String address)
    {
        nodes.set(index, newNode(index, address));
        return nodes.get(index);
    }

    /** Returns the current incarnation of the node with a zero-based index. */
    public SimulatedNode node(final int index)
    {
        return nodes.get(index);
    }

    /** Returns the current incarnation of every node, including stopped nodes. */
    public List<SimulatedNode> nodes()
    {
        return Collections.unmodifiableList(nodes);
    }

    public SimulatedNetwork network()
    {
        return network;
    }

    /** Returns the record of offered and received broadcast messages. */
    public DeliveryLedger ledger()
    {
        return ledger;
    }

    /** Returns the record of offered and received point-to-point messages. */
    public PointToPointLedger pointToPointLedger()
    {
        return pointToPointLedger;
    }

    /** Returns the sum of a counter over the current incarnations of all nodes. */
    public long sum(final CounterDescriptor descriptor)
    {
        return nodes.stream().mapToLong((node) -> node.counter(descriptor)).sum();
    }

    /** Returns the sum of {@link SimulatedNode#messages} over all nodes. */
    public long messages(final CounterDescriptor descriptor)
    {
        return nodes.stream().mapToLong((node) -> node.messages(descriptor)).sum();
    }

    /** Sets the baseline of {@link #since} on every node, typically to exclude the traffic of joining. */
    public SimulatedCluster mark()
    {
        nodes.forEach(SimulatedNode::mark);
        return this;
    }

    /** Returns the number of datagrams of a packet type that all nodes have sent since {@link #mark()}. */
    public long sent(final byte type)
    {
        return nodes.stream().mapToLong((node) -> node.sent(type)).sum();
    }

    /** Returns the growth of a counter's {@link #sum} since {@link #mark()}. */
    public long since(final CounterDescriptor descriptor)
    {
        return nodes.stream().mapToLong((node) -> node.since(descriptor)).sum();
    }

    /** Runs until all running nodes see each other as members and the exchange of member entries has ended. */
    public SimulatedCluster awaitMembers()
    {
        final List<SimulatedNode> running = nodes.stream().filter(SimulatedNode::isRunning).toList();
        runUntil(() -> running.stream().allMatch((node) -> node.counter(CounterDescriptor.MEMBERS) == running.size()),
            LEAVE_NS);
        long copies;
        do
        {
            copies = sum(CounterDescriptor.PAYLOAD_COPIES);
            run(2 * ProtocolParameters.SYNC_INTERVAL_NS);
        }
        while (copies != sum(CounterDescriptor.PAYLOAD_COPIES));
        return this;
    }

    /**
     * Returns true if every open client on a running node has received all messages from running nodes that match its
     * subscription. Assumes that the clients were attached before the first offer.
     */
    public boolean isComplete()
    {
        // The backlog found by the previous call usually still exists, which avoids a full scan.
        if (backlog == null || backlog.count() == 0)
        {
            backlog = firstBacklog();
        }
        return backlog == null;
    }

    /** Advances virtual time by the given number of nanoseconds. */
    public void run(final long durationNs)
    {
        runUntilTime(() -> false, network.nowNs() + durationNs);
    }

    /**
     * Advances virtual time until a condition holds.
     *
     * @param condition the condition, which is evaluated within 10 µs of virtual time after each event.
     * @param maxDurationNs the timeout in nanoseconds.
     * @return the elapsed virtual time in nanoseconds.
     * @throws AssertionError if the timeout expires.
     */
    public long runUntil(final BooleanSupplier condition, final long maxDurationNs)
    {
        final long startNs = network.nowNs();
        if (!runUntilTime(condition, startNs + maxDurationNs))
        {
            final Backlog outstanding = firstBacklog();
            throw failure("The condition was not satisfied within " + maxDurationNs / 1_000 + " µs; " +
                (outstanding == null ? "all clients have received all messages" : outstanding.describe()), null);
        }

        return network.nowNs() - startNs;
    }

    /**
     * Removes all partitions, the datagram filter and the polling rate limits. Then waits until every message has been
     * delivered or reported as lost, and the counters agree with the deliveries. Links keep their loss and delay.
     *
     * @param maxDurationNs the timeout in nanoseconds.
     * @return the elapsed virtual time in nanoseconds.
     * @throws AssertionError if the cluster has not converged when the timeout expires.
     */
    public long settle(final long maxDurationNs)
    {
        return new ConvergenceCheck(this).settle(maxDurationNs);
    }

    /**
     * Fails if a node reported an unexpected error. Reports of messages abandoned on close, a node ID change or a low
     * path MTU are expected if the corresponding event was counted. Reports of isolation, slow members and rejected
     * packets are expected after a partition or a pause. A member with a slow client may also be reported as slow.
     */
    public void assertNoErrors()
    {
        final boolean hasMtuOrQueueDrops =
            network.count(NetworkEvent.TOO_LONG) + network.count(NetworkEvent.QUEUE_FULL) > 0;
        for (final SimulatedNode node : nodes)
        {
            int allowed = node.counter(CounterDescriptor.CLOSE_ABANDONED) > 0 ? 1 : 0;
            for (final Throwable error : node.errors())
            {
                final String message = String.valueOf(error.getMessage());
                final boolean isExpected =
                    isDisturbed() &&
                    (message.startsWith(ISOLATION_PREFIX) || message.startsWith("Rejected packet from ") ||
                    message.startsWith("Other members can reach ") || isAboutMinority(error)) ||
                    message.startsWith(SLOW_MEMBER_PREFIX) && (isDisturbed() || namesSlowConsumer(message)) ||
                    node.counter(CounterDescriptor.IDS_RENEWED) > 0 && message.startsWith("Node ID changed to") ||
                    (isDisturbed() || hasMtuOrQueueDrops) && isAboutLag(error) ||
                    hasMtuOrQueueDrops && message.contains("cannot receive messages longer than");
                if (!isExpected && --allowed < 0)
                {
                    throw failure(node.address() + " reported " + node.errors(), error);
                }
            }
        }
    }

    private static boolean isAboutMinority(final Throwable error)
    {
        return error instanceof Warning warning && warning.code() == Warning.Code.MINORITY;
    }

    private static boolean isAboutLag(final Throwable error)
    {
        return error instanceof Warning warning &&
            (warning.code() == Warning.Code.MEMBER_LAGGING || warning.code() == Warning.Code.NODE_LAGGING);
    }

    /**
     * Creates an AssertionError that includes the seed, the virtual time and the replay command. The cause may be null.
     */
    public AssertionError failure(final String message, final Throwable cause)
    {
        return new AssertionError(
            "seed=" + network.seed() + "L at " + network.nowNs() / 1_000 + " µs: " + message +
                "\nReplay with: " + ReplayOptions.command(network.seed()), cause);
    }

    /**
     * Records a fault that can make a node miss the start of a stream, which relaxes the checks of {@link #settle}.
     * Pauses and partitions are recorded automatically.
     */
    public void onDisturbed()
    {
        isDisturbed = true;
    }

    boolean isDisturbed()
    {
        return isDisturbed || network.count(NetworkEvent.BLOCKED) > 0 ||
            sum(CounterDescriptor.REJECTED_STALE) > 0;
    }

    /** Returns the scratch buffer in which clients encode offers. All clients run on one thread and share it. */
    UnsafeBuffer offerBuffer()
    {
        return offerBuffer;
    }

    NodeOptions options()
    {
        return options;
    }

    /** Returns the histogram buffer that is shared by all nodes without status rows. */
    UnsafeBuffer sharedStatus()
    {
        return sharedStatus;
    }

    private boolean namesSlowConsumer(final String message)
    {
        return nodes.stream().anyMatch((node) ->
            message.contains(node.address()) && node.counter(CounterDescriptor.DELIVERY_BACK_PRESSURED) > 0);
    }

    private boolean runUntilTime(final BooleanSupplier condition, final long limitNs)
    {
        try
        {
            // The test may have written to a ring buffer or called an agent directly since the previous run.
            nodes.forEach(SimulatedNode::wake);
            while (!condition.getAsBoolean())
            {
                if (network.nowNs() >= limitNs)
                {
                    return false;
                }
                network.step(limitNs);
                network.advance(Math.min(CHECK_INTERVAL_NS, limitNs - network.nowNs()));
            }

            return true;
        }
        catch (final RuntimeException | AssertionError error)
        {
            throw failure(error.toString(), error);
        }
        finally
        {
            if (network.trace() != null)
            {
                network.trace().flush();
            }
        }
    }

    private Backlog firstBacklog()
    {
        for (final SimulatedNode node : nodes)
        {
            for (final SimulatedClient client : node.clients())
            {
                for (final SimulatedNode origin : nodes)
                {
                    final Backlog outstanding = new Backlog(client, origin);
                    if (outstanding.count() > 0)
                    {
                        return outstanding;
                    }
                }
            }
        }

        return null;
    }

    /** The messages from one origin that a client has not yet received. */
    private final class Backlog
    {
        private final SimulatedClient client;
        private final SimulatedNode origin;

        private Backlog(final SimulatedClient client, final SimulatedNode origin)
        {
            this.client = client;
            this.origin = origin;
        }

        private long count()
        {
            return !client.node().isRunning() || !origin.isRunning() || client.closedReason() != 0 ? 0 :
                ledger.subscribedCount(client, origin.nodeId()) - received();
        }

        private long received()
        {
            return ledger.receivedCount(client, origin.nodeId());
        }

        private String describe()
        {
            return "client " + client.id() + " of " + client.node().address() + " has " + received() + " of " +
                ledger.subscribedCount(client, origin.nodeId()) + " messages of " + origin.address() +
                " and these gap notifications: " + client.gaps();
        }
    }

    private SimulatedNode newNode(final int index, final String address)
    {
        final SimulatedNode node = new SimulatedNode(this, index, address, options.newSettings(), random.split());
        node.wake();
        return node;
    }

    private static String addressOf(final int index)
    {
        return "10." + (index >>> 16 & 0xFF) + "." + (index >>> 8 & 0xFF) + "." + (index & 0xFF) + ":7400";
    }
}
