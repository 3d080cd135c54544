package io.hearsay;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.HeartbeatMonitor;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;

/**
 * A client's connection to one life of an engine, over the client's and the engine's mapped files. Any thread may
 * offer, one polls, one sends heartbeats, any may close it. The files are unmapped when the last call has left.
 */
final class ClientConnection
{
    /** Shortest silence after which an engine counts as dead: several heartbeats. */
    static final long MIN_ENGINE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    static final int MAX_CLAIM_LENGTH = BatchFlyweight.MAX_PAYLOAD_LENGTH;

    private static final long MIN_HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int HEARTBEATS_PER_TIMEOUT = 10;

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
    private final UseCount uses = new UseCount(this::free);
    private volatile boolean isEngineAlive = true;
    private volatile int lastReason;
    private volatile long nodeId;
    /** Positions of offers go on from those of the previous connection. */
    private long firstPosition;
    private long confirmedBefore;
    private int engineGeneration;

    ClientConnection(
        final Connector connector, final ClientFile file, final EngineFile engine, final JournalReplay replay)
    {
        host = connector.host;
        this.file = file;
        this.engine = engine;
        link = new EngineLink(host, engine, file.id());
        publication = file.publication();
        pendingWrites = new PendingWrites(publication);
        view = new EngineView(connector.directory, engine, uses, this::isConnected);
        reader = new MessageReader(connector, file, view, replay);
        reattaches = connector.context.reattaches;
        nodeId = engine.nodeId();
        final long timeoutNs = engine.info().livenessTimeoutNs();
        heartbeatIntervalNs =
            Math.min(
                MAX_HEARTBEAT_INTERVAL_NS, Math.max(MIN_HEARTBEAT_INTERVAL_NS, timeoutNs / HEARTBEATS_PER_TIMEOUT));
        engineHeartbeat =
            new HeartbeatMonitor(Math.max(MIN_ENGINE_TIMEOUT_NS, timeoutNs), engine.activityMs(), host.nanoTime());
    }

    long id()
    {
        return file.id();
    }

    long nodeId()
    {
        return nodeId;
    }

    /** Begin to use the memory, until {@link #exit()}. False if it is closed; then do not call exit. */
    boolean enter()
    {
        return uses.enter();
    }

    void exit()
    {
        uses.exit();
    }

