package io.hearsay.internal.core.spi;

import java.util.List;

import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The actions that one identity may take. In a name pattern, <code>*</code> matches any text. A topic without a name is
 * matched only by its number in decimal, and by the pattern <code>*</code>. Immutable, and checks do not allocate.
 */
public final class Permissions
{
    private static final byte[] CACHE_PREFIX = TopicPrefix.CACHE_PREFIX.getBytes(UTF_8);

    private final Names topics;
    private final Names caches;
    private final Names endpoints;
    private final boolean writesTables;

    /** Creates permissions from the patterns for the names of each kind. */
    public Permissions(
        final List<String> topics, final List<String> caches, final List<String> endpoints, final boolean writesTables)
    {
        this.topics = new Names(topics);
        this.caches = new Names(caches);
        this.endpoints = new Names(endpoints);
        this.writesTables = writesTables;
    }

    public boolean writesTables()
    {
        return writesTables;
    }

    /** Returns true if the identity may send a payload on a topic, which may be that of a cache. */
    public boolean mayPublish(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        if (topics.hasAll && caches.hasAll)
        {
            return true;
        }

        final int name = offset + TopicPrefix.nameOffset(buffer, offset, length);
        final int nameLength = nameLength(topic, buffer, offset, length);
        if (nameLength == 0)
        {
            return topics.contains(topic);
        }
        return isCache(buffer, name, nameLength) ? caches.contains(buffer, name + CACHE_PREFIX.length,
            name + nameLength) : topics.contains(buffer, name, name + nameLength);
    }

    /** Returns true if the identity may serve a request with the given topic and body. */
    public boolean mayServe(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final int name = offset + TopicPrefix.nameOffset(buffer, offset, length);
        final int nameLength = nameLength(topic, buffer, offset, length);
        return nameLength == 0 ? endpoints.contains(topic) : endpoints.contains(buffer, name, name + nameLength);
    }

    public boolean mayServe(final String endpoint)
    {
        final UnsafeBuffer name = new UnsafeBuffer(endpoint.getBytes(UTF_8));
        return endpoints.contains(name, 0, name.capacity());
    }

    /** Describes the sending of a payload, as in <code>publish to topic "orders"</code>. */
    public static String describePublishing(
        final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final String name = nameOf(topic, buffer, offset, length);
        return name.startsWith(TopicPrefix.CACHE_PREFIX) ?
            "invalidate cache \"" + name.substring(CACHE_PREFIX.length) + '"' : "publish to topic \"" + name + '"';
    }

    /** Describes the serving of an endpoint. */
    public static String describeServing(final String endpoint)
    {
        return "serve endpoint \"" + printable(endpoint) + '"';
    }

    /** Returns the printable name in a payload, or else the number of its topic. */
    public static String nameOf(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final int nameLength = nameLength(topic, buffer, offset, length);
        return nameLength == 0 ? Integer.toString(topic) :
            printable(buffer.getStringWithoutLengthUtf8(
            offset + TopicPrefix.nameOffset(buffer, offset, length), nameLength));
    }

    private static String printable(final String name)
    {
        return name.replaceAll("\\p{C}", "?");
    }

    /** A name counts only if it has the topic's number. Otherwise it would open that number to the publisher. */
    private static int nameLength(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final int nameLength = TopicPrefix.nameLength(topic, buffer, offset, length);
        return nameLength > 0 &&
            TopicPrefix.number(buffer, offset + TopicPrefix.nameOffset(buffer, offset, length), nameLength) == topic ?
            nameLength : 0;
    }

    private static boolean isCache(final DirectBuffer buffer, final int name, final int length)
    {
        boolean isCache = length >= CACHE_PREFIX.length;
        for (int i = 0; isCache && i < CACHE_PREFIX.length; i++)
        {
            isCache = buffer.getByte(name + i) == CACHE_PREFIX[i];
        }
        return isCache;
    }

    private static final class Names
    {
        private final byte[][] patterns;
        private final long[] numbers;
        private final boolean hasAll;

        Names(final List<String> texts)
        {
            patterns = texts.stream().map(text -> text.getBytes(UTF_8)).toArray(byte[][]::new);
            numbers = texts.stream().filter(text -> text.matches("-?[0-9]{1,10}")).mapToLong(Long::parseLong).toArray();
            hasAll = texts.stream().anyMatch(text -> text.chars().allMatch(character -> character == '*'));
        }

        boolean contains(final int topic)
        {
            boolean isFound = hasAll;
            for (int i = 0; !isFound && i < numbers.length; i++)
            {
                isFound = numbers[i] == topic;
            }
            return isFound;
        }

        boolean contains(final DirectBuffer buffer, final int start, final int end)
        {
            boolean isFound = hasAll;
            for (int i = 0; !isFound && i < patterns.length; i++)
            {
                isFound = matches(patterns[i], buffer, start, end);
            }
            return isFound;
        }

        /** Backtracks only to the latest wildcard, so the time is at most the product of the two lengths. */
        private static boolean matches(final byte[] pattern, final DirectBuffer buffer, final int start, final int end)
        {
            int index = 0;
            int retryIndex = -1;
            int retryAt = start;
            int at = start;
            while (at < end || index < pattern.length)
            {
                if (index < pattern.length && pattern[index] == '*')
                {
                    retryIndex = ++index;
                    retryAt = at;
                }
                else if (index < pattern.length && at < end && pattern[index] == buffer.getByte(at))
                {
                    index++;
                    at++;
                }
                else if (retryIndex >= 0 && retryAt < end)
                {
                    index = retryIndex;
                    at = ++retryAt;
                }
                else
                {
                    return false;
                }
            }
            return true;
        }
    }
}
