package io.hearsay.examples;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.Change;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import org.agrona.IoUtil;
import org.jspecify.annotations.NullMarked;

/**
 * A price feed with a standby. This process distributes the reference data as a file, and watches two instruments. Two
 * {@link FeedPublisher} processes stand for the role "feed". The example kills the holder, and measures the time until
 * the first price of its successor arrives.
 */
@NullMarked
public final class FeedFailover
{
    private static final String INSTRUMENTS = """
        EURUSD,1.0900
        GBPUSD,1.2700
        USDCHF,0.8800
        AUDUSD,0.6600
        USDCAD,1.3500
        """;

    /** Has the first price of each term. */
    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
    private final List<Process> publishers = new ArrayList<>();
    private final Consumer<String> out;
    private final Path directory;
    private long highestTerm;

    private record Arrival(long timeNs, long nodeId, String symbol, Price price)
    {
    }

    private FeedFailover(final Consumer<String> out, final Path directory)
    {
        this.out = out;
        this.directory = directory;
    }

    /** Runs the example. */
    public static void main(final String[] args) throws IOException, InterruptedException
    {
        run(System.out::println);
    }

    static void run(final Consumer<String> out) throws IOException, InterruptedException
    {
        final FeedFailover example = new FeedFailover(out, Files.createTempDirectory("hearsay-example-"));
        try
        {
            final byte[] key = new byte[32];
            new SecureRandom().nextBytes(key);
            Files.write(example.directory.resolve("key"), key);
            example.consume();
        }
        finally
        {
            for (final Process publisher : example.publishers)
            {
                publisher.destroyForcibly().waitFor();
            }
            IoUtil.delete(example.directory.toFile(), true);
        }
    }

    static HearsayBuilder builder(final String name, final Path directory) throws IOException
    {
        return Hearsay.builder().nodeName(name).bind("127.0.0.1:0").directory(directory.resolve(name))
            .key(Files.readAllBytes(directory.resolve("key")));
    }

    private void consume() throws IOException, InterruptedException
    {
        try (Hearsay node = builder("consumer", directory).build().start())
        {
            node.table("prices", Price.CODEC).watchKeys(Set.of("EURUSD", "GBPUSD"), this::onPrice);
            node.files("reference", directory.resolve("consumer-files"))
                .put("instruments.csv", new ByteArrayInputStream(INSTRUMENTS.getBytes(StandardCharsets.UTF_8))).join();

            final Process primary = startPublisher("primary", node);
            awaitNewTerm(node);
            startPublisher("standby", node);

            out.accept("Killing the primary");
            final long killNs = System.nanoTime();
            primary.destroyForcibly();
            out.accept("The failover took " + TimeUnit.NANOSECONDS.toMillis(awaitNewTerm(node) - killNs) + " ms");
        }
    }

    /** Ignores the prices that a replaced publisher may still send, for example after a pause. */
    private void onPrice(final Change<Price> change)
    {
        final Price price = change.newValue();
        if (price == null || price.term() < highestTerm)
        {
            return;
        }

        if (price.term() > highestTerm)
        {
            highestTerm = price.term();
            arrivals.add(new Arrival(System.nanoTime(), change.nodeId(), change.key(), price));
        }
    }

    private long awaitNewTerm(final Hearsay node) throws InterruptedException
    {
        final Arrival first = Objects.requireNonNull(
            arrivals.poll(1, TimeUnit.MINUTES), "No price has arrived. Check that UDP works on 127.0.0.1.");
        final String source = node.member("%016x".formatted(first.nodeId)).orElseThrow().name();
        out.accept(String.format(Locale.ROOT, "Received %s at %.4f from %s, in term %d",
            first.symbol, first.price.value(), source, first.price.term()));
        return first.timeNs;
    }

    /** Returns once the process has reported whether it holds the role. */
    private Process startPublisher(final String name, final Hearsay seed) throws IOException
    {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), FeedPublisher.class.getName()));
        command.addAll(List.of(name, seed.self().address(), directory.toString()));
        final Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        publishers.add(process);
        out.accept(Objects.requireNonNull(process.inputReader().readLine(), "The publisher has failed to start."));
        return process;
    }
}
