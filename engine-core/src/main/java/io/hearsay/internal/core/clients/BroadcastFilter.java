package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.hash.SecretHash;
import io.hearsay.internal.core.rings.SelectionDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.core.wire.Unchecked;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Applies the {@linkplain SelectionDescriptor selection} of one client to the broadcasts in the log. The client can
 * write any value to it, which affects only the messages that this client receives.
 * <p>
 * Only the first fragment of a message has its name, so that fragment decides for the whole message. A client
 * therefore never keeps an incomplete message because its selection has changed.
 */
@NullMarked
final class BroadcastFilter
{
    /** Beyond this number, the skipped messages are forgotten. The client then ignores their remaining fragments. */
    static final int MAX_ORIGINS = 1_024;

    private static final long NONE = -1;

    private final UnsafeBuffer selection;
    private final UnsafeBuffer log;

    /** The sequence of the first fragment of each origin's latest fragmented message, if that has been skipped. */
    private final Long2LongHashMap skipped = new Long2LongHashMap(NONE);

    /** The entries of a batch that the client may want. */
    enum Verdict
    {
        ALL, NONE, PER_ENTRY
    }

    BroadcastFilter(final UnsafeBuffer selection, final UnsafeBuffer log)
    {
        this.selection = selection;
        this.log = log;
    }

    /** Returns the version of the selection. Later calls of {@link #accepts} see all changes up to that version. */
    long version()
    {
        return Unchecked.getLongVolatile(selection, SelectionDescriptor.VERSION_OFFSET);
    }

    /** Decides for a whole batch if its topic suffices, which is much cheaper than a decision for each entry. */
    Verdict verdict(final int batch)
    {
        final boolean isSelected = isSet(SelectionDescriptor.topicBit(BatchFlyweight.topic(log, batch)));
        if (!isSelected && hasPrefixes() || !BatchFlyweight.isUniform(log, batch))
        {
            return Verdict.PER_ENTRY;
        }
        return isSelected ? Verdict.ALL : Verdict.NONE;
    }

    /**
     * Returns true if the client may want an entry of a batch. The entries must be presented in the order of the log,
     * but may be presented again.
     */
    boolean accepts(final int batch, final int index, final int entry)
    {
        final int topic = BatchFlyweight.entryTopic(log, batch, entry);
        final boolean isFragment = BatchFlyweight.isFragment(log, entry);
        if (!isFragment && isSet(SelectionDescriptor.topicBit(topic)))
        {
            return true;
        }

        final int topicLength = BatchFlyweight.hasTopic(log, entry) ? BatchFlyweight.TOPIC_LENGTH : 0;
        final int payload = entry + BatchFlyweight.ENTRY_HEADER_LENGTH + topicLength;
        final int length = BatchFlyweight.entryLength(log, entry) - topicLength;
        return isFragment ? acceptsFragment(batch, index, topic, payload, length) : hasPrefix(topic, payload, length);
    }

    private boolean acceptsFragment(
        final int batch, final int index, final int topic, final int fragment, final int length)
    {
        if (length <= FragmentFlyweight.HEADER_LENGTH)
        {
            return true; // It has no bytes, and the client's assembler deals with it.
        }

        final long origin = SecretHash.mix(BatchFlyweight.origin(log, batch));
        final long first = BatchFlyweight.firstSequence(log, batch) + index - FragmentFlyweight.distance(log, fragment);
        if (FragmentFlyweight.offsetInMessage(log, fragment) != 0)
        {
            return skipped.get(origin) != first;
        }

        final int bytesLength = length - FragmentFlyweight.HEADER_LENGTH;
        final boolean mayLackName = bytesLength < TopicPrefix.MAX_LENGTH;
        if (mayLackName || isSet(SelectionDescriptor.topicBit(topic)) ||
            hasPrefix(topic, fragment + FragmentFlyweight.HEADER_LENGTH, bytesLength))
        {
            skipped.remove(origin);
            return true;
        }

        if (skipped.size() == MAX_ORIGINS)
        {
            skipped.clear();
        }
        skipped.put(origin, Math.max(0, first));
        return false;
    }

    private boolean hasPrefix(final int topic, final int payload, final int length)
    {
        final int nameLength = TopicPrefix.nameLength(topic, log, payload, length);
        for (int base = 0; base <= nameLength && nameLength > 0; base += Long.SIZE)
        {
            for (long lengths = wordOf(SelectionDescriptor.prefixLengthBit(base)); lengths != 0; lengths &= lengths - 1)
            {
                final int prefixLength = base + Long.numberOfTrailingZeros(lengths);
                if (prefixLength > nameLength)
                {
                    return false;
                }

                final int name = payload + TopicPrefix.nameOffset(log, payload, length);
                if (isSet(SelectionDescriptor.prefixBit(log, name, prefixLength)))
                {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean hasPrefixes()
    {
        long lengths = 0;
        for (int base = 0; base <= TopicPrefix.MAX_NAME_LENGTH; base += Long.SIZE)
        {
            lengths |= wordOf(SelectionDescriptor.prefixLengthBit(base));
        }
        return lengths != 0;
    }

    private boolean isSet(final int bit)
    {
        return (wordOf(bit) & 1L << bit) != 0;
    }

    private long wordOf(final int bit)
    {
        return Unchecked.getLong(selection, SelectionDescriptor.wordOffset(bit));
    }
}
