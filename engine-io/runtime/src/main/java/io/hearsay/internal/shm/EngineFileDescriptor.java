package io.hearsay.internal.shm;

import io.hearsay.internal.core.counters.ConditionTable;
import io.hearsay.internal.core.counters.StatusDescriptor;
import org.agrona.BitUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Layout of <code>engine.dat</code>, which an engine shares with clients and tools. All fields use native byte order.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                  magic number (written last)                  |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                        layout version                         |
 *  +---------------------------------------------------------------+
 *  |                          reserved                             |
 *  +---------------------------------------------------------------+
 *  |                       engine process ID                       |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                 start, milliseconds since the epoch           |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                            node ID                            |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                 client liveness timeout in ns                 |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                      command ring length                      |
 *  +---------------------------------------------------------------+
 *  |                    counter metadata length                    |
 *  +---------------------------------------------------------------+
 *  |                     counter values length                     |
 *  +---------------------------------------------------------------+
 *  |                        error log length                       |
 *  +---------------------------------------------------------------+
 *  |                default publication ring length                |
 *  +---------------------------------------------------------------+
 *  |                  default delivery ring length                 |
 *  +---------------------------------------------------------------+
 *  |         row count of the peer and origin status tables        |
 *  +---------------------------------------------------------------+
 *  |              row count of the client status table             |
 *  +---------------------------------------------------------------+
 *  |      length of the condition tables; 0 in version 1.0         |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 128               |
 *  +---------------------------------------------------------------+
 *  |   last activity, milliseconds since the epoch; -1 = closed    |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |       1 = the engine has started, so clients may attach       |
 *  +---------------------------------------------------------------+
 *  |  number of clients that receive messages; 0 in version 1.0    |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 256               |
 *  +---------------------------------------------------------------+
 *  |                      node address length                      |
 *  +---------------------------------------------------------------+
 *  |   node address in ASCII                                      ...
 *  +---------------------------------------------------------------+
 *  |                       ... to offset 1024                      |
 *  +---------------------------------------------------------------+
 *  |        1 = the engine is asleep, and has not been woken       |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 1280              |
 *  +---------------------------------------------------------------+
 *  |   fields, see EngineField    ...  to offset 1536              |
 *  +---------------------------------------------------------------+
 *  |   reserved                   ...  to offset 2048              |
 *  +---------------------------------------------------------------+
 *  |   key IDs, see KeyTable      ...  to offset 4096              |
 *  +---------------------------------------------------------------+
 *  |   command ring and its trailer, padded to whole pages        ...
 *  +---------------------------------------------------------------+
 *  |   counters' metadata                                         ...
 *  +---------------------------------------------------------------+
 *  |   counters' values                                           ...
 *  +---------------------------------------------------------------+
 *  |   distinct error log                                         ...
 *  +---------------------------------------------------------------+
 *  |   tables and histograms, see {@link StatusDescriptor}        ...
 *  +---------------------------------------------------------------+
 *  |   {@link ConditionTable}s of the engine and of its owner     ...
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class EngineFileDescriptor
{
    public static final String FILE_NAME = "engine.dat";

    /** The ASCII bytes of "HEARSAYE" as a big-endian long. */
    public static final long MAGIC = 0x4845_4152_5341_5945L;
    public static final int LAYOUT_VERSION = 8;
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
    public static final int STATUS_ROWS_OFFSET = DELIVERY_RING_LENGTH_OFFSET + Integer.BYTES;
    public static final int CLIENT_ROWS_OFFSET = STATUS_ROWS_OFFSET + Integer.BYTES;
    public static final int CONDITIONS_LENGTH_OFFSET = CLIENT_ROWS_OFFSET + Integer.BYTES;
    public static final int ADDRESS_LENGTH_OFFSET = 256;
    public static final int ADDRESS_OFFSET = ADDRESS_LENGTH_OFFSET + Integer.BYTES;
    public static final int MAX_ADDRESS_LENGTH = 256;
    public static final int ACTIVITY_OFFSET = 2 * BitUtil.CACHE_LINE_LENGTH;
    public static final int STARTED_OFFSET = ACTIVITY_OFFSET + Long.BYTES;
    public static final int RECEIVER_COUNT_OFFSET = STARTED_OFFSET + Integer.BYTES;

    /** Value of the activity timestamp after the engine has closed. */
    public static final long ACTIVITY_CLOSED = -1;
    /** The flag that producers read after every message. It has its own cache lines. */
    public static final int ASLEEP_OFFSET = 16 * BitUtil.CACHE_LINE_LENGTH;
    public static final int FIELDS_OFFSET = 20 * BitUtil.CACHE_LINE_LENGTH;

    public static final int KEY_TABLE_OFFSET = 2_048;
    public static final int KEY_TABLE_LENGTH = PageAlignment.PAGE_SIZE - KEY_TABLE_OFFSET;

    /** The Unix domain socket through which the engine and the clients in other processes wake each other. */
    public static final String SOCKET_NAME = "engine.sock";

    public static final int COMMAND_RING_OFFSET = PageAlignment.PAGE_SIZE;
    public static final int COMMAND_RING_LENGTH = 64 * 1024;
    public static final int METADATA_LENGTH = 256 * 1024;

    /** In Agrona's counter layout, the values buffer is a quarter of the length of the metadata buffer. */
    public static final int VALUES_LENGTH = METADATA_LENGTH / 4;
    public static final int ERROR_LOG_LENGTH = 256 * 1024;
    public static final int CONDITIONS_LENGTH = 2 * ConditionTable.LENGTH;

    private EngineFileDescriptor()
    {
    }

    static long metadataOffset(final int commandRingLength)
    {
        return COMMAND_RING_OFFSET + PageAlignment.align((long)commandRingLength + RingBufferDescriptor.TRAILER_LENGTH);
    }

    /** Writes the header of a new file. The magic number is written last to mark the header as complete. */
    static void initialize(final AtomicBuffer header, final EngineInfo info)
    {
        header.putInt(VERSION_OFFSET, LAYOUT_VERSION);
        header.putLong(PID_OFFSET, info.pid());
        header.putLong(START_OFFSET, info.startMs());
        header.putLong(NODE_ID_OFFSET, info.nodeId());
        header.putLong(LIVENESS_TIMEOUT_OFFSET, info.livenessTimeoutNs());
        header.putInt(COMMAND_RING_LENGTH_OFFSET, COMMAND_RING_LENGTH);
        header.putInt(METADATA_LENGTH_OFFSET, METADATA_LENGTH);
        header.putInt(VALUES_LENGTH_OFFSET, VALUES_LENGTH);
        header.putInt(ERROR_LOG_LENGTH_OFFSET, ERROR_LOG_LENGTH);
        header.putInt(PUBLICATION_RING_LENGTH_OFFSET, info.publicationRingLength());
        header.putInt(DELIVERY_RING_LENGTH_OFFSET, info.deliveryRingLength());
        header.putInt(STATUS_ROWS_OFFSET, info.statusRows());
        header.putInt(CLIENT_ROWS_OFFSET, info.clientRows());
        header.putInt(CONDITIONS_LENGTH_OFFSET, CONDITIONS_LENGTH);
        header.putLong(ACTIVITY_OFFSET, info.startMs());
        header.putLongRelease(MAGIC_OFFSET, MAGIC);
    }

    static EngineInfo info(final AtomicBuffer header)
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
