package io.hearsay.internal.core.agent;

import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.hearsay.internal.core.clients.ClientSessions;
import io.hearsay.internal.core.clients.JournalCursor;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.handshake.SecurityPolicy;
import io.hearsay.internal.core.membership.AddressBook;
import io.hearsay.internal.core.membership.Departure;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.GossipContext;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.probe.MulticastProber;
import io.hearsay.internal.core.probe.PathMtuProber;
import io.hearsay.internal.core.probe.Prober;
import io.hearsay.internal.core.pull.PeriodicSync;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.receive.IdRenewal;
import io.hearsay.internal.core.receive.OriginGate;
import io.hearsay.internal.core.receive.PacketReceiver;
import io.hearsay.internal.core.receive.Releaser;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.table.TableMaintenance;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochMicroClock;

/**
 * The agent that runs the gossip protocol for one node. Each call to {@link #doWork()} is one duty cycle. A cycle
 * publishes, sends, receives and relays messages. It also runs timers and anti-entropy, writes the journal, delivers
 * messages to clients, and sends ACKs. Every component reports its next deadline, so an idle agent can
 * {@linkplain #prepareSleep() sleep}.
 * <p>
 * Every step does a bounded amount of work and never blocks. No step allocates in steady state. Input from the network
 * or from clients never causes an exception.
 * <p>
 * Any thread may call {@link #discovered(String[])} and {@link #describe}. All other methods must be called on the
 * thread that calls {@link #doWork()}.
 */
public final class GossipAgent implements Agent
{
    /** Maximum number of datagrams received in one duty cycle. */
    public static final int RECEIVE_LIMIT = 64;

    private final EpochMicroClock epochClock;
    private final PacketTransport transport;
    private final PacketProtection protection;

    private final NodeComponents node;
    private final AddressBook addressBook;
    private final Members members;
    private final Releaser releaser;
    private final PacketReceiver packetReceiver;
    private final IdRenewal idRenewal;
    private final PullWiring pull;
    private final PushWiring push;
    private final SecurityPolicy security;
    /** Is null unless broadcasts are signed. */
    private final OriginGate originGate;

    private final Prober prober;
    private final PathMtuProber pathMtuProber;
    private final MulticastProber multicastProber;
    private final ClientSessions clients;
    private final Departure departure;
    /**
     * The component that copies records from the in-memory message log to the journal, or null if journaling is
     * disabled.
     */
    private final JournalCursor journalCursor;
    private final Gauges gauges;
    private final TableMaintenance tableMaintenance;
    private final DutyStep[] steps;

    /** The time until which each component can be left alone, provided that no datagram arrives. */
    private final LongSupplier[] deadlines;

    private boolean isClosed;
    private boolean isRespondingFirst;
    private long peerChangeCount;

    /**
     * Creates and connects the protocol components, and restores state from the journal if journaling is enabled.
     *
     * @param self the initial member entry, which describes this node to the cluster and is the first message that the
     *     node publishes.
     */
    public GossipAgent(final GossipContext context, final MemberEntry self)
    {
        epochClock = context.epochClock();
        transport = context.transport();
        protection = context.protection();
        node = new NodeComponents(context);

        // Some constructors draw random numbers or register message log cursors. Reordering those constructors changes
        // the results of seeded simulations.
        final ProbeWiring probes = new ProbeWiring(node, transport);
        security = probes.security;
        prober = probes.prober;
        pathMtuProber = probes.pathMtuProber;
        multicastProber = probes.multicastProber;

        pull = new PullWiring(node, transport);
        push = new PushWiring(node, pull);

        final MembershipWiring membership = new MembershipWiring(node, transport, probes, pull, push, self);
        members = membership.members;
        push.monitor.describer(members::describe);
        addressBook = membership.addressBook;
        // The wall clock may return the time of the latest monotonic reading, so that reading must come first.
        final long startNs = node.clock.readNs();
        final long clockOffsetUs = epochClock.microTime() - startNs / 1_000;
        final ReceiveWiring inbound =
            new ReceiveWiring(node, transport, protection, probes, pull, push, membership, clockOffsetUs);
        idRenewal = inbound.idRenewal;
        originGate = inbound.originGate;
        releaser = inbound.releaser;
        packetReceiver = inbound.packetReceiver;

        final PeriodicSync periodicSync = new PeriodicSync(
            node.env, node.store, node.peers, node.sender, node.table, pull.syncWriter, node.clock.readNs());
        journalCursor = node.store.journal() == null ? null :
            new JournalCursor(node.env, node.store);
        clients = new ClientSessions(
            node.env, node.localNode, node.topology, node.store, push.publisher, journalCursor, members.list());
        departure = new Departure(node.env, node.peers, node.sender, clients, push.streams, pull.ackSender);

        gauges = newGauges();
        tableMaintenance = membership.tableMaintenance;
        steps = dutyCycle(membership, periodicSync);
        deadlines = deadlines(membership, periodicSync);
        restoreFromJournal();
    }

