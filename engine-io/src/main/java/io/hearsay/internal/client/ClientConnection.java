package io.hearsay.internal.client;

import java.io.IOException;
import java.util.function.ToLongFunction;

import io.hearsay.engine.CloseReason;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.DoorbellLink;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.HeartbeatMonitor;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;

/**
 * A client's connection to an engine through memory-mapped files. The connection does not survive an engine restart.
 * <p>
 * Any thread may offer messages or close the connection. One thread at a time may poll, and one thread at a time may
 * send heartbeats. After the connection is closed, the files are unmapped as soon as all calls in progress have
 * returned.
 */
final class ClientConnection
{
    private final Host host;
    private final ClientFile file;
    private final EngineFile engine;
    final EngineLink link;
    final EngineView view;
    final MessageReader reader;
    final PendingWrites pendingWrites;
    private final ManyToOneRingBuffer publication;
    private final HeartbeatMonitor engineHeartbeat;
    private final boolean reattaches;
    final long heartbeatIntervalNs;
    final long heartbeatSlackNs;
    private final UseCount uses = new UseCount(this::free);
    private volatile boolean isEngineAlive = true;
    private volatile int lastReason;
    private volatile long nodeId;
    /**
     * The offset added to publication ring positions before they are returned to the application. Each new connection's
     * ring starts at 0, and this offset keeps the returned positions increasing.
     */
    private long firstPosition;
    private long confirmedBefore;
    private int engineGeneration;

    ClientConnection(
        final Connector connector, final ClientFile file, final EngineFile engine, final JournalReplay replay)
    {
        host = connector.host;
        this.file = file;
        this.engine = engine;
        link = new EngineLink(
            host, engine, new DoorbellLink(connector.directory, file.id(), connector.signal), file.id());
        publication = file.publication();
        pendingWrites = new PendingWrites(() -> firstPosition + publication.consumerPosition());
        view = new EngineView(connector.directory, engine, uses, this::isConnected);
        reader = new MessageReader(connector, file, view, replay);
        reattaches = connector.context.reattaches();
        nodeId = engine.nodeId();
        final long timeoutNs = engine.info().livenessTimeoutNs();
        heartbeatIntervalNs = HeartbeatTiming.intervalNs(timeoutNs);
        heartbeatSlackNs = HeartbeatTiming.slackNs(timeoutNs);
        engineHeartbeat =
            new HeartbeatMonitor(HeartbeatTiming.engineTimeoutNs(timeoutNs), engine.activityMs(), host.nanoTime());
    }

    long id()
    {
        return file.id();
    }

    long nodeId()
    {
        return nodeId;
    }

    /**
     * Keeps the shared memory mapped until {@link #exit()} is called. Returns false if the connection is closed, in
     * which case the caller must not call {@link #exit()}.
     */
    boolean enter()
    {
        return uses.enter();
    }

    void exit()
    {
        uses.exit();
    }

    /** Claims space in the publication ring. Returns the index of the record, or a negative result code. */
    long claim(final int length, final int topic, final int flags)
    {
        if (length > GossipClient.MAX_CLAIM_LENGTH)
        {
            return GossipClient.TOO_LONG;
        }
        if (!isAttached())
        {
            return disconnectedResult();
        }

        final int index = publication.tryClaim(
            PublicationDescriptor.MESSAGE_TYPE_ID,
            PublicationDescriptor.payloadOffset(flags) + length);
        if (index < 0)
        {
            return onRingFull(flags);
        }

        publication.buffer().putInt(index + PublicationDescriptor.TOPIC_OFFSET, topic);
        publication.buffer().putInt(index + PublicationDescriptor.FLAGS_OFFSET, flags);
        return index;
    }

    /** Publishes a message of any length. Returns the position after the message, or a negative result code. */
    long offer(final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        if (length > GossipClient.MAX_CLAIM_LENGTH)
        {
            return offerFragmented(buffer, offset, length, topic, flags);
        }

        final long index = claim(length, topic, flags);
        return index < 0 ? index : putAndCommit((int)index, buffer, offset, length);
    }

    private boolean isAttached()
    {
        return file.state() == ClientFileDescriptor.STATE_ATTACHED && isEngineAlive;
    }

    /**
     * Publishes a message as several fragments. Returns the stream position after the message, or a negative result
     * code.
     */
    private long offerFragmented(
        final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        if (length > maxMessageLength())
        {
            return GossipClient.TOO_LONG;
        }
        if (!isAttached())
        {
            return disconnectedResult();
        }

        return onWritten(Fragmenter.write(publication, topic, flags, buffer, offset, length), flags);
    }

    private long onWritten(final long end, final int flags)
    {
        if (end == Fragmenter.FULL)
        {
            return onRingFull(flags);
        }

        link.wakeEngine();
        return file.state() == ClientFileDescriptor.STATE_ATTACHED ? firstPosition + end : disconnectedResult();
    }

    int maxMessageLength()
    {
        return Fragmenter.maxMessageLength(publication);
    }

