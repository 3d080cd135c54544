package io.hearsay.internal.shm;

import io.hearsay.internal.core.rings.SelectionDescriptor;
import org.agrona.BitUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Layout of <code>client-&lt;id&gt;.dat</code>, which one client shares with the engine. The client creates the file in
 * native byte order. The engine treats it as untrusted, so it reads and validates the configuration fields once, when
 * the client attaches.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                  magic number (written last)                  |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                        layout version                         |
 *  +---------------------------------------------------------------+
 *  |          flags: 1 = local, 2 = retained, 4 = replays,         |
 *  |           8 = skips, 16 = responds, 32 = three rings          |
 *  +---------------------------------------------------------------+
 *  |                           client ID                           |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                       client process ID                       |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                    publication ring length                    |
 *  +---------------------------------------------------------------+
 *  |                      delivery ring length                     |
 *  +---------------------------------------------------------------+
 *  |         topic count: -1 = all topics, 0 = publish only        |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 128               |
 *  +---------------------------------------------------------------+
 *  |     state: 0 = new, 1 = attached, 2 = rejected, 3 = closed    |
 *  +---------------------------------------------------------------+
 *  |                   rejection or close reason                   |
 *  +---------------------------------------------------------------+
 *  |     end of the journal, if the client reads the journal       |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |    1 = closed, but the engine may still deliver messages      |
 *  +---------------------------------------------------------------+
 *  |                            reserved                           |
 *  +---------------------------------------------------------------+
 *  |       the engine's monotonic time in ns when it attached      |
 *  |                        the client, or 0                       |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 256               |
 *  +---------------------------------------------------------------+
 *  |              client heartbeat, ms since the epoch             |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                  1 = the client has detached                  |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 384               |
 *  +---------------------------------------------------------------+
 *  |     best-effort messages dropped because the ring was full    |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |         accepted broadcasts that are not in a ring yet        |
 *  +---------------------------------------------------------------+
 *  |         one-way messages that wait for their listeners        |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 512               |
 *  +---------------------------------------------------------------+
 *  |              bytes read ahead of the application              |
 *  +---------------------------------------------------------------+
 *  |          topic that a slow listener limits, if any            |
 *  +---------------------------------------------------------------+
 *  |             node ID of that listener's member, or 0           |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 640               |
 *  +---------------------------------------------------------------+
 *  |           confirmed position in the publication ring          |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |          unconfirmed position in the publication ring         |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |      number of entries ever added to the receipt history      |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |          lowest member count of any confirmed message         |
 *  +---------------------------------------------------------------+
 *  |                 the engine's minMembers option                |
 *  +---------------------------------------------------------------+
 *  |                       ... to offset 768                       |
 *  +---------------------------------------------------------------+
 *  |            awaited events, which the engine clears            |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 960               |
 *  +---------------------------------------------------------------+
 *  |   with a topic count of -1: the selection, to offset 2048    ...
 *  +---------------------------------------------------------------+
 *  |   otherwise from offset 1024: at most 256 topics of 4 bytes  ...
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 2048              |
 *  +---------------------------------------------------------------+
 *  |   receipt history, 128 entries of 16 bytes each              ...
 *  +---------------------------------------------------------------+
 *  |   publication ring and its trailer, padded to whole pages    ...
 *  +---------------------------------------------------------------+
 *  |   with three rings: twice a ring header and a ring           ...
 *  +---------------------------------------------------------------+
 *  |   delivery ring and its trailer, padded to whole pages       ...
 *  +---------------------------------------------------------------+
 * </pre>
 * The engine writes the fields from offset 128 to 255, the positions, minMembers and the {@link ReceiptHistory}. The
 * client writes all other fields. The system clock can jump, so the engine checks only whether the heartbeat timestamp
 * changes, not how old it is. A client that leaves the {@linkplain SelectionDescriptor selection} zeroed receives all
 * topics, and so does any client of an engine that ignores it.
 * <p>
 * A ring header is a page that the engine writes. It has the ring's positions and receipt history at the same offsets
 * as above. The header of the point-to-point ring also has the number of congested destinations at offset 896, and
 * their node IDs from offset 1024.
 */
