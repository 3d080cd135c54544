package io.hearsay.internal.shm;

/**
 * Defines the layout of the commands that are sent to the engine through the ring buffer in <code>engine.dat</code>.
 * Fields use native byte order. A command to attach a client contains only the client ID:
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                           client ID                           |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class CommandDescriptor
{
    /**
     * The type ID of the attach command, which makes the engine map a client's shared-memory file and start serving
     * that client.
     */
    public static final int ATTACH_TYPE_ID = 1;

    public static final int CLIENT_ID_OFFSET = 0;
    public static final int LENGTH = CLIENT_ID_OFFSET + Long.BYTES;

    private CommandDescriptor()
    {
    }
}
