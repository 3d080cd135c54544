package io.hearsay.internal.node.topic;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

import io.hearsay.internal.client.request.Discard;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the one-way messages that all clients of a shared engine have discarded. Every node reads the same discards in
 * the same order, so all nodes find the same losses, and agree on the node that reports each. Not thread-safe.
 */
@NullMarked
final class DiscardTally
{
    /** A message that has reached a subscriber never completes its tally, so the oldest discards are evicted. */
    private static final int MAX_DISCARDS = 16_384;
    private static final int MAX_DISCARDS_PER_STREAM = 1_024;

    private final Map<Stream, Queue<Discard>> byStream = new HashMap<>();
    private final Queue<Discard> all = new ArrayDeque<>(0);

    /** The one-way messages of one sender on one topic. */
    record Stream(long senderId, int topic)
    {
        static Stream of(final Discard discard)
        {
            return new Stream(discard.senderId(), discard.topic());
        }
    }

    /** Adds a discard. If it completes a loss, this returns the discard of the node that must report that loss. */
    Optional<Discard> add(final Discard added)
    {
        final Queue<Discard> discards = byStream.computeIfAbsent(Stream.of(added), ignore -> new ArrayDeque<>(2));
        final List<Discard> overlapping =
            discards.stream().filter(other -> other.first() <= added.last() && added.first() <= other.last()).toList();
        discards.add(added);
        if (discards.size() > MAX_DISCARDS_PER_STREAM)
        {
            discards.remove();
        }
        all.add(added);
        if (all.size() > MAX_DISCARDS)
        {
            evict(all.remove());
        }

        // If ranges have a message in common, one of them begins with such a message.
        return overlapping.stream().map(other -> Math.max(other.first(), added.first())).distinct()
            .flatMap(sequence -> findReporter(added, overlapping, sequence).stream()).findFirst();
    }

    private static Optional<Discard> findReporter(
        final Discard added, final Collection<Discard> earlier, final long sequence)
    {
        final Map<Long, Discard> byClient = new HashMap<>();
        earlier.stream().filter(other -> other.contains(sequence))
            .forEach(other -> byClient.put(other.clientKey(), other));
        final boolean isNewClient = byClient.put(added.clientKey(), added) == null;
        final int requiredCount = byClient.values().stream().mapToInt(Discard::receiverCount).max().orElseThrow();
        if (!isNewClient || byClient.size() != requiredCount)
        {
            return Optional.empty();
        }
        return byClient.values().stream().filter(discard -> discard.receiverCount() > 0)
            .min(Comparator.comparingLong(Discard::clientKey));
    }

    private void evict(final Discard oldest)
    {
        byStream.computeIfPresent(Stream.of(oldest), (stream, discards) ->
        {
            if (discards.peek() == oldest)
            {
                discards.remove();
            }
            return discards.isEmpty() ? null : discards;
        });
    }
}
