package io.hearsay.engine;

import java.nio.file.Path;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.internal.status.EngineStatus;

/**
 * Calls each API entry point in a JVM without the required flags or Agrona version, and prints the resulting errors.
 */
final class FlaglessProcess
{
    private FlaglessProcess()
    {
    }

    @FunctionalInterface
    private interface EntryPoint
    {
        void call() throws Exception;
    }

    public static void main(final String[] args)
    {
        final List<EntryPoint> entryPoints = List.of(
            Hearsay::builder,
            () -> TopicName.of("prices"),
            () -> GossipEngine.launch(new GossipEngine.Context().insecure(true)),
            () -> GossipClient.attach(Path.of(args[0])),
            () -> EngineStatus.open(Path.of(args[0])));
        for (final EntryPoint entryPoint : entryPoints)
        {
            try
            {
                entryPoint.call();
                System.out.println("No exception was thrown");
            }
            catch (final Throwable ex)
            {
                System.out.println(ex);
            }
        }
    }
}
