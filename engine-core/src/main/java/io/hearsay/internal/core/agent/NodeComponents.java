package io.hearsay.internal.core.agent;

import java.util.random.RandomGenerator;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.GossipContext;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.replication.EntryReceiver;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.table.PrivateTableMemory;
import io.hearsay.internal.core.table.TableClock;
import io.hearsay.internal.core.table.TableHealth;
import io.hearsay.internal.core.table.TableReplica;
import org.agrona.ErrorHandler;

/**
 * Creates and holds the stateful components that the protocol classes of one node share. This holder is used only by
 * tests and by the code that constructs the agent. Every other class receives just the components that it needs.
 */
public final class NodeComponents
{
    public final CycleClock clock;
    public final LocalNode localNode;
    public final Topology topology;
    public final RttStats rtt;
    public final MessageStore store;
    public final PeerTable peers;
    public final PacketSender sender;
    public final TableReplica table;
    public final TableHealth tableHealth;
    public final EntryReceiver entryReceiver;
    /** The per-node encryption keys, or null if all nodes encrypt with the shared cluster key. */
    public final SenderKeys keys;
    /** Computes and verifies the MACs that prove who sent a message. Null if origin authentication is disabled. */
    public final OriginAuthenticator authenticator;
    public final RandomGenerator random;
    public final Settings settings;
    public final EngineCounters counters;
    public final ErrorHandler errorHandler;
    private final TableClock tableClock;

    public NodeComponents(final GossipContext context)
    {
        settings = context.settings();
        counters = context.counters();
        errorHandler = context.errorHandler();
        random = context.random();
        authenticator = context.authenticator();
        keys = context.protection().senderKeys();
        clock = new CycleClock(context.nanoClock());

        final long nodeId = keys == null ? context.nodeId() : keys.nodeId(context.nodeId());
        store = new MessageStore(clock, context.journal(), settings, counters, context.logMemory());
        localNode = new LocalNode(store.origins().add(nodeId, CycleClock.START_NS));
        localNode.origin().startNew(CycleClock.START_NS);
        tableClock = new TableClock(clock.readNs(), context.epochClock().microTime());
        table = new TableReplica(
            settings.getInt(EngineOption.TABLE_LENGTH),
            context.tableMemory() == null ? new PrivateTableMemory(nodeId) : context.tableMemory(),
            tableClock,
            errorHandler);
        tableHealth = new TableHealth(table, counters, errorHandler);
        entryReceiver = new EntryReceiver(table, tableHealth, store.origins(), clock::nowNs);

        peers = new PeerTable(context.transport(), settings, random, counters);
        peers.localId(nodeId);
        topology = new Topology(localNode, peers, settings);
        rtt = new RttStats();

        final int configured = settings.getInt(EngineOption.MAX_DATAGRAM_LENGTH);
        final int maxDatagramLength = configured > 0 ? configured : context.transport().maxDatagramLength();
        sender = new PacketSender(
            nodeId, context.transport(), context.protection(), authenticator, peers, counters, maxDatagramLength);
    }

    /** Starts a duty cycle at the given monotonic and wall-clock times. */
    public void onCycle(final long monotonicNs, final long epochUs)
    {
        clock.update(monotonicNs, epochUs);
        tableClock.update(monotonicNs, epochUs);
        sender.reserveRoute(topology.mayRelay());
    }
}