    private Gauges newGauges()
    {
        final StatusTables statusTables = new StatusTables(
            node.env, node.localNode, node.store.origins(), node.peers, node.sender, transport);
        return new Gauges(node, clients, journalCursor, statusTables);
    }

    /** Returns the steps of the duty cycle in execution order. */
    private DutyStep[] dutyCycle(final MembershipWiring membership, final PeriodicSync periodicSync)
    {
        return Stream.of(
            // Add newly discovered addresses before publishing, so that even the first messages are retained for them.
            (DutyStep)addressBook::onCycle,
            this::publish, // Publish before receiving, so that a message is not delayed by polling the socket.
            this::send,
            this::flush,
            this::receive,
            originGate == null ? null : (DutyStep)originGate::onCycle,
            periodicSync::onCycle, // A new peer must get its start position before any push.
            push.streams::onCycle,
            this::send,
            this::onTimers,
            // A node that is leaving no longer requests missing messages.
            () -> departure.hasStarted() ? 0 : pull.requester.onCycle(),
            releaser::onCycle,
            membership.memberSync::onCycle,
            () -> departure.hasStarted() ? 0 : membership.tableSync.onCycle(),
            this::maintainTable,
            pull.advertiser::onCycle,
            // Append messages to the journal before delivering them.
            journalCursor == null ? null : (DutyStep)journalCursor::onCycle,
            clients::deliver,
            // Send ACKs after delivering to clients, so that the send system call does not delay delivery.
            pull.ackSender::onCycle,
            this::flush,
            gauges::onCycle).filter(Objects::nonNull).toArray(DutyStep[]::new);
    }

    private LongSupplier[] deadlines(final MembershipWiring membership, final PeriodicSync periodicSync)
    {
        return Stream.<LongSupplier>of(
            addressBook::deadlineNs,
            members::deadlineNs,
            releaser::deadlineNs,
            clients::deadlineNs,
            push.pusher::deadlineNs,
            push.streams::deadlineNs,
            push.ackWindows::deadlineNs,
            push.probeTimer::deadlineNs,
            pull.responder::deadlineNs,
            pull.lifecycle::deadlineNs,
            pull.advertiser::deadlineNs,
            pull.ackSender::deadlineNs,
            () -> departure.hasStarted() ? departure.deadlineNs() :
                Math.min(pull.requester.deadlineNs(), membership.tableSync.deadlineNs()),
            periodicSync::deadlineNs,
            membership.memberSync::deadlineNs,
            () -> node.clock.nowNs() + tableMaintenance.idleNs(),
            () -> protection.hasPendingWork() ? node.clock.retryNs() : CycleClock.NEVER,
            prober::deadlineNs,
            pull.suspicions::deadlineNs,
            pathMtuProber::deadlineNs,
            multicastProber::deadlineNs,
            security::deadlineNs,
            originGate == null ? null : originGate::deadlineNs,
            journalCursor == null ? null : journalCursor::deadlineNs,
            gauges::deadlineNs).filter(Objects::nonNull).toArray(LongSupplier[]::new);
    }

