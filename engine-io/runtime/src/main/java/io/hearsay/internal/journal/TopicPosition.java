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
 * How far the durable listeners of a topic have processed its messages. The positions of all topics are the contents of
 * a {@link StateFile}, big-endian:
 * <pre>
 *  count (4)  topics
 *  topic:  name (length (2) and modified UTF-8)  position (8)  is exact (1)  count (4)  publishers
 *  publisher:  node ID (8)  sequence number (8)
 * </pre>
 *
 * @param position the start of a journal record. All messages before it have been processed.
 * @param sequences the sequence number of the last processed message by publisher, for the messages after the position.
 * @param isExact true if no listener has been called with any other message.
 */
public record TopicPosition(long position, Map<Long, Long> sequences, boolean isExact)
{
    static final String FILE_NAME = "subscriptions";

    public TopicPosition
    {
        sequences = Map.copyOf(sequences);
    }

    /** Returns the position of a topic that has this listener and another. */
    public TopicPosition min(final TopicPosition other)
    {
        if (position != other.position)
        {
            return (position < other.position ? this : other).inexact();
        }

        final Map<Long, Long> common = new HashMap<>(sequences);
        common.keySet().retainAll(other.sequences.keySet());
        common.replaceAll((publisher, sequence) -> Math.min(sequence, other.sequences.get(publisher)));
        return new TopicPosition(position, common, isExact && equals(other));
    }

    public TopicPosition inexact()
    {
        return new TopicPosition(position, sequences, false);
    }

    static byte[] encode(final Map<String, TopicPosition> topics)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes))
        {
            out.writeInt(topics.size());
            for (final Map.Entry<String, TopicPosition> topic : new TreeMap<>(topics).entrySet())
            {
                out.writeUTF(topic.getKey());
                topic.getValue().write(out);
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
        out.writeInt(sequences.size());
        for (final Map.Entry<Long, Long> publisher : new TreeMap<>(sequences).entrySet())
        {
            out.writeLong(publisher.getKey());
            out.writeLong(publisher.getValue());
        }
    }

    /** Decodes the positions. A position beyond the end of the journal covers records that a crash has lost. */
    static Map<String, TopicPosition> decode(final DataInputStream in, final long endPosition) throws IOException
    {
        final Map<String, TopicPosition> topics = new HashMap<>();
        try
        {
            for (int i = in.readInt(); i > 0; i--)
            {
                final String name = in.readUTF();
                final long position = in.readLong();
                final boolean isExact = in.readBoolean() && position <= endPosition;
                final Map<Long, Long> sequences = new HashMap<>();
                for (int j = in.readInt(); j > 0; j--)
                {
                    sequences.put(in.readLong(), in.readLong());
                }
                topics.put(name, new TopicPosition(Math.max(0, Math.min(position, endPosition)), sequences, isExact));
            }
        }
        catch (final UTFDataFormatException ex)
        {
            throw new InvalidFileException("It has an invalid topic name.");
        }
        return topics;
    }
}
