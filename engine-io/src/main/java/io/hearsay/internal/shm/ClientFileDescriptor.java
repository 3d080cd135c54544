package io.hearsay.internal.shm;

import org.agrona.BitUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Layout of <code>client-&lt;id&gt;.dat</code>, shared by one client and the engine. Created by the client, native byte
 * order. The engine does not trust it: everything is read once and checked when the client attaches.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                 magic, written last when new                  |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                        layout version                         |
 *  +---------------------------------------------------------------+
 *  |      flags: 1 = ordered, 2 = own, 4 = retained,              |
 *  |    8 = replays, 16 = follows, 32 = observes, 64 = responds,   |
 *  |    128 = reattaching                                          |
 *  +---------------------------------------------------------------+
 *  |                           client id                           |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                     process id of the client                  |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                   length of the publication ring              |
 *  +---------------------------------------------------------------+
 *  |                    length of the delivery ring                |
 *  +---------------------------------------------------------------+
 *  |   number of topics: -1 = all messages, 0 = publishes only     |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 128               |
 *  +---------------------------------------------------------------+
 *  |       state: 0 = new, 1 = attached, 2 = refused, 3 = closed   |
 *  +---------------------------------------------------------------+
 *  |              reason of a refusal or of the close              |
 *  +---------------------------------------------------------------+
 *  |  replays: 1 + position of the journal behind which delivery   |
 *  |                        begins; 0 = not yet                    |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 256               |
 *  +---------------------------------------------------------------+
 *  |         heartbeat of the client, ms since the epoch           |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 384               |
 *  +---------------------------------------------------------------+
 *  |         best-effort messages dropped for want of room         |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 512               |
 *  +---------------------------------------------------------------+
 *  |   replays: 1 = at the end of the journal, waits for the rest  |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 640               |
 *  +---------------------------------------------------------------+
 *  |   position in the publication ring up to which all live       |
 *  |   nodes have the messages                                     |
 *  +---------------------------------------------------------------+
 *  |   position in the publication ring up to which a live node    |
 *  |   may lack messages                                           |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 1 024             |
 *  +---------------------------------------------------------------+
 *  |   topics, four bytes each, at most 256                       ...
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 4 096             |
 *  +---------------------------------------------------------------+
 *  |   publication ring and its trailer, padded to whole pages    ...
 *  +---------------------------------------------------------------+
 *  |   delivery ring and its trailer, padded to whole pages       ...
 *  +---------------------------------------------------------------+
 * </pre>
 * The engine writes state, reason and all positions, the client everything else. The engine only checks whether the
 * heartbeat changes, since clocks may be set.
 */
public final class ClientFileDescriptor
{
    /** "HEARSAYC" read as a number. */
    public static final long MAGIC = 0x4845_4152_5341_5943L;
    public static final int LAYOUT_VERSION = 7;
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
    public static final int LIVE_POSITION_OFFSET = REASON_OFFSET + Integer.BYTES;
    public static final int HEARTBEAT_OFFSET = 4 * BitUtil.CACHE_LINE_LENGTH;
    public static final int DROPPED_OFFSET = 6 * BitUtil.CACHE_LINE_LENGTH;
    public static final int ASKS_FOR_LIVE_OFFSET = 8 * BitUtil.CACHE_LINE_LENGTH;
    public static final int CONFIRMED_OFFSET = 10 * BitUtil.CACHE_LINE_LENGTH;
    public static final int GIVEN_UP_OFFSET = CONFIRMED_OFFSET + Long.BYTES;
    public static final int TOPICS_OFFSET = 16 * BitUtil.CACHE_LINE_LENGTH;
    public static final int MAX_TOPICS = 256;

    /** Number of topics of a client that takes all messages. */
    public static final int ALL_TOPICS = -1;
    public static final int PUBLICATION_RING_OFFSET = PageAlignment.LENGTH;

    /** Flag: deliver in the order of each origin's sequences. */
    public static final int FLAG_ORDERED = 1;

    /** Flag: deliver messages of the same engine's clients. */
    public static final int FLAG_OWN = 2;

    /** Flag: deliver what the log retains first. */
    public static final int FLAG_RETAINED = 4;

    /** Flag: the client reads the journal first. */
    public static final int FLAG_REPLAYS = 8;

    /** Flag: the client keeps reading the journal, and the engine delivers only gaps. */
    public static final int FLAG_FOLLOWS = 16;

    /** Flag: the engine's log does not wait for the client. */
    public static final int FLAG_OBSERVES = 32;

    /** Flag: the client has a request handler. */
    public static final int FLAG_RESPONDS = 64;

    /** Flag: the client replaces an earlier connection. */
    public static final int FLAG_REATTACHING = 128;

    /** State: the engine has not seen the client yet. */
    public static final int STATE_NEW = 0;
    public static final int STATE_ATTACHED = 1;
    public static final int STATE_REFUSED = 2;
    public static final int STATE_CLOSED = 3;

    /** Reason of a refusal: <code>hearsay.maxClients</code> are attached. */
    public static final int REFUSED_TOO_MANY = 1;
    public static final int REFUSED_INVALID = 2;
    public static final int REFUSED_NO_JOURNAL = 3;
    public static final int REFUSED_CLOSING = 4;

    /** Smallest capacity of a ring: the longest message fits. */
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
        return fileName.startsWith("client-") && fileName.endsWith(".dat");
    }

    /** Whether a ring can have this capacity: a power of two in range. */
    public static boolean isRingLength(final int length)
    {
        return length >= MIN_RING_LENGTH && length <= MAX_RING_LENGTH && Integer.bitCount(length) == 1;
    }

    /** Length of a ring with its trailer, in whole pages. */
    static long paddedLength(final int ringLength)
    {
        return PageAlignment.align((long)ringLength + RingBufferDescriptor.TRAILER_LENGTH);
    }

    /** Write the header of a new file, the magic last. */
    static void initialise(final AtomicBuffer header, final ClientInfo facts)
    {
        header.putInt(VERSION_OFFSET, LAYOUT_VERSION);
        header.putInt(FLAGS_OFFSET, facts.flags());
        header.putLong(CLIENT_ID_OFFSET, facts.id());
        header.putLong(PID_OFFSET, facts.pid());
        header.putInt(PUBLICATION_RING_LENGTH_OFFSET, facts.publicationRingLength());
        header.putInt(DELIVERY_RING_LENGTH_OFFSET, facts.deliveryRingLength());
        header.putInt(TOPIC_COUNT_OFFSET, facts.topics() == null ? ALL_TOPICS : facts.topics().length);
        for (int i = 0; facts.topics() != null && i < facts.topics().length; i++)
        {
            header.putInt(TOPICS_OFFSET + i * Integer.BYTES, facts.topics()[i]);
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
