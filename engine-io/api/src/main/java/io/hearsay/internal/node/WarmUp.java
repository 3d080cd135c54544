package io.hearsay.internal.node;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.hearsay.Change;
import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.CipherWarmUp;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.launch.EngineInputs;
import io.hearsay.internal.shm.EngineDirectory;
import org.agrona.IoUtil;

/**
 * Exercises the message path once per JVM, so that the application's first messages do not run in the interpreter. A
 * background thread runs two nodes with small buffers, which share a random key, use the loopback interface and keep
 * their files in a temporary directory. They have no contact with the application's cluster. The warm-up pauses while
 * the application's node has traffic, and ends if that traffic is heavy or lasts. Thread-safe.
 */
public final class WarmUp implements AutoCloseable
{
    /** Each round sends several messages, and HotSpot first compiles a method after 200 calls. */
    private static final int ROUNDS = 100;

    /** A timer that runs a few times per second takes three times as long until HotSpot has compiled it. */
    private static final int TIMER_ROUNDS = 200;
    private static final long TIMER_ROUND_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int BURST_LENGTHS = 32;
    /** Longer bursts only lengthen the compiler's queue, in which the application's methods then have to wait. */
    private static final int BURST_STEP = 2;
    private static final int LARGE_LENGTH = 20_000;
    private static final int KEY_LENGTH = 32;
    private static final int MESSAGE_LENGTH = 64;
    private static final int TABLE_KEYS = 16;
    private static final long MIN_HEAP_LENGTH = 128L << 20;
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ABANDONED_AGE = Duration.ofMinutes(1);
    private static final String DIRECTORY_PREFIX = "hearsay-warm-up-";
    private static final AtomicBoolean HAS_STARTED = new AtomicBoolean();
    private static final AtomicBoolean HAS_PRELOADED = new AtomicBoolean();

    private final Supplier<HearsayBuilder> builders;
    private final Algorithm algorithm;
    private final String transport;
    private final int rounds;
    private final int timerRounds;
    private LongSupplier messageCount = () -> 0;
    private Thread thread;
    private volatile boolean isClosed;

    /** Runs the nodes whenever the application's node is quiet. Its methods return false if the warm-up must end. */
    private final class Turns
    {
        private final WarmUpHost host = new WarmUpHost();
        private final long startNs = Host.REAL.nanoTime();
        private final NodeTraffic traffic = new NodeTraffic(messageCount, startNs);

        boolean await(final BooleanSupplier condition)
        {
            while (awaitTurn())
            {
                if (condition.getAsBoolean())
                {
                    return true;
                }

                host.pause(PAUSE_NS);
            }

            return false;
        }

        boolean awaitTurn()
        {
            while (true)
            {
                final long nowNs = Host.REAL.nanoTime();
                final long pauseNs = traffic.pollPauseNs(nowNs);
                if (isClosed || traffic.isWarm() || nowNs - startNs >= TIMEOUT.toNanos())
                {
                    return false;
                }
                if (pauseNs == 0)
                {
                    return true;
                }

                Host.REAL.pause(pauseNs);
            }
        }
    }

    WarmUp(final Supplier<HearsayBuilder> builders, final Algorithm algorithm, final String transport)
    {
        this(builders, algorithm, transport, ROUNDS, 0);
    }

    WarmUp(
        final Supplier<HearsayBuilder> builders,
        final Algorithm algorithm,
        final String transport,
        final int rounds,
        final int timerRounds)
    {
        this.transport = transport;
        this.rounds = rounds;
        this.timerRounds = timerRounds;
        this.builders = builders;
        this.algorithm = algorithm;
    }

    /**
     * Runs a single round and the timers before the JVM's first engine for which the application supplies the thread or
     * the idle strategy, and waits for that. The first duty cycles would otherwise load classes and initialize the
     * cipher, and the timers would delay messages for minutes by running in the interpreter.
     */
    public static void preload(final EngineInputs inputs, final Supplier<HearsayBuilder> builders)
    {
        if (inputs.hasCustomIdling() && inputs.hasWarmUp() && Host.CURRENT.get() == Host.REAL && !DirectCall.isActive())
        {
            final WarmUp warmUp =
                new WarmUp(builders, inputs.algorithm(), inputs.get(EngineProperty.TRANSPORT), 1, TIMER_ROUNDS);
            warmUp.startOnce(HAS_PRELOADED, text -> System.getLogger("io.hearsay").log(System.Logger.Level.INFO, text));
            warmUp.join();
        }
    }

    /** Sets the count of the messages and table records of the node to which the warm-up yields. */
    WarmUp yieldingTo(final LongSupplier nodeMessageCount)
    {
        messageCount = nodeMessageCount;
        return this;
    }

    /** Starts the warm-up, unless another node has done so or the heap is small. A failure is only logged. */
    void startOnce(final Consumer<String> log)
    {
        startOnce(HAS_STARTED, log);
    }

    private synchronized void startOnce(final AtomicBoolean hasStarted, final Consumer<String> log)
    {
        if (!isClosed && Runtime.getRuntime().maxMemory() >= MIN_HEAP_LENGTH && hasStarted.compareAndSet(false, true))
        {
            try
            {
                thread = new Thread(() -> runAndLog(log), "hearsay-warm-up");
                thread.setDaemon(true);
                thread.start();
            }
            catch (final OutOfMemoryError ex)
            {
                log.accept(describe(ex));
            }
        }
    }