public final class ClientFileDescriptor
{
    /** The magic number that identifies a client's shared memory file: "HEARSAYC" in ASCII, as a big-endian long. */
    public static final long MAGIC = 0x4845_4152_5341_5943L;
    public static final int LAYOUT_VERSION = 14;
    public static final int MAGIC_OFFSET = 0;
    public static final int VERSION_OFFSET = MAGIC_OFFSET + Long.BYTES;
    public static final int FLAGS_OFFSET = VERSION_OFFSET + Integer.BYTES;
    public static final int CLIENT_ID_OFFSET = FLAGS_OFFSET + Integer.BYTES;
    public static final int PID_OFFSET = CLIENT_ID_OFFSET + Long.BYTES;
    public static final int PUBLICATION_RING_LENGTH_OFFSET = PID_OFFSET + Long.BYTES;
    public static final int DELIVERY_RING_LENGTH_OFFSET = PUBLICATION_RING_LENGTH_OFFSET + Integer.BYTES;
    public static final int TOPIC_COUNT_OFFSET = DELIVERY_RING_LENGTH_OFFSET + Integer.BYTES;
    public static final int STATE_OFFSET = 2 * BitUtil.CACHE_LINE_LENGTH;
    public static final int REASON_OFFSET = STATE_OFFSET + Integer.BYTES;
    public static final int JOURNAL_POSITION_OFFSET = REASON_OFFSET + Integer.BYTES;
    public static final int DRAINING_OFFSET = JOURNAL_POSITION_OFFSET + Long.BYTES;
    public static final int ACCEPTED_OFFSET = DRAINING_OFFSET + Long.BYTES;
    public static final int HEARTBEAT_OFFSET = 4 * BitUtil.CACHE_LINE_LENGTH;
    public static final int DETACHED_OFFSET = HEARTBEAT_OFFSET + Long.BYTES;
    public static final int DROPPED_OFFSET = 6 * BitUtil.CACHE_LINE_LENGTH;
    public static final int QUEUED_COUNT_OFFSET = DROPPED_OFFSET + Long.BYTES;
    public static final int UNDELIVERED_COUNT_OFFSET = QUEUED_COUNT_OFFSET + Integer.BYTES;
    public static final int READ_AHEAD_OFFSET = 8 * BitUtil.CACHE_LINE_LENGTH;
    public static final int PACED_TOPIC_OFFSET = READ_AHEAD_OFFSET + Integer.BYTES;
    public static final int PACING_MEMBER_OFFSET = PACED_TOPIC_OFFSET + Integer.BYTES;
    public static final int CONFIRMED_OFFSET = 10 * BitUtil.CACHE_LINE_LENGTH;
    public static final int UNCONFIRMED_OFFSET = CONFIRMED_OFFSET + Long.BYTES;
    public static final int RECEIPT_ENTRY_COUNT_OFFSET = UNCONFIRMED_OFFSET + Long.BYTES;
    public static final int LOWEST_MEMBER_COUNT_OFFSET = RECEIPT_ENTRY_COUNT_OFFSET + Long.BYTES;
    public static final int MIN_MEMBERS_OFFSET = LOWEST_MEMBER_COUNT_OFFSET + Integer.BYTES;
    public static final int AWAITED_EVENTS_OFFSET = 12 * BitUtil.CACHE_LINE_LENGTH;
    public static final int TOPICS_OFFSET = 16 * BitUtil.CACHE_LINE_LENGTH;
    public static final int MAX_TOPICS = 256;
    public static final int RECEIPT_HISTORY_OFFSET = TOPICS_OFFSET + MAX_TOPICS * Integer.BYTES;
    public static final int SELECTION_OFFSET = RECEIPT_HISTORY_OFFSET - SelectionDescriptor.LENGTH;
    public static final int CONGESTED_COUNT_OFFSET = 14 * BitUtil.CACHE_LINE_LENGTH;
    public static final int CONGESTED_OFFSET = TOPICS_OFFSET;

    /** The index of the ring for table writes and cache invalidations, or for everything if there is only one ring. */
    public static final int MAIN_RING = 0;
    public static final int TOPIC_RING = 1;
    public static final int POINT_TO_POINT_RING = 2;

