package io.hearsay.internal.pacing;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Selects one named topic, or all topics whose names start with a prefix and are not reserved. Immutable. */
@NullMarked
public final class TopicSelector
{
    private static final byte[] RESERVED = TableLimits.RESERVED_PREFIX.getBytes(StandardCharsets.UTF_8);
    private static final byte[] NO_PREFIX = {};

    private final String text;
    private final @Nullable TopicName name;
    private final byte[] prefix;

    private TopicSelector(final String text, final @Nullable TopicName name, final byte[] prefix)
    {
        this.text = text;
        this.name = name;
        this.prefix = prefix;
    }

    public static TopicSelector of(final TopicName name)
    {
        return new TopicSelector(name.toString(), name, NO_PREFIX);
    }

    /** Throws an {@link IllegalArgumentException} if no topic can match the prefix. */
    public static TopicSelector ofPrefix(final String prefix)
    {
        final byte[] bytes = prefix.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > TopicName.MAX_LENGTH)
        {
            throw new IllegalArgumentException("A topic prefix can have at most " + TopicName.MAX_LENGTH +
                " bytes in UTF-8, but has " + bytes.length + ".");
        }
        if (!prefix.equals(new String(bytes, StandardCharsets.UTF_8)))
        {
            throw new IllegalArgumentException("The topic prefix \"" + prefix + "\" contains an unpaired surrogate.");
        }
        if (prefix.startsWith(TableLimits.RESERVED_PREFIX))
        {
            throw new IllegalArgumentException("The topic prefix \"" + prefix + "\" is reserved. Choose a prefix " +
                "that does not start with \"" + TableLimits.RESERVED_PREFIX + "\".");
        }
        return new TopicSelector(prefix, null, bytes);
    }

    /** Returns the only topic, or null if this is a prefix. */
    public @Nullable TopicName name()
    {
        return name;
    }

    /** Returns the name or the prefix. */
    public String text()
    {
        return text;
    }

    /** Returns true if a message belongs to a selected topic. This method does not allocate. */
    public boolean matches(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        if (name != null)
        {
            return name.matches(topic, buffer, offset, length);
        }

        final int nameOffset = offset + TopicPrefix.nameOffset(buffer, offset, length);
        final int nameLength = TopicPrefix.nameLength(topic, buffer, offset, length);
        return nameLength > 0 && startsWith(buffer, nameOffset, nameLength, prefix) &&
            !startsWith(buffer, nameOffset, nameLength, RESERVED) &&
            TopicPrefix.number(buffer, nameOffset, nameLength) == topic;
    }

    /** Returns the topic of a message that {@linkplain #matches matches}. */
    public TopicName nameOf(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        return name != null ? name : Objects.requireNonNull(TopicName.read(topic, buffer, offset, length));
    }

    private static boolean startsWith(final DirectBuffer buffer, final int offset, final int length, final byte[] start)
    {
        boolean isMatch = length >= start.length;
        for (int i = 0; isMatch && i < start.length; i++)
        {
            isMatch = buffer.getByte(offset + i) == start[i];
        }
        return isMatch;
    }

    /** Describes the selection for a log or an error message. */
    @Override
    public String toString()
    {
        return (name == null ? "the topics that start with \"" : "topic \"") + text + "\"";
    }
}
