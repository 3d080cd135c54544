package io.hearsay;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.engine.CounterReader;
import io.hearsay.internal.engine.EngineAgent;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.keys.OfferedKeys;
import io.hearsay.internal.shm.JvmFlags;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * One node: sockets, protocol and shared memory around one agent. It runs in a thread of its own, or, with
 * {@link Context#externalAgent(boolean)}, wherever the caller runs {@link #agent()}. Applications use it through
 * {@link GossipClient}. Any thread may call all methods, also after the close.
 */
public final class GossipEngine implements AutoCloseable
{
    final Host host;
    private final EngineAgent agent;
    private final Consumer<String> metadata;
    private final EngineThread thread;
    private final DiscoveryRefresh discovery;
    final CounterReader counters;
    private final OfferedKeys offeredKeys;
    private final Path directory;
    private final String localAddress;
    private volatile boolean isClosing;

    GossipEngine(
        final Host host,
        final EngineAgent agent,
        final Consumer<String> metadata,
        final EngineThread thread,
        final DiscoveryRefresh discovery,
        final CounterReader counters,
        final OfferedKeys offeredKeys,
        final Path directory,
        final String localAddress)
    {
        this.host = host;
        this.agent = agent;
        this.metadata = metadata;
        this.thread = thread;
        this.discovery = discovery;
        this.counters = counters;
        this.offeredKeys = offeredKeys;
        this.directory = directory;
        this.localAddress = localAddress;
    }

    /**
     * Start a node. If that fails, nothing is left behind.
     *
     * @throws IllegalArgumentException if the context is invalid, naming property, value and range.
     * @throws IllegalStateException if a live engine holds the directory, or the heap is too small for a passphrase.
     * @throws java.io.UncheckedIOException if sockets or files cannot be opened, for example because the port is taken.
     */
    public static GossipEngine launch(final Context context)
    {
        return new EngineLauncher(context, resources -> {}).launch();
    }

    /**
     * The agent, to be run by the caller in an AgentRunner, AgentInvoker or CompositeAgent, which also closes it.
     *
     * @throws IllegalStateException if the engine has a thread of its own.
     */
    public Agent agent()
    {
        if (thread != null)
        {
            throw new IllegalStateException("this engine runs in its own thread: set externalAgent(true) to run it");
        }

        return agent;
    }

    /** As {@link #newClient(ClientContext)}, with the default options. */
    public GossipClient newClient()
    {
        return newClient(new ClientContext());
    }

    /**
     * Attach a client. The caller closes it. A thread that runs the engine itself sets
     * {@link ClientContext#engineInvoker}.
     *
     * @throws IllegalStateException if the engine is closed, or as many clients are attached as it takes.
     */
    public GossipClient newClient(final ClientContext context)
    {
        return GossipClient.connect(directory, context, host);
    }

    /** Directory that clients of other processes connect to. */
    public Path directory()
    {
        return directory;
    }

    /** Host and port that the node receives at, with the real port if 0 was requested. */
    public String localAddress()
    {
        return localAddress;
    }

    /**
     * Id of this incarnation of the node, the origin of what it publishes. The node takes another one if somebody else
     * uses the same, or if the clock is set by more than a second.
     */
    public long nodeId()
    {
        return agent.nodeId();
    }

    /**
     * Value of one of the {@linkplain #counters() counters}.
     *
     * @throws IllegalArgumentException if there is none with this name.
     */
    public long counter(final String name)
    {
        return counters.get(CounterDescriptor.of(CounterScope.ENGINE).stream()
            .filter(descriptor -> descriptor.label().equals(name)).findFirst()
            .orElseThrow(() -> new IllegalArgumentException("there is no counter " + name + ", see counters()")));
    }

    /**
     * Counters of the engine by name, as <code>hearsay stat</code> shows them. They keep their last values after the
     * close.
     */
    public Map<String, Long> counters()
    {
        final Map<String, Long> values = new LinkedHashMap<>();
        for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
        {
            values.put(descriptor.label(), counters.get(descriptor));
        }

        return values;
    }

    /**
     * Wait until the cluster has so many members, this node included, at most <code>timeoutNs</code>. False on timeout,
     * if the engine is closed, or if the thread is interrupted, which it stays. The thread that runs the engine calls
     * {@link GossipClient#awaitMembers}.
     */
    public boolean awaitMembers(final int count, final long timeoutNs)
    {
        return new Wait(host, null).await(
            count,
            timeoutNs,
            () -> isClosing || isClosed() ? Wait.CLOSED : counters.get(CounterDescriptor.MEMBERS));
    }

    /**
     * The nodes of the cluster, this one and those that are gone for less than an hour included; at most
     * <code>hearsay.statusRows</code>, and none once the engine is closed.
     */
    public List<Member> members()
    {
        return Member.listOf(counters.members());
    }

    /**
     * Change what other nodes see beside this one's name, see {@link Member#metadata()}: its role, its zone, where it
     * serves. The option <code>hearsay.metadata</code> is what it begins with.
     *
     * @param text of up to 1 024 bytes in UTF-8.
     */
    public void metadata(final String text)
    {
        metadata.accept(text);
    }

    /**
     * Change keys from the engine's own process, also with keys that are in no file. Not for the thread
     * that runs the engine. The caller closes the control.
     *
     * @throws IllegalStateException if the engine is closed.
     */
    public EngineControl control()
    {
        return control(null);
    }

    /**
     * Change keys from the thread that runs the engine, also with keys that are in no file.
     *
     * @param engineInvoker of {@link #agent()}, invoked while a call waits.
     * @throws IllegalStateException if the engine is closed.
     */
    public EngineControl control(final AgentInvoker engineInvoker)
    {
        return EngineControl.connect(directory, engineInvoker, offeredKeys, host);
    }

    /**
     * Queries all discovery sources in the calling thread, for example after the cluster has changed. Blocks until
     * their lookups have finished. Thread-safe.
     *
     * @throws RuntimeException if a custom {@link Discovery} fails.
     */
    public void discover()
    {
        discovery.refreshNow();
    }

    boolean isCloseRequested()
    {
        return isClosing;
    }

    /** Whether the engine has ended, by {@link #close()} or by itself, and released all its memory and files. */
    public boolean isClosed()
    {
        return agent.released().getCount() == 0;
    }

    /**
     * Close the engine once enough peers have what its clients offered, or after <code>closeTimeout</code>; messages
     * that are lost then are counted (<code>close-abandoned</code>) and reported. Open clients are notified first, and
     * can offer nothing more. Idempotent, any thread.
     * <p>
     * An engine with its own thread is closed when this returns, unless that thread calls. Otherwise the agent leaves
     * in its next duty cycles, or when its runner closes it, and this does not wait for it.
     */
    @Override
    public void close()
    {
        requestClose();
        if (thread != null && thread.isCurrent())
        {
            final Thread closer = new Thread(thread::close, "hearsay-closer");
            closer.setDaemon(true);
            closer.start();
            return;
        }

        CloseHelper.close(thread);
    }

    void requestClose()
    {
        isClosing = true;
        discovery.close();
        agent.requestClose();
    }

    /**
     * Options of an engine. A setter replaces the system property <code>hearsay.*</code> of the same option. Fluent,
     * one thread; for one engine.
     */
    public static final class Context
    {
        private final EngineInputs inputs;

        /**
         * Start with the system properties, and the defaults for all others.
         *
         * @throws IllegalArgumentException if a property is no option, or its value is out of range.
         * @throws IllegalStateException if the JVM lacks a flag, naming it and where to put it.
         */
        public Context()
        {
            this(Host.CURRENT.get()::property);
            EngineProperty.requireKnown(System.getProperties().stringPropertyNames());
        }

        Context(final Function<String, String> properties)
        {
            JvmFlags.require();
            inputs = new EngineInputs(properties);
        }

        /** Address to receive at, <code>host:port</code>; port 0 takes a free one. */
        public Context bind(final String address)
        {
            return option(EngineProperty.BIND.key(), address);
        }

        /** Directory for the engine's files, created for its owner only. */
        public Context directory(final Path path)
        {
            return option(EngineProperty.DIRECTORY.key(), path.toString());
        }

        /** Name that others see, and that tools on this machine take: letters, digits, dot, underscore and hyphen. */
        public Context nodeName(final String name)
        {
            return option(EngineProperty.NODE_NAME.key(), name);
        }

        /**
         * Address at which others reach this node, if it does not bind to it (NAT, containers): <code>host:port</code>
         * or <code>[v6]:port</code>, with a literal or a name as host. The discovery may list it, too.
         */
        public Context advertise(final String address)
        {
            return option(EngineProperty.ADVERTISE.key(), address);
        }

        /** Directory for a journal only: all messages are also kept in files there, and survive a restart. */
        public Context journal(final Path path)
        {
            return option(EngineProperty.JOURNAL.key(), path.toString());
        }

        /**
         * Where the other nodes are: <code>host:port</code>, <code>file:PATH</code>, <code>dns:NAME:PORT</code> or
         * <code>dns:SERVICE</code>, any number of them.
         */
        public Context discovery(final String... sources)
        {
            return option(EngineProperty.DISCOVERY.key(), String.join(",", sources));
        }

        /** A registry of your own that knows where the other nodes are, besides the places that are given as text. */
        public Context discovery(final Discovery discovery)
        {
            inputs.customDiscovery = Objects.requireNonNull(discovery, "registry");
            return this;
        }

        /** Passphrase that all nodes of the cluster share. */
        public Context passphrase(final String passphrase)
        {
            return passphrase(passphrase.toCharArray());
        }

        /** Passphrase that all nodes of the cluster share; copied, and the launch overwrites the copy. */
        public Context passphrase(final char[] passphrase)
        {
            inputs.secret.passphrase = passphrase.clone();
            return this;
        }

        /** File whose first line is the passphrase of the cluster, accessible by its owner only. */
        public Context passphraseFile(final Path file)
        {
            inputs.secret.passphraseFile = file;
            return this;
        }

        /**
         * File with the key of the cluster, as written by <code>keygen</code>, accessible by its owner only. Several
         * while the cluster changes its key: all are accepted, the first one is used for sending.
         */
        public Context keyFile(final Path... files)
        {
            inputs.secret.keyFiles = List.of(files);
            return this;
        }

        /**
         * Take part as a member that the cluster's operator named, with a key of its own. Nodes with the cluster's key
         * alone are no longer heard.
         *
         * @param identity  file that <code>keygen --identity</code> wrote, accessible by its owner only.
         * @param trustList file with the list of members. The engine follows changes of it, on whichever node.
         */
        public Context identity(final Path identity, final Path trustList)
        {
            return option(EngineProperty.IDENTITY.key(), identity.toString())
                .option(EngineProperty.TRUST.key(), trustList.toString());
        }

        /** Send everything in clear text: anybody can read, forge and change messages. */
        public Context insecure()
        {
            inputs.secret.isInsecure = true;
            return this;
        }

        /**
         * Name of the cluster, empty by default. It is part of the key: nodes with different names do not hear each
         * other, even with the same key file or passphrase.
         */
        public Context cluster(final String name)
        {
            return option(EngineProperty.CLUSTER.key(), name);
        }

        /**
         * Set an option by the name of its system property, for example <code>"hearsay.algorithm"</code>, to a text as
         * that takes it.
         *
         * @throws IllegalArgumentException if there is no such option, or its value is out of range.
         */
        public Context option(final String key, final String text)
        {
            inputs.set(key, text);
            return this;
        }

        /**
         * Set a numeric option by the name of its system property, in its base unit: bytes, or nanoseconds for a time.
         *
         * @throws IllegalArgumentException if there is no such option, or its value is out of range.
         */
        public Context option(final String key, final long value)
        {
            inputs.set(key, value);
            return this;
        }

        /** Number of peers that a push goes to; 3 by default. */
        public Context fanout(final int peers)
        {
            return option(EngineOption.FANOUT.key(), peers);
        }

        /** Length of the message log in bytes, a power of two. */
        public Context logLength(final long bytes)
        {
            return option(EngineOption.LOG_LENGTH.key(), bytes);
        }

        /** Longest datagram with several messages, in bytes; 0 = from the interface's MTU. */
        public Context maxDatagramLength(final int bytes)
        {
            return option(EngineOption.MAX_DATAGRAM_LENGTH.key(), bytes);
        }

        /** Idle strategy of the engine's own thread, for this engine only. */
        public Context idleStrategy(final IdleStrategy strategy)
        {
            inputs.idleStrategy = Objects.requireNonNull(strategy, "idleStrategy");
            return this;
        }

        /** Factory of the engine's own thread. */
        public Context threadFactory(final ThreadFactory factory)
        {
            inputs.threadFactory = Objects.requireNonNull(factory, "threadFactory");
            return this;
        }

        /**
         * Handler of errors, called each time after the engine's error log, by any thread. By default
         * {@link System.Logger} "io.hearsay" gets each distinct error once. Only with {@link Hearsay} may it block.
         */
        public Context errorHandler(final ErrorHandler handler)
        {
            inputs.errorHandler = Objects.requireNonNull(handler, "errorHandler");
            return this;
        }

        /** Insert a layer between engine and sockets, for tests. */
        Context transportDecorator(final UnaryOperator<PacketTransport> decorator)
        {
            inputs.transportDecorator = decorator;
            return this;
        }

        /** Seed of the protocol's random choices, for tests; keys and ids do not depend on it. */
        Context seed(final long value)
        {
            inputs.seed = value;
            return this;
        }

        /** Whether the caller runs {@link GossipEngine#agent()}, so that launch starts no thread for it. */
        public Context externalAgent(final boolean isExternal)
        {
            inputs.isExternalAgent = isExternal;
            return this;
        }

        /**
         * Fill in what was not set, and check everything. Called by launch; further calls change nothing.
         *
         * @throws IllegalArgumentException naming the property, the value and what is allowed.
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
