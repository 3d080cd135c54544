package io.hearsay.internal.client.connection;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.client.delivery.DeliveryContext;
import io.hearsay.internal.client.delivery.GapReporter;
import io.hearsay.internal.client.delivery.JournalMark;
import io.hearsay.internal.client.delivery.MemberMap;
import io.hearsay.internal.client.delivery.PointToPointHandler;
import io.hearsay.internal.client.delivery.ReadSequences;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.EventSource;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.LocalEngine;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/**
 * Manages a client's connection to its engine, and replaces a lost connection if reattachment is enabled. The previous
 * connection stays open until its messages have been polled.
 * <p>
 * Any thread may offer or close. One thread at a time may poll, and one thread at a time may send heartbeats.
 */
public final class Attachment implements AutoCloseable
{
    /** A client maps at most two connections. If it does not poll for this long, the newer one gives way to a third. */
    private static final long MAX_UNREAD_NS = TimeUnit.SECONDS.toNanos(10);

    /** The helper that reconnects to the engine after the connection is lost, or null if reconnecting is disabled. */
    private final Reconnector reconnector;
    private final Connector connector;
    private final MemberMap members;
    private final JournalMark mark = new JournalMark();
    private final GapReporter gapReporter;

    /** Is set before {@link #current}, which publishes it. */
    private List<ConnectionListener> listeners = List.of();
    private final boolean isPublishOnly;
    /**
     * The connection through which messages are published. Writing this field or {@link #polled} requires this object's
     * lock.
     */
    private volatile ClientConnection current;
    /**
     * The connection from which messages are polled. After the client reattaches to an engine, this field keeps the old
     * connection until all of its messages have been read.
     */
    private volatile ClientConnection polled;
    private volatile State state = State.CONNECTING;

    /**
     * True if the application sends heartbeats by calling {@link #keepAlive()} instead of using a background thread.
     */
    public final boolean isManualKeepAlive;
    private final Host host;
    private long heartbeatDeadlineNs;
    /** The time at which {@link #polled} stopped being the current connection. */
    private long supersededNs;
    /** Is true if a connection was released with unread messages, and that gap has yet to be reported. */
    private volatile boolean hasDiscarded;
    /**
     * The connection for which the application was last warned that reattaching may have lost messages. This field
     * prevents a second warning for the same connection.
     */
    private ClientConnection gapReportedFor;

    /** The client's side of an attachment. The diagram is in ENGINE.md. */
    private enum State
    {
        /** The engine has not responded to the first attach command. */
        CONNECTING,
        CONNECTED,
        /** The engine has ended, is silent, or has evicted the client. A silent engine may resume. */
        DISCONNECTED,
        /** The client was closed for a {@link CloseReason} or was rejected, and will not reattach. */
        FAILED,
        /** The application has closed the client. */
        CLOSED
    }

    /**
     * Creates an attachment, which has no connection until {@link #connect} is called.
     *
     * @param preferred the engine to use while it runs, or null to find the engine by its directory.
     * @param members the map that the client updates. It calls the membership handler.
     * @param isNode true for the client of a node.
     */
    public Attachment(
        final Path directory,
        final LocalEngine preferred,
        final ClientContext context,
        final MemberMap members,
        final Host host,
        final boolean isNode)
    {
        connector = new Connector(directory, preferred, context, host, isNode);
        reconnector = context.reattach() ? new Reconnector(connector) : null;
        this.members = members;
        gapReporter = new GapReporter(connector.errorHandler, members::get, host);
        isPublishOnly = context.publishOnly();
        isManualKeepAlive = context.manualKeepAlive();
        this.host = host;
        heartbeatDeadlineNs = host.nanoTime();
    }

    /**
     * Attaches to the running engine. The listeners are called in the given order.
     *
     * @throws IllegalStateException if the engine is not running, does not respond or rejects the client.
     */
    public void connect(final PointToPointHandler pointToPoint, final List<ConnectionListener> featureListeners)
    {
        final GapHandler gapHandler = Objects.requireNonNullElse(connector.context.gapHandler(), gapReporter);
        final ReadSequences readSequences =
            connector.followsEngineRestarts && reconnector != null ? new ReadSequences() : null;
        final ClientConnection first =
            connector.connect(new DeliveryContext(host, members, gapHandler, pointToPoint, mark, readSequences));
        listeners = featureListeners;
        listeners.forEach(listener -> listener.onConnected(first));
        current = first;
        polled = first;
        transition(first.isConnected() ? State.CONNECTED : State.CONNECTING);
    }