    private void runAndLog(final Consumer<String> log)
    {
        final Thread hook = new Thread(this::close, "hearsay-warm-up-exit");
        try
        {
            Runtime.getRuntime().addShutdownHook(hook);
            try
            {
                final Path directory = createDirectory(Path.of(System.getProperty("java.io.tmpdir")));
                deleteAbandoned(directory);
                run(directory);
            }
            finally
            {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
        catch (final Throwable ex)
        {
            if (!isClosed)
            {
                log.accept(describe(ex));
            }
        }
    }

    /** Prefers the temporary directory, because shared memory is scarce in containers. */
    static Path createDirectory(final Path temporary) throws IOException
    {
        try
        {
            return Files.createTempDirectory(temporary, DIRECTORY_PREFIX);
        }
        catch (final IOException ignore)
        {
            return Files.createTempDirectory(EngineDirectory.defaultBase(), DIRECTORY_PREFIX);
        }
    }

    private static String describe(final Throwable failure)
    {
        return "The warm-up has stopped early, so the first messages may be slower. To skip it, set " +
            "hearsay.warmUp=false. The cause was " + failure;
    }

    /** Deletes the directories that killed processes of the same user have left next to this warm-up's directory. */
    static void deleteAbandoned(final Path directory)
    {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(directory.getParent(), DIRECTORY_PREFIX + "*"))
        {
            final Instant limit = Files.getLastModifiedTime(directory).toInstant().minus(ABANDONED_AGE);
            for (final Path other : others)
            {
                if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS) &&
                    Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(directory)) &&
                    Files.getLastModifiedTime(other).toInstant().isBefore(limit))
                {
                    IoUtil.delete(other.toFile(), true);
                }
            }
        }
        catch (final IOException | DirectoryIteratorException ignore)
        {
            // Another process may be deleting the same directories. The next warm-up tries again.
        }
    }

    /** Runs the warm-up on the calling thread, deletes the directory, and returns the number of completed rounds. */
    int run(final Path directory)
    {
        try
        {
            final Turns turns = new Turns();
            CipherWarmUp.run(algorithm, turns::awaitTurn);
            return turns.awaitTurn() ? run(directory, turns) : 0;
        }
        finally
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    private int run(final Path directory, final Turns turns)
    {
        final byte[] key = new byte[KEY_LENGTH];
        new SecureRandom().nextBytes(key);
        Host.CURRENT.set(turns.host);
        try (Hearsay sender = builder(directory.resolve("a"), key).build().start();
            Hearsay receiver = builder(directory.resolve("b"), key).discovery(sender.self().address()).build().start())
        {
            return exchange(turns, sender, receiver);
        }
        finally
        {
            Host.CURRENT.remove();
        }
    }

    private HearsayBuilder builder(final Path directory, final byte[] key)
    {
        final HearsayBuilder builder =
            builders.get().bind("127.0.0.1:0").directory(directory).errorHandler(ignore -> {});
        return GossipEngine.configure(builder, context ->
        {
            context.option("hearsay.logLength", "256k").option("hearsay.tableLength", "256k")
                .option("hearsay.publicationRingLength", "64k").option("hearsay.deliveryRingLength", "64k")
                .option("hearsay.statusRows", "8").option("hearsay.maxClients", "2")
                .option("hearsay.closeTimeout", "0s");
            context.option(EngineProperty.TRANSPORT.key(), transport);
            if (algorithm == Algorithm.NONE)
            {
                context.insecure(true);
            }
            else
            {
                context.option("hearsay.algorithm", algorithm.label()).key(key.clone());
            }
        });
    }

    private int exchange(final Turns turns, final Hearsay sender, final Hearsay receiver)
    {
        receiver.topic("topic", Codec.bytes()).subscribe(Message::value);
        receiver.table("table", Codec.bytes()).watch(Change::newValue);
        receiver.endpoint("endpoint", Codec.bytes(), Codec.bytes()).serveSync(Message::value);
        final Topic<byte[]> topic = sender.topic("topic", Codec.bytes());
        final Table<byte[]> table = sender.table("table", Codec.bytes());
        final Endpoint<byte[], byte[]> endpoint = sender.endpoint("endpoint", Codec.bytes(), Codec.bytes());
        final byte[] message = new byte[MESSAGE_LENGTH];
        final byte[] largeMessage = new byte[LARGE_LENGTH];
        final Member server = receiver.self();
        int round = 0;
        boolean isRunning = turns.await(() -> sender.members().size() == 2 && receiver.members().size() == 2);
        while (isRunning && round < rounds)
        {
            // Bursts take the paths for batches and queues, which single messages never reach.
            for (int i = 0; i < round % BURST_LENGTHS * BURST_STEP; i++)
            {
                topic.publish(message);
            }

            // A large message takes the paths for fragments and full packets.
            isRunning = turns.await(topic.publish(largeMessage)::isDone) &&
                turns.await(topic.publish(message)::isDone) &&
                turns.await(table.put("key-" + round % TABLE_KEYS, message)::isDone) &&
                turns.await(endpoint.request(server, message, TIMEOUT)::isDone);
            round += isRunning ? 1 : 0;
        }

        while (isRunning && round < rounds + timerRounds)
        {
            turns.host.skip(TIMER_ROUND_NS);
            final CompletableFuture<?> receipt = topic.publish(message);
            isRunning = turns.await(() ->
            {
                turns.host.skip(ProtocolParameters.ACK_DELAY_NS); // A delayed ACK need not be waited for either.
                return receipt.isDone();
            });
            round += isRunning ? 1 : 0;
        }

        return round;
    }

    /** Stops the warm-up, and waits until it has released its sockets and files. */
    @Override
    public void close()
    {
        isClosed = true;
        join();
    }

    private void join()
    {
        final Thread running;
        synchronized (this)
        {
            running = thread;
        }
        if (running != null)
        {
            try
            {
                running.join(TIMEOUT.toMillis());
            }
            catch (final InterruptedException ignore)
            {
                Thread.currentThread().interrupt();
            }
        }
    }
}
