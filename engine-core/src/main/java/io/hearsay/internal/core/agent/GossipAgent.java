package io.hearsay.internal.core.agent;

import java.util.Objects;
import java.util.stream.Stream;

import io.hearsay.internal.core.clients.ClientSessions;
import io.hearsay.internal.core.clients.JournalCursor;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.handshake.KeyExchange;
import io.hearsay.internal.core.membership.AddressBook;
import io.hearsay.internal.core.membership.Departure;
import io.hearsay.internal.core.membership.MemberLookup;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.membership.TrustSpread;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.GossipContext;
import io.hearsay.internal.core.probe.MulticastProber;
import io.hearsay.internal.core.probe.PathMtuProber;
import io.hearsay.internal.core.probe.Prober;
import io.hearsay.internal.core.pull.AdvertisedRanges;
import io.hearsay.internal.core.pull.HotOrigins;
import io.hearsay.internal.core.pull.OrderReserve;
import io.hearsay.internal.core.pull.OriginLifecycle;
import io.hearsay.internal.core.pull.PeriodicSync;
import io.hearsay.internal.core.pull.PullRequester;
import io.hearsay.internal.core.pull.PullResponder;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.push.PushOutcome;
import io.hearsay.internal.core.push.Pusher;
import io.hearsay.internal.core.receive.Acceptor;
import io.hearsay.internal.core.receive.AckCollector;
import io.hearsay.internal.core.receive.AckReceiver;
import io.hearsay.internal.core.receive.BodyReceiver;
import io.hearsay.internal.core.receive.IdRenewal;
import io.hearsay.internal.core.receive.PacketReceiver;
import io.hearsay.internal.core.receive.Rejections;
import io.hearsay.internal.core.receive.SyncReceiver;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.reliability.CongestionWindow;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.replication.TablePublisher;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.table.MemberEntry;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;

/**
 * One node of a cluster. Its duty cycle publishes, pushes, receives, relays, runs timers, pulls, syncs, journals,
 * delivers and acknowledges. Everything belongs to the thread that calls {@link #doWork()}, except
 * {@link #discovered(String[])} and {@link #describe}. Each step of a cycle is bounded; none blocks, allocates in
 * steady state, or throws on input from the network or from clients.
 */
public final class GossipAgent implements Agent
{
    /** Maximum number of datagrams received in one duty cycle. */
    public static final int RECEIVE_LIMIT = 64;

    private final NanoClock nanoClock;
    private final EpochMicroClock epochClock;
    private final PacketTransport transport;
    private final PacketProtection protection;

    private final NodeComponents node;
    private final AddressBook addressBook;
    private final Members members;
    private final MemberLookup memberLookup;
    private final PacketReceiver packetReceiver;
    private final IdRenewal idRenewal;
    private final CongestionWindow pushLimit;
    private final RetransmitBuffer heldMessages;
    private final AckWindows ackWindows;
    private final OriginLifecycle lifecycle;
    /** Null if the cluster's key serves all nodes. */
    private final KeyExchange keyExchange;
    private final TrustSpread trustSpread;
    private final Prober prober;
    private final PathMtuProber pathProber;
    private final MulticastProber groupProber;
    private final ClientSessions clients;
    private final Departure departure;
    /** Null without a journal. */
    private final JournalCursor journalCursor;
    private final Gauges gauges;
    private final DutyStep[] steps;

    private final long originNs;
    private boolean isClosed;

