package io.hearsay.internal.keys;

/**
 * The operations of a keyring command. Their numbers are encoded in shared memory and must not change.
 */
public enum KeyringOperation
{
    /** Lists the keyring entries. Takes no argument. */
    LIST(1, false),

    /** Reads a key file and adds its key to the keyring. The argument is the file's absolute path. */
    ADD_KEY_FILE(2, true),

    /** Adds the key derived from a passphrase file. The argument is the file's absolute path. */
    ADD_PASSPHRASE_FILE(3, true),

    /** Rereads all key files and adds any new keys. Takes no argument. */
    RELOAD(4, true),

    /** Selects the key for outgoing packets. The argument is the key ID. */
    USE_KEY(5, false),

    /** Removes a key. The argument is the key ID. */
    REMOVE_KEY(6, false),

    /**
     * Adds a key that the application supplied in memory. Takes no argument: the engine uses the command's correlation
     * ID to find the key in {@link OfferedKeys}.
     */
    ADD_OFFERED_KEY(7, false);

    private static final KeyringOperation[] OPERATIONS = values();

    private final int number;
    private final boolean readsFiles;

    KeyringOperation(final int number, final boolean readsFiles)
    {
        this.number = number;
        this.readsFiles = readsFiles;
    }

    public int number()
    {
        return number;
    }

    /** Returns true if the operation reads files and therefore completes asynchronously. */
    public boolean readsFiles()
    {
        return readsFiles;
    }

    /**
     * Returns the operation with the given number.
     *
     * @throws IllegalArgumentException if the number is unknown.
     */
    static KeyringOperation numbered(final int number)
    {
        for (final KeyringOperation operation : OPERATIONS)
        {
            if (operation.number == number)
            {
                return operation;
            }
        }

        throw new IllegalArgumentException(
            "Unknown keyring operation " + number + ". Use the same Hearsay version for the tool and the engine.");
    }
}
