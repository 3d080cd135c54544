package io.hearsay.aeron;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.aeron.Aeron;
import io.hearsay.engine.ClientContext;
import io.hearsay.internal.aeron.BridgeOptions;
import io.hearsay.internal.aeron.DefaultAeronBridge;
import io.hearsay.internal.aeron.LoopMarker;
import io.hearsay.internal.aeron.StreamAddress;
import io.hearsay.internal.aeron.StreamMapping;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.shm.JvmFlags;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;

/**
 * Republishes Hearsay messages on Aeron streams, and publishes messages from other Aeron streams to the cluster. The
 * bridge is an Agrona agent that the application runs. Once connected, it never blocks, and allocates only to
 * report an error.
 * <p>
 * Back pressure propagates in both directions. Messages for a stream without subscribers are dropped and reported,
 * unless {@link Context#awaitSubscribers} is enabled. Messages that an Aeron publication has accepted are lost if the
 * media driver dies. To prevent loops, republished messages are marked in their reserved value and are never published
 * to a cluster again.
 * <p>
 * The bridge reconnects after the media driver or the engine restarts. Only one thread may call {@link #doWork()}; all
 * other methods are thread-safe.
 */
public interface AeronBridge extends Agent, AutoCloseable
{
    /**
     * Creates a bridge and attaches it to the engine. The bridge connects to the media driver later, in
     * {@link #doWork()}.
     *
     * @param context the bridge configuration.
     * @return the bridge, which the caller must run and close.
     * @throws IllegalArgumentException if the configuration is invalid.
     * @throws IllegalStateException if no engine is running or the engine rejects the client.
     */
    static AeronBridge connect(final Context context)
    {
        Objects.requireNonNull(context, "context").validate();
        return new DefaultAeronBridge(context.options());
    }

    /**
     * Maintains the bridge's connections to Hearsay and Aeron, and forwards pending messages between the two systems.
     *
     * @return the amount of work done, or 0 if the bridge is idle or closed.
     */
    @Override
    int doWork();

    /** Returns the agent name, {@code hearsay-aeron-bridge}. */
    @Override
    String roleName();

    /**
     * Checks whether an Aeron message is a republished Hearsay message from the given node.
     *
     * @param reservedValue the reserved value from the Aeron message header.
     * @param nodeId the node ID, of which only the low 48 bits are compared.
     * @return true if the reserved value contains the bridge marker and the node ID.
     */
    static boolean isFrom(final long reservedValue, final long nodeId)
    {
        return LoopMarker.isFrom(reservedValue, nodeId);
    }

    /**
     * Reads one counter.
     *
     * @param counter the counter to read.
     * @return the total since the bridge was created.
     */
    long counter(AeronBridgeCounter counter);

    /**
     * Reads all counters.
     *
     * @return a new map with the total of each counter since the bridge was created.
     */
    Map<AeronBridgeCounter, Long> counters();

    /**
     * Checks the connection to the media driver.
     *
     * @return true if the driver has registered all of the bridge's streams, even if no application uses them yet.
     */
    boolean isConnected();

    /** Closes this bridge. Agrona's agent runner calls this method when it stops. */
    @Override
    void onClose();

    /**
     * Disconnects this bridge from Aeron and from the Hearsay engine. Messages that Aeron or the engine has already
     * accepted from the bridge are still delivered. If the bridge is in a duty cycle, its resources are released when
     * that cycle ends. Idempotent.
     */
    @Override
    void close();

    /**
     * The configuration of an {@link AeronBridge}. A context is not thread-safe, and may be reused after connecting.
     */
    final class Context
    {
        private static final int DEFAULT_LIMIT = 64;

