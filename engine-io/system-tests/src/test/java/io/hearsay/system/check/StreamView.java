package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One publisher's messages as one subscriber observed them. Relates each message that the subscriber has not received
 * to the gaps that can refer to it.
 */
final class StreamView
{
    private final History history;
    private final Subscriber subscriber;
    private final NodeHistory publisher;
    /** The position of each message's first delivery among the subscriber's events, by topic and message ID. */
    private final Map<String, TreeMap<Integer, Integer>> deliveryIndexes = new HashMap<>();
    private final TreeMap<Integer, Subscriber.GapNotice> gapByIndex = new TreeMap<>();

    private StreamView(final History history, final Subscriber subscriber, final NodeHistory publisher)
    {
        this.history = history;
        this.subscriber = subscriber;
        this.publisher = publisher;
    }

    /** Returns the subscriber's view of each publisher's message stream. */
    static Map<NodeHistory, StreamView> of(final History history, final Subscriber subscriber)
    {
        final Map<NodeHistory, StreamView> views = new LinkedHashMap<>();
        history.nodes.stream().filter(node -> !node.publications.isEmpty())
            .forEach(node -> views.put(node, new StreamView(history, subscriber, node)));
        int index = 0;
        for (final Subscriber.Event event : subscriber.events(Subscriber.Event.class))
        {
            if (event instanceof Subscriber.Delivery delivery && delivery.message() != null)
            {
                final Operation message = delivery.message();
                views.get(message.node()).deliveriesBeside(message).putIfAbsent(message.id(), index);
            }
            else if (event instanceof Subscriber.GapNotice gap)
            {
                for (final StreamView view : views.values())
                {
                    if (gap.nodeId() == 0 || view.publisher.hasNodeId(gap.nodeId()))
                    {
                        view.gapByIndex.put(index, gap);
                    }
                }
            }
            index++;
        }
        return views;
    }

    NodeHistory publisher()
    {
        return publisher;
    }

    /** Returns true if the subscriber received an earlier message of this stream and topic. */
    boolean hasStartedBefore(final Operation message)
    {
        return indexOf(message, deliveriesBeside(message).lowerEntry(message.id()), -1) >= 0;
    }

    /** Returns the messages on the subscriber's topics that it has not received. */
    Stream<Operation> missing()
    {
        return publisher.publications.stream()
            .filter(message -> subscriber.isSubscribedTo(message.key()) && !subscriber.hasReceived(message));
    }

    /** Returns the required messages that were neither delivered nor covered by a gap. */
    List<Operation> silentLosses(final Predicate<Operation> isRequired)
    {
        final Map<List<Object>, Map<Subscriber.GapNotice, Long>> coveredCountsByHole = new HashMap<>();
        final List<Operation> losses = new ArrayList<>();
        missing().filter(isRequired).filter(this::isDetectable).forEach(message ->
        {
            // The messages between the same two deliveries have to be covered together.
            final List<Object> hole = List.of(message.key(), message.nodeId(), previousIndex(message));
            final Map<Subscriber.GapNotice, Long> coveredCounts =
                coveredCountsByHole.computeIfAbsent(hole, ignore -> new IdentityHashMap<>());
            // Each message takes the earliest gap that has a count left, because later messages need the later gaps.
            gapsOf(message).stream()
                .filter(gap -> gap.count() == 0 || coveredCounts.getOrDefault(gap, 0L) < gap.count())
                .findFirst()
                .ifPresentOrElse(gap -> coveredCounts.merge(gap, 1L, Long::sum), () -> losses.add(message));
        });
        return losses;
    }

    /**
     * Returns the gaps that can refer to a missing message. Such a gap names the message's stream or all streams. It
     * arrives after the message was published and before the next message is delivered, so that the application can
     * reload its state in time. It also follows the delivery of the previous message.
     */
    List<Subscriber.GapNotice> gapsOf(final Operation message)
    {
        final int previousIndex = previousIndex(message);
        return gapByIndex.headMap(nextIndex(message)).entrySet().stream()
            .filter(entry -> entry.getKey() > previousIndex)
            .map(Map.Entry::getValue)
            .filter(gap -> gap.appliesTo(message.key()) && gap.timeNs() >= message.startNs())
            .filter(gap -> gap.nodeId() == 0 || message.nodeId() == 0 || gap.nodeId() == message.nodeId())
            .toList();
    }

    private int previousIndex(final Operation message)
    {
        return indexOf(message, deliveriesBeside(message).lowerEntry(message.id()), -1);
    }

    private int nextIndex(final Operation message)
    {
        return indexOf(message, deliveriesBeside(message).higherEntry(message.id()), Integer.MAX_VALUE);
    }

    /** A process that changes its node ID starts a new stream, whose messages are not neighbors of the old ones. */
    private int indexOf(final Operation message, final Map.Entry<Integer, Integer> neighbor, final int fallback)
    {
        return neighbor != null && history.operations.get(neighbor.getKey()).nodeId() == message.nodeId() ?
            neighbor.getValue() : fallback;
    }

    private TreeMap<Integer, Integer> deliveriesBeside(final Operation message)
    {
        return deliveryIndexes.computeIfAbsent(message.key(), ignore -> new TreeMap<>());
    }

    /**
     * Returns true if the subscriber can be expected to detect that a message is missing. Detection is not expected if
     * the message may never have been sent, or if no running node has it. A subscriber that has stopped must have
     * detected the loss only if it received a later message of the same stream.
     */
    private boolean isDetectable(final Operation message)
    {
        final NodeHistory node = subscriber.node();
        final boolean isLast = nextIndex(message) == Integer.MAX_VALUE;
        return !history.excuses()
            .add(Excuse.NO_GAP_SUBSCRIBER_STOPPED, isLast && !node.isRunning())
            .addFallback(Excuse.NO_GAP_MESSAGE_NEVER_SENT, () -> !message.isConfirmed() &&
                history.nodes.stream().noneMatch(other -> other.listener().hasReceived(message)))
            .addFallback(Excuse.NO_GAP_ALL_HOLDERS_STOPPED, () -> isLast &&
                !(message.isConfirmed() && (publisher.isRunning() || history.hadToServe(publisher, node))) &&
                history.nodes.stream().noneMatch(other -> other.isRunning() && history.hasStored(other, message)))
            .addFallback(Excuse.NO_GAP_FORMER_STREAM_EVICTED, () -> isLast && mayBeEvictedDuringOutage(message))
            .accept();
    }

    /** A returning member learns the end of a former ID's stream only while that is among the last maxOrigins. */
    private boolean mayBeEvictedDuringOutage(final Operation message)
    {
        final Interval pending = new Interval(message.startNs(), message.endNs());
        return !message.isConfirmed() && history.faults.has(publisher, Fault.Kind.CLOCK_STEP, pending) &&
            history.faults.hasOutage(subscriber.node(), publisher, pending, 0) &&
            history.faults.any(Fault.Kind.FULL_ORIGIN_TABLE, new Interval(message.startNs(), history.endNs()));
    }
}
