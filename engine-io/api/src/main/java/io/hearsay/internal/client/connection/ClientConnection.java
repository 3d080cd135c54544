package io.hearsay.internal.client.connection;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;

import io.hearsay.NotAuthorizedException;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.delivery.DeliveryContext;
import io.hearsay.internal.client.delivery.JournalReplay;
import io.hearsay.internal.client.delivery.MessageReader;
import io.hearsay.internal.core.rings.SelectionDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.pacing.RateLimits;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.DoorbellLink;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.EngineHandle;
import io.hearsay.internal.shm.HeartbeatMonitor;
import io.hearsay.internal.status.EngineState;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client's connection to an engine through memory-mapped files. The connection does not survive an engine restart.
 * <p>
 * Any thread may offer messages or close the connection. One thread at a time may poll, and one thread at a time may
 * send heartbeats. After the connection is closed, the files are unmapped as soon as all calls in progress have
 * returned.
 */
public final class ClientConnection implements Publication.Connection, AutoCloseable
{
    private final Host host;
    private final ClientFile file;
    private final EngineFile engine;
    public final EngineHandle handle;
    final OpenClaims claims;
    final EngineLink link;
    public final EngineView view;
    public final ClientRules rules;
    public final MessageReader reader;
    final DeliveryContext delivery;
    private final List<Publication> publications;

    /** The ring for everything that has no ring of its own. */
    public final Publication main;
    public final Publication pointToPoint;
    private final HeartbeatMonitor engineHeartbeat;
    private final RemoteClock remoteClock;
    private final boolean reattaches;
    final long heartbeatIntervalNs;
    final long heartbeatSlackNs;
    private final UseCount uses = new UseCount(this::free);
    /** The result of the latest check of the engine's heartbeat. */
    private volatile EngineState engineState = EngineState.RUNNING;
    private volatile Detachment detachment = Detachment.NONE;
    private volatile int lastReason;
    private volatile long nodeId;
    private int engineGeneration;

    /** How this side has ended the connection. */
    private enum Detachment
    {
        NONE, REQUESTED, CLAIM_TIMEOUT, KILLED
    }

    ClientConnection(
        final Connector connector,
        final DeliveryContext delivery,
        final ClientFile file,
        final EngineHandle handle,
        final DoorbellLink doorbell,
        final JournalReplay replay)
    {
        host = connector.host;
        this.delivery = delivery;
        this.file = file;
        this.handle = handle;
        engine = handle.file();
        link = new EngineLink(engine, doorbell, file.id());
        link.doorbell().handler(connector.wakeUpHandler);
        publications = file.publications().stream().map(memory -> new Publication(this, link, file, memory)).toList();
        main = publications.get(ClientFileDescriptor.MAIN_RING);
        pointToPoint = publications.size() == 1 ? main : publications.get(ClientFileDescriptor.POINT_TO_POINT_RING);
        remoteClock = new RemoteClock(host);
        view = new EngineView(handle, uses, this::isConnected, host, handle.local() == null ? remoteClock : host);
        rules = new ClientRules(handle);
        reader = new MessageReader(delivery, file, view::members, replay);
        reattaches = connector.context.reattach();
        nodeId = engine.nodeId();
        final long timeoutNs = engine.info().livenessTimeoutNs();
        claims = new OpenClaims(main, timeoutNs, connector.errorHandler);
        heartbeatIntervalNs = HeartbeatTiming.intervalNs(timeoutNs);
        heartbeatSlackNs = HeartbeatTiming.slackNs(timeoutNs);
        engineHeartbeat =
            new HeartbeatMonitor(HeartbeatTiming.engineTimeoutNs(timeoutNs), engine.activityMs(), host.nanoTime());
    }

    /** Asks the engine to attach this connection. Returns false if it cannot take the request now. */
    boolean requestAttach()
    {
        heartbeat(host.nanoTime());
        if (handle.local() == null)
        {
            return link.tryAttach();
        }

        handle.local().admit(file);
        return file.state() != ClientFileDescriptor.STATE_NEW;
    }

    public long id()
    {
        return file.id();
    }

    /** Returns true if the engine is known to have the same monotonic clock as this process. */
    public boolean sharesClock()
    {
        return handle.local() != null || remoteClock.isShared();
    }

    public long nodeId()
    {
        return nodeId;
    }

    /**
     * Keeps the shared memory mapped until {@link #exit()} is called. Returns false if the connection is closed, in
     * which case the caller must not call {@link #exit()}.
     */
    @Override
    public boolean enter()
    {
        return uses.enter();
    }

    @Override
    public void exit()
    {
        uses.exit();
    }

    /** Exits on behalf of the thread that has entered, which may be another thread. */
    @Override
    public void exit(final long threadId)
    {
        uses.exit(threadId);
    }

