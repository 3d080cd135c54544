package io.hearsay.internal.core.table;

import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

import io.hearsay.internal.core.env.WorkBudget;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * A private copy of the entry that is about to be stored. The source cannot be used directly, because compaction may
 * overwrite it and because the hash functions need an array.
 */
final class StagedEntry
{
    /** The offset of the entry in {@link #buffer()}. The digest precedes the entry, as it does in a record. */
    static final int ENTRY = Long.BYTES;

    private static final int HASH_COST_PER_BYTE = 2;
    private static final int HASHED_KEY_LENGTH = 16;

    private final WorkBudget budget;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1_024);
    private final UnsafeBuffer hash = new UnsafeBuffer(new byte[32]);
    private final MessageDigest sha256;
    private int length;

    StagedEntry(final WorkBudget budget)
    {
        this.budget = budget;
        try
        {
            sha256 = MessageDigest.getInstance("SHA-256");
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException("The Java runtime does not provide SHA-256.", ex);
        }
    }

    DirectBuffer buffer()
    {
        return buffer;
    }

    int length()
    {
        return length;
    }

    long digest()
    {
        return buffer.getLong(0);
    }

    /** Copies a valid entry and computes its digest, which covers everything except the expiry field. */
    void copyEntry(final DirectBuffer source, final int offset, final int entryLength)
    {
        length = entryLength;
        buffer.putBytes(ENTRY, source, offset, entryLength);
        computeDigest();
    }

    /** Copies the entry and the digest of a record. */
    void copyRecord(final DirectBuffer memory, final int record)
    {
        length = TableRecord.entryLength(memory, record);
        buffer.putBytes(0, memory, record + TableRecord.DIGEST_OFFSET, ENTRY + length);
        budget.spend(WorkBudget.copyCost(length));
    }

    /** Works like {@link #copyRecord}, but copies the tombstone that a stand-in represents. */
    void copyReplicated(final DirectBuffer memory, final int record)
    {
        if (EntryFlyweight.isStandIn(memory, TableRecord.entry(record)))
        {
            copyAsTombstone(memory, TableRecord.entry(record), EntryFlyweight.WITHDRAWN);
        }
        else
        {
            copyRecord(memory, record);
        }
    }

    /** Creates a tombstone with the key, the version and the dot of an entry. */
    void copyAsTombstone(final DirectBuffer source, final int offset, final int flags)
    {
        length = EntryFlyweight.keyEnd(source, offset);
        buffer.putBytes(ENTRY, source, offset, length);
        buffer.putByte(ENTRY + EntryFlyweight.FLAGS_OFFSET, (byte)(EntryFlyweight.REMOVED | flags));
        computeDigest();
    }

    /** Creates a {@linkplain EntryFlyweight#isStandIn stand-in} from an ephemeral entry and a tombstone for its key. */
    void copyAsStandIn(final byte[] entry, final DirectBuffer tombstone, final int offset)
    {
        buffer.putBytes(ENTRY, entry);
        final long owner = EntryFlyweight.writer(buffer, ENTRY);
        final int valueOffset = EntryFlyweight.valueOffset(buffer, ENTRY);
        final int flags = ENTRY + EntryFlyweight.FLAGS_OFFSET;
        length = entry.length + Long.BYTES;
        buffer.putBytes(ENTRY, tombstone, offset, EntryFlyweight.FLAGS_OFFSET);
        buffer.putByte(flags, (byte)(buffer.getByte(flags) | EntryFlyweight.STAND_IN));
        buffer.putLong(ENTRY + valueOffset, owner, BIG_ENDIAN);
        buffer.putBytes(ENTRY + valueOffset + Long.BYTES, entry, valueOffset, entry.length - valueOffset);
        computeDigest();
    }

    /** Creates a tombstone in a table, whose key is a hash of an entry's table and key. It must then be stamped. */
    void copyAsHashedKey(final byte[] table, final DirectBuffer source, final int offset)
    {
        final int keyLength = EntryFlyweight.keyEnd(source, offset) - EntryFlyweight.NAME_LENGTH_OFFSET;
        budget.spend(WorkBudget.RECORD + HASH_COST_PER_BYTE * keyLength);
        buffer.putBytes(ENTRY, source, offset + EntryFlyweight.NAME_LENGTH_OFFSET, keyLength);
        sha256.update(buffer.byteArray(), ENTRY, keyLength);
        finishHash();
        length = EntryFlyweight.put(buffer, ENTRY, EntryFlyweight.REMOVED, table, hash, 0, HASHED_KEY_LENGTH) - ENTRY;
    }

    void stamp(final long version, final long writer, final long counter)
    {
        EntryFlyweight.stamp(buffer, ENTRY, version, writer, counter);
        computeDigest();
    }

    /** Adds to the expiry field, if there is one, to convert the deadline from one clock to another. */
    void shiftExpiry(final long deltaUs)
    {
        if (EntryFlyweight.hasExpiry(buffer, ENTRY))
        {
            EntryFlyweight.shiftExpiry(buffer, ENTRY, deltaUs);
        }
    }

    private void computeDigest()
    {
        budget.spend(WorkBudget.TABLE_ENTRY + HASH_COST_PER_BYTE * length);
        int start = 0;
        if (EntryFlyweight.hasExpiry(buffer, ENTRY))
        {
            sha256.update(buffer.byteArray(), ENTRY, EntryFlyweight.keyEnd(buffer, ENTRY));
            start = EntryFlyweight.valueOffset(buffer, ENTRY);
        }
        sha256.update(buffer.byteArray(), ENTRY + start, length - start);
        finishHash();
        buffer.putLong(0, hash.getLong(0, BIG_ENDIAN));
    }

    private void finishHash()
    {
        try
        {
            sha256.digest(hash.byteArray(), 0, hash.capacity());
        }
        catch (final DigestException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
