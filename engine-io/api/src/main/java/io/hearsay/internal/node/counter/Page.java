package io.hearsay.internal.node.counter;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.NullMarked;

/**
 * Some of this process's shares in one window, which are written as one table entry. Shares are only ever appended, so
 * each keeps its position. COORDINATION-FORMAT.md specifies the entry.
 * <p>
 * The {@link Ledger}'s lock guards a page, except that any thread may call {@link #isQueued()}.
 */
@NullMarked
final class Page
{
    static final int MAX_KEY_LENGTH = 256;

    /** A longer page spreads the entry's header over more keys, but repeats more unchanged shares in each write. */
    private static final int TARGET_LENGTH = 256;
    private static final int RECORD_HEADER_LENGTH = Long.BYTES + Short.BYTES;

    /** The bytes that the store needs for an entry besides its key and value, rounded up. */
    private static final int ENTRY_OVERHEAD = 96;

    final Window window;
    final String entryKey;
    private final List<byte[]> keys = new ArrayList<>();
    private final List<Tally> tallies = new ArrayList<>();
    private int length;
    private int unwrittenLength;
    private volatile boolean isQueued;

    /** One record of a page. */
    record Share(String key, long value)
    {
    }

    Page(final Window window, final String entryKey)
    {
        this.window = window;
        this.entryKey = entryKey;
        grow(storedLength(entryKey, 0));
    }

    /** Returns the bytes that an entry needs in the store. */
    static int storedLength(final String entryKey, final int valueLength)
    {
        return ENTRY_OVERHEAD + entryKey.getBytes(StandardCharsets.UTF_8).length + valueLength;
    }

    private static int recordLength(final byte[] key)
    {
        return RECORD_HEADER_LENGTH + key.length;
    }

    /** Returns the records of a value, up to the first malformed record. */
    static List<Share> decode(final byte[] value)
    {
        final List<Share> shares = new ArrayList<>();
        final ByteBuffer buffer = ByteBuffer.wrap(value);
        while (buffer.remaining() >= RECORD_HEADER_LENGTH)
        {
            final long share = buffer.getLong();
            final int keyLength = buffer.getChar();
            if (keyLength > MAX_KEY_LENGTH || keyLength > buffer.remaining())
            {
                break;
            }
            shares.add(new Share(new String(value, buffer.position(), keyLength, StandardCharsets.UTF_8), share));
            buffer.position(buffer.position() + keyLength);
        }
        return shares;
    }

    byte[] encode()
    {
        final ByteBuffer buffer = ByteBuffer.allocate(length);
        for (int i = 0; i < keys.size(); i++)
        {
            buffer.putLong(tallies.get(i).ownShare()).putChar((char)keys.get(i).length).put(keys.get(i));
        }
        return buffer.array();
    }

    boolean hasSpaceFor(final byte[] key)
    {
        return length + recordLength(key) <= TARGET_LENGTH;
    }

    void append(final byte[] key, final Tally tally)
    {
        keys.add(key);
        tallies.add(tally);
        length += recordLength(key);
        grow(recordLength(key));
        tally.page(this);
    }

    private void grow(final int addedLength)
    {
        unwrittenLength += addedLength;
        window.account(addedLength, addedLength);
    }

    /** Returns the bytes by which the next write of this page enlarges the table. */
    int unwrittenLength()
    {
        return unwrittenLength;
    }

    void onWritten()
    {
        window.account(0, -unwrittenLength);
        unwrittenLength = 0;
    }

    /** Returns true if the page will be encoded after this call, and thus include all earlier additions. */
    boolean isQueued()
    {
        return isQueued;
    }

    void isQueued(final boolean value)
    {
        isQueued = value;
    }
}
