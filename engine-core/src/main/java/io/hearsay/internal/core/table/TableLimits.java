package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Checks table names, and explains which length limit a table write exceeds. */
public final class TableLimits
{
    /** The prefix of the names of the tables that Hearsay uses itself. */
    public static final String RESERVED_PREFIX = "hearsay.";

    /** The table in which slow listeners advertise the rates of their topics. */
    public static final String RATES_TABLE = RESERVED_PREFIX + "rates";

    public static final String COUNTERS_TABLE = RESERVED_PREFIX + "counters";

    private static final String ROLES_PREFIX = RESERVED_PREFIX + "roles";

    /** The number of node IDs whose values the tables can contain. */
    public static final int MAX_WRITERS = 32_768;

    private TableLimits()
    {
    }

    /** Returns true if an entry belongs to one of the small tables that must keep working when the store is full. */
    static boolean hasPriority(final DirectBuffer buffer, final int entry)
    {
        final String name = buffer.getStringWithoutLengthAscii(
            entry + EntryFlyweight.HEADER_LENGTH, EntryFlyweight.nameLength(buffer, entry));
        return name.equals(RATES_TABLE) || name.equals(COUNTERS_TABLE) || name.startsWith(ROLES_PREFIX);
    }

    /** Throws an {@link IllegalArgumentException} unless an application may use the table name. */
    public static void requireValidName(final String name)
    {
        final int length = name.getBytes(UTF_8).length;
        if (length == 0 || length > EntryFlyweight.MAX_NAME_LENGTH)
        {
            throw new IllegalArgumentException("A table name must have 1 to " + EntryFlyweight.MAX_NAME_LENGTH +
                " bytes in UTF-8, but has " + length + ".");
        }
        if (name.startsWith(RESERVED_PREFIX))
        {
            throw new IllegalArgumentException("The table name " + name + " is reserved. Choose a name that does " +
                "not start with \"" + RESERVED_PREFIX + "\".");
        }
    }

    /** Returns the error message for a write that was rejected as too long. The value of a removal is empty. */
    public static String explain(final String key, final String value)
    {
        return explain(key.getBytes(UTF_8).length, value.getBytes(UTF_8).length);
    }

    /** Works like {@link #explain(String, String)}, given the lengths in bytes. */
    public static String explain(final int keyLength, final int valueLength)
    {
        if (keyLength > EntryFlyweight.MAX_KEY_LENGTH)
        {
            return "The table key is too long: it has " + keyLength + " bytes, but the limit is " +
                EntryFlyweight.MAX_KEY_LENGTH + ". Use a shorter key.";
        }
        if (valueLength > EntryFlyweight.MAX_VALUE_LENGTH)
        {
            return "The table value is too long: it has " + valueLength + " bytes, but the limit is " +
                EntryFlyweight.MAX_VALUE_LENGTH + ". Shorten the value or split it across several keys.";
        }

        return "The table entry is too long: its key and value have " + (keyLength + valueLength) + " bytes. " +
            "Including its header, an entry must fit into 1/128 of hearsay.tableLength and half of " +
            "hearsay.publicationRingLength. Shorten the value or increase the limiting option on all nodes.";
    }
}
