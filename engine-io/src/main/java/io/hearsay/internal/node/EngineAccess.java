package io.hearsay.internal.node;

import java.nio.file.Path;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;

/**
 * Gives this package access to the package-private parts of the polling API, so that they need not become public. The
 * engine package registers the only implementation, in the manner of the JDK's shared secrets.
 */
public abstract class EngineAccess
{
    private static volatile EngineAccess instance;

    /**
     * The engine options that also apply to a node.
     *
     * @param errorHandler the application's error handler, or null.
     */
    public record Options(Settings settings, ErrorHandler errorHandler, Algorithm algorithm, boolean hasWarmUp)
    {
    }

    protected static void register(final EngineAccess access)
    {
        instance = access;
    }

    /** Returns the implementation, which is registered once a {@link GossipEngine.Context} has been created. */
    static EngineAccess get()
    {
        return instance;
    }

    /** Validates the options of an engine that a node will own. */
    protected abstract Options conclude(GossipEngine.Context context);

    /** Launches an engine whose first client is attached before any packet is received. */
    protected abstract EngineConnection launch(GossipEngine.Context context, ClientContext client, ErrorHandler errors);

    /** Attaches a client to a running engine. */
    protected abstract EngineConnection attach(Path directory, ClientContext client, Host host);
}
