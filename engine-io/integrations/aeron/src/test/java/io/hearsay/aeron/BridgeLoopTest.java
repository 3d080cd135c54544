package io.hearsay.aeron;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.aeron.LoopMarker;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.aeron.BridgeFixture.IPC;
import static io.hearsay.aeron.BridgeFixture.count;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests that the marker in Aeron's reserved value prevents forwarding loops.
 */
@Timeout(120)
class BridgeLoopTest
{
    private static final int TOPIC = 1;
    private static final int EAST = 11;
    private static final int WEST = 12;
    private static final int MESSAGES = 200;
    private static final int LAST = 2 * MESSAGES;
    private static final int LENGTH = 100;

    @Tag("ci")
    @Test
    void shouldForwardOnceWhenBridgesFormLoop(@TempDir final Path directory)
    {
        try (BridgeFixture fixture = new BridgeFixture(directory))
        {
            fixture.startDriver();
            fixture.startEngines(2);
            final AeronBridge first = fixture.bridge(fixture.context(0)
                .republish(TOPIC, IPC, EAST).subscribe(IPC, WEST, TOPIC).awaitSubscribers(true));
            final AeronBridge second = fixture.bridge(fixture.context(1)
                .republish(TOPIC, IPC, WEST).subscribe(IPC, EAST, TOPIC).awaitSubscribers(true));
            fixture.awaitBridges();
            final GossipClient client = fixture.client(1, new ClientContext().deliverLocal(true));
            final Subscription out = fixture.subscription(IPC, EAST);
            final ExclusivePublication in = fixture.publication(IPC, EAST);
            final NumberedMessages atGossip = new NumberedMessages();
            final NumberedMessages atAeron = new NumberedMessages();

            for (int i = 0; i < MESSAGES; i++)
            {
                final int number = i;
                fixture.await(() -> atGossip.offer(client, TOPIC, number, LENGTH) > 0, "Hearsay to accept the message");
                fixture.await(() -> atGossip.offer(in, MESSAGES + number, LENGTH) > 0, "Aeron to accept the message");
                atGossip.poll(client);
                atAeron.poll(out, 10);
            }
            // Both bridges republish every message, and each bridge discards the copies from the other bridge.
            fixture.await(
                () ->
                {
                    atGossip.poll(client);
                    atAeron.poll(out, 100);
                    return count(first, AeronBridgeCounter.LOOPED_BACK) >= LAST &&
                        count(second, AeronBridgeCounter.LOOPED_BACK) >= LAST;
                },
                "all messages to come back");
            assertTrue(atGossip.offer(client, TOPIC, LAST, LENGTH) > 0);
            fixture.await(
                () ->
                {
                    atGossip.poll(client);
                    atAeron.poll(out, 100);
                    return atGossip.numbers.contains(LAST) && atAeron.numbers.contains(LAST) &&
                        count(second, AeronBridgeCounter.LOOPED_BACK) > LAST;
                },
                "the last message");

            atGossip.assertEachOnce(LAST + 1);
            assertEquals(LAST + 1, count(first, AeronBridgeCounter.REPUBLISHED));
            assertEquals(LAST + 1, count(second, AeronBridgeCounter.REPUBLISHED));
            assertEquals(0, count(first, AeronBridgeCounter.OFFERED));
            assertEquals(MESSAGES, count(second, AeronBridgeCounter.OFFERED));
        }
    }

    @Test
    void shouldForwardAnyUnmarkedMessage(@TempDir final Path directory)
    {
        try (BridgeFixture fixture = new BridgeFixture(directory))
        {
            fixture.startDriver();
            fixture.startEngines(1);
            final AeronBridge bridge =
                fixture.bridge(fixture.context(0, new ClientContext()).subscribe(IPC, WEST, TOPIC));
            fixture.awaitBridges();
            final GossipClient client = fixture.client(0, new ClientContext().deliverLocal(true));
            final ExclusivePublication in = fixture.publication(IPC, WEST);
            final int[] offered = new int[1];
            final List<Integer> expected = new ArrayList<>();
            final NumberedMessages incoming = new NumberedMessages();

            Seeded.run(200, (random) ->
            {
                final long value = reservedValue(random);
                final int number = offered[0]++;
                // Some of these lengths require fragmentation.
                final int length = LENGTH + random.nextInt(4_000);
                fixture.await(() -> incoming.offer(in, number, length, value) > 0, "the offer to succeed");
                if (value >>> 48 != 0xFDEA)
                {
                    expected.add(number);
                }
            });
            fixture.await(
                () -> incoming.poll(client) >= 0 && count(bridge, AeronBridgeCounter.OFFERED) +
                    count(bridge, AeronBridgeCounter.LOOPED_BACK) == offered[0] &&
                    incoming.numbers.size() >= expected.size(),
                "all messages");

            assertEquals(expected, incoming.numbers);
            assertEquals(1, fixture.drops.size());
            fixture.assertDropped("a bridge has republished them");
            assertTrue(expected.size() < offered[0] && expected.size() > offered[0] / 3, expected.size() + " offered");
        }
    }

    private static long reservedValue(final SplittableRandom random)
    {
        return switch (random.nextInt(5))
        {
            case 0 -> random.nextLong();
            case 1 -> LoopMarker.of(random.nextLong());
            // This value differs from a valid marker in one bit.
            case 2 -> LoopMarker.of(random.nextLong()) ^ 1L << 48 + random.nextInt(16);
            case 3 -> LoopMarker.of(0) + (random.nextBoolean() ? -1 : 0);
            default -> random.nextInt(3) - 1;
        };
    }

    @Test
    void shouldMarkTheMessagesOfAnyNode()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final long[] special = {0, -1, 1, Long.MIN_VALUE, Long.MAX_VALUE, 0xFDEA000000000000L};
        for (int i = 0; i < 10_000; i++)
        {
            final long id = i < special.length ? special[i] : random.nextLong();
            assertTrue(LoopMarker.isMark(LoopMarker.of(id)));
            assertTrue(LoopMarker.isFrom(LoopMarker.of(id), id));
            assertFalse(LoopMarker.isFrom(LoopMarker.of(id), id ^ 1L << random.nextInt(48)));
        }
    }

    @Test
    void shouldNotMistakeCommonValuesForMarker()
    {
        final UnsafeBuffer text = new UnsafeBuffer(
            "12345678 \u00e9\u20ac\ud83d\ude00 text".getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i + Long.BYTES <= text.capacity(); i++)
        {
            assertFalse(LoopMarker.isMark(text.getLong(i)));
            assertFalse(LoopMarker.isMark(Long.reverseBytes(text.getLong(i))));
        }
        for (int years = 0; years < 200; years++)
        {
            final long timeNs = TimeUnit.DAYS.toNanos(365L * years);
            assertFalse(LoopMarker.isMark(timeNs) || LoopMarker.isMark(-timeNs) || LoopMarker.isMark(timeNs / 1_000));
        }
        for (double number = 1e-9; number < 1e200; number *= 10)
        {
            assertFalse(LoopMarker.isMark(Double.doubleToLongBits(-number)));
        }
        assertFalse(LoopMarker.isMark(0) || LoopMarker.isMark(-1) || LoopMarker.isMark(0xFFFFFFFFL));
    }
}
