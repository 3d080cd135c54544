package io.hearsay.internal.node;

import java.nio.file.Path;
import java.util.function.Function;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHeader;
import io.hearsay.internal.client.DeliveredHeader;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.launch.EngineInputs;
import io.hearsay.internal.launch.EngineLauncher;
import io.hearsay.internal.options.EngineFactory;
import io.hearsay.internal.options.EngineOptions;
import io.hearsay.internal.provider.NodeFactory;

/** Implements the static factory methods of {@link Hearsay}, {@link GossipEngine} and {@link GossipClient}. */
public final class DefaultFactory
    implements NodeFactory<HearsayBuilder>, EngineFactory<GossipEngine, GossipClient, ClientContext, MessageHeader>
{
    @Override
    public HearsayBuilder newBuilder()
    {
        return new NodeBuilder();
    }

    @Override
    public EngineOptions newOptions(final Function<String, String> properties)
    {
        return new EngineInputs(properties);
    }

    @Override
    public EngineOptions optionsOf(final HearsayBuilder builder)
    {
        if (builder instanceof NodeBuilder nodeBuilder)
        {
            return nodeBuilder.engineOptions();
        }
        throw new IllegalArgumentException("The builder must come from Hearsay.builder(), not from a proxy or a mock.");
    }

    @Override
    public GossipEngine launch(final EngineOptions options)
    {
        return new EngineLauncher((EngineInputs)options, null, resources -> {}).launch();
    }

    @Override
    public GossipEngine engineOf(final Hearsay node)
    {
        if (node instanceof Node owner)
        {
            return owner.engine();
        }
        throw new IllegalArgumentException("The node must come from Hearsay.builder(), not from a proxy or a mock.");
    }

    @Override
    public GossipClient connect(final Path directory, final ClientContext context)
    {
        return EngineClient.connect(directory, context, Host.CURRENT.get());
    }

    @Override
    public MessageHeader newHeader(final long nodeId, final long sequence, final int topic)
    {
        return new DeliveredHeader(nodeId, sequence, topic);
    }
}