    /**
     * Publishes a point-to-point message. Returns the position after the message, or a negative result code.
     *
     * @param header the request or response header that precedes the payload. The header may be empty.
     */
    long offerTo(
        final long destinationId,
        final DirectBuffer header,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic)
    {
        final int headerLength = header.capacity();
        if (length > maxMessageLength() - headerLength)
        {
            return GossipClient.TOO_LONG;
        }
        if (!isAttached())
        {
            return disconnectedResult();
        }

        final int totalLength = headerLength + length;
        if (totalLength > GossipClient.MAX_CLAIM_LENGTH)
        {
            final long end = Fragmenter.writeTo(publication, destinationId, topic, header, buffer, offset, length);
            return onWritten(end, PublicationDescriptor.POINT_TO_POINT);
        }

        final long index = claim(totalLength, topic, PublicationDescriptor.POINT_TO_POINT);
        if (index < 0)
        {
            return index;
        }

        final int headerOffset = (int)index + PublicationDescriptor.payloadOffset(PublicationDescriptor.POINT_TO_POINT);
        publication.buffer().putLong(headerOffset - PublicationDescriptor.TO_LENGTH, destinationId);
        publication.buffer().putBytes(headerOffset, header, 0, headerLength);
        publication.buffer().putBytes(headerOffset + headerLength, buffer, offset, length);
        final long position = positionAfter((int)index, PublicationDescriptor.TO_LENGTH + totalLength);
        return release((int)index, true) ? position : disconnectedResult();
    }

    long disconnectedResult()
    {
        return isRejected() || closeReason() != 0 ? GossipClient.CLOSED : GossipClient.NOT_CONNECTED;
    }

    private long onRingFull(final int flags)
    {
        if ((flags & PublicationDescriptor.BEST_EFFORT) != 0)
        {
            file.countDropped();
            return GossipClient.DROPPED;
        }

        return GossipClient.BACK_PRESSURED;
    }

    /**
     * Converts a claimed message's ring buffer index to the stream position at which the message ends. Many positions
     * map to the same index, because the ring wraps around. The most recent of these positions is the correct one,
     * because the ring cannot reuse a message's space before the message is committed.
     */
    long positionAfter(final int index, final int length)
    {
        final long tail = publication.producerPosition();
        final int end =
            BitUtil.align(index + PublicationDescriptor.PAYLOAD_OFFSET + length, RecordDescriptor.ALIGNMENT);
        return firstPosition + tail - (tail - end & publication.capacity() - 1);
    }

    /**
     * Initializes this connection as the replacement for a lost connection. Publishing a message returns a position to
     * the application, and this method ensures that those positions keep increasing across the two connections.
     */
    void continueFrom(final ClientConnection previous)
    {
        engineGeneration = previous.engineGeneration + (nodeId == previous.nodeId ? 0 : 1);
        confirmedBefore = previous.confirmedPosition();
        firstPosition = previous.firstPosition +
            previous.readField(mapped -> mapped.publication().producerPosition() + mapped.publication().capacity(), 0);
    }

    /**
     * Returns the generation number of this connection's engine. The number increases each time the client reconnects
     * and finds an engine with a different node ID.
     */
    int engineGeneration()
    {
        return engineGeneration;
    }

    /**
     * Returns the position in the client's outgoing message stream up to which every live node has acknowledged the
     * client's reliable messages. Messages up to {@link #unconfirmedPosition()} are an exception: their delivery is
     * uncertain.
     */
    long confirmedPosition()
    {
        final long confirmed = readField(mapped -> mapped.receipts().confirmedPosition(), 0);
        return confirmed == 0 ? confirmedBefore : firstPosition + confirmed;
    }

    /**
     * Returns the stream position just after this client's last message whose delivery could not be confirmed. If the
     * client has reconnected to the engine, all messages from before the reconnection count as unconfirmed.
     */
    long unconfirmedPosition()
    {
        return firstPosition + readField(mapped -> mapped.receipts().unconfirmedPosition(), 0);
    }

    /**
     * Returns the combined {@link ReceiptOutcome} of the messages in an inclusive range of stream positions. The
     * outcomes of messages that were published through a previous connection are unknown.
     */
    int outcome(final long first, final long last)
    {
        if (first <= firstPosition)
        {
            return ReceiptOutcome.UNKNOWN;
        }
        if (!enter())
        {
            return ReceiptOutcome.PENDING;
        }

        try
        {
            return file.receipts().outcome(first - firstPosition, last - firstPosition);
        }
        finally
        {
            exit();
        }
    }

    void readAheadLength(final int length)
    {
        if (enter())
        {
            file.readAheadLength(length);
            exit();
        }
    }

    /** Asks the engine for a wake-up after any of the given {@link ClientEvents}. */
    void awaitEvents(final int events)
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

    int minMembers()
    {
        return (int)readField(ClientFile::minMembers, 0);
    }

    /**
     * Copies a message into claimed ring buffer space and commits the message. Returns the stream position after the
     * message, or a negative result code.
     */
    long putAndCommit(final int index, final DirectBuffer buffer, final int offset, final int length)
    {
        publication.buffer().putBytes(index + PublicationDescriptor.PAYLOAD_OFFSET, buffer, offset, length);
        final long position = positionAfter(index, length);
        return release(index, true) ? position : disconnectedResult();
    }

