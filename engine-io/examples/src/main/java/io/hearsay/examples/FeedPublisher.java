package io.hearsay.examples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.hearsay.Hearsay;
import io.hearsay.Role;
import io.hearsay.StoredFile;
import io.hearsay.Table;
import org.jspecify.annotations.NullMarked;

/** One of the processes of the {@link FeedFailover} example. It publishes prices while it holds the role "feed". */
@NullMarked
public final class FeedPublisher
{
    private final CountDownLatch loaded = new CountDownLatch(1);
    private volatile List<Instrument> instruments = List.of();

    private record Instrument(String symbol, double referencePrice)
    {
    }

    private FeedPublisher()
    {
    }

    /** Runs until standard input ends. The arguments are the node's name, its seed and the example's directory. */
    public static void main(final String[] args) throws IOException, InterruptedException
    {
        final Path directory = Path.of(args[2]);
        try (Hearsay node = FeedFailover.builder(args[0], directory).discovery(args[1]).build().start();
            ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor())
        {
            final FeedPublisher publisher = new FeedPublisher();
            node.files("reference", directory.resolve(args[0] + "-files")).watch(publisher::load);
            publisher.loaded.await();

            // The process becomes a candidate only once it has everything that it needs to do the job.
            final Role feed = node.role("feed");
            final Table<Price> prices = node.table("prices", Price.CODEC);
            timer.scheduleAtFixedRate(() -> publisher.publish(feed, prices), 0, 10, TimeUnit.MILLISECONDS);
            feed.onChange(state -> state.holder().ifPresent(holder -> System.out.println(args[0] + " has " +
                publisher.instruments.size() + " instruments, and " + (state.isHeld() ? "publishes" : "stands by"))));
            System.in.readAllBytes();
        }
    }

    private void load(final StoredFile file)
    {
        try
        {
            instruments = Files.readAllLines(file.path()).stream().map(line -> line.split(","))
                .map(fields -> new Instrument(fields[0], Double.parseDouble(fields[1]))).toList();
            loaded.countDown();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void publish(final Role feed, final Table<Price> prices)
    {
        if (feed.isHeld())
        {
            final long term = feed.term();
            for (final Instrument instrument : instruments)
            {
                final double value = instrument.referencePrice * ThreadLocalRandom.current().nextDouble(0.999, 1.001);
                prices.tryPut(instrument.symbol, new Price(term, value));
            }
        }
    }
}
