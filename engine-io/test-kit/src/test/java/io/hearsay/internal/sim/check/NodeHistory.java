package io.hearsay.internal.sim.check;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The observations of one process, from its start until it is closed or killed. */
public final class NodeHistory
{
    public record HealthSample(long timeNs, List<String> problems)
    {
    }

    public record ErrorReport(long timeNs, Throwable error)
    {
    }

    /** The values of a key immediately before and after a write that was not rejected. */
    public record OwnRead(Operation write, String before, String after)
    {
    }

    /**
     * A node's state at the end of the simulation. {@code table} holds the values in the replica, and
     * {@code watchedTable} holds the values reported to the change listener.
     */
    public record Snapshot(
        Set<Long> members, Map<String, String> table, Map<String, String> watchedTable, List<String> problems)
    {
    }

    public record ClockError(Interval interval, long errorNs)
    {
    }

    public final List<ClockError> clockErrors = new ArrayList<>();
    public final List<Interval> pauses = new ArrayList<>();
    public final List<Interval> blockedListeners = new ArrayList<>();

    /** The periods in which a listener waited for a response. Like any blocked listener, it delays the others. */
    public final List<Interval> waitingListeners = new ArrayList<>();
    public final List<HealthSample> health = new ArrayList<>();
    public final List<ErrorReport> errors = new ArrayList<>();
    public final List<OwnRead> ownReads = new ArrayList<>();
    final List<Subscriber> subscribers = new ArrayList<>();
    final List<Operation> publications = new ArrayList<>();

    private final String name;
    private final long startNs;
    private final NodeHistory journalPredecessor;
    private final Set<Long> nodeIds = new HashSet<>();
    private long stopNs = History.NEVER;
    private long closedNs = History.NEVER;
    private long killedNs = History.NEVER;
    private int leakedThreads;
    private Snapshot snapshot;

    NodeHistory(final String name, final long startNs, final NodeHistory journalPredecessor)
    {
        this.name = name;
        this.startNs = startNs;
        this.journalPredecessor = journalPredecessor;
    }

    /** Adds a subscriber. The first one must be the application's {@code Hearsay} listener. */
    public Subscriber subscribe(final String subscriberName, final boolean isOrdered, final long nowNs)
    {
        final Subscriber subscriber = new Subscriber(this, subscriberName, isOrdered, nowNs);
        subscribers.add(subscriber);
        return subscriber;
    }

    public Subscriber listener()
    {
        return subscribers.get(0);
    }

    /** Records a node ID of this process. A process gets a new node ID when its wall clock jumps. */
    public void addNodeId(final long nodeId)
    {
        nodeIds.add(nodeId);
    }

    public boolean hasNodeId(final long nodeId)
    {
        return nodeIds.contains(nodeId);
    }

    /** Returns the periods between the JOINED event of a member and its LEFT or FAILED event. */
    public List<Interval> presenceOf(final NodeHistory member)
    {
        final List<Interval> periods = new ArrayList<>();
        final Map<Long, Long> joinedNs = new LinkedHashMap<>();
        for (final Subscriber.MemberChange change : listener().memberChanges())
        {
            if (change.isPresent() && member.hasNodeId(change.nodeId()))
            {
                joinedNs.putIfAbsent(change.nodeId(), change.timeNs());
            }
            else if (joinedNs.containsKey(change.nodeId()))
            {
                periods.add(new Interval(joinedNs.remove(change.nodeId()), change.timeNs()));
            }
        }
        joinedNs.values().forEach(timeNs -> periods.add(new Interval(timeNs, stopNs)));
        return periods;
    }

    public void onClosing(final long nowNs)
    {
        stopNs = nowNs;
    }

    public void onClosed(final long nowNs)
    {
        closedNs = nowNs;
    }

    public void onKilled(final long nowNs)
    {
        stopNs = Math.min(stopNs, nowNs);
        killedNs = nowNs;
    }

    public void onThreadsAfterClose(final int count)
    {
        leakedThreads = count;
    }

    public void onFinished(final Snapshot finalState)
    {
        snapshot = finalState;
    }

    public boolean isRunning()
    {
        return stopNs == History.NEVER;
    }

    public long startNs()
    {
        return startNs;
    }

    public long stopNs()
    {
        return stopNs;
    }

    /** Returns the earlier process whose journal this one opened, or null. */
    public NodeHistory journalPredecessor()
    {
        return journalPredecessor;
    }

    long closedNs()
    {
        return closedNs;
    }

    long killedNs()
    {
        return killedNs;
    }

    int leakedThreads()
    {
        return leakedThreads;
    }

    Snapshot snapshot()
    {
        return snapshot;
    }

    /** Returns the time that is {@code durationNs} after {@code fromNs}, not counting pauses of this process. */
    long afterRunning(final long fromNs, final long durationNs)
    {
        long timeNs = fromNs + durationNs;
        for (final Interval pause : pauses)
        {
            if (pause.overlaps(fromNs, timeNs))
            {
                timeNs += pause.endNs() - Math.max(fromNs, pause.startNs());
            }
        }
        return timeNs;
    }

    @Override
    public String toString()
    {
        return name;
    }
}