        private final List<StreamMapping> outputs = new ArrayList<>();
        private final List<StreamMapping> inputs = new ArrayList<>();
        private Path engineDirectory;
        private ClientContext client;
        private Supplier<Aeron.Context> aeronContexts = Aeron.Context::new;
        private boolean awaitsSubscribers;
        private Origins origins = Origins.ALL;
        private ErrorHandler errorHandler = ErrorLogger.INSTANCE;
        private int limit = DEFAULT_LIMIT;
        private long retryIntervalNs = TimeUnit.SECONDS.toNanos(1);

        /** Creates a configuration with default values and no streams. */
        public Context()
        {
            JvmFlags.require();
        }

        /**
         * Sets the engine to attach to (required). By default, the bridge reattaches after an engine restart.
         *
         * @param directory the engine directory.
         * @return this context.
         */
        public Context engine(final Path directory)
        {
            engineDirectory = Objects.requireNonNull(directory, "directory");
            return this;
        }

        /**
         * Replaces the options of the bridge's Hearsay client. The default options set an error handler and enable
         * reattachment after an engine restart. To keep that behavior, configure both in the given context.
         * <p>
         * The bridge always overrides the topic filter and the {@code deliverLocal} option. If
         * {@link ClientContext#manualKeepAlive(boolean)} is enabled, the bridge sends the client's heartbeats from its
         * duty cycle.
         *
         * @param context the options of the client that attaches to the engine.
         * @return this context.
         */
        public Context client(final ClientContext context)
        {
            client = Objects.requireNonNull(context, "context");
            return this;
        }

        /**
         * Overrides Aeron's default media driver directory. Replaces any supplier set with {@link #aeronContexts}.
         *
         * @param directory the media driver directory.
         * @return this context.
         */
        public Context aeronDirectory(final String directory)
        {
            Objects.requireNonNull(directory, "directory");
            return aeronContexts(() -> new Aeron.Context().aeronDirectoryName(directory));
        }

        /**
         * Configures the bridge's Aeron client. The bridge replaces the error handler in each supplied Aeron context.
         * The bridge also runs Aeron's client conductor itself.
         *
         * @param contexts supplies a new Aeron context for each connection attempt.
         * @return this context.
         */
        public Context aeronContexts(final Supplier<Aeron.Context> contexts)
        {
            aeronContexts = Objects.requireNonNull(contexts, "contexts");
            return this;
        }

        /**
         * Republishes the messages of a Hearsay topic on an Aeron stream. If several topics share a stream, their
         * messages are republished in the order in which Hearsay delivered them.
         *
         * @param topic the topic to republish.
         * @param channel the Aeron channel URI. Consider adding {@code term-length=1m} to save memory, because an IPC
         *     publication takes 192 MiB by default.
         * @param streamId the Aeron stream ID.
         * @return this context.
         * @throws IllegalArgumentException if the topic is already republished or the channel is invalid.
         */
        public Context republish(final int topic, final String channel, final int streamId)
        {
            if (outputs.stream().anyMatch((out) -> out.topic() == topic))
            {
                throw new IllegalArgumentException(
                    "Topic " + topic + " is already republished. A topic can have only one Aeron stream.");
            }

            outputs.add(new StreamMapping(new StreamAddress(channel, streamId), topic));
            return this;
        }

        /**
         * Subscribes to an Aeron stream and publishes its messages to the cluster.
         *
         * @param channel the Aeron channel URI.
         * @param streamId the Aeron stream ID.
         * @param topic the Hearsay topic on which the messages are published.
         * @return this context.
         * @throws IllegalArgumentException if the channel is invalid.
         */
        public Context subscribe(final String channel, final int streamId, final int topic)
        {
            inputs.add(new StreamMapping(new StreamAddress(channel, streamId), topic));
            return this;
        }

