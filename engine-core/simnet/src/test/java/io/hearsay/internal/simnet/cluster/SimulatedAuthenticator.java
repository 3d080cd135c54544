package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import org.agrona.collections.Long2ObjectHashMap;

/** Replaces signatures with a cheap hash of the node ID and the message, and runs background tasks immediately. */
public final class SimulatedAuthenticator implements OriginAuthenticator
{
    private final Long2ObjectHashMap<Key> keys = new Long2ObjectHashMap<>();

    private record Key(long nodeId) implements Signer, Verifier
    {
        @Override
        public void sign(final byte[] message, final byte[] signature)
        {
            final long hash = hash(message);
            for (int i = 0; i < SIGNATURE_LENGTH; i++)
            {
                signature[i] = (byte)(hash >>> i % Long.BYTES * Byte.SIZE);
            }
        }

        @Override
        public boolean verify(final byte[] message, final byte[] signature)
        {
            final long hash = hash(message);
            boolean isValid = true;
            for (int i = 0; i < SIGNATURE_LENGTH; i++)
            {
                isValid &= signature[i] == (byte)(hash >>> i % Long.BYTES * Byte.SIZE);
            }

            return isValid;
        }

        private long hash(final byte[] message)
        {
            long hash = nodeId;
            for (final byte next : message)
            {
                hash = (hash ^ hash >>> 29 ^ next) * 0x9E37_79B9_7F4A_7C15L;
            }

            return hash;
        }
    }

    @Override
    public Signer signer(final long nodeId)
    {
        return key(nodeId);
    }

    @Override
    public Verifier verifier(final long nodeId, final long timeMs)
    {
        return key(nodeId);
    }

    @Override
    public void execute(final Runnable task)
    {
        task.run();
    }

    private Key key(final long nodeId)
    {
        return keys.computeIfAbsent(nodeId, (long id) -> new Key(id));
    }
}
