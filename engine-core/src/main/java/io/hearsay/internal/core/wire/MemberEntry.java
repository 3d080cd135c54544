package io.hearsay.internal.core.wire;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The immutable description that a node publishes about itself in its {@linkplain MemberRecordFlyweight member record}.
 * <p>
 * The encoding consists of UTF-8 lines of the form <code>attribute=value</code>, and ends with an empty line.
 *
 * @param attributes the attributes, in the order in which they are encoded. They must not contain line breaks.
 */
public record MemberEntry(Map<String, String> attributes)
{
    public static final String NAME = "name";

    /** The name of the member attribute that contains the host and port at which peers can reach the member. */
    public static final String ADDRESS = "address";

    /** The name of the member attribute that contains the node's Hearsay version. */
    public static final String VERSION = "version";

    /** The first 63 characters of the cluster's name, for display only. */
    public static final String CLUSTER = "cluster";

    /** The name of the member attribute that contains the member's start time in epoch milliseconds. */
    public static final String STARTED = "started";

    /**
     * The key of the attribute in which a node lists the members that it cannot reach. The value is a comma-separated
     * list of member names. Members that have left the cluster are omitted.
     */
    public static final String UNREACHABLE = "unreachable";

    /** The name of the attribute that contains the member's tags in the format of {@link MemberTags}. */
    public static final String TAGS = "tags";

    /** The name of the attribute that contains the member's zone. It is absent if no zone is configured. */
    public static final String ZONE = "zone";

    /** The endpoints that the member serves, in the format of {@link MemberEndpoints}, if there are any. */
    public static final String ENDPOINTS = "endpoints";

    /** The name of the attribute that contains the state of the node that owns the engine, in lower case. */
    public static final String STATE = "state";

    /** The name of the attribute that is <code>true</code> if all nodes that serve the endpoints are running. */
    public static final String READY = "ready";

    /** The subject alternative name of the member's certificate. The engine rejects records with any other value. */
    public static final String IDENTITY = "identity";

    /** The member's signature of its record, in Base64. */
    public static final String SIGNATURE = "signature";

    /** The time at which the member's certificate expires, in milliseconds since the epoch. */
    public static final String EXPIRES = "expires";

    /** The comma-separated numbers of the CRLs that the member enforces. */
    public static final String CRL = "crl";

    /** The serial number of the member's certificate. It is not sent, but added to the member list by each engine. */
    public static final String SERIAL = "serial";

    /** Is <code>true</code> if the member accepts the connections with which other nodes watch for its exit. */
    public static final String WATCHABLE = "watchable";

    /** Whether the member is in a minority. A member with this attribute steps down as the oldest when it has to. */
    public static final String MINORITY = "minority";

    /** Is <code>true</code> while a seed must not start a cluster, because too few of its seeds respond. */
    public static final String AWAITS_SEEDS = "awaits-seeds";

    /** Is <code>true</code> once the member has had a client that can outlive it. */
    public static final String ATTACHED = "attached";

    /** The latest time at which the member was told to forget the missing members, in milliseconds since the epoch. */
    public static final String FORGOTTEN = "forgotten";

    /** Marks a failed member that others may still reach. It is not sent, but added to the list by each engine. */
    public static final String REACHED_BY_OTHERS = "reached-by-others";

    /** Marks a member that has exited, or has itself announced its departure. Each engine adds it to its list. */
    public static final String ENDED = "ended";

    /**
     * Is <code>none</code> if the member is a minimal implementation that does not replicate tables, and
     * <code>partial</code> while it is missing entries for which it had no space.
     */
    public static final String TABLES = "tables";

    /** Member state: this node recently received a packet from the member. */
    public static final int STATE_ALIVE = 1;

    /** Member state: this node has received no packet from the member recently, but has not declared it failed. */
    public static final int STATE_SUSPECT = 2;

    /** The state code of a member that left the cluster gracefully. */
    public static final int STATE_LEFT = 3;

    /** Member state: this node's failure detector considers the member unreachable. */
    public static final int STATE_FAILED = 4;

    /** Placeholder for a node whose attributes have not been received. */
    public static final MemberEntry UNKNOWN = new MemberEntry(Map.of());

    /** The maximum length in bytes of a member's encoded attributes. The decoder ignores bytes beyond this length. */
    public static final int MAX_LENGTH = MemberRecordFlyweight.MAX_DESCRIPTION_LENGTH;

    /** The decoder ignores further attributes, so that a short description cannot occupy much more heap. */
    static final int MAX_ATTRIBUTES = 32;

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    /** Copies the attributes. */
    public MemberEntry
    {
        attributes = Collections.unmodifiableMap(new LinkedHashMap<>(attributes));
    }

