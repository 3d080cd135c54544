package io.hearsay.examples;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageClaim;
import io.hearsay.engine.OfferResult;
import io.hearsay.engine.TopicName;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Publishes prices without allocating. An {@link AgentRunner} runs the engine, and a client that knows only the
 * engine's directory writes each price directly into shared memory, as it could from another process. A second node
 * receives the prices through the typed API.
 */
public final class PriceFeed
{
    private static final int COUNT = 100_000;
    private static final TopicName PRICES = TopicName.of("prices");
    private static final Codec<Long> PRICE = Codec.of(
        price -> ByteBuffer.allocate(Long.BYTES).putLong(price).array(), bytes -> ByteBuffer.wrap(bytes).getLong());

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
        try (ExampleCluster cluster = new ExampleCluster())
        {
            final CountDownLatch remaining = new CountDownLatch(COUNT);
            final LongAdder sum = new LongAdder();
            final Hearsay trader = cluster.build("trader");
            trader.topic("prices", PRICE).subscribe(message ->
            {
                sum.add(message.value());
                remaining.countDown();
            });
            trader.start();

            final GossipEngine engine = GossipEngine.launch(new GossipEngine.Context()
                .bind("127.0.0.1:0").directory(cluster.directory("feed")).insecure(true)
                .discovery(trader.self().address()).externalAgent(true));
            try (AgentRunner runner =
                new AgentRunner(new YieldingIdleStrategy(), Throwable::printStackTrace, null, engine.agent()))
            {
                AgentRunner.startOnThread(runner);
                engine.awaitMembers(2, ExampleCluster.TIMEOUT.toNanos());
                publish(engine.directory());
                remaining.await();
            }
            out.accept("Received " + COUNT + " prices with the sum " + sum);
        }
    }

    private static void publish(final Path directory)
    {
        final IdleStrategy idleStrategy = new YieldingIdleStrategy();
        final int length = PRICES.prefixLength() + Long.BYTES;
        try (GossipClient client = GossipClient.connect(directory, new ClientContext().publishOnly(true)))
        {
            final MessageClaim claim = client.newClaim();
            for (long price = 1; price <= COUNT; price++)
            {
                long result = client.tryClaim(length, PRICES.number(), GossipClient.RELIABLE, claim);
                while (result == GossipClient.BACK_PRESSURED)
                {
                    idleStrategy.idle();
                    result = client.tryClaim(length, PRICES.number(), GossipClient.RELIABLE, claim);
                }
                if (result < 0)
                {
                    throw new IllegalStateException("Cannot publish: " + OfferResult.of(result).explanation());
                }
                claim.buffer().putLong(PRICES.putPrefix(claim.buffer(), 0), price, ByteOrder.BIG_ENDIAN);
                claim.commit();
            }
        }
    }
}
