package io.hearsay.system.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.hearsay.internal.core.spi.Warning;

import static java.time.Duration.ofSeconds;

/**
 * The operations, observations and injected faults of one cluster run.
 */
public final class History
{
    public static final long NEVER = Long.MAX_VALUE;
    public static final Duration REQUEST_TIMEOUT = ofSeconds(3);

    /**
     * A performance measurement: the time that each of two consecutive message bursts took to be confirmed and
     * delivered to all nodes, and the traffic per node while the cluster is idle.
     */
    public record Performance(long firstBurstNs, long burstNs, long idleBytesPerSecond)
    {
    }

    public final List<NodeHistory> nodes = new ArrayList<>();
    public final List<ClientHistory> clients = new ArrayList<>();
    public final List<Operation> operations = new ArrayList<>();
    public final List<OneWayMessage> oneWayMessages = new ArrayList<>();
    public final Set<String> invalidatedKeys = new TreeSet<>();
    public final Faults faults = new Faults();
    /** The periods in which the machine that runs real processes had no processor time to spare. */
    public final List<Interval> busyPeriods = new ArrayList<>();
    /** The performance on a fault-free network, measured once before and once after the faults. */
    public final List<Performance> performance = new ArrayList<>();

    private final Map<Subscriber, Map<NodeHistory, StreamView>> streams = new HashMap<>();
    private final Map<Subscriber, Subscriber> lineages = new HashMap<>();
    private final long schedulingDelayNs;
    private final Excuses.Counts excuseCounts = new Excuses.Counts();
    private Load load;
    private Lag lag;
    private long maxLagNs;
    private int minMembers;
    private long endNs;
    private boolean hasSevereFaults;

    /** Creates the history of a simulation, in which threads run without delay. */
    public History()
    {
        this(Duration.ZERO);
    }

    /** Creates the history of real processes. The scheduling delay extends the time limits in busy periods. */
    public History(final Duration schedulingDelay)
    {
        schedulingDelayNs = schedulingDelay.toNanos();
    }

    public NodeHistory addNode(final String name, final long nowNs, final NodeHistory.Setup setup)
    {
        final NodeHistory node = new NodeHistory(faults, name, nowNs, setup);
        nodes.add(node);
        return node;
    }

    /** Adds a client. The list has the nodes that run in the client's engine directory, and grows with each restart. */
    public ClientHistory addClient(final ClientHistory.Mode mode, final List<NodeHistory> engines)
    {
        final ClientHistory client = new ClientHistory(faults, "c" + clients.size(), mode, engines);
        clients.add(client);
        return client;
    }

    public Operation begin(
        final NodeHistory node, final Operation.Type type, final String key, final int length, final long nowNs)
    {
        final Operation operation = new Operation(operations.size(), node, type, key, length, nowNs);
        operations.add(operation);
        if (type == Operation.Type.PUBLISH)
        {
            node.publications.add(operation);
        }
        else if (type == Operation.Type.WITHDRAW)
        {
            operations.stream()
                .filter(put -> put.type() == Operation.Type.PUT_EPHEMERAL && put.node() == node)
                .filter(put -> put.key().equals(key)).forEach(put -> put.onWithdrawn(operation));
        }
        return operation;
    }

    /** Returns the operation with exactly this payload, or null. */
    public Operation find(final String payload)
    {
        try
        {
            final Operation operation = operations.get(Integer.parseInt(payload, 0, payload.indexOf(':'), 10));
            return operation.payload().equals(payload) ? operation : null;
        }
        catch (final NumberFormatException | IndexOutOfBoundsException ex)
        {
            return null;
        }
    }

    /** Ends the history of a run that is only about clients, and checks the clients and the delivery to the nodes. */
    public List<Violation> checkDelivery(final long nowNs)
    {
        endNs = nowNs;
        load = new Load(this);
        lag = new Lag(this);
        final List<Violation> violations = new ArrayList<>();
        new DeliveryChecker(this, violations::add).check();
        clients.forEach(client -> new ClientChecker(this, client, violations::add).check());
        new OwnershipChecker(this, violations::add).check();
        return violations;
    }

