package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.Warning;

/** The observations of one process, from its start until it is closed or killed. */
public final class NodeHistory
{
    public static final String KEY_PREFIX = "key-1";

    public record HealthSample(long timeNs, List<String> problems)
    {
    }

    public record ErrorReport(long timeNs, Throwable error)
    {
        boolean is(final Warning.Code code)
        {
            return error instanceof Warning warning && warning.code() == code;
        }
    }

    /** A call of a request handler, with the node ID that the requester had. */
    public record Execution(Operation request, long requesterId)
    {
    }

    /** An observation of a put that has a time to live. */
    public record Sighting(Kind kind, Operation put, long timeNs)
    {
        public enum Kind
        {
            READ, WATCHED_AS_NEW, WATCHED_AS_EXPIRED
        }
    }

    /** A period in which a watcher has not received a write that its replica had, given the time of one pass. */
    public record WatchDelay(String key, Interval period, long passNs)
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

    /** The values of the options with the same names, in bytes. */
    public record Sizes(long logLength, long tableLength, long mailboxLength)
    {
        public static final Sizes DEFAULT = new Sizes(16 << 20, 64 << 20, 32 << 20);
    }

    /**
     * How a process was started.
     *
     * @param seed the process that ran at the seed address, or null.
     * @param hasJournal true if the process has a journal.
     * @param journalPredecessor the earlier process whose journal this one opened, or null.
     * @param sizes the sizes of the log and the table.
     */
    public record Setup(NodeHistory seed, boolean hasJournal, NodeHistory journalPredecessor, Sizes sizes)
    {
    }

    /** The periods in which the node's cache lost an entry that no member had invalidated. */
    public final List<Interval> cacheClears = new ArrayList<>();
    /** The writes whose values the seed had when this node started, but this node had not when it became ready. */
    public final List<Operation> writesMissingWhenReady = new ArrayList<>();
    public final List<HealthSample> health = new ArrayList<>();
    public final List<ErrorReport> errors = new ArrayList<>();
    public final List<OwnRead> ownReads = new ArrayList<>();
    public final List<Sighting> sightings = new ArrayList<>();
    public final List<WatchDelay> watchDelays = new ArrayList<>();
    /** The times at which a listener received a message that the authorization rules forbid. */
    public final List<Long> unauthorizedDeliveries = new ArrayList<>();
    public final List<String> addresses = new ArrayList<>();

    /** The final entries with {@link #KEY_PREFIX}, as listed and as reported to a watcher of that prefix. */
    public final List<Map<String, String>> prefixViews = new ArrayList<>();
    /** The node IDs that a step of the clock may have ended. */
    final Set<Long> formerIds = new HashSet<>();
    public final List<OneWayMessage.Arrival> oneWayArrivals = new ArrayList<>();
    public final List<OneWayMessage.LossReport> oneWayLossReports = new ArrayList<>();
    public final List<Execution> executions = new ArrayList<>();

    /** The application's broadcasts and table writes in the order of the stream, with one element per fragment. */
    public final List<Operation> stream = new ArrayList<>();
    public final ClientTraces clientTraces = new ClientTraces();
    final List<Subscriber> subscribers = new ArrayList<>();
    final List<Operation> publications = new ArrayList<>();

    private final Faults faults;
    private final String name;
    private final long startNs;
    private long startedNs;
    private final Setup setup;
    private final Set<Long> nodeIds = new HashSet<>();
    /** The time of the last hit of each cache entry, by key and load time. */
    private final Map<String, NavigableMap<Long, Long>> cacheHitsNs = new HashMap<>();
    private long readyNs = History.NEVER;
    private long stopNs = History.NEVER;
    private long closedNs = History.NEVER;
    private long killedNs = History.NEVER;
    private boolean hasVanished;
    private int leakedThreads;
    private Snapshot snapshot;
    private Subscriber consumer;

    NodeHistory(final Faults faults, final String name, final long startNs, final Setup setup)
    {
        this.faults = faults;
        this.name = name;
        this.startNs = startNs;
        startedNs = startNs;
        this.setup = setup;
    }

    /** Adds a subscriber. The first one must be the application's {@code Hearsay} listener. */
    public Subscriber subscribe(final String subscriberName, final Subscriber.Mode mode, final long nowNs)
    {
        final Subscriber subscriber = new Subscriber(this, subscriberName, mode, nowNs);
        subscribers.add(subscriber);
        return subscriber;
    }

    public Subscriber listener()
    {
        return subscribers.get(0);
    }

    /** Adds a durable subscriber that records only successful calls, and may be any distance behind. */
    public Subscriber addConsumer()
    {
        consumer = new Subscriber(this, "the consumer", Subscriber.Mode.LISTENERS, startNs);
        return consumer;
    }