    /** The sentinel value that a client stores in the topic count field to subscribe to all topics. */
    public static final int ALL_TOPICS = -1;
    public static final int PUBLICATION_RING_OFFSET = PageAlignment.PAGE_SIZE;

    /** The flag that a client sets to also receive the broadcasts that it has published itself. */
    public static final int FLAG_LOCAL = 1;

    /** Requests that delivery start with the older messages that are still in the engine's in-memory log. */
    public static final int FLAG_RETAINED = 2;

    /** The flag that is set if the client reads all broadcasts from the journal's files. */
    public static final int FLAG_REPLAYS = 4;

    /** The flag that a client sets if the engine may always evict messages before the client has read them. */
    public static final int FLAG_SKIPS = 8;

    /** The flag that a client sets if it has a handler for incoming requests. */
    public static final int FLAG_RESPONDS = 16;

    /** The flag that a client sets if it has separate publication rings for topics and point-to-point messages. */
    public static final int FLAG_THREE_RINGS = 32;

    /** The flag that a client sets if it attaches to the next engine when this one has stopped. */
    public static final int FLAG_OUTLIVES_ENGINE = 64;

    /** The state of a client whose attach command the engine has not yet processed. */
    public static final int STATE_NEW = 0;
    public static final int STATE_ATTACHED = 1;
    public static final int STATE_REJECTED = 2;
    public static final int STATE_CLOSED = 3;

    /** Rejection reason used when the engine has reached <code>hearsay.maxClients</code>. */
    public static final int REJECTED_TOO_MANY = 1;
    public static final int REJECTED_INVALID = 2;
    public static final int REJECTED_NO_JOURNAL = 3;
    public static final int REJECTED_CLOSING = 4;

    /** Minimum ring capacity in bytes, which is sufficient for the longest unfragmented message. */
    public static final int MIN_RING_LENGTH = 64 * 1024;
    public static final int MAX_RING_LENGTH = 1 << 30;

    private ClientFileDescriptor()
    {
    }

    public static String fileName(final long clientId)
    {
        return "client-" + Long.toUnsignedString(clientId) + ".dat";
    }

    static boolean isFileName(final String fileName)
    {
        return fileName.matches("client-\\d+\\.dat");
    }

    /** Returns true if the length is a valid ring capacity, which is a power of two within the allowed range. */
    public static boolean isRingLength(final int length)
    {
        return length >= MIN_RING_LENGTH && length <= MAX_RING_LENGTH && Integer.bitCount(length) == 1;
    }

    /** Returns the length of a ring and its trailer in bytes, rounded up to a multiple of the page size. */
    static long paddedLength(final int ringLength)
    {
        return PageAlignment.align((long)ringLength + RingBufferDescriptor.TRAILER_LENGTH);
    }

    /** Writes the header of a new file. The magic number is written last to mark the header as complete. */
    static void initialize(final AtomicBuffer header, final ClientInfo info)
    {
        header.putInt(VERSION_OFFSET, LAYOUT_VERSION);
        header.putInt(FLAGS_OFFSET, info.flags());
        header.putLong(CLIENT_ID_OFFSET, info.id());
        header.putLong(PID_OFFSET, info.pid());
        header.putInt(PUBLICATION_RING_LENGTH_OFFSET, info.publicationRingLength());
        header.putInt(DELIVERY_RING_LENGTH_OFFSET, info.deliveryRingLength());
        header.putInt(TOPIC_COUNT_OFFSET, info.topics() == null ? ALL_TOPICS : info.topics().length);
        for (int i = 0; info.topics() != null && i < info.topics().length; i++)
        {
            header.putInt(TOPICS_OFFSET + i * Integer.BYTES, info.topics()[i]);
        }
        header.putLongRelease(MAGIC_OFFSET, MAGIC);
    }

    static int[] topics(final AtomicBuffer header, final int count)
    {
        if (count == ALL_TOPICS)
        {
            return null;
        }

        final int[] topics = new int[count];
        for (int i = 0; i < count; i++)
        {
            topics[i] = header.getInt(TOPICS_OFFSET + i * Integer.BYTES);
        }

        return topics;
    }
}
