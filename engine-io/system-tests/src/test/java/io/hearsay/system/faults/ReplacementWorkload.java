package io.hearsay.system.faults;

import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.Topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/**
 * The service of {@link ReplacementCheck}. It publishes and writes a table until it lists its successor or its standard
 * input closes, and prints each observation. A node's name is its generation, which starts at 0.
 */
final class ReplacementWorkload
{
    static final int PRELOADED_ENTRIES = 3_000;

    private static final int VALUE_LENGTH = 500;
    private static final int MESSAGES_PER_PUT = 20;

    private final Hearsay node;
    private final Topic<String> topic;
    private final Table<String> table;
    private final int generation;
    private final AtomicInteger unfinished = new AtomicInteger();

    private ReplacementWorkload(final int generation)
    {
        this.generation = generation;
        node = Hearsay.builder().nodeName(Integer.toString(generation))
            .errorHandler(error -> log("ERROR", error)).build();
        node.onGap(gap -> log("ERROR", gap));
        topic = node.topic("events");
        topic.subscribe(message -> log("DELIVERED", Payloads.nameOf(message.value())));
        table = node.table("values");
        table.watch(change -> log("ENTRY", Payloads.nameOf(change.newValue())));
    }

    /** The argument is the generation. */
    public static void main(final String[] args)
    {
        final Thread input = new Thread(() -> new Scanner(System.in, UTF_8).hasNext());
        input.setDaemon(true);
        input.start();
        new ReplacementWorkload(Integer.parseInt(args[0])).run(input);
    }

    private void run(final Thread input)
    {
        if (!node.start().awaitInitialSync(ofSeconds(30)))
        {
            log("ERROR", "The initial sync did not finish.");
        }
        if (generation == 0)
        {
            IntStream.range(0, PRELOADED_ENTRIES).forEach(i -> put("preloaded." + i));
        }

        boolean isLast = false;
        for (int i = 0; !isLast; i++)
        {
            RealTime.pass(ofMillis(1));
            // The last message and the last put follow the listing, so every successor has a message to receive.
            isLast = node.member(Integer.toString(generation + 1)).isPresent() || !input.isAlive();
            final String id = generation + "." + i;
            if (isLast || i % MESSAGES_PER_PUT == 0)
            {
                put(id);
            }
            track("PUBLISHED", id, topic.publish(Payloads.create(id, VALUE_LENGTH)));
        }

        final long startNs = RealTime.nowNs();
        node.close();
        log("CLOSED", Duration.ofNanos(RealTime.nowNs() - startNs).toMillis());
        if (!RealTime.await(() -> unfinished.get() == 0, ofSeconds(10)))
        {
            log("ERROR", unfinished + " futures did not complete.");
        }
    }

    private void put(final String key)
    {
        track("PUT", key, table.put(key, Payloads.create(key, VALUE_LENGTH)));
    }

    private void track(final String outcome, final String id, final CompletableFuture<?> future)
    {
        unfinished.incrementAndGet();
        future.whenComplete((result, failure) ->
        {
            log(failure == null ? outcome : "ERROR", failure == null ? id : outcome + " " + id + " " + failure);
            unfinished.decrementAndGet();
        });
    }

    private static void log(final String type, final Object detail)
    {
        System.out.println(type + " " + detail);
    }
}
