package io.hearsay.internal.shm;

/**
 * Records of the command ring in <code>engine.dat</code>, native byte order. Those of clients contain only the client's
 * id; <code>io.hearsay.internal.keys.KeyringCommandDescriptor</code> has those of the keyring.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                           client id                           |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class CommandDescriptor
{
    /** Map the client's file and serve it. */
    public static final int ATTACH_TYPE_ID = 1;

    /** Publish what the client has offered, then release its file. */
    public static final int DETACH_TYPE_ID = 2;

    /** List or change the keys, and answer. */
    public static final int KEYRING_TYPE_ID = 3;
    public static final int CLIENT_ID_OFFSET = 0;
    public static final int LENGTH = CLIENT_ID_OFFSET + Long.BYTES;

    private CommandDescriptor()
    {
    }
}
