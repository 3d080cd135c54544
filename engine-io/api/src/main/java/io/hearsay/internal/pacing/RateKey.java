package io.hearsay.internal.pacing;

import java.util.Collection;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A key of the table of rates, as specified in PROTOCOL.md. The lengths are in characters:
 * <pre>
 *  node ID (16)  listener (16)     name of a topic    the rate of one topic
 *  node ID (16)  p  listener (15)  prefix             the rate of all topics with a prefix
 *  node ID (16)  g  group (15)                        the rate of a group of topics
 *  node ID (16)  g  group (15)     topic (8) ...      some topic numbers of that group
 * </pre>
 *
 * @param limitKey the key of the entry that has the rate.
 * @param selector is null for a group.
 * @param topics   is empty if the entry is a rate.
 */
@NullMarked
public record RateKey(long nodeId, String limitKey, @Nullable TopicSelector selector, int[] topics)
{
    private static final HexFormat HEX = HexFormat.of();
    private static final int ID_LENGTH = 16;
    private static final int SUFFIX_OFFSET = 2 * ID_LENGTH;
    private static final int TOPIC_LENGTH = 8;
    private static final char PREFIX = 'p';
    private static final char GROUP = 'g';
    private static final int[] NO_TOPICS = {};

    /** The number of topics that one key can list. */
    public static final int MAX_TOPICS = (SharedTable.MAX_KEY_LENGTH - SUFFIX_OFFSET) / TOPIC_LENGTH;

    /** Returns the key of a subscription's rate, without the node ID. */
    public static String of(final long listenerId, final TopicSelector selector)
    {
        final String id = HEX.toHexDigits(listenerId);
        return (selector.name() == null ? PREFIX + id.substring(1) : id) + selector.text();
    }

    /** Returns the key of a group's rate, without the node ID. */
    public static String ofGroup(final long groupId)
    {
        return GROUP + HEX.toHexDigits(groupId).substring(1);
    }

    /** Returns the key that adds 1 to {@link #MAX_TOPICS} topic numbers to a group. */
    public static String withTopics(final String groupKey, final Collection<Integer> topics)
    {
        return topics.stream().map(topic -> HEX.toHexDigits((int)topic)).collect(Collectors.joining("", groupKey, ""));
    }

    public static String withNodeId(final long nodeId, final String key)
    {
        return HEX.toHexDigits(nodeId) + key;
    }

    /** Returns null if the key is malformed, or of an unknown kind. */
    static @Nullable RateKey parse(final String key)
    {
        if (key.length() < SUFFIX_OFFSET)
        {
            return null;
        }

        try
        {
            final long nodeId = HexFormat.fromHexDigitsToLong(key, 0, ID_LENGTH);
            final char kind = key.charAt(ID_LENGTH);
            final String suffix = key.substring(SUFFIX_OFFSET);
            if (kind == GROUP && suffix.length() % TOPIC_LENGTH == 0)
            {
                final int[] topics = IntStream.range(0, suffix.length() / TOPIC_LENGTH)
                    .map(i -> HexFormat.fromHexDigits(suffix, i * TOPIC_LENGTH, (i + 1) * TOPIC_LENGTH)).toArray();
                return new RateKey(nodeId, key.substring(0, SUFFIX_OFFSET), null, topics);
            }
            if (kind == PREFIX)
            {
                return new RateKey(nodeId, key, TopicSelector.ofPrefix(suffix), NO_TOPICS);
            }
            return HexFormat.isHexDigit(kind) ?
                new RateKey(nodeId, key, TopicSelector.of(TopicName.of(suffix)), NO_TOPICS) : null;
        }
        catch (final IllegalArgumentException ignore)
        {
            return null;
        }
    }
}
