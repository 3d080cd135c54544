package io.hearsay.internal.node;

import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;

import io.hearsay.Discovery;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.host.Arguments;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.launch.EngineInputs;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

/** Implements {@link HearsayBuilder}. {@link EngineInputs} validates and stores all options of the engine. */
public final class NodeBuilder implements HearsayBuilder
{
    private final Host host = Host.CURRENT.get();
    private final EngineInputs inputs = new EngineInputs(host::property);
    private ErrorHandler errorHandler;
    private Path attachedDirectory;
    private boolean hasEngineOptions;
    private boolean isUsed;

    public NodeBuilder()
    {
        EngineProperty.requireKnown(System.getProperties().stringPropertyNames());
    }

    /** Returns the implementation of a builder. */
    public static NodeBuilder of(final HearsayBuilder builder)
    {
        if (builder instanceof NodeBuilder nodeBuilder)
        {
            return nodeBuilder;
        }
        throw new IllegalArgumentException("The builder must come from Hearsay.builder(), not from a proxy or a mock.");
    }

    /** Returns the options of the engine to a caller that is about to change them. */
    public EngineInputs engineOptions()
    {
        requireUnused();
        hasEngineOptions = true;
        return inputs;
    }

    /** Offers a framework's database for JDBC discovery. Unlike an engine option, it is allowed on an attached node. */
    public void defaultDatabase(final Supplier<DataSource> database)
    {
        inputs.defaultDatabase(database);
    }

    /** Gives the node its own engine and its own key, so that it cannot join a cluster. */
    public void isolate()
    {
        attachedDirectory = null;
        engineOptions().isolate();
    }

    @Override
    public HearsayBuilder discovery(final String... sources)
    {
        Arguments.requireElements(sources, "sources");
        engineOptions().discovery(sources);
        return this;
    }

    @Override
    public HearsayBuilder discovery(final Discovery discovery)
    {
        engineOptions().discovery(discovery);
        return this;
    }

    @Override
    public HearsayBuilder jdbcDiscovery(final DataSource dataSource)
    {
        engineOptions().jdbcDiscovery(dataSource);
        return this;
    }

    @Override
    public HearsayBuilder keyFile(final Path... files)
    {
        Arguments.requireElements(files, "files");
        engineOptions().keyFile(files);
        return this;
    }

    @Override
    public HearsayBuilder key(final byte[] key)
    {
        Objects.requireNonNull(key, "key");
        engineOptions().key(key);
        return this;
    }

    @Override
    public HearsayBuilder passphrase(final String passphrase)
    {
        Objects.requireNonNull(passphrase, "passphrase");
        engineOptions().passphrase(passphrase.toCharArray());
        return this;
    }

    @Override
    public HearsayBuilder passphraseFile(final Path file)
    {
        Objects.requireNonNull(file, "file");
        engineOptions().passphraseFile(file);
        return this;
    }

    @Override
    public HearsayBuilder insecure(final boolean isInsecure)
    {
        engineOptions().insecure(isInsecure);
        return this;
    }

    @Override
    public HearsayBuilder idleStrategy(final IdleStrategy strategy)
    {
        engineOptions().idleStrategy(strategy);
        return this;
    }

    @Override
    public HearsayBuilder option(final String key, final String text)
    {
        Objects.requireNonNull(key, "key");
        requireUnused();
        hasEngineOptions |= !EngineOption.MAX_BLOCK_TIME.key().equals(key); // An attached node also has this option.
        inputs.set(key, text);
        return this;
    }

    @Override
    public HearsayBuilder attach(final Path directory)
    {
        Objects.requireNonNull(directory, "directory");
        requireUnused();
        attachedDirectory = EngineInputs.resolve(EngineProperty.DIRECTORY, directory);
        return this;
    }

    @Override
    public HearsayBuilder errorHandler(final Consumer<? super Throwable> handler)
    {
        Objects.requireNonNull(handler, "handler");
        requireUnused();
        errorHandler = handler::accept;
        return this;
    }

    @Override
    public Hearsay build()
    {
        requireUnused();
        final NodeOptions options = attachedDirectory == null ? embeddedOptions() : attachedOptions();
        isUsed = true;
        return new Node(options);
    }

    private NodeOptions embeddedOptions()
    {
        if (inputs.isExternalAgent())
        {
            throw new IllegalArgumentException("A Hearsay node does not support externalAgent(true). Run the " +
                "engine with GossipEngine.launch, and use HearsayBuilder.attach to connect the node to it.");
        }
        if (errorHandler != null)
        {
            inputs.errorHandler(errorHandler);
        }
        inputs.conclude();
        final WarmUp warmUp = inputs.hasWarmUp() && host == Host.REAL ?
            new WarmUp(NodeBuilder::new, inputs.algorithm(), inputs.get(EngineProperty.TRANSPORT)) : null;
        return new NodeOptions(host, inputs.settings(), inputs.errorHandler(), maxBlockNs(), warmUp, inputs, null);
    }

    private NodeOptions attachedOptions()
    {
        if (hasEngineOptions)
        {
            throw new IllegalArgumentException("Engine options have no effect on a node that attaches to the engine " +
                "in " + attachedDirectory + ". Set them in the process that runs the engine.");
        }
        return new NodeOptions(host, new Settings(), errorHandler, maxBlockNs(), null, null, attachedDirectory);
    }

    private long maxBlockNs()
    {
        return inputs.settings().get(EngineOption.MAX_BLOCK_TIME);
    }

    private void requireUnused()
    {
        if (isUsed)
        {
            throw new IllegalStateException("This builder has already created a node. Create a new builder.");
        }
    }
}
