package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;

/**
 * Manages the per-node keys that encrypt datagrams, and the handshakes that exchange these keys (PROTOCOL.md, "Node
 * identities"). Only the agent thread may use this interface. A handshake takes several milliseconds, so its steps run
 * in the background and {@link #poll} returns their results.
 */
public interface SenderKeys extends AutoCloseable
{
    /**
     * The bit mask that extracts the member number from a node ID. The member number identifies the node in the list of
     * trusted members.
     */
    long MEMBER_MASK = 0xFF;

    /** The sentinel value that is used in place of a key ID when there is no key. */
    int NO_KEY = 0;

    /** Result of {@link #pollList}: this node has adopted a newer trust list. */
    int LIST_ADOPTED = 1;

    /** Result of {@link #pollList}: a received trust list was outdated or not signed by the operator. */
    int LIST_REJECTED = 2;

    /** Callback for the asynchronous handshake steps started by {@link #initiate} and {@link #respond}. */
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

    /** Extracts the member number from a node ID. This number identifies the node in the list of trusted members. */
    static int memberOf(final long nodeId)
    {
        return (int)(nodeId & MEMBER_MASK);
    }

    /**
     * Creates a node ID from a random value. The lowest byte of the ID is replaced with the number that identifies this
     * node in the list of trusted members.
     */
    long nodeId(long random);

    /** Returns true if the node ID belongs to a member that the operator's trust list admits to the cluster. */
    boolean isAdmitted(long nodeId);

    /** Returns the ID of this node's newest encryption key. Peers need that key to decrypt this node's packets. */
    int localKeyId();

    /**
     * Returns the ID of the newest encryption key received from the given node, or {@link #NO_KEY} if there is none.
     */
    int keyId(long nodeId);

    /**
     * Generates a new key for encrypting this node's packets. Also sets this node's ID to the given value, and aborts
     * all handshakes in progress.
     */
    void generateKey(long nodeId);

    /** Starts encrypting outgoing packets with this node's newest key, and erases the previous key. */
    void activateKey();

    /**
     * Starts a handshake in which this node and a peer exchange their encryption keys. If the handshake was already
     * started, retransmits its first message.
     *
     * @param address the peer's address, which is passed back to the {@link StepHandler}.
     * @return true if {@link #poll} will report the outcome, or false if another handshake step is in progress.
     */
    boolean initiate(long peerId, int address);

    /**
     * Starts processing a received handshake message in the background.
     *
     * @param kind the message type: ASK (first), GIVE (second) or RETURN (third).
     * @param address the source address, which is passed back to the {@link StepHandler}.
     * @param clusterKeyId the ID of the cluster key that encrypted the message.
     * @return true if {@link #poll} will report the outcome, or false if another handshake step is in progress or the
     *     message is unexpected.
     */
    boolean respond(int kind, long peerId, int address, int clusterKeyId, DirectBuffer message, int offset);

    /** Passes the results of completed handshake steps to the handler. Returns the number of steps handled. */
    int poll(StepHandler handler);

    /** Returns the current trust list, including the operator's signature. */
    byte[] list();

    /**
     * Starts verifying a received list of trusted members. {@link #pollList} later reports whether this node adopted
     * the list.
     */
    void onList(byte[] list);

    /**
     * Polls for the result of verifying the trusted member list that was passed to {@link #onList}. Returns
     * {@link #LIST_ADOPTED}, {@link #LIST_REJECTED}, or 0 if no result is available yet.
     */
    int pollList();

    /** Releases the keys. The owning {@link PacketProtection} calls this method, which is idempotent. */
    @Override
    void close();
}
