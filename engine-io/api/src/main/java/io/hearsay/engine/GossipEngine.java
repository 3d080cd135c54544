package io.hearsay.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;

import io.hearsay.Discovery;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Member;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionText;
import io.hearsay.internal.host.Arguments;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.launch.EngineInputs;
import io.hearsay.internal.launch.EngineLauncher;
import io.hearsay.internal.launch.OwnerView;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.NodeBuilder;
import io.hearsay.internal.node.WarmUp;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * A cluster node, consisting of the gossip protocol, its sockets and the memory that it shares with clients.
 * Applications publish and receive messages through a {@link GossipClient}.
 * <p>
 * The engine runs on a dedicated thread by default. With {@link Context#externalAgent(boolean)}, the application runs
 * {@link #agent()} instead. All methods are thread-safe, even after the engine has closed.
 */
public interface GossipEngine extends AutoCloseable
{
    /**
     * Starts a node. A failed launch releases all resources that it had acquired. This method allocates.
     *
     * @param context the options, which can be used for only one engine.
     * @return the new engine, which the caller must close.
     * @throws IllegalArgumentException if an option is invalid.
     * @throws IllegalStateException if the context has already been used, another engine is running in the directory,
     *     or the JVM has too little direct memory, or too little heap to derive a key from a passphrase.
     * @throws java.io.UncheckedIOException if a socket or file cannot be opened, for example because the port is in
     *     use.
     */
    static GossipEngine launch(final Context context)
    {
        Objects.requireNonNull(context, "context");
        return new EngineLauncher(context.inputs, null, OwnerView.NONE, (resources, engine) -> {})
            .launch(() -> WarmUp.preload(context.inputs, NodeBuilder::new));
    }

    /**
     * Returns the engine of a node, for counters and allocation-free clients.
     *
     * @param node a node from {@link Hearsay#builder()}.
     * @return the engine. Closing it also closes the node.
     * @throws IllegalStateException if the node has not been started, or is attached to an engine that it does not own.
     */
    static GossipEngine of(final Hearsay node)
    {
        Objects.requireNonNull(node, "node");
        return Node.of(node).engine();
    }

    /**
     * Changes the options of a node's engine directly, for example to set its idle strategy or thread factory. This
     * method allocates.
     *
     * @param builder a builder from {@link Hearsay#builder()}.
     * @param customizer receives the options immediately. It must not enable {@link Context#externalAgent}.
     * @return the builder.
     * @throws IllegalStateException if the builder has already created a node.
     */
    static HearsayBuilder configure(final HearsayBuilder builder, final Consumer<Context> customizer)
    {
        Objects.requireNonNull(builder, "builder");
        Objects.requireNonNull(customizer, "customizer");
        customizer.accept(new Context(NodeBuilder.of(builder).engineOptions()));
        return builder;
    }

    /**
     * Returns the agent that performs the engine's duty cycle. A {@code CompositeAgent} closes its agents in order, so
     * put this agent last. The others can then still publish while they close.
     * <p>
     * After {@link #close()}, the agent throws an expected <code>AgentTerminationException</code>. That stops its
     * runner or invoker, which closes any other agents in the same {@code CompositeAgent}. To keep them running, close
     * the engine with {@link #requestClose()}.
     *
     * @return the agent, which the caller must run and close, for example with an {@link AgentInvoker}.
     * @throws IllegalStateException if {@link Context#externalAgent} is not enabled.
     */
    Agent agent();

    /**
     * Returns an idle strategy that blocks until this engine has work, for an <code>AgentRunner</code> that runs only
     * {@link #agent()}. It delays any other agent on the same thread by up to one second. This method allocates.
     *
     * @return the idle strategy, which only the thread that runs the agent may call.
     * @throws IllegalStateException if {@link Context#externalAgent} is not enabled.
     */
    IdleStrategy blockingIdleStrategy();

    /**
     * Attaches a client with the default options. It does not receive the messages that reached the engine before this
     * call. To include them, set {@link ClientContext#history}. This method allocates.
     *
     * @return a new client, which the caller must close.
     * @throws IllegalStateException if the engine is closed or has reached <code>hearsay.maxClients</code>.
     */
    GossipClient newClient();

    /**
     * Attaches a client. Any thread may call this method, even before the engine's first duty cycle.
     * This method allocates.
     *
     * @param context the client options.
     * @return a new client, which the caller must close.
     * @throws IllegalArgumentException if the options conflict with each other.
     * @throws IllegalStateException if the engine is closed or has reached <code>hearsay.maxClients</code>.
     */
    GossipClient newClient(ClientContext context);

    /**
     * Returns the directory that contains the engine's shared-memory files.
     *
     * @return the path that other processes pass to {@link GossipClient#attach(Path)}.
     */
    Path directory();

    /**
     * Returns the address to which the engine is bound.
     *
     * @return the address as <code>host:port</code>, with the assigned port if port 0 was requested.
     */
    String localAddress();

    /**
     * Returns this node's current ID. The ID changes if another node uses the same ID, or if the system clock jumps by
     * more than a second.
     *
     * @return the node ID, which receivers see as {@link MessageHeader#nodeId()}.
     */
    long nodeId();

    /**
     * Reads one engine counter. This method allocates.
     *
     * @param name the counter name, as listed by {@link #counters()}.
     * @return the current value.
     * @throws IllegalArgumentException if the name is unknown.
     */
    long counter(String name);

    /**
     * Reads all engine counters. After the engine has closed, the counters keep their final values. This method
     * allocates.
     *
     * @return a snapshot of the values, keyed by the names that <code>hearsay stat</code> prints.
     */
    Map<String, Long> counters();

    /**
     * Waits until the cluster has at least the given number of members.
     *
     * @param count the minimum number of members, including this node.
     * @param timeout the maximum time to wait.
     * @param unit the unit of the timeout.
     * @return true if the count was reached, or false on timeout, interrupt or close. The interrupt flag is preserved.
     * @throws IllegalStateException if the thread that runs the engine would have to wait.
     */
    boolean awaitMembers(int count, long timeout, TimeUnit unit);

    /**
     * Lists the live members, including the local node. Together with {@link #formerMembers()}, the list has at most
     * <code>hearsay.statusRows</code> members. This method allocates.
     *
     * @return a snapshot with the oldest member first, which is empty once the engine is closed.
     */
    List<Member> members();

    /**
     * Lists the members that have left or failed within the last hour. This method allocates.
     *
     * @return a snapshot with the oldest member first, which is empty once the engine is closed.
     */
    List<Member> formerMembers();

    /**
     * Replaces the {@linkplain Member#tags() tags} that this node advertises. Every member then reports an
     * {@link Member.Event#UPDATED} event. This method allocates.
     *
     * @param tags the new tags, as described for {@link Context#tags}.
     * @throws IllegalArgumentException if a tag is invalid or the tags are too long.
     * @throws IllegalStateException if the engine is closing or closed.
     */
    void updateTags(Map<String, String> tags);

    /**
     * Queries all discovery sources in the calling thread, for example after the cluster has changed. Blocks until
     * their lookups have finished. Thread-safe. This method allocates.
     *
     * @throws RuntimeException if a custom {@link Discovery} fails.
     */
    void discover();

    /**
     * Returns whether the engine has terminated, either through {@link #close()} or because of a failure.
     *
     * @return true once the engine has released its memory and files.
     */
    boolean isClosed();

    /**
     * Leaves the cluster gracefully. The engine stops accepting new messages from clients, and waits up to
     * <code>hearsay.closeTimeout</code> for peers to acknowledge the earlier messages. Messages that remain
     * unacknowledged are added to the <code>close-abandoned</code> counter and reported to the error handler. Repeated
     * calls have no further effect. This method allocates.
     * <p>
     * This method blocks until the port and the directory are released. With {@link Context#externalAgent}, the caller
     * runs the remaining duty cycles, and the runner or invoker of the {@linkplain #agent() agent} then stops. A call
     * from within the engine's own duty cycle, such as from its error handler, works like {@link #requestClose()}.
     */
    @Override
    void close();

    /**
     * Begins to {@linkplain #close() close} the engine without blocking, for a thread that must keep running other
     * agents. The following duty cycles carry out the shutdown, until {@link #isClosed()} returns true. The agent's
     * runner or invoker keeps running, even after a later call to {@link #close()}. This method allocates.
     */
    void requestClose();

    /**
     * Options for one engine. Each setter overrides the corresponding <code>hearsay.*</code> system property. This
     * class is not thread-safe.
     */
    final class Context
    {
        private final EngineInputs inputs;

        /**
         * Creates a context from the <code>hearsay.*</code> system properties and the default values.
         *
         * @throws IllegalArgumentException if a property is unknown or its value is out of range.
         * @throws IllegalStateException if a required JVM flag is missing.
         */
        public Context()
        {
            this(new EngineInputs(Host.CURRENT.get()::property));
            EngineProperty.requireKnown(System.getProperties().stringPropertyNames());
        }

        Context(final EngineInputs inputs)
        {
            this.inputs = inputs;
        }

        /**
         * Sets the local address.
         *
         * @param address the address as <code>host:port</code>. Port 0 selects a free port.
         * @return this context.
         */
        public Context bind(final String address)
        {
            return option(EngineProperty.BIND.key(), address);
        }

        /**
         * Sets the directory for the engine's shared-memory files.
         *
         * @param path the directory, which the engine creates with owner-only permissions.
         * @return this context.
         */
        public Context directory(final Path path)
        {
            Objects.requireNonNull(path, "path");
            return option(EngineProperty.DIRECTORY.key(), path.toString());
        }

        /**
         * Sets the name that identifies this node in member lists and in command-line tools.
         *
         * @param name 1 to 100 letters, digits, underscores, hyphens or dots, not starting with a dot.
         * @return this context.
         */
        public Context nodeName(final String name)
        {
            return option(EngineProperty.NODE_NAME.key(), name);
        }

        /**
         * Sets the initial {@linkplain Member#tags() tags} of this node, such as its role.
         *
         * @param tags keys of letters, digits or the characters <code>_./-</code>, and values without commas or
         *     control characters. Written as <code>key=value,key=value</code>, they may have up to 512 bytes in UTF-8.
         * @return this context.
         * @throws IllegalArgumentException if a tag is invalid or the tags are too long.
         */
        public Context tags(final Map<String, String> tags)
        {
            Arguments.requireElements(tags, "tags");
            return option(EngineProperty.TAGS.key(), OptionText.ofTags(tags));
        }

        /**
         * Sets the address at which other nodes reach this node. Use this option if that address differs from the bind
         * address, for example with NAT or in a container. If discovery returns this address, the node does not treat
         * it as a peer.
         *
         * @param address a host name or IP address with a port, as <code>host:port</code> or <code>[v6]:port</code>.
         * @return this context.
         */
        public Context advertise(final String address)
        {
            return option(EngineProperty.ADVERTISE.key(), address);
        }

        /**
         * Enables the journal, which stores broadcast messages on disk so that they survive a restart.
         *
         * @param path a directory that is used only for this journal.
         * @return this context.
         */
        public Context journal(final Path path)
        {
            Objects.requireNonNull(path, "path");
            return option(EngineProperty.JOURNAL.key(), path.toString());
        }

        /**
         * Adds sources from which the node discovers other nodes. The sources of all calls together override
         * <code>hearsay.discovery</code>.
         *
         * @param sources any number of entries in the form <code>host:port</code>, <code>file:PATH</code>,
         *     <code>dns:NAME:PORT</code> or <code>dns:SERVICE</code>.
         * @return this context.
         */
        public Context discovery(final String... sources)
        {
            Arguments.requireElements(sources, "sources");
            inputs.discovery(sources);
            return this;
        }

        /**
         * Adds a custom discovery source, which is used in addition to {@link #discovery(String...)}.
         *
         * @param discovery the source of node addresses.
         * @return this context.
         */
        public Context discovery(final Discovery discovery)
        {
            inputs.discovery(discovery);
            return this;
        }

        /**
         * Finds the other nodes through a database table, like {@link HearsayBuilder#jdbcDiscovery}.
         *
         * @param dataSource the database that all nodes share.
         * @return this context.
         */
        public Context jdbcDiscovery(final DataSource dataSource)
        {
            inputs.jdbcDiscovery(dataSource);
            return this;
        }

        /**
         * Sets the passphrase from which the cluster key is derived.
         *
         * @param passphrase the passphrase, which must be the same on all nodes.
         * @return this context.
         */
        public Context passphrase(final String passphrase)
        {
            Objects.requireNonNull(passphrase, "passphrase");
            return passphrase(passphrase.toCharArray());
        }

        /**
         * Sets the passphrase from which the cluster key is derived. This context copies the array, and erases its copy
         * when the engine is launched.
         *
         * @param passphrase the passphrase, which must be the same on all nodes.
         * @return this context.
         */
        public Context passphrase(final char[] passphrase)
        {
            Objects.requireNonNull(passphrase, "passphrase");
            inputs.passphrase(passphrase);
            return this;
        }

        /**
         * Sets the file from which the cluster passphrase is read.
         *
         * @param file a file that only its owner may access. It contains either one passphrase, or one line
         *     {@code passphrase="..."} for each passphrase. Lines that start with {@code "# "} are comments.
         * @return this context.
         */
        public Context passphraseFile(final Path file)
        {
            Objects.requireNonNull(file, "file");
            inputs.passphraseFile(file);
            return this;
        }

        /**
         * Sets the cluster key from memory, for example from a secret store.
         *
         * @param key the 32-byte key, which a key file contains as hexadecimal digits. This context copies the array,
         *     and erases its copy when the engine is launched.
         * @return this context.
         * @throws IllegalArgumentException if the key has the wrong length.
         */
        public Context key(final byte[] key)
        {
            Objects.requireNonNull(key, "key");
            inputs.key(key);
            return this;
        }

        /**
         * Sets the cluster key, or several keys during a key rotation. The node accepts packets encrypted with any of
         * the keys, and encrypts its own packets with the first key.
         *
         * @param files key files created by <code>hearsay keygen</code>. Each file must be accessible only to its
         *     owner.
         * @return this context.
         */
        public Context keyFile(final Path... files)
        {
            Arguments.requireElements(files, "files");
            inputs.keyFile(files);
            return this;
        }

        /**
         * Authenticates nodes by X.509 certificates; see {@link io.hearsay.HearsayBuilder#certificates}.
         *
         * @param directory the directory with the PEM files, which are reloaded when they change.
         * @return this context.
         */
        public Context certificates(final Path directory)
        {
            Objects.requireNonNull(directory, "directory");
            return option(EngineProperty.CERTIFICATES.key(), directory.toString());
        }

        /**
         * Disables encryption and authentication. Any host with network access can then read, forge and modify
         * messages.
         *
         * @param isInsecure true to run without a key. The default is false.
         * @return this context.
         */
        public Context insecure(final boolean isInsecure)
        {
            inputs.insecure(isInsecure);
            return this;
        }

        /**
         * Sets the cluster name. The name is an input to key derivation, so nodes with different cluster names cannot
         * communicate even if they share a key file or passphrase.
         *
         * @param name the cluster name, which is empty by default.
         * @return this context.
         */
        public Context cluster(final String name)
        {
            return option(EngineProperty.CLUSTER.key(), name);
        }

        /**
         * Sets any option from a string.
         *
         * @param key the name of the option's system property, for example <code>"hearsay.algorithm"</code>.
         * @param text the value, in the same format as the system property.
         * @return this context.
         * @throws IllegalArgumentException if the option is unknown or the value is out of range.
         */
        public Context option(final String key, final String text)
        {
            Objects.requireNonNull(key, "key");
            inputs.set(key, text);
            return this;
        }

        /**
         * Sets the number of members that must have a broadcast message or table write for its delivery to be
         * confirmed. With a majority of the cluster, only one side of a network partition confirms messages.
         *
         * @param count the number of members, including this node. The default of 0 requires half of the members. With
         *     1, a partitioned node acts as the whole cluster.
         * @return this context.
         * @throws IllegalArgumentException if the value is out of range.
         */
        public Context minMembers(final int count)
        {
            return option(EngineOption.MIN_MEMBERS.key(), String.valueOf(count));
        }

        /**
         * Lets the majority continue at full speed beside a member that stays slow. Broadcasts and receipts stop
         * waiting for a minority that trails by this time, which can then get gaps. Use the same value on all nodes.
         *
         * @param lag a time from 50 ms to 1 h, or zero (the default) to slow down for every member that can keep up
         *     within <code>deliveryTimeout</code>.
         * @return this context.
         */
        public Context maxLag(final Duration lag)
        {
            Objects.requireNonNull(lag, "lag");
            return option(EngineOption.MAX_LAG.key(), TimeUnit.NANOSECONDS.convert(lag) + "ns");
        }

        /**
         * Sets the capacity of the in-memory log that retains messages for delivery and retransmission.
         *
         * @param bytes the capacity in bytes, which must be a power of two.
         * @return this context.
         * @throws IllegalArgumentException if the value is out of range.
         */
        public Context logLength(final long bytes)
        {
            return option(EngineOption.LOG_LENGTH.key(), String.valueOf(bytes));
        }

        /**
         * Sets the idle strategy of the engine thread. This option cannot be combined with {@link #externalAgent}.
         *
         * @param strategy the idle strategy, which must not be shared with another engine.
         * @return this context.
         */
        public Context idleStrategy(final IdleStrategy strategy)
        {
            inputs.idleStrategy(strategy);
            return this;
        }

        /**
         * Sets the factory for the engine thread. This option cannot be combined with {@link #externalAgent}.
         *
         * @param factory the thread factory.
         * @return this context.
         */
        public Context threadFactory(final ThreadFactory factory)
        {
            inputs.threadFactory(factory);
            return this;
        }

        /**
         * Sets the handler that receives each error after it has been written to the engine's error log. By default,
         * each distinct error is logged once to the {@link System.Logger} named "io.hearsay".
         *
         * @param handler a thread-safe handler. It is allowed to block only if the engine belongs to a
         *     {@link Hearsay} node.
         * @return this context.
         */
        public Context errorHandler(final ErrorHandler handler)
        {
            inputs.errorHandler(handler);
            return this;
        }

        /**
         * Sets whether the application runs the engine's duty cycle.
         *
         * @param isExternal true if the application runs {@link GossipEngine#agent()}. The default is false, which
         *     starts a dedicated thread.
         * @return this context.
         */
        public Context externalAgent(final boolean isExternal)
        {
            inputs.externalAgent(isExternal);
            return this;
        }

        /**
         * Applies defaults and validates all options. {@link GossipEngine#launch} calls this method, and repeated calls
         * have no effect.
         *
         * @return this context.
         * @throws IllegalArgumentException if an option is invalid or conflicts with another option.
         */
        public Context conclude()
        {
            inputs.conclude();
            return this;
        }

        EngineInputs inputs()
        {
            return inputs;
        }
    }
}