    /**
     * Commits or aborts a message for which this client has claimed ring buffer space. Returns false if the engine has
     * disconnected the client, or has skipped the message because the client's heartbeat timed out. In rare cases, the
     * engine publishes a committed message even though this method returns false.
     */
    private boolean release(final int index, final boolean isPublished)
    {
        try
        {
            if (isPublished)
            {
                publication.commit(index);
            }
            else
            {
                publication.abort(index);
            }
            link.wakeEngine();
            return file.state() == ClientFileDescriptor.STATE_ATTACHED;
        }
        catch (final IllegalStateException ignore)
        {
            // This exception means that the engine presumed this client dead and skipped the client's uncommitted
            // message in the ring buffer.
            return false;
        }
    }

    void wrap(final RingClaim claim, final int index, final int length)
    {
        claim.wrap(this, publication.buffer(), index, PublicationDescriptor.PAYLOAD_OFFSET, length);
    }

    /**
     * Commits a message that was written into reserved ring buffer space. Then releases the reference that kept the
     * ring buffer mapped during the write.
     */
    boolean commit(final int index, final long claimant)
    {
        final boolean isPublished = release(index, true);
        uses.exit(claimant);
        return isPublished;
    }

    void abort(final int index, final long claimant)
    {
        release(index, false);
        uses.exit(claimant);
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

    /** Returns the position up to which the engine has read the publication ring. */
    long publishedPosition()
    {
        return firstPosition + readField(mapped -> mapped.publication().consumerPosition(), 0);
    }

    boolean hasFreedSpaceSince(final long position)
    {
        return isConnected() &&
            (publishedPosition() != position || readField(mapped -> mapped.publication().size(), 1) == 0);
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
            if (isAttached())
            {
                link.doorbell().onAttached();
            }
            if (reattaches && reader.isCorrupt() && isAttached())
            {
                link.tryCommand(CommandDescriptor.DETACH_TYPE_ID);
            }
            nodeId = engine.nodeId();
            final long activityMs = engine.activityMs();
            isEngineAlive =
                engineHeartbeat.isAlive(activityMs, nowNs) && activityMs != EngineFileDescriptor.ACTIVITY_CLOSED;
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
        readField(mapped -> lastReason = mapped.reason(), 0);
        return lastReason;
    }

    static CloseReason toCloseReason(final int code)
    {
        return switch (code)
        {
            case 0 -> CloseReason.NONE;
            case ClientPort.CLOSED_TOO_SLOW, ClientPort.CLOSED_WITH_BACKLOG -> CloseReason.TOO_SLOW;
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

    /** Returns the engine's reason for closing this client, or 0 if the client is open or will reattach. */
    int closeReason()
    {
        final boolean isClosedByEngine = uses.isClosed() || state() == ClientFileDescriptor.STATE_CLOSED;
        return isClosedByEngine && !reattaches ? reason() : 0;
    }

    boolean isConnected()
    {
        return isEngineAlive && state() == ClientFileDescriptor.STATE_ATTACHED;
    }

    /** Returns true if the engine has finished a graceful shutdown. */
    boolean isEngineClosed()
    {
        return readField(mapped -> engine.activityMs() == EngineFileDescriptor.ACTIVITY_CLOSED ? 1 : 0, 0) != 0;
    }

    /** Returns true if the engine is shutting down and may still deliver messages. */
    boolean isDraining()
    {
        return isEngineAlive && readField(mapped -> mapped.isDraining() ? 1 : 0, 0) != 0;
    }

    /** Returns true if the engine has crashed, has shut down, or has disconnected this client. */
    boolean isLost()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED || !isEngineAlive && !isRejected();
    }

    /** Returns true if a running engine disconnected this client. */
    boolean isEvicted()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED && reason() != ClientPort.CLOSED_BY_ENGINE &&
            reason() != ClientPort.CLOSED_WITH_BACKLOG;
    }

    /**
     * Returns true if the client has read all messages and loss reports from this connection. Unread membership events
     * do not count, because the client receives the full member list when it reconnects.
     */
    boolean isDrained()
    {
        return readField(mapped -> DeliveryWalker.hasOnlyMemberEvents(mapped.delivery()) ? 0 : 1, 0) == 0;
    }

    /** Detaches from the engine. Any thread may call this method, and repeated calls have no effect. */
    void close()
    {
        uses.close();
    }

    /**
     * Sends the detach command and unmaps the shared-memory files. The engine then publishes the messages left in the
     * client's file and deletes that file. If the command cannot be sent, this method deletes the file itself.
     */
    private void free()
    {
        try
        {
            final int state = file.state();
            lastReason = state == ClientFileDescriptor.STATE_CLOSED ? file.reason() : 0;
            final boolean isAttached =
                state == ClientFileDescriptor.STATE_ATTACHED || state == ClientFileDescriptor.STATE_NEW;
            if (!isAttached || !isEngineAlive || !link.command(CommandDescriptor.DETACH_TYPE_ID, null))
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
            engine.close();
            CloseHelper.closeAll(link.doorbell(), reader, view);
        }
    }
}