    /** Returns the consumer, or null. Either all processes of a journal have a consumer, or none has. */
    Subscriber consumer()
    {
        return consumer;
    }

    /** Records a node ID of this process. A process gets a new node ID when its wall clock jumps. */
    public void addNodeId(final long nodeId)
    {
        nodeIds.add(nodeId);
    }

    /** Records that the node IDs so far may have ended. */
    public void onClockStep()
    {
        formerIds.addAll(nodeIds);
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

    /** Records that the node has become <code>RUNNING</code>. Only the first time counts. */
    public void onReady(final long nowNs)
    {
        readyNs = Math.min(readyNs, nowNs);
    }

    public void onCacheHit(final String key, final long loadedNs, final long nowNs)
    {
        cacheHitsNs.computeIfAbsent(key, ignore -> new TreeMap<>()).put(loadedNs, nowNs);
    }

    /** Returns the last time at which the cache returned a value that was loaded before a given time, or 0. */
    long lastCacheHitNs(final String key, final long loadedBeforeNs)
    {
        return Optional.ofNullable(cacheHitsNs.get(key)).map(hits -> hits.lowerEntry(loadedBeforeNs))
            .map(Map.Entry::getValue).orElse(0L);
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
        faults.add(new Fault(Fault.Kind.CRASH, Set.of(this), Interval.at(nowNs)));
    }

    /** Records that the host has ended together with the killed process. */
    public void onVanished()
    {
        hasVanished = true;
    }

    public boolean hasVanished()
    {
        return hasVanished;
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

    /** Records the return of <code>start()</code>, which takes time only in a real process. */
    public void onStarted(final long nowNs)
    {
        startedNs = nowNs;
    }

    public long startedNs()
    {
        return startedNs;
    }

    public long stopNs()
    {
        return stopNs;
    }

    /** Returns the earlier process whose journal this one opened, or null. */
    public NodeHistory journalPredecessor()
    {
        return setup.journalPredecessor;
    }

    /** Returns this process and then the earlier processes that used its journal, from newest to oldest. */
    Stream<NodeHistory> lineage()
    {
        return Stream.iterate(this, Objects::nonNull, NodeHistory::journalPredecessor);
    }

    public boolean hasJournal()
    {
        return setup.hasJournal;
    }

    NodeHistory seed()
    {
        return setup.seed;
    }

    Sizes sizes()
    {
        return setup.sizes;
    }

    /** Returns the time at which the node first became <code>RUNNING</code>. */
    public long readyNs()
    {
        return readyNs;
    }

    /** Returns the time at which <code>close</code> returned or the process was killed. */
    public long endNs()
    {
        return Math.min(closedNs, killedNs);
    }

    /** Returns the time at which the node first listed another member. */
    long joinedNs()
    {
        return listener().memberChanges().stream().filter(change -> !hasNodeId(change.nodeId()))
            .mapToLong(Subscriber.MemberChange::timeNs).findFirst().orElse(History.NEVER);
    }

    /** Returns the periods of this node's faults of one kind, in the order of their starts. */
    List<Interval> periodsOf(final Fault.Kind kind)
    {
        return faults.at(this, EnumSet.of(kind), Interval.ALWAYS).map(Fault::period)
            .sorted(Comparator.comparingLong(Interval::startNs)).toList();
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
    public long afterRunning(final long fromNs, final long durationNs)
    {
        return afterRunning(periodsOf(Fault.Kind.PAUSE), fromNs, durationNs);
    }

    static long afterRunning(final List<Interval> pauses, final long fromNs, final long durationNs)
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

    /** Returns the time that is {@code durationNs} before {@code toNs}, not counting pauses of this process. */
    long beforeRunning(final long toNs, final long durationNs)
    {
        final List<Interval> pauses = periodsOf(Fault.Kind.PAUSE);
        long timeNs = toNs - durationNs;
        for (int i = pauses.size() - 1; i >= 0; i--)
        {
            if (pauses.get(i).overlaps(timeNs, toNs))
            {
                timeNs -= Math.min(toNs, pauses.get(i).endNs()) - pauses.get(i).startNs();
            }
        }
        return Math.max(0, timeNs);
    }

    @Override
    public String toString()
    {
        return name;
    }

    /** Returns true if the node has used up <code>closeTimeout</code>, and has reported what it abandoned. */
    boolean hasExceededCloseTimeout()
    {
        return endNs() - stopNs >= Timeouts.CLOSE_NS - Timeouts.TOLERANCE_NS &&
            errors.stream().anyMatch(report ->
            report.is(Warning.Code.CLOSED_UNACKNOWLEDGED) || report.is(Warning.Code.CLOSED_BEFORE_HANDOVER));
    }
}
