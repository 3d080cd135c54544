package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.keys.ClusterKey;

/**
 * A cluster key that one {@link Keyring} can add without deriving anything. Any thread may prepare it, and then pass it
 * to the agent thread.
 */
public final class PreparedKey implements AutoCloseable
{
    private final PacketKeys keys;
    private boolean isTaken;

    /** Prepares a key, which the caller may close afterward. */
    public PreparedKey(final ClusterKey key)
    {
        keys = new PacketKeys(key);
    }

    public int id()
    {
        return keys.keyId();
    }

    boolean isSame(final PacketKeys other)
    {
        return keys.isSame(other);
    }

    PacketKeys take()
    {
        assert !isTaken : "The key already belongs to a keyring.";
        isTaken = true;
        return keys;
    }

    /** Zeroes the key, unless a keyring has taken it. */
    @Override
    public void close()
    {
        if (!isTaken)
        {
            keys.close();
        }
    }
}