    /** Claim room for a message. Returns the record's index in the ring, or a code of {@link GossipClient}. */
    long claim(final int length, final int topic, final int flags)
    {
        if (length > MAX_CLAIM_LENGTH)
        {
            return ResultCodes.TOO_LONG;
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

    private boolean isAttached()
    {
        return file.state() == ClientFileDescriptor.STATE_ATTACHED && isEngineAlive;
    }

    /**
     * Publish a message that is too long for a claim. Returns the position behind it, or a negative code of
     * {@link GossipClient}.
     */
    long offerFragmented(
        final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        if (length > maxMessageLength())
        {
            return ResultCodes.TOO_LONG;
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

        return file.state() == ClientFileDescriptor.STATE_ATTACHED ? firstPosition + end : disconnectedResult();
    }

    int maxMessageLength()
    {
        return Fragmenter.maxMessageLength(publication);
    }

    /**
     * Write a message to one node, with a header before its payload, and publish it. Returns the position behind it, or
     * a negative code of {@link GossipClient}.
     *
     * @param header of a request or an answer; may be empty.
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
            return ResultCodes.TOO_LONG;
        }
        if (!isAttached())
        {
            return disconnectedResult();
        }

        final int totalLength = headerLength + length;
        if (totalLength > MAX_CLAIM_LENGTH)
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

    private long disconnectedResult()
    {
        return isRejected() || closeReason() != 0 ? ResultCodes.CLOSED : ResultCodes.NOT_CONNECTED;
    }

    private long onRingFull(final int flags)
    {
        if ((flags & PublicationDescriptor.BEST_EFFORT) != 0)
        {
            file.countDropped();
            return ResultCodes.DROPPED;
        }

        return ResultCodes.BACK_PRESSURED;
    }

    /**
     * Position behind a claimed message. Until its commit the engine cannot pass it, so the end of the ring is at most
     * one lap ahead.
     */
    long positionAfter(final int index, final int length)
    {
        final long tail = publication.producerPosition();
        final int end =
            BitUtil.align(index + PublicationDescriptor.PAYLOAD_OFFSET + length, RecordDescriptor.ALIGNMENT);
        return firstPosition + tail - (tail - end & publication.capacity() - 1);
    }

    /** Continue the positions of a connection to an engine that is gone, and with it perhaps some messages. */
    void continueFrom(final ClientConnection previous)
    {
        engineGeneration = previous.engineGeneration + (nodeId == previous.nodeId ? 0 : 1);
        confirmedBefore = previous.confirmedPosition();
        firstPosition = previous.firstPosition +
            previous.readField(mapped -> mapped.publication().producerPosition() + mapped.publication().capacity(), 0);
    }

    /** Returns a number that is equal for all connections of a client to the same engine. */
    int engineGeneration()
    {
        return engineGeneration;
    }

    /** Position up to which every live node has the client's messages; 0 if the connection is closed. */
    long confirmedPosition()
    {
        final long confirmed = readField(ClientFile::confirmed, 0);
        return confirmed == 0 ? confirmedBefore : firstPosition + confirmed;
    }

    /** Position up to which a live node may lack messages: at least all that went to previous engines. */
    long unconfirmedPosition()
    {
        return firstPosition + readField(ClientFile::givenUp, 0);
    }

    /** Write a message to its claim and publish it. Returns the position behind it, or a negative code. */
    long putAndCommit(final int index, final DirectBuffer buffer, final int offset, final int length)
    {
        publication.buffer().putBytes(index + PublicationDescriptor.PAYLOAD_OFFSET, buffer, offset, length);
        final long position = positionAfter(index, length);
        return release(index, true) ? position : disconnectedResult();
    }

    /**
     * Commit or abort a claim. False if the engine closed this client in the meantime, or took it for dead and skipped
     * the claim; in rare cases the message is published all the same.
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
            return file.state() == ClientFileDescriptor.STATE_ATTACHED;
        }
        catch (final IllegalStateException ignore)
        {
            // The engine skipped the claim and counted it as abandoned.
            return false;
        }
    }

    void wrap(final MessageClaim claim, final int index, final int length)
    {
        claim.wrap(this, publication.buffer(), index, PublicationDescriptor.PAYLOAD_OFFSET, length);
    }

    /** Publish a claimed message and exit. */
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

    /** Read messages until the handler stops. Polling thread only. */
    int poll(final ControlledMessageHandler handler, final int limit)
    {
        if (!enter())
        {
            return 0;
        }

        try
        {
            return reader.poll(handler, limit);
        }
        finally
        {
            exit();
        }
    }

    /** Position up to which the delivery ring was read, messages and gaps; -1 if the connection is closed. */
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

    /** Send a heartbeat to the engine and check the engine's. Keeping thread only. */
    void heartbeat(final long nowNs)
    {
        if (!enter())
        {
            return;
        }

        try
        {
            file.heartbeatMs(host.time());
            reader.onHeartbeat();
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

    /** State that the engine set, see {@link ClientFileDescriptor}; closed also if this connection is. */
    int state()
    {
        return (int)readField(ClientFile::state, ClientFileDescriptor.STATE_CLOSED);
    }

    int reason()
    {
        readField(mapped -> lastReason = mapped.reason(), 0);
        return lastReason;
    }

    boolean isRejected()
    {
        return state() == ClientFileDescriptor.STATE_REFUSED;
    }

    /** Why the engine closed this client; 0 if it did not, or if the client reattaches. */
    int closeReason()
    {
        final boolean isClosedByEngine = uses.isClosed() || state() == ClientFileDescriptor.STATE_CLOSED;
        return isClosedByEngine && !reattaches ? reason() : 0;
    }

    boolean isConnected()
    {
        return isEngineAlive && state() == ClientFileDescriptor.STATE_ATTACHED;
    }

    /** Returns true if the engine has died, closed, or evicted this client. */
    boolean isLost()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED || !isEngineAlive && !isRejected();
    }

    /** Returns true if a running engine disconnected this client. */
    boolean isEvicted()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED && reason() != ClientPort.CLOSED_BY_ENGINE;
    }

    /** Returns true if no message or gap is unread. The next engine reports the membership again. */
    boolean isDrained()
    {
        return readField(mapped -> DeliveryWalker.hasOnlyMemberEvents(mapped.delivery()) ? 0 : 1, 0) == 0;
    }

    /** Detach from the engine. Idempotent, any thread. */
    void close()
    {
        uses.close();
    }

    /** Announce the detach and unmap. The engine deletes the file after its last message; without one, it goes here. */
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
            // The next engine in this directory deletes the file.
        }
        finally
        {
            file.close();
            engine.close();
            CloseHelper.closeAll(reader, view);
        }
    }
}
