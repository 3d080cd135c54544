package io.hearsay.internal.core.swarm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.sim.SimulatedClient;
import io.hearsay.internal.core.sim.SimulatedCluster;
import io.hearsay.internal.core.sim.SimulatedNetwork;
import io.hearsay.internal.core.sim.SimulatedNode;
import io.hearsay.internal.core.sim.TableClient;

/**
 * Lives through one {@link Scenario}: all invariants of the simulation are on, then the cluster has to come to rest,
 * and then it has to be as good as new ({@link Aftermath}).
 */
public final class ScenarioRun
{
    /** What stands before a command, in the simulation's own failures too: theirs names the test, if there is one. */
    private static final String REPEAT = "\nrun it again with: ";
    private static final long RETRY_NS = 1_000_000;

    /** Each node hears of another table in every idle sync, and asks one peer at a time. */
    private static final long TABLE_NS = 20_000_000_000L;

    private static final long SHORT_LOG_LENGTH = 64 * 1024;
    private static final int CHANGES = 600;
    private static final int PUBLICATION_LENGTH = 64 * 1024;

    private final Scenario scenario;
    private final SimulatedCluster cluster;
    private final Set<SimulatedClient> detached = Collections.newSetFromMap(new IdentityHashMap<>());
    private int movedCount;
    private boolean hasTable;

    private ScenarioRun(final Scenario scenario, final Consumer<SimulatedCluster> preparation)
    {
        this.scenario = scenario;
        cluster = new SimulatedCluster(scenario.seed())
            .link(scenario.link())
            .dutyCycle(scenario.dutyCycleNs())
            .rings(PUBLICATION_LENGTH, scenario.deliveryLength())
            .statusRows(0)
            .forgetful();
        scenario.options().forEach(cluster::set);
        if (scenario.group().isUsed())
        {
            cluster.transports(scenario.group()::join);
        }
        if (scenario.members() > 0)
        {
            cluster.proofs(scenario.members());
        }
        preparation.accept(cluster);
    }

    /**
     * Live through the scenario of a seed.
     *
     * @param seed of it.
     * @throws AssertionError that tells the scenario and how to run it again, if anything is wrong.
     */
    static void of(final long seed)
    {
        of(seed, false, cluster -> { });
    }

    /**
     * Live through the same day with a table, too. Afterwards all nodes have the same one, and say that it is complete.
     *
     * @param seed of the scenario.
     * @throws AssertionError as {@link #of}.
     */
    static void ofTable(final long seed)
    {
        of(seed, true, cluster -> { });
    }

    /**
     * Live through the scenario of a seed in another kind of cluster.
     *
     * @param preparation gets the cluster before a node is started.
     */
    public static void of(final long seed, final Consumer<SimulatedCluster> preparation)
    {
        of(seed, false, preparation);
    }

    private static void of(
        final long seed, final boolean hasTable, final Consumer<SimulatedCluster> preparation)
    {
        final Scenario scenario = ScenarioGenerator.scenario(seed);
        try
        {
            final ScenarioRun run = new ScenarioRun(scenario, preparation);
            if (hasTable)
            {
                run.runTable();
            }
            else
            {
                run.run();
            }
        }
        catch (final RuntimeException | AssertionError error)
        {
            final String reason = String.valueOf(error.getMessage()).split(Pattern.quote(REPEAT))[0];
            throw new AssertionError(reason + REPEAT + command(seed) + "\n" + scenario,
                error);
        }
    }

    /**
     * The command that lives through a scenario again, and writes down what happens in it.
     *
     * @param seed of it.
     * @return what to type.
     */
    static String command(final long seed)
    {
        return "mvn test -pl engine-core -Dtest=SwarmTest -Dhearsay.sim.seed=" + seed +
            " -Dhearsay.sim.trace=trace.txt";
    }

    SimulatedCluster cluster()
    {
        return cluster;
    }

    SimulatedNetwork network()
    {
        return cluster.network();
    }

    SimulatedNode node(final int index)
    {
        return cluster.node(index);
    }

    /** Let nothing through from some nodes to the others, or back, for a time. */
    void partition(final int[] island, final boolean isOneWay, final long lastsNs)
    {
        final List<String> inside = new ArrayList<>();
        final List<String> outside = new ArrayList<>();
        for (final SimulatedNode node : cluster.nodes())
        {
            final boolean isInside = Arrays.stream(island).anyMatch((index) -> index == node.index());
            (isInside ? inside : outside).add(node.address());
        }
        eachWay(inside, outside, isOneWay, network()::block);
        network().schedule(lastsNs, () -> eachWay(inside, outside, isOneWay, network()::unblock));
    }