    public Host host()
    {
        return host;
    }

    public ErrorHandler errorHandler()
    {
        return connector.errorHandler;
    }

    /** Returns false for the client of a node that owns its engine, which ends with that engine. */
    public boolean followsEngineRestarts()
    {
        return connector.followsEngineRestarts;
    }

    public JournalMark mark()
    {
        return mark;
    }

    public ClientConnection current()
    {
        return current;
    }

    public ClientConnection polled()
    {
        return polled;
    }

    /** Returns true if the client is connected, and has read everything from its previous connections. */
    public boolean isPollingCurrentConnection()
    {
        return polled == current && current.isConnected();
    }

    /** Returns true until the client has polled the members that a restarted engine has reached. */
    public boolean isRejoining()
    {
        return polled != current || members.isRejoining();
    }

    /** Returns the signal that wakes the client's waiting threads. */
    public Signal signal()
    {
        return connector.signal;
    }

    /**
     * Passes the wake-ups of an engine in this process to a handler, which runs on the engine's thread and must raise
     * the {@link #signal()}.
     */
    public void wakeUpHandler(final Runnable handler)
    {
        connector.wakeUpHandler = handler;
        current.link.doorbell().handler(handler);
    }

    /** Creates a way to wait for any of the given {@link ClientEvents}. */
    public Wait newWait(final int events)
    {
        final EventSource source = new ClientEventSource(this, connector.signal, events);
        return new Wait(host, connector.context.engineInvoker(), source, this::blocksEngine);
    }

    private boolean blocksEngine()
    {
        final LocalEngine local = current.handle.local();
        return local != null && local.dependsOnCaller();
    }

    /** Returns true if a poll may find messages or events. */
    public boolean hasDeliveries()
    {
        return polled != current || current.hasDeliveries();
    }

    /**
     * Acquires the current connection so that its memory stays mapped. The caller must call
     * {@link ClientConnection#exit()} afterwards. Returns null if the client is closed.
     */
    public ClientConnection enter()
    {
        ClientConnection connection = current;
        while (!connection.enter())
        {
            final ClientConnection next = current;
            if (next == connection)
            {
                return null;
            }
            // Another thread has just replaced the closed connection, so retry with the new connection.
            connection = next;
        }

        return connection;
    }

    public long offer(
        final int ring, final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        return offer(ring, Fragmenter.NO_HEADER, buffer, offset, length, topic, flags);
    }

    /** Offers a broadcast that consists of a prefix, which may be empty, and a part of a buffer. */
    public long offer(
        final int ring,
        final DirectBuffer prefix,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final int flags)
    {
        buffer.boundsCheck(offset, length);
        final ClientConnection connection = enter();
        if (connection == null)
        {
            return GossipClient.CLOSED;
        }

        try
        {
            return connection.publication(ring).offer(prefix, buffer, offset, length, topic, flags);
        }
        finally
        {
            connection.exit();
        }
    }

    /**
     * Tries to queue a point-to-point message for the engine to send. The message consists of {@code header} followed
     * by the payload in {@code buffer}.
     */
    public long offerTo(
        final long nodeId,
        final DirectBuffer header,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic)
    {
        requireReceiving();
        buffer.boundsCheck(offset, length);
        final ClientConnection connection = enter();
        if (connection == null)
        {
            return GossipClient.CLOSED;
        }

        try
        {
            return connection.pointToPoint.offerTo(nodeId, header, buffer, offset, length, topic);
        }
        finally
        {
            connection.exit();
        }
    }

    public void requireReceiving()
    {
        if (isPublishOnly)
        {
            throw new IllegalStateException(
                "A publishOnly(true) client cannot send point-to-point messages, because it cannot receive delivery " +
                "failures. Connect with topics(...) instead, and poll the client.");
        }
    }

    public MemberMap members()
    {
        return members;
    }

    /** Claims space in the publication ring. The ring stays mapped until the claim is committed or aborted. */
    public long tryClaim(final int length, final int topic, final int flags, final RingClaim claim)
    {
        claim.prepareReuse();
        final ClientConnection connection = enter();
        if (connection == null)
        {
            return GossipClient.CLOSED;
        }

        final long index = connection.main.claim(length, topic, flags);
        if (index < 0)
        {
            connection.exit();
            return index;
        }

        final long position = claim.open(connection, (int)index, length);
        if (connection.isClosed())
        {
            claim.abort(); // The closing thread may not have seen this claim.
            return GossipClient.CLOSED;
        }
        return position;
    }

