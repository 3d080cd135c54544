package io.hearsay.internal.aeron;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

import io.aeron.Aeron;
import io.hearsay.aeron.Origins;
import io.hearsay.engine.ClientContext;
import org.agrona.ErrorHandler;

/** The validated configuration of a bridge. <code>AeronBridge.Context</code> describes the values. */
public record BridgeOptions(
    Path engineDirectory,
    ClientContext client,
    Supplier<Aeron.Context> aeronContexts,
    Streams streams,
    ErrorHandler errorHandler,
    int limit,
    long retryIntervalNs)
{
    /** The streams to which the bridge republishes and to which it subscribes, and the rules for republishing. */
    public record Streams(
        List<StreamMapping> outputs, List<StreamMapping> inputs, boolean awaitsSubscribers, Origins origins)
    {
    }
}
