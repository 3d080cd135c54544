package io.hearsay.internal.node.request;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.LongPredicate;
import java.util.function.ToIntFunction;

/**
 * Holds an endpoint's requests from members that have too many unsent responses, so that the handler can serve the
 * other members instead of waiting. The requests of one member stay in order. Thread-safe.
 */
final class DeferredRequests<R>
{
    private final LongPredicate isCongested;
    private final ToIntFunction<R> lengthOf;
    private final Map<Long, Queue<R>> byRequester = new LinkedHashMap<>();
    private long length;

    DeferredRequests(final LongPredicate isCongested, final ToIntFunction<R> lengthOf)
    {
        this.isCongested = isCongested;
        this.lengthOf = lengthOf;
    }

    synchronized boolean mustWait(final long requesterId)
    {
        return !byRequester.isEmpty() && byRequester.containsKey(requesterId) || isCongested.test(requesterId);
    }

    /** Adds a request, unless the waiting requests have reached a limit in bytes. */
    synchronized boolean offer(final long requesterId, final R request, final long maxLength)
    {
        if (length >= maxLength)
        {
            return false;
        }

        byRequester.computeIfAbsent(requesterId, ignore -> new ArrayDeque<>()).add(request);
        length += lengthOf.applyAsInt(request);
        return true;
    }

    synchronized boolean isEmpty()
    {
        return byRequester.isEmpty();
    }

    synchronized boolean hasReady()
    {
        return byRequester.keySet().stream().anyMatch(id -> !isCongested.test(id));
    }

    /** Removes a request of the next member in round-robin order that can take a response, or returns null. */
    synchronized R poll()
    {
        final Long id = byRequester.keySet().stream().filter(key -> !isCongested.test(key)).findFirst().orElse(null);
        if (id == null)
        {
            return null;
        }

        final Queue<R> requests = byRequester.remove(id);
        final R request = requests.remove();
        length -= lengthOf.applyAsInt(request);
        if (!requests.isEmpty())
        {
            byRequester.put(id, requests);
        }
        return request;
    }

    synchronized List<R> clear()
    {
        final List<R> requests = byRequester.values().stream().flatMap(Queue::stream).toList();
        byRequester.clear();
        length = 0;
        return requests;
    }
}
