package io.hearsay.perf.link;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.aeron.Aeron;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.baselines.StartupWait;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Aeron with dynamic multi-destination cast (MDC), and a media driver in the same process. The <code>min</code> flow
 * control strategy prevents loss. The threads sleep when idle, because all endpoints share the machine's processors.
 */
final class AeronTransport implements Transport
{
    private static final int PORT = 7400;
    private static final int STREAM_ID = 1;
    private static final int TERM_LENGTH = 4 * 1024 * 1024;
    private static final int POLL_LIMIT = 256;
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * The send buffer must hold one window for each destination. With the default window of 128 KiB it overflows, and
     * retransmissions then fill the uplink.
     */
    private static final int WINDOW_LENGTH = 16 * 1024;
    private static final int SOCKET_BUFFER_LENGTH = 1024 * 1024;

    private final MemoryDirectory directory = MemoryDirectory.create();
    private final EndpointSpec spec;
    private final MediaDriver driver;
    private final Aeron aeron;
    private Publication publication;

    AeronTransport(final EndpointSpec spec, final DeliveryLog log)
    {
        this.spec = spec;
        driver = MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(directory.path().resolve("driver").toString())
            .threadingMode(ThreadingMode.SHARED)
            .initialWindowLength(WINDOW_LENGTH)
            .socketSndbufLength(SOCKET_BUFFER_LENGTH)
            .sharedIdleStrategy(new SleepingIdleStrategy(IDLE_NS)));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        if (spec.isReceiver())
        {
            final Subscription subscription =
                aeron.addSubscription(channel().endpoint(spec.address() + ':' + PORT).build(), STREAM_ID);
            Background.start("receiver", () -> receive(subscription, log));
        }
    }

    @Override
    public void awaitEndpoints(final int count)
    {
        if (!spec.isReceiver())
        {
            publication = aeron.addExclusivePublication(
                channel().flowControl("min,g:/" + (count - 1)).termLength(TERM_LENGTH).build(), STREAM_ID);
            StartupWait.await(publication::isConnected, "all subscribers are connected");
        }
    }

    @Override
    public Channel openChannel()
    {
        return this::send;
    }

    @Override
    public void close()
    {
        // The client is not closed, because that would unmap the buffers that the background threads are using.
        CloseHelper.closeAll(directory);
    }

    private ChannelUriStringBuilder channel()
    {
        return new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA)
            .controlEndpoint(spec.seed() + ':' + PORT).controlMode(CommonContext.MDC_CONTROL_MODE_DYNAMIC);
    }

    private void send(final UnsafeBuffer message) throws IOException
    {
        for (long result = publication.offer(message); result < 0; result = publication.offer(message))
        {
            if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED)
            {
                throw new IOException("The offer failed: " + Publication.errorString(result));
            }
            LockSupport.parkNanos(IDLE_NS);
        }
    }

    private static void receive(final Subscription subscription, final DeliveryLog log)
    {
        final FragmentAssembler handler =
            new FragmentAssembler((buffer, offset, length, header) -> log.onMessage(buffer, offset, length));
        while (!subscription.isClosed())
        {
            if (subscription.poll(handler, POLL_LIMIT) == 0)
            {
                LockSupport.parkNanos(IDLE_NS);
            }
        }
    }
}
