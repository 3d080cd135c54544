package io.hearsay.perf.baselines;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.aeron.Aeron;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.FragmentHandler;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs Aeron with dynamic multi-destination cast (MDC). Each publisher has one publication, to which all other nodes
 * subscribe. The configuration follows Aeron's advice for throughput: exclusive publications, large preallocated terms,
 * and an initial window equal to the socket buffer. The <code>min</code> flow control strategy prevents loss.
 * The media drivers run in invoker mode and have no executor thread, which would preempt the spinning threads. The
 * clients touch their mapped memory in advance.
 * <p>
 * The variant specifies the MTU, as in <code>MTU 8192</code>. Append <code>each</code> to run one media driver per node
 * instead of a shared driver.
 * <p>
 * A single node has a media driver with one thread. Its threads sleep when idle, because all nodes share the machine's
 * processors.
 */
final class AeronProduct implements Product
{
    private static final int STREAM_ID = 1_001;
    private static final int TERM_LENGTH = 16 * 1024 * 1024;
    private static final int HEADER_LENGTH = 32;
    private static final int POLL_LIMIT = 256;
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int SINGLE_TERM_LENGTH = 4 * 1024 * 1024;

    /**
     * On a shaped link, the send buffer must hold one window for each destination. With the default window of 128 KiB
     * it overflows, and retransmissions then fill the uplink.
     */
    private static final int SINGLE_WINDOW_LENGTH = 16 * 1024;
    private static final int SINGLE_SOCKET_BUFFER_LENGTH = 1024 * 1024;

    /**
     * The time for which a sender with <code>max</code> flow control ignores repeated NAKs. With the default of 10 ms,
     * retransmissions after one receiver's pause can stall all receivers for seconds on a machine with few processors.
     */
    private static final long RETRANSMIT_LINGER_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final List<Driver> drivers = new ArrayList<>();
    private final Agent[] engines;
    private final ExclusivePublication[] publications;
    private final List<List<Subscription>> subscriptions = new ArrayList<>();
    private final FragmentHandler[] handlers;
    /** The configuration of a single node, or null under a {@link LoadSpec}. */
    private final NodeSpec single;
    /** The profile of a single node, or null under a {@link LoadSpec}. */
    private final Profile profile;

    /** The flow control and buffer lengths of a single node. */
    enum Profile
    {
        /** Follows the slowest receiver with a small window, and requires all receivers. */
        SLOW_LINKS,
        /** Follows the slowest receiver until it times out. Windows, terms and timeouts have their defaults. */
        MIN,
        /** Follows the fastest receiver. Windows, terms and liveness timeouts have their defaults. */
        MAX
    }

