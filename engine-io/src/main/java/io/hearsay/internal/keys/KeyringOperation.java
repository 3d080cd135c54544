package io.hearsay.internal.keys;

/**
 * The operations of a keyring command. Their numbers are encoded in shared memory and must not change.
 */
public enum KeyringOperation
{
    /** The operation that lists the keyring entries. It takes no argument. */
    LIST(1, false),

    /** The command that reads a key file and adds its key to the keyring. Its argument is the file's absolute path. */
    ADD_KEY_FILE(2, true),

    /**
     * The command that derives a key from a passphrase file and adds the key to the keyring. Its argument is the file's
     * absolute path.
     */
    ADD_PASSPHRASE_FILE(3, true),

    /** The command that rereads all key files and adds any new keys to the keyring. It takes no argument. */
    RELOAD(4, true),

    /** Selects the key for outgoing packets. The argument is the key ID. */
    USE_KEY(5, false),

    /** The command that removes an encryption key from the engine. Its argument is the key ID. */
    REMOVE_KEY(6, false),

    /**
     * The operation that adds an encryption key supplied by the application in memory. The command has no argument.
     * Instead, the engine looks up the key in {@link OfferedKeys} by the command's correlation ID.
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
