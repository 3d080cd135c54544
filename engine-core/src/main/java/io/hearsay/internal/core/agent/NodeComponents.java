package io.hearsay.internal.core.agent;

import java.util.random.RandomGenerator;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.TimerTable;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.node.Isolation;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.peer.RttStats;
import io.hearsay.internal.core.replication.EntryReceiver;
import io.hearsay.internal.core.replication.PeerClocks;
import io.hearsay.internal.core.security.Authorization;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.PairwiseProtection;
import io.hearsay.internal.core.table.PrivateTableMemory;
import io.hearsay.internal.core.table.TableClock;
import io.hearsay.internal.core.table.TableHealth;
import io.hearsay.internal.core.table.TableReplica;

/**
 * Creates and holds the stateful components that the protocol classes of one node share. This holder is used only by
 * tests and by constructors in this package. Every other class receives just the components that it needs.
 */
public final class NodeComponents
{
    public final Env env;
    public final CycleClock clock;
    public final LocalNode localNode;
    public final Topology topology;
    public final RttStats rtt;
    public final MessageStore store;
    public final PeerTable peers;
    public final PacketSender sender;
    public final TableReplica table;
    public final TableHealth tableHealth;
    public final Isolation isolation;
    public final EntryReceiver entryReceiver;
    /** Is null unless the cluster uses certificates. */
    public final Credentials credentials;
    /** Signs and verifies broadcasts. Is null unless the cluster admits several identities. */
    public final OriginAuthenticator authenticator;
    public final Authorization authorization;
    public final RandomGenerator random;
    public final Settings settings;
    public final EngineCounters counters;
    public final Conditions conditions;

    public NodeComponents(final GossipContext context)
    {
        settings = context.settings();
        counters = context.counters();
        conditions = context.conditions();
        random = context.random();
        authenticator = context.authenticator();
        credentials = context.protection() instanceof PairwiseProtection pairwise ? pairwise.credentials() : null;
        clock = new CycleClock(context.nanoClock());
        env = new Env(clock, new TimerTable(clock), settings, counters, conditions, random);

        final long nodeId = credentials == null ? context.nodeId() : credentials.nodeId();
        store = new MessageStore(env, context.journal(), context.logMemory());
        localNode = new LocalNode(store.origins().add(nodeId, CycleClock.START_NS));
        localNode.origin().start(0, CycleClock.START_NS);
        final TableClock tableClock =
            new TableClock(context.nanoClock().nanoTime(), context.epochClock().microTime());
        clock.listener(tableClock::update);
        table = new TableReplica(
            settings.getInt(EngineOption.TABLE_LENGTH),
            context.tableMemory() == null ? new PrivateTableMemory(nodeId) : context.tableMemory(),
            tableClock,
            env.budget(),
            counters.tableRows());
        store.gapListener(table::onGap);
        tableHealth = new TableHealth(table, counters, conditions);
        authorization = new Authorization(env, credentials, table);

        peers = new PeerTable(context.transport(), settings, random, counters);
        isolation = new Isolation(env, peers, table);
        peers.localId(nodeId);
        entryReceiver = new EntryReceiver(table, tableHealth, store.origins(), new PeerClocks(clock, peers));
        topology = new Topology(localNode, peers);
        rtt = new RttStats();

        final int configured = settings.getInt(EngineOption.MAX_DATAGRAM_LENGTH);
        final int maxDatagramLength = configured > 0 ? configured : context.transport().maxDatagramLength();
        sender = new PacketSender(
            nodeId, context.transport(), context.protection(), peers, counters, maxDatagramLength, env.budget());
        sender.notReadyListener(env.timers()::retryRunning);
    }

    /** Starts a duty cycle at the given monotonic and wall-clock times. */
    public void onCycle(final long monotonicNs, final long epochUs)
    {
        clock.update(monotonicNs, epochUs);
        sender.reserveRoute(topology.mayRelay());
    }
}