    @Override
    public boolean isAttached()
    {
        return file.state() == ClientFileDescriptor.STATE_ATTACHED && isUsable();
    }

    @Override
    public boolean isOpen()
    {
        return file.state() == ClientFileDescriptor.STATE_ATTACHED && detachment == Detachment.NONE;
    }

    @Override
    public long disconnectedResult()
    {
        return isRejected() || closeReason() != CloseReason.NONE ? GossipClient.CLOSED : GossipClient.NOT_CONNECTED;
    }

    /**
     * Initializes this connection as the replacement for a lost connection. Publishing a message returns a position to
     * the application, and this method ensures that those positions keep increasing across the two connections.
     */
    void continueFrom(final ClientConnection previous)
    {
        engineGeneration = previous.engineGeneration + (nodeId == previous.nodeId ? 0 : 1);
        for (int i = 0; i < publications.size(); i++)
        {
            publications.get(i).continueFrom(previous.publications.get(i));
        }
    }

    /**
     * Returns the generation number of this connection's engine. The number increases each time the client reconnects
     * and finds an engine with a different node ID.
     */
    public int engineGeneration()
    {
        return engineGeneration;
    }

    /** Throws a {@link io.hearsay.NotAuthorizedException} unless the rules allow a message. */
    @Override
    public void requirePublish(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!rules.isEmpty() && enter())
        {
            try
            {
                buffer.boundsCheck(offset, length);
                rules.requirePublish(topic, buffer, offset, length);
            }
            finally
            {
                exit();
            }
        }
    }

    /** Works like {@link ClientRules#permissionsOf}, and returns null if the connection is closed. */
    public Permissions permissionsOf(final String identity)
    {
        if (rules.isEmpty() || !enter())
        {
            return null;
        }

        try
        {
            return rules.permissionsOf(identity);
        }
        finally
        {
            exit();
        }
    }

    /** Returns true if the rules let an identity, or this node for null, serve an endpoint. */
    public boolean mayServe(final String identity, final String endpoint)
    {
        final Permissions permissions = permissionsOf(identity);
        return permissions == null || permissions.mayServe(endpoint);
    }

    /** Returns the reason why an identity, or this node for null, may not serve an endpoint, or else null. */
    public NotAuthorizedException checkServer(final String identity, final String endpoint)
    {
        return mayServe(identity, endpoint) ? null : rules.servingViolation(identity, endpoint);
    }

    /** Returns false if the rules forbid an identity to publish to a topic, which may be that of a cache. */
    public boolean mayPublish(final String identity, final TopicName topic)
    {
        final Permissions permissions = permissionsOf(identity);
        final UnsafeBuffer prefix = new UnsafeBuffer(new byte[topic.prefixLength()]);
        return permissions == null || permissions.mayPublish(topic.number(), prefix, 0, topic.putPrefix(prefix, 0));
    }

    /** Returns the publication ring with an index from {@link ClientFileDescriptor}. */
    public Publication publication(final int ring)
    {
        return publications.get(ring);
    }

    /** Returns the directory of the engine's journal, or null if it has none. Accesses the file system. */
    public Path journalDirectory() throws IOException
    {
        return handle.journal();
    }

    /** Returns true if the engine's process has ended by now. An attached client makes a system call to find out. */
    public boolean checkEngineEnded()
    {
        return link.doorbell().checkDisconnected();
    }

    /** Returns false if the engine's process can end without {@link #checkEngineEnded()} showing it. */
    public boolean noticesEngineEnd()
    {
        return handle.local() != null || link.doorbell().isAvailable();
    }

    /** Throws a <code>NotAuthorizedException</code> if the engine's rules forbid it to write tables. */
    public void requireTableWrites()
    {
        if (enter())
        {
            try
            {
                rules.requireTableWrites();
            }
            finally
            {
                exit();
            }
        }
    }

    /** Makes the engine reduce its receive window by the bytes that are queued beyond the normal capacity. */
    public void readAheadLength(final int length)
    {
        if (enter())
        {
            file.readAheadLength(length);
            exit();
        }
    }

    /** Reports how many accepted broadcasts are not in a ring yet, so that a closing engine waits for them. */
    public void queuedCount(final int count)
    {
        if (enter())
        {
            file.queuedCount(count);
            exit();
        }
    }

    /** Reports how many one-way messages wait for their listeners, so that a closing engine waits for them. */
    public void undeliveredCount(final int count)
    {
        if (enter())
        {
            file.undeliveredCount(count);
            exit();
        }
    }

    /** Changes a bit of the {@linkplain SelectionDescriptor selection}. One thread at a time may call this method. */
    public void select(final int bit, final boolean isSet)
    {
        if (enter())
        {
            final int offset = SelectionDescriptor.wordOffset(bit);
            final long others = file.selection().getLong(offset) & ~(1L << bit);
            file.selection().putLongRelease(offset, isSet ? others | 1L << bit : others);
            exit();
        }
    }

    /** Publishes the changes of the selection. */
    public void selectionVersion(final long version)
    {
        if (enter())
        {
            file.selection().putLongVolatile(SelectionDescriptor.VERSION_OFFSET, version);
            exit();
        }
    }

    /** Makes a sleeping engine notice a new version of the selection. */
    public void wakeEngine()
    {
        if (enter())
        {
            link.wakeEngine();
            exit();
        }
    }

    /** Reports the member whose listener has been delaying this client's messages, or null, to the engine. */
    public void pacing(final RateLimits.Awaited awaited)
    {
        if (enter())
        {
            file.pacing(awaited == null ? 0 : awaited.nodeId(), awaited == null ? 0 : awaited.topic());
            exit();
        }
    }

    /** Asks the engine for a wake-up after any of the given {@link ClientEvents}. */
    public void awaitEvents(final int events)
    {
        if (enter())
        {
            file.awaited().request(events);
            exit();
        }
    }

    /** Returns true if the delivery ring has records. */
    boolean hasDeliveries()
    {
        if (!enter())
        {
            return false;
        }
        try
        {
            return reader.hasWork();
        }
        finally
        {
            exit();
        }
    }

    public int minMembers()
    {
        return (int)readField(ClientFile::minMembers, 0);
    }

    /**
     * Delivers messages until the message limit is reached or the handler asks to stop. Only the client's polling
     * thread may call this method.
     */
    int poll(final ControlledMessageHandler handler, final int limit)
    {
        if (!enter())
        {
            return 0;
        }

        try
        {
            return read(handler, limit);
        }
        finally
        {
            exit();
        }
    }

    /** Reads messages, and reports any freed space to the engine, even if the handler throws. */
    private int read(final ControlledMessageHandler handler, final int limit)
    {
        final long position = file.delivery().consumerPosition();
        try
        {
            return reader.poll(handler, limit);
        }
        finally
        {
            if (file.delivery().consumerPosition() != position)
            {
                link.onDeliveriesRead(file.delivery(), position);
            }
        }
    }

    /** Returns the read position in the delivery ring, or -1 if the connection is closed. */
    long deliveryPosition()
    {
        return readField(mapped -> mapped.delivery().consumerPosition(), -1);
    }

    private long readField(final ToLongFunction<ClientFile> getter, final long ifClosed)
    {
        if (!enter())
        {
            return ifClosed;
        }

        try
        {
            return getter.applyAsLong(file);
        }
        finally
        {
            exit();
        }
    }

    /**
     * Updates this client's heartbeat timestamp in shared memory, and checks whether the engine is still alive. Only
     * one thread at a time may call this method.
     */
    void heartbeat(final long nowNs)
    {
        if (!enter())
        {
            return;
        }

        try
        {
            file.heartbeatMs(host.time());
            remoteClock.synchronize(file.acceptedNs());
            link.doorbell().probe();
            if (reattaches && reader.isCorrupt() && isAttached())
            {
                detach(Detachment.REQUESTED);
            }
            nodeId = engine.nodeId();
            final long activityMs = engine.activityMs();
            if (activityMs == EngineFileDescriptor.ACTIVITY_CLOSED)
            {
                engineState = EngineState.CLOSED;
            }
            else if (file.isPrivate() || engineHeartbeat.isAlive(activityMs, nowNs))
            {
                engineState = EngineState.RUNNING;
            }
            else
            {
                engineState = EngineState.STALLED;
            }

            final Thread overdue = claims.check(nowNs);
            if (overdue != null && detachment == Detachment.NONE)
            {
                detach(Detachment.CLAIM_TIMEOUT);
                claims.reportTimeout(overdue);
            }
        }
        finally
        {
            exit();
        }
    }

    /**
     * Returns the client's state as the engine wrote it to shared memory, or STATE_CLOSED if the client has closed this
     * connection.
     */
    int state()
    {
        return (int)readField(ClientFile::state, ClientFileDescriptor.STATE_CLOSED);
    }

    int reason()
    {
        if (enter())
        {
            lastReason = file.reason();
            exit();
        }
        return lastReason;
    }

    static CloseReason toCloseReason(final int code)
    {
        return switch (code)
        {
            case 0 -> CloseReason.NONE;
            case ClientPort.CLOSED_WITH_BACKLOG -> CloseReason.SLOW_CONSUMER;
            case ClientPort.CLOSED_CORRUPT -> CloseReason.CORRUPT;
            case ClientPort.CLOSED_BY_ENGINE -> CloseReason.ENGINE_CLOSED;
            case ClientPort.CLOSED_BY_CLIENT -> CloseReason.CLIENT_CLOSED;
            case ClientPort.CLOSED_TIMED_OUT -> CloseReason.HEARTBEAT_TIMEOUT;
            default -> CloseReason.UNKNOWN;
        };
    }

    boolean isRejected()
    {
        return state() == ClientFileDescriptor.STATE_REJECTED;
    }

    /** Returns the reason why this client has been closed, which is none if it is open or will reattach. */
    public CloseReason closeReason()
    {
        final boolean hasEnded = hasEngineEnded(); // A closing engine sets the state before it ends.
        if (hasEnded && !reattaches && detachment == Detachment.NONE && state() <= ClientFileDescriptor.STATE_ATTACHED)
        {
            return CloseReason.ENGINE_FAILED;
        }

        final boolean isClosedByEngine = uses.isClosed() || state() == ClientFileDescriptor.STATE_CLOSED;
        if (detachment == Detachment.CLAIM_TIMEOUT)
        {
            return CloseReason.CLAIM_TIMEOUT;
        }
        return toCloseReason(isClosedByEngine && !reattaches ? reason() : 0);
    }

    private boolean isUsable()
    {
        return detachment == Detachment.NONE && isEngineAlive();
    }

    private boolean isEngineAlive()
    {
        return engineState == EngineState.RUNNING && !link.doorbell().isDisconnected();
    }

    /** Returns true if the engine is known to have closed or died, unlike one that is only silent. */
    boolean hasEngineEnded()
    {
        return engineState == EngineState.CLOSED || link.doorbell().isDisconnected();
    }

    @Override
    public boolean isConnected()
    {
        return isUsable() && state() == ClientFileDescriptor.STATE_ATTACHED;
    }

    /** Returns true if the engine has closed this connection because of its graceful shutdown. */
    boolean isEngineClosed()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED && !isEvicted();
    }

    /** Returns true if the engine is shutting down and may still deliver messages. */
    boolean isDraining()
    {
        return isEngineAlive() && readField(mapped -> mapped.isDraining() ? 1 : 0, 0) != 0;
    }

    /** Returns true if the engine has crashed, has shut down, or has disconnected this client. */
    boolean isLost()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED || !isEngineAlive() && !isRejected();
    }

    /** Returns true if the engine will deliver nothing more. Without a doorbell, a silent engine counts as dead. */
    public boolean isOver()
    {
        return hasEngineEnded() || isEngineUnreachable() || isClosedAndDrained();
    }

    private boolean isEngineUnreachable()
    {
        return !isEngineAlive() && !link.doorbell().isAvailable();
    }

    private boolean isClosedAndDrained()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED && !isDraining();
    }

    /** Returns true if a running engine disconnected this client. */
    public boolean isEvicted()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED && reason() != ClientPort.CLOSED_BY_ENGINE &&
            reason() != ClientPort.CLOSED_WITH_BACKLOG;
    }

    /**
     * Returns true if the client has read all messages and loss reports from this connection. Unread membership events
     * do not count, because the client receives the full member list when it reconnects.
     */
    public boolean isDrained()
    {
        return readField(mapped -> reader.hasOnlyMemberEvents() ? 0 : 1, 0) == 0;
    }

    boolean isClosed()
    {
        return uses.isClosed();
    }

    /** Detaches from the engine. Any thread may call this method, and repeated calls have no effect. */
    @Override
    public void close()
    {
        if (!enter())
        {
            return;
        }

        try
        {
            uses.close();
            claims.check(host.nanoTime());
            if (claims.hasOpen())
            {
                // The claim keeps the memory, but must not keep the engine waiting.
                detach(Detachment.REQUESTED);
                link.doorbell().close();
            }
        }
        finally
        {
            exit();
        }
    }

    /** Releases the connection as the death of its process would. */
    void abort()
    {
        detachment = Detachment.KILLED;
        close();
    }

    private synchronized void detach(final Detachment cause)
    {
        if (detachment == Detachment.NONE)
        {
            detachment = cause;
            file.detach();
            link.wakeEngine();
        }
    }

    /**
     * Detaches, and releases the memory. An engine that serves the client publishes its remaining messages, and then
     * deletes its file.
     */
    private void free()
    {
        try
        {
            final int state = file.state();
            lastReason = state == ClientFileDescriptor.STATE_CLOSED ? file.reason() : 0;
            detach(Detachment.REQUESTED);
            // An engine is marked as closed before its files are deleted, and thus before their names are reused.
            final boolean isOwnFile =
                file.hasKey() || handle.file().activityMs() != EngineFileDescriptor.ACTIVITY_CLOSED;
            if (isOwnFile && (state != ClientFileDescriptor.STATE_ATTACHED || !isEngineAlive()))
            {
                file.delete();
            }
        }
        catch (final IOException ignore)
        {
            // The leftover client file is deleted when the next engine starts in this directory.
        }
        finally
        {
            file.close();
            CloseHelper.closeAll(link.doorbell(), reader, handle);
        }
    }
}
