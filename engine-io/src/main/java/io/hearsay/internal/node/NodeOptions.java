package io.hearsay.internal.node;

import java.util.function.BiFunction;

import io.hearsay.engine.ClientContext;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;

/**
 * The validated configuration of a node.
 *
 * @param settings     the options of the node's engine, or the defaults if the node attaches to another engine.
 * @param errorHandler the application's error handler, or null to log errors.
 * @param connector    launches or attaches to the engine, given the client options and the handler for its errors.
 */
record NodeOptions(
    Host host,
    Settings settings,
    ErrorHandler errorHandler,
    long maxBlockNs,
    boolean usesEngineThread,
    WarmUp warmUp,
    BiFunction<ClientContext, ErrorHandler, EngineConnection> connector)
{
}