        /**
         * Sets whether the bridge waits when it cannot forward a message to Aeron, because the Aeron stream has no
         * subscriber or the media driver is down. By default, the bridge drops and reports the message.
         * <p>
         * A long wait can cause the Hearsay engine to disconnect the bridge. A waiting bridge reads no messages on any
         * topic, so the engine's message log eventually fills and causes back pressure. From that moment, the bridge
         * must read a quarter of the log within {@code hearsay.clientLivenessTimeout} to stay connected.
         * <p>
         * After opening an Aeron publication, the bridge always gives subscribers one
         * {@linkplain #retryIntervalNs(long) retry interval} to connect, regardless of this setting.
         *
         * @param awaitsSubscribers true to wait for a subscriber, false to drop the messages.
         * @return this context.
         */
        public Context awaitSubscribers(final boolean awaitsSubscribers)
        {
            this.awaitsSubscribers = awaitsSubscribers;
            return this;
        }

        /**
         * Selects the Hearsay nodes whose messages this bridge forwards to Aeron. If bridges on several nodes publish
         * to the same Aeron stream, use {@link Origins#LOCAL} to avoid duplicates.
         *
         * @param filter the nodes whose messages are forwarded; the default is {@link Origins#ALL}.
         * @return this context.
         */
        public Context origins(final Origins filter)
        {
            origins = Objects.requireNonNull(filter, "filter");
            return this;
        }

        /**
         * Sets the handler for bridge errors. By default, errors are logged. Consecutive identical errors are reported
         * once.
         * <p>
         * Dropped messages are errors. For each stream and reason, the first drop is reported at once, and further
         * drops once per minute and when the bridge closes, which may happen on another thread.
         * <p>
         * The handler also receives the errors of the bridge's Hearsay client, unless that client is configured with
         * {@link #client(ClientContext)}.
         *
         * @param handler the handler. It receives bridge errors on the agent thread, but may receive client errors on
         *     another thread.
         * @return this context.
         */
        public Context errorHandler(final ErrorHandler handler)
        {
            errorHandler = Objects.requireNonNull(handler, "handler");
            return this;
        }

        /**
         * Sets how many Hearsay messages one duty cycle polls. The same limit applies to each Aeron stream's fragments.
         *
         * @param count the poll limit; the default is 64.
         * @return this context.
         * @throws IllegalArgumentException if the limit is not positive.
         */
        public Context limit(final int count)
        {
            limit = (int)requirePositive("limit", count);
            return this;
        }

        /**
         * Sets the interval for reconnecting to the media driver, retrying failed stream registrations, and checking
         * whether the engine has closed the client.
         *
         * @param intervalNs the interval in nanoseconds; the default is one second.
         * @return this context.
         * @throws IllegalArgumentException if the interval is not positive.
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
                throw new IllegalArgumentException("Invalid " + name + "=" + value + ": the value must be positive.");
            }

            return value;
        }

        private void validate()
        {
            if (engineDirectory == null)
            {
                throw new IllegalArgumentException(
                    "The engine directory is not set. Call engine(Path) on the context.");
            }
            if (outputs.isEmpty() && inputs.isEmpty())
            {
                throw new IllegalArgumentException("The bridge has no streams. Call republish() or subscribe().");
            }

            for (final StreamMapping out : outputs)
            {
                if (inputs.stream().anyMatch((in) -> in.address().isSameStream(out.address())))
                {
                    throw new IllegalArgumentException(
                        "Aeron stream " + out.address() + " is both an input and an output. Use different stream IDs.");
                }
            }
        }

        private BridgeOptions options()
        {
            final BridgeOptions.Streams streams = new BridgeOptions.Streams(
                List.copyOf(outputs), List.copyOf(inputs), awaitsSubscribers, origins);
            return new BridgeOptions(
                engineDirectory, clientContext(), aeronContexts, streams, errorHandler, limit, retryIntervalNs);
        }

        private ClientContext clientContext()
        {
            final ClientContext chosen = client != null ? client :
                new ClientContext().reattach(true).errorHandler(errorHandler);
            return outputs.isEmpty() ? chosen.publishOnly(true) :
                chosen.deliverLocal(origins != Origins.REMOTE)
                    .topics(outputs.stream().mapToInt(StreamMapping::topic).toArray());
        }
    }
}
