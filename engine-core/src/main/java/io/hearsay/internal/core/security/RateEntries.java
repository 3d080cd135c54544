package io.hearsay.internal.core.security;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.table.TableReplica;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Recognizes the table entries that need no permission. Every member may advertise the rates of its own listeners,
 * because back pressure depends on them.
 */
final class RateEntries
{
    private static final byte[] NAME = TableLimits.RATES_TABLE.getBytes(StandardCharsets.UTF_8);
    private static final int ID_LENGTH = 16;

    /** Limits the rates of one identity to about 5% of the table. */
    private static final int TABLE_LENGTH_PER_RATE = 8 * 1024;

    private final Credentials credentials;
    private final TableReplica table;
    private final int maxCount;

    /** The identities of the nodes that may have rates in the table, by node ID. */
    private final Long2ObjectHashMap<String> writers = new Long2ObjectHashMap<>();

    RateEntries(final Credentials credentials, final TableReplica table, final int tableLength)
    {
        this.credentials = credentials;
        this.table = table;
        maxCount = tableLength / TABLE_LENGTH_PER_RATE;
    }

    /** Returns true if an entry, which may be malformed, sets or removes a rate of its publisher's identity. */
    boolean admit(final long publisher, final DirectBuffer buffer, final int entry, final int length)
    {
        // The identities are compared instead of the IDs, because a node keeps its keys when it changes its ID.
        final String identity = credentials.identity(publisher);
        if (identity == null || !EntryFlyweight.isValid(buffer, entry, length) ||
            !EntryFlyweight.hasName(buffer, entry, length, NAME) || !identity.equals(ownerOf(buffer, entry)))
        {
            return false;
        }

        final boolean isRate = EntryFlyweight.isEphemeral(buffer, entry) &&
            length == EntryFlyweight.valueOffset(buffer, entry) + Long.BYTES;
        return EntryFlyweight.isRemoved(buffer, entry) ||
            isRate && (reserve(publisher, identity) || table.hasValue(buffer, entry));
    }

    /** Returns the identity of the node whose ID starts the key, or null. */
    private String ownerOf(final DirectBuffer buffer, final int entry)
    {
        if (EntryFlyweight.keyLength(buffer, entry) < ID_LENGTH)
        {
            return null;
        }

        long nodeId = 0;
        for (int i = 0; i < ID_LENGTH; i++)
        {
            final byte digit = buffer.getByte(entry + EntryFlyweight.HEADER_LENGTH + NAME.length + i);
            if (!HexFormat.isHexDigit(digit))
            {
                return null;
            }
            nodeId = nodeId << 4 | HexFormat.fromHexDigit(digit);
        }
        return credentials.identity(nodeId);
    }

    /** Counts the stored entries, so the limit can be exceeded by the entries of one batch. */
    private boolean reserve(final long publisher, final String identity)
    {
        int total = 0;
        for (final Long2ObjectHashMap<String>.KeyIterator ids = writers.keySet().iterator(); ids.hasNext();)
        {
            final long id = ids.nextLong();
            final int count = table.ephemeralCount(id);
            total += identity.equals(writers.get(id)) ? count : 0;
            if (count == 0)
            {
                ids.remove();
            }
        }
        writers.put(publisher, identity);
        return total < maxCount;
    }
}
