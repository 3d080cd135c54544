package io.hearsay.system.faults;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Receipt;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipEngine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/**
 * The part of a {@link Workload} that generates bulk traffic, and measures how much it delays small messages, table
 * writes, cache invalidations and requests.
 */
final class IsolationProbe
{
    private static final Duration INTERVAL = ofMillis(50);
    private static final Duration REQUEST_TIMEOUT = ofSeconds(2);
    private static final String CACHE = "probe";

    private final Hearsay hearsay;
    private final Map<String, Queue<Long>> delaysNs = new ConcurrentSkipListMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Queue<Long> invalidationStartsNs = new ArrayDeque<>();
    private final Queue<Long> invalidationEndsNs = new ArrayDeque<>();
    private final AtomicLong bulkCount = new AtomicLong();
    private volatile Duration listenerDelay = Duration.ZERO;

    IsolationProbe(final Hearsay hearsay)
    {
        this.hearsay = hearsay;
    }

    Object execute(final List<String> words)
    {
        switch (words.get(0))
        {
            case "listen" -> listen();
            case "reset" -> delaysNs.remove(words.get(1));
            case "slow" -> listenerDelay = Duration.ofNanos(1_000 * Long.parseLong(words.get(1)));
            case "small" -> sendSmall(hearsay.member(words.get(1)).orElseThrow());
            case "bulk" ->
            {
                final byte[] message = new byte[Integer.parseInt(words.get(2))];
                repeat(Integer.parseInt(words.get(1)), () -> hearsay.topic("bulk", Codec.bytes()).publish(message));
            }
            case "timed" -> repeat(Integer.parseInt(words.get(1)), () ->
                watch(hearsay.topic("stream").publish(("%-" + words.get(2) + "s").formatted(RealTime.nowNs()))));
            case "requests" ->
            {
                final Member target = hearsay.member(words.get(1)).orElseThrow();
                repeat(200, () -> hearsay.endpoint("probe").request(target, "x".repeat(10_000), REQUEST_TIMEOUT));
            }
            case "fill" -> repeat(100, () -> hearsay.table("fill").put("" + RealTime.nowNs(), "x".repeat(1_000)));
            default ->
            {
                return report(words.get(0));
            }
        }
        return "done";
    }

    private Object report(final String subject)
    {
        return switch (subject)
        {
            case "failures" -> failures.size() + " " + failures.stream().limit(1).toList();
            case "notices" -> hearsay.health().notices();
            case "received" -> bulkCount.get();
            case "limit" -> GossipEngine.of(hearsay).counter("limit-cause");
            default ->
            {
                final List<Long> sorted = delaysNs.getOrDefault(subject, new ArrayDeque<>()).stream().sorted().toList();
                yield sorted.isEmpty() ? "0" : Stream.of(0.5, 0.99, 1.0)
                    .map(share -> " " + sorted.get((int)(share * (sorted.size() - 1))) / 1_000_000)
                    .collect(Collectors.joining("", "" + sorted.size(), ""));
            }
        };
    }

    private void listen()
    {
        hearsay.topic("bulk", Codec.bytes()).subscribe(message ->
        {
            bulkCount.incrementAndGet();
            RealTime.pass(listenerDelay);
        });
        hearsay.topic("small").subscribe(message ->
        {
            record("message", message.value());
            recordInvalidation(invalidationStartsNs, Long.parseLong(message.value()));
        });
        hearsay.topic("stream").subscribe(message -> record("stream", message.value().strip()));
        hearsay.table("probe").watch(change -> record("put", change.newValue()));
        hearsay.topic("hearsay.cache." + CACHE, Codec.bytes())
            .subscribe(message -> recordInvalidation(invalidationEndsNs, RealTime.nowNs()));
        hearsay.endpoint("probe").serveSync(Message::value);
        hearsay.onGap(gap -> failures.add(gap.toString()));
    }

    private void sendSmall(final Member peer)
    {
        final NearCache<Long, String> cache = NearCache.create(hearsay, CACHE, Caffeine.newBuilder());
        repeat((int)ofSeconds(1).dividedBy(INTERVAL), () ->
        {
            final long nowNs = RealTime.nowNs();
            watch(hearsay.topic("small").publish("" + nowNs).thenRun(() -> record("receipt", "" + nowNs)));
            watch(hearsay.table("probe").put("" + nowNs, "" + nowNs).exceptionally(IsolationProbe::ignoreFullTable));
            watch(cache.invalidate(nowNs));
            watch(hearsay.endpoint("probe").request(peer, "" + nowNs, REQUEST_TIMEOUT)
                .thenAccept(response -> record("request", response)));
        });
    }

    /** A member whose table is full rightly fails the receipts of table writes. */
    private static Receipt ignoreFullTable(final Throwable failure)
    {
        if (!failure.getMessage().contains("could not store this table write"))
        {
            throw new CompletionException(failure);
        }
        return null;
    }

    private void watch(final CompletableFuture<?> future)
    {
        future.exceptionally(failure ->
        {
            failures.add(failure.toString());
            return null;
        });
    }

    /** An invalidation carries only a fingerprint, so it takes its start time from the corresponding message. */
    private synchronized void recordInvalidation(final Queue<Long> timesNs, final long timeNs)
    {
        timesNs.add(timeNs);
        if (!invalidationStartsNs.isEmpty() && !invalidationEndsNs.isEmpty())
        {
            delaysNs.computeIfAbsent("invalidation", ignore -> new ConcurrentLinkedQueue<>())
                .add(invalidationEndsNs.remove() - invalidationStartsNs.remove());
        }
    }

    private void record(final String kind, final String startNs)
    {
        delaysNs.computeIfAbsent(kind, ignore -> new ConcurrentLinkedQueue<>())
            .add(RealTime.nowNs() - Long.parseLong(startNs));
    }

    /** Runs an action on a new thread at a rate per second, until the process ends. */
    private static void repeat(final int rate, final Runnable action)
    {
        final Thread thread = new Thread(() ->
        {
            for (long dueNs = RealTime.nowNs(); ; dueNs += ofSeconds(1).toNanos() / rate)
            {
                RealTime.pass(Duration.ofNanos(dueNs - RealTime.nowNs()));
                action.run();
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
