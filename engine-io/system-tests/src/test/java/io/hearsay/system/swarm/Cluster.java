package io.hearsay.system.swarm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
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
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.system.check.ClientHistory;
import io.hearsay.system.check.Fault;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.Subscriber;
import io.hearsay.system.check.Violation;
import org.agrona.CloseHelper;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A simulated deployment with numbered node positions, called slots. Each slot runs one process at a time. A process
 * starts with one seed address, and uses default options unless the scenario overrides them.
 */
final class Cluster implements AutoCloseable
{
    /** An engine that spins for this many cycles is still awake when a response arrives on a local network. */
    private static final int SPIN_COUNT = 20;
    private static final int SPINNING_SLOTS = 8;
    /** Time allowed for recovery from faults. It exceeds the sum of the peer, delivery and gap timeouts. */
    private static final Duration SETTLING_TIME = ofSeconds(35);
    /** Time allowed for a full sender table to drain. Entries stay until their packets are too old to replay. */
    private static final Duration SENDER_EXPIRY = ofMinutes(5);
    /** Time for the peers to notice that an address no longer responds, and to validate the new one. */
    private static final Duration ADDRESS_VALIDATION = ofSeconds(5);
    /** The largest step of a clock that cannot change the node ID, and the largest skew that peers accept. */
    private static final Duration MAX_CLOCK_STEP = ofMillis(900);
    private static final Duration MAX_CLOCK_SKEW = ofSeconds(55);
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
    private final Map<String, Long> sizes = new HashMap<>();
    private final List<Application> slots = new ArrayList<>();
    private final Map<Application, String> seedByProcess = new LinkedHashMap<>();
    private final Map<Integer, SimulatedDisk> disks = new HashMap<>();
    private final Map<Application, List<Duration>> skews = new HashMap<>();
    private final Map<Integer, Long> diskFaultEndsNs = new HashMap<>();
    private final Map<Integer, Machine> machines = new HashMap<>();
    private final BitSet retired = new BitSet();
    private final List<String> log = new ArrayList<>();
    private final LogCapture logCapture = new LogCapture();
    private Certificates certificates;
    private Consumer<Application> beforeStart = process -> {};
    private long faultsEndNs;
    private int probeDeliveries = PerformanceProbe.DELIVERIES;
    private int zoneCount;
    private int initialSize;
    private int nodeIdCount;
    private int killCount;
    private long hibernationEndNs;

    /** The slot whose engines run short cycles. A small cluster may not have it. */
    private final int spinningSlot;
    private boolean hasClients;
    private boolean isFinishing;

    Cluster(final long seed)
    {
        simulation = Simulation.withCoroutines(seed);
        spinningSlot = Math.floorMod(seed, SPINNING_SLOTS);
        network = new NetworkFaults(this, simulation.network());
    }

    Cluster option(final String name, final long value)
    {
        sizes.put(EngineOption.PREFIX + name, value);
        return option(name, Long.toString(value));
    }

    Cluster option(final String name, final String value)
    {
        log("option " + name + "=" + value);
        options.put(EngineOption.PREFIX + name, value);
        return this;
    }

    Cluster minMembers(final int count)
    {
        history.minMembers(count);
        return option("minMembers", count);
    }

    Cluster maxLag(final Duration maxLag)
    {
        history.maxLag(maxLag);
        return option("maxLag", maxLag.toMillis() + "ms");
    }

    /** Reduces the bursts that measure the performance, which would dominate the cost of a short scenario. */
    Cluster useSmallProbes()
    {
        probeDeliveries = PerformanceProbe.DELIVERIES / 30;
        return this;
    }

    boolean hasOption(final String name)
    {
        return options.containsKey(EngineOption.PREFIX + name);
    }

