package io.hearsay.internal.core.table;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes the trust list (the signed list of admitted members) as the only entry of the table whose name is empty.
 */
public final class TrustEntry
{
    private static final byte[] NO_NAME = {};
    private static final UnsafeBuffer KEY = new UnsafeBuffer("trust".getBytes(US_ASCII));

    private TrustEntry()
    {
    }

    static boolean isTrustEntry(final DirectBuffer buffer, final int entry)
    {
        boolean isKey =
            EntryFlyweight.nameLength(buffer, entry) == 0 && EntryFlyweight.keyLength(buffer, entry) == KEY.capacity();
        for (int i = 0; isKey && i < KEY.capacity(); i++)
        {
            isKey = buffer.getByte(entry + EntryFlyweight.HEADER_LENGTH + i) == KEY.getByte(i);
        }
        return isKey;
    }

    /** Encodes a trust list as a table entry, and returns the number of bytes written. */
    public static int put(final MutableDirectBuffer buffer, final int offset, final byte[] list)
    {
        final int value = EntryFlyweight.put(buffer, offset, 0, NO_NAME, KEY, 0, KEY.capacity());
        buffer.putBytes(value, list);
        return value + list.length - offset;
    }
}
