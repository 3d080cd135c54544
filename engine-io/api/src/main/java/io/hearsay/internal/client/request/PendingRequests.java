package io.hearsay.internal.client.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.hearsay.engine.ResponseHandler;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The requests of a client that await a response, indexed by ID, destination and deadline. Finding the requests that a
 * failure or a timeout affects takes logarithmic time for each, however many others are pending. Thread-safe.
 * <p>
 * Entries are reused, so they never leave this class. The caller that removes a request receives its handler, and must
 * complete it.
 */
final class PendingRequests
{
    /** A value above all request IDs. */
    static final long NONE = Long.MAX_VALUE;

    private final Long2ObjectHashMap<Request> byId = new Long2ObjectHashMap<>();

    /** The oldest request to each destination, which begins a circular list in the order of the IDs. */
    private final Long2ObjectHashMap<Request> byDestination = new Long2ObjectHashMap<>();

    /** A binary min-heap of the pending requests, which is followed by the unused entries. */
    private final List<Request> byDeadline = new ArrayList<>();
    private volatile long earliestDeadlineNs = Long.MAX_VALUE;
    private volatile long lastId;

    private static final class Request implements Comparable<Request>
    {
        private long destinationId;
        private long id;
        private long deadlineNs;
        private ResponseHandler handler;
        private int declineCount;
        private DirectBuffer declineReason;
        private int heapIndex;
        private Request previous;
        private Request next;

        @Override
        public int compareTo(final Request other)
        {
            final int order = Long.compare(deadlineNs, other.deadlineNs);
            return order != 0 ? order : Long.compare(id, other.id);
        }
    }

    /** The identity of a request. */
    record Key(long destinationId, long id)
    {
    }

    PendingRequests(final long lastId)
    {
        this.lastId = lastId;
    }

    /** Returns the most recently assigned request ID. */
    long lastId()
    {
        return lastId;
    }

    /** Adds a request and returns its ID. The deadline must be less than {@link Long#MAX_VALUE}. */
    synchronized long add(final long destinationId, final long deadlineNs, final ResponseHandler handler)
    {
        final int index = byId.size();
        if (index == byDeadline.size())
        {
            byDeadline.add(new Request());
        }
        final Request request = byDeadline.get(index);
        request.destinationId = destinationId;
        request.id = ++lastId;
        request.deadlineNs = deadlineNs;
        request.handler = handler;
        request.declineCount = 0;
        byId.put(request.id, request);
        sift(request, index);
        earliestDeadlineNs = byDeadline.get(0).deadlineNs;

        final Request oldest = byDestination.get(destinationId);
        request.next = oldest == null ? request : oldest;
        request.previous = oldest == null ? request : oldest.previous;
        request.previous.next = request;
        request.next.previous = request;
        byDestination.put(destinationId, request.next);
        return request.id;
    }

    /** Removes a request and returns its handler, or returns null if it is not pending. */
    synchronized ResponseHandler remove(final long destinationId, final long id)
    {
        final Request request = find(destinationId, id);
        return request == null ? null : remove(request);
    }

    /** Removes the earliest request and returns its handler, unless it is not due or is newer than an ID. */
    synchronized ResponseHandler removeDue(final long nowNs, final long maxId)
    {
        return earliestDeadlineNs <= nowNs && byDeadline.get(0).id <= maxId ? remove(byDeadline.get(0)) : null;
    }

    /**
     * Counts a refusal by one client of the destination, and returns true if all clients have declined. Otherwise it
     * keeps the reason in the buffer. A client without the endpoint gives no reason, and hides none.
     */
    synchronized boolean decline(
        final long destinationId,
        final long id,
        final int clientCount,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final Request request = find(destinationId, id);
        if (request != null && ++request.declineCount < clientCount && length > 0)
        {
            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            request.declineReason = new UnsafeBuffer(bytes);
        }
        return request != null && request.declineCount >= clientCount;
    }

    /** Returns the reason that {@link #decline} has kept, or null. */
    synchronized DirectBuffer declineReason(final long destinationId, final long id)
    {
        final Request request = find(destinationId, id);
        return request == null ? null : request.declineReason;
    }

    /** Returns the lowest ID of the destination's pending requests, or {@link #NONE}. */
    synchronized long oldestTo(final long destinationId)
    {
        final Request oldest = byDestination.get(destinationId);
        return oldest == null ? NONE : oldest.id;
    }

    /** Returns the IDs of the destination's pending requests in ascending order. */
    synchronized long[] idsTo(final long destinationId)
    {
        final Request oldest = byDestination.get(destinationId);
        return Stream.iterate(oldest, Objects::nonNull, request -> request.next == oldest ? null : request.next)
            .mapToLong(request -> request.id).toArray();
    }

    /** Returns all pending requests in the order of their deadlines. */
    synchronized List<Key> all()
    {
        return byDeadline.subList(0, byId.size()).stream().sorted()
            .map(request -> new Key(request.destinationId, request.id)).toList();
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no request is pending. */
    long earliestDeadlineNs()
    {
        return earliestDeadlineNs;
    }

    private Request find(final long destinationId, final long id)
    {
        final Request request = byId.get(id);
        return request != null && request.destinationId == destinationId ? request : null;
    }

    private ResponseHandler remove(final Request request)
    {
        byId.remove(request.id);
        final Request last = byDeadline.set(byId.size(), request);
        if (last != request)
        {
            sift(last, request.heapIndex);
        }
        earliestDeadlineNs = byId.isEmpty() ? Long.MAX_VALUE : byDeadline.get(0).deadlineNs;

        request.previous.next = request.next;
        request.next.previous = request.previous;
        if (request.next == request)
        {
            byDestination.remove(request.destinationId);
        }
        else if (byDestination.get(request.destinationId) == request)
        {
            byDestination.put(request.destinationId, request.next);
        }

        final ResponseHandler handler = request.handler;
        request.handler = null;
        request.declineReason = null;
        return handler;
    }

    /** Moves a vacancy of the heap up or down until the request belongs there. */
    private void sift(final Request request, final int vacantIndex)
    {
        int index = vacantIndex;
        while (index > 0 && request.compareTo(byDeadline.get((index - 1) / 2)) < 0)
        {
            place(byDeadline.get((index - 1) / 2), index);
            index = (index - 1) / 2;
        }
        for (int child = 2 * index + 1; child < byId.size(); child = 2 * index + 1)
        {
            if (child + 1 < byId.size() && byDeadline.get(child + 1).compareTo(byDeadline.get(child)) < 0)
            {
                child++;
            }
            if (request.compareTo(byDeadline.get(child)) < 0)
            {
                break;
            }
            place(byDeadline.get(child), index);
            index = child;
        }
        place(request, index);
    }

    private void place(final Request request, final int index)
    {
        byDeadline.set(index, request);
        request.heapIndex = index;
    }
}
