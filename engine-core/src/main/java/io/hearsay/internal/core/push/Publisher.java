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
 * Accepts messages from local clients and appends each message to this node's broadcast stream or to a point-to-point
 * stream. The messages are grouped into batches ({@link LocalBatch}), which wait in the log until they are pushed to
 * peers.
 */
public final class Publisher
{
    /**
     * The maximum amount of fragment data in the send queue, measured in datagrams. The limit keeps a large fragmented
     * message from causing a long delay for the short messages queued after it.
     */
    private static final int MAX_QUEUED_DATAGRAMS = 8;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageLog log;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final RetransmitBuffer retransmitBuffer;
    private final OriginLifecycle lifecycle;
    private final CongestionWindow congestionWindow;
    private final LocalBatch batch;
    private final TableWriter tableWriter;

    /**
     * The ID of the client that published into the message batch currently being filled. A point-to-point batch
     * contains messages from only one client.
     */
    private long batchClientId;

    /**
     * The number of bytes from the front of the send queue to the end of the most recently queued message fragment. The
     * value is zero or negative if no fragment is queued.
     */
    private long lengthUntilLastFragment;
    private long queuedFragmentsLength;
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
        final RetransmitBuffer retransmitBuffer,
        final OriginLifecycle lifecycle,
        final OrderReserve reserve,
        final CongestionWindow congestionWindow)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.log = store.log();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.retransmitBuffer = retransmitBuffer;
        this.lifecycle = lifecycle;
        this.congestionWindow = congestionWindow;
        batch = new LocalBatch(clock, store, sender, authenticator, reserve);
        tableWriter = new TableWriter(table, settings.get(EngineOption.MAX_CLOCK_SKEW));
    }

    /** Returns true if the congestion window is full. A full window blocks both reliable and best-effort messages. */
    public boolean isCongested()
    {
        return !congestionWindow.admits(unsentLength + batch.unpublishedLength());
    }

    /**
     * Returns the point-to-point stream to a node, creating the stream if necessary. Returns null if no more streams
     * can be tracked.
     *
     * @param from this node's ID. If the ID changed in the middle of a fragmented message, pass the old ID for the
     *     remaining fragments.
     */
    public Origin streamTo(final long from, final long to)
    {
        final Origin known = origins.findPointToPoint(from, to);
        if (known != null)
        {
            return known;
        }

        closeBatch();
        return lifecycle.findOrAddPointToPoint(from, to, Long.MAX_VALUE);
    }

    /**
     * Notifies a client that its message is undeliverable because the destination is unknown or has left. Returns false
     * if the log is full.
     */
    public boolean reportUndeliverable(final long clientId, final long to)
    {
        closeBatch();
        return retransmitBuffer.reportUndeliverable(clientId, to, 1);
    }

    /**
     * Appends a message to the broadcast stream ({@link LocalNode#origin()}) or a point-to-point stream
     * ({@link #streamTo}). Returns false if the log or the retransmit buffer is full.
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
        final boolean needsAck = !isBestEffort && retransmitBuffer.needsAck(stream);
        final int flags = (needsAck || !stream.isPointToPoint() ? RecordDescriptor.LOCAL : 0) |
            (needsAck ? RecordDescriptor.UNACKED : 0) | (isBestEffort ? RecordDescriptor.BEST_EFFORT : 0);
        final int entryLength = BatchFlyweight.ENTRY_HEADER_LENGTH + length;
        final boolean isSame = batchClientId == clientId || !stream.isPointToPoint();
        if (!isSame || !batch.canAdd(stream, topic, flags, entryLength))
        {
            publish();
            if (needsAck && !retransmitBuffer.hasCapacity(stream, RecordDescriptor.BODY_OFFSET + entryLength) ||
                !batch.open(stream, topic, flags, entryLength))
            {
                return false;
            }
            batchClientId = clientId;
        }

        batch.add(buffer, offset, length);
        return true;
    }

    /**
     * Applies the most recently appended message to this node's copy of the replicated table. The message must contain
     * a table entry or a fragment of a table entry.
     */
    public TableWriter.Result storeEntry(final int length)
    {
        final int at = batch.lastMessage(length) - BatchFlyweight.ENTRY_HEADER_LENGTH;
        return tableWriter.write(log.buffer(), at, lastNumber(), localNode.id(), clock.nowUs());
    }

    /**
     * Returns true if the most recently appended message contains a member entry or the first fragment of one. A member
     * entry is the table entry that describes a cluster member.
     */
    public boolean isMemberEntry(final int length)
    {
        final int payload = batch.lastMessage(length);
        final boolean isFragment =
            BatchFlyweight.isFragment(log.buffer(), payload - BatchFlyweight.ENTRY_HEADER_LENGTH);
        return MemberEntry.isMemberEntry(log.buffer(), payload + (isFragment ? FragmentFlyweight.HEADER_LENGTH : 0));
    }

    /**
     * Removes the most recently appended message from the current batch. The message must not have been published yet.
     */
    public void removeLast(final int length)
    {
        batch.removeLast(length);
        lengthUntilLastFragment = Math.min(lengthUntilLastFragment, unsentLength + batch.unpublishedLength());
    }

    public Receipts receipts()
    {
        return retransmitBuffer.receipts();
    }

    /** Returns the sequence number of the most recently appended message. */
    public long lastSequence()
    {
        return batch.stream().window.highest() + batch.unpublishedCount();
    }

    /**
     * Returns the receipt number of this node's most recent broadcast. Receipt numbers identify messages in delivery
     * confirmations; see {@link Receipts#numberOf}.
     */
    public long lastNumber()
    {
        final int unpublished = batch.stream() == localNode.origin() ? batch.unpublishedCount() : 0;
        return retransmitBuffer.receipts().numberOf(localNode.origin().window.highest() + unpublished);
    }

    /** Marks the most recently appended message as a fragment of a larger message. */
    public void markFragment(final int length, final int distance, final int offsetInMessage, final int messageLength)
    {
        batch.markFragment(length, distance, offsetInMessage, messageLength);
        // Count only fragments that will be sent. A message that this node addresses to itself is never sent.
        if (!batch.stream().isPointToPoint() || batch.stream().isOutbound())
        {
            queuedFragmentsLength += length;
            lengthUntilLastFragment = unsentLength + batch.unpublishedLength();
        }
    }

    /**
     * Returns true if so many fragments are waiting to be sent that no further fragment may be queued. Limiting the
     * queue keeps one client's large message from holding up the short messages of other clients.
     */
    public boolean isQueueLong()
    {
        queuedFragmentsLength = lengthUntilLastFragment <= 0 ? 0 : queuedFragmentsLength;
        return queuedFragmentsLength >= (long)MAX_QUEUED_DATAGRAMS * sender.batchCapacity();
    }

    /** Commits the appended messages to the log. Must be called before any other component reads the log. */
    public void publish()
    {
        final int count = batch.unpublishedCount();
        if (count > 0)
        {
            final int length = batch.unpublishedLength();
            final boolean isToAll = batch.stream() == localNode.origin();
            final long unackedBefore = log.unackedLength();
            batch.publish();
            final int record = batch.publishedOffset();
            retransmitBuffer.onPublished(
                batch.stream(), record, count, batchClientId, log.unackedLength() - unackedBefore);
            unsentLength += RecordDescriptor.is(log.buffer(), record, RecordDescriptor.LOCAL) ? length : 0;
            counters.add(
                isToAll ? CounterDescriptor.MESSAGES_PUBLISHED : CounterDescriptor.MESSAGES_POINT_TO_POINT, count);
        }
    }

    /**
     * Closes the current message batch if no more messages can be added to it. Call this method before reading new
     * messages from the clients.
     */
    public void beforeDrain()
    {
        batch.closeIfPassed();
    }

    /**
     * Publishes and closes the message batch that is currently being filled, so that other records can be appended to
     * the log.
     */
    private void closeBatch()
    {
        publish();
        batch.close();
    }

    /** Reduces the count of unsent bytes after locally published messages were pushed to peers or skipped. */
    void onSent(final int entriesLength)
    {
        unsentLength -= entriesLength;
        lengthUntilLastFragment -= entriesLength;
    }

    /**
     * Returns true if all locally published messages have been sent to peers. Also returns true if no peer is live and
     * no message is awaiting an ACK.
     */
    public boolean isSent()
    {
        return unsentLength == 0 || peers.livePeerCount() == 0 && log.unackedLength() == 0;
    }

    /**
     * Returns the number of bytes added to each message batch to authenticate its publisher, or 0 if publishers are not
     * authenticated.
     */
    public int authenticatorLength()
    {
        return batch.authenticatorLength();
    }
}
