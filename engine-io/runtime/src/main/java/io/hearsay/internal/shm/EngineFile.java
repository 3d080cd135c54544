package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.ConditionTable;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.StatusDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Memory;
import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

import static io.hearsay.internal.shm.EngineFileDescriptor.ACTIVITY_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.ADDRESS_LENGTH_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.ADDRESS_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.COMMAND_RING_LENGTH;
import static io.hearsay.internal.shm.EngineFileDescriptor.COMMAND_RING_LENGTH_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.COMMAND_RING_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.DELIVERY_RING_LENGTH_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.ERROR_LOG_LENGTH;
import static io.hearsay.internal.shm.EngineFileDescriptor.ERROR_LOG_LENGTH_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.FILE_NAME;
import static io.hearsay.internal.shm.EngineFileDescriptor.LAYOUT_VERSION;
import static io.hearsay.internal.shm.EngineFileDescriptor.LIVENESS_TIMEOUT_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.MAGIC;
import static io.hearsay.internal.shm.EngineFileDescriptor.MAX_ADDRESS_LENGTH;
import static io.hearsay.internal.shm.EngineFileDescriptor.METADATA_LENGTH;
import static io.hearsay.internal.shm.EngineFileDescriptor.METADATA_LENGTH_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.NODE_ID_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.PUBLICATION_RING_LENGTH_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.VALUES_LENGTH;
import static io.hearsay.internal.shm.EngineFileDescriptor.VALUES_LENGTH_OFFSET;
import static io.hearsay.internal.shm.EngineFileDescriptor.metadataOffset;
import static java.nio.channels.FileChannel.MapMode.READ_ONLY;
import static java.nio.channels.FileChannel.MapMode.READ_WRITE;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

/**
 * A mapping of <code>engine.dat</code>, whose layout is defined by {@link EngineFileDescriptor}. Each process opens and
 * closes its mapping independently.
 */
public final class EngineFile implements AutoCloseable
{
    private static final String TEMPORARY_SUFFIX = ".new";

    private final Memory memory;
    private final UnsafeBuffer header;
    private final WakeUpFlags asleep;
    private final ManyToOneRingBuffer commands;
    private final AtomicBuffer metadata;
    private final AtomicBuffer values;
    private final AtomicBuffer errorLog;
    private final AtomicBuffer status;
    private boolean isClosed;

    private EngineFile(
        final Memory memory,
        final int commandLength,
        final int metadataLength,
        final int valuesLength,
        final int errorLogLength,
        final int statusLength)
    {
        final int metadataOffset = (int)metadataOffset(commandLength);
        this.memory = memory;
        final UnsafeBuffer mapped = memory.buffer();
        header = new UnsafeBuffer(mapped, 0, PageAlignment.PAGE_SIZE);
        asleep = new WakeUpFlags(header, EngineFileDescriptor.ASLEEP_OFFSET);
        commands = new ManyToOneRingBuffer(
            new UnsafeBuffer(mapped, COMMAND_RING_OFFSET, commandLength + RingBufferDescriptor.TRAILER_LENGTH));
        metadata = new UnsafeBuffer(mapped, metadataOffset, metadataLength);
        values = new UnsafeBuffer(mapped, metadataOffset + metadataLength, valuesLength);
        errorLog = new UnsafeBuffer(mapped, metadataOffset + metadataLength + valuesLength, errorLogLength);
        status = new UnsafeBuffer(
            mapped, metadataOffset + metadataLength + valuesLength + errorLogLength, statusLength);
    }

    /** Creates the file of a new engine under a temporary name, and renames it atomically once it is complete. */
    public static EngineFile create(final Path directory, final EngineInfo info) throws IOException
    {
        return create(Disk.REAL, directory, info);
    }

    /** Works like {@link #create(Path, EngineInfo)} on a device that may be simulated. */
    public static EngineFile create(final Disk disk, final Path directory, final EngineInfo info) throws IOException
    {
        final Path temporary = directory.resolve(FILE_NAME + TEMPORARY_SUFFIX);
        Files.deleteIfExists(temporary);
        final int length = length(info);
        final EngineFile file;
        try (FileChannel channel = MappedFiles.create(disk, temporary, length))
        {
            file = initialize(Memory.of(channel.map(READ_WRITE, 0, length), temporary), info);
        }

        try
        {
            Files.move(temporary, directory.resolve(FILE_NAME), ATOMIC_MOVE);
        }
        catch (final IOException ex)
        {
            file.close();
            Files.deleteIfExists(temporary);
            throw ex;
        }

        return file;
    }

    static int length(final EngineInfo info)
    {
        return (int)metadataOffset(COMMAND_RING_LENGTH) + METADATA_LENGTH + VALUES_LENGTH + ERROR_LOG_LENGTH +
            statusLength(info);
    }

