package io.hearsay.internal.sim.swarm;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.internal.sim.check.History;
import io.hearsay.internal.sim.check.Interval;
import io.hearsay.internal.sim.check.NodeHistory;
import io.hearsay.internal.sim.check.Violation;
import io.hearsay.internal.simnet.SimulatedClock;
import org.agrona.CloseHelper;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A simulated deployment with a fixed number of node positions, called slots. Each slot runs one process at a time. A
 * process starts with one seed address, and uses default options unless the scenario overrides them.
 */
final class Cluster implements AutoCloseable
{
    /** Time allowed for recovery from faults. It exceeds the sum of the peer, delivery and gap timeouts. */
    private static final Duration SETTLING_TIME = ofSeconds(35);
    /** Time allowed for a full sender table to drain. Entries stay until their packets are too old to replay. */
    private static final Duration SENDER_EXPIRY = ofMinutes(5);
    private static final Duration STEP = ofMillis(20);
    /**
     * Sleep interval of idle threads while a long period is simulated. It must be shorter than the timeout after which
     * a client considers its engine dead.
     */
    private static final long COARSE_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(400);

    private final Simulation simulation;
    private final History history = new History();
    private final NetworkFaults network;
    private final Map<String, String> options = new TreeMap<>();
    private final List<Application> slots = new ArrayList<>();
    private final Map<Application, String> seedByProcess = new LinkedHashMap<>();
    private final BitSet journals = new BitSet();
    private final List<String> log = new ArrayList<>();
    private final LogCapture logCapture = new LogCapture(this::onLogged);
    private Certificates certificates;
    private long faultsEndNs;
    private int zoneCount;

    Cluster(final long seed)
    {
        simulation = Simulation.withCoroutines(seed);
        network = new NetworkFaults(this, simulation.network());
    }

    Cluster option(final String name, final Object value)
    {
        log("option " + name + "=" + value);
        options.put(EngineOption.PREFIX + name, value.toString());
        return this;
    }

    boolean hasOption(final String name)
    {
        return options.containsKey(EngineOption.PREFIX + name);
    }

    /** Assigns later nodes round-robin to zones, so that their broadcasts are relayed. */
    Cluster zones(final int count)
    {
        log("nodes are in " + count + " zones");
        zoneCount = count;

        return this;
    }

    /** Gives each node a certificate. Call this before {@link #start}. */
    Certificates useCertificates()
    {
        log("nodes have certificates");
        certificates = new Certificates(simulation.directory());
        return certificates;
    }

    Cluster useJournal(final int slot)
    {
        log("slot " + slot + " has a journal");
        journals.set(slot);
        return this;
    }

    /** Starts nodes that all have the first one as their seed, and measures the fault-free performance. */
    Cluster start(final int count)
    {
        final String seed = simulation.newAddress();
        for (int slot = 0; slot < count; slot++)
        {
            slots.add(launch(slot, slot == 0 ? seed : simulation.newAddress(), slot == 0 ? "" : seed));
        }
        runUntil(() -> slots.stream().allMatch(node -> node.hearsay().awaitMembers(count, Duration.ZERO)));
        run(ofSeconds(1));
        history.performance.add(PerformanceProbe.measure(this));
        return this;
    }

    /** Returns the process most recently started at the given node index. */
    Application node(final int slot)
    {
        return slots.get(slot);
    }

    int size()
    {
        return slots.size();
    }

    List<Application> running()
    {
        return slots.stream().filter(process -> process.node().isRunning()).toList();
    }

    History history()
    {
        return history;
    }

    NetworkFaults network()
    {
        return network;
    }

    /** Returns the sum of a counter over all processes, including those that have ended. */
    long counter(final String name)
    {
        return seedByProcess.keySet().stream().mapToLong(process -> process.hearsay().engine().counter(name)).sum();
    }

    /** Runs an action after a delay in virtual time, regardless of the state of any node. */
    void schedule(final Duration delay, final Runnable action)
    {
        simulation.network().schedule(delay.toNanos(), action);
    }

    void kill(final int slot)
    {
        if (node(slot).node().isRunning())
        {
            disrupt(node(slot) + " is killed", Duration.ZERO);
            node(slot).kill();
        }
    }

