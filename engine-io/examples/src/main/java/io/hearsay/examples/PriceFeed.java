package io.hearsay.examples;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.engine.GossipEngine;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.CompositeAgent;

/**
 * Shows the three ways to use an engine. Prices flow from left to right:
 * <pre>
 *  PricePublisher  --shared memory--&gt;  gateway engine  --UDP--&gt;  trader engine + PriceService
 *  (attached process)                  (embedded)                (one AgentRunner)
 * </pre>
 * The example measures the latency, kills the publisher's process, and repeats both with a new publisher. In
 * production, the two engines would run on different machines and read their shared key from a file.
 */
public final class PriceFeed
{
    private static final int KEY_LENGTH = 32;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private PriceFeed()
    {
    }

    /** Runs the example. */
    public static void main(final String[] args) throws Exception
    {
        run(System.out::println);
    }

    static void run(final Consumer<String> out) throws IOException, InterruptedException
    {
        final BlockingQueue<PriceService.Report> reports = new LinkedBlockingQueue<>();
        final byte[] key = new byte[KEY_LENGTH];
        new SecureRandom().nextBytes(key);
        try (GossipEngine gateway = GossipEngine.launch(context(key));
            GossipEngine trader =
                GossipEngine.launch(context(key).discovery(gateway.localAddress()).externalAgent(true));
            AgentRunner runner = new AgentRunner(
                new BackoffIdleStrategy(), Throwable::printStackTrace, null,
                new CompositeAgent(new PriceService(trader.newClient(), reports::add), trader.agent())))
        {
            AgentRunner.startOnThread(runner);
            if (!gateway.awaitMembers(2, TIMEOUT_NS, TimeUnit.NANOSECONDS))
            {
                throw new IllegalStateException("The trader has not joined. Check that UDP works on 127.0.0.1.");
            }

            for (int i = 1; i <= 2; i++)
            {
                final Process publisher = startPublisher(gateway.directory());
                try
                {
                    final PriceService.Report report = reports.poll(TIMEOUT_NS, TimeUnit.NANOSECONDS);
                    Objects.requireNonNull(report, "Too few prices arrived. Check the publisher's output.").print(out);
                }
                finally
                {
                    publisher.destroyForcibly().waitFor();
                }
                out.accept("Killed publisher " + i);
            }
        }
    }

    private static GossipEngine.Context context(final byte[] key)
    {
        return new GossipEngine.Context().bind("127.0.0.1:0").key(key);
    }

    private static Process startPublisher(final Path directory) throws IOException
    {
        return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-exports", "java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-opens", "java.base/sun.nio.ch=ALL-UNNAMED",
            "-cp", System.getProperty("java.class.path"),
            PricePublisher.class.getName(), directory.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }
}
