package io.hearsay.internal.sim.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import static java.time.Duration.ofSeconds;

/**
 * The operations, observations and injected faults of one cluster run.
 */
public final class History
{
    public static final long NEVER = Long.MAX_VALUE;
    public static final Duration REQUEST_TIMEOUT = ofSeconds(3);

    /**
     * A partition during which an isolated group and the other nodes could not communicate in at least one direction.
     */
    public record Partition(Set<NodeHistory> island, Interval interval)
    {
    }

    /**
     * A performance measurement: the time that each of two consecutive message bursts took to be confirmed and
     * delivered to all nodes, and the traffic per node while the cluster is idle.
     */
    public record Performance(long firstBurstNs, long burstNs, long idleBytesPerSecond)
    {
    }

    public final List<NodeHistory> nodes = new ArrayList<>();
    public final List<Operation> operations = new ArrayList<>();
    public final List<Partition> partitions = new ArrayList<>();
    /** The performance on a fault-free network, measured once before and once after the faults. */
    public final List<Performance> performance = new ArrayList<>();

    private final List<Interval> disruptions = new ArrayList<>();
    private final long schedulingDelayNs;
    private long disruptedNs = NEVER;
    private long endNs;
    private boolean mayHavePurged;

    /** Creates the history of a simulation, in which threads run without delay. */
    public History()
    {
        this(Duration.ZERO);
    }

    /** Creates the history of real processes. The checkers extend their time limits by the scheduling delay. */
    public History(final Duration schedulingDelay)
    {
        schedulingDelayNs = schedulingDelay.toNanos();
    }

    public NodeHistory addNode(final String name, final long nowNs, final NodeHistory journalPredecessor)
    {
        final NodeHistory node = new NodeHistory(name, nowNs, journalPredecessor);
        nodes.add(node);
        return node;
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

    /** Records a fault after which gaps and failed futures are legitimate, until {@link #onRecovered}. */
    public void onDisruption(final long nowNs)
    {
        disruptedNs = Math.min(disruptedNs, nowNs);
    }

    /** Records that all faults have ended and the cluster has had time to recover. */
    public void onRecovered(final long nowNs)
    {
        disruptions.add(new Interval(disruptedNs, nowNs - 1));
        disruptedNs = NEVER;
    }

    /** Records that so many keys are removed that replicas may purge tombstones. */
    public void onKeyChurn()
    {
        mayHavePurged = true;
    }

    boolean mayHavePurged()
    {
        return mayHavePurged;
    }

    /** Ends the history and runs every checker. */
    public List<Violation> check(final long nowNs)
    {
        endNs = nowNs;
        final List<Violation> violations = new ArrayList<>();
        new DeliveryChecker(this, violations::add).check();
        new StartPositionChecker(this, violations::add).check();
        new ReceiptChecker(this, violations::add).check();
        new CompletionChecker(this, violations::add).check();
        new TableChecker(this, violations::add).check();
        new MembershipChecker(this, violations::add).check();
        new RecoveryChecker(this, violations::add).check();
        new HealthChecker(this, violations::add).check();
        return violations;
    }

    public static String format(final long timeNs)
    {
        return timeNs == NEVER ? "never" : String.format(Locale.ROOT, "%.4f s", timeNs / 1e9);
    }

    List<NodeHistory> survivors()
    {
        return nodes.stream().filter(NodeHistory::isRunning).toList();
    }

    List<Subscriber> subscribers()
    {
        return nodes.stream().flatMap(node -> node.subscribers.stream()).toList();
    }

    boolean isDisrupted(final long fromNs, final long toNs)
    {
        return disruptedNs <= toNs || disruptions.stream().anyMatch(period -> period.overlaps(fromNs, toNs));
    }

    long schedulingDelayNs()
    {
        return schedulingDelayNs;
    }

    long endNs()
    {
        return endNs;
    }
}
