package io.hearsay.internal.core.rings;

/**
 * Describes the records of a publication ring, which has the layout of Agrona's many-to-one ring buffer. A record
 * contains one message or one fragment, and the fragments of a message are consecutive (see {@link Fragmenter}). Any
 * client thread may write records, and the engine consumes them with a {@link RingReader}. Fields use native byte
 * order.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                             topic                             |
 *  +---------------------------------------------------------------+
 *  |                             flags                             |
 *  +---------------------------------------------------------------+
 *  |                            payload                           ...
 * </pre>
 */
public final class PublicationDescriptor
{
    public static final int MESSAGE_TYPE_ID = 1;

    public static final int TOPIC_OFFSET = 0;
    public static final int FLAGS_OFFSET = TOPIC_OFFSET + Integer.BYTES;
    public static final int PAYLOAD_OFFSET = FLAGS_OFFSET + Integer.BYTES;

    /**
     * The value of the flags field for a reliable message, which is the default. If the log is full, a reliable message
     * waits instead of being dropped. The engine keeps the message until enough peers have acknowledged it.
     */
    public static final int RELIABLE = 0;

    /**
     * The flag that marks a message as best effort. If the engine has no capacity for the message, the message is
     * dropped and the drop is counted.
     */
    public static final int BEST_EFFORT = 1;

    /** Flag: the message is point-to-point, and the 8-byte destination node ID precedes its payload. */
    public static final int POINT_TO_POINT = 2;

    /** Length of the destination node ID of a point-to-point message. */
    public static final int TO_LENGTH = Long.BYTES;

    /**
     * Flag: the payload is a message fragment ({@link io.hearsay.internal.core.wire.FragmentFlyweight}). The engine
     * completes the fragment header when it assigns the sequence number.
     */
    public static final int FRAGMENT = 4;

    private PublicationDescriptor()
    {
    }

    /** Returns the offset of the payload in a record, skipping the destination node ID if there is one. */
    public static int payloadOffset(final int flags)
    {
        return PAYLOAD_OFFSET + ((flags & POINT_TO_POINT) != 0 ? TO_LENGTH : 0);
    }
}