    public int poll(final ControlledMessageHandler handler, final int limit)
    {
        final ClientConnection connection = polled;
        if (connection == current)
        {
            return connection.poll(handler, limit);
        }

        final long position = connection.deliveryPosition();
        final int count = connection.reader.isCorrupt() ? 0 : connection.poll(handler, limit);
        final boolean isDrained = count == 0 && limit > 0 && !connection.reader.isAbortedByHandler() &&
            // A message count of 0 does not prove that the connection is drained, because the poll may have read only
            // notifications of lost messages. Also check that the read position did not move.
            connection.deliveryPosition() == position;
        if (!isDrained || state == State.CLOSED)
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

    /**
     * Notifies the application that messages may have been lost while the client was reattaching, and then the
     * listeners. If a handler throws, the next poll delivers the remaining notifications.
     */
    private void reconcile(final ClientConnection previous, final ClientConnection next)
    {
        final ClientContext context = connector.context;
        if (previous.engineGeneration() != next.engineGeneration())
        {
            members.onEngineRestart(
                previous.nodeId(), previous.isEngineClosed() ? Member.State.LEFT : Member.State.FAILED,
                host.nanoTime());
        }
        if (gapReportedFor != next && (hasDiscarded || !AttachOptions.replays(context)))
        {
            hasDiscarded = false;
            gapReportedFor = next;
            next.delivery.gapHandler().onGap(0, 1, 0, GapCause.DISCONNECTED);
        }
        listeners.forEach(ConnectionListener::onDrained);
    }

    private synchronized boolean startPolling(final ClientConnection next)
    {
        if (next == current)
        {
            polled = next;
        }
        return polled == next;
    }

    /** Sends a heartbeat if manual keep-alive is enabled and a heartbeat is due. Returns the number sent, 0 or 1. */
    public int keepAlive()
    {
        return isManualKeepAlive ? maintainIfDue() : 0;
    }

    /**
     * Sends a client's heartbeat and performs its other periodic work once. Used for a client that is not served by the
     * shared heartbeat thread.
     */
    public int doWork()
    {
        return state == State.CLOSED ? Host.TERMINATED : maintainIfDue();
    }

    /**
     * Returns the nanoseconds until {@link #doWork()} must be called. A heartbeat can wait longer than its interval.
     */
    public long idleNs()
    {
        final long slackNs = current.isConnected() ? current.heartbeatSlackNs : 0;
        return heartbeatDelayNs() + slackNs;
    }

    /** Returns the nanoseconds until the next heartbeat is due. */
    long heartbeatDelayNs()
    {
        return heartbeatDeadlineNs - host.nanoTime();
    }

    private int maintainIfDue()
    {
        final long nowNs = host.nanoTime();
        if (heartbeatDeadlineNs - nowNs > 0 && !(state == State.CONNECTED && current.hasEngineEnded()))
        {
            return 0;
        }

        heartbeatDeadlineNs = nowNs + current.heartbeatIntervalNs;
        maintain(nowNs);
        return 1;
    }

    /** Exchanges heartbeats with the engine, and attempts to reattach if the connection has been lost. */
    public void maintain(final long nowNs)
    {
        final ClientConnection connection = current;
        connection.heartbeat(nowNs);
        gapReporter.reportIfDue();
        final State observed = stateOf(connection);
        // Whether the close of an embedded engine is an error depends on the backlog that remains at its end.
        if (observed != State.FAILED || connection.handle.local() == null || !connection.isDraining())
        {
            transition(observed);
        }
        if (reconnector != null)
        {
            reattachIfLost(connection, nowNs);
        }
        for (int i = 0; i < listeners.size(); i++) // An iterator would be allocated for each heartbeat.
        {
            listeners.get(i).onHeartbeat(current, nowNs);
        }
    }

    private void reattachIfLost(final ClientConnection connection, final long nowNs)
    {
        if (state != State.DISCONNECTED)
        {
            reconnector.drop();
        }
        else if (isPublishOnly || polled == connection || connection.isDrained() ||
            nowNs - supersededNs >= MAX_UNREAD_NS)
        {
            final ClientConnection next = reconnector.step(connection, nowNs);
            if (next != null)
            {
                if (polled == connection)
                {
                    supersededNs = nowNs;
                }
                hasDiscarded |= polled != connection && !connection.isDrained();
                replace(connection, next);
                transition(State.CONNECTED);
            }
        }
    }

    private static State stateOf(final ClientConnection connection)
    {
        if (connection.closeReason() != CloseReason.NONE || connection.isRejected())
        {
            return State.FAILED;
        }
        if (connection.isLost())
        {
            return State.DISCONNECTED;
        }
        return connection.state() == ClientFileDescriptor.STATE_NEW ? State.CONNECTING : State.CONNECTED;
    }

    /** Enters a state, wakes the waiting threads, and reports a lost connection. Returns false if nothing changes. */
    private boolean transition(final State next)
    {
        final Warning loss;
        synchronized (this)
        {
            final boolean isFinal = state == State.CLOSED || state == State.FAILED && next != State.CLOSED;
            if (next == state || isFinal)
            {
                return false;
            }

            final boolean isLoss = state != State.DISCONNECTED && (next == State.DISCONNECTED || next == State.FAILED);
            loss = isLoss ? describeLoss(current) : null;
            state = next;
        }

        connector.signal.signal();
        if (loss != null)
        {
            ErrorLogger.report(connector.errorHandler, loss);
        }
        return true;
    }

    /** Returns null if the loss has its own report, or is part of an ordinary shutdown or restart. */
    private Warning describeLoss(final ClientConnection connection)
    {
        if (connection.isRejected())
        {
            return new Warning(Warning.Code.ATTACH_FAILED, connector.rejectionMessage(connection));
        }
        final boolean isCloseHarmless = reconnector != null ||
            connection.handle.local() != null && connection.closeReason() != CloseReason.SLOW_CONSUMER;
        if (connection.closeReason() == CloseReason.CLAIM_TIMEOUT || connection.isEngineClosed() && isCloseHarmless)
        {
            return null;
        }

        final String cause;
        if (connection.reader.isCorrupt())
        {
            cause = "its delivery ring is corrupt";
        }
        else if (connection.state() == ClientFileDescriptor.STATE_CLOSED)
        {
            cause = ClientConnection.toCloseReason(connection.reason()).explanation();
        }
        else if (connection.hasEngineEnded())
        {
            cause = CloseReason.ENGINE_FAILED.explanation();
        }
        else
        {
            cause = "the engine has not run for hearsay.clientLivenessTimeout";
        }
        final String remedy;
        if (reconnector != null)
        {
            remedy = "The client reattaches when an engine runs there.";
        }
        else if (connection.closeReason() == CloseReason.NONE)
        {
            remedy = "The client continues if that engine resumes.";
        }
        else
        {
            remedy = "Connect a new client, or set reattach(true).";
        }
        return new Warning(Warning.Code.CLIENT_DISCONNECTED,
            "Lost the connection to the engine in " + connector.directory + ": " + cause + ". " + remedy);
    }

    /**
     * Makes the client publish through a new connection. The old connection stays open if the application is still
     * polling messages from it.
     */
    private void replace(final ClientConnection old, final ClientConnection next)
    {
        final ClientConnection unused;
        synchronized (this)
        {
            if (state == State.CLOSED)
            {
                unused = next;
            }
            else
            {
                next.continueFrom(old);
                listeners.forEach(listener -> listener.onReplacing(old, next));
                current = next;
                if (isPublishOnly)
                {
                    polled = next;
                }
                unused = polled == old ? null : old;
            }
        }

        if (unused != null)
        {
            unused.close();
        }
        connector.signal.signal();
    }

    /** Returns true if the application or the engine has closed the client. */
    public boolean isClosed()
    {
        return state == State.CLOSED || stateOf(current) == State.FAILED;
    }

    /** Returns true if the client is closed, or is disconnected and will not reattach. */
    public boolean isTerminated()
    {
        return isClosed() || reconnector == null && current.isOver();
    }

    /** Returns true if the client has terminated, and no closing engine can still deliver or confirm a message. */
    public boolean isExhausted()
    {
        return isTerminated() && !current.isDraining();
    }

    /** Closes the current and the previous connection. Repeated calls have no effect. */
    @Override
    public void close()
    {
        try
        {
            transition(stateOf(current)); // The application can notice a loss before the next heartbeat reports it.
        }
        finally
        {
            release(ClientConnection::close);
            gapReporter.close();
            connector.errorHandler.flush();
        }
    }

    /** Ends the client as the death of its process would. */
    public void abort()
    {
        release(ClientConnection::abort);
    }

    private void release(final Consumer<ClientConnection> action)
    {
        if (transition(State.CLOSED))
        {
            if (reconnector != null)
            {
                reconnector.close();
            }
            action.accept(current);
            action.accept(polled);
            listeners.forEach(ConnectionListener::onClosed);
            connector.signal.signal();
        }
    }
}
