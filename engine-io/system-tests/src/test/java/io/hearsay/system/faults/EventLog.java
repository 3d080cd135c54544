package io.hearsay.system.faults;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.Gap;
import io.hearsay.GapCause;
import io.hearsay.GapException;
import io.hearsay.internal.node.callback.MessageGap;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The file in which a process records its events. Each line has a timestamp, an event type and the event's fields,
 * separated by tabs. Lines are not buffered, so that they survive <code>kill -9</code>.
 */
final class EventLog
{
    enum Type
    {
        /** The operation's name, type, key and length. */
        BEGIN,
        /** The operation's name, and the name in the response to a request. */
        CONFIRMED,
        /** The operation's name and the serialized exception. */
        FAILED,
        /** The name of a put, and the names of the key's values before and after it. */
        OWN_READ,
        /** The name of the message, the sender's node ID, and whether the sender is fully known. */
        DELIVERY,
        /** The publisher's node ID, the message count and the cause. */
        GAP,
        /** The member event and the node ID. */
        MEMBER,
        /** A node ID of this process. */
        NODE_ID,
        /** A serialized exception that was passed to the error handler. */
        ERROR,
        /** The name of a request and the node ID of the member to which it is addressed. */
        ADDRESSED,
        /** The name of a request that this process executes. */
        EXECUTED,
        /** The kind and the text of an event of an attached process. */
        CLIENT_EVENT,
        /** The name of a message that an attached process has received. */
        CLIENT_DELIVERY,
        /** The kind and the text of an effect that an attached process has had on this node. */
        CLIENT_TRACE,
        /** The node has become RUNNING. */
        READY,
        CLOSING,
        CLOSED,
        /** The number of Hearsay's threads that outlived the node. */
        THREADS,
        /** The node IDs of the members, the replica, the watched entries and the health problems. */
        SNAPSHOT,

        /** The term in which the process holds the role, and a time before it queried the role. */
        ROLE_HELD,
        /** The process lists a majority of the hosts for the first time. */
        MAJORITY_LISTED,
        /** A checkpoint, the term of the holder, and whether this process is the holder. */
        ROLE_STATE,

        /** The name of a put and the name of its file. */
        FILE_PUT,
        /** The name of a put. */
        FILE_CONFIRMED,
        /** The name of a put and the serialized exception. */
        FILE_FAILED,
        /** The name and version of a file that a listener received, the put of its contents, and its directory. */
        FILE_SEEN,
        /** A checkpoint, whose files follow. */
        FILE_CHECKPOINT,
        /** The name and version of a file, the put of its contents, and the checkpoint. */
        FILE_STATE
    }

    /** One line of the file. */
    record Event(long timeNs, Type type, List<String> fields)
    {
        String text(final int index)
        {
            return fields.get(index);
        }

        long number(final int index)
        {
            return Long.parseLong(text(index));
        }

        Throwable error(final int index)
        {
            final byte[] bytes = Base64.getDecoder().decode(text(index));
            try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes)))
            {
                final Object error = in.readObject();
                return error instanceof SerialGap gap ? gap.toException() : (Throwable)error;
            }
            catch (final IOException | ClassNotFoundException ex)
            {
                throw new IllegalStateException("Cannot read a recorded exception.", ex);
            }
        }
    }

    /** Replaces a {@link GapException}, whose gap is not serialized. */
    private record SerialGap(long nodeId, long count, GapCause cause, Set<String> topics) implements Serializable
    {
        SerialGap(final Gap gap)
        {
            this(gap.nodeId(), gap.count(), gap.cause(), Set.copyOf(gap.topics()));
        }

        GapException toException()
        {
            return new GapException(new MessageGap(nodeId, count, cause, topics, false));
        }
    }

    /** Unlike a channel, this stream stays open when Hearsay interrupts a callback. */
    private final FileOutputStream out;

    EventLog(final Path file) throws IOException
    {
        out = new FileOutputStream(file.toFile());
    }

    /** Reads a file. A last line that was cut short by <code>kill -9</code> is ignored. */
    static void read(final Path file, final Consumer<Event> handler) throws IOException
    {
        try (Stream<String> lines = Files.lines(file))
        {
            lines.filter(line -> line.endsWith("\t."))
                .map(line -> List.of(line.split("\t")))
                .map(words -> new Event(
                    Long.parseLong(words.get(0)), Type.valueOf(words.get(1)), words.subList(2, words.size() - 1)))
                .forEach(handler);
        }
    }

    void add(final Type type, final Object... fields)
    {
        final StringBuilder line = new StringBuilder().append('\t').append(type);
        for (final Object field : fields)
        {
            line.append('\t').append(field.toString().replace('\t', ' ').replace('\n', ' '));
        }
        write(line.append("\t.\n"));
    }

    void addError(final Throwable error)
    {
        add(Type.ERROR, serialize(error));
    }

    void addFailure(final Type type, final String operation, final Throwable error)
    {
        add(type, operation, serialize(error));
    }

    static String serialize(final Throwable error)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream objects = new ObjectOutputStream(bytes))
        {
            objects.writeObject(error instanceof GapException lost ? new SerialGap(lost.gap()) : error);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private synchronized void write(final StringBuilder line)
    {
        try
        {
            out.write(line.insert(0, RealTime.nowNs()).toString().getBytes(UTF_8));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