    /** Ends the history and runs every checker. */
    public List<Violation> check(final long nowNs)
    {
        final List<Violation> violations = checkDelivery(nowNs);
        new GapChecker(this, violations::add).check();
        new StartPositionChecker(this, violations::add).check();
        new DurabilityChecker(this, violations::add).check();
        new PauseChecker(this, violations::add).check();
        if (checksQuality())
        {
            new IsolationChecker(this, violations::add).check();
            new SilenceChecker(this, violations::add).check();
        }
        new CacheChecker(this, violations::add).check();
        new OneWayChecker(this, violations::add).check();
        new OrderChecker(this, violations::add).check();
        new ReadinessChecker(this, violations::add).check();
        new ReceiptChecker(this, violations::add).check();
        new CompletionChecker(this, violations::add).check();
        new TableChecker(this, violations::add).check();
        new MembershipChecker(this, violations::add).check();
        new RecoveryChecker(this, violations::add).check();
        new HealthChecker(this, violations::add).check();
        return violations;
    }

    /** Records that this run injects severe, overlapping faults, so that the quality rules are not evaluated. */
    public void onSevereFaults()
    {
        hasSevereFaults = true;
    }

    /** Returns true if the checkers evaluate the quality rules, which {@link Rule} defines. */
    boolean checksQuality()
    {
        return !hasSevereFaults;
    }

    /** Returns how often the checkers have applied each {@link Excuse}, including those that never applied. */
    public Map<String, Long> excuseCounts()
    {
        return excuseCounts.byName();
    }

    /** Starts to judge one bad outcome. */
    Excuses excuses()
    {
        return new Excuses(excuseCounts);
    }

    /** Records the value of the option <code>minMembers</code>, which all nodes share. */
    public void minMembers(final int count)
    {
        minMembers = count;
    }

    int minMembers()
    {
        return minMembers;
    }

    /** Records the value of the option <code>maxLag</code>, which all nodes share. */
    public void maxLag(final Duration maxLag)
    {
        maxLagNs = maxLag.toNanos();
    }

    public long maxLagNs()
    {
        return maxLagNs;
    }

    Lag lag()
    {
        return lag;
    }

    /** Returns the other processes that a node listed at any time in a period, or when it began to close. */
    List<NodeHistory> membersOf(final NodeHistory node, final Interval period)
    {
        final Interval listed = new Interval(Math.min(period.startNs(), node.stopNs()), period.endNs());
        return nodes.stream()
            .filter(member -> member != node && node.presenceOf(member).stream().anyMatch(listed::overlaps)).toList();
    }

    public static String format(final long timeNs)
    {
        return timeNs == NEVER ? "never" : String.format(Locale.ROOT, "%.4f s", timeNs / 1e9);
    }

    List<NodeHistory> survivors()
    {
        return nodes.stream().filter(NodeHistory::isRunning).toList();
    }

    public List<Subscriber> subscribers()
    {
        return nodes.stream().flatMap(node -> node.subscribers.stream()).toList();
    }

    public Optional<NodeHistory> nodeOf(final long nodeId)
    {
        return nodes.stream().filter(node -> node.hasNodeId(nodeId)).findFirst();
    }

    Load load()
    {
        return load;
    }

    Collection<StreamView> streamsOf(final Subscriber subscriber)
    {
        return streams.computeIfAbsent(subscriber, ignore -> StreamView.of(this, subscriber)).values();
    }

    /** Returns the events of a durable listener in all processes that used its journal, or else the subscriber. */
    Subscriber acrossRestarts(final Subscriber subscriber)
    {
        return subscriber != subscriber.node().listener() || subscriber.node().journalPredecessor() == null ?
            subscriber : lineages.computeIfAbsent(subscriber, Subscriber::withPredecessors);
    }

