package io.hearsay.internal.journal;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.shm.InvalidFileException;

/**
 * How far a durable subscription has processed its messages. The positions of all subscriptions are the contents of a
 * {@link StateFile}, big-endian. A string is its length (2) and modified UTF-8.
 * <pre>
 *  count (4)  subscriptions  optionally, the redelivery end (8) of each subscription
 *  subscription:  topic  name  position (8)  is exact (1)  crash count (4)  count (4)  publishers
 *  publisher:  node ID (8)  sequence number (8)
 * </pre>
 *
 * @param position the start of a journal record. All messages before it have been processed.
 * @param sequences the sequence number of the last processed message by publisher.
 * @param isExact true if the listener has not been called with any other message since the redelivery end.
 * @param crashCount the number of consecutive processes that have crashed without advancing the position.
 * @param redeliveryEndMs the epoch time of the last recovery from an inexact position, or 0. A peer can supply an
 *     earlier message that the listener has already processed, even after further restarts.
 */
public record StoredPosition(
    long position, Map<Long, Long> sequences, boolean isExact, int crashCount, long redeliveryEndMs)
{
    static final String FILE_NAME = "subscriptions";

    /** Identifies a durable subscription. */
    public record Key(String topic, String name) implements Comparable<Key>
    {
        @Override
        public int compareTo(final Key other)
        {
            return topic.equals(other.topic) ? name.compareTo(other.name) : topic.compareTo(other.topic);
        }

        @Override
        public String toString()
        {
            return "durable subscription \"" + name + "\" of topic \"" + topic + "\"";
        }
    }

    public StoredPosition
    {
        sequences = Map.copyOf(sequences);
    }

    public StoredPosition inexact()
    {
        return new StoredPosition(position, sequences, false, crashCount, redeliveryEndMs);
    }

    StoredPosition withoutCrashes()
    {
        return new StoredPosition(position, sequences, isExact, 0, redeliveryEndMs);
    }

    private StoredPosition withRedeliveryEnd(final long timeMs)
    {
        return new StoredPosition(position, sequences, isExact, crashCount, timeMs);
    }

    static byte[] encode(final Map<Key, StoredPosition> positions)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes))
        {
            final Map<Key, StoredPosition> sorted = new TreeMap<>(positions);
            out.writeInt(sorted.size());
            for (final Map.Entry<Key, StoredPosition> entry : sorted.entrySet())
            {
                out.writeUTF(entry.getKey().topic);
                out.writeUTF(entry.getKey().name);
                entry.getValue().write(out);
            }
            for (final StoredPosition stored : sorted.values())
            {
                out.writeLong(stored.redeliveryEndMs);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        return bytes.toByteArray();
    }

    private void write(final DataOutputStream out) throws IOException
    {
        out.writeLong(position);
        out.writeBoolean(isExact);
        out.writeInt(crashCount);
        out.writeInt(sequences.size());
        for (final Map.Entry<Long, Long> publisher : new TreeMap<>(sequences).entrySet())
        {
            out.writeLong(publisher.getKey());
            out.writeLong(publisher.getValue());
        }
    }

    /** Decodes the positions. A position beyond the end of the journal covers records that a crash has lost. */
    static Map<Key, StoredPosition> decode(final DataInputStream in, final long endPosition) throws IOException
    {
        final Map<Key, StoredPosition> positions = new LinkedHashMap<>();
        try
        {
            for (int i = in.readInt(); i > 0; i--)
            {
                positions.put(new Key(in.readUTF(), in.readUTF()), read(in, endPosition));
            }
        }
        catch (final UTFDataFormatException ex)
        {
            throw new InvalidFileException("It has an invalid name.");
        }
        // Without the extension, only the four bytes of the checksum remain.
        final ByteBuffer times = ByteBuffer.wrap(in.readNBytes(Long.BYTES * positions.size()));
        positions.replaceAll(
            (key, stored) -> times.remaining() < Long.BYTES ? stored : stored.withRedeliveryEnd(times.getLong()));
        return positions;
    }

    private static StoredPosition read(final DataInputStream in, final long endPosition) throws IOException
    {
        final long position = in.readLong();
        final boolean isExact = in.readBoolean() && position <= endPosition;
        final int crashCount = Math.max(0, in.readInt());
        final Map<Long, Long> sequences = new HashMap<>();
        for (int i = in.readInt(); i > 0; i--)
        {
            sequences.put(in.readLong(), Math.max(0, in.readLong()));
        }
        return new StoredPosition(Math.max(0, Math.min(position, endPosition)), sequences, isExact, crashCount, 0);
    }
}
