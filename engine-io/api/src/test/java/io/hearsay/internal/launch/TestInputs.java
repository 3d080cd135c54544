package io.hearsay.internal.launch;

import java.util.function.UnaryOperator;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.spi.PacketTransport;

/** Sets the engine options that only tests use. */
public final class TestInputs
{
    private TestInputs()
    {
    }

    /** Wraps the engine's transport, so that a test can intercept socket operations. */
    public static GossipEngine.Context decorateTransport(
        final GossipEngine.Context context, final UnaryOperator<PacketTransport> decorator)
    {
        TestEngines.inputs(context).transportDecorator = decorator;
        return context;
    }

    /** Seeds the protocol's random choices. Keys and node IDs do not depend on this seed. */
    public static GossipEngine.Context seed(final GossipEngine.Context context, final long value)
    {
        TestEngines.inputs(context).seed = value;
        return context;
    }
}
