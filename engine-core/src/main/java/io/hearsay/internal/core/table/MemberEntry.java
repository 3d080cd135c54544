package io.hearsay.internal.core.table;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a node says of itself: the value of its node id in the table without a name. Lines <code>fact=text</code> in
 * UTF-8, an empty line, and up to {@link #MAX_METADATA_LENGTH} bytes of the application. Immutable.
 *
 * @param facts    in their order, without line breaks.
 * @param metadata not to be modified.
 */
public record MemberEntry(Map<String, String> facts, byte[] metadata)
{
    public static final String NAME = "name";

    /** Host and port at which others reach the node. */
    public static final String ADDRESS = "address";

    /** Release of its software. */
    public static final String VERSION = "version";

    /** Milliseconds since the epoch. */
    public static final String STARTED = "started";

    /** Names of the members that the node does not hear although they did not leave, separated by commas. */
    public static final String UNREACHABLE = "unheard";

    /** Fact of a node that closes, with any text. */
    public static final String LEFT = "left";

    public static final int MAX_METADATA_LENGTH = 1_024;

    /** State, as one node sees another: heard recently. */
    public static final int STATE_ALIVE = 1;

    /** State: not heard for a while, or not yet. */
    public static final int STATE_SILENT = 2;

    /** State: closed in good order. */
    public static final int STATE_LEFT = 3;

    /** State: no longer heard. */
    public static final int STATE_FAILED = 4;

    /** Placeholder for a node whose entry has not been received. */
    public static final MemberEntry UNKNOWN = new MemberEntry(Map.of(), new byte[0]);

    /** Longest value that is read. */
    public static final int MAX_LENGTH = 4 * 1_024;

    /** Name of the members' table. */
    private static final byte[] NO_NAME = {};

    /** The metadata is copied. */
    public MemberEntry(final Map<String, String> facts, final byte[] metadata)
    {
        this.facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
        this.metadata = metadata.clone();
    }

    /** The same entry with one more fact, or another text for it. */
    public MemberEntry with(final String fact, final String text)
    {
        final Map<String, String> changed = new LinkedHashMap<>(facts);
        changed.put(fact, text);
        return new MemberEntry(changed, metadata);
    }

    /**
     * The same entry with other metadata.
     *
     * @throws IllegalArgumentException if it has more than {@link #MAX_METADATA_LENGTH} bytes in UTF-8.
     */
    public MemberEntry with(final String text)
    {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_METADATA_LENGTH)
        {
            throw new IllegalArgumentException(
                "metadata of " + bytes.length + " bytes: at most " + MAX_METADATA_LENGTH);
        }

        return new MemberEntry(facts, bytes);
    }

    /** Text of a fact; empty if the node does not say. */
    public String get(final String fact)
    {
        return facts.getOrDefault(fact, "");
    }

    /** Names of the members that the node does not hear. */
    public List<String> unreachable()
    {
        return get(UNREACHABLE).isEmpty() ? List.of() : List.of(get(UNREACHABLE).split(","));
    }

    /** The metadata as text. */
    public String text()
    {
        return new String(metadata, StandardCharsets.UTF_8);
    }

    /** Milliseconds since the epoch at which the node started, by its clock; 0 if it does not say. */
    public long startedMs()
    {
        return get(STARTED).matches("[0-9]{1,18}") ? Long.parseLong(get(STARTED)) : 0;
    }

    /** Whether an entry of the table is of a member, perhaps a removed one. */
    public static boolean isOne(final DirectBuffer buffer, final int entry)
    {
        return EntryFlyweight.nameLength(buffer, entry) == 0 && EntryFlyweight.keyLength(buffer, entry) == Long.BYTES;
    }

    /** Id of the node that such an entry is about. */
    public static long nodeId(final DirectBuffer buffer, final int entry)
    {
        return buffer.getLong(entry + EntryFlyweight.HEADER_LENGTH, ByteOrder.BIG_ENDIAN);
    }

    /** Writes version, writer and key of an entry without a value, and returns its length. */
    public static int putKey(final MutableDirectBuffer buffer, final int offset, final long nodeId, final int flags)
    {
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
        key.putLong(0, nodeId, ByteOrder.BIG_ENDIAN);
        return EntryFlyweight.put(buffer, offset, flags, NO_NAME, key, 0, Long.BYTES) - offset;
    }

    /** Writes a whole entry, and returns its length. */
    public int put(final MutableDirectBuffer buffer, final int offset, final long nodeId)
    {
        final byte[] value = value();
        final int keyLength = putKey(buffer, offset, nodeId, 0);
        buffer.putBytes(offset + keyLength, value);
        return keyLength + value.length;
    }

    /** Returns the encoded value, as {@link #read} expects it. */
    public byte[] value()
    {
        final StringBuilder text = new StringBuilder();
        facts.forEach((fact, value) -> text.append(fact).append('=').append(value).append('\n'));
        final byte[] lines = text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
        final byte[] value = Arrays.copyOf(lines, lines.length + metadata.length);
        System.arraycopy(metadata, 0, value, lines.length, metadata.length);
        return value;
    }

    /** Returns true if this entry differs from an earlier one in a way that applications are notified of. */
    public boolean isUpdateOf(final MemberEntry earlier)
    {
        return !Arrays.equals(metadata, earlier.metadata) || !get(NAME).equals(earlier.get(NAME)) ||
            !get(ADDRESS).equals(earlier.get(ADDRESS));
    }

    /** Reads the value of an entry. What is no fact is left out, and metadata that is too long is cut. */
    public static MemberEntry read(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] value = new byte[Math.min(length, MAX_LENGTH)];
        buffer.getBytes(offset, value);
        final Map<String, String> facts = new LinkedHashMap<>();
        int line = 0;
        int end = lineEnd(value, line);
        while (end > line)
        {
            final String text = new String(value, line, end - line, StandardCharsets.UTF_8);
            final int equals = text.indexOf('=');
            if (equals > 0)
            {
                facts.put(text.substring(0, equals), text.substring(equals + 1));
            }
            line = end + 1;
            end = lineEnd(value, line);
        }

        final int metadata = Math.min(end + 1, value.length);
        return new MemberEntry(
            facts, Arrays.copyOfRange(value, metadata, Math.min(value.length, metadata + MAX_METADATA_LENGTH)));
    }

    private static int lineEnd(final byte[] value, final int from)
    {
        int end = from;
        while (end < value.length && value[end] != '\n')
        {
            end++;
        }

        return end;
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof MemberEntry entry && facts.equals(entry.facts) &&
            Arrays.equals(metadata, entry.metadata);
    }

    @Override
    public int hashCode()
    {
        return 31 * facts.hashCode() + Arrays.hashCode(metadata);
    }
}
