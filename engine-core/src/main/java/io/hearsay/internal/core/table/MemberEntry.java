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
 * The immutable description that a node publishes about itself. It is stored in an internal replicated table, with the
 * node ID as the key. That table's name is the empty string.
 * <p>
 * The encoding starts with UTF-8 lines of the form <code>attribute=value</code>. They are followed by an empty line and
 * up to {@link #MAX_METADATA_LENGTH} bytes of application metadata.
 *
 * @param attributes the attributes, in the order in which they are encoded. They must not contain line breaks.
 * @param metadata the application metadata, which callers must not modify.
 */
public record MemberEntry(Map<String, String> attributes, byte[] metadata)
{
    public static final String NAME = "name";

    /** The name of the member attribute that contains the host and port at which peers can reach the member. */
    public static final String ADDRESS = "address";

    /** The name of the member attribute that contains the node's Hearsay version. */
    public static final String VERSION = "version";

    /** The name of the member attribute that contains the member's start time in epoch milliseconds. */
    public static final String STARTED = "started";

    /**
     * The key of the attribute in which a node lists the members that it cannot reach. The value is a comma-separated
     * list of member names. Members that have left the cluster are omitted.
     */
    public static final String UNREACHABLE = "unreachable";

    /** The name of the attribute that marks a node as having left the cluster. The attribute's value is ignored. */
    public static final String LEFT = "left";

    public static final int MAX_METADATA_LENGTH = 1_024;

    /** Member state: this node recently received a packet from the member. */
    public static final int STATE_ALIVE = 1;

    /** Member state: this node has received no packet from the member recently, but has not declared it failed. */
    public static final int STATE_SUSPECT = 2;

    /** The state code of a member that left the cluster gracefully. */
    public static final int STATE_LEFT = 3;

    /** Member state: this node's failure detector considers the member unreachable. */
    public static final int STATE_FAILED = 4;

    /** Placeholder for a node whose attributes and metadata have not been received. */
    public static final MemberEntry UNKNOWN = new MemberEntry(Map.of(), new byte[0]);

    /**
     * The maximum combined length in bytes of a member's encoded attributes and metadata. The decoder ignores bytes
     * beyond this length.
     */
    public static final int MAX_LENGTH = 4 * 1_024;

    /** The empty table name identifies the internal system table, which stores an entry for each cluster member. */
    private static final byte[] NO_NAME = {};

    /** Creates the table entry that describes a cluster member. Both arguments are copied. */
    public MemberEntry(final Map<String, String> attributes, final byte[] metadata)
    {
        this.attributes = Collections.unmodifiableMap(new LinkedHashMap<>(attributes));
        this.metadata = metadata.clone();
    }

    /** Returns a copy of this entry with an attribute added or replaced. */
    public MemberEntry with(final String attribute, final String text)
    {
        final Map<String, String> changed = new LinkedHashMap<>(attributes);
        changed.put(attribute, text);
        return new MemberEntry(changed, metadata);
    }

    /**
     * Returns a copy of this entry with different metadata.
     *
     * @throws IllegalArgumentException if the text is longer than {@link #MAX_METADATA_LENGTH} bytes in UTF-8.
     */
    public MemberEntry with(final String text)
    {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_METADATA_LENGTH)
        {
            throw new IllegalArgumentException(
                "The member metadata is " + bytes.length + " bytes long. Shorten it to at most " + MAX_METADATA_LENGTH +
                " bytes.");
        }

        return new MemberEntry(attributes, bytes);
    }

    /** Returns the value of an attribute, or an empty string if the attribute is absent. */
    public String get(final String attribute)
    {
        return attributes.getOrDefault(attribute, "");
    }

    /** Returns the names of the members that the node reports as unreachable. */
    public List<String> unreachable()
    {
        return get(UNREACHABLE).isEmpty() ? List.of() : List.of(get(UNREACHABLE).split(","));
    }

    /** Returns the member's metadata, decoded as UTF-8. */
    public String text()
    {
        return new String(metadata, StandardCharsets.UTF_8);
    }

    /**
     * Returns the node's start time in epoch milliseconds, or 0 if the {@link #STARTED} attribute is absent or
     * malformed.
     */
    public long startedMs()
    {
        return get(STARTED).matches("[0-9]{1,18}") ? Long.parseLong(get(STARTED)) : 0;
    }

    /** Returns true if a table entry is a member entry or the tombstone of a member entry. */
    public static boolean isMemberEntry(final DirectBuffer buffer, final int entry)
    {
        return EntryFlyweight.nameLength(buffer, entry) == 0 && EntryFlyweight.keyLength(buffer, entry) == Long.BYTES;
    }

    /** Returns the ID of the node that an encoded member entry describes. */
    public static long nodeId(final DirectBuffer buffer, final int entry)
    {
        return buffer.getLong(entry + EntryFlyweight.HEADER_LENGTH, ByteOrder.BIG_ENDIAN);
    }

    /**
     * Writes the header and key of the table entry that describes a cluster member. Returns the number of bytes
     * written.
     */
    public static int putKey(final MutableDirectBuffer buffer, final int offset, final long nodeId, final int flags)
    {
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
        key.putLong(0, nodeId, ByteOrder.BIG_ENDIAN);
        return EntryFlyweight.put(buffer, offset, flags, NO_NAME, key, 0, Long.BYTES) - offset;
    }

    /** Encodes this member as a complete table entry, and returns the number of bytes written. */
    public int put(final MutableDirectBuffer buffer, final int offset, final long nodeId)
    {
        final byte[] value = value();
        final int keyLength = putKey(buffer, offset, nodeId, 0);
        buffer.putBytes(offset + keyLength, value);
        return keyLength + value.length;
    }

    /** Encodes this member's attributes and metadata in the format that {@link #read} decodes. */
    public byte[] value()
    {
        final StringBuilder text = new StringBuilder();
        attributes.forEach((attribute, value) -> text.append(attribute).append('=').append(value).append('\n'));
        final byte[] lines = text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
        final byte[] value = Arrays.copyOf(lines, lines.length + metadata.length);
        System.arraycopy(metadata, 0, value, lines.length, metadata.length);
        return value;
    }

    /**
     * Returns true if this entry and the given earlier entry differ in the member's name, address or metadata. Only
     * these changes are reported to applications.
     */
    public boolean isUpdateOf(final MemberEntry earlier)
    {
        return !Arrays.equals(metadata, earlier.metadata) || !get(NAME).equals(earlier.get(NAME)) ||
            !get(ADDRESS).equals(earlier.get(ADDRESS));
    }

    /** Decodes the value of a member entry. Skips malformed attribute lines and truncates oversized metadata. */
    public static MemberEntry read(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] value = new byte[Math.min(length, MAX_LENGTH)];
        buffer.getBytes(offset, value);
        final Map<String, String> attributes = new LinkedHashMap<>();
        int line = 0;
        int end = lineEnd(value, line);
        while (end > line)
        {
            final String text = new String(value, line, end - line, StandardCharsets.UTF_8);
            final int equals = text.indexOf('=');
            if (equals > 0)
            {
                attributes.put(text.substring(0, equals), text.substring(equals + 1));
            }
            line = end + 1;
            end = lineEnd(value, line);
        }

        final int metadata = Math.min(end + 1, value.length);
        return new MemberEntry(
            attributes, Arrays.copyOfRange(value, metadata, Math.min(value.length, metadata + MAX_METADATA_LENGTH)));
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
        return other instanceof MemberEntry entry && attributes.equals(entry.attributes) &&
            Arrays.equals(metadata, entry.metadata);
    }

    @Override
    public int hashCode()
    {
        return 31 * attributes.hashCode() + Arrays.hashCode(metadata);
    }
}
