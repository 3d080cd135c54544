package io.hearsay;

import io.hearsay.internal.host.Host;
import org.agrona.DirectBuffer;

/**
 * Connection of a client to its engine, and to the previous one until what that delivered is polled. Attaches to the
 * next engine if the client is to. Any thread offers, one polls, one keeps it alive, any closes.
 */
final class Attachment
{
    /** Null if the client stays with its first engine. */
    private final Reconnector reconnector;
    private final Connector connector;
    private final boolean isPublishOnly;
    /** Takes offers. Written under this object's lock, as is {@link #polled}. */
    private volatile ClientConnection current;
    /** The current connection, or the previous one until it is drained. */
    private volatile ClientConnection polled;
    private volatile boolean isClosed;
    /** Whether the application calls {@link #keepAlive()}, because no thread does. */
    final boolean isManualKeepAlive;
    private final Host host;
    private long heartbeatDeadlineNs;
    /** ID of the last request that may have used a previous connection. */
    private volatile long lastStaleRequestId;
    /** The latest connection whose preceding gap was reported. Polling thread only. */
    private ClientConnection gapReportedFor;

    /** Attach to the running engine, or throw the reason why not. */
    Attachment(final Connector connector)
    {
        this.connector = connector;
        reconnector = connector.context.reattaches ? new Reconnector(connector) : null;
        isPublishOnly = connector.context.isPublishOnly();
        isManualKeepAlive = connector.context.isManualKeepAlive();
        host = connector.host;
        heartbeatDeadlineNs = host.nanoTime();
        current = connector.connect();
        polled = current;
    }

    ClientConnection current()
    {
        return current;
    }

    ClientConnection polled()
    {
        return polled;
    }

    /** Begin to use the connection that takes offers, until its exit. Null if the client is closed. */
    ClientConnection enter()
    {
        ClientConnection connection = current;
        while (!connection.enter())
        {
            final ClientConnection next = current;
            if (next == connection)
            {
                return null;
            }
            connection = next; // the client was reattached at this moment
        }

        return connection;
    }

    long offer(final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        buffer.boundsCheck(offset, length);
        final ClientConnection connection = enter();
        if (connection == null)
        {
            return ResultCodes.CLOSED;
        }

        try
        {
            if (length > ClientConnection.MAX_CLAIM_LENGTH)
            {
                return connection.offerFragmented(buffer, offset, length, topic, flags);
            }

            final long index = connection.claim(length, topic, flags);
            return index < 0 ? index : connection.putAndCommit((int)index, buffer, offset, length);
        }
        finally
        {
            connection.exit();
        }
    }

    /** Offer to one node. The header precedes the payload. */
    long offerTo(
        final long nodeId,
        final DirectBuffer header,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic)
    {
        if (isPublishOnly)
        {
            throw new IllegalStateException("a client with publishOnly() is not told what a node did not get: " +
                "connect with topics(...) instead, and poll");
        }

        buffer.boundsCheck(offset, length);
        final ClientConnection connection = enter();
        if (connection == null)
        {
            return ResultCodes.CLOSED;
        }

        try
        {
            return connection.offerTo(nodeId, header, buffer, offset, length, topic);
        }
        finally
        {
            connection.exit();
        }
    }

    /** The claim exits when it is committed or aborted. */
    long tryClaim(final int length, final int topic, final int flags, final MessageClaim claim)
    {
        final ClientConnection connection = enter();
        if (connection == null)
        {
            return ResultCodes.CLOSED;
        }

        final long index = connection.claim(length, topic, flags);
        if (index < 0)
        {
            connection.exit();
            return index;
        }

        final long position = connection.positionAfter((int)index, length);
        connection.wrap(claim, (int)index, length);
        return position;
    }

    int poll(final ControlledMessageHandler handler, final int limit)
    {
        final ClientConnection connection = polled;
        if (connection == current)
        {
            return connection.poll(handler, limit);
        }

        final long position = connection.deliveryPosition();
        final int count = connection.reader.isCorrupt() ? 0 : connection.poll(handler, limit);
        final boolean isDrained = count == 0 && limit > 0 && !connection.reader.isAbortedByHandler() &&
            connection.deliveryPosition() == position; // else gaps were read
        if (!isDrained || isClosed)
        {
            return count;
        }

        final ClientConnection next = current;
        reconcile(connection, next);
        if (startPolling(next))
        {
            connection.close();
        }
        return poll(handler, limit);
    }

    /** Reports the effects of a reattachment. If a handler throws, the next poll continues with the remainder. */
    private void reconcile(final ClientConnection previous, final ClientConnection next)
    {
        final ClientContext context = connector.context;
        if (gapReportedFor != next && !context.tailsJournal())
        {
            gapReportedFor = next;
            if (context.gapHandler != null)
            {
                context.gapHandler.onGap(0, 0, 0, GapCause.DISCONNECTED);
            }
            else if (previous.isEvicted())
            {
                context.errorHandler.onError(new IllegalStateException("The client may have missed messages: it " +
                    "reattached after a disconnection (" + CloseReason.of(previous.reason()) + ")"));
            }
        }
        connector.requests.onDisconnected(lastStaleRequestId);
    }

    private synchronized boolean startPolling(final ClientConnection next)
    {
        polled = next == current ? next : polled;
        return polled == next;
    }

    /** Keep the client alive if that is up to the application, and due. Returns 1 if it was, else 0. */
    int keepAlive()
    {
        return isManualKeepAlive ? maintainIfDue() : 0;
    }

    /** A cycle of the host that keeps the client alive in the place of a thread. */
    int doWork()
    {
        return isClosed ? Host.ENDED : maintainIfDue();
    }

    private int maintainIfDue()
    {
        final long nowNs = host.nanoTime();
        if (heartbeatDeadlineNs - nowNs > 0)
        {
            return 0;
        }

        heartbeatDeadlineNs = nowNs + current.heartbeatIntervalNs;
        maintain(nowNs);
        return 1;
    }

    /** Exchange heartbeats, and reattach if the engine is gone. */
    void maintain(final long nowNs)
    {
        final ClientConnection connection = current;
        connection.heartbeat(nowNs);
        if (reconnector == null)
        {
            return;
        }

        if (!connection.isLost())
        {
            reconnector.drop();
        }
        else if (isPublishOnly || polled == connection || connection.isDrained())
        {
            final ClientConnection next = reconnector.step(connection, nowNs);
            if (next != null)
            {
                replace(connection, next);
            }
        }
    }

    /** The old connection stays open while it is polled. */
    private void replace(final ClientConnection old, final ClientConnection next)
    {
        final ClientConnection unused;
        synchronized (this)
        {
            if (isClosed)
            {
                unused = next;
            }
            else
            {
                next.continueFrom(old);
                lastStaleRequestId = connector.requests.lastId();
                current = next;
                polled = isPublishOnly ? next : polled;
                unused = polled == old ? null : old;
            }
        }

        if (unused != null)
        {
            unused.close();
        }
    }

    /** Whether the client was closed, by itself or by the engine. */
    boolean isClosed()
    {
        if (isClosed)
        {
            return true;
        }

        final ClientConnection connection = current;
        return connection.closeReason() != 0 || connection.isRejected();
    }

    /** Whether the client is closed, or its engine gone for good. */
    boolean isTerminated()
    {
        return isClosed() || reconnector == null && !current.isConnected();
    }

    /** Idempotent. */
    void close()
    {
        synchronized (this)
        {
            if (isClosed)
            {
                return;
            }
            isClosed = true;
        }

        if (reconnector != null)
        {
            reconnector.close();
        }
        current.close();
        polled.close();
    }
}