    private int maintainTable()
    {
        if (peerChangeCount != node.peers.changeCount())
        {
            peerChangeCount = node.peers.changeCount();
            tableMaintenance.onLivenessChanged();
        }
        return tableMaintenance.onCycle();
    }

    /** Sends pushes and pull responses. They share each path's window, so the one that sent last goes second. */
    private int send()
    {
        final int responses = isRespondingFirst ? pull.responder.onCycle() : 0;
        final int pushes = push.pusher.onCycle();
        final int work = pushes + (isRespondingFirst ? responses : pull.responder.onCycle());
        isRespondingFirst = isRespondingFirst ? responses == 0 : pushes > 0;
        return work;
    }

    private void restoreFromJournal()
    {
        if (node.store.journal() != null &&
            new JournalRestore(node.localNode, node.store, node.counters).restore(epochClock.microTime() / 1_000))
        {
            pull.startPositions.onRestored();
        }
    }

    /**
     * One step of the duty cycle. Calling the steps through an interface makes the JIT compiler compile each step
     * separately. If the whole cycle were compiled as one method, the compiler would reach its inlining limit before it
     * had inlined the code that runs for every message.
     */
    @FunctionalInterface
    private interface DutyStep
    {
        int onCycle();
    }

    /**
     * Submits the latest list of node addresses from discovery. The agent applies the list in the next duty cycle. May
     * be called from any thread.
     *
     * @param rawAddresses the addresses as <code>host:port</code>. The array is not copied and must not be modified
     *     afterward.
     */
    public void discovered(final String[] rawAddresses)
    {
        addressBook.discovered(rawAddresses);
    }

    /**
     * Replaces the member entry that describes this node to the cluster. The change takes effect in the next duty
     * cycle. May be called from any thread.
     */
    public void describe(final MemberEntry entry)
    {
        members.describe(entry);
    }

    /** Attaches a client. Returns false if the client limit is reached or the agent is leaving or closed. */
    public boolean attach(final ClientPort port)
    {
        return !isClosed && !departure.hasStarted() && clients.attach(port);
    }

    /**
     * Detaches a client, or returns false if the client is unknown. The engine first publishes all messages in the
     * client's ring buffer, however long that takes, and then calls {@link ClientPort#onClosed}.
     * <p>
     * A partially written message is skipped if the client does not finish writing it within
     * <code>clientLivenessTimeout</code>.
     */
    public boolean detach(final long clientId)
    {
        return clients.detach(clientId);
    }

    /**
     * Detaches a client whose heartbeat has timed out. Returns false if the client is unknown.
     * <p>
     * Messages that the client committed to its ring buffer are still published. Partially written messages are skipped
     * and counted. Finally, the engine reports the timeout through {@link ClientPort#onClosed}, unless the client had
     * already detached.
     */
    public boolean abandon(final long clientId)
    {
        return clients.abandon(clientId);
    }

    /**
     * Starts a graceful shutdown. The following duty cycles notify the clients, publish their remaining messages, wait
     * for ACKs, and then notify the peers. Use {@link #hasLeft()} to detect completion. This method is idempotent.
     */
    public void leave()
    {
        members.onLeaving();
        departure.begin();
    }

    /**
     * Returns true once the graceful shutdown has completed or <code>closeTimeout</code> has expired. The caller must
     * keep running duty cycles until then, and call {@link #onClose()} afterward.
     */
    public boolean hasLeft()
    {
        return isClosed || departure.isComplete();
    }

    /** Returns the current node ID, which {@link IdRenewal} may change at run time. */
    public long nodeId()
    {
        return node.localNode.id();
    }

    @Override
    public int doWork()
    {
        return isClosed ? 0 : onCycle();
    }