    /** End a node, unless it ended before. */
    void end(final int index, final FaultGenerator.Ending ending)
    {
        if (node(index).isRunning())
        {
            ending.end(this, index);
        }
    }

    /** Start a node again, unless it runs; one that leaves, when it has left. */
    void restart(final int index)
    {
        if (!node(index).isRunning())
        {
            final SimulatedNode node = logOf(index).restart(index);
            if (hasTable)
            {
            }
        }
        else if (node(index).isLeaving())
        {
            network().schedule(RETRY_NS, () -> restart(index));
        }
    }

    /** Start one more node, with a client. */
    void join(final boolean isKnown)
    {
        final SimulatedNode node = logOf(cluster.nodes().size()).add();
        attachFirst(node);
        if (isKnown)
        {
            cluster.discoverAll();
        }
        else
        {
            node.discover(cluster.nodes().stream().map(SimulatedNode::address).toArray(String[]::new));
        }
    }

    /** Give a node an address that nobody had. */
    void move(final int index)
    {
        if (node(index).isRunning())
        {
            node(index).transport().move("10.200.0." + movedCount++ + ":7400");
        }
    }

    /** Let a node's socket take nothing for a time. */
    void stick(final int index, final long lastsNs)
    {
        final SimulatedNode node = node(index);
        node.transport().backPressured(true);
        network().schedule(lastsNs, () -> node.transport().backPressured(false));
    }

    /** Let no way that has no link of its own carry long datagrams for a time. */
    void thin(final int maxLength, final long lastsNs)
    {
        network().defaultLink(scenario.link().withMaxLength(maxLength));
        network().schedule(lastsNs, () -> network().defaultLink(scenario.link()));
    }

    /** Let a node's journal have no room for a time. */
    void fillDisk(final int index, final long lastsNs)
    {
        cluster.journal(index).full(true);
        network().schedule(lastsNs, () -> cluster.journal(index).full(false));
    }

    /** Let a node's journal fail, until that node starts again. */
    void failJournal(final int index)
    {
        cluster.journal(index).fail();
    }

