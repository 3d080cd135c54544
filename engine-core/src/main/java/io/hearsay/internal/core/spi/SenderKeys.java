package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;

/**
 * Manages the per-node keys that seal datagrams, and the handshakes that exchange these keys (PROTOCOL.md, "Node
 * identities"). Only the agent thread calls these methods. A handshake takes several milliseconds, so its steps run in
 * the background and {@link #poll} returns their results.
 */
public interface SenderKeys extends AutoCloseable
{
    /** Mask of the node ID bits that contain the node's member number in the trust list. */
    long MEMBER_MASK = 0xFF;

    /** The key ID that denotes a missing key. */
    int NO_KEY = 0;

    /** Result of {@link #pollList}: this node has adopted a newer trust list. */
    int LIST_ADOPTED = 1;

    /** Result of {@link #pollList}: a received trust list was outdated or not signed by the operator. */
    int LIST_REJECTED = 2;

    /** Receives the results of {@link #initiate} and {@link #respond}. */
    @FunctionalInterface
    interface StepHandler
    {
        /**
         * Handles a completed handshake step.
         *
         * @param kind the {@link io.hearsay.internal.core.wire.KeyFlyweight} kind to send next, or 0 if the received
         *     message failed authentication.
         * @param message the handshake message to send, or null if there is none.
         */
        void onStep(int kind, long peerId, int address, byte[] message);
    }

    /** Returns the trust list member number that a node ID contains. */
    static int memberOf(final long nodeId)
    {
        return (int)(nodeId & MEMBER_MASK);
    }

    /** Creates a node ID by replacing the lowest byte of a random value with the local member number. */
    long nodeId(long random);

    /** Returns true if the trust list admits the member that the node ID belongs to. */
    boolean isAdmitted(long nodeId);

    /** Returns the ID of this node's newest sender key, which every peer needs. */
    int localKeyId();

    /** Returns the ID of the newest sender key received from a node, or {@link #NO_KEY}. */
    int keyId(long nodeId);

    /** Generates a new sender key, sets the local node ID, and aborts all handshakes in progress. */
    void generateKey(long nodeId);

    /** Starts sealing with the newest sender key, and erases the previous key. */
    void activateKey();

    /**
     * Initiates a handshake to exchange sender keys with a peer, or retransmits the first handshake message.
     *
     * @param address the peer's address, which is passed back with the result.
     * @return true if a result will follow, or false if another step is in progress.
     */
    boolean initiate(long peerId, int address);

    /**
     * Starts processing a received handshake message.
     *
     * @param kind the kind of the message: ASK, GIVE or RETURN.
     * @param address the source address, which is passed back with the result.
     * @param clusterKeyId the ID of the cluster key that sealed the message.
     * @return true if a result will follow, or false if another step is in progress or the message is unexpected.
     */
    boolean respond(int kind, long peerId, int address, int clusterKeyId, DirectBuffer message, int offset);

    /** Passes completed handshake steps to the handler and returns their number. */
    int poll(StepHandler handler);

    /** Returns the current trust list, including the operator's signature. */
    byte[] list();

    /** Submits a received trust list for verification. {@link #pollList} returns the result. */
    void onList(byte[] list);

    /** Returns {@link #LIST_ADOPTED}, {@link #LIST_REJECTED}, or 0 if no result is available. */
    int pollList();

    /** Releases the keys. The owning {@link PacketProtection} calls this method, which is idempotent. */
    @Override
    void close();
}
