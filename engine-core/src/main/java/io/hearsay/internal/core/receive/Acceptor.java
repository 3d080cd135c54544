package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.pull.OrderReserve;
import io.hearsay.internal.core.pull.OriginLifecycle;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.table.EntryReceiver;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends received messages to the log and filters out duplicates. Duplicates are detected with a receive window, which
 * tracks the sequence numbers received from one publisher. A message batch without duplicates is copied to the log in
 * one piece. If a batch contains duplicates, only its new messages are copied. Rejected messages are counted by cause.
 */
public final class Acceptor
{
    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageStore store;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final OriginTable origins;
    private final EntryReceiver entryReceiver;
    private final OriginAuthenticator authenticator;
    private final EngineCounters counters;
    private final OrderReserve reserve;
    private final OriginLifecycle lifecycle;
    private final int receiveWindow;
    private final long gapStepNs;

    private Packet packet;
    private boolean hasRejected;
    private int recordFlags;
    private int acceptedCount;

    public Acceptor(
        final CycleClock clock,
        final LocalNode localNode,
        final MessageStore store,
        final EntryReceiver entryReceiver,
        final OriginAuthenticator authenticator,
        final Settings settings,
        final EngineCounters counters,
        final OriginLifecycle lifecycle,
        final OrderReserve reserve)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.store = store;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.origins = store.origins();
        this.entryReceiver = entryReceiver;
        this.authenticator = authenticator;
        this.counters = counters;
        this.lifecycle = lifecycle;
        this.reserve = reserve;
        receiveWindow = settings.getInt(EngineOption.RECEIVE_WINDOW);
        gapStepNs = Formulas.gapStepNs(settings.get(EngineOption.GAP_TIMEOUT));
    }

    /**
     * Appends the messages of a received packet to the log, skipping duplicates. Returns the number of messages
     * appended, or {@link AckFlyweight#BACK_PRESSURE} if this node rejected any message.
     */
    int accept(final Packet received)
    {
        packet = received;
        hasRejected = false;
        acceptedCount = 0;

        final boolean isPull = packet.type == PacketFlyweight.PULL_RESPONSE;
        int batch = packet.body;
        for (int i = 0; i < packet.batchCount; i++)
        {
            final boolean isFromOrigin = BatchFlyweight.origin(packet.buffer, batch) == packet.sender ||
                BatchFlyweight.isPointToPoint(packet.buffer, batch);
            recordFlags = (isPull ? RecordDescriptor.BY_PULL : 0) | (isFromOrigin ? RecordDescriptor.FROM_ORIGIN : 0);
            acceptBatch(batch, packet.batchEnd(i));
            batch = packet.batchEnd(i);
        }

        counters.add(CounterDescriptor.PAYLOAD_COPIES, packet.messageCount);
        counters.add(
            isPull ? CounterDescriptor.MESSAGES_BY_PULL : CounterDescriptor.MESSAGES_BY_PUSH, acceptedCount);
        if (packet.peer != null)
        {
            packet.peer.onMessages(packet.messageCount, acceptedCount);
        }
        return hasRejected ? AckFlyweight.BACK_PRESSURE : acceptedCount;
    }

    private void acceptBatch(final int batch, final int batchEnd)
    {
        final DirectBuffer buffer = packet.buffer;
        final long id = BatchFlyweight.origin(buffer, batch);
        final int count = BatchFlyweight.count(buffer, batch);
        final long first = BatchFlyweight.firstSequence(buffer, batch);
        final long last = first + count - 1;
        final boolean isPointToPoint = first > Origin.MAX_SEQUENCE;
        if (id == localNode.id() && !isPointToPoint)
        {
            counters.add(CounterDescriptor.REJECTED_LOCAL_ORIGIN, count);
            return;
        }

        if (isPointToPoint ? id != localNode.id() || last > Origin.MAX_POINT_TO_POINT_SEQUENCE :
            last > Origin.MAX_SEQUENCE)
        {
            // Reject the batch: either its sequence numbers are out of range, or it is addressed to a different node
            // ID, such as the ID that this node had before a restart.
            reject(CounterDescriptor.REJECTED_BEYOND_WINDOW, count);
            return;
        }

        if (authenticator != null && !isAuthentic(batch, batchEnd, isPointToPoint ? packet.sender : id, first, last))
        {
            return;
        }

        final Origin origin = isPointToPoint ?
            lifecycle.findOrAddPointToPoint(packet.sender, id, last) : lifecycle.findOrAdd(id, first, last);
        if (origin == null)
        {
            if (last <= origins.tombstone(
                isPointToPoint ? OriginTable.pointToPointId(packet.sender, localNode.id()) : id))
            {
                counters.add(CounterDescriptor.BELOW_BASE, count);
            }
            else
            {
                reject(CounterDescriptor.REJECTED_ORIGINS_FULL, count);
            }
            return;
        }

        final boolean isPushed = (recordFlags & RecordDescriptor.BY_PULL) == 0;
        if (first <= origin.window.base() && isPushed)
        {
            lifecycle.onPushedBelow(origin, first, (recordFlags & RecordDescriptor.FROM_ORIGIN) != 0);
        }
        if (authenticator != null && first <= origin.window.base())
        {
            lifecycle.onBatchAcrossBase(origin, first, last);
        }

        long sequence = first;
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        while (sequence <= last)
        {
            final long classified = sequence <= origin.window.base() ?
                -(Math.min(last, origin.window.base()) - sequence + 1) : origin.window.classify(sequence, last);
            final int sliceCount = (int)Math.abs(classified);
            final boolean isRest = sequence + sliceCount - 1 == last;
            final boolean isUpToEnd = isRest && (sequence == first || !BatchFlyweight.hasAuthenticator(buffer, batch));
            final int sliceEnd = isUpToEnd ? batchEnd : BatchFlyweight.skipEntries(buffer, entry, sliceCount);
            if (classified > 0)
            {
                if (append(origin, sequence, sliceCount, batch, entry, sliceEnd - entry))
                {
                    acceptedCount += sliceCount;
                }
            }
            else
            {
                counters.add(sequence <= origin.window.base() ?
                    CounterDescriptor.BELOW_BASE : CounterDescriptor.DUPLICATES_DROPPED, sliceCount);
                origin.onDuplicates(sliceCount);
            }
            sequence += sliceCount;
            entry = sliceEnd;
        }
    }

    /**
     * Verifies the MAC that proves which node published a batch of messages. Must be called before the batch changes
     * any state. A batch that contains only duplicates will be discarded, so it passes without the cost of
     * verification.
     */
    private boolean isAuthentic(final int batch, final int batchEnd, final long id, final long first, final long last)
    {
        final Origin origin = first > Origin.MAX_SEQUENCE ?
            origins.findPointToPoint(id, localNode.id()) : origins.find(id);
        if (origin != null && first > origin.window.base() && origin.window.nextMissing(first) > last)
        {
            return true;
        }

        final DirectBuffer buffer = packet.buffer;
        final int count = BatchFlyweight.count(buffer, batch);
        final int length = BatchFlyweight.skipEntries(buffer, batch + BatchFlyweight.HEADER_LENGTH, count) - batch +
            BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH;
        final int result = !BatchFlyweight.hasAuthenticator(buffer, batch) ? OriginAuthenticator.INVALID :
            authenticator.verify(id, buffer, batch, length, batchEnd - batch - length);
        if (result == OriginAuthenticator.VALID)
        {
            return true;
        }

        reject(CounterDescriptor.REJECTED_ORIGIN_MAC, count);
        packet.isForged |= result == OriginAuthenticator.INVALID;
        if (origin != null && result == OriginAuthenticator.TOO_OLD)
        {
            lifecycle.onTooOld(origin, first, last, packet.sender == id);
        }
        return false;
    }

    private boolean append(
        final Origin origin,
        final long first,
        final int count,
        final int batch,
        final int entries,
        final int entriesLength)
    {
        final long last = first + count - 1;
        if (origin.window.isBeyondWindow(last, receiveWindow))
        {
            // The messages are too far ahead to fit into the receive window. Mark all unreceived messages within the
            // window as missing. They will then be fetched or declared lost, which lets the window advance.
            origin.window.missingUpTo(origin.window.start() + receiveWindow, clock.nowNs(), gapStepNs);
            return reject(CounterDescriptor.REJECTED_BEYOND_WINDOW, count);
        }
        if (!origin.window.canAccept(first, last))
        {
            return reject(CounterDescriptor.REJECTED_HOLES_FULL, count);
        }

        final int length = RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH + entriesLength;
        final boolean isNext = first == origin.window.contiguous() + 1;
        final int spare = isNext ? reserve.reserveForNext(origin) :
            reserve.reserveForOutOfOrder(origin, first, count, entriesLength);
        final boolean mustWait = !isNext && (spare == OrderReserve.UNREACHABLE || reserve.isInOrderOnly(origin));
        final int offset = mustWait ? MessageLog.FULL : store.claim(length, count, spare);
        if (offset == MessageLog.FULL)
        {
            reserve.onRejected(origin, first, last);
            lifecycle.onRejected(origin, first, last);
            return reject(CounterDescriptor.REJECTED_LOG_FULL, count);
        }

        final UnsafeBuffer logBuffer = log.buffer();
        final int body = offset + RecordDescriptor.BODY_OFFSET;
        BatchFlyweight.copyHeader(logBuffer, body, packet.buffer, batch, origin.publisher(), first, count);
        logBuffer.putBytes(body + BatchFlyweight.HEADER_LENGTH, packet.buffer, entries, entriesLength);
        if (count < BatchFlyweight.count(packet.buffer, batch))
        {
            BatchFlyweight.hasAuthenticator(logBuffer, body, false);
        }
        log.append(offset, length, RecordDescriptor.BATCH, recordFlags, origin.index(), packet.address);
        logBuffer.putLong(offset + RecordDescriptor.SENT_AT_OFFSET, packet.sentAtUs);
        retainedIndex.put(origin.index(), first, count, offset);
        origin.window.jump(first, last, receiveWindow);
        origin.accept(first, last, clock.nowNs());
        origin.retained(first, count);
        origin.sync.markChanged();
        if (BatchFlyweight.topic(logBuffer, body) == BatchFlyweight.TABLE_TOPIC)
        {
            entryReceiver.onMessages(
                origin.id(), first, count, logBuffer, body + BatchFlyweight.HEADER_LENGTH, origin.isPointToPoint(),
                clock.nowUs());
        }
        return true;
    }

    private boolean reject(final CounterDescriptor cause, final int count)
    {
        counters.add(cause, count);
        hasRejected = true;
        return false;
    }
}
