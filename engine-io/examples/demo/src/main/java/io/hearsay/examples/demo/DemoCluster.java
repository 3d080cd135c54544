package io.hearsay.examples.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Starts demo nodes on the loopback interface with a generated key, and runs the loop that exchanges messages.
 */
final class DemoCluster implements AutoCloseable
{
    private static final long JOIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final long timeoutNs;
    private final long deadlineNs;
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<GossipEngine> engines = new CopyOnWriteArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final IdleStrategy idleStrategy =
        new BackoffIdleStrategy(10, 5, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100));
    private Path key;

    DemoCluster(final long timeoutNs)
    {
        this.timeoutNs = timeoutNs;
        deadlineNs = System.nanoTime() + timeoutNs;
    }

    /** Returns the options that all nodes share: a free loopback port, the key and the error handler. */
    HearsayBuilder newBuilder(final int number) throws IOException
    {
        final Path keyFile = key();
        return GossipEngine.configure(Hearsay.builder(), context -> configure(context, number, keyFile));
    }

    private Path key() throws IOException
    {
        if (key == null)
        {
            final Path directory = Files.createTempDirectory("hearsay-demo-");
            closeLater(() -> IoUtil.delete(directory.toFile(), true));
            key = directory.resolve("key");
            KeyFile.generate(key);
        }

        return key;
    }

    private GossipEngine.Context configure(final GossipEngine.Context context, final int number, final Path keyFile)
    {
        return context
            .bind("127.0.0.1:0")
            .nodeName("demo-" + ProcessHandle.current().pid() + "-" + number)
            .keyFile(keyFile)
            .errorHandler(this::onError);
    }

    List<GossipEngine> launch(final int count) throws IOException
    {
        for (int i = 0; i < count; i++)
        {
            final GossipEngine.Context context = configure(new GossipEngine.Context(), i, key())
                .discovery(() -> engines.stream().map(GossipEngine::localAddress).toList());
            engines.add(closeLater(GossipEngine.launch(context)));
        }

        engines.forEach(GossipEngine::discover);
        final long endNs = System.nanoTime() + Math.min(JOIN_TIMEOUT_NS, timeoutNs);
        engines.forEach(engine -> engine.awaitMembers(count, endNs - System.nanoTime(), TimeUnit.NANOSECONDS));
        return engines;
    }

    <T extends AutoCloseable> T closeLater(final T resource)
    {
        resources.push(resource);
        return resource;
    }

    /** Fails the demo, except for warnings such as back pressure, which is normal on a busy machine. */
    void onError(final Throwable error)
    {
        if (!(error instanceof Warning warning && warning.code().level() == System.Logger.Level.WARNING))
        {
            errors.add(error);
        }
    }

    void await(final BooleanSupplier condition, final String failure)
    {
        while (!condition.getAsBoolean())
        {
            idle(0);
            if (deadlineNs - System.nanoTime() < 0)
            {
                throw new DemoFailure(
                    "timed out after " + TimeUnit.NANOSECONDS.toSeconds(timeoutNs) + " s: " + failure);
            }
        }
    }

    /** Exchanges messages until all are delivered, then continues briefly to detect duplicates. */
    void exchange(final IntSupplier work, final LongSupplier delivered, final long expected)
    {
        while (delivered.getAsLong() < expected)
        {
            idle(work.getAsInt());
            if (deadlineNs - System.nanoTime() < 0)
            {
                throw new DemoFailure("timed out after " + TimeUnit.NANOSECONDS.toSeconds(timeoutNs) + " s: " +
                    delivered.getAsLong() + " of " + expected + " messages delivered");
            }
        }

        final long settledNs = System.nanoTime() + SETTLE_NS;
        while (settledNs - System.nanoTime() > 0)
        {
            idle(work.getAsInt());
        }
    }

    private void idle(final int workCount)
    {
        idleStrategy.idle(workCount);
        if (!errors.isEmpty())
        {
            throw new DemoFailure("a node reported an error: " + errors.get(0));
        }
    }

    @Override
    public void close()
    {
        resources.forEach(CloseHelper::quietClose);
    }
}
