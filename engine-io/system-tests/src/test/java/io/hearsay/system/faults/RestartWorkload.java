package io.hearsay.system.faults;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.internal.core.spi.Warning;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/**
 * The service of {@link RestartCluster}. Once it is running, it publishes, writes a table and sends requests until its
 * standard input closes. It logs each observation with one system call, so that the log survives a kill.
 * {@link UpgradeRun} also runs it with earlier builds, so it may use only the API that those builds have.
 */
final class RestartWorkload
{
    /** The system property that names the directory of an engine to attach to. */
    static final String ATTACH_PROPERTY = "workload.attach";
    static final String FAILURES_PROPERTY = "workload.failures";

    private static final int LARGE_LENGTH = 20_000;

    private final String name;
    private final FileOutputStream log;
    private final Hearsay node;
    private final Topic<String> topic;
    private final Table<String> table;
    private final Endpoint<String, String> echo;
    private final AtomicInteger unfinished = new AtomicInteger();
    private volatile boolean isClosing;

    private RestartWorkload(final String name, final String logFile) throws IOException
    {
        this.name = name;
        log = new FileOutputStream(logFile, true);
        final HearsayBuilder builder = Hearsay.builder().errorHandler(error ->
            log("ERROR", name, error instanceof Warning warning ? warning.code() + " " + error : error));
        final String engine = System.getProperty(ATTACH_PROPERTY);
        node = (engine == null ? builder : builder.attach(Path.of(engine))).build();
        log("BUILD", name, node.getClass().getProtectionDomain().getCodeSource().getLocation());
        topic = node.topic("events");
        table = node.table("values");
        echo = node.endpoint("echo");
        final SubscriptionOptions options = SubscriptionOptions.defaults();
        final boolean failsAtRandom = Boolean.getBoolean(FAILURES_PROPERTY);
        final SplittableRandom random = new SplittableRandom(name.hashCode());
        topic.subscribe(message ->
        {
            RealTime.pass(ofMillis(1));
            if (failsAtRandom && random.nextInt(50) == 0)
            {
                throw new IllegalStateException("The listener fails at random.");
            }
            log("DELIVERED", message.value().strip(), message.isRedelivered(), name);
        }, engine != null || System.getProperty("hearsay.journal") == null ? options : options.durable("listener"));
        echo.serve(request -> CompletableFuture.supplyAsync(() ->
        {
            RealTime.pass(ofMillis(5));
            return request.value();
        }));
    }

    /** The arguments are the name of the process, its log file, and the interval between its messages. */
    public static void main(final String[] args) throws IOException
    {
        final RestartWorkload workload = new RestartWorkload(args[0], args[1]);
        workload.node.start().awaitInitialSync(ofSeconds(120));
        workload.table.asMap().keySet().forEach(key -> workload.log("RESTORED", key, args[0]));
        System.out.println(workload.node.state());

        final Thread input = new Thread(() ->
        {
            new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(line -> {});
            workload.isClosing = true;
        });
        input.setDaemon(true);
        input.start();
        workload.run(Duration.parse(args[2]));
    }

    private void run(final Duration interval)
    {
        for (int i = 0; !isClosing; i++)
        {
            final String id = name + "." + i;
            track("PUBLISHED", id, topic.publish(id + " ".repeat(i % 10 == 0 ? LARGE_LENGTH : 200)));
            if (i % 5 == 0)
            {
                track("ANSWERED", id, echo.requestAny(id, ofSeconds(8)));
            }
            if (i % 50 == 0)
            {
                track("PUT", id, table.put(id, ""));
            }
            RealTime.pass(interval);
        }
        node.close();
        RealTime.await(() -> unfinished.get() == 0, ofSeconds(10));
    }

    private void track(final String outcome, final String id, final CompletableFuture<?> future)
    {
        unfinished.incrementAndGet();
        future.whenComplete((result, failure) ->
        {
            log(failure == null ? outcome : "FAILED", id, failure == null ? RealTime.nowNs() : outcome + " " + failure);
            unfinished.decrementAndGet();
        });
    }

    private void log(final Object... fields)
    {
        final StringBuilder line = new StringBuilder();
        for (final Object field : fields)
        {
            line.append(field).append(' ');
        }
        try
        {
            log.write(line.append('\n').toString().getBytes(UTF_8));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
