package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.table.EntryHandler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;

/** Broadcasts the entries that the engine writes again. Anti-entropy spreads those that do not fit. */
public final class RewriteBroadcaster implements EntryHandler
{
    private static final int MAX_QUEUED_LENGTH = 256 * 1024;

    private final Outbox outbox;
    private final PacketSender sender;

    public RewriteBroadcaster(final Publisher publisher, final PacketSender sender)
    {
        outbox = publisher.newBroadcastOutbox(BatchFlyweight.TABLE_TOPIC);
        this.sender = sender;
    }

    @Override
    public void onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        if (outbox.isBroken())
        {
            outbox.open(0);
        }
        if (outbox.usedLength() < MAX_QUEUED_LENGTH)
        {
            outbox.buffer().putBytes(outbox.claim(length), buffer, offset, length);
        }
    }

    public boolean isEmpty()
    {
        return outbox.isEmpty();
    }

    /** Returns true if the entries of another duty cycle might not fit. */
    public boolean isBackPressured()
    {
        return outbox.usedLength() >= MAX_QUEUED_LENGTH / 4;
    }

    /** Publishes the queued entries. Returns false if some have to wait. */
    public boolean flush()
    {
        if (!outbox.isEmpty() && (outbox.isBroken() || sender.isLeaving()))
        {
            outbox.open(0);
        }
        outbox.flush();
        return outbox.isEmpty();
    }
}
