package io.hearsay.engine;

import java.nio.file.Path;

import io.hearsay.internal.core.options.EngineOption;

/**
 * A child process that runs an engine until it is killed or its standard input is closed.
 */
public final class EngineProcess
{
    private EngineProcess()
    {
    }

    /**
     * Launches the engine and prints its node ID.
     *
     * @param args the engine directory, the client liveness timeout in nanoseconds, and the peer addresses.
     */
    public static void main(final String[] args)
    {
        ChildJvm.endWithParent();
        try
        {
            launch(args);
        }
        catch (final RuntimeException ex)
        {
            System.out.println("failed " + ex.getMessage());
            System.exit(1);
        }
    }

    private static void launch(final String[] args)
    {
        final String[] peers = new String[args.length - 2];
        System.arraycopy(args, 2, peers, 0, peers.length);
        final GossipEngine engine = GossipEngine.launch(TestEngines.emptyContext()
            .bind("127.0.0.1:0")
            .directory(Path.of(args[0]))
            .option(EngineOption.CLIENT_LIVENESS_TIMEOUT.key(), args[1] + "ns")
            .insecure(true)
            .discovery(peers)
            .errorHandler(error -> System.out.println("error " + error)));
        System.out.println("ready " + engine.nodeId());
    }
}