    /** The condition tables are the end of the status area, where clients of version 1.0 ignore them. */
    private static int statusLength(final EngineInfo info)
    {
        return BitUtil.align(StatusDescriptor.length(info.statusRows(), info.clientRows()), BitUtil.CACHE_LINE_LENGTH) +
            EngineFileDescriptor.CONDITIONS_LENGTH;
    }

    /** Takes the ownership of zeroed memory of the right {@link #length}, and writes the header. */
    static EngineFile initialize(final Memory memory, final EngineInfo info)
    {
        final EngineFile file = new EngineFile(memory, COMMAND_RING_LENGTH, METADATA_LENGTH, VALUES_LENGTH,
            ERROR_LOG_LENGTH, statusLength(info));
        EngineFileDescriptor.initialize(file.header, info);
        return file;
    }

    /** Returns another view of this open file, which must be closed separately. */
    EngineFile share()
    {
        return new EngineFile(memory.retain(), commands.capacity(), metadata.capacity(), values.capacity(),
            errorLog.capacity(), status.capacity());
    }

    /**
     * Opens a running engine's shared-memory file, <code>engine.dat</code>, for reading and writing.
     *
     * @throws IOException if the file is missing, is corrupt or has an unsupported layout version.
     */
    public static EngineFile open(final Path directory) throws IOException
    {
        final Path path = directory.resolve(FILE_NAME);
        try (FileChannel channel = MappedFiles.open(path))
        {
            return map(path, channel, READ_WRITE);
        }
    }

    /** Opens the file of a running or crashed engine in read-only mode. */
    public static EngineFile openReadOnly(final Path directory) throws IOException
    {
        final Path path = directory.resolve(FILE_NAME);
        try (FileChannel channel = MappedFiles.openUntrusted(path))
        {
            return map(path, channel, READ_ONLY);
        }
    }

    private static EngineFile map(final Path path, final FileChannel channel, final FileChannel.MapMode mode)
        throws IOException
    {
        final long length = channel.size();
        if (length < PageAlignment.PAGE_SIZE || length > Integer.MAX_VALUE)
        {
            throw new InvalidFileException(path + " is not a valid engine file: its length is " + length + " bytes.");
        }

        final MappedByteBuffer mapped = channel.map(mode, 0, length);
        try
        {
            return validated(path, mapped);
        }
        catch (final InvalidFileException ex)
        {
            IoUtil.unmap(mapped);
            throw ex;
        }
    }

    private static EngineFile validated(final Path path, final MappedByteBuffer mapped) throws InvalidFileException
    {
        final UnsafeBuffer header = new UnsafeBuffer(mapped, 0, PageAlignment.PAGE_SIZE);
        MappedFiles.requireLayout(path, "engine file", header, MAGIC, LAYOUT_VERSION);
        final int commandLength = header.getInt(COMMAND_RING_LENGTH_OFFSET);
        final int metadataLength = header.getInt(METADATA_LENGTH_OFFSET);
        final int valuesLength = header.getInt(VALUES_LENGTH_OFFSET);
        final int errorLogLength = header.getInt(ERROR_LOG_LENGTH_OFFSET);
        final boolean hasValidLengths = metadataLength > 0 && valuesLength > 0 && errorLogLength > 0 &&
            isPowerOfTwo(commandLength);
        // The status tables and histograms occupy the rest of the file.
        final long statusLength =
            !hasValidLengths ? 0 : mapped.capacity() - metadataOffset(commandLength) -
            metadataLength - valuesLength - errorLogLength;
        if (statusLength <= 0 ||
            !ClientFileDescriptor.isRingLength(header.getInt(PUBLICATION_RING_LENGTH_OFFSET)) ||
            !ClientFileDescriptor.isRingLength(header.getInt(DELIVERY_RING_LENGTH_OFFSET)))
        {
            throw new InvalidFileException(path + " is truncated or corrupt. Restart the engine to recreate the file." +
                Warning.KEEP_TABLES);
        }

        return new EngineFile(
            Memory.of(mapped, path), commandLength, metadataLength, valuesLength, errorLogLength, (int)statusLength);
    }

    private static boolean isPowerOfTwo(final int length)
    {
        return length >= PageAlignment.PAGE_SIZE && Integer.bitCount(length) == 1;
    }

    /** Returns the engine attributes stored in the file header. */
    public EngineInfo info()
    {
        return EngineFileDescriptor.info(header);
    }

    public long nodeId()
    {
        return header.getLongVolatile(NODE_ID_OFFSET);
    }

    public void nodeId(final long id)
    {
        header.putLongRelease(NODE_ID_OFFSET, id);
    }

