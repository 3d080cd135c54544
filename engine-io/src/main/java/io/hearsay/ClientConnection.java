package io.hearsay;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.FileFailure;
import io.hearsay.internal.shm.HeartbeatMonitor;
import io.hearsay.internal.shm.TableFile;
import io.hearsay.internal.status.EngineStatus;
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
    static final long MIN_ENGINE_SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_BEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_BEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int BEATS_PER_TIMEOUT = 10;
    private static final ControlledMessageHandler NO_MESSAGES =
        (payload, offset, length, header) -> ControlledMessageHandler.Action.CONTINUE;

    private final Path directory;
    private final Host host;
    private final ClientFile file;
    private final EngineFile engine;
    final EngineLink link;
    final PendingWrites pendingWrites;
    private final ManyToOneRingBuffer publication;
    private final DeliveryWalker deliveryWalker;
    private final ReassemblyBudget reassemblyBudget = new ReassemblyBudget();
    /** Null if the client does not read the journal. */
    private final JournalReplay replay;
    private final HeartbeatMonitor engineLife;
    private final boolean reattaches;
    final long beatIntervalNs;
    private final UseCount uses = new UseCount(this::free);
    private DeliveryWalker walker;
    private volatile boolean isEngineAlive = true;
    private volatile int lastReason;
    private volatile long nodeId;
    /** Positions of offers go on from those of the previous connection. */
    private long firstPosition;
    private long confirmedBefore;
    private int engineGeneration;
    /** Created on first use. Guarded by this. */
    private EngineStatus status;
    /** Opened on first use. Guarded by this. */
    private TableFile table;

    ClientConnection(
        final Connector connector, final ClientFile file, final EngineFile engine, final JournalReplay replay)
    {
        final ClientContext context = connector.context;
        directory = connector.directory;
        host = connector.host;
        this.replay = replay;
        this.file = file;
        this.engine = engine;
        link = new EngineLink(host, engine, file.id());
        publication = file.publication();
        pendingWrites = new PendingWrites(publication);
        final MessageAssembler assembler = replay != null ? replay.walker.assembler :
            DeliveryWalker.newAssembler(context.gapHandler, reassemblyBudget::tryReserve, host);
        final MemberDirectory members = new MemberDirectory(connector.memberHandler, this::members);
        deliveryWalker = new DeliveryWalker(
            file.delivery(), context.gapHandler, connector.requests, assembler, members);
        walker = replay == null ? deliveryWalker : replay.walker;
        walker.header.members = members;
        reattaches = context.reattaches;
        nodeId = engine.nodeId();
        final long timeoutNs = engine.info().livenessTimeoutNs();
        beatIntervalNs =
            Math.min(MAX_BEAT_INTERVAL_NS, Math.max(MIN_BEAT_INTERVAL_NS, timeoutNs / BEATS_PER_TIMEOUT));
        engineLife =
            new HeartbeatMonitor(Math.max(MIN_ENGINE_SILENCE_NS, timeoutNs), engine.activityMs(), host.nanoTime());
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
        if (length > GossipClient.MAX_CLAIM_LENGTH)
        {
            return GossipClient.TOO_LONG;
        }
        if (!isServed())
        {
            return refusal();
        }

        final int index = publication.tryClaim(
            PublicationDescriptor.MESSAGE_TYPE_ID,
            PublicationDescriptor.payloadOffset(flags) + length);
        if (index < 0)
        {
            return noRoom(flags);
        }

        publication.buffer().putInt(index + PublicationDescriptor.TOPIC_OFFSET, topic);
        publication.buffer().putInt(index + PublicationDescriptor.FLAGS_OFFSET, flags);
        return index;
    }

    private boolean isServed()
    {
        return file.state() == ClientFileDescriptor.STATE_ATTACHED && isEngineAlive;
    }

    /**
     * Publish a message that is too long for a claim. Returns the position behind it, or a negative code of
     * {@link GossipClient}.
     */
    long offerParts(
        final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        if (length > maxMessageLength())
        {
            return GossipClient.TOO_LONG;
        }
        if (!isServed())
        {
            return refusal();
        }

        return onWritten(Fragmenter.write(publication, topic, flags, buffer, offset, length), flags);
    }

    private long onWritten(final long end, final int flags)
    {
        if (end == Fragmenter.NO_ROOM)
        {
            return noRoom(flags);
        }

        return file.state() == ClientFileDescriptor.STATE_ATTACHED ? firstPosition + end : refusal();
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
        final long to,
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
        if (!isServed())
        {
            return refusal();
        }

        final int wholeLength = headerLength + length;
        if (wholeLength > GossipClient.MAX_CLAIM_LENGTH)
        {
            final long end = Fragmenter.writeTo(publication, to, topic, header, buffer, offset, length);
            return onWritten(end, PublicationDescriptor.POINT_TO_POINT);
        }

        final long index = claim(wholeLength, topic, PublicationDescriptor.POINT_TO_POINT);
        if (index < 0)
        {
            return index;
        }

        final int at = (int)index + PublicationDescriptor.payloadOffset(PublicationDescriptor.POINT_TO_POINT);
        publication.buffer().putLong(at - PublicationDescriptor.TO_LENGTH, to);
        publication.buffer().putBytes(at, header, 0, headerLength);
        publication.buffer().putBytes(at + headerLength, buffer, offset, length);
        final long position = positionBehind((int)index, PublicationDescriptor.TO_LENGTH + wholeLength);
        return release((int)index, true) ? position : refusal();
    }

    private long refusal()
    {
        return isRefused() || closeReason() != 0 ? GossipClient.CLOSED : GossipClient.NOT_CONNECTED;
    }

    private long noRoom(final int flags)
    {
        if ((flags & GossipClient.BEST_EFFORT) != 0)
        {
            file.countDropped();
            return GossipClient.DROPPED;
        }

        return GossipClient.BACK_PRESSURED;
    }

    /**
     * Position behind a claimed message. Until its commit the engine cannot pass it, so the end of the ring is at most
     * one lap ahead.
     */
    long positionBehind(final int index, final int length)
    {
        final long tail = publication.producerPosition();
        final int end =
            BitUtil.align(index + PublicationDescriptor.PAYLOAD_OFFSET + length, RecordDescriptor.ALIGNMENT);
        return firstPosition + tail - (tail - end & publication.capacity() - 1);
    }

    /** Continue the positions of a connection to an engine that is gone, and with it perhaps some messages. */
    void follow(final ClientConnection previous)
    {
        engineGeneration = previous.engineGeneration + (nodeId == previous.nodeId ? 0 : 1);
        confirmedBefore = previous.confirmedPosition();
        firstPosition = previous.firstPosition +
            previous.ask(shown -> shown.publication().producerPosition() + shown.publication().capacity(), 0);
    }

    /** Returns a number that is equal for all connections of a client to the same engine. */
    int engineGeneration()
    {
        return engineGeneration;
    }

    /** Position up to which every live node has the client's messages; 0 if the connection is closed. */
    long confirmedPosition()
    {
        final long confirmed = ask(ClientFile::confirmed, 0);
        return confirmed == 0 ? confirmedBefore : firstPosition + confirmed;
    }

    /** Position up to which a live node may lack messages: at least all that went to previous engines. */
    long unconfirmedPosition()
    {
        return firstPosition + ask(ClientFile::givenUp, 0);
    }

    /** Write a message to its claim and publish it. Returns the position behind it, or a negative code. */
    long putAndCommit(final int index, final DirectBuffer buffer, final int offset, final int length)
    {
        publication.buffer().putBytes(index + PublicationDescriptor.PAYLOAD_OFFSET, buffer, offset, length);
        final long position = positionBehind(index, length);
        return release(index, true) ? position : refusal();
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

    private DeliveryWalker nextWalker()
    {
        if (replay != null && replay.isFollowing)
        {
            deliveryWalker.poll(NO_MESSAGES, 1); // gaps
        }
        if (replay != null && walker == replay.walker && !replay.read(file))
        {
            walker = deliveryWalker;
        }

        return walker;
    }

    /** Position in the journal, or -1 if the client does not read it. Polling thread only. */
    long replayedPosition()
    {
        return replay == null ? -1 : replay.position();
    }

    /** Whether messages come from the journal and not from the engine. Polling thread only. */
    boolean isReplaying()
    {
        return walker != deliveryWalker;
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
            return nextWalker().poll(handler, limit);
        }
        finally
        {
            exit();
        }
    }

    /** Whether the last poll ended because the handler refused a message. Polling thread only. */
    boolean isRefusedByHandler()
    {
        return walker.isRefused();
    }

    /** Position up to which the delivery ring was read, messages and gaps; -1 if the connection is closed. */
    long deliveryPosition()
    {
        return ask(shown -> shown.delivery().consumerPosition(), -1);
    }

    private long ask(final ToLongFunction<ClientFile> question, final long ifClosed)
    {
        if (!enter())
        {
            return ifClosed;
        }

        try
        {
            return question.applyAsLong(file);
        }
        finally
        {
            exit();
        }
    }

    /** Send a heartbeat to the engine and check the engine's. Keeping thread only. */
    void beat(final long nowNs)
    {
        if (!enter())
        {
            return;
        }

        try
        {
            file.heartbeatMs(host.time());
            if (replay != null)
            {
                replay.onBeat();
            }
            if (reattaches && isCorrupt() && isServed())
            {
                link.tryCommand(CommandDescriptor.DETACH_TYPE_ID);
            }
            nodeId = engine.nodeId();
            final long activityMs = engine.activityMs();
            isEngineAlive =
                engineLife.isAlive(activityMs, nowNs) && activityMs != EngineFileDescriptor.ACTIVITY_CLOSED;
        }
        finally
        {
            exit();
        }
    }

    /** State that the engine set, see {@link ClientFileDescriptor}; closed also if this connection is. */
    int state()
    {
        return (int)ask(ClientFile::state, ClientFileDescriptor.STATE_CLOSED);
    }

    int reason()
    {
        ask(shown -> lastReason = shown.reason(), 0);
        return lastReason;
    }

    boolean isRefused()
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

    /** Another reader of the engine's table. Only while this is entered. */
    synchronized TableReader newTableReader()
    {
        try
        {
            if (table == null)
            {
                table = TableFile.ofEngine(directory);
            }
            return new TableReader(table.memory(), table.tableLength());
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException(
                "cannot read the table of the engine in " + directory + ": " + FileFailure.describe(ex), ex);
        }
    }

    /** Returns an engine counter, or 0 if the engine is not connected. */
    synchronized long counter(final CounterDescriptor descriptor)
    {
        return look(EngineStatus::get, descriptor, 0L);
    }

    /** The member with a node id, or {@link MemberDirectory#ALL}; none if the engine is not connected. */
    synchronized List<Member> members(final long nodeId)
    {
        return look((shown, id) -> Member.listOf(shown.members(newTableReader(), id)), nodeId, List.of());
    }

    private <A, T> T look(final BiFunction<EngineStatus, A, T> question, final A argument, final T otherwise)
    {
        if (!isConnected() || !enter())
        {
            return otherwise;
        }

        try
        {
            status = status == null ? EngineStatus.of(engine) : status;
            return question.apply(status, argument);
        }
        finally
        {
            exit();
        }
    }

    /** Returns true if the engine has died, closed, or evicted this client. */
    boolean isLost()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED || !isEngineAlive && !isRefused();
    }

    /** Returns true if a running engine disconnected this client. */
    boolean isEvicted()
    {
        return state() == ClientFileDescriptor.STATE_CLOSED && reason() != ClientPort.CLOSED_BY_ENGINE;
    }

    boolean isCorrupt()
    {
        return deliveryWalker.isCorrupt();
    }

    /** Returns true if no message or gap is unread. The next engine reports the membership again. */
    boolean isDrained()
    {
        return ask(shown -> DeliveryWalker.hasOnlyMemberEvents(shown.delivery()) ? 0 : 1, 0) == 0;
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
            final boolean isServed =
                state == ClientFileDescriptor.STATE_ATTACHED || state == ClientFileDescriptor.STATE_NEW;
            if (!isServed || !isEngineAlive || !link.command(CommandDescriptor.DETACH_TYPE_ID, null))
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
            CloseHelper.closeAll(reassemblyBudget, replay, table);
        }
    }
}
