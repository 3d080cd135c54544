package io.hearsay.internal.shm;

import io.hearsay.internal.core.counters.StatusDescriptor;
import org.agrona.BitUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Layout of <code>engine.dat</code>, which an engine shares with clients and tools. Native byte order.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                 magic, written last when new                  |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                        layout version                         |
 *  +---------------------------------------------------------------+
 *  |                          reserved                             |
 *  +---------------------------------------------------------------+
 *  |                       process id of the engine                |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                 start, milliseconds since the epoch           |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                            node id                            |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                 client liveness timeout in ns                 |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                   length of the command ring                  |
 *  +---------------------------------------------------------------+
 *  |                 length of the counters' metadata              |
 *  +---------------------------------------------------------------+
 *  |                 length of the counters' values                |
 *  +---------------------------------------------------------------+
 *  |                    length of the error log                    |
 *  +---------------------------------------------------------------+
 *  |            length of a client's publication ring (default)    |
 *  +---------------------------------------------------------------+
 *  |            length of a client's delivery ring (default)       |
 *  +---------------------------------------------------------------+
 *  |                 length of the buffer of answers               |
 *  +---------------------------------------------------------------+
 *  |            rows of the tables of peers and of origins         |
 *  +---------------------------------------------------------------+
 *  |                  rows of the table of clients                 |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 128               |
 *  +---------------------------------------------------------------+
 *  |   last activity, milliseconds since the epoch; -1 = closed    |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 256               |
 *  +---------------------------------------------------------------+
 *  |                   length of the node's address                |
 *  +---------------------------------------------------------------+
 *  |   address that the node receives at, ASCII                   ...
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 4 096             |
 *  +---------------------------------------------------------------+
 *  |   command ring and its trailer, padded to whole pages        ...
 *  +---------------------------------------------------------------+
 *  |   buffer of answers and its trailer, padded to whole pages   ...
 *  +---------------------------------------------------------------+
 *  |   counters' metadata                                         ...
 *  +---------------------------------------------------------------+
 *  |   counters' values                                           ...
 *  +---------------------------------------------------------------+
 *  |   distinct error log                                         ...
 *  +---------------------------------------------------------------+
 *  |   tables and histograms, see {@link StatusDescriptor}        ...
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class EngineFileDescriptor
{
    public static final String FILE_NAME = "engine.dat";

    /** "HEARSAYE" read as a number. */
    public static final long MAGIC = 0x4845_4152_5341_5945L;
    public static final int LAYOUT_VERSION = 3;
    public static final int MAGIC_OFFSET = 0;
    public static final int VERSION_OFFSET = MAGIC_OFFSET + Long.BYTES;
    public static final int PID_OFFSET = VERSION_OFFSET + Long.BYTES;
    public static final int START_OFFSET = PID_OFFSET + Long.BYTES;
    public static final int NODE_ID_OFFSET = START_OFFSET + Long.BYTES;
    public static final int LIVENESS_TIMEOUT_OFFSET = NODE_ID_OFFSET + Long.BYTES;
    public static final int COMMAND_RING_LENGTH_OFFSET = LIVENESS_TIMEOUT_OFFSET + Long.BYTES;
    public static final int METADATA_LENGTH_OFFSET = COMMAND_RING_LENGTH_OFFSET + Integer.BYTES;
    public static final int VALUES_LENGTH_OFFSET = METADATA_LENGTH_OFFSET + Integer.BYTES;
    public static final int ERROR_LOG_LENGTH_OFFSET = VALUES_LENGTH_OFFSET + Integer.BYTES;
    public static final int PUBLICATION_RING_LENGTH_OFFSET = ERROR_LOG_LENGTH_OFFSET + Integer.BYTES;
    public static final int DELIVERY_RING_LENGTH_OFFSET = PUBLICATION_RING_LENGTH_OFFSET + Integer.BYTES;
    public static final int ANSWERS_LENGTH_OFFSET = DELIVERY_RING_LENGTH_OFFSET + Integer.BYTES;
    public static final int STATUS_ROWS_OFFSET = ANSWERS_LENGTH_OFFSET + Integer.BYTES;
    public static final int CLIENT_ROWS_OFFSET = STATUS_ROWS_OFFSET + Integer.BYTES;
    public static final int ADDRESS_LENGTH_OFFSET = 256;
    public static final int ADDRESS_OFFSET = ADDRESS_LENGTH_OFFSET + Integer.BYTES;
    public static final int MAX_ADDRESS_LENGTH = 256;
    public static final int ACTIVITY_OFFSET = 2 * BitUtil.CACHE_LINE_LENGTH;

    /** Activity timestamp of an engine that was closed. */
    public static final long ACTIVITY_CLOSED = -1;
    public static final int COMMAND_RING_OFFSET = PageAlignment.LENGTH;
    public static final int COMMAND_RING_LENGTH = 64 * 1024;
    public static final int ANSWERS_LENGTH = 64 * 1024;
    public static final int METADATA_LENGTH = 256 * 1024;

    /** A quarter of the metadata, as Agrona lays them out. */
    public static final int VALUES_LENGTH = METADATA_LENGTH / 4;
    public static final int ERROR_LOG_LENGTH = 256 * 1024;

    private EngineFileDescriptor()
    {
    }

    static long answersOffset(final int commandRingLength)
    {
        return COMMAND_RING_OFFSET + PageAlignment.align((long)commandRingLength + RingBufferDescriptor.TRAILER_LENGTH);
    }

    static long metadataOffset(final int commandRingLength, final int answersLength)
    {
        return answersOffset(commandRingLength) +
            PageAlignment.align((long)answersLength + BroadcastBufferDescriptor.TRAILER_LENGTH);
    }

    /** Write the header of a new file, the magic last. */
    static void initialise(final AtomicBuffer header, final EngineInfo facts)
    {
        header.putInt(VERSION_OFFSET, LAYOUT_VERSION);
        header.putLong(PID_OFFSET, facts.pid());
        header.putLong(START_OFFSET, facts.startMs());
        header.putLong(NODE_ID_OFFSET, facts.nodeId());
        header.putLong(LIVENESS_TIMEOUT_OFFSET, facts.livenessTimeoutNs());
        header.putInt(COMMAND_RING_LENGTH_OFFSET, COMMAND_RING_LENGTH);
        header.putInt(ANSWERS_LENGTH_OFFSET, ANSWERS_LENGTH);
        header.putInt(METADATA_LENGTH_OFFSET, METADATA_LENGTH);
        header.putInt(VALUES_LENGTH_OFFSET, VALUES_LENGTH);
        header.putInt(ERROR_LOG_LENGTH_OFFSET, ERROR_LOG_LENGTH);
        header.putInt(PUBLICATION_RING_LENGTH_OFFSET, facts.publicationRingLength());
        header.putInt(DELIVERY_RING_LENGTH_OFFSET, facts.deliveryRingLength());
        header.putInt(STATUS_ROWS_OFFSET, facts.statusRows());
        header.putInt(CLIENT_ROWS_OFFSET, facts.clientRows());
        header.putLong(ACTIVITY_OFFSET, facts.startMs());
        header.putLongRelease(MAGIC_OFFSET, MAGIC);
    }

    static EngineInfo facts(final AtomicBuffer header)
    {
        return new EngineInfo(
            header.getLong(PID_OFFSET),
            header.getLong(START_OFFSET),
            header.getLong(NODE_ID_OFFSET),
            header.getLong(LIVENESS_TIMEOUT_OFFSET),
            header.getInt(PUBLICATION_RING_LENGTH_OFFSET),
            header.getInt(DELIVERY_RING_LENGTH_OFFSET),
            header.getInt(STATUS_ROWS_OFFSET),
            header.getInt(CLIENT_ROWS_OFFSET));
    }
}
