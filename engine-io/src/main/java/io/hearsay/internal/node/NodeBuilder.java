package io.hearsay.internal.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;

/** Implements {@link HearsayBuilder}. The engine's context validates and stores all options of the engine. */
public final class NodeBuilder implements HearsayBuilder
{
    static final long DEFAULT_MAX_BLOCK_NS = TimeUnit.SECONDS.toNanos(10);

    private final Host host = Host.CURRENT.get();
    private final GossipEngine.Context context = new GossipEngine.Context();
    private long maxBlockNs = DEFAULT_MAX_BLOCK_NS;
    private ErrorHandler errorHandler;
    private Path attachedDirectory;
    private boolean hasEngineOptions;
    private boolean usesEngineThread;
    private boolean isUsed;

    @Override
    public HearsayBuilder engine(final Consumer<GossipEngine.Context> customizer)
    {
        requireUnused();
        customizer.accept(context);
        hasEngineOptions = true;
        return this;
    }

    @Override
    public HearsayBuilder attach(final Path directory)
    {
        attachedDirectory = Objects.requireNonNull(directory, "directory");
        return this;
    }

    @Override
    public HearsayBuilder maxBlockTime(final Duration time)
    {
        if (time.isNegative())
        {
            throw new IllegalArgumentException("The maxBlockTime must not be negative, but is " + time + ".");
        }
        maxBlockNs = TimeUnit.NANOSECONDS.convert(time);
        return this;
    }

    @Override
    public HearsayBuilder callbacksOnEngineThread(final boolean isEnabled)
    {
        usesEngineThread = isEnabled;
        return this;
    }

    @Override
    public HearsayBuilder onError(final Consumer<? super Throwable> handler)
    {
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
        if (errorHandler != null)
        {
            context.errorHandler(errorHandler);
        }
        final GossipEngine.Context engineContext = context;
        final EngineAccess.Options options = EngineAccess.get().conclude(engineContext);
        return new NodeOptions(host, options.settings(), options.errorHandler(), maxBlockNs,
            usesEngineThread && host == Host.REAL,
            options.hasWarmUp() && host == Host.REAL ? new WarmUp(NodeBuilder::new, options.algorithm()) : null,
            (client, errors) -> EngineAccess.get().launch(engineContext, client, errors));
    }

    private NodeOptions attachedOptions()
    {
        if (hasEngineOptions || usesEngineThread)
        {
            throw new IllegalArgumentException("Engine options have no effect on a node that attaches to the engine " +
                "in " + attachedDirectory + ". Set them in the process that runs the engine.");
        }
        final Path directory = attachedDirectory;
        return new NodeOptions(host, new Settings(), errorHandler, maxBlockNs, false, null,
            (client, errors) -> EngineAccess.get().attach(directory, client, host));
    }

    private void requireUnused()
    {
        if (isUsed)
        {
            throw new IllegalStateException("This builder has already created a node. Create a new builder.");
        }
    }
}
