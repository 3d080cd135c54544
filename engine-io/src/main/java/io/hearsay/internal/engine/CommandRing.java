package io.hearsay.internal.engine;

import io.hearsay.internal.core.rings.RingReader;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * The engine's end of the command ring. Any process of the same user can write anything into it, so no length or
 * position is trusted: a corrupt ring is emptied, and a record that is not finished within {@link #STUCK_CHECKS} checks
 * is skipped. Other pending commands then get no answer.
 */
final class CommandRing implements ControlledMessageHandler
{
    /** Checks without progress after which the writer of a record counts as dead. */
    static final int STUCK_CHECKS = 100;

    private final RingReader reader;
    private final ErrorHandler errorHandler;
    private MessageHandler handler;
    private long lastPosition;
    private int stuckCount;

    CommandRing(final RingBuffer ring, final ErrorHandler errorHandler)
    {
        reader = new RingReader(ring);
        this.errorHandler = errorHandler;
    }

    int read(final MessageHandler commandHandler, final int limit)
    {
        handler = commandHandler;
        int count = 0;
        int read = 1;
        while (read > 0 && count < limit)
        {
            read = reader.read(this, limit - count);
            count += Math.max(0, read);
        }
        if (read == RingReader.CORRUPT)
        {
            empty();
        }

        return count;
    }

    @Override
    public Action onMessage(final int msgTypeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        handler.onMessage(msgTypeId, buffer, index, length);
        return Action.CONTINUE;
    }

    /** Skip the record of a writer that died. Call it at each heartbeat. */
    void checkStuck()
    {
        final long position = reader.position();
        if (position != lastPosition || reader.isEmpty())
        {
            lastPosition = position;
            stuckCount = 0;
            return;
        }

        stuckCount++;
        if (stuckCount >= STUCK_CHECKS)
        {
            stuckCount = 0;
            if (reader.skipClaim() <= 0)
            {
                empty();
            }
        }
    }

    private void empty()
    {
        reader.reset();
        errorHandler.onError(new IllegalStateException(
            "the engine's ring of commands was corrupt and is emptied: a client that got no answer connects again"));
    }
}