    /** @param self the initial member entry of this node, which is published as its first message. */
    public GossipAgent(final GossipContext context, final MemberEntry self)
    {
        nanoClock = context.nanoClock();
        epochClock = context.epochClock();
        transport = context.transport();
        protection = context.protection();
        originNs = nanoClock.nanoTime() - CycleClock.START_NS;
        node = new NodeComponents(context);

        keyExchange = node.keys == null ? null :
            new KeyExchange(
                node.clock, node.localNode, node.peers, node.sender, node.keys, node.counters, node.errorHandler,
                transport);
        prober = new Prober(node.clock, node.peers, node.sender, node.counters, keyExchange);
        pathProber =
            new PathMtuProber(node.clock, node.peers, node.sender, node.settings, node.errorHandler, transport, prober);
        groupProber = new MulticastProber(
            node.clock, node.topology, node.peers, node.sender, node.settings, prober, transport.hasMulticast());
        pushLimit = new CongestionWindow(
            node.sender.maxDatagramLength(),
            node.store.log().capacity() / 2,
            node.settings.get(EngineOption.SOCKET_BUFFER_LENGTH) / 4);
        final AdvertisedRanges claims =
            new AdvertisedRanges(node.counters, node.peers, AdvertisedRanges.capacity(node.store.origins().capacity()));
        final OrderReserve reserve =
            new OrderReserve(node.clock, node.topology, node.rtt, node.store, node.settings, claims);
        heldMessages = new RetransmitBuffer(
            node.clock, node.localNode, node.topology, node.rtt, node.store, node.peers, node.staleBits, node.sender,
            node.settings, node.counters, node.errorHandler);
        final PullRequester requester = new PullRequester(
            node.clock, node.rtt, node.store, node.peers, node.sender, node.settings, node.counters, claims, reserve);
        lifecycle = new OriginLifecycle(
            node.clock, node.localNode, node.topology, node.rtt, node.store, node.peers, node.authenticator,
            node.settings, node.counters, claims, requester);
        final Publisher publisher = new Publisher(
            node.clock, node.localNode, node.store, node.peers, node.sender, node.table, node.authenticator,
            node.settings, node.counters, heldMessages, lifecycle, reserve, pushLimit);
        final SyncWriter syncWriter =
            new SyncWriter(node.clock, node.store.ranges(), node.peers, node.sender, node.table, node.counters);
        final HotOrigins hotOrigins = new HotOrigins(
            node.clock, node.topology, node.rtt, node.store.origins(), node.peers, node.sender, node.counters,
            syncWriter);
        final long clockOffsetUs = epochClock.microTime() - nowNs() / 1_000;
        idRenewal = new IdRenewal(
            node.clock, node.localNode, node.store.origins(), node.peers, node.sender, node.random, node.counters,
            node.errorHandler, heldMessages, lifecycle, hotOrigins, keyExchange, transport, clockOffsetUs);
        ackWindows = new AckWindows(
            node.settings.getInt(EngineOption.ACK_WINDOWS),
            node.topology.maxFanout(),
            node.sender.bodyLength(node.sender.maxDatagramLength()),
            node.settings.get(EngineOption.ACK_TIMEOUT),
            new PushOutcome(
                node.clock, node.rtt, node.peers, node.counters, hotOrigins, heldMessages, pushLimit, pathProber),
            node.counters);
        final AckCollector ackCollector = new AckCollector(
            node.clock, node.peers, node.sender, node.counters, node.settings.get(EngineOption.ACK_DELAY));

        final Acceptor acceptor = new Acceptor(
            node.clock, node.localNode, node.store, node.entryReceiver, node.authenticator, node.settings,
            node.counters, lifecycle, reserve);
        final Pusher pusher = new Pusher(
            node.clock, node.localNode, node.topology, node.rtt, node.store, node.peers, node.sender, node.counters,
            ackWindows, hotOrigins, heldMessages, publisher, pushLimit);
        final PullResponder answerer = new PullResponder(
            node.clock, node.localNode, node.store, node.peers, node.sender, node.settings, node.counters, syncWriter);
        final TablePublisher tableAnswers =
            new TablePublisher(node.topology, node.table, node.counters, this::attachInternal);
        final TableSync tableSync = new TableSync(
            node.clock, node.localNode, node.peers, node.sender, node.table, node.entryReceiver, node.counters,
            syncWriter, tableAnswers);
        members = new Members(
            node.clock, node.localNode, node.store.origins(), node.peers, node.table, node.keys, node.settings,
            node.counters, node.errorHandler, transport, tableAnswers, self, this::onMemberEvent);
        memberLookup = new MemberLookup(
            node.clock, node.localNode, node.rtt, node.store, node.peers, node.table, members, tableSync);
        addressBook = new AddressBook(
            node.clock, node.localNode, node.peers, node.counters, node.errorHandler, transport, members);
        trustSpread = keyExchange == null ? null :
            new TrustSpread(
                node.clock, node.localNode, node.topology, node.peers, node.table, node.keys, node.random,
                node.errorHandler, keyExchange, members, tableAnswers);
        final SyncReceiver syncReceiver =
            new SyncReceiver(
                node.clock, node.localNode, node.rtt, node.store, node.peers, node.sender, node.table, node.settings,
                node.counters, lifecycle, claims, requester, heldMessages, syncWriter, tableSync);
        final BodyReceiver bodies = new BodyReceiver(
            node.localNode, node.peers, node.counters, acceptor, ackCollector,
            new AckReceiver(
                node.clock, node.localNode, node.rtt, node.peers, node.sender, node.counters, ackWindows, groupProber),
                syncReceiver, requester, answerer, tableSync, pathProber);
        packetReceiver = new PacketReceiver(
            node.clock, node.localNode, node.store.origins(), node.peers, node.sender, node.authenticator,
            node.counters, protection,
            new Rejections(node.peers, node.counters, node.errorHandler, transport, protection), bodies, idRenewal,
            keyExchange, prober, hotOrigins);
        final PeriodicSync idleSync = new PeriodicSync(
            node.clock, node.localNode, node.store.origins(), node.peers, node.sender, node.table, node.random,
            node.settings, node.counters, syncWriter, nowNs());

        journalCursor = node.store.journal() == null ? null :
            new JournalCursor(node.clock, node.store, node.settings, node.counters);
        clients = new ClientSessions(
            node.clock, node.localNode, node.topology, node.store, node.peers, node.settings, node.counters,
            node.errorHandler, publisher, reserve, journalCursor, memberLookup);
        lifecycle.originHandler(clients);
        departure = new Departure(
            node.clock, node.localNode, node.rtt, node.store, node.peers, node.sender, node.settings, node.counters,
            clients, heldMessages, ackCollector);
        gauges = new Gauges(
            node.clock, node.rtt, node.store, node.peers, node.counters, pushLimit, ackWindows, clients, journalCursor,
            new StatusTables(
                node.clock, node.localNode, node.store.origins(), node.peers, node.sender, node.counters, transport));
        steps = Stream.of(
            (DutyStep)addressBook::onCycle, // first: messages of the first cycle are for the discovered nodes, too
            this::publish, // before receiving: a single message need not wait for an empty poll
            pusher::onCycle,
            this::flush,
            this::receive,
            pusher::onCycle, // relays
            this::onTimers,
            () -> departure.isBegun() ? 0 : requester.onCycle(), // a node that leaves needs no more messages
            answerer::onCycle,
            tableAnswers::onCycle,
            hotOrigins::onCycle,
            idleSync::onCycle,
            journalCursor == null ? null : (DutyStep)journalCursor::onCycle, // before delivery
            clients::deliver, // finds the client that made the log refuse something in this cycle
            ackCollector::onCycle, // after delivery: sending takes longer, and no message waits for this
            this::flush).filter(Objects::nonNull).toArray(DutyStep[]::new);
        if (node.store.journal() != null &&
            new JournalRestore(node.localNode, node.store, node.settings, node.counters).restore())
        {
            lifecycle.onRestored();
        }
    }

