package io.hearsay.internal.core.table;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Explains which length limit a table write exceeds. */
public final class TableLimits
{
    private TableLimits()
    {
    }

    /** Returns the error message for a write that was rejected as too long. The value of a removal is empty. */
    public static String explain(final String key, final String value)
    {
        final int keyLength = key.getBytes(UTF_8).length;
        final int valueLength = value.getBytes(UTF_8).length;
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
