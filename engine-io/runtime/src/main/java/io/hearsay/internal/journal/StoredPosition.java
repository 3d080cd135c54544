package io.hearsay.internal.journal;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.shm.InvalidFileException;

/**
 * How far a durable subscription has processed its messages. The positions of all subscriptions are the contents of a
 * {@link StateFile}, big-endian. A string is its length (2) and modified UTF-8.
 * <pre>
 *  count (4)  subscriptions
 *  subscription:  topic  name  position (8)  is exact (1)  crash count (4)  count (4)  publishers
 *  publisher:  node ID (8)  sequence number (8)
 * </pre>
 *
 * @param position the start of a journal record. All messages before it have been processed.
 * @param sequences the sequence number of the last processed message by publisher.
 * @param isExact true if the listener has not been called with any other message.
 * @param crashCount the number of consecutive processes that have crashed without advancing the position.
 */
public record StoredPosition(long position, Map<Long, Long> sequences, boolean isExact, int crashCount)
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
        return new StoredPosition(position, sequences, false, crashCount);
    }

    StoredPosition withoutCrashes()
    {
        return new StoredPosition(position, sequences, isExact, 0);
    }

    static byte[] encode(final Map<Key, StoredPosition> positions)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes))
        {
            out.writeInt(positions.size());
            for (final Map.Entry<Key, StoredPosition> entry : new TreeMap<>(positions).entrySet())
            {
                out.writeUTF(entry.getKey().topic);
                out.writeUTF(entry.getKey().name);
                entry.getValue().write(out);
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
        final Map<Key, StoredPosition> positions = new HashMap<>();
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
        return new StoredPosition(Math.max(0, Math.min(position, endPosition)), sequences, isExact, crashCount);
    }
}