    /** Assigns later nodes round-robin to zones, so that their broadcasts are relayed. */
    Cluster zones(final int count)
    {
        log("nodes are in " + Math.max(1, count) + " zones");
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

    /** Makes the nodes observe clients, and reuse the engine directory of their slot. */
    Cluster useClients()
    {
        hasClients = true;
        return this;
    }

    void beforeEachStart(final Consumer<Application> action)
    {
        beforeStart = action;
    }

    Cluster useJournal(final int slot)
    {
        log("slot " + slot + " has a journal");
        Posix.assume(); // A simulated disk requires inodes.
        disks.put(slot, simulation.newDisk("journal-" + slot));
        return this;
    }

    Cluster useJournals(final int count)
    {
        IntStream.range(0, count).forEach(this::useJournal);
        return this;
    }

    boolean hasJournal(final int slot)
    {
        return disks.containsKey(slot);
    }

    /** Starts nodes that all have the first one as their seed, and measures the fault-free performance. */
    Cluster start(final int count)
    {
        initialSize = count;
        for (int slot = 0; slot < count; slot++)
        {
            slots.add(launch(slot, simulation.newAddress(), slot == 0 ? null : node(0)));
        }
        runUntil(() -> slots.stream().allMatch(node -> node.hearsay().awaitMembers(count, Duration.ZERO)));
        if (hasClients)
        {
            node(0).putConstantForClients();
        }
        run(ofSeconds(1));
        history.performance.add(PerformanceProbe.measure(this, probeDeliveries));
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
        return seedByProcess.keySet().stream().mapToLong(process -> GossipEngine.of(process.hearsay()).counter(name))
            .sum();
    }

    /** Runs an action after a delay in virtual time, regardless of the state of any node. */
    void schedule(final Duration delay, final Runnable action)
    {
        simulation.network().schedule(delay.toNanos(), action);
    }

    Machine machine(final int slot)
    {
        return machines.computeIfAbsent(slot, ignore -> new Machine(simulation.directory().resolve("slot-" + slot)));
    }

    /** Starts a client of a slot's engine, which need not be running. This requires {@link #useClients()}. */
    ClientProcess startClient(final int slot, final ClientHistory.Mode mode)
    {
        final Machine machine = machine(slot);
        final Application owner = node(slot);
        final boolean isEmbedded = mode == ClientHistory.Mode.EMBEDDED;
        final ClientHistory client = history.addClient(mode, isEmbedded ? List.of(owner.node()) : machine.engines());
        log(client + " starts in slot " + slot + " with the mode " + mode);
        final SimulatedHost host =
            isEmbedded ? owner.host() : simulation.newHost(client.toString(), owner.host().address(), "", Map.of());
        final ClientProcess process = new ClientProcess(this, client, host, machine.directory());
        if (!isEmbedded)
        {
            logCapture.add(host, process::onLogged);
        }
        machine.clients().add(process);
        alignClocks(slot);
        return process;
    }

    /** An operator ends a minority that remains because more members have ended unnoticed than are running. */
    private void forgetEndedMembers()
    {
        for (final Application process : running())
        {
            if (process.hearsay().health().notices().toString().contains("hearsay members forget") &&
                history.hasTooFewMembers(process.node(), Interval.at(nowNs())))
            {
                log("an operator makes " + process + " forget the missing members");
                final GossipClient client = process.host().call(GossipEngine.of(process.hearsay())::newClient);
                ((EngineClient)client).forgetMissingMembers();
                run(ofSeconds(2));
                client.close();
            }
        }
    }

    private void alignClocks(final int slot)
    {
        final List<Duration> recent = skews.getOrDefault(node(slot), List.of(Duration.ZERO));
        machine(slot).skewClocks(recent.get(recent.size() - 1));
    }

    /** Ends a process. Every other time, its host vanishes with it. */
    void kill(final int slot)
    {
        kill(slot, (spinningSlot + killCount++) % 2 == 1);
    }

    /** Ends a process, which its peers notice at once unless its host vanishes with it. */
    void kill(final int slot, final boolean takesHost)
    {
        if (!node(slot).hasEnded())
        {
            log(node(slot) + (takesHost ? " vanishes" : " is killed"));
            node(slot).kill(takesHost);
        }
    }

    void stop(final int slot)
    {
        if (node(slot).node().isRunning())
        {
            log(node(slot) + " closes");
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

    /** Starts a new process at a new address, which can find other members only through its journal. */
    void replaceWithoutSeed(final int slot)
    {
        slots.set(slot, launch(slot, simulation.newAddress(), null));
    }

    /** Starts a process in a new slot. */
    Application scaleUp()
    {
        return scaleUp(oldest().orElse(null));
    }

    /** Starts a process in a new slot with a given seed, which may be starting or closing. */
    Application scaleUp(final Application seed)
    {
        slots.add(launch(size(), simulation.newAddress(), seed));
        return node(size() - 1);
    }

    /** Starts a process in a new slot at an address that another process has used. */
    Application scaleUpAt(final String address, final Application seed)
    {
        slots.add(launch(size(), address, seed));
        return node(size() - 1);
    }

    /** Closes a process that is not replaced. */
    void scaleDown(final int slot)
    {
        stop(slot);
        retired.set(slot);
    }

    private boolean isRetired(final int slot)
    {
        return retired.get(slot);
    }

    /** Restarts a process as a deployment tool does: it closes the process, and waits until the next one is ready. */
    void redeploy(final int slot, final Duration downtime)
    {
        stop(slot);
        if (runUntil(node(slot)::hasEnded))
        {
            run(downtime);
            awaitReady(restart(slot));
        }
    }

    /** Starts a successor in a new slot, and closes a process as soon as it lists that successor. */
    void handOver(final int slot)
    {
        if (hasJournal(slot))
        {
            useJournal(size());
        }
        awaitListing(node(slot), scaleUp());
        scaleDown(slot);
    }

    /** Advances virtual time until the millisecond in which a process lists a member. */
    void awaitListing(final Application process, final Application member)
    {
        runUntil(() -> process.lists(member), ofMillis(1));
    }

    void awaitReady(final Application process)
    {
        runUntil(() -> process.node().readyNs() != History.NEVER);
    }

    /** Changes the source address of a running node, as a NAT does when its mapping changes. */
    void move(final int slot)
    {
        inject(Fault.Kind.NEW_ADDRESS, slot, "changes its address", ADDRESS_VALIDATION);
        node(slot).host().transport().move(simulation.newAddress());
        network.attach(node(slot).host().transport().address(), node(slot).node());
    }

    /** Gives the machine of a running node a new address, which the node announces. */
    void changeAddress(final int slot)
    {
        changeAddress(slot, simulation.newAddress());
    }

    void changeAddress(final int slot, final String address)
    {
        inject(Fault.Kind.NEW_ADDRESS, slot, "gets the address " + address, ADDRESS_VALIDATION);
        node(slot).host().changeAddress(address);
        network.attach(address, node(slot).node());
    }

    /** Returns true if a fault that has a duration is in effect. */
    boolean hasFault()
    {
        return nowNs() < faultsEndNs;
    }

    void pause(final int slot, final Duration duration)
    {
        inject(Fault.Kind.PAUSE, slot, "pauses", duration);
        node(slot).host().suspend(duration);
    }

    /** Suspends all nodes and clients, and returns when they resume. */
    void hibernate(final Duration duration)
    {
        hibernationEndNs = nowNs() + duration.toNanos();
        for (int slot = 0; slot < size(); slot++)
        {
            pause(slot, duration);
            machine(slot).processes().forEach(client -> client.pause(duration));
        }
        run(duration);
    }

    boolean isHibernating()
    {
        return nowNs() < hibernationEndNs;
    }

    /** Steps the wall clock of a node, and corrects it after a time. */
    void skewClock(final int slot, final Duration skew, final Duration duration)
    {
        final Application process = node(slot);
        final Interval period = step("the clock of " + process + " is wrong by " + skew, duration);
        history.faults.add(new Fault(Fault.Kind.WRONG_CLOCK, Set.of(process.node()), period, skew.toNanos(), ""));
        if (history.faults.maxSkewNs(skew.toNanos(), period) > MAX_CLOCK_SKEW.toNanos())
        {
            history.faults.add(new Fault(Fault.Kind.EXCESSIVE_SKEW, Set.of(process.node()), period));
        }
        stepClock(process, skew);
        schedule(duration, () -> stepClock(process, Duration.ZERO));
    }

    private void stepClock(final Application process, final Duration skew)
    {
        // An ID can last for less than the interval at which the application samples it.
        process.node().addNodeId(GossipEngine.of(process.hearsay()).nodeId());
        // An idle node adopts a small step late, so it can see several steps as one.
        final List<Duration> recent = skews.computeIfAbsent(process, ignore -> new ArrayList<>(List.of(Duration.ZERO)));
        if (recent.stream().anyMatch(earlier -> skew.minus(earlier).abs().compareTo(MAX_CLOCK_STEP) > 0))
        {
            final Interval renewal =
                new Interval(nowNs(), process.node().afterRunning(nowNs(), ofSeconds(1).toNanos()));
            history.faults.add(new Fault(Fault.Kind.CLOCK_STEP, Set.of(process.node()), renewal));
            process.node().onClockStep();
            onNewNodeId(process.node());
            recent.removeIf(earlier -> skew.minus(earlier).abs().compareTo(MAX_CLOCK_STEP.multipliedBy(2)) > 0);
        }
        recent.add(skew);
        process.host().clock().skewUs(skew.toNanos() / 1_000);
        IntStream.range(0, size()).forEach(this::alignClocks);
    }

    void slowListener(final int slot, final String topic, final Duration perMessage, final Duration duration)
    {
        node(slot).slowDown(
            topic, perMessage, step("the " + topic + " listener of " + node(slot) + " takes " + perMessage, duration));
    }

    /** Lets a process run for only a part of each period, like a container at its CPU limit. */
    void limitCpu(final int slot, final Duration runTime, final Duration period, final Duration duration)
    {
        // A message and its ACK can each wait for a period, and so can a short queue before them.
        history.faults.add(new Fault(
            Fault.Kind.SLOW_CPU, Set.of(node(slot).node()),
            step(node(slot) + " runs for " + runTime + " of every " + period, duration), 4 * period.toNanos(), ""));
        node(slot).host().limitCpu(runTime, period, duration);
    }

    void fillDisk(final int slot, final Duration duration)
    {
        injectAtDisk(Fault.Kind.FULL_DISK, slot, "is full", duration);
        disks.get(slot).fill(duration);
    }

    void hangDisk(final int slot, final Duration duration)
    {
        injectAtDisk(Fault.Kind.HUNG_DISK, slot, "hangs", duration);
        disks.get(slot).hang(duration);
    }

    /** Kills a process, and discards the writes that its disk has not synced. */
    void losePower(final int slot)
    {
        kill(slot, true);
        inject(Fault.Kind.POWER_FAILURE, slot, "loses power", Duration.ZERO);
        disks.get(slot).losePower();
    }

    /** Returns true if a slot's disk is neither full nor hung. A process is started only on such a disk. */
    private boolean isDiskUsable(final int slot)
    {
        return nowNs() >= diskFaultEndsNs.getOrDefault(slot, 0L);
    }

    private void injectAtDisk(final Fault.Kind kind, final int slot, final String description, final Duration duration)
    {
        diskFaultEndsNs.merge(slot, inject(kind, slot, "has a disk that " + description, duration).endNs(), Math::max);
    }

    /** Records a fault of one node, and returns its period. */
    Interval inject(final Fault.Kind kind, final int slot, final String description, final Duration duration)
    {
        final Interval period = step(node(slot) + " " + description, duration);
        history.faults.add(new Fault(kind, Set.of(node(slot).node()), period));
        return period;
    }

    /** Logs a step whose end {@link #finish()} waits for, and returns its period. */
    Interval step(final String description, final Duration duration)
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
        history.faults.add(
            new Fault(Fault.Kind.LATE_TIMERS, Set.of(), new Interval(nowNs(), nowNs() + middle.toNanos())));
        // Such threads send so few probes that random loss would cause a verdict within hours.
        network.withoutLoss(() -> simulation.run(middle));
        simulation.maxIdleNs(Simulation.DEFAULT_MAX_IDLE_NS);
        simulation.run(SETTLING_TIME);
    }

    /** Advances virtual time until a condition holds. Returns false if {@link #SETTLING_TIME} passes first. */
    boolean runUntil(final BooleanSupplier condition)
    {
        return runUntil(condition, STEP);
    }

    boolean runUntil(final BooleanSupplier condition, final Duration step)
    {
        final long deadlineNs = nowNs() + SETTLING_TIME.toNanos();
        while (!condition.getAsBoolean() && nowNs() < deadlineNs)
        {
            simulation.run(step);
        }
        return condition.getAsBoolean();
    }

    /** Returns true once the script has ended, which also ends its continuous traffic. */
    boolean isFinishing()
    {
        return isFinishing;
    }

    /** Waits for the faults to end, replaces stopped nodes, lets the cluster recover, and runs every checker. */
    List<Violation> finish()
    {
        isFinishing = true;
        retired.stream().forEach(slot -> machine(slot).runningClients().forEach(ClientProcess::close));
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
            if (!node(slot).node().isRunning() && !isRetired(slot) && runUntil(node(slot)::hasEnded))
            {
                replace(slot);
            }
        }
        run(Capacity.SENDERS.isShrunk(this) ? SENDER_EXPIRY : SETTLING_TIME);
        forgetEndedMembers();
        freeTableSpace();

        log("the cluster has had time to recover");
        history.performance.add(PerformanceProbe.measure(this, probeDeliveries));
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
            log("the bulk data is removed");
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
            history.nodes.indexOf(process.node()), history.nodes.indexOf(other.node())) < initialSize;
        return hasAsSeed(process, other) || other.hasMoved() && process.hasCurrentAddressOf(other) ||
            !other.hasMoved() &&
            (startedTogether || !process.node().presenceOf(other.node()).isEmpty() && process.hasAddressOf(other));
    }