    /** Returns the host and port that the node listens on, or an empty string until the engine has recorded them. */
    public String address()
    {
        final int length = header.getIntVolatile(ADDRESS_LENGTH_OFFSET);
        return header.getStringWithoutLengthAscii(ADDRESS_OFFSET, Math.max(0, Math.min(length, MAX_ADDRESS_LENGTH)));
    }

    /** Records the node's address, truncated to {@link EngineFileDescriptor#MAX_ADDRESS_LENGTH} characters. */
    public void address(final String address)
    {
        final int length = Math.min(address.length(), MAX_ADDRESS_LENGTH);
        header.putStringWithoutLengthAscii(ADDRESS_OFFSET, address, 0, length);
        header.putIntRelease(ADDRESS_LENGTH_OFFSET, length);
    }

    /**
     * Returns the time of the engine's last heartbeat in milliseconds since the epoch, or
     * {@link EngineFileDescriptor#ACTIVITY_CLOSED}.
     */
    public long activityMs()
    {
        return header.getLongVolatile(ACTIVITY_OFFSET);
    }

    public void activityMs(final long activityMs)
    {
        header.putLongRelease(ACTIVITY_OFFSET, activityMs);
    }

    /** Returns true once the engine's other files and its doorbell exist. */
    public boolean isStarted()
    {
        return header.getIntVolatile(EngineFileDescriptor.STARTED_OFFSET) != 0;
    }

    void onStarted()
    {
        header.putIntRelease(EngineFileDescriptor.STARTED_OFFSET, 1);
    }

    /** Returns the number of attached clients that do not only publish. */
    public int receiverCount()
    {
        return header.getIntVolatile(EngineFileDescriptor.RECEIVER_COUNT_OFFSET);
    }

    public void addReceivers(final int delta)
    {
        header.getAndAddInt(EngineFileDescriptor.RECEIVER_COUNT_OFFSET, delta);
    }

    /** Sets the flag that asks producers to wake the engine. The engine must then check for input before it sleeps. */
    public void onSleep()
    {
        asleep.request(1);
    }

    public void onAwake()
    {
        asleep.clear();
    }

    /** Returns true if the engine is asleep or about to sleep, and no caller has yet taken its request. */
    public boolean isAsleep()
    {
        return asleep.isRequested(1);
    }

    /**
     * Returns true if the caller must wake the engine, which is the case for one caller per sleep. A full fence, such
     * as the atomic update of a ring's tail, must separate the caller's input from this call.
     */
    public boolean takeAsleep()
    {
        return asleep.take(1);
    }

    public boolean isAlive(final long nowMs)
    {
        final long lastMs = activityMs();
        return lastMs != EngineFileDescriptor.ACTIVITY_CLOSED &&
            nowMs - lastMs <= TimeUnit.NANOSECONDS.toMillis(header.getLong(LIVENESS_TIMEOUT_OFFSET));
    }

    /** Returns the ring that carries commands to the engine, as defined by {@link CommandDescriptor}. */
    public ManyToOneRingBuffer commands()
    {
        return commands;
    }

    /** Returns the region that lists the IDs of the engine's keys. */
    public AtomicBuffer keyTable()
    {
        return new UnsafeBuffer(header, EngineFileDescriptor.KEY_TABLE_OFFSET, EngineFileDescriptor.KEY_TABLE_LENGTH);
    }

    /** Returns the region in which the engine's process writes the {@link EngineField}s. */
    public AtomicBuffer fields()
    {
        return new UnsafeBuffer(header, EngineFileDescriptor.FIELDS_OFFSET, EngineField.REGION_LENGTH);
    }

    public long get(final EngineField field)
    {
        return header.getLongVolatile(EngineFileDescriptor.FIELDS_OFFSET + field.offset());
    }

    public AtomicBuffer metadata()
    {
        return metadata;
    }

    public AtomicBuffer values()
    {
        return values;
    }

    public AtomicBuffer errorLog()
    {
        return errorLog;
    }

    /** Returns the region that contains the status tables and latency histograms. */
    public AtomicBuffer status()
    {
        return status;
    }

    /** Returns a new view of the conditions that the engine writes. */
    public ConditionTable engineConditions()
    {
        return conditions(0);
    }

    /** Returns a new view of the conditions that the node which has launched the engine writes. */
    public ConditionTable ownerConditions()
    {
        return conditions(ConditionTable.LENGTH);
    }

    private ConditionTable conditions(final int offset)
    {
        final int length = header.getInt(EngineFileDescriptor.CONDITIONS_LENGTH_OFFSET);
        final boolean isPresent = length >= EngineFileDescriptor.CONDITIONS_LENGTH && length <= status.capacity();
        return new ConditionTable(isPresent ?
            new UnsafeBuffer(status, status.capacity() - length + offset, ConditionTable.LENGTH) : new UnsafeBuffer());
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            memory.release();
        }
    }
}