    AeronProduct(final LoadSpec spec, final Path engineDirectory, final DeliveryHandler deliveryHandler)
    {
        final int mtu = Integer.parseInt(spec.variant().split(" ")[1]);
        single = null;
        profile = null;
        engines = new Agent[spec.nodes()];
        publications = new ExclusivePublication[spec.publishers()];
        handlers = new FragmentHandler[spec.nodes()];
        try
        {
            final Driver[] driverOf = new Driver[spec.nodes()];
            for (int node = 0; node < spec.nodes(); node++)
            {
                subscriptions.add(new ArrayList<>());
                final int first = spec.variant().endsWith(" each") ? node : 0;
                if (first == node)
                {
                    engines[node] = driverOf[node] = spec.placement() == Placement.ATTACHED ?
                        new Driver(engineDirectory.resolve("" + node)) : new Driver(mtu);
                }
                driverOf[node] = driverOf[first];
                handlers[node] = handler(node, spec.size() > mtu - HEADER_LENGTH, deliveryHandler);
            }
            for (int publisher = 0; publisher < spec.publishers(); publisher++)
            {
                connect(publisher, mtu, driverOf);
            }
            StartupWait.await(this::areConnected, "all subscribers are connected");
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    AeronProduct(final NodeSpec spec, final Profile profile, final DeliveryHandler deliveryHandler)
    {
        single = spec;
        this.profile = profile;
        engines = new Agent[1];
        publications = new ExclusivePublication[1];
        handlers = new FragmentHandler[]{handler(spec.index(), true, deliveryHandler)};
        final Driver driver = new Driver();
        if (spec.isReceiver())
        {
            // Aeron reports unrecoverable loss by closing the image. The subscription then joins the stream again.
            subscriptions.add(List.of(driver.aeron.addSubscription(
                channel(NodeSpec.text(spec.seed())).endpoint(NodeSpec.text(spec.address())).build(), STREAM_ID,
                null, (image) -> deliveryHandler.onGap())));
            Background.start("receiver", () ->
            {
                while (!driver.aeron.isClosed())
                {
                    if (poll(0) == 0)
                    {
                        LockSupport.parkNanos(IDLE_NS);
                    }
                }
            });
        }
    }

    static List<AgentInvoker> startDrivers(final LoadSpec spec, final Path directory)
    {
        final int mtu = Integer.parseInt(spec.variant().split(" ")[1]);
        return IntStream.range(0, spec.nodes())
            .mapToObj((node) -> launch(directory.resolve("" + node), mtu).sharedAgentInvoker()).toList();
    }

    private static MediaDriver launch(final Path directory, final int mtu)
    {
        return MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(directory.toString())
            .dirDeleteOnShutdown(true)
            .threadingMode(ThreadingMode.INVOKER)
            .termBufferSparseFile(false)
            .mtuLength(mtu)
            .socketSndbufLength(Loopback.SOCKET_BUFFER_LENGTH)
            .socketRcvbufLength(Loopback.SOCKET_BUFFER_LENGTH)
            .initialWindowLength(Loopback.SOCKET_BUFFER_LENGTH)
            .errorHandler(Throwable::printStackTrace));
    }

    private static FragmentHandler handler(
        final int node, final boolean isFragmented, final DeliveryHandler deliveryHandler)
    {
        final FragmentHandler handler = (buffer, offset, length, header) ->
            deliveryHandler.onMessage(node, buffer, offset, length);
        return isFragmented ? new FragmentAssembler(handler) : handler;
    }

    private void connect(final int publisher, final int mtu, final Driver[] driverOf)
    {
        final String control = Loopback.HOST + ':' + Loopback.freePort();
        publications[publisher] = driverOf[publisher].aeron.addExclusivePublication(
            channel(control)
                .flowControl("min,g:/" + (driverOf.length - 1))
                .mtu(mtu)
                .termLength(TERM_LENGTH)
                .build(),
            STREAM_ID + publisher);
        final String channel = channel(control).endpoint(Loopback.HOST + ":0").build();
        for (int node = 0; node < driverOf.length; node++)
        {
            if (node != publisher)
            {
                subscriptions.get(node).add(driverOf[node].aeron.addSubscription(channel, STREAM_ID + publisher));
            }
        }
    }

    private static ChannelUriStringBuilder channel(final String control)
    {
        return new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA)
            .controlEndpoint(control).controlMode(CommonContext.MDC_CONTROL_MODE_DYNAMIC);
    }

    private boolean areConnected()
    {
        drivers.forEach(Driver::doWork);
        boolean areConnected = true;
        for (final Publication publication : publications)
        {
            areConnected &= publication.isConnected();
        }

        return areConnected && subscriptions.stream().flatMap(List::stream).allMatch(Subscription::isConnected);
    }

    /** An Aeron media driver and the client that is connected to it. */
    private final class Driver implements Agent, AutoCloseable
    {
        private final MemoryDirectory directory = MemoryDirectory.create();
        /** Null if the media driver runs in another process. */
        private final MediaDriver driver;
        private final Aeron aeron;

