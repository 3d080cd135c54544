package io.hearsay.internal.node.callback;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

import io.hearsay.Gap;
import io.hearsay.GapCause;

/**
 * Implements {@link Gap}.
 *
 * @param isReplayable true if a replay of the journal reports this gap, so that it can be left to the next process.
 */
public record MessageGap(long nodeId, long count, GapCause cause, Set<String> topics, boolean isReplayable)
    implements Gap
{
    /** A gap that affects more topics names none. */
    public static final int MAX_TOPICS = 64;

    /**
     * Returns the count for an inclusive range. It is unknown if the publisher has gone, because that publisher may
     * have accepted further messages of which no other node has learned.
     */
    public static long countOf(
        final long first, final long last, final GapCause cause, final boolean isPublisherPresent)
    {
        return cause == GapCause.LOST && !isPublisherPresent ? 0 : Math.max(0, last - first + 1);
    }

    /** Returns one notification, with this gap's cause, that covers the lost messages of both gaps. */
    public MessageGap merge(final MessageGap other)
    {
        final Set<String> union = new TreeSet<>(topics);
        union.addAll(other.topics);
        final boolean areKnown = !topics.isEmpty() && !other.topics.isEmpty() && union.size() <= MAX_TOPICS;
        return new MessageGap(
            nodeId == other.nodeId ? nodeId : 0,
            count == 0 || other.count == 0 ? 0 : Math.max(0, count + other.count),
            cause,
            areKnown ? Collections.unmodifiableSet(union) : Set.of(),
            isReplayable && other.isReplayable);
    }

    @Override
    public String toString()
    {
        return describe("node %016x".formatted(nodeId));
    }

    /** Describes the gap with the given name for its publisher. Only a gap with topics counts whole messages. */
    public String describe(final String publisher)
    {
        final String plural = count == 1 ? "" : "s";
        return (count == 0 ? "an unknown number of" : "up to " + count) + " message" + plural +
            (count > 0 && topics.isEmpty() ? " or fragment" + plural : "") + (nodeId == 0 ? "" : " from " + publisher) +
            (topics.isEmpty() ? "" : " on topic \"" + String.join("\", \"", topics) + "\"") +
            " (" + cause + ": " + cause.explanation() + ")";
    }
}
