package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import io.hearsay.internal.shm.EngineFile;
import org.agrona.concurrent.AtomicBuffer;

/**
 * Shows an engine's {@link KeyringEntry keyring entries} to other processes. The table contains no secrets. Each row
 * has three longs in native byte order, and a row that starts with 0 ends the table. Each long is written atomically,
 * so a reader that coincides with a change of the keys can see both old and new rows.
 * <pre>
 *  +---------------------------------------------------------------+
 *  |  key ID (bits 32-63), present (9), sending (8), algorithm     |
 *  +---------------------------------------------------------------+
 *  |                       packets accepted                        |
 *  +---------------------------------------------------------------+
 *  |       last accepted packet, microseconds since the epoch      |
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class KeyTable
{
    private static final int PACKETS_OFFSET = Long.BYTES;
    private static final int LAST_OFFSET = PACKETS_OFFSET + Long.BYTES;
    private static final int ROW_LENGTH = LAST_OFFSET + Long.BYTES;
    private static final long ALGORITHM_MASK = 0xFF;
    private static final long SENDING_FLAG = 1 << 8;
    private static final long PRESENT_FLAG = 1 << 9;

    private final AtomicBuffer buffer;
    private final Keyring.EntryConsumer rowWriter = this::writeRow;
    private int writeOffset;

    KeyTable(final AtomicBuffer buffer)
    {
        assert buffer.capacity() > Keyring.MAX_KEYS * Algorithm.values().length * ROW_LENGTH;
        this.buffer = buffer;
    }

    /** Returns the entries that the engine in a directory had at its last heartbeat. */
    public static List<KeyringEntry> read(final Path directory) throws IOException
    {
        try (EngineFile file = EngineFile.openReadOnly(directory))
        {
            return new KeyTable(file.keyTable()).entries();
        }
    }

    List<KeyringEntry> entries()
    {
        final List<KeyringEntry> entries = new ArrayList<>();
        for (int offset = 0; offset + ROW_LENGTH <= buffer.capacity(); offset += ROW_LENGTH)
        {
            final long key = buffer.getLongVolatile(offset);
            if (key == 0)
            {
                break;
            }
            for (final Algorithm algorithm : Algorithm.values())
            {
                if (algorithm.number() == (key & ALGORITHM_MASK))
                {
                    entries.add(new KeyringEntry(
                        (int)(key >>> Integer.SIZE),
                        algorithm,
                        (key & SENDING_FLAG) != 0,
                        buffer.getLongVolatile(offset + PACKETS_OFFSET),
                        buffer.getLongVolatile(offset + LAST_OFFSET)));
                }
            }
        }

        return entries;
    }

    void write(final Keyring keyring)
    {
        writeOffset = 0;
        keyring.forEachEntry(rowWriter);
        buffer.putLongRelease(writeOffset, 0);
    }

    private void writeRow(
        final int keyId, final Algorithm algorithm, final boolean isSending, final long packets, final long lastUs)
    {
        buffer.putLongRelease(writeOffset + PACKETS_OFFSET, packets);
        buffer.putLongRelease(writeOffset + LAST_OFFSET, lastUs);
        buffer.putLongRelease(
            writeOffset,
            (long)keyId << Integer.SIZE | PRESENT_FLAG | (isSending ? SENDING_FLAG : 0) | algorithm.number());
        writeOffset += ROW_LENGTH;
    }
}
