package io.hearsay.perf.link;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.baselines.Background;
import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.Product;
import io.hearsay.perf.rig.ChildJvm;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The main class of a sender or receiver process, which a {@link Transfer} or a {@link Broadcast} controls.
 */
final class Endpoint
{
    /** The first word of a request line. Any further words are numbers. */
    enum Request
    {
        /** Waits for the given number of endpoints. */
        AWAIT,
        /** Starts a stream, given its ID, message length, count and interval in ns, and returns the start time. */
        SEND,
        /** Returns the {@link Deliveries}. */
        DELIVERIES,
        /** Returns the latencies of the small messages. */
        LATENCIES
    }

    private final DeliveryLog log = new DeliveryLog();
    private final Product product;

    private Endpoint(final EndpointSpec spec) throws Exception
    {
        product = switch (spec.protocol())
        {
            case HEARSAY -> Baselines.start("hearsay-polling", spec.node(), log);
            case TCP -> new TcpProduct(spec.address(), log);
            case AERON -> Baselines.start("aeron-mdc", spec.node(), log);
            case HEARSAY_MAX_LAG, AERON_MIN, AERON_MAX, JGROUPS ->
                Baselines.start(spec.protocol().label(), spec.node(), log);
        };
    }

    /** Runs an endpoint. The arguments are an {@link EndpointSpec}. */
    public static void main(final String[] args) throws Exception
    {
        final EndpointSpec spec = EndpointSpec.parse(args);
        final Endpoint endpoint = new Endpoint(spec);
        // The hook removes the product's files after Ctrl-C too. JGroups has none, and would wait for queued messages.
        if (spec.protocol() != Protocol.JGROUPS)
        {
            Runtime.getRuntime().addShutdownHook(new Thread(endpoint.product::close));
        }
        ChildJvm.serve(endpoint::respond);
        System.exit(0);
    }

    /** Sleeps until {@link System#nanoTime()} reaches the deadline. */
    static void sleepUntil(final long deadlineNs)
    {
        for (long remainingNs = deadlineNs - System.nanoTime(); remainingNs > 0;
            remainingNs = deadlineNs - System.nanoTime())
        {
            LockSupport.parkNanos(remainingNs);
        }
    }

    private String respond(final String line)
    {
        Background.throwIfFailed();
        final String[] words = line.split(" ");
        return switch (Request.valueOf(words[0]))
        {
            case AWAIT -> await(Integer.parseInt(words[1]));
            case SEND -> startStream(
                Integer.parseInt(words[1]), Integer.parseInt(words[2]), Long.parseLong(words[3]),
                Long.parseLong(words[4]));
            case DELIVERIES -> log.snapshot().format();
            case LATENCIES -> log.formatLatencies();
        };
    }

    private String await(final int count)
    {
        product.awaitMembers(count);
        return "";
    }

    private String startStream(final int stream, final int length, final long count, final long intervalNs)
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[length]);
        message.putInt(LinkMessage.STREAM_OFFSET, stream);
        message.putInt(LinkMessage.LENGTH_OFFSET, length);
        try
        {
            final Product.Channel channel = product.openChannel();
            final long startNs = System.nanoTime();
            Background.start("stream-" + stream, () -> send(channel, message, count, startNs, intervalNs));
            return Long.toString(startNs);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Sends on a fixed schedule, so that back pressure counts as latency and does not reduce the offered load. */
    private static void send(
        final Product.Channel channel, final UnsafeBuffer message, final long count, final long startNs,
        final long intervalNs) throws IOException
    {
        for (long sequence = 0; sequence < count; sequence++)
        {
            final long scheduledNs = startNs + sequence * intervalNs;
            sleepUntil(scheduledNs);
            message.putLong(LinkMessage.SEQUENCE_OFFSET, sequence);
            message.putLong(LinkMessage.SCHEDULED_NS_OFFSET, scheduledNs);
            channel.send(message.byteArray());
        }
    }
}
