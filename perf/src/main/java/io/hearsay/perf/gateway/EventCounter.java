package io.hearsay.perf.gateway;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

import org.jspecify.annotations.NullMarked;

/** Counts the server-sent events of one stream by the first two letters of their names. */
@NullMarked
final class EventCounter
{
    private static final int NAME_OFFSET = "event: ".length();

    private final SocketChannel channel;
    private int column;
    private boolean isNameLine;
    private byte firstLetter;
    private boolean isReady;
    private int dataCount;

    EventCounter(final SocketChannel channel)
    {
        this.channel = channel;
    }

    SocketChannel channel()
    {
        return channel;
    }

    /** Returns true after the event <code>subscribed</code> or <code>synced</code>. */
    boolean isReady()
    {
        return isReady;
    }

    /** Returns the number of the events <code>message</code> and <code>put</code>. */
    int dataCount()
    {
        return dataCount;
    }

    /** Reads once. Throws if the stream has ended, or reports a gap or a problem. */
    void read(final ByteBuffer buffer) throws IOException
    {
        final int length = channel.read(buffer.clear());
        if (length < 0)
        {
            throw new IOException("The gateway has ended a stream.");
        }
        for (int i = 0; i < length; i++)
        {
            onByte(buffer.get(i));
        }
    }

    private void onByte(final byte value) throws IOException
    {
        if (column == 0)
        {
            isNameLine = value == 'e';
        }
        else if (isNameLine && column == NAME_OFFSET)
        {
            firstLetter = value;
        }
        else if (isNameLine && column == NAME_OFFSET + 1)
        {
            if (firstLetter == 'g' || firstLetter == 'p' && value == 'r')
            {
                throw new IOException("A stream that is being read has reported a gap or a problem.");
            }
            isReady |= firstLetter == 's';
            dataCount += firstLetter == 's' ? 0 : 1;
        }
        column = value == '\n' ? 0 : column + 1;
    }
}
