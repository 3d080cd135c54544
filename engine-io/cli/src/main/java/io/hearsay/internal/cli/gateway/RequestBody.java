package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The part of a request's body that has arrived and has not been read. The event loop adds to it, and a handler either
 * takes the whole body or reads it as a stream on another thread. Thread-safe.
 */
@NullMarked
final class RequestBody extends InputStream
{
    /** The connection stops reading a streamed body when this many bytes are waiting. */
    static final int WINDOW_LENGTH = 1 << 20;

    /** The estimated heap usage of a part without its bytes, which matters if a client sends tiny chunks. */
    static final int PART_OVERHEAD = 80;

    @GuardedBy("this")
    private final Queue<ByteBuffer> parts = new ArrayDeque<>(1);
    @GuardedBy("this")
    private long occupiedLength;
    @GuardedBy("this")
    private boolean isComplete;
    @GuardedBy("this")
    private boolean isDiscarded;
    @GuardedBy("this")
    private @Nullable Runnable drainAction;

    synchronized void add(final byte[] bytes)
    {
        parts.add(ByteBuffer.wrap(bytes));
        occupiedLength += bytes.length + PART_OVERHEAD;
        notifyAll();
    }

    synchronized void complete()
    {
        isComplete = true;
        notifyAll();
    }

    synchronized boolean isComplete()
    {
        return isComplete;
    }

    /** Drops the waiting bytes, and fails further reads, so that a reader cannot mistake a part for the whole body. */
    synchronized void discard()
    {
        parts.clear();
        isDiscarded = true;
        notifyAll();
    }

    /** Returns true if the window is full. The reader then runs the action when it has consumed half of the window. */
    synchronized boolean pauseIfFull(final Runnable action)
    {
        final boolean isFull = occupiedLength >= WINDOW_LENGTH;
        if (isFull)
        {
            drainAction = action;
        }
        return isFull;
    }

    /** Removes and returns a complete body. */
    synchronized byte[] take()
    {
        assert isComplete;
        final ByteBuffer whole = ByteBuffer.allocate((int)(occupiedLength - (long)parts.size() * PART_OVERHEAD));
        parts.forEach(whole::put);
        parts.clear();
        occupiedLength = 0;
        return whole.array();
    }

    @Override
    public int read() throws IOException
    {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public synchronized int read(final byte[] bytes, final int offset, final int length) throws IOException
    {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        awaitInput();
        final ByteBuffer part = parts.peek();
        if (part == null)
        {
            return -1;
        }

        final int count = Math.min(length, part.remaining());
        part.get(bytes, offset, count);
        if (!part.hasRemaining())
        {
            occupiedLength -= parts.remove().capacity() + PART_OVERHEAD;
        }
        if (drainAction != null && occupiedLength <= WINDOW_LENGTH / 2)
        {
            drainAction.run();
            drainAction = null;
        }
        return count;
    }

    @GuardedBy("this")
    private void awaitInput() throws IOException
    {
        try
        {
            while (parts.isEmpty() && !isComplete && !isDiscarded)
            {
                wait();
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        if (isDiscarded)
        {
            throw new IOException("The request has ended before its body was read.");
        }
    }
}
