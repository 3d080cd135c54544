package io.hearsay.system.topic;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.Codec;
import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Topic;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks in virtual time how listeners that cannot keep up affect delivery. The long tier uses the default options. The
 * first tier divides the lengths of the buffers and the messages by the same factor.
 */
@Timeout(120)
class ListenerBackPressureTest
{
    private static final int COUNT = 10_000;
    private static final int DIVISOR = Seeded.count(32, 1);

    @Test
    void shouldDropOnlyTheMessagesOfTheSubscriptionThatSkips()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay a = join(cluster, "a");
            final Hearsay b = join(cluster, "b");
            assertTrue(a.awaitMembers(2, Duration.ofSeconds(10)));
            final AtomicInteger received = new AtomicInteger();
            final Set<GapCause> gaps = EnumSet.noneOf(GapCause.class);
            final Topic<byte[]> topic = b.topic("x", Codec.bytes());
            b.onGap(gap -> gaps.add(gap.cause()));
            topic.subscribe(message -> received.incrementAndGet());
            // No third member joins, so each call takes 100 ms.
            topic.subscribe(
                message -> b.awaitMembers(3, Duration.ofMillis(100)),
                SubscriptionOptions.defaults().executor(cluster.executor("b")).skipWhenSlow(true));

            flood(cluster, a.topic("x", Codec.bytes()), COUNT);
            cluster.run(Duration.ofSeconds(2));

            assertEquals(Set.of(GapCause.SLOW_CONSUMER), gaps);
            assertEquals(COUNT, received.get());
        });
    }

    @Test
    void shouldLoseNothingIfAListenerPublishesMoreThanItReceives()
    {
        final int count = Seeded.count(3_000, COUNT); // Both counts exceed the capacity of the log.
        TestCluster.test(1, cluster ->
        {
            final Hearsay a = join(cluster, "a");
            final Hearsay b = join(cluster, "b");
            assertTrue(a.awaitMembers(2, Duration.ofSeconds(10)));
            final AtomicInteger received = new AtomicInteger();
            a.topic("out", Codec.bytes()).subscribe(message -> received.incrementAndGet());
            b.topic("in", Codec.bytes()).subscribe(message ->
                IntStream.range(0, 3).forEach(i -> b.topic("out", Codec.bytes()).publish(message.value())));

            flood(cluster, a.topic("in", Codec.bytes()), count);
            cluster.run(Duration.ofSeconds(30));

            assertEquals(3 * count, received.get());
        });
    }

    private static Hearsay join(final TestCluster cluster, final String name)
    {
        return cluster.start(name, () ->
        {
            final HearsayBuilder builder = Hearsay.builder();
            Stream.of(EngineOption.LOG_LENGTH, EngineOption.PUBLICATION_RING_LENGTH, EngineOption.DELIVERY_RING_LENGTH)
                .forEach(option -> builder.option(option.key(), Long.toString(option.defaultValue() / DIVISOR)));
            return builder.build().start();
        });
    }

    private static void flood(final TestCluster cluster, final Topic<byte[]> topic, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            while (!topic.tryPublish(new byte[8_000 / DIVISOR]))
            {
                cluster.run(Duration.ofMillis(10));
            }
        }
    }
}
