package io.hearsay.internal.shm;

/**
 * Layout of the command ring records in <code>engine.dat</code>, in native byte order. Attach and detach commands
 * contain only the client ID. Keyring commands are defined by <code>KeyringCommandDescriptor</code>.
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
    /** Requests that the engine map the client's file and start serving the client. */
    public static final int ATTACH_TYPE_ID = 1;

    /** Requests that the engine publish the client's remaining messages and then release the client's file. */
    public static final int DETACH_TYPE_ID = 2;

    /** Requests that the engine list or change its encryption keys. The engine replies through the response buffer. */
    public static final int KEYRING_TYPE_ID = 3;
    public static final int CLIENT_ID_OFFSET = 0;
    public static final int LENGTH = CLIENT_ID_OFFSET + Long.BYTES;

    private CommandDescriptor()
    {
    }
}
