package io.hearsay.internal.core.wire;

import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The endpoints that the clients of one engine serve, identified by their topic numbers.
 * <p>
 * A client replaces its endpoints by publishing an <em>advertisement</em> on the member topic: a byte that is 1 if the
 * client is ready, followed by the topic numbers in native byte order. The member record lists each number once, after
 * the ID of the first client that advertised it, as in <code>7: 4a1b2c3d 5e6f7a8b;9: 6c0d1e2f</code>. That client
 * executes the requests, and the others are on <em>standby</em>.
 */
public final class MemberEndpoints
{
    /** The maximum number of endpoints of a member. */
    public static final int MAX_COUNT = 256;

    private static final int MAX_TEXT_LENGTH = 2_500;

    private final Map<Long, Advertisement> advertisements = new LinkedHashMap<>();

    private record Advertisement(boolean isReady, List<Integer> topics)
    {
    }

    /** Encodes an advertisement. */
    public static DirectBuffer encode(final boolean isReady, final Collection<Integer> topics)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Byte.BYTES + topics.size() * Integer.BYTES]);
        buffer.putByte(0, (byte)(isReady ? 1 : 0));
        int offset = Byte.BYTES;
        for (final int topic : topics)
        {
            buffer.putInt(offset, topic);
            offset += Integer.BYTES;
        }
        return buffer;
    }

    /** Returns true if a member's entry lists an endpoint. */
    public static boolean lists(final MemberEntry entry, final int topic)
    {
        return indexOf(entry.get(MemberEntry.ENDPOINTS), topic) >= 0;
    }

    /** Returns true if the local member's entry lists an endpoint for a client. */
    public static boolean lists(final MemberEntry entry, final int topic, final long clientId)
    {
        final String text = entry.get(MemberEntry.ENDPOINTS);
        final int colon = text.lastIndexOf(':', indexOf(text, topic));
        try
        {
            return colon >= 0 && Long.parseLong(text, text.lastIndexOf(';', colon) + 1, colon, 10) == clientId;
        }
        catch (final NumberFormatException ignore) // The entry comes from shared memory.
        {
            return false;
        }
    }

    private static int indexOf(final String text, final int topic)
    {
        int index = text.indexOf(' ');
        while (index >= 0 && !hasDigits(text, index + 1, topic))
        {
            index = text.indexOf(' ', index + 1);
        }
        return index;
    }

    /** Compares without formatting the topic, because every request looks up its server. */
    private static boolean hasDigits(final String text, final int start, final int topic)
    {
        for (int i = start, shift = Integer.SIZE - 4; shift >= 0; i++, shift -= 4)
        {
            if (i == text.length() || text.charAt(i) != HexFormat.of().toLowHexDigit(topic >>> shift))
            {
                return false;
            }
        }
        return true;
    }

    /** Applies a client's advertisement. Returns false, without any change, if it is malformed or does not fit. */
    public boolean put(final long clientId, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length % Integer.BYTES != Byte.BYTES)
        {
            return false;
        }

        final List<Integer> topics = IntStream.range(0, length / Integer.BYTES)
            .mapToObj(i -> buffer.getInt(offset + Byte.BYTES + i * Integer.BYTES)).toList();
        final Advertisement previous = topics.isEmpty() ? advertisements.remove(clientId) :
            advertisements.put(clientId, new Advertisement(buffer.getByte(offset) != 0, topics));
        final boolean isTooLong = !topics.isEmpty() && text().length() > MAX_TEXT_LENGTH;
        if (isTooLong)
        {
            advertisements.compute(clientId, (id, rejected) -> previous);
        }
        return !isTooLong;
    }

    /** Removes the endpoints of a client, and returns true if it had any. */
    public boolean remove(final long clientId)
    {
        return advertisements.remove(clientId) != null;
    }

    public boolean isEmpty()
    {
        return advertisements.isEmpty();
    }

    /** Returns a copy of an entry, which must not have any endpoints yet, with these endpoints and their state. */
    public MemberEntry addTo(final MemberEntry entry)
    {
        if (advertisements.isEmpty())
        {
            return entry;
        }

        final boolean isReady = advertisements.values().stream().allMatch(Advertisement::isReady);
        return entry.with(MemberEntry.ENDPOINTS, text()).with(MemberEntry.READY, Boolean.toString(isReady));
    }

    private String text()
    {
        final Set<Integer> listed = new HashSet<>();
        final StringJoiner text = new StringJoiner(";");
        advertisements.forEach((clientId, advertisement) ->
        {
            final String topics = advertisement.topics.stream().filter(listed::add).map(MemberEndpoints::format)
                .collect(Collectors.joining());
            if (!topics.isEmpty())
            {
                text.add(clientId + ":" + topics);
            }
        });
        return text.toString();
    }

    private static String format(final int topic)
    {
        return " " + HexFormat.of().toHexDigits(topic);
    }
}