    /**
     * Prepares a sleep after a duty cycle that has done no work. The next cycle must run when the returned time has
     * passed, or when a datagram arrives. After any other input, such as a client's message, either run a cycle or call
     * this method again. A caller that never sleeps does not need this method.
     *
     * @return the time in nanoseconds for which the agent may sleep, which is 0 if it has work to do.
     */
    public long prepareSleep()
    {
        if (isClosed)
        {
            return CycleClock.HOUSEKEEPING_NS;
        }

        long deadlineNs = CycleClock.NEVER;
        for (final LongSupplier deadline : deadlines)
        {
            deadlineNs = Math.min(deadlineNs, deadline.getAsLong());
        }
        // Overdue packets have to wait for space in the socket buffer.
        deadlineNs = node.sender.isBlocked() ? node.clock.retryNs() : Math.max(deadlineNs, node.clock.nowNs());
        gauges.onIdle();
        node.clock.onSleep(deadlineNs);
        return Math.max(0, deadlineNs - node.clock.readNs());
    }

    private int onCycle()
    {
        node.onCycle(node.clock.readNs(), epochClock.microTime());
        protection.onCycle(node.clock.nowNs(), node.clock.nowUs());
        idRenewal.onCycle();

        int work = 0;
        for (final DutyStep step : steps)
        {
            work += step.onCycle();
        }

        return work;
    }

    /** Publishes this node's member record, and then the clients' messages. */
    private int publish()
    {
        members.announce();
        final Origin local = node.localNode.origin();
        return local.isPublisherListed() || members.list().introduce(local, Origin.NONE) ?
            members.flush() + clients.drain() : 0;
    }

    private int flush()
    {
        transport.flush();
        return 0;
    }

    private int receive()
    {
        final int count = transport.poll(packetReceiver, RECEIVE_LIMIT);
        // The queue of a busy node may never be empty, but it cannot hold more than the kernel's doubled buffer.
        if (count < RECEIVE_LIMIT || node.clock.lengthSincePause() > 2L * transport.receiveBufferLength())
        {
            node.clock.onReceiveQueueDrained();
        }
        return count;
    }

    /**
     * Closes the agent immediately. Messages that peers have not yet acknowledged may be lost, and are added to the
     * <code>close-abandoned</code> counter. For a graceful shutdown, call {@link #leave()} first.
     */
    @Override
    public void onClose()
    {
        if (!isClosed)
        {
            isClosed = true;
            try
            {
                clients.close();
                push.signer.close();
                drainToJournal();
                node.table.checkpoint(true);
                reportAbandoned();
            }
            finally
            {
                CloseHelper.closeAll(transport, protection);
            }
        }
    }

    private void reportAbandoned()
    {
        node.counters.add(CounterDescriptor.CLOSE_ABANDONED, push.streams.unconfirmedCount());
        final long count = node.counters.get(CounterDescriptor.CLOSE_ABANDONED);
        if (departure.hasStarted() && count > 0)
        {
            node.errorHandler.onError(new IllegalStateException(
                "The engine closed before other nodes acknowledged all messages. Messages that may be lost: " + count +
                ". Check that the other nodes are reachable and not overloaded, or increase hearsay.closeTimeout."));
        }
    }

    /**
     * Copies the remaining records from the in-memory log to the journal. Stops early if the journal cannot accept more
     * records without blocking.
     */
    private void drainToJournal()
    {
        int work = journalCursor == null ? 0 : 1;
        while (work > 0)
        {
            work = journalCursor.onCycle();
        }
    }

    @Override
    public String roleName()
    {
        return "hearsay";
    }

    /** Returns the shared components of the node, for inspection by tests. */
    public NodeComponents state()
    {
        return node;
    }

    /** Returns the publisher, so that tests can send messages on internal topics. */
    public Publisher publisher()
    {
        return push.publisher;
    }

    /** Returns the member list, for inspection by tests. */
    public Members members()
    {
        return members;
    }

    private int onTimers()
    {
        int work = push.ackWindows.onCycle(node.clock.nowNs());
        work += push.probeTimer.onCycle();
        push.monitor.onCycle();
        work += pull.lifecycle.onCycle();
        work += security.poll();
        work += prober.onCycle();
        work += security.onCycle();
        work += pull.suspicions.onCycle();
        members.onCycle();
        work += departure.onCycle();
        work += pathMtuProber.onCycle();
        work += multicastProber.onCycle();
        return work;
    }
}
