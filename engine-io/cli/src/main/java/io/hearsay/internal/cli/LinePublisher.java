package io.hearsay.internal.cli;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

import io.hearsay.GossipClient;
import io.hearsay.internal.host.ServiceTask;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Publishes a stream, or each of its lines without its end, in a thread of its own because reading blocks. */
final class LinePublisher implements Runnable
{
    private final InputStream in;
    private final GossipClient client;
    private final Publishing publishing;
    private final PrintWriter err;
    private final int maxLength;
    private byte[] bytes = new byte[1_024];
    private final UnsafeBuffer line = new UnsafeBuffer(bytes);
    private final IdleStrategy idleStrategy =
        new BackoffIdleStrategy(10, 5, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(1));
    /** Lines that the engine accepted. */
    volatile long accepted;
    /** Position behind the last accepted line. */
    volatile long position;
    /** Best-effort lines for which there was no room. */
    volatile long dropped;
    /** Whether a line was skipped, or publishing ended before the input. */
    volatile boolean hasFailed;
    volatile boolean isDone;
    private volatile boolean isStopped;

    /**
     * Parameters of the messages. A patient publisher waits while the engine does not respond, instead of giving up.
     *
     * @param isWhole whether all of the stream is one message, instead of each line.
     * @param to      node id of the only receiver; null for everyone.
     */
    record Publishing(int topic, int flags, boolean isPatient, boolean isWhole, Long to)
    {
        Publishing(final int topic, final int flags, final boolean isPatient, final boolean isWhole)
        {
            this(topic, flags, isPatient, isWhole, null);
        }
    }

    LinePublisher(final InputStream in, final GossipClient client, final Publishing publishing, final PrintWriter err)
    {
        this.in = new BufferedInputStream(in);
        this.client = client;
        this.publishing = publishing;
        this.err = err;
        maxLength = client.maxMessageLength();
    }

    void start()
    {
        new ServiceTask(
            this,
            this::onFailed,
            "no more lines of standard input are published",
            new ErrorPrinter(err)).start("hearsay-input");
    }

    @Override
    public void run()
    {
        publishLines();
        isDone = true;
    }

    private void onFailed()
    {
        hasFailed = true;
        isDone = true;
    }

    private void publishLines()
    {
        long number = 0;
        long length = readLine();
        if (length < 0 && publishing.isWhole() && !hasFailed)
        {
            length = 0; // no input is an empty message
        }
        while (length >= 0 && !isStopped)
        {
            number++;
            if (length > maxLength)
            {
                Terminal.report(err, (publishing.isWhole() ? "the input" : "line " + number) + " is skipped: it has " +
                    length + " bytes, a message at most " + maxLength);
                hasFailed = true;
            }
            else if (!publish((int)length))
            {
                return;
            }
            length = readLine();
        }
    }

    private boolean publish(final int length)
    {
        long result = offer(length);
        while (result == GossipClient.BACK_PRESSURED || result == GossipClient.NOT_CONNECTED && publishing.isPatient())
        {
            if (isStopped)
            {
                return false;
            }
            idleStrategy.idle();
            result = offer(length);
        }

        idleStrategy.reset();
        if (result == GossipClient.DROPPED)
        {
            dropped = dropped + 1;
            return true;
        }
        if (result < 0)
        {
            hasFailed = true;
            return false;
        }

        position = result;
        accepted = accepted + 1;
        return true;
    }

    private long offer(final int length)
    {
        return publishing.to() == null ?
            client.offer(line, 0, length, publishing.topic(), publishing.flags()) :
            client.offerTo(publishing.to(), line, 0, length, publishing.topic());
    }

    private long readLine()
    {
        try
        {
            long length = 0;
            int next = in.read();
            if (next < 0)
            {
                return -1;
            }

            while (next >= 0 && (publishing.isWhole() || next != '\n'))
            {
                if (length <= maxLength) // and a carriage return
                {
                    put((int)length, (byte)next);
                }
                length++;
                next = in.read();
            }

            final boolean isReturn =
                !publishing.isWhole() && length > 0 && length <= maxLength + 1 && bytes[(int)length - 1] == '\r';
            return isReturn ? length - 1 : length;
        }
        catch (final IOException ex)
        {
            Terminal.report(err, "standard input cannot be read: " + ex.getMessage());
            hasFailed = true;
            return -1;
        }
    }

    private void put(final int index, final byte value)
    {
        if (index == bytes.length)
        {
            bytes = Arrays.copyOf(bytes, 2 * index);
            line.wrap(bytes);
        }
        bytes[index] = value;
    }

    void stop()
    {
        isStopped = true;
    }
}