    void stop(final int slot)
    {
        if (node(slot).node().isRunning())
        {
            disrupt(node(slot) + " closes", Duration.ZERO);
            node(slot).close();
        }
    }

    /** Starts a new process at the address of one that has ended. */
    Application restart(final int slot)
    {
        return relaunch(slot, node(slot).host().address());
    }

    /** Starts a new process at a new address, in place of one that has ended. */
    Application replace(final int slot)
    {
        return relaunch(slot, simulation.newAddress());
    }

    /** Changes the source address of a running node, as a NAT does when its mapping changes. */
    void move(final int slot)
    {
        disrupt(node(slot) + " changes its address", Duration.ZERO);
        node(slot).host().transport().move(simulation.newAddress());
        network.attach(node(slot).host().transport().address(), node(slot).node());
    }

    void pause(final int slot, final Duration duration)
    {
        node(slot).node().pauses.add(disrupt(node(slot) + " pauses", duration));
        node(slot).host().suspend(duration);
    }

    /** Steps the wall clock of a node, and corrects it after a time. */
    void skewClock(final int slot, final Duration skew, final Duration duration)
    {
        final SimulatedClock clock = node(slot).host().clock();
        final Interval period = disrupt("the clock of " + node(slot) + " is wrong by " + skew, duration);
        node(slot).node().clockErrors.add(new NodeHistory.ClockError(period, skew.toNanos()));
        clock.skewUs(skew.toNanos() / 1_000);
        schedule(duration, () -> clock.skewUs(0));
    }

    /** Records a fault that justifies gaps and failed futures, and returns its period. */
    Interval disrupt(final String description, final Duration duration)
    {
        history.onDisruption(nowNs());
        return fault(description, duration);
    }

    /** Records a fault that {@link #finish()} waits for, and returns its period. */
    Interval fault(final String description, final Duration duration)
    {
        log(description + (duration.isZero() ? "" : " for " + History.format(duration.toNanos())));
        faultsEndNs = Math.max(faultsEndNs, nowNs() + duration.toNanos());
        return new Interval(nowNs(), nowNs() + duration.toNanos());
    }

    void log(final String text)
    {
        log.add(History.format(nowNs()) + "  " + text);
    }

    long nowNs()
    {
        return simulation.network().nowNs();
    }

    /** Advances virtual time. In the middle of a long period, idle threads wake less often to save CPU time. */
    void run(final Duration duration)
    {
        final Duration middle = duration.minus(SETTLING_TIME.multipliedBy(2));
        if (middle.isNegative())
        {
            simulation.run(duration);
            return;
        }

        simulation.run(SETTLING_TIME);
        simulation.maxIdleNs(COARSE_IDLE_NS);
        simulation.run(middle);
        simulation.maxIdleNs(Simulation.DEFAULT_MAX_IDLE_NS);
        simulation.run(SETTLING_TIME);
    }

    /** Advances virtual time until a condition holds. Returns false if {@link #SETTLING_TIME} passes first. */
    boolean runUntil(final BooleanSupplier condition)
    {
        final long deadlineNs = nowNs() + SETTLING_TIME.toNanos();
        while (!condition.getAsBoolean() && nowNs() < deadlineNs)
        {
            simulation.run(STEP);
        }
        return condition.getAsBoolean();
    }

    /** Waits for the faults to end, replaces stopped nodes, lets the cluster recover, and runs every checker. */
    List<Violation> finish()
    {
        runUntil(() -> slots.stream().allMatch(Application::isIdle));
        running().forEach(Application::cancelPending);
        final long unblockedNs = slots.stream().mapToLong(Application::blockedUntilNs)
            .filter(timeNs -> timeNs - nowNs() < TimeUnit.HOURS.toNanos(1)).max().orElse(0);
        run(ofNanos(Math.max(0, Math.max(faultsEndNs, unblockedNs) - nowNs())));
        network.restore();
        // A node without a reachable seed or a surviving contact cannot join, so an operator would replace it.
        unreachable(this::knowsAddress).forEach(orphan -> kill(slots.indexOf(orphan)));
        for (int slot = 0; slot < size(); slot++)
        {
            if (!node(slot).node().isRunning() && runUntil(node(slot)::hasEnded))
            {
                replace(slot);
            }
        }
        run(Capacity.SENDERS.isShrunk(this) ? SENDER_EXPIRY : SETTLING_TIME);
        freeTableSpace();

        log("the cluster has had time to recover");
        history.onRecovered(nowNs());
        history.performance.add(PerformanceProbe.measure(this));
        seedByProcess.keySet().forEach(Application::recordFinalState);
        return history.check(nowNs());
    }

