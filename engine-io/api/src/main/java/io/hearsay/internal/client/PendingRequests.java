package io.hearsay.internal.client;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

import io.hearsay.engine.ResponseHandler;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The requests of a client that await a response, indexed by destination and by deadline. Finding the requests that a
 * failure or a timeout affects takes logarithmic time for each, however many others are pending. Thread-safe.
 */
final class PendingRequests
{
    private final TreeSet<Request> byDestination =
        new TreeSet<>(Comparator.comparingLong(Request::destinationId).thenComparingLong(Request::id));
    private final TreeSet<Request> byDeadline =
        new TreeSet<>(Comparator.comparingLong(Request::deadlineNs).thenComparingLong(Request::id));
    private volatile long earliestDeadlineNs = Long.MAX_VALUE;

    /** A request. Its deadline must be less than {@link Long#MAX_VALUE}. */
    record Request(long destinationId, long id, long deadlineNs, ResponseHandler handler, Declines declines)
    {
    }

    /** The refusals of one request by the clients of its destination. Only the polling thread uses an instance. */
    static final class Declines
    {
        private int count;
        private DirectBuffer reason;

        /** Returns the number of refusals so far. A client without the endpoint gives no reason, and hides none. */
        int add(final DirectBuffer buffer, final int offset, final int length)
        {
            if (reason == null || length > 0)
            {
                final byte[] bytes = new byte[length];
                buffer.getBytes(offset, bytes);
                reason = new UnsafeBuffer(bytes);
            }
            return ++count;
        }

        DirectBuffer reason()
        {
            return reason;
        }
    }

    synchronized void add(final Request request)
    {
        byDeadline.add(request);
        byDestination.add(request);
        earliestDeadlineNs = Math.min(earliestDeadlineNs, request.deadlineNs);
    }

    /** Returns true if the request was pending, in which case the caller must complete it. */
    synchronized boolean remove(final Request request)
    {
        byDestination.remove(request);
        final boolean wasPending = byDeadline.remove(request);
        earliestDeadlineNs = byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadlineNs;
        return wasPending;
    }

    /** Returns the pending request with the given destination and ID, or null. */
    synchronized Request find(final long destinationId, final long id)
    {
        final Request request = byDestination.floor(new Request(destinationId, id, 0, null, null));
        return request != null && request.destinationId == destinationId && request.id == id ? request : null;
    }

    /** Returns the destination's pending requests in the order of their IDs. */
    synchronized List<Request> to(final long destinationId)
    {
        return List.copyOf(byDestination.subSet(
            new Request(destinationId, Long.MIN_VALUE, 0, null, null), true,
            new Request(destinationId, Long.MAX_VALUE, 0, null, null), true));
    }

    /** Returns the requests whose deadline is at or before a time, earliest first. */
    synchronized List<Request> dueBy(final long timeNs)
    {
        return List.copyOf(byDeadline.headSet(new Request(0, Long.MAX_VALUE, timeNs, null, null), true));
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no request is pending. */
    long earliestDeadlineNs()
    {
        return earliestDeadlineNs;
    }
}
