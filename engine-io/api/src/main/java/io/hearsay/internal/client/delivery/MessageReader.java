package io.hearsay.internal.client.delivery;

import java.util.List;
import java.util.function.LongFunction;

import io.hearsay.Member;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.MessageHandler;
import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.shm.ClientFile;
import org.agrona.CloseHelper;

/**
 * Reads the incoming messages of one client connection from the ring buffer that the engine fills. A client with
 * journal history reads its broadcasts from the journal instead.
 * <p>
 * Only the client's polling thread may read. That thread must keep the connection's shared memory mapped while it
 * reads.
 */
public final class MessageReader implements AutoCloseable
{
    private final DeliveryContext context;
    private final LongFunction<List<Member>> engineMembers;
    private final ClientFile file;
    private final DeliveryWalker deliveryWalker;
    /** The reader that replays messages from the journal, or null if the client does not read the journal. */
    private final JournalReplay replay;
    private long rejoinPosition;

    public MessageReader(
        final DeliveryContext context,
        final ClientFile file,
        final LongFunction<List<Member>> engineMembers,
        final JournalReplay replay)
    {
        this.context = context;
        this.engineMembers = engineMembers;
        this.file = file;
        this.replay = replay;
        final MessageAssembler assembler =
            DeliveryWalker.newAssembler(context.gapHandler(), new ReassemblyBudget(), context.host());
        final MemberMap members = context.members();
        final DeliveryWalker.MemberRecordHandler memberRecords = (buffer, offset, length) ->
            // The responses of a departed member precede this record, so its remaining requests could only time out.
            members.onRecord(buffer, offset, length, engineMembers, context.pointToPoint()::onUndeliverable);
        deliveryWalker =
            new DeliveryWalker(file.delivery(), context.gapHandler(), context.pointToPoint(), assembler, memberRecords);
        deliveryWalker.mark = context.mark();
        deliveryWalker.readSequences = context.readSequences();
        deliveryWalker.header.senders = nodeId -> members.sender(nodeId, engineMembers);
    }

    /** Adapts a handler that never stops a poll. */
    public static ControlledMessageHandler acceptAll(final MessageHandler handler)
    {
        return (buffer, offset, length, header) ->
        {
            handler.onMessage(buffer, offset, length, header);
            return ControlledMessageHandler.Action.CONTINUE;
        };
    }

    public int poll(final ControlledMessageHandler handler, final int limit)
    {
        if (context.members().isRejoinOver(context.host()) &&
            file.delivery().consumerPosition() >= rejoinPosition())
        {
            context.members().finishRejoin(engineMembers, context.pointToPoint()::onUndeliverable);
        }
        if (replay == null)
        {
            return deliveryWalker.poll(handler, limit);
        }

        // An aborted message comes first, and a nested poll must fail before it delivers anything.
        final boolean readsRing = !replay.walker.isAborted() && !replay.walker.isPolling();
        final int count = readsRing ? deliveryWalker.poll(handler, limit) : 0;
        if (readsRing && deliveryWalker.isStopped())
        {
            return count;
        }

        replay.walker.header.senders = deliveryWalker.header.senders;
        return count + replay.poll(handler, limit - count, file.journalPosition());
    }

    /** Returns the end of the records that preceded the deadline of a rejoin, which a slow reader must read first. */
    private long rejoinPosition()
    {
        if (rejoinPosition == 0)
        {
            rejoinPosition = file.delivery().producerPosition();
        }
        return rejoinPosition;
    }

    /** Returns true if a poll has something to read. */
    public boolean hasWork()
    {
        return file.delivery().size() > 0 || replay != null && replay.hasWork(file.journalPosition()) ||
            context.members().isRejoinOver(context.host());
    }

    /** Returns true if all unread records of the ring are membership events or marks. Any thread may call this. */
    public boolean hasOnlyMemberEvents()
    {
        return DeliveryWalker.hasOnlyMemberEvents(file.delivery());
    }

    /** Returns the position for resuming the replay, or -1 if the client does not read the journal. */
    public long replayedPosition()
    {
        return replay == null ? -1 : replay.resumePosition();
    }

    public boolean isReplaying()
    {
        return replay != null && replay.isReplaying();
    }

    /** Returns true if the message handler aborted the last poll. */
    public boolean isAbortedByHandler()
    {
        return deliveryWalker.isAborted() || replay != null && replay.walker.isAborted();
    }

    public boolean isCorrupt()
    {
        return deliveryWalker.isCorrupt();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(deliveryWalker::close, replay);
    }
}