    /** Returns the time at which a node or its journal is known to have had a message, or {@link #NEVER}. */
    long storedNs(final NodeHistory node, final Operation message)
    {
        long storedNs = NEVER;
        long keptUntilNs = NEVER;
        for (NodeHistory process = node; process != null; process = process.journalPredecessor())
        {
            if (process != node)
            {
                keptUntilNs = Math.min(keptUntilNs, journaledUntilNs(process));
            }
            final long receivedNs = process.listener().receivedNs(message);
            if (receivedNs < keptUntilNs)
            {
                storedNs = receivedNs;
            }
        }
        return storedNs;
    }

    boolean hasStored(final NodeHistory node, final Operation message)
    {
        return storedNs(node, message) != NEVER;
    }

    /** Returns the time before which everything that a process has received is still in its journal after its end. */
    long journaledUntilNs(final NodeHistory node)
    {
        final Interval life = new Interval(node.startNs(), node.endNs());
        final long writtenNs = faults.at(node, Fault.DISK_FAULTS, life.extend(Timeouts.EVENT_DELAY_NS, 0))
            .mapToLong(fault -> fault.period().startNs()).min().orElse(node.endNs());
        final boolean hasLostPower = faults.has(node, Fault.Kind.POWER_FAILURE, Interval.ALWAYS);
        return node.beforeRunning(writtenNs, Timeouts.TOLERANCE_NS + (hasLostPower ? Timeouts.JOURNAL_SYNC_NS : 0));
    }

    /**
     * Returns the period in which the cause of a callback lies, if the cause precedes its effect by at most the given
     * time. The period allows for the delay of the callback, and for pauses of the node.
     */
    Interval before(final NodeHistory node, final long callbackNs, final long durationNs)
    {
        final Interval recent = new Interval(node.beforeRunning(callbackNs, Timeouts.TOLERANCE_NS), callbackNs);
        final long delayedNs = faults.at(node, Fault.SLOW_READERS, recent)
            .mapToLong(fault -> fault.period().startNs()).filter(startNs -> startNs < callbackNs).min()
            .orElse(callbackNs);
        final long reportedNs = faults
            .at(node, EnumSet.of(Fault.Kind.BLOCKED_STAGE), Interval.at(delayedNs).extend(Timeouts.TOLERANCE_NS, 0))
            .mapToLong(fault -> fault.period().startNs()).min().orElse(delayedNs);
        return new Interval(
            node.beforeRunning(reportedNs, durationNs + Timeouts.EVENT_DELAY_NS + schedulingDelayNs), callbackNs);
    }

    /**
     * Returns true if a fault made a member unresponsive to a node at some time in a period. A member that has failed
     * counts until it must have been declared failed, and an outage counts if it lasted at least the given time.
     */
    boolean isUnreachable(final NodeHistory node, final NodeHistory member, final Interval period, final long minNs)
    {
        final Interval undetected = withDetectionTime(node, period);
        return member.startNs() <= period.endNs() && member.endNs() >= undetected.startNs() &&
            (faults.has(member, Fault.Kind.CRASH, undetected) || faults.hasOutage(node, member, period, minNs) ||
            mayHaveMissedDeparture(node, member, period.endNs()));
    }

    /**
     * A node that loses its seed while joining can know of a stream, but not of any node that has its messages. Other
     * nodes can likewise know of its stream, but not its address.
     */
    boolean hasLostSeed(final NodeHistory node, final Interval period)
    {
        if (node.seed() == null)
        {
            return false;
        }

        final Interval start = Interval.at(node.startNs());
        final long delayNs = faults.delayNs(fault -> fault.kind() == Fault.Kind.POOR_NETWORK, start);
        final long contactNs = node.presenceOf(node.seed()).stream()
            .mapToLong(Interval::startNs).reduce(node.startNs() + delayNs, Math::min);
        final Interval joining = new Interval(node.startNs(), contactNs + Timeouts.SECOND_NS);
        final Interval prolonged = faults.outages(node, node.seed(), joining).stream().reduce(joining, Interval::span);
        // The seed can crash before the retry that follows an outage. On a poor network, it can leave before it has
        // listed the node.
        return prolonged.extend(0, GapChecker.AFTERMATH_NS).covers(period.endNs(), period.endNs()) &&
            (isUnreachable(node, node.seed(), joining, Timeouts.GAP_NS) ||
            prolonged.endNs() > joining.endNs() &&
            faults.has(node.seed(), Fault.Kind.CRASH, prolonged.extend(0, Timeouts.SECOND_NS)) ||
            node.seed().endNs() <= joining.endNs() && delayNs > 0 && !hadToServe(node.seed(), node));
    }

