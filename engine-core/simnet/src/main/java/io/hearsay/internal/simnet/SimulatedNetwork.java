package io.hearsay.internal.simnet;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.SplittableRandom;

import org.agrona.BufferUtil;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A discrete-event simulation of a datagram network. Virtual time jumps from one event to the next, and the same seed
 * always produces the same events (see {@link #traceHash()}).
 * <p>
 * Events with equal times run in the order in which they were scheduled. A path is an ordered pair of addresses. Each
 * path has a {@link SimulatedLink} and can be blocked independently of the reverse path.
 * <pre>{@code
 * SimulatedNetwork network = new SimulatedNetwork(42).defaultLink(SimulatedLink.LAN.withLoss(0.05));
 * SimulatedTransport a = network.open("10.0.0.1:7400");
 * SimulatedTransport b = network.open("10.0.0.2:7400");
 * a.send(a.resolve("10.0.0.2:7400"), packet, 0, length);
 * network.advance(1_000_000); // One millisecond of virtual time passes.
 * b.poll(handler, 10);
 * }</pre>
 * Not thread-safe. Memory use grows with the number of datagrams in flight and the number of addresses ever used.
 */
public final class SimulatedNetwork
{
    /**
     * The name of the default group of addresses in the simulated network. An address belongs to this group unless it
     * is assigned to another group.
     */
    public static final String OTHERS = "";

    /** The maximum UDP payload over IPv4, in bytes. */
    public static final int MAX_DATAGRAM_LENGTH = 65_507;

    private static final long NEVER = -1;

    /** The first retransmission timeout of TCP, and the limit at which a host abandons a closed connection. */
    private static final long MIN_RETRANSMISSION_NS = 200_000_000L;
    private static final long MAX_RETRANSMISSION_NS = 60_000_000_000L;

    final UnsafeBuffer receiveBuffer = new UnsafeBuffer(BufferUtil.allocateDirectAligned(1 << 16, 64));

    private final long seed;
    private final SplittableRandom random;
    private final SimulatedAddresses addresses = new SimulatedAddresses();
    private final EventQueue events = new EventQueue();
    private final Int2ObjectHashMap<InterfaceQueue> egress = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<InterfaceQueue> ingress = new Int2ObjectHashMap<>();
    private final LinkTable links = new LinkTable();
    private final AddressTranslation translation = new AddressTranslation();

    /** The unbound addresses whose host is running, and therefore refuses packets. Any other is silent. */
    private final BitSet refusing = new BitSet();
    private final NetworkRecorder recorder = new NetworkRecorder(addresses);
    private SimulatedTransport[] transports = new SimulatedTransport[16];
    private SimulatedLink defaultLink = SimulatedLink.LAN;
    private DatagramFilter filter;
    private long nowNs;

    /** Creates an empty network at virtual time 0. The seed determines all random delays and faults. */
    public SimulatedNetwork(final long seed)
    {
        this.seed = seed;
        random = new SplittableRandom(seed);
    }

    /** Returns the random seed with which this network was created. */
    public long seed()
    {
        return seed;
    }

    /** Returns the virtual time in nanoseconds since the network was created. */
    public long nowNs()
    {
        return nowNs;
    }

    /** Sets the default delay, bandwidth and fault rates of network paths. Datagrams in flight are not affected. */
    public SimulatedNetwork defaultLink(final SimulatedLink link)
    {
        defaultLink = link;
        return this;
    }

    /**
     * Overrides the link between two addresses in one direction.
     *
     * @param from the source address.
     * @param to the destination address.
     * @param link the link to use, or null to restore the default.
     * @return this for a fluent API.
     */
    public SimulatedNetwork link(final String from, final String to, final SimulatedLink link)
    {
        links.link(addresses.indexOf(from), addresses.indexOf(to), link);
        return this;
    }

    /**
     * Limits the bandwidth of one host's network interface. The interface has one outgoing queue and one incoming
     * queue, each shared by the traffic of all peers.
     *
     * @param address the address of the host.
     * @param rate the bandwidth and queue length in each direction.
     */
    public void limitHost(final String address, final LinkRate rate)
    {
        egress.put(addresses.indexOf(address), new InterfaceQueue(rate));
        ingress.put(addresses.indexOf(address), new InterfaceQueue(rate));
    }

    /** Limits the total rate at which a host sends, and leaves the rate at which it receives unchanged. */
    public void limitUplink(final String address, final LinkRate rate)
    {
        egress.put(addresses.indexOf(address), new InterfaceQueue(rate));
    }

    /**
     * Makes a host's links, rate limits and partitions apply to its new address too. They are still configured with the
     * host's first address.
     */
    public void inherit(final String newAddress, final String previousAddress)
    {
        links.inherit(addresses.indexOf(newAddress), addresses.indexOf(previousAddress));
    }

    /** Drops all further datagrams from one address to another. Datagrams in flight still arrive. */
    public void block(final String from, final String to)
    {
        links.block(addresses.indexOf(from), addresses.indexOf(to));
    }

    /** Restores a path that was blocked by {@link #block(String, String)}. */
    public void unblock(final String from, final String to)
    {
        links.unblock(addresses.indexOf(from), addresses.indexOf(to));
    }

    /** Blocks all paths between two sets of addresses, in both directions. */
    public void partition(final Collection<String> left, final Collection<String> right)
    {
        for (final String a : left)
        {
            for (final String b : right)
            {
                block(a, b);
                block(b, a);
            }
        }
    }

    /**
     * Moves addresses into a named group. Groups can be partitioned without storing every pair of addresses.
     * <pre>{@code
     * network.group("island", List.of("10.0.0.1:7400", "10.0.0.2:7400"));
     * network.separate("island", SimulatedNetwork.OTHERS);    // Blocks both directions.
     * network.blockGroups("island", SimulatedNetwork.OTHERS); // Blocks one direction.
     * network.heal();
     * }</pre>
     *
     * @param name the name of the group, which is created if necessary.
     * @param members the addresses, which need not be bound yet.
     */
    public void group(final String name, final Collection<String> members)
    {
        members.forEach((member) -> links.group(name, addresses.indexOf(member)));
    }

    /**
     * Drops all further datagrams from one named group of addresses to another. The source and destination may be the
     * same group.
     */
    public void blockGroups(final String from, final String to)
    {
        links.blockGroups(from, to);
    }

    /** Restores the paths that were blocked by {@link #blockGroups}. */
    public void unblockGroups(final String from, final String to)
    {
        links.unblockGroups(from, to);
    }

    /** Blocks all paths between two address groups, in both directions. */
    public void separate(final String left, final String right)
    {
        blockGroups(left, right);
        blockGroups(right, left);
    }

    /**
     * Ends all simulated network partitions. The named address groups that were used to define the partitions remain
     * available.
     */
    public void heal()
    {
        links.heal();
    }

    /** Sets a filter that can drop datagrams, or removes it if null. Drops count as {@link NetworkEvent#BLOCKED}. */
    public void filter(final DatagramFilter datagramFilter)
    {
        filter = datagramFilter;
    }

    /** Replaces the observer that is notified of every network event. Null removes the observer. */
    public void observer(final NetworkObserver networkObserver)
    {
        recorder.observer(networkObserver);
    }

    /** Starts writing every network event to a trace, or stops tracing if the argument is null. */
    public void trace(final SimulatedTrace networkTrace)
    {
        recorder.trace(networkTrace);
    }

    /** Returns the current trace, or null if tracing is disabled. */
    public SimulatedTrace trace()
    {
        return recorder.trace();
    }

    /** Returns how often a type of network event has occurred. */
    public long count(final NetworkEvent event)
    {
        return recorder.count(event);
    }

    /** Returns a hash of the times, addresses and payloads of all network events, for comparing two simulation runs. */
    public long traceHash()
    {
        return recorder.hash();
    }

    /**
     * Creates a transport that is bound to an address.
     *
     * @param address the local address as host:port.
     * @return the new transport.
     * @throws IllegalStateException if the address is in use.
     */
    public SimulatedTransport open(final String address)
    {
        final SimulatedTransport transport = new SimulatedTransport(this, addresses.indexOf(address));
        bind(transport);
        return transport;
    }

    /**
     * Sends a datagram with an arbitrary source address, as an attacker or a faulty node could.
     *
     * @param from the source address that the receiver sees.
     * @param to the destination address.
     * @param packet the UDP payload, which is copied.
     */
    public void inject(final String from, final String to, final byte[] packet)
    {
        if (packet.length > MAX_DATAGRAM_LENGTH)
        {
            throw new IllegalArgumentException(
                "Cannot inject " + packet.length + " bytes: the maximum datagram length is " + MAX_DATAGRAM_LENGTH +
                ".");
        }
        transmit(addresses.indexOf(from), addresses.indexOf(to), packet.clone());
    }

    /** Schedules an action to run after {@code delayNs} nanoseconds of virtual time. */
    public void schedule(final long delayNs, final Runnable action)
    {
        events.add(nowNs + delayNs, action);
    }

    /**
     * Advances virtual time to the next event and runs that event.
     *
     * @param limitNs the latest time to advance to.
     * @return false if no event was due by the limit, in which case the time has advanced to the limit.
     */
    public boolean step(final long limitNs)
    {
        if (events.isEmpty() || events.firstNs() > limitNs)
        {
            nowNs = Math.max(nowNs, limitNs);
            return false;
        }

        nowNs = events.firstNs();
        final Object event = events.poll();
        if (event instanceof Datagram)
        {
            arrive((Datagram)event);
        }
        else
        {
            ((Runnable)event).run();
        }

        return true;
    }

    /** Advances virtual time by {@code durationNs} nanoseconds and runs all events that become due. */
    public void advance(final long durationNs)
    {
        final long limitNs = nowNs + durationNs;
        while (step(limitNs))
        {
            // Each call of step() runs one event.
        }
    }

    SimulatedAddresses addresses()
    {
        return addresses;
    }

    /** Decides whether the host of an unbound address refuses what is sent there, or is silent, as by default. */
    public void refuse(final String address, final boolean isRefusing)
    {
        refusing.set(addresses.indexOf(address), isRefusing);
    }

    /** Makes an address a load balancer, which sends each new flow to a random one of the given addresses. */
    public void balance(final String service, final Collection<String> backends)
    {
        translation.addService(addresses.indexOf(service), backends.stream().mapToInt(addresses::indexOf).toArray());
    }

    /** Returns the address of an ephemeral port, whose datagrams take the paths of the transport's own address. */
    int openPort(final int host, final int number)
    {
        final String name = addresses.name(host);
        final int port = addresses.indexOf(name.substring(0, name.lastIndexOf(':') + 1) + number + "/" + host);
        translation.addPort(port, host);
        return port;
    }

    void onExit(final int address)
    {
        refusing.set(address);
        for (final SimulatedTransport transport : transports)
        {
            if (transport != null)
            {
                transport.onExit(address);
            }
        }
    }

    /** Tries a connection, and runs an action when its refusal arrives. */
    void checkPort(final int from, final int to, final Runnable onRefused)
    {
        trySignal(from, to, () ->
        {
            if (refusing.get(to))
            {
                trySignal(to, from, onRefused);
            }
        });
    }

    /** Sends a TCP segment, retransmits it while it is lost, and runs an action when it arrives. */
    void signal(final int from, final int to, final Runnable onArrival)
    {
        signal(from, to, onArrival, MIN_RETRANSMISSION_NS);
    }

    private void signal(final int from, final int to, final Runnable onArrival, final long timeoutNs)
    {
        if (!trySignal(from, to, onArrival) && timeoutNs < MAX_RETRANSMISSION_NS)
        {
            schedule(timeoutNs, () -> signal(from, to, onArrival, 2 * timeoutNs));
        }
    }

    /** A packet of the kernel is subject to partitions, loss and delay. Returns false if it is lost. */
    private boolean trySignal(final int from, final int to, final Runnable onArrival)
    {
        final SimulatedLink link = links.linkOf(from, to, defaultLink);
        final boolean isLost = links.isBlocked(from, to) || happens(link.loss());
        if (!isLost)
        {
            schedule(link.delay().next(random), onArrival);
        }
        return !isLost;
    }

    void transmitMulticast(final int from, final byte[] packet)
    {
        final long sentNs = passInterface(egress.get(links.original(from)), packet.length);
        for (int to = 0; to < transports.length; to++)
        {
            if (to != from && transports[to] != null && transports[to].receivesMulticast(packet.length))
            {
                route(from, to, packet.clone(), sentNs);
            }
        }
    }

    void transmit(final int from, final int to, final byte[] packet)
    {
        final long sentNs = passInterface(egress.get(links.original(translation.hostOf(from))), packet.length);
        route(from, translation.destination(from, to, random), packet, sentNs);
    }

    private long passInterface(final InterfaceQueue queue, final int length)
    {
        return queue == null ? nowNs : queue.offer(nowNs, length);
    }

    private void route(final int source, final int destination, final byte[] packet, final long sentNs)
    {
        final int from = translation.hostOf(source);
        final int to = translation.hostOf(destination);
        record(NetworkEvent.SENT, from, to, packet);
        if (sentNs == InterfaceQueue.DROPPED)
        {
            record(NetworkEvent.QUEUE_FULL, from, to, packet);
            return;
        }
        if (links.isBlocked(from, to) ||
            filter != null && !filter.passes(addresses.name(from), addresses.name(to), packet))
        {
            record(NetworkEvent.BLOCKED, from, to, packet);
            return;
        }

        final SimulatedLink link = links.linkOf(from, to, defaultLink);
        if (packet.length > link.maxLength())
        {
            record(NetworkEvent.TOO_LONG, from, to, packet);
            return;
        }

        final long departureNs = link.rate().isLimited() ? enqueue(link.rate(), from, to, packet.length) : nowNs;
        if (departureNs == NEVER)
        {
            record(NetworkEvent.QUEUE_FULL, from, to, packet);
            return;
        }
        if (happens(link.loss()))
        {
            record(NetworkEvent.LOST, from, to, packet);
            return;
        }

        if (happens(link.duplication()))
        {
            record(NetworkEvent.DUPLICATED, from, to, packet);
            dispatch(link, Math.max(sentNs, departureNs), new Datagram(source, destination, packet.clone()));
        }
        dispatch(link, Math.max(sentNs, departureNs), new Datagram(source, destination, packet));
    }

    /** Queues a datagram on a bandwidth-limited path. Returns the departure time, or NEVER if the queue is full. */
    private long enqueue(final LinkRate rate, final int from, final int to, final int length)
    {
        final long endNs = Math.max(nowNs, links.queueEndNs(from, to));
        if (!rate.hasCapacity(endNs - nowNs, length))
        {
            return NEVER;
        }

        final long departureNs = endNs + rate.durationNs(length);
        links.queueEndNs(from, to, departureNs);
        return departureNs;
    }

    /** Registers a transport as the receiver for its address. */
    void bind(final SimulatedTransport transport)
    {
        final int addressIndex = transport.addressIndex();
        if (addressIndex >= transports.length)
        {
            transports = Arrays.copyOf(transports, Math.max(addressIndex + 1, transports.length * 2));
        }
        if (transports[addressIndex] != null)
        {
            throw new IllegalStateException("Cannot bind " + transport.address() + ": the address is already in use.");
        }
        transports[addressIndex] = transport;
        refusing.clear(addressIndex);
    }

    void unbind(final SimulatedTransport transport, final int addressIndex)
    {
        if (transports[addressIndex] == transport)
        {
            transports[addressIndex] = null;
        }
    }

    private void dispatch(final SimulatedLink link, final long departureNs, final Datagram datagram)
    {
        final int from = datagram.from();
        final int to = datagram.to();
        final byte[] packet = datagram.packet();
        long delayNs = link.delay().next(random);
        if (happens(link.reordering()))
        {
            record(NetworkEvent.DELAYED, from, to, packet);
            delayNs += random.nextLong(link.reorderDelayNs() + 1);
        }
        if (packet.length > 0 && happens(link.corruption()))
        {
            final int bit = random.nextInt(packet.length * 8);
            packet[bit >>> 3] ^= (byte)(1 << (bit & 7));
            record(NetworkEvent.CORRUPTED, from, to, packet);
        }
        events.add(departureNs + delayNs, datagram);
    }

    private void arrive(final Datagram datagram)
    {
        final int host = links.original(translation.hostOf(datagram.to()));
        final long receivedNs = passInterface(ingress.get(host), datagram.packet().length);
        if (receivedNs == InterfaceQueue.DROPPED)
        {
            record(NetworkEvent.QUEUE_FULL, datagram.from(), datagram.to(), datagram.packet());
        }
        else if (receivedNs == nowNs)
        {
            receive(datagram);
        }
        else
        {
            schedule(receivedNs - nowNs, () -> receive(datagram));
        }
    }

    private void receive(final Datagram datagram)
    {
        final int to = translation.hostOf(datagram.to());
        final int source = translation.source(datagram.from(), datagram.to());
        final SimulatedTransport transport = to < transports.length ? transports[to] : null;
        final NetworkEvent event;
        if (transport == null)
        {
            event = NetworkEvent.UNREACHABLE;
            refuseFlow(datagram.from(), to);
        }
        else if (transport.enqueue(
            source == datagram.from() ? datagram : new Datagram(source, datagram.to(), datagram.packet())))
        {
            event = NetworkEvent.ARRIVED;
        }
        else
        {
            event = NetworkEvent.OVERFLOWED;
        }
        record(event, datagram.from(), to, datagram.packet());
    }

    /** Only the connected socket of a flow receives "port unreachable". */
    private void refuseFlow(final int port, final int to)
    {
        final int host = translation.hostOf(port);
        final SimulatedTransport sender = host != port && refusing.get(to) ? transports[host] : null;
        if (sender != null)
        {
            trySignal(to, host, () -> sender.onRefused(port));
        }
    }

    private boolean happens(final double probability)
    {
        return probability > 0 && random.nextDouble() < probability;
    }

    private void record(final NetworkEvent event, final int from, final int to, final byte[] packet)
    {
        recorder.record(nowNs, event, translation.hostOf(from), translation.hostOf(to), packet);
    }
}
