package io.hearsay.internal.engine;

import io.hearsay.internal.core.rings.RingReader;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Signal;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Reads the shared-memory ring buffer through which clients and tools send commands to the engine.
 * <p>
 * Any process of the same user can write to the ring, so this class validates all lengths and positions. A corrupt ring
 * is reset, which discards the pending commands without a response. A writer that dies in the middle of a command
 * blocks the ring. The unfinished command is skipped after {@link #STUCK_CHECKS} calls to {@link #checkStuck()}.
 */
final class CommandRing implements ControlledMessageHandler
{
    /**
     * The number of consecutive {@link #checkStuck()} calls for which a partially written command may block the ring
     * buffer. At this limit, the writing process is presumed dead and its command is skipped.
     */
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
            reset();
        }

        return count;
    }

    @Override
    public Action onMessage(final int msgTypeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        handler.onMessage(msgTypeId, buffer, index, length);
        return Action.CONTINUE;
    }

    /**
     * Unblocks the command ring if a process died while writing a command, by skipping that command. Called once per
     * heartbeat interval.
     */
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
                reset();
            }
        }
    }

    /** Returns the nanoseconds for which the ring allows the engine to sleep. */
    long idleNs()
    {
        if (reader.isEmpty())
        {
            return Long.MAX_VALUE;
        }
        return reader.isRecordCommitted() ? 0 : Signal.POLL_INTERVAL_NS;
    }

    private void reset()
    {
        reader.reset();
        errorHandler.onError(new Warning(Warning.Code.RING_CORRUPT,
            "The engine's command ring was corrupt and has been reset. Clients that were attaching must retry."));
    }
}