    /** Removes keys while a replica is degraded, as an operator would. The other replicas must already agree. */
    private void freeTableSpace()
    {
        for (int i = 0; i < size() && running().stream().anyMatch(Application::isDegraded); i++)
        {
            assertTrue(
                running().stream().filter(node -> !node.isDegraded()).map(Application::values).distinct().count() <= 1,
                "Replicas differ although they are not degraded");
            disrupt("the bulk data is removed", Duration.ZERO);
            history.onKeyChurn();
            final Set<String> removed = new HashSet<>();
            running().forEach(node -> node.values().keySet().stream()
                .filter(key -> !key.startsWith("key-") && removed.add(key)).forEach(node::remove));
            run(SETTLING_TIME);
        }
    }

    /** Returns the running nodes that no chain of links, in either direction, connects to the oldest node. */
    private List<Application> unreachable(final BiPredicate<Application, Application> link)
    {
        final List<Application> rest = new ArrayList<>(running());
        final Queue<Application> reached = new ArrayDeque<>(oldest().stream().toList());
        while (!reached.isEmpty())
        {
            rest.removeAll(reached);
            final Application next = reached.remove();
            rest.stream().filter(other -> link.test(next, other) || link.test(other, next)).forEach(reached::add);
        }
        return rest;
    }

    private boolean hasAsSeed(final Application process, final Application other)
    {
        return seedByProcess.get(process).equals(other.host().transport().address());
    }

    private boolean knowsAddress(final Application process, final Application other)
    {
        final boolean startedTogether = Math.max(
            history.nodes.indexOf(process.node()), history.nodes.indexOf(other.node())) < size();
        return hasAsSeed(process, other) ||
            !other.hasMoved() &&
            (startedTogether || !process.node().presenceOf(other.node()).isEmpty() && process.hasAddressOf(other));
    }

    private Optional<Application> oldest()
    {
        return running().stream().min(Comparator.comparingLong(process -> process.node().startNs()));
    }

    private Application relaunch(final int slot, final String address)
    {
        final String seed = oldest().map(process -> process.host().transport().address()).orElse("");
        slots.set(slot, launch(slot, address, seed));
        return node(slot);
    }

    private Application launch(final int slot, final String address, final String seed)
    {
        final Map<String, String> properties = new TreeMap<>(options);
        properties.put(EngineProperty.ZONE.key(), zoneCount == 0 ? "" : "zone-" + slot % zoneCount);
        if (certificates != null)
        {
            properties.putAll(certificates.issue(slot));
        }
        if (journals.get(slot))
        {
            properties.put(EngineProperty.JOURNAL.key(), simulation.directory().resolve("journal-" + slot).toString());
        }

        final String name = "n" + history.nodes.size();
        log(name + " starts in slot " + slot + " at " + address + (seed.isEmpty() ? "" : " with seed " + seed));
        final NodeHistory node =
            history.addNode(name, nowNs(), journals.get(slot) && slot < size() ? node(slot).node() : null);
        network.attach(address, node);
        final SimulatedHost host = simulation.newHost(name, address, seed, properties);
        final Application process = host.call(() -> new Application(history, node, host, this::nowNs));
        seedByProcess.put(process, seed);
        return process;
    }

    private void onLogged(final Host host, final Throwable error)
    {
        running().stream().filter(process -> process.host() == host)
            .forEach(process -> process.node().errors.add(new NodeHistory.ErrorReport(nowNs(), error)));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(simulation, logCapture::close);
    }

    /** Returns the steps of the scenario so far. */
    @Override
    public String toString()
    {
        return String.join(System.lineSeparator(), log);
    }
}