    private Optional<Application> oldest()
    {
        return running().stream().min(Comparator.comparingLong(process -> process.node().startNs()));
    }

    private Application relaunch(final int slot, final String address)
    {
        if (!isDiskUsable(slot))
        {
            run(ofNanos(diskFaultEndsNs.get(slot) - nowNs()));
        }
        slots.set(slot, launch(slot, address, oldest().orElse(null)));
        alignClocks(slot);
        return node(slot);
    }

    private Application launch(final int slot, final String address, final Application seed)
    {
        final String name = "n" + history.nodes.size();
        log(name + " starts in slot " + slot + " at " + address + (seed == null ? "" : " with the seed " + seed));
        final NodeHistory node = history.addNode(name, nowNs(), new NodeHistory.Setup(
            seed == null ? null : seed.node(), hasJournal(slot),
            hasJournal(slot) && slot < size() ? node(slot).node() : null,
            new NodeHistory.Sizes(valueOf(EngineOption.LOG_LENGTH), valueOf(EngineOption.TABLE_LENGTH),
            8 * valueOf(EngineOption.DELIVERY_RING_LENGTH))));
        node.subscribe("the listener", Subscriber.Mode.LISTENERS, nowNs());
        machine(slot).engines().add(node);
        network.attach(address, node);
        onNewNodeId(node);

        return startProcess(slot, node, address, seed);
    }

