package io.hearsay.internal.core.status;

import org.agrona.BitUtil;
import org.agrona.collections.Hashing;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Assigns a fixed number of slots to the busiest of any number of topics. As in TinyLFU (Einziger, Friedman and Manes,
 * 2017), a count-min sketch estimates the recent traffic of all topics, and a topic takes over the slot of the least
 * busy topic only if it is busier. Thousands of quiet topics therefore cannot displace a busy topic.
 */
@NullMarked
final class TopicRanking
{
    static final int NO_SLOT = -1;
    static final long HALF_LIFE_NS = 2_000_000_000L;

    private static final int DEPTH = 3;
    private static final int COLUMNS_PER_SLOT = 32;

    /** The score of one message. Scores are integers, but a fragment counts as a fraction of a message. */
    private static final int MESSAGE_SCORE = 16;

    private final Int2IntHashMap slotByTopic;
    private final int[] topics;
    private final int[] scores;
    private final int[] sketch;
    private final int width;

    /** A lower bound of the scores of all slots, which saves most searches for the least busy topic. */
    private int minScore;
    private long agedNs;

    TopicRanking(final int slotCount, final long nowNs)
    {
        slotByTopic = new Int2IntHashMap(2 * slotCount, Hashing.DEFAULT_LOAD_FACTOR, NO_SLOT);
        topics = new int[slotCount];
        scores = new int[slotCount];
        width = BitUtil.findNextPositivePowerOfTwo(slotCount * COLUMNS_PER_SLOT);
        sketch = new int[DEPTH * width];
        agedNs = nowNs;
    }

    /** Halves all scores for each half-life that has passed. */
    void age(final long nowNs)
    {
        final long halfLives = (nowNs - agedNs) / HALF_LIFE_NS;
        if (halfLives > 0)
        {
            final int shift = (int)Math.min(halfLives, Integer.SIZE - 1);
            shiftRight(sketch, shift);
            shiftRight(scores, shift);
            minScore >>= shift;
            agedNs += halfLives * HALF_LIFE_NS;
        }
    }

    /** Records a positive number of messages. Returns the topic's slot, or {@link #NO_SLOT} if it is too quiet. */
    int add(final int topic, final double messageCount)
    {
        final int score = addToSketch(topic, messageCount);
        int slot = slotByTopic.get(topic);
        if (slot == NO_SLOT && score > minScore)
        {
            slot = admit(topic, score);
        }
        if (slot != NO_SLOT)
        {
            scores[slot] = score;
        }
        return slot;
    }

    /** Uses the conservative update of Estan and Varghese (2002), and returns the new score. */
    private int addToSketch(final int topic, final double messageCount)
    {
        int estimate = Integer.MAX_VALUE;
        for (int row = 0; row < DEPTH; row++)
        {
            estimate = Math.min(estimate, sketch[cell(topic, row)]);
        }

        final int score = (int)Math.ceil(estimate + messageCount * MESSAGE_SCORE); // The cast saturates.
        for (int row = 0; row < DEPTH; row++)
        {
            final int cell = cell(topic, row);
            sketch[cell] = Math.max(sketch[cell], score);
        }
        return score;
    }

    private int cell(final int topic, final int row)
    {
        return row * width + Hashing.hash(Hashing.compoundKey(row, topic), width - 1);
    }

    private int admit(final int topic, final int score)
    {
        int slot = slotByTopic.size();
        if (slot == topics.length)
        {
            slot = leastBusySlot();
            minScore = scores[slot];
            if (score <= minScore)
            {
                return NO_SLOT;
            }
            slotByTopic.remove(topics[slot]);
        }
        topics[slot] = topic;
        slotByTopic.put(topic, slot);
        return slot;
    }

    private int leastBusySlot()
    {
        int least = 0;
        for (int slot = 1; slot < scores.length; slot++)
        {
            if (scores[slot] < scores[least])
            {
                least = slot;
            }
        }
        return least;
    }

    private static void shiftRight(final int[] values, final int shift)
    {
        for (int i = 0; i < values.length; i++)
        {
            values[i] >>= shift;
        }
    }
}
