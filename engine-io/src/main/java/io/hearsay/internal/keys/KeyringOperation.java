package io.hearsay.internal.keys;

/** Operations of commands to the keyring. Their numbers in {@link KeyringCommandDescriptor} never change. */
public enum KeyringOperation
{
    /** No text. */
    LIST(1, false),

    /** Text: absolute path. */
    ADD_KEY_FILE(2, true),

    /** Text: absolute path. */
    ADD_PASSPHRASE_FILE(3, true),

    /** Read all files of keys again, and add the keys that are new. No text. */
    RELOAD(4, true),

    /** Send under a key. Text: key id. */
    USE_KEY(5, false),

    /** Text: key id. */
    REMOVE_KEY(6, false),

    /** Add the key that the engine's process offered under the command's correlation id. No text. */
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

    /** Whether the answer takes the time to read files, or to derive a key. */
    public boolean readsFiles()
    {
        return readsFiles;
    }

    /** Throws IllegalArgumentException if there is none. */
    static KeyringOperation numbered(final int number)
    {
        for (final KeyringOperation operation : OPERATIONS)
        {
            if (operation.number == number)
            {
                return operation;
            }
        }

        throw new IllegalArgumentException("there is no operation " + number + " on the keyring");
    }
}