    /** Records a fault if the node IDs of the run no longer fit into a table that the scenario has reduced. */
    private void onNewNodeId(final NodeHistory node)
    {
        final Interval expiry = new Interval(nowNs(), nowNs() + SENDER_EXPIRY.toNanos());
        final long retentionNs = 2 * valueOf(EngineOption.PEER_TIMEOUT);
        if (history.nodes.stream().filter(other -> other.endNs() > nowNs() - retentionNs).count() >
            valueOf(EngineOption.MAX_PEERS))
        {
            history.faults.add(
                new Fault(Fault.Kind.FULL_PEER_TABLE, Set.of(node), new Interval(nowNs(), nowNs() + retentionNs)));
        }
        nodeIdCount++;
        if (nodeIdCount > valueOf(EngineOption.MAX_SENDERS) / 2) // Half is reserved for the seeds.
        {
            history.faults.add(new Fault(Fault.Kind.FULL_SENDER_TABLE, Set.of(node), expiry));
        }
        if (nodeIdCount > valueOf(EngineOption.MAX_ORIGINS) / 3) // A peer has a broadcast and two direct streams.
        {
            history.faults.add(new Fault(Fault.Kind.FULL_ORIGIN_TABLE, Set.of(), expiry));
        }
    }

    private Application startProcess(
        final int slot, final NodeHistory node, final String address, final Application seed)
    {
        final Map<String, String> properties = new TreeMap<>(options);
        properties.put(EngineProperty.ZONE.key(), zoneCount == 0 ? "" : "zone-" + slot % zoneCount);
        if (certificates != null)
        {
            properties.putAll(certificates.issue(slot));
        }
        if (hasJournal(slot))
        {
            properties.put(EngineProperty.JOURNAL.key(), disks.get(slot).directory().toString());
        }

        final String seedAddress = seed == null ? "" : seed.host().transport().address();
        final Map<String, String> seedValues = seed == null ? Map.of() : seed.latestValues();
        final SimulatedHost host = simulation.newHost(node.toString(), address, seedAddress, properties);
        if (slot == spinningSlot)
        {
            host.spinBeforeSleeping(SPIN_COUNT);
        }
        logCapture.add(host, error ->
        {
            if (!host.isDead())
            {
                Application.recordError(history, node, nowNs(), error);
            }
        });
        if (hasJournal(slot))
        {
            host.mount(disks.get(slot));
        }
        final Path directory = hasClients ? machine(slot).directory() : null;
        final Application process =
            host.call(() -> new Application(history, node, host, this::nowNs, seedValues, directory, beforeStart));
        seedByProcess.put(process, seedAddress);
        return process;
    }

    long valueOf(final EngineOption option)
    {
        return sizes.getOrDefault(option.key(), option.defaultValue());
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(simulation, logCapture);
    }

    /** Returns the steps of the scenario so far. */
    @Override
    public String toString()
    {
        return String.join(System.lineSeparator(), log);
    }
}
