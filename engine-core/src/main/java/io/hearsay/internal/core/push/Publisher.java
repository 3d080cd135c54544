package io.hearsay.internal.core.push;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.OrderReserve;
import io.hearsay.internal.core.pull.OriginLifecycle;
import io.hearsay.internal.core.reliability.CongestionWindow;
import io.hearsay.internal.core.reliability.Receipts;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.table.TableStore;
import io.hearsay.internal.core.table.TableWriter;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;

/**
 * Publishes what clients offer. Each message is appended to a stream, whose audience is everyone or one node, in runs
 * ({@link LocalBatch}) that wait in the log for their push.
 */
public final class Publisher
{
    /** Datagrams of parts that a short message may have to wait for. */
    private static final int MAX_QUEUED_DATAGRAMS = 8;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageLog log;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final RetransmitBuffer heldMessages;
    private final OriginLifecycle lifecycle;
    private final CongestionWindow pushLimit;
    private final LocalBatch run;
    private final TableWriter tableWriter;

    /** Client that the open run is from, if that is for one node. */
    private long runClient;

    /** Bytes to push until the last part of a long message is pushed. */
    private long lengthUntilLastPart;
    private long queuedPartsLength;
    private long unsentLength;

    public Publisher(
        final CycleClock clock,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final TableStore table,
        final OriginAuthenticator authenticator,
        final Settings settings,
        final EngineCounters counters,
        final RetransmitBuffer heldMessages,
        final OriginLifecycle lifecycle,
        final OrderReserve reserve,
        final CongestionWindow pushLimit)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.log = store.log();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.heldMessages = heldMessages;
        this.lifecycle = lifecycle;
        this.pushLimit = pushLimit;
        run = new LocalBatch(clock, store, sender, authenticator, reserve);
        tableWriter = new TableWriter(table, settings.get(EngineOption.MAX_CLOCK_SKEW));
    }

    /** Whether so many own messages are under way that no other is accepted now, not even a best-effort one. */
    public boolean isLimited()
    {
        return !pushLimit.admits(unsentLength + run.unpublishedLength());
    }

    /**
     * The stream of messages to one node. Null if there is no room for another.
     *
     * @param from this node's id, or a former one: a long message goes on under the id that it was begun with.
     */
    public Origin streamTo(final long from, final long to)
    {
        final Origin known = origins.findPointToPoint(from, to);
        if (known != null)
        {
            return known;
        }

        endRun();
        return lifecycle.findOrAddPointToPoint(from, to, Long.MAX_VALUE);
    }

    /** Tell a client that a message is to a node that is gone. Returns false if the log has no room for that now. */
    public boolean refuse(final long clientId, final long to)
    {
        endRun();
        return heldMessages.report(clientId, to, 1);
    }

    /**
     * Append a message to a stream: {@link LocalNode#origin()} to everyone, or {@link #streamTo} one node. Returns
     * false if there is no room now.
     */
    public boolean append(
        final Origin stream,
        final long clientId,
        final int topic,
        final boolean isBestEffort,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final boolean isHeld = !isBestEffort && heldMessages.isHeld(stream);
        final int flags = (isHeld || !stream.isPointToPoint() ? RecordDescriptor.LOCAL : 0) |
            (isHeld ? RecordDescriptor.UNACKED : 0) | (isBestEffort ? RecordDescriptor.BEST_EFFORT : 0);
        final int entryLength = BatchFlyweight.ENTRY_HEADER_LENGTH + length;
        final boolean isSame = runClient == clientId || !stream.isPointToPoint();
        if (!isSame || !run.canAdd(stream, topic, flags, entryLength))
        {
            publish();
            if (isHeld && !heldMessages.hasRoom(stream, RecordDescriptor.BODY_OFFSET + entryLength) ||
                !run.open(stream, topic, flags, entryLength))
            {
                return false;
            }
            runClient = clientId;
        }

        run.add(buffer, offset, length);
        return true;
    }

    /** Applies the last appended message, a table entry or a fragment of an entry, to the local table. */
    public TableWriter.Result storeEntry(final int length)
    {
        final int at = run.lastMessage(length) - BatchFlyweight.ENTRY_HEADER_LENGTH;
        return tableWriter.write(log.buffer(), at, lastNumber(), localNode.id(), clock.nowUs());
    }

    /** Returns true if the table entry that begins in the last appended message is a member entry. */
    public boolean isMemberEntry(final int length)
    {
        final int payload = run.lastMessage(length);
        final boolean isPart =
            BatchFlyweight.isFragment(log.buffer(), payload - BatchFlyweight.ENTRY_HEADER_LENGTH);
        return MemberEntry.isMemberEntry(log.buffer(), payload + (isPart ? FragmentFlyweight.HEADER_LENGTH : 0));
    }

    /** Withdraws the last appended message before it is published. */
    public void removeLast(final int length)
    {
        run.removeLast(length);
        lengthUntilLastPart = Math.min(lengthUntilLastPart, unsentLength + run.unpublishedLength());
    }

    public Receipts receipts()
    {
        return heldMessages.receipts();
    }

    /** Sequence of the message that was appended last. */
    public long lastSequence()
    {
        return run.stream().window.highest() + run.unpublishedCount();
    }

    /** Number of the last message to everyone, as {@link Receipts} count them. */
    public long lastNumber()
    {
        final int unpublished = run.stream() == localNode.origin() ? run.unpublishedCount() : 0;
        return heldMessages.receipts().numberOf(localNode.origin().window.highest() + unpublished);
    }

    /** Make the message that was appended last a part of a longer one. */
    public void markPart(final int length, final int distance, final int offsetInMessage, final int messageLength)
    {
        run.markPart(length, distance, offsetInMessage, messageLength);
        if (!run.stream().isPointToPoint() || run.stream().isOutbound()) // Messages to this node are never pushed.
        {
            queuedPartsLength += length;
            lengthUntilLastPart = unsentLength + run.unpublishedLength();
        }
    }

    /**
     * Whether a part of a long message has to wait until those before it are pushed. Short messages of others would
     * otherwise wait behind many parts.
     */
    public boolean isQueueLong()
    {
        queuedPartsLength = lengthUntilLastPart <= 0 ? 0 : queuedPartsLength;
        return queuedPartsLength >= (long)MAX_QUEUED_DATAGRAMS * sender.batchCapacity();
    }

    /** Add the appended messages to the log. Must precede everything that reads it. */
    public void publish()
    {
        final int count = run.unpublishedCount();
        if (count > 0)
        {
            final int length = run.unpublishedLength();
            final boolean isToAll = run.stream() == localNode.origin();
            final long heldBefore = log.unackedLength();
            run.publish();
            final int record = run.publishedOffset();
            heldMessages.onPublished(run.stream(), record, count, runClient, log.unackedLength() - heldBefore);
            unsentLength += RecordDescriptor.is(log.buffer(), record, RecordDescriptor.LOCAL) ? length : 0;
            counters.add(
                isToAll ? CounterDescriptor.MESSAGES_PUBLISHED : CounterDescriptor.MESSAGES_POINT_TO_POINT, count);
        }
    }

    /** Called before clients' messages are drained. Closes the open run if it can no longer grow. */
    public void beforeDrain()
    {
        run.closeIfPassed();
    }

    /** Publish what is appended. Other records may follow. */
    private void endRun()
    {
        publish();
        run.close();
    }

    /** Own messages were pushed, or need not be. */
    void onSent(final int entriesLength)
    {
        unsentLength -= entriesLength;
        lengthUntilLastPart -= entriesLength;
    }

    /** Whether all own messages were pushed, or need not be: nobody is there, and none is held for who may come. */
    public boolean isSent()
    {
        return unsentLength == 0 || peers.livePeerCount() == 0 && log.unackedLength() == 0;
    }

    /** Returns the number of bytes that origin authentication adds to each batch, or 0 if it is disabled. */
    public int authenticatorLength()
    {
        return run.authenticatorLength();
    }
}