    /** Send random bytes to a node, in the name of another. */
    void injectGarbage(final int from, final int to, final int count, final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < count; i++)
        {
            final byte[] packet = new byte[random.nextInt(200)];
            random.nextBytes(packet);
            network().inject(node(from).address(), node(to).address(), packet);
        }
    }

    private void run()
    {
        final AckAccounts ackAccounts = new AckAccounts(cluster);
        network().observer(ackAccounts);
        for (int i = 0; i < scenario.nodeCount(); i++)
        {
            attachFirst(logOf(i).add());
        }
        cluster.discoverAll();
        scenario.traffic().stream().mapToInt(TrafficPlan::node).distinct().forEach(this::attachMirror);
        scenario.clients().forEach((plan) -> network().schedule(plan.atNs(), () -> attach(plan)));
        scenario.traffic().forEach(
            (plan) -> schedule(plan.atNs(), plan, 0, new SplittableRandom(plan.payloadSeed())));
        scenario.faults().forEach((fault) -> network().schedule(fault.atNs(), () -> strike(fault)));
        if (scenario.narrow().node() >= 0)
        {
            network().schedule(scenario.narrow().atNs(), this::narrow);
        }
        if (scenario.group().isUsed())
        {
            network().schedule(scenario.group().atNs(), this::silenceGroup);
        }
        cluster.run(scenario.durationNs());
        while (cluster.nodes().stream().anyMatch(SimulatedNode::isLeaving))
        {
            cluster.run(2 * RETRY_NS); // who is to start again does so
        }
        cluster.settle(Scenario.SETTLE_NS);
        cluster.assertNoErrors();
        ackAccounts.check();
        if (scenario.isLossless() && cluster.nodes().stream().anyMatch(this::hasLost))
        {
            throw cluster.failure("messages were declared lost though their origins hold them", null);
        }
        if (scenario.isLossless())
        {
            cluster.nodes().stream().filter((node) -> !node.isRunning()).forEach(this::requireAllOf);
        }
        new Aftermath(scenario, cluster).check();
    }

    private void runTable()
    {
        hasTable = true;
        for (int i = 0; i < scenario.nodeCount(); i++)
        {
            attachFirst(logOf(i).add());
        }
        cluster.discoverAll();
        scenario.traffic().forEach(
            (plan) -> schedule(plan.atNs(), plan, 0, new SplittableRandom(plan.payloadSeed())));
        scenario.faults().forEach((fault) -> network().schedule(fault.atNs(), () -> strike(fault)));
        if (scenario.narrow().node() >= 0)
        {
            network().schedule(scenario.narrow().atNs(), this::narrow);
        }
        final SplittableRandom random = new SplittableRandom(scenario.seed());
        final Map<SimulatedNode, TableClient> clients = new IdentityHashMap<>();
        while (network().nowNs() < scenario.durationNs())
        {
            change(clients, random);
            cluster.run(random.nextLong(2 * scenario.durationNs() / CHANGES));
        }
        while (cluster.nodes().stream().anyMatch(SimulatedNode::isLeaving))
        {
            cluster.run(2 * RETRY_NS);
        }

        network().heal();
        new Aftermath(scenario, cluster).recover();
        awaitSameTable("after the day");
        change(clients, random);
        awaitSameTable("after another change");
        final List<SimulatedNode> running = cluster.nodes().stream().filter(SimulatedNode::isRunning).toList();
        // a single one cannot know what those have that discovery names
        if (running.size() > 1 && running.stream().anyMatch((node) -> !node.agent().state().table.isComplete()))
        {
            throw cluster.failure("a node still does not know that it has the table", null);
        }
        cluster.assertNoErrors();
    }

    private void change(final Map<SimulatedNode, TableClient> clients, final SplittableRandom random)
    {
        final SimulatedNode node = node(random.nextInt(cluster.nodes().size()));
        if (!node.isRunning() || node.isLeaving())
        {
            return;
        }

        final TableClient client = clients.computeIfAbsent(node, (key) -> new TableClient(cluster, node.index()));
        final String key = "key " + random.nextInt(100);
        if (random.nextInt(4) == 0)
        {
            client.remove(key);
        }
        else
        {
            client.put(key, "v".repeat(random.nextInt(20) == 0 ? 3_000 : random.nextInt(800)) + random.nextInt(1_000));
        }
    }

    private void awaitSameTable(final String when)
    {
        final long startNs = network().nowNs();
        while (cluster.nodes().stream().filter(SimulatedNode::isRunning)
            .map(TableClient::values).distinct().count() > 1)
        {
            if (network().nowNs() - startNs > TABLE_NS)
            {
                throw cluster.failure("the nodes still have different tables " + when, null);
            }
            cluster.run(10 * RETRY_NS);
        }
    }

    /** A node left in good order: all that it published is with everybody, unless it said that it is not. */
    private void requireAllOf(final SimulatedNode origin)
    {
        final long published = origin.messages(CounterDescriptor.MESSAGES_PUBLISHED);
        if (origin.counter(CounterDescriptor.CLOSE_ABANDONED) == 0)
        {
            cluster.nodes().stream().filter(SimulatedNode::isRunning).map(SimulatedNode::client)
                .filter((client) -> !client.isClosed())
                .forEach((client) -> cluster.runUntil(
                    () -> cluster.ledger().receivedCount(client, origin.nodeId()) == published, Scenario.SETTLE_NS));
        }
    }

    private boolean hasLost(final SimulatedNode node)
    {
        return node.index() != scenario.narrow().node() &&
            node.counter(CounterDescriptor.GAPS_DECLARED) + node.counter(CounterDescriptor.GAPS_ORDER) +
            node.counter(CounterDescriptor.HISTORY_SKIPPED) > 0;
    }

    /** Let a node get no long datagrams for a time, whoever is there now. */
    private void narrow()
    {
        final NarrowPlan plan = scenario.narrow();
        final String to = node(plan.node()).address();
        final List<String> others = cluster.nodes().stream().map(SimulatedNode::address).toList();
        cluster.onDisturbed();
        others.forEach((from) -> network().link(from, to, scenario.link().withMaxLength(plan.maxLength())));
        network().schedule(plan.lastsNs(), () -> others.forEach((from) -> network().link(from, to, null)));
    }

    private void silenceGroup()
    {
        cluster.nodes().forEach((node) -> node.transport().group(0));
        network().schedule(
            scenario.group().lastsNs(),
            () -> cluster.nodes().forEach((node) -> scenario.group().join(node.transport())));
    }

    /** The cluster, which gives its next node the log and the journal that are meant for it. */
    private SimulatedCluster logOf(final int index)
    {
        if (scenario.journals().has(index))
        {
            scenario.journals().prepare(cluster.journals().journal(index));
        }
        else
        {
            cluster.withoutJournals();
        }
        // messages that left all logs are no longer pulled, so the tables have to be compared
        return cluster.set(EngineOption.LOG_LENGTH, hasTable ? SHORT_LOG_LENGTH : scenario.logLength(index));
    }

    private void attachFirst(final SimulatedNode node)
    {
        node.attach(new SimulatedClient().rings(PUBLICATION_LENGTH, scenario.deliveryLength()).keepsMessages(false));
        if (hasTable)
        {
        }
    }

    /** Who publishes sees that it is published, once: a client for what its own engine sends. */
    private void attachMirror(final int index)
    {
        node(index).attach(new SimulatedClient()
            .rings(PUBLICATION_LENGTH, scenario.deliveryLength())
            .keepsMessages(false)
            .own(true));
    }

    private void strike(final FaultPlan fault)
    {
        if (fault.disturbs())
        {
            cluster.onDisturbed();
        }
        fault.action().accept(this);
    }

    private void attach(final ClientPlan plan)
    {
        final SimulatedNode node = node(plan.node());
        if (!node.isRunning() || node.isLeaving())
        {
            return;
        }

        final SimulatedClient client = node.attach(plan.newClient());
        if (plan.endNs() < scenario.durationNs())
        {
            network().schedule(Math.max(0, plan.endNs() - network().nowNs()), () -> end(plan, client));
        }
    }

    private void end(final ClientPlan plan, final SimulatedClient client)
    {
        if (!client.node().isRunning() || client.isClosed())
        {
            return;
        }

        detached.add(client);
        if (plan.dies())
        {
            client.die(RETRY_NS * 100);
        }
        else
        {
            client.detach();
        }
    }

    private void schedule(final long delayNs, final TrafficPlan plan, final int number, final SplittableRandom random)
    {
        network().schedule(delayNs, () -> offer(plan, number, random));
    }

    private void offer(final TrafficPlan plan, final int number, final SplittableRandom random)
    {
        int next = number;
        long delayNs = 0;
        while (delayNs == 0 && next < plan.count() && network().nowNs() < scenario.durationNs())
        {
            final boolean isTaken = offerOne(plan, random);
            next += isTaken || !plan.isPatient() ? 1 : 0;
            delayNs = isTaken || !plan.isPatient() ? plan.intervalNs() : RETRY_NS;
        }
        if (delayNs > 0 && next < plan.count())
        {
            schedule(delayNs, plan, next, random);
        }
    }

    private boolean offerOne(final TrafficPlan plan, final SplittableRandom random)
    {
        final SimulatedNode node = node(plan.node());
        final List<SimulatedClient> clients = node.clients();
        final SimulatedClient client = clients.get(plan.client() < clients.size() ? plan.client() : 0);
        if (!node.isRunning() || client.isClosed() || detached.contains(client))
        {
            return false;
        }

        final byte[] payload = new byte[random.nextInt(plan.minLength(), plan.maxLength() + 1)];
        random.nextBytes(payload);
        if (plan.to() != TrafficPlan.EVERYONE)
        {
            return client.offerTo(node(plan.to()).agent().nodeId(), random.nextInt(plan.topics()), payload);
        }

        return client.offer(
            random.nextInt(plan.topics()),
            random.nextDouble() < plan.bestEffort() ? PublicationDescriptor.BEST_EFFORT :
                PublicationDescriptor.MUST_DELIVER,
            payload);
    }

    private static void eachWay(
        final List<String> inside, final List<String> outside, final boolean isOneWay, final Way way)
    {
        for (final String a : inside)
        {
            for (final String b : outside)
            {
                way.apply(a, b);
                if (!isOneWay)
                {
                    way.apply(b, a);
                }
            }
        }
    }

    /**
     * What is done to the way from one address to another.
     */
    @FunctionalInterface
    private interface Way
    {
        void apply(String from, String to);
    }
}
