package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

import io.hearsay.NotAuthorizedException;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.ServiceTask;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Publishes an input stream as one message, or as one message per line without the line terminator. The publisher uses
 * a dedicated thread because reading blocks.
 */
final class LinePublisher implements Runnable
{
    private static final long STOP_CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int INPUT_LENGTH = 64 * 1024;

    private final InputStream in;
    private final GossipClient client;
    private final Options options;
    private final PrintWriter err;
    private final int valueOffset;
    private final int maxLength;
    private final Host host = Host.CURRENT.get();
    private final Signal doneSignal = new Signal(host);
    private final byte[] input = new byte[INPUT_LENGTH];
    private int inputOffset;
    private int inputLimit;
    private byte[] bytes = new byte[1_024];
    private final UnsafeBuffer line = new UnsafeBuffer(bytes);
    /** The number of input lines that were successfully passed to the engine for publication. */
    private volatile long accepted;
    /**
     * The ring buffer position that {@code offer} returned for the last line of standard input. All lines have been
     * delivered once the engine confirms this position.
     */
    private volatile long position;
    /** The number of input lines that were dropped because of back pressure while publishing in best-effort mode. */
    private volatile long dropped;
    /** True if a line was skipped or publishing stopped before the end of the input. */
    private volatile boolean hasFailed;
    private volatile boolean isDone;
    private volatile boolean isStopped;

    /**
     * Specifies how the input is published.
     *
     * @param waitsForEngine whether to keep retrying while the engine is unresponsive.
     * @param isSingleMessage whether the entire input is one message.
     * @param destination the destination node ID, or null to broadcast.
     */
    record Options(TopicArgument topic, int flags, boolean waitsForEngine, boolean isSingleMessage, Long destination)
    {
        Options(final TopicArgument topic, final int flags, final boolean waitsForEngine, final boolean isSingleMessage)
        {
            this(topic, flags, waitsForEngine, isSingleMessage, null);
        }
    }

    LinePublisher(final InputStream in, final GossipClient client, final Options options, final PrintWriter err)
    {
        this.in = in;
        this.client = client;
        this.options = options;
        this.err = err;
        final TopicName name = options.topic().name();
        valueOffset = name == null ? 0 : name.putPrefix(line, 0);
        maxLength = client.maxMessageLength() - valueOffset;
    }

    void start()
    {
        new ServiceTask(
            this,
            this::onFailed,
            "standard input is no longer published.",
            new ErrorPrinter(err)).start("hearsay-input");
    }

    @Override
    public void run()
    {
        try
        {
            publishLines();
        }
        catch (final NotAuthorizedException ex)
        {
            Terminal.report(err, ex.getMessage());
            hasFailed = true;
        }
        finish();
    }

    private void onFailed()
    {
        hasFailed = true;
        finish();
    }

    private void finish()
    {
        isDone = true;
        doneSignal.signal();
    }

    /** Blocks until the publisher is done, or for a time in nanoseconds. */
    void awaitDone(final long timeoutNs)
    {
        new Wait(host, null, doneSignal).await(1, timeoutNs, () -> isDone ? 1 : 0);
    }

    private void publishLines()
    {
        long number = 0;
        long length = readLine();
        if (length < 0 && options.isSingleMessage() && !hasFailed)
        {
            length = 0; // Empty input is published as an empty message.
        }
        while (length >= 0 && !isStopped)
        {
            number++;
            if (length > maxLength)
            {
                Terminal.report(err, "Skipped " + (options.isSingleMessage() ? "the input" : "line " + number) + ": " +
                    length + " bytes exceed the maximum message length of " + maxLength +
                    ". Split the input into shorter messages.");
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
        while (result == GossipClient.BACK_PRESSURED ||
            result == GossipClient.NOT_CONNECTED && options.waitsForEngine())
        {
            if (isStopped)
            {
                return false;
            }
            client.awaitSpace(STOP_CHECK_INTERVAL_NS, TimeUnit.NANOSECONDS);
            result = offer(length);
        }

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
        return options.destination() == null ?
            client.offer(line, 0, valueOffset + length, options.topic().number(), options.flags()) :
            client.offerTo(options.destination(), line, 0, valueOffset + length, options.topic().number());
    }

    private long readLine()
    {
        try
        {
            if (!hasInput())
            {
                return -1;
            }

            long length = 0;
            boolean isTerminated = false;
            while (!isTerminated && hasInput())
            {
                final int end = options.isSingleMessage() ? inputLimit : endOfLine();
                append(length, end - inputOffset);
                length += end - inputOffset;
                isTerminated = end < inputLimit;
                inputOffset = isTerminated ? end + 1 : end;
            }

            final boolean endsWithCarriageReturn = isTerminated && length > 0 &&
                length <= maxLength + 1 && bytes[valueOffset + (int)length - 1] == '\r';
            return endsWithCarriageReturn ? length - 1 : length;
        }
        catch (final IOException ex)
        {
            Terminal.report(err, "Cannot read standard input: " + ex.getMessage());
            hasFailed = true;
            return -1;
        }
    }

    /** Reads whatever is available once the previous input has been used. Returns false at the end of the stream. */
    private boolean hasInput() throws IOException
    {
        if (inputOffset == inputLimit)
        {
            inputOffset = 0;
            inputLimit = in.read(input);
        }
        return inputLimit > 0;
    }

    private int endOfLine()
    {
        int end = inputOffset;
        while (end < inputLimit && input[end] != '\n')
        {
            end++;
        }
        return end;
    }

    /** Keeps one byte more than the maximum message length, because a trailing carriage return is removed later. */
    private void append(final long lineLength, final int count)
    {
        final int keptCount = Math.clamp(maxLength + 1 - lineLength, 0, count);
        if (keptCount > 0)
        {
            final int start = valueOffset + (int)lineLength;
            if (start + keptCount > bytes.length)
            {
                bytes = Arrays.copyOf(bytes, Math.max(start + keptCount, 2 * bytes.length));
                line.wrap(bytes);
            }
            System.arraycopy(input, inputOffset, bytes, start, keptCount);
        }
    }

    void stop()
    {
        isStopped = true;
    }

    long accepted()
    {
        return accepted;
    }

    long position()
    {
        return position;
    }

    long dropped()
    {
        return dropped;
    }

    boolean hasFailed()
    {
        return hasFailed;
    }

    boolean isDone()
    {
        return isDone;
    }
}
