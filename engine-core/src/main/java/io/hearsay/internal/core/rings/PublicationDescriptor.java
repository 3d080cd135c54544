package io.hearsay.internal.core.rings;

/**
 * Record of a publication ring, in the layout of Agrona's many-to-one ring: one message, or a part of a long one whose
 * parts follow each other ({@link Fragmenter}). Native byte order. Written by any thread of the client; read, zeroed
 * and released by the engine with a {@link RingReader}.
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

    /** Flags of a message that waits for room and is held until enough peers have it. */
    public static final int RELIABLE = 0;

    /** Flag of a message that is dropped and counted if there is no room for it. */
    public static final int BEST_EFFORT = 1;

    /** Flag of a message to one node, whose id (8 bytes) precedes the message in the payload. */
    public static final int POINT_TO_POINT = 2;

    /** Length of the node id before a directed message. */
    public static final int TO_LENGTH = Long.BYTES;

    /**
     * Flag: the payload is a {@link io.hearsay.internal.core.wire.FragmentFlyweight}, whose distance the engine
     * computes.
     */
    public static final int FRAGMENT = 4;

    private PublicationDescriptor()
    {
    }

    /** Offset of the message, or its part, behind the id of the node that it is for. */
    public static int payloadOffset(final int flags)
    {
        return PAYLOAD_OFFSET + ((flags & POINT_TO_POINT) != 0 ? TO_LENGTH : 0);
    }
}