    /** Returns true if a node may not yet have declared an ID failed that a step of a member's clock has ended. */
    boolean mayAwaitFormerId(final NodeHistory node, final NodeHistory member, final Interval period)
    {
        return !member.formerIds.isEmpty() &&
            faults.has(member, Fault.Kind.CLOCK_STEP, withDetectionTime(node, period));
    }

    /** A request counts as declined only when every node that is attached to the server's engine has declined it. */
    boolean hasPausedAttachedNode(final NodeHistory server, final Interval period)
    {
        return clients.stream()
            .filter(client -> client.mode() == ClientHistory.Mode.TYPED && client.engines().contains(server))
            .flatMap(client -> client.pauses().stream()).anyMatch(period::overlaps);
    }

    private Interval withDetectionTime(final NodeHistory node, final Interval period)
    {
        // Each of up to three pauses of the node adds one suspicion period, as in Lifeguard.
        final long pauseCount = faults
            .at(node, EnumSet.of(Fault.Kind.PAUSE), period.extend(2 * Timeouts.PEER_NS, 0)).limit(3).count();
        return before(node, period.startNs(), (2 + pauseCount) * Timeouts.PEER_NS / 2).span(period);
    }

    /**
     * Returns true if a node has closed within <code>closeTimeout</code> while a member was live and not leaving. That
     * member must lose nothing through the stop.
     */
    boolean hadToServe(final NodeHistory node, final NodeHistory member)
    {
        if (node.closedNs() == NEVER || node.hasExceededCloseTimeout() || member.stopNs() <= node.endNs())
        {
            return false;
        }
        // A member is live again after an outage as soon as it is listed again.
        final Interval closing = new Interval(node.stopNs(), node.endNs());
        return !mayAwaitFormerId(node, member, closing) && node.presenceOf(member).stream()
            .filter(presence -> presence.covers(node.stopNs(), node.stopNs()))
            .anyMatch(presence -> faults.outages(node, member, closing).stream()
            .allMatch(outage -> outage.endNs() <= presence.startNs()));
    }

    /**
     * Returns true if a member with the tables crashed during a node's initial sync, and no other one stayed. A member
     * that has the tables is not ready while "it is catching up after a restart" (LIFECYCLE.md).
     */
    boolean hasLastSourceCrashed(final NodeHistory node)
    {
        return nodes.stream()
            .filter(source -> source != node && node.startNs() < source.killedNs())
            .filter(source -> source.readyNs() < source.killedNs() ||
            source.lineage().skip(1).anyMatch(earlier -> earlier.readyNs() != NEVER))
            .mapToLong(NodeHistory::killedNs).anyMatch(crashNs -> crashNs < node.readyNs() &&
            nodes.stream().noneMatch(other -> other.readyNs() <= crashNs && crashNs < other.stopNs()));
    }

    /** Returns true if all members that had the tables have left, the last while it could not reach a syncing node. */
    boolean haveSourcesLeft(final NodeHistory node)
    {
        final List<NodeHistory> sources = nodes.stream()
            .filter(source -> source.readyNs() < node.readyNs() && source.endNs() > node.startNs()).toList();
        final Predicate<NodeHistory> hasLeftUnseen = source -> source.endNs() < node.readyNs() &&
            faults.hasOutage(node, source, new Interval(source.stopNs(), source.endNs()), 0);
        return sources.stream().allMatch(source -> source.endNs() < node.readyNs()) &&
            sources.stream().max(Comparator.comparingLong(NodeHistory::endNs)).filter(hasLeftUnseen).isPresent();
    }

