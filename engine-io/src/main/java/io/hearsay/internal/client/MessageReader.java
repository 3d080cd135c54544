package io.hearsay.internal.client;

import java.util.List;
import java.util.function.LongFunction;

import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.shm.ClientFile;
import org.agrona.CloseHelper;

/**
 * Reads the incoming messages of one client connection. If the client requested a replay, stored messages are first
 * read from the journal. Live messages are then read from the ring buffer that the engine fills.
 * <p>
 * Only the client's polling thread may read. That thread must keep the connection's shared memory mapped while it
 * reads.
 */
final class MessageReader implements AutoCloseable
{
    private static final ControlledMessageHandler NO_MESSAGES =
        (payload, offset, length, header) -> ControlledMessageHandler.Action.CONTINUE;

    private final ClientFile file;
    private final DeliveryWalker deliveryWalker;
    private final ReassemblyBudget reassemblyBudget = new ReassemblyBudget();
    /** The reader that replays messages from the journal, or null if the client does not read the journal. */
    private final JournalReplay replay;
    private DeliveryWalker walker;

    MessageReader(final Connector connector, final ClientFile file, final EngineView view, final JournalReplay replay)
    {
        final ClientContext context = connector.context;
        this.file = file;
        this.replay = replay;
        final ReplayReassembly reassembly = replay == null ? null : replay.reassembly;
        final MessageAssembler assembler = replay != null ? reassembly.assembler :
            DeliveryWalker.newAssembler(context.gapHandler(), reassemblyBudget::tryReserve, connector.host);
        final MemberMap members = connector.members;
        final LongFunction<List<Member>> engineMembers = view::members;
        final DeliveryWalker.MemberRecordHandler memberRecords = (buffer, offset, length) ->
            // The responses of a departed member precede this record, so its remaining requests could only time out.
            members.onRecord(buffer, offset, length, engineMembers, connector.requests::onUndeliverable);
        deliveryWalker = new DeliveryWalker(
            file.delivery(), context.gapHandler(), connector.requests, assembler, reassembly, memberRecords);
        walker = replay == null ? deliveryWalker : replay.walker;
        deliveryWalker.header.senders = nodeId -> members.sender(nodeId, engineMembers);
        walker.header.senders = deliveryWalker.header.senders;
    }

    int poll(final ControlledMessageHandler handler, final int limit)
    {
        return nextWalker().poll(handler, limit);
    }

    /** Returns true if a poll has something to read. */
    boolean hasWork()
    {
        final boolean readsRing = !isReplaying() || replay.isTailing;
        return readsRing && file.delivery().size() > 0 || isReplaying() && replay.hasWork(file);
    }

    private DeliveryWalker nextWalker()
    {
        if (replay != null && replay.isTailing)
        {
            // This client reads its messages from the journal. Poll the delivery ring too, because the engine still
            // sends gap notifications through that ring.
            deliveryWalker.poll(NO_MESSAGES, 1);
        }
        if (replay != null && walker == replay.walker && !replay.read(file))
        {
            walker = deliveryWalker;
        }

        return walker;
    }

    /** Returns the read position in the journal, or -1 if the client does not read the journal. */
    long replayedPosition()
    {
        return replay == null ? -1 : replay.position();
    }

    /** Returns true while messages are read from the journal instead of the delivery ring. */
    boolean isReplaying()
    {
        return walker != deliveryWalker;
    }

    /** Returns true if the message handler aborted the last poll. */
    boolean isAbortedByHandler()
    {
        return walker.isAborted();
    }

    boolean isCorrupt()
    {
        return deliveryWalker.isCorrupt();
    }

    /** Schedules a scan for new journal segments. Any thread may call this method. */
    void onHeartbeat()
    {
        if (replay != null)
        {
            replay.onHeartbeat();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(reassemblyBudget, replay);
    }
}