        Driver()
        {
            final MediaDriver.Context context = switch (profile)
            {
                case SLOW_LINKS -> new MediaDriver.Context().initialWindowLength(SINGLE_WINDOW_LENGTH);
                case MIN -> new MediaDriver.Context().socketRcvbufLength(Loopback.SOCKET_BUFFER_LENGTH);
                case MAX -> new MediaDriver.Context().socketRcvbufLength(Loopback.SOCKET_BUFFER_LENGTH)
                    .retransmitUnicastLingerNs(RETRANSMIT_LINGER_NS);
            };
            driver = MediaDriver.launch(context
                .aeronDirectoryName(directory.path().resolve("driver").toString())
                .threadingMode(ThreadingMode.SHARED)
                .socketSndbufLength(SINGLE_SOCKET_BUFFER_LENGTH)
                .sharedIdleStrategy(new SleepingIdleStrategy(IDLE_NS)));
            aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
            drivers.add(this);
        }

        Driver(final Path attached)
        {
            driver = null;
            aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(attached.toString())
                .useConductorAgentInvoker(true)
                .preTouchMappedMemory(true));
            drivers.add(this);
        }

        Driver(final int mtu)
        {
            driver = launch(directory.path().resolve("driver"), mtu);
            aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .preTouchMappedMemory(true)
                .driverAgentInvoker(driver.sharedAgentInvoker())
                .errorHandler(Throwable::printStackTrace));
            drivers.add(this);
        }

        @Override
        public int doWork()
        {
            return (driver == null ? 0 : driver.sharedAgentInvoker().invoke()) + aeron.conductorAgentInvoker().invoke();
        }

        @Override
        public String roleName()
        {
            return "driver";
        }

        private long count(final SystemCounterDescriptor descriptor)
        {
            return aeron.countersReader().getCounterValue(descriptor.id());
        }

        @Override
        public void close()
        {
            // A single node's client stays open, because closing it would unmap buffers that other threads are using.
            CloseHelper.closeAll(single == null ? Arrays.asList(aeron, driver, directory) : List.of(directory));
        }
    }

    @Override
    public Agent engine(final int node)
    {
        return engines[node];
    }

    @Override
    public boolean offer(final int publisher, final DirectBuffer buffer, final int length)
    {
        final long result = publications[publisher].offer(buffer, 0, length);
        if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED)
        {
            throw new IllegalStateException("The Aeron offer failed: " + Publication.errorString(result));
        }

        return result > 0;
    }

    @Override
    public void awaitMembers(final int count)
    {
        if (single.isReceiver())
        {
            StartupWait.await(subscriptions.get(0).get(0)::isConnected, "the publisher is connected");
        }
        else
        {
            final ChannelUriStringBuilder channel = channel(NodeSpec.text(single.seed()));
            final String uri = switch (profile)
            {
                case SLOW_LINKS -> channel.flowControl("min,g:/" + (count - 1)).termLength(SINGLE_TERM_LENGTH).build();
                case MIN -> channel.flowControl("min").build();
                case MAX -> channel.flowControl("max").build();
            };
            publications[0] = drivers.get(0).aeron.addExclusivePublication(uri, STREAM_ID);
            StartupWait.await(publications[0]::isConnected, "all subscribers are connected");
        }
    }

    @Override
    public Channel openChannel()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        return (message) ->
        {
            buffer.wrap(message);
            while (!offer(0, buffer, message.length))
            {
                LockSupport.parkNanos(IDLE_NS);
            }
        };
    }

    @Override
    public int poll(final int node)
    {
        final List<Subscription> polled = subscriptions.get(node);
        int count = 0;
        for (int i = 0; i < polled.size(); i++)
        {
            count += polled.get(i).poll(handlers[node], POLL_LIMIT);
        }

        return count;
    }

    /** Returns the received bytes, because Aeron's counter of sent bytes counts all destinations only once. */
    @Override
    public double bytes()
    {
        return drivers.stream().mapToLong((driver) -> driver.count(SystemCounterDescriptor.BYTES_RECEIVED)).sum();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(drivers);
    }
}
