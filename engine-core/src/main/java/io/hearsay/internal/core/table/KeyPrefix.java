package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Selects the entries of one table whose keys start with a prefix, which is initially empty. Not thread-safe. */
public final class KeyPrefix
{
    private final byte[] name;

    /** An entry that has the prefix as its key. */
    private final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
    private int length;

    /**
     * Selects all keys of a table.
     *
     * @param name the name of the table in UTF-8.
     */
    public KeyPrefix(final byte[] name)
    {
        this.name = name;
        clear();
    }

    public void clear()
    {
        set(entry, 0, 0);
    }

    /** Copies a prefix. One that is longer than any key matches nothing. */
    public void set(final DirectBuffer prefix, final int offset, final int prefixLength)
    {
        if (prefixLength < 0)
        {
            throw new IllegalArgumentException("The length of a key prefix is negative: " + prefixLength);
        }

        final int copiedLength = Math.min(prefixLength, EntryFlyweight.MAX_KEY_LENGTH + 1);
        EntryFlyweight.put(entry, 0, 0, name, prefix, offset, copiedLength);
        length = copiedLength;
    }

    /** Starts a query for this prefix. */
    public PrefixQuery begin(final PrefixQuery query)
    {
        return query.begin(entry.byteArray(), EntryFlyweight.HEADER_LENGTH + name.length, length);
    }

    /** Returns true if an entry, which may be malformed, belongs to the table and has a key with the prefix. */
    public boolean matches(final DirectBuffer buffer, final int offset, final int entryLength)
    {
        final int start = EntryFlyweight.HEADER_LENGTH + name.length;
        if (entryLength < start + length || !hasName(buffer, offset, entryLength) ||
            EntryFlyweight.keyLength(buffer, offset) < length)
        {
            return false;
        }

        for (int i = start; i < start + length; i++)
        {
            if (buffer.getByte(offset + i) != entry.getByte(i))
            {
                return false;
            }
        }

        return true;
    }

    boolean hasName(final DirectBuffer buffer, final int offset, final int entryLength)
    {
        return EntryFlyweight.hasName(buffer, offset, entryLength, name);
    }

    int nameHash(final long seed)
    {
        return EntryFlyweight.nameHash(entry, 0, seed);
    }
}
