package io.hearsay.internal.pacing;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.TopicName;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.pacing.RateLimits.NO_NODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

class RateLimitsTest
{
    private static final int COST = 1_000;
    private static final long MILLISECOND_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final String GROUP = RateKey.withNodeId(7, RateKey.ofGroup(0x123));

    private final RateLimits limits = new RateLimits();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[COST - RateLimits.MESSAGE_OVERHEAD]);
    private long nowNs;

    @Test
    void shouldWriteTheKeysOfTheSpecification()
    {
        assertEquals("00000000000000070000000000000123a", key(7, 0x123, TopicSelector.of(TopicName.of("a"))));
        assertEquals("0000000000000007p000000000000123a.", key(7, 0x123, TopicSelector.ofPrefix("a.")));
        assertEquals("0000000000000007g000000000000123", GROUP);
        assertEquals("0000000000000007g00000000000012368b7be4371beeff9", members("a", "b"));
    }

    @Test
    void shouldShareOneRateAmongTheTopicsOfAPrefix()
    {
        limits.onPut(key(7, 1, TopicSelector.ofPrefix("h")), 100 * COST, nowNs);

        assertEquals(100, sendForOneSecond(NO_NODE, "h.1", "h.2"), 1);
        assertEquals(2_000, sendForOneSecond(NO_NODE, "other", "hearsay.cache.users"));
    }

    @Test
    void shouldKeepATopicInItsGroupWhileItsEntryIsReplaced()
    {
        limits.onPut(members("a", "b"), Long.MAX_VALUE, nowNs);
        assertFalse(limits.hasLimits());
        limits.onPut(GROUP, 100 * COST, nowNs);
        assertEquals(100, sendForOneSecond(NO_NODE, "a", "b"), 1);

        limits.onPut(members("a"), Long.MAX_VALUE, nowNs);
        limits.onPut(members("a"), Long.MAX_VALUE, nowNs);
        limits.onRemove(members("a", "b"));
        assertEquals(100, sendForOneSecond(NO_NODE, "a"), 1);
        assertEquals(1_000, sendForOneSecond(NO_NODE, "b"));

        limits.onRemove(members("a"));
        assertEquals(1_000, sendForOneSecond(NO_NODE, "a"));
    }

    @Test
    void shouldLimitOneWayMessagesOnlyByTheRatesOfTheirDestination()
    {
        limits.onPut(exact(7, "a"), 100 * COST, nowNs);
        limits.onPut(exact(8, "a"), 200 * COST, nowNs);

        assertEquals(200, sendForOneSecond(8, "a"), 1);
        assertEquals(1_000, sendForOneSecond(9, "a"));
        assertEquals(100, sendForOneSecond(NO_NODE, "a"), 6);
    }

    @Test
    void shouldIgnoreTheToleratedNumberOfMembers()
    {
        limits.toleratedCount(1);
        limits.onPut(exact(7, "a"), 100 * COST, nowNs);
        limits.onPut(key(7, 2, TopicSelector.ofPrefix("")), 100 * COST, nowNs);
        assertEquals(1_000, sendForOneSecond(NO_NODE, "a"));

        limits.onPut(exact(8, "a"), 200 * COST, nowNs);
        assertEquals(100, sendForOneSecond(NO_NODE, "a"), 6);
    }

    @Test
    void shouldNameAMemberWhoseLimitsComeAndGo()
    {
        for (int i = 0; i < 4; i++)
        {
            assertNull(limits.awaited());
            limits.onPut(exact(7, "t" + i), 100 * COST, nowNs);
            sendForOneSecond(NO_NODE, "t" + i);
            limits.onRemove(exact(7, "t" + i));
            limits.expire(nowNs);
        }
        assertEquals(new RateLimits.Awaited(7, TopicName.of("t3").number()), limits.awaited());

        limits.expire(nowNs + RateLimits.REFRESH_NS);
        assertNull(limits.awaited());
    }

    @Test
    void shouldLetARateLapse()
    {
        limits.onPut(exact(7, "a"), 0, nowNs);
        assertEquals(1, sendForOneSecond(NO_NODE, "a"));

        limits.expire(3 * RateLimits.REFRESH_NS);
        assertFalse(limits.hasLimits());
    }

    @Test
    void shouldIgnoreMalformedKeys()
    {
        final String start = "0000000000000007";
        List.of("", start, start + "0000000000000001", start + "x000000000000001a", GROUP + "123", GROUP + "zzzzzzzz",
            start + "0000000000000001" + "a".repeat(201), start + "p000000000000001hearsay.", exact(0, "a"),
            "z" + exact(7, "a").substring(1)).forEach(key -> limits.onPut(key, 0, nowNs));
        assertFalse(limits.hasLimits());

        final Random random = new Random(1);
        for (int i = 0; i < 10_000; i++)
        {
            final char[] chars = members("a", "b").substring(0, 1 + random.nextInt(48)).toCharArray();
            chars[random.nextInt(chars.length)] = (char)random.nextInt(256);
            limits.onPut(new String(chars), random.nextLong(), nowNs);
            limits.onRemove(new String(chars));
        }
        assertFalse(limits.hasLimits());
    }

    private static String key(final long nodeId, final long listenerId, final TopicSelector selector)
    {
        return RateKey.withNodeId(nodeId, RateKey.of(listenerId, selector));
    }

    private static String exact(final long nodeId, final String topic)
    {
        return key(nodeId, 1, TopicSelector.of(TopicName.of(topic)));
    }

    private static String members(final String... topics)
    {
        return RateKey.withTopics(GROUP, List.of(topics).stream().map(name -> TopicName.of(name).number()).toList());
    }

    /** Offers one message on each topic per millisecond, and returns the number that were accepted. */
    private int sendForOneSecond(final long destination, final String... topics)
    {
        int count = 0;
        for (int i = 0; i < 1_000; i++, nowNs += MILLISECOND_NS)
        {
            for (final String topic : topics)
            {
                final TopicName name = TopicName.of(topic);
                name.putPrefix(payload, 0);
                if (limits.awaitedMember(destination, name.number(), payload, 0, payload.capacity(), nowNs) == NO_NODE)
                {
                    limits.onAccepted(destination, name.number(), payload, 0, payload.capacity());
                    count++;
                }
            }
        }
        return count;
    }
}
