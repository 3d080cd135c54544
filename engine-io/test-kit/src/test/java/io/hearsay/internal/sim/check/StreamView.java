package io.hearsay.internal.sim.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** One publisher's messages as one subscriber observed them. Finds the losses that no gap notification covers. */
final class StreamView
{
    private record IndexedGap(int index, Subscriber.GapNotice notice)
    {
    }

    private final History history;
    private final Subscriber subscriber;
    private final NodeHistory publisher;
    private final TreeMap<Integer, Integer> indexByMessageId = new TreeMap<>();
    private final List<IndexedGap> gaps = new ArrayList<>();

    private StreamView(final History history, final Subscriber subscriber, final NodeHistory publisher)
    {
        this.history = history;
        this.subscriber = subscriber;
        this.publisher = publisher;
    }

    /** Returns the subscriber's view of each publisher's message stream. */
    static Collection<StreamView> of(final History history, final Subscriber subscriber)
    {
        final Map<NodeHistory, StreamView> views = new LinkedHashMap<>();
        history.nodes.stream().filter(node -> !node.publications.isEmpty())
            .forEach(node -> views.put(node, new StreamView(history, subscriber, node)));
        int index = 0;
        for (final Subscriber.Event event : subscriber.events(Subscriber.Event.class))
        {
            if (event instanceof Subscriber.Delivery delivery && delivery.message() != null)
            {
                views.get(delivery.message().node()).indexByMessageId.put(delivery.message().id(), index);
            }
            else if (event instanceof Subscriber.GapNotice notice)
            {
                final IndexedGap gap = new IndexedGap(index, notice);
                views.values().stream()
                    .filter(view -> notice.nodeId() == 0 || view.publisher.hasNodeId(notice.nodeId()))
                    .forEach(view -> view.gaps.add(gap));
            }
            index++;
        }
        return views.values();
    }

    NodeHistory publisher()
    {
        return publisher;
    }

    /** Returns true if the subscriber received an earlier message of this stream. */
    boolean hasStartedBefore(final Operation message)
    {
        return isSameStream(message, indexByMessageId.lowerKey(message.id()));
    }

    /** Returns the first message among the required ones that was neither delivered nor covered by a gap. */
    Optional<Operation> firstSilentLoss(final Predicate<Operation> isRequired)
    {
        final Map<Long, Long> missingByNodeId = new HashMap<>();
        for (final Operation message : publisher.publications)
        {
            if (subscriber.hasReceived(message) || !isRequired.test(message))
            {
                continue;
            }

            final Integer successorId = indexByMessageId.higherKey(message.id());
            final boolean wasSkipped = subscriber.isOrdered() && isSameStream(message, successorId);
            if (!isDetectable(message, wasSkipped))
            {
                continue;
            }

            missingByNodeId.merge(message.nodeId(), 1L, Long::sum);
            final long missingCount = missingByNodeId.entrySet().stream()
                .filter(entry -> mayBeInStream(message, entry.getKey())).mapToLong(Map.Entry::getValue).sum();
            if (!isCovered(message, missingCount, wasSkipped ? indexByMessageId.get(successorId) : Integer.MAX_VALUE))
            {
                return Optional.of(message);
            }
        }
        return Optional.empty();
    }

    /** A process that changes its node ID starts a new stream with its own gaps. An ID of 0 is unknown. */
    private static boolean mayBeInStream(final Operation message, final long nodeId)
    {
        return nodeId == 0 || message.nodeId() == 0 || nodeId == message.nodeId();
    }

    private boolean isSameStream(final Operation message, final Integer otherId)
    {
        return otherId != null && history.operations.get(otherId).nodeId() == message.nodeId();
    }

    /**
     * Returns true if the subscriber can be expected to detect that a message is missing. Detection is not expected if
     * the message may never have been sent, or if no running node has it. A subscriber that has stopped must have
     * detected the loss only if it received a later message of the same stream.
     */
    private boolean isDetectable(final Operation message, final boolean wasSkipped)
    {
        if (wasSkipped)
        {
            return message.isConfirmed() ||
                history.nodes.stream().anyMatch(node -> node.listener().hasReceived(message));
        }

        return subscriber.node().isRunning() && (message.isConfirmed() && publisher.isRunning() ||
            history.nodes.stream().anyMatch(node -> node.isRunning() && node.listener().hasReceived(message)));
    }

    /**
     * Returns true if gap notifications correctly report a lost message. A notification must arrive after the message
     * was published and before the next message is delivered, so that the application can reload its state in time. The
     * notifications up to that delivery must report at least as many messages as were lost.
     */
    private boolean isCovered(final Operation message, final long missingCount, final int successorIndex)
    {
        boolean isNotified = false;
        long reportedCount = 0;
        for (final IndexedGap gap : gaps)
        {
            if (gap.index < successorIndex && mayBeInStream(message, gap.notice.nodeId()))
            {
                isNotified |= gap.notice.timeNs() >= message.startNs();
                reportedCount += gap.notice.count() == 0 ? missingCount : gap.notice.count();
            }
        }
        return isNotified && reportedCount >= missingCount;
    }
}
