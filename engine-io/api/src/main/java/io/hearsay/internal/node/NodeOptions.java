package io.hearsay.internal.node;

import java.nio.file.Path;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.launch.EngineInputs;
import org.agrona.ErrorHandler;

/**
 * The validated configuration of a node.
 *
 * @param settings     the options of the node's engine, or the defaults if the node attaches to another engine.
 * @param errorHandler the application's error handler, or null to log errors.
 * @param engine       the options of the engine to launch, or null if the node attaches to another engine.
 */
record NodeOptions(
    Host host,
    Settings settings,
    ErrorHandler errorHandler,
    long maxBlockNs,
    WarmUp warmUp,
    EngineInputs engine,
    Path attachedDirectory)
{
}
