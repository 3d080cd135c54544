package io.hearsay.aeron;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.aeron.Aeron;
import io.hearsay.ClientContext;
import io.hearsay.GossipClient;
import io.hearsay.internal.host.ErrorLogger;
import org.agrona.ErrorHandler;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Republishes gossip messages on Aeron streams, and offers messages of other Aeron streams to gossip. An agent for the
 * caller's runner: it has no thread, never blocks, and allocates only when connecting.
 * <p>
 * With {@link Context#awaitReaders} no message is lost in between; without, those that nobody reads are dropped and
 * counted. Without room on one side a message stays on the other, whose flow control then slows its publishers. What a
 * publication has accepted is lost if the media driver dies. There are no loops: a republished message has a mark in
 * its reserved value, and is not offered.
 * <p>
 * The bridge reconnects to the next media driver, and to the next engine in the same directory.
 */
public final class AeronBridge implements Agent, AutoCloseable
{
    private static final int IDLE = 0;
    private static final int WORKING = 1;
    private static final int CLOSING = 2;
    private static final int CLOSED = 3;

    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final BridgeCounters counters = new BridgeCounters();
    private final ErrorHandler errorHandler;
    private final GossipClient gossip;
    private final DriverLink driver;
    private final InStream[] ins;
    private final Republisher republisher;
    private final List<Registration<?>> registrations = new ArrayList<>();
    private final boolean isKeeper;
    private final int limit;
    private final long intervalNs;
    private long checkDeadlineNs = SystemNanoClock.INSTANCE.nanoTime();
    private boolean isGossipClosed;
    private volatile boolean isConnected;

    private AeronBridge(final Context context)
    {
        errorHandler = errors(context);
        final ClientContext clientContext = context.clientContext();
        isKeeper = clientContext.isManualKeepAlive();
        limit = context.limit;
        intervalNs = context.retryIntervalNs;
        driver = new DriverLink(context.aeronContexts, errors(context), counters, intervalNs);
        gossip = GossipClient.connect(context.engineDirectory, clientContext);
        final Int2ObjectHashMap<OutStream> outs = new Int2ObjectHashMap<>();
        final Map<StreamAddress, OutStream> streams = new LinkedHashMap<>();
        for (final Mapping out : context.outs)
        {
            outs.put(out.topic(), streams.computeIfAbsent(
                out.address(), (address) -> new OutStream(address, errors(context), intervalNs)));
        }
        streams.values().forEach((stream) -> registrations.add(stream.registration));
        ins = new InStream[context.ins.size()];
        for (int i = 0; i < ins.length; i++)
        {
            final Mapping in = context.ins.get(i);
            ins[i] = new InStream(in.address(), in.topic(), gossip, counters, errors(context), intervalNs);
            registrations.add(ins[i].registration);
        }
        republisher = new Republisher(outs, gossip, context.awaitsReaders, context.origins, counters);
    }

    private ErrorHandler errors(final Context context)
    {
        return new BridgeErrors(context.errorHandler, counters);
    }

    /**
     * Attach to the engine. The duty cycle connects to the media driver.
     *
     * @throws IllegalArgumentException if the context is invalid.
     * @throws IllegalStateException if there is no engine, or it refuses this client.
     */
    public static AeronBridge connect(final Context context)
    {
        context.validate();
        return new AeronBridge(context);
    }

    /** Run a duty cycle. */
    @Override
    public int doWork()
    {
        if (!state.compareAndSet(IDLE, WORKING))
        {
            return 0;
        }

        try
        {
            return work(SystemNanoClock.INSTANCE.nanoTime());
        }
        finally
        {
            if (!state.compareAndSet(WORKING, IDLE))
            {
                free();
            }
        }
    }

    private int work(final long nowNs)
    {
        int workCount = isKeeper ? gossip.keepAlive() : 0;
        workCount += driver.doWork(nowNs);
        workCount += register(nowNs);
        if (checkDeadlineNs - nowNs <= 0)
        {
            checkDeadlineNs = nowNs + intervalNs;
            checkGossip();
        }

        for (int i = 0; i < ins.length && !isGossipClosed; i++)
        {
            workCount += ins[i].poll(limit);
        }

        return workCount + republisher.poll(limit);
    }

    private int register(final long nowNs)
    {
        final Aeron aeron = driver.aeron();
        int workCount = 0;
        boolean isEach = aeron != null;
        for (int i = 0; i < registrations.size(); i++)
        {
            final Registration<?> registration = registrations.get(i);
            if (aeron == null)
            {
                registration.drop();
            }
            else
            {
                workCount += registration.step(aeron, nowNs);
                isEach &= registration.resource() != null;
            }
        }

        if (isEach != isConnected)
        {
            isConnected = isEach;
        }

        return workCount;
    }

    private void checkGossip()
    {
        if (!isGossipClosed && gossip.isClosed())
        {
            isGossipClosed = true;
            errorHandler.onError(new IllegalStateException("the bridge stopped (" +
                gossip.closeReason().explanation() + "): close it and connect again"));
        }
    }

    /** Name of this agent. */
    @Override
    public String roleName()
    {
        return "hearsay-aeron-bridge";
    }

    /**
     * Whether an Aeron message was republished from gossip, and was published there by a node, of whose id the reserved
     * value has 48 bits.
     *
     * @param reservedValue of the message's header.
     */
    public static boolean isFrom(final long reservedValue, final long nodeId)
    {
        return GossipMark.isFrom(reservedValue, nodeId);
    }

    /** Value of a counter. Any thread. */
    public long counter(final AeronBridgeCounter counter)
    {
        return counters.get(counter);
    }

    /** Values of all counters. Any thread. */
    public Map<AeronBridgeCounter, Long> counters()
    {
        final Map<AeronBridgeCounter, Long> values = new EnumMap<>(AeronBridgeCounter.class);
        for (final AeronBridgeCounter counter : AeronBridgeCounter.values())
        {
            values.put(counter, counters.get(counter));
        }

        return values;
    }

    /** Whether a media driver is running and has all streams of this bridge, with or without readers. Any thread. */
    public boolean isConnected()
    {
        return isConnected;
    }

    /** Same as {@link #close()}. */
    @Override
    public void onClose()
    {
        close();
    }

    /**
     * Disconnect from Aeron and the engine; what either has accepted is still delivered. Idempotent, any thread: a
     * running duty cycle frees all when it ends.
     */
    @Override
    public void close()
    {
        while (state.get() < CLOSING)
        {
            if (state.compareAndSet(IDLE, CLOSED))
            {
                free();
            }
            else
            {
                state.compareAndSet(WORKING, CLOSING);
            }
        }
    }

    private void free()
    {
        state.set(CLOSED);
        isConnected = false;
        driver.close();
        gossip.close();
    }

    private record Mapping(StreamAddress address, int topic)
    {
    }

    /** Configuration of a bridge. Fluent, one thread; may be reused after the bridge has connected. */
    public static final class Context
    {
        private static final int DEFAULT_LIMIT = 64;

        private final List<Mapping> outs = new ArrayList<>();
        private final List<Mapping> ins = new ArrayList<>();
        private Path engineDirectory;
        private ClientContext client;
        private Supplier<Aeron.Context> aeronContexts = Aeron.Context::new;
        private boolean awaitsReaders;
        private Origins origins = Origins.ALL;
        private ErrorHandler errorHandler = ErrorLogger.INSTANCE;
        private int limit = DEFAULT_LIMIT;
        private long retryIntervalNs = TimeUnit.SECONDS.toNanos(1);

        /** Create a configuration without streams. */
        public Context()
        {
        }

        /**
         * Directory of the engine to attach to. If it ends, the bridge waits for the next one in the same directory.
         */
        public Context engine(final Path directory)
        {
            engineDirectory = Objects.requireNonNull(directory, "directory");
            return this;
        }

        /**
         * How to attach to the engine: history, rings, gap handler, reattachment (on by default) and so on. The bridge
         * sets the topics, and whether own messages are delivered. With {@link ClientContext#manualKeepAlive}, the duty
         * cycle of the bridge keeps the client alive. This context needs its own error handler.
         */
        public Context client(final ClientContext context)
        {
            client = Objects.requireNonNull(context, "context");
            return this;
        }

        /** Directory of the media driver, if it is not Aeron's default. */
        public Context aeronDirectory(final String directory)
        {
            Objects.requireNonNull(directory, "directory");
            return aeronContexts(() -> new Aeron.Context().aeronDirectoryName(directory));
        }

        /** Gives an Aeron context for each attempt to connect; the bridge sets its error handler and invoker. */
        public Context aeronContexts(final Supplier<Aeron.Context> contexts)
        {
            aeronContexts = Objects.requireNonNull(contexts, "contexts");
            return this;
        }

        /**
         * Republish a topic. Topics that share a stream keep the order in which they are delivered.
         *
         * @param channel of Aeron. <code>term-length=1m</code> saves memory: the default takes 192 MiB of it.
         * @throws IllegalArgumentException if the topic has a stream already, or the channel is invalid.
         */
        public Context republish(final int topic, final String channel, final int streamId)
        {
            if (outs.stream().anyMatch((out) -> out.topic() == topic))
            {
                throw new IllegalArgumentException("topic " + topic + " is republished already");
            }

            outs.add(new Mapping(new StreamAddress(channel, streamId), topic));
            return this;
        }

        /**
         * Offer the messages of a stream to gossip, on any topic.
         *
         * @throws IllegalArgumentException if the channel is invalid.
         */
        public Context subscribe(final String channel, final int streamId, final int topic)
        {
            ins.add(new Mapping(new StreamAddress(channel, streamId), topic));
            return this;
        }

        /**
         * Whether gossip messages wait while nobody reads their Aeron stream, or no media driver is running. That holds
         * up all topics of the bridge. When the client's delivery ring is full, the engine's log waits, too; the engine
         * then closes the client as too slow if it takes less than a quarter of the log within
         * <code>hearsay.clientLivenessTimeout</code>.
         * <p>
         * By default they are dropped and counted; after a publication was renewed, they wait up to
         * <code>retryIntervalNs</code> for the readers to return.
         */
        public Context awaitReaders(final boolean awaitsReaders)
        {
            this.awaitsReaders = awaitsReaders;
            return this;
        }

        /**
         * Whose messages are republished: ALL by default; OWN if bridges at several nodes publish on the same stream.
         */
        public Context origins(final Origins wanted)
        {
            origins = Objects.requireNonNull(wanted, "wanted");
            return this;
        }

        /**
         * Handler of errors, called on the agent's thread; by default they are printed. Repeated errors are reported
         * once. Unless {@link #client} is set, it also gets those of the client.
         */
        public Context errorHandler(final ErrorHandler handler)
        {
            errorHandler = Objects.requireNonNull(handler, "handler");
            return this;
        }

        /**
         * Limit of a duty cycle, at least 1: messages from gossip, and fragments from each Aeron stream. 64 by default.
         */
        public Context limit(final int count)
        {
            limit = (int)requirePositive("limit", count);
            return this;
        }

        /**
         * Interval for looking for a media driver, for repeating what it refused, and for checking whether the engine
         * closed the client; at least 1 ns, 1 s by default.
         */
        public Context retryIntervalNs(final long intervalNs)
        {
            retryIntervalNs = requirePositive("retryIntervalNs", intervalNs);
            return this;
        }

        private static long requirePositive(final String name, final long value)
        {
            if (value < 1)
            {
                throw new IllegalArgumentException(name + "=" + value + " is not in 1 … " + Long.MAX_VALUE);
            }

            return value;
        }

        private void validate()
        {
            if (engineDirectory == null)
            {
                throw new IllegalArgumentException("engine is not set");
            }
            if (outs.isEmpty() && ins.isEmpty())
            {
                throw new IllegalArgumentException("nothing to bridge: neither republish nor subscribe is set");
            }

            for (final Mapping out : outs)
            {
                if (ins.stream().anyMatch((in) -> in.address().isSamePlace(out.address())))
                {
                    throw new IllegalArgumentException(out.address() + " is both read and published on");
                }
            }
        }

        private ClientContext clientContext()
        {
            final ClientContext chosen = client != null ? client :
                new ClientContext().reattach(true).errorHandler(errorHandler);
            return outs.isEmpty() ? chosen.publishOnly() :
                chosen.deliverLocal(origins != Origins.OTHERS)
                    .topics(outs.stream().mapToInt(Mapping::topic).toArray());
        }
    }
}