    /**
     * A part of the duty cycle. Separate steps keep the JIT from inlining the whole cycle into the loop that calls
     * {@link #doWork()}. That would exceed the compiler's limits, and then the innermost methods, those called for each
     * message, are not inlined.
     */
    @FunctionalInterface
    private interface DutyStep
    {
        int onCycle();
    }

    /**
     * Set the addresses that discovery names now. Any thread; applied in the next cycle.
     *
     * @param rawAddresses not copied, so that many agents can share one array: it must not be modified afterwards.
     */
    public void discovered(final String[] rawAddresses)
    {
        addressBook.discovered(rawAddresses);
    }

    /** Replaces this node's member entry. Any thread; applied in the next cycle. */
    public void describe(final MemberEntry entry)
    {
        members.describe(entry);
    }

    /** Attach a client. Returns false if too many are attached, or if the agent leaves or is closed. */
    public boolean attach(final ClientPort port)
    {
        return !isClosed && !departure.isBegun() && clients.attach(port);
    }

    private boolean attachInternal(final ClientPort port)
    {
        return clients.attachInternal(port);
    }

    /**
     * Detach a client. What it offered is still published, however long the log or the peers let it wait; then
     * {@link ClientPort#onClosed} is called. Only an uncommitted claim has a deadline, the
     * <code>clientLivenessTimeout</code>. Returns false if there is no such client.
     */
    public boolean detach(final long clientId)
    {
        return clients.detach(clientId);
    }

