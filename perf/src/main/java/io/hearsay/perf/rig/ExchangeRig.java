package io.hearsay.perf.rig;

import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.perf.baselines.MemoryDirectory;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares the latency of three exchanges between two nodes: a broadcast in each direction, a request with its
 * response, and a broadcast with its delivery receipt. Both engines use encryption and share one thread with their
 * clients, which excludes scheduling delays. It also measures the time to deliver a burst whose messages alternate
 * between topics. The options and their defaults are:
 * <ul>
 * <li><code>rounds</code> (5) and <code>warmup</code> (5): the numbers of measured rounds and warm-up rounds;</li>
 * <li><code>count</code> (20000): the number of exchanges of each type per round;</li>
 * <li><code>size</code> (64): the message length in bytes;</li>
 * <li><code>keys</code> (shared): <code>shared,certificates</code> compares both kinds of key in each round. With
 * certificates, two identities are allowed, so broadcasts are signed.</li>
 * </ul>
 */
public final class ExchangeRig implements Rig
{
    /**
     * Exchanges of one type run in blocks of this size, so that their delayed ACKs rarely affect another type's
     * latency.
     */
    static final int BLOCK = 500;
    private static final long REQUEST_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long STALL_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int POLL_LIMIT = BLOCK;
    private static final List<Integer> TOPIC_COUNTS = List.of(1, 2, 100);
    private static final int FIRST_TOPIC = 1_000;
    private static final int KEEP_ALIVE_MASK = 1_023;
    private static final double US_NS = 1_000.0;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out)
    {
        final int count = options.number("count", 20_000);
        final int warmup = options.number("warmup", 5);
        final Map<String, Pair> pairs = new LinkedHashMap<>();
        try
        {
            for (final String keys : options.texts("keys", "shared"))
            {
                if (!List.of("shared", "certificates").contains(keys))
                {
                    throw new IllegalArgumentException("Invalid option keys=" + keys + ". Use shared or certificates.");
                }
                pairs.put(keys, new Pair(options.number("size", 64), keys.equals("certificates")));
            }
            for (int round = 1 - warmup; round <= options.number("rounds", 5); round++)
            {
                final Results measured = round > 0 ? results : new Results();
                measure(pairs, count, measured);
                out.println(round > 0 ? "round " + round : "warm-up");
            }
        }
        finally
        {
            CloseHelper.closeAll(pairs.values());
        }
    }

    /** Alternates between the pairs after each block, because a pair's engines run only while it is measured. */
    private static void measure(final Map<String, Pair> pairs, final int count, final Results results)
    {
        final Map<List<String>, Histogram> latencies = new LinkedHashMap<>();
        for (int i = 0; i < count; i += BLOCK)
        {
            pairs.forEach((keys, pair) ->
            {
                final Function<String, Histogram> of =
                    exchange -> latencies.computeIfAbsent(List.of(exchange, keys), ignore -> new Histogram(3));
                record(of.apply("broadcast in each direction"), pair::broadcastBothWays);
                record(of.apply("request and response"), pair::request);
                record(of.apply("message and receipt"), pair::receipt);
                for (final int topics : TOPIC_COUNTS)
                {
                    pair.burst(topics); // The first burst after other traffic finds the caches cold.
                    of.apply("burst of " + BLOCK + ", topics: " + topics).recordValue(pair.burst(topics));
                }
            });
        }
        latencies.forEach((key, histogram) -> add(key.get(0), key.get(1), histogram, results));
    }

    private static void record(final Histogram latencies, final LongSupplier exchange)
    {
        for (int i = 0; i < BLOCK; i++)
        {
            latencies.recordValue(exchange.getAsLong());
        }
    }

    private static void add(final String exchange, final String keys, final Histogram latencies, final Results results)
    {
        results.add(new Row().of("exchange", exchange).of("keys", keys)
            .metric("p50 µs", latencies.getValueAtPercentile(50) / US_NS)
            .metric("p90 µs", latencies.getValueAtPercentile(90) / US_NS));
    }

    /** Two nodes that run on the calling thread. The first node initiates each exchange. */
    static final class Pair implements AutoCloseable
    {
        private final MemoryDirectory directory = MemoryDirectory.create();
        private final GossipEngine[] engines = new GossipEngine[2];
        private final AgentInvoker[] invokers = new AgentInvoker[2];
        private final GossipClient[] clients = new GossipClient[2];
        private final UnsafeBuffer message;
        private final MessageHandler handler = (payload, offset, length, header) -> onMessage();
        private final BooleanSupplier hasAwaitedMessages = () -> this.received >= this.awaited;
        private int received;
        private int awaited;
        private int responses;
        private int cycle;

        Pair(final int size, final boolean hasCertificates)
        {
            final TestCa ca = hasCertificates ? new TestCa("benchmark") : null;
            message = new UnsafeBuffer(new byte[size]);
            try
            {
                for (int i = 0; i < 2; i++)
                {
                    final GossipEngine.Context context = new GossipEngine.Context()
                        .bind("127.0.0.1:0")
                        .directory(directory.path().resolve("node-" + i))
                        .discovery(i == 0 ? new String[0] : new String[]{engines[0].localAddress()})
                        .externalAgent(true);
                    engines[i] = GossipEngine.launch(hasCertificates ?
                        context.certificates(ca.issue("node").writeTo(directory.path().resolve("tls-" + i), ca))
                            .option("hearsay.allowedIdentities", "node,other") :
                        context.passphrase("shared passphrase for loopback benchmarks"));
                    invokers[i] = new AgentInvoker(Throwable::printStackTrace, null, engines[i].agent());
                    invokers[i].start();
                    clients[i] = engines[i].newClient(new ClientContext()
                        .manualKeepAlive(true)
                        .engineInvoker(invokers[i])
                        .requestHandler((payload, offset, length, header) ->
                            clients[1].respond(header, payload, offset, length)));
                }
                resume();
            }
            catch (final RuntimeException ex)
            {
                close();
                throw ex;
            }
        }

        /** Runs the engines until they are members of each other, which they may not be after a long pause. */
        void resume()
        {
            until(() ->
                List.of(clients).stream().allMatch((client) -> client.awaitMembers(2, 0, TimeUnit.NANOSECONDS)));
        }

        /** Broadcasts a message in each direction and returns the elapsed time in nanoseconds. */
        long broadcastBothWays()
        {
            final int before = received;
            final long startNs = System.nanoTime();
            offer(0);
            until(() -> received == before + 1);
            offer(1);
            until(() -> received == before + 2);
            return System.nanoTime() - startNs;
        }

        long request()
        {
            final int before = responses;
            final long startNs = System.nanoTime();
            final long result = clients[0].request(
                engines[1].nodeId(), message, 0, message.capacity(), 0, REQUEST_TIMEOUT_NS, TimeUnit.NANOSECONDS,
                (outcome, payload, offset, length) -> responses += outcome == ResponseHandler.Outcome.OK ? 1 : 0);
            if (result < 0)
            {
                throw new IllegalStateException("The benchmark request failed with result " + result);
            }
            until(() -> responses == before + 1);
            return System.nanoTime() - startNs;
        }

        long receipt()
        {
            final int before = received;
            final long startNs = System.nanoTime();
            final long position = offer(0);
            until(() -> clients[0].confirmedPosition() >= position);
            final long tookNs = System.nanoTime() - startNs;
            until(() -> received == before + 1);
            return tookNs;
        }

        /** Broadcasts a block of messages that cycle through topics, and returns the time until all have arrived. */
        long burst(final int topicCount)
        {
            final int before = received;
            final long startNs = System.nanoTime();
            for (int i = 0; i < BLOCK; i++)
            {
                while (clients[0].offer(message, 0, message.capacity(), FIRST_TOPIC + i % topicCount) < 0)
                {
                    awaitMessages(received + 1);
                }
            }
            awaitMessages(before + BLOCK);
            return System.nanoTime() - startNs;
        }

        /** Uses no capturing lambda, whose allocation would be attributed to the engine. */
        private void awaitMessages(final int count)
        {
            awaited = count;
            until(hasAwaitedMessages);
        }

        private void onMessage()
        {
            received++;
        }

        private long offer(final int node)
        {
            final long position = clients[node].offer(message, 0, message.capacity());
            if (position < 0)
            {
                throw new IllegalStateException("The benchmark offer failed with result " + position);
            }

            return position;
        }

        private void until(final BooleanSupplier isDone)
        {
            final long startNs = System.nanoTime();
            while (!isDone.getAsBoolean())
            {
                if ((cycle & KEEP_ALIVE_MASK) == 0 && System.nanoTime() - startNs > STALL_TIMEOUT_NS)
                {
                    throw new IllegalStateException("The nodes did not connect or respond within a minute.");
                }
                for (int i = 0; i < 2; i++)
                {
                    invokers[i].invoke();
                    clients[i].poll(handler, POLL_LIMIT);
                    if ((cycle & KEEP_ALIVE_MASK) == 0)
                    {
                        clients[i].keepAlive();
                    }
                }
                cycle++;
            }
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(clients);
            // Each engine waits for the ACKs of the other, so both must run while they close.
            final CompletableFuture<Void> closing = CompletableFuture.runAsync(() -> CloseHelper.close(invokers[1]));
            CloseHelper.close(invokers[0]);
            closing.join();
            CloseHelper.closeAll(engines);
            directory.close();
        }
    }
}
