package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The observations of a client whose life is independent of the nodes that own its engine. */
public final class ClientHistory
{
    /** The API that a client uses. No polling client has a gap handler. */
    public enum Mode
    {
        /** An attached <code>Hearsay</code> node in a separate process. */
        TYPED,
        /** A polling client in a separate process, whose only option is <code>reattach</code>. */
        REATTACHING,
        /** A polling client in a separate process, without options. It ends with its connection. */
        DEFAULT,
        /** A polling client in the engine's process, whose only option is an error handler. */
        EMBEDDED
    }

    /** The kinds of events. Those about the client's own messages have the message number as their text. */
    public enum Kind
    {
        CONNECTING,
        CONNECTED,
        CONNECT_FAILED,
        /** A polling client has a connection, or a typed client is <code>RUNNING</code>. */
        AVAILABLE,
        UNAVAILABLE,
        /** A message is in the publication ring, or in the queue of a typed client. */
        COMMITTED,
        CONFIRMED,
        UNCONFIRMED,
        /** A handler or the log has received a gap. The text is its cause. */
        GAP,
        /** A handler or the log has received the loss of the connection. */
        DISCONNECTED,
        /** Any other error has been reported. The text starts with the code of a warning. */
        ERROR,
        /** A key that is never removed has been read as absent after it was read as present. */
        KEY_ABSENT,
        CLOSING,
        CLOSED,
        KILLED
    }

    public record Event(long timeNs, Kind kind, String text)
    {
        /** Returns the cause of a gap, or the code or class of an error. The error's message follows a colon. */
        String cause()
        {
            return text.split(":", 2)[0];
        }

        @Override
        public String toString()
        {
            return kind + " " + text + " at " + History.format(timeNs);
        }
    }

    /** The message is null if the payload matches no published message. */
    public record Delivery(long timeNs, Operation message)
    {
    }

    public final List<Delivery> deliveries = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private final List<Interval> pauses = new ArrayList<>();
    private final Faults faults;
    private final String name;
    private final Mode mode;
    private final List<NodeHistory> engines;
    private long stopNs = History.NEVER;

    ClientHistory(final Faults faults, final String name, final Mode mode, final List<NodeHistory> engines)
    {
        this.faults = faults;
        this.name = name;
        this.mode = mode;
        this.engines = engines;
    }

    public void add(final long timeNs, final Kind kind, final String text)
    {
        events.add(new Event(timeNs, kind, text));
        if (kind == Kind.CONNECT_FAILED || kind == Kind.CLOSING || kind == Kind.KILLED)
        {
            stopNs = Math.min(stopNs, timeNs);
        }
    }

    /** Records a pause, which blocks a reader of the engine. The death of a client is not a fault of any node. */
    public void onPaused(final Interval period)
    {
        pauses.add(period);
        pauses.sort(Comparator.comparingLong(Interval::startNs));
        faults.add(new Fault(
            Fault.Kind.BLOCKED_READER, Set.of(engineAt(period.startNs())), period, 0,
            Subscriber.EVENTS + " client " + name));
    }

    public Stream<Event> events(final Kind... kinds)
    {
        final List<Kind> selected = List.of(kinds);
        return events.stream().filter(event -> selected.contains(event.kind));
    }

    /** Returns the time of the first event of a kind, or {@link History#NEVER}. */
    public long firstNs(final Kind kind)
    {
        return events(kind).mapToLong(Event::timeNs).findFirst().orElse(History.NEVER);
    }

    public boolean isRunning()
    {
        return stopNs == History.NEVER;
    }

    public Mode mode()
    {
        return mode;
    }

    long stopNs()
    {
        return stopNs;
    }

    List<NodeHistory> engines()
    {
        return engines;
    }

    /** Returns the periods in which the listeners have built up a backlog, because a restarted engine was syncing. */
    Stream<Interval> longWaitsForSync()
    {
        return mode != Mode.TYPED ? Stream.empty() : engines.stream().skip(1)
            .map(engine -> new Interval(engine.startNs(), Math.min(engine.readyNs(), engine.endNs())))
            .filter(sync -> sync.lengthNs() >= Timeouts.STALL_NS);
    }

    /** Returns the latest node that had started in the client's directory at a time, or else the first node. */
    NodeHistory engineAt(final long timeNs)
    {
        return engines.stream().filter(node -> node.startNs() <= timeNs).reduce(engines.get(0), (older, node) -> node);
    }

    boolean isAvailableAt(final long timeNs)
    {
        return events(Kind.AVAILABLE, Kind.UNAVAILABLE).filter(event -> event.timeNs <= timeNs)
            .map(Event::kind).reduce(Kind.UNAVAILABLE, (older, kind) -> kind) == Kind.AVAILABLE;
    }

    /** Returns the pauses of the client in the order of their starts. An embedded client pauses with its engine. */
    List<Interval> pauses()
    {
        return mode != Mode.EMBEDDED ? pauses :
            Stream.concat(pauses.stream(), engines.get(0).periodsOf(Fault.Kind.PAUSE).stream())
            .sorted(Comparator.comparingLong(Interval::startNs)).toList();
    }

    /** Returns the time that is {@code durationNs} after {@code fromNs}, not counting pauses of this client. */
    long afterRunning(final long fromNs, final long durationNs)
    {
        return NodeHistory.afterRunning(pauses(), fromNs, durationNs);
    }

    @Override
    public String toString()
    {
        return name;
    }
}