    /**
     * Detach a client that shows no sign of life. What it offered is still published; claims that nobody will commit
     * are skipped and counted. Then {@link ClientPort#onClosed} is called with {@link ClientPort#CLOSED_TIMED_OUT},
     * unless the client detached before. Returns false if there is no such client.
     */
    public boolean abandon(final long clientId)
    {
        return clients.abandon(clientId);
    }

    /**
     * Begin to leave: tell clients that the engine closes, publish what they offered, hold it until enough peers have
     * it, then tell the peers that this node leaves. All of it happens in the following duty cycles, until
     * {@link #hasLeft()}. Idempotent.
     */
    public void leave()
    {
        departure.begin();
    }

    /**
     * Whether a node that leaves is done, or <code>closeTimeout</code> passed. It needs duty cycles until then, and
     * {@link #onClose()} afterwards.
     */
    public boolean hasLeft()
    {
        return isClosed || departure.isOver();
    }

    /** Id of this node, which {@link IdRenewal} may change. */
    public long nodeId()
    {
        return node.localNode.id();
    }

    @Override
    public int doWork()
    {
        return isClosed ? 0 : onCycle();
    }

    private int onCycle()
    {
        node.onCycle(nowNs(), epochClock.microTime());
        protection.onCycle(node.clock.nowNs(), node.clock.nowUs());
        idRenewal.onCycle();

        int work = 0;
        for (final DutyStep step : steps)
        {
            work += step.onCycle();
        }

        return work;
    }

    private int publish()
    {
        if (members.announce())
        {
            clients.prioritizeInternal();
        }
        return clients.drain();
    }

    private void onMemberEvent(final long nodeId, final int event)
    {
        clients.onMemberChange(memberLookup.newChange(nodeId, event));
    }

    private int flush()
    {
        transport.flush();
        return 0;
    }

    private int receive()
    {
        return transport.poll(packetReceiver, RECEIVE_LIMIT);
    }

    /** Close at once, and count what may be lost. To keep what clients offered, {@link #leave()} first. */
    @Override
    public void onClose()
    {
        if (!isClosed)
        {
            isClosed = true;
            try
            {
                clients.close();
                journalRest();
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
        node.counters.add(CounterDescriptor.CLOSE_ABANDONED, heldMessages.unconfirmedCount());
        final long count = node.counters.get(CounterDescriptor.CLOSE_ABANDONED);
        if (departure.isBegun() && count > 0)
        {
            node.errorHandler.onError(new IllegalStateException(
                "closed before enough other nodes confirmed what clients offered; messages that may be lost: " + count +
                ". See whether the other nodes can be reached and have room, or set a longer closeTimeout"));
        }
    }

    /** Journal accepted messages, as far as there is room at once. */
    private void journalRest()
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

    /** State of the node, for tests. */
    public NodeComponents state()
    {
        return node;
    }

    private long nowNs()
    {
        return nanoClock.nanoTime() - originNs;
    }

    private int onTimers()
    {
        int work = ackWindows.onCycle(node.clock.nowNs());
        pushLimit.onCycle(
            node.clock.nowNs(), node.rtt.roundTripNs(),
            node.topology.isFullMesh() ? Long.MAX_VALUE : PullRequester.PULL_BUDGET);
        work += heldMessages.onCycle();
        work += lifecycle.onCycle();
        if (keyExchange != null)
        {
            trustSpread.onCycle();
            work += keyExchange.onCycle();
        }
        work += prober.onCycle();
        members.onCycle();
        work += departure.onCycle();
        work += pathProber.onCycle();
        work += groupProber.onCycle();
        gauges.onCycle();
        return work;
    }
}