    /** Returns a copy of this entry with an attribute added or replaced. */
    public MemberEntry with(final String attribute, final String text)
    {
        final Map<String, String> changed = new LinkedHashMap<>(attributes);
        changed.put(attribute, text);
        return new MemberEntry(changed);
    }

    /** Returns the value of an attribute, or an empty string if the attribute is absent. */
    public String get(final String attribute)
    {
        return attributes.getOrDefault(attribute, "");
    }

    /**
     * Returns the member's name. With certificates, the name is the identity or ends with "@" and the identity. An
     * identity cannot contain "@", so no member can choose the name of a member with a different identity.
     */
    public String name()
    {
        final String name = get(NAME);
        final String identity = get(IDENTITY);
        if (identity.isEmpty())
        {
            return name;
        }

        return name.isEmpty() || name.equals(identity) || name.equals(get(ADDRESS)) ? identity : name + "@" + identity;
    }

    /**
     * Returns a copy of this entry with a zone, or this entry if the name is empty.
     *
     * @throws IllegalArgumentException if the name is not valid as the value of a Kubernetes label.
     */
    public MemberEntry withZone(final String zone)
    {
        requireZone(zone);
        return zone.isEmpty() ? this : with(ZONE, zone);
    }

    /** Throws an {@link IllegalArgumentException} unless a zone is valid or empty. */
    public static void requireZone(final String zone)
    {
        if (!zone.matches("[A-Za-z0-9_.-]{0,63}"))
        {
            throw new IllegalArgumentException("hearsay.zone=" + zone +
                " is invalid. Use at most 63 letters, digits or the characters _.- as in eu-west-1a.");
        }
    }

    /** Returns the names of the members that the node reports as unreachable. */
    public List<String> unreachable()
    {
        return get(UNREACHABLE).isEmpty() ? List.of() : List.of(get(UNREACHABLE).split(","));
    }

    /**
     * Returns the node's start time in epoch milliseconds, or 0 if the {@link #STARTED} attribute is absent or
     * malformed.
     */
    public long startedMs()
    {
        return number(STARTED);
    }

    /** Returns the expiry time of the member's certificate in milliseconds since the epoch, or 0 if it has none. */
    public long expiresMs()
    {
        return number(EXPIRES);
    }

    /** Returns true if an attribute has the value <code>true</code>. */
    public boolean is(final String attribute)
    {
        return Boolean.parseBoolean(get(attribute));
    }

    /** Returns true if the member is missing table entries for which it had no space. */
    public boolean hasPartialTables()
    {
        return get(TABLES).equals("partial");
    }

    /** Returns the value of {@link #FORGOTTEN}, or 0. */
    public long forgottenMs()
    {
        return number(FORGOTTEN);
    }

    /** Returns the member's tags, sorted by key. */
    public Map<String, String> tags()
    {
        return MemberTags.decode(get(TAGS));
    }

    /** Encodes this member's attributes in the format that {@link #read} decodes. */
    public byte[] value()
    {
        final StringBuilder text = new StringBuilder();
        attributes.forEach((attribute, value) -> text.append(attribute).append('=').append(value).append('\n'));
        return text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns true if this entry and the given earlier entry differ in the member's name, address, tags, endpoints or
     * state. Only these changes are reported to clients.
     */
    public boolean isUpdateOf(final MemberEntry earlier)
    {
        return !get(NAME).equals(earlier.get(NAME)) ||
            !get(ADDRESS).equals(earlier.get(ADDRESS)) || !get(TAGS).equals(earlier.get(TAGS)) ||
            !get(ENDPOINTS).equals(earlier.get(ENDPOINTS)) || !get(READY).equals(earlier.get(READY));
    }

    /** Decodes the value of a member entry. Skips malformed attribute lines, and anything after the empty line. */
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
            if (equals > 0 && attributes.size() < MAX_ATTRIBUTES)
            {
                attributes.put(text.substring(0, equals), text.substring(equals + 1));
            }
            line = end + 1;
            end = lineEnd(value, line);
        }

        return new MemberEntry(attributes);
    }

    /** Decodes a whole array, or returns {@link #UNKNOWN} for null. */
    public static MemberEntry read(final byte[] value)
    {
        return value == null ? UNKNOWN : read(new UnsafeBuffer(value), 0, value.length);
    }

    private long number(final String attribute)
    {
        final String text = get(attribute);
        return NUMBER.matcher(text).matches() ? Long.parseLong(text) : 0;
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
}
