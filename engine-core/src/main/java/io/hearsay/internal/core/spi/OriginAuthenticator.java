package io.hearsay.internal.core.spi;

/**
 * Provides the keys with which nodes sign their broadcasts and member records, and a thread for using them
 * (PROTOCOL.md, "Signed broadcasts"). Only the agent thread calls these methods, and they do not allocate.
 */
public interface OriginAuthenticator
{
    /** The length of a signature in bytes. */
    int SIGNATURE_LENGTH = 64;

    /** The first byte of the signed data for a burst of batches. Each use of a signing key has a different prefix. */
    byte BURST_CONTEXT = 1;

    /** The first byte of the signed data for a member record. */
    byte RECORD_CONTEXT = 2;

    /** The first byte of the signed data for a handshake request. */
    byte HANDSHAKE_CONTEXT = 3;

    /** The first byte of the signed data for a credential. */
    byte CREDENTIAL_CONTEXT = 4;

    /** A private signing key. Thread-safe. */
    @FunctionalInterface
    interface Signer
    {
        /** Writes the signature of a message to an array of {@link #SIGNATURE_LENGTH} bytes. */
        void sign(byte[] message, byte[] signature);
    }

    /** A public signing key. Thread-safe. */
    @FunctionalInterface
    interface Verifier
    {
        boolean verify(byte[] message, byte[] signature);
    }

    /** Returns the signing key of this node's current ID or of a recent former ID, or null for any other ID. */
    Signer signer(long nodeId);

    /**
     * Returns the key for data that a node has signed, or null if no usable credential of that node is known.
     *
     * @param timeMs the time in the signed data, at which the node's certificate must not have expired.
     */
    Verifier verifier(long nodeId, long timeMs);

    /** Runs a task in the background, and then wakes the agent. The caller bounds the number of unfinished tasks. */
    void execute(Runnable task);
}