    /** Returns true if a node may have been in a minority in a period. */
    public boolean hasTooFewMembers(final NodeHistory node, final Interval period)
    {
        final long untilNs = Math.min(period.endNs(), node.stopNs());
        return minMembers != 1 && 1 + nodes.stream()
            .filter(member -> member != node && member.stopNs() > period.endNs())
            .filter(member -> node.presenceOf(member).stream().anyMatch(p -> p.covers(period.startNs(), untilNs)))
            .filter(member -> member.formerIds.isEmpty() || !faults.has(member, Fault.Kind.CLOCK_STEP, period))
            .filter(member -> !isUnreachable(node, member, period, Timeouts.PEER_NS)).count() <
            (minMembers == 0 ? maxMissingCount(node, period) : minMembers);
    }

    /** Counts the members that were unreachable, or that have ended without a node being able to learn that. */
    private long maxMissingCount(final NodeHistory node, final Interval period)
    {
        final Interval withProbation = period.extend(2 * Timeouts.PEER_NS, 0);
        return nodes.stream().filter(member -> member != node && member.startNs() <= period.endNs())
            .filter(member -> member.endNs() <= period.endNs() ?
            hasEndedUnnoticed(node, member) : faults.hasOutage(node, member, withProbation, Timeouts.PEER_NS / 2))
            .count();
    }

    private boolean hasEndedUnnoticed(final NodeHistory node, final NodeHistory member)
    {
        final long endNs = member.endNs();
        final boolean wasWatched = node.presenceOf(member).stream()
            .anyMatch(presence -> presence.covers(endNs - Timeouts.SECOND_NS, endNs));
        return member.hasVanished() || member.killedNs() != NEVER && !wasWatched ||
            faults.hasOutage(node, member, new Interval(member.stopNs(), endNs), 0);
    }

    /** A restarted node misses a departure if its predecessor failed before the journal had stored that. */
    boolean mayHaveMissedDeparture(final NodeHistory node, final NodeHistory member, final long timeNs)
    {
        if (member.stopNs() > timeNs)
        {
            return false;
        }

        final Interval departure = new Interval(member.stopNs(), member.endNs());
        final boolean hasReachedNoPeer = member.joinedNs() == NEVER && faults
            .during(EnumSet.of(Fault.Kind.POOR_NETWORK), departure).anyMatch(fault -> fault.amountNs() > 0);
        return hasReachedNoPeer || faults.hasOutage(node, member, departure, 0) || node.journalPredecessor() != null &&
            faults.has(node.journalPredecessor(), Fault.Kind.CRASH, departure.extend(0, 2 * Timeouts.SECOND_NS));
    }

    /** Returns true if a member may have refused a table write in a period, because its table could not grow. */
    boolean mayRefuseWrite(final Interval period)
    {
        // A table file grows on demand, so a full file system can fill the table at any size. The node tries
        // again once per second.
        final Interval recent = period.extend(Timeouts.SECOND_NS + Timeouts.TOLERANCE_NS + schedulingDelayNs, 0);
        return load().mayFillTable(period.endNs()) || nodes.stream().anyMatch(node ->
            faults.has(node, Fault.Kind.FULL_DISK, recent) && node.errors.stream()
            .anyMatch(report -> report.timeNs() <= period.endNs() + Timeouts.TOLERANCE_NS &&
            report.is(Warning.Code.DISK_WRITE_FAILED)));
    }

    /** Returns the timeout of requests, which does not expire merely because the machine is busy. */
    long requestTimeoutNs()
    {
        return REQUEST_TIMEOUT.toNanos() + schedulingDelayNs;
    }

    long schedulingDelayNs()
    {
        return schedulingDelayNs;
    }

    /** Returns the time by which a lack of processor time may have delayed a real process in a period. */
    long schedulingDelayNs(final Interval period)
    {
        return busyPeriods.stream().anyMatch(period::overlaps) ? schedulingDelayNs : 0;
    }

    long endNs()
    {
        return endNs;
    }
}
