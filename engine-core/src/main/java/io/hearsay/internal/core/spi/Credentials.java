package io.hearsay.internal.core.spi;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Authenticates nodes by their X.509 certificates (PROTOCOL.md, "Certificates"). A <em>credential</em> consists of a
 * node's public keys, its certificate chain and the signatures that bind them together.
 * <p>
 * Only the agent thread calls these methods. Public-key operations run in the background, and their callbacks are
 * invoked by {@link #poll}. All byte arrays that are passed in are treated as hostile.
 */
public interface Credentials extends OriginAuthenticator
{
    /** Receives the changes that {@link #poll} applies. */
    interface Listener
    {
        /** Called when {@link #isAdmitted} or {@link #isRevoked} may have changed for any node. */
        void onAdmissionChanged();

        /**
         * Called when this node has adopted a newer CRL.
         *
         * @param isFromFile true if the CRL was installed on this node, or false if it came from a peer.
         */
        void onCrlChanged(boolean isFromFile);

        /** Called when this node has a new certificate, which peers obtain in their next handshake with it. */
        void onCertificateChanged();

        /** Called once when a session has sealed half of the packets that its key allows, and must be replaced. */
        void onRekeyDue(long peerId);
    }

    /**
     * The result of processing a handshake message. On success, a session with the peer has been added.
     *
     * @param peerId the authenticated node ID, or 0 on failure.
     * @param response the message to return to the initiator, or null.
     * @param rejection the reason for a failure that an operator can resolve, or null.
     * @param hasOtherCa is true if the peer claims an allowed identity, but its CA is not trusted.
     */
    record Outcome(long peerId, byte[] response, String rejection, boolean hasOtherCa)
    {
        public Outcome(final long peerId, final byte[] response, final String rejection)
        {
            this(peerId, response, rejection, false);
        }
    }

    /** A handshake that this node has started. */
    interface Initiation extends AutoCloseable
    {
        byte[] request();

        /** Processes a response. If the response is rejected, another one can be processed afterward. */
        void finish(byte[] response, Consumer<Outcome> callback);

        /** Erases the ephemeral key. */
        @Override
        void close();
    }

    /** Returns this node's ID, which is derived from its signing key. */
    long nodeId();

    /** Generates new keys, ends all sessions, and passes the resulting node ID to the callback. */
    void renewId(LongConsumer callback);

    /** Creates a handshake request, which must be sent to only one address. */
    void initiate(Consumer<Initiation> callback);

    /** Processes a handshake request. */
    void respond(byte[] request, Consumer<Outcome> callback);

    /** Returns true if packets can be sent to a node. */
    boolean hasSession(long nodeId);

    /** Returns true if a node's certificate is known, and is currently trusted. */
    boolean isAdmitted(long nodeId);

    /** Returns true if a node's certificate is known, and a CRL revokes it. */
    boolean isRevoked(long nodeId);

    /** Returns the subject alternative name under which a node was admitted, or null if it is unknown. */
    String identity(long nodeId);

    /** Returns the serial number of a node's certificate in hexadecimal, or null if it is unknown. */
    String serial(long nodeId);

    /** Returns true if more than one identity is allowed, so that broadcasts must prove their publisher. */
    boolean signsBroadcasts();

    /** Returns the authorization rules that are in force, or null if everything is allowed. */
    AuthorizationRules rules();

    /** Returns the time at which this node's certificate chain expires, in milliseconds since the epoch. */
    long expiryMs();

    /** Passes a node's encoded credential to the callback, if this node has it. The call may be immediate. */
    void findCredential(long nodeId, Consumer<byte[]> callback);

    /** Validates and stores the credential of any node. The callback receives false if the credential is invalid. */
    void addCredential(byte[] credential, Consumer<Boolean> callback);

    /** Returns the issuers and numbers of this node's CRLs, encoded for the wire. It is empty if there are no CRLs. */
    byte[] crlStatus();

    /** Returns the comma-separated numbers of this node's CRLs. */
    String crlNumbers();

    /** Returns true if the first {@link #crlStatus()} contains a CRL that is missing from or older in the second. */
    boolean hasNewerCrl(byte[] status, byte[] otherStatus);

    /** Returns this node's CRLs and the certificates of their issuers, encoded for the wire. */
    byte[] crls();

    /** Adopts the valid, newer CRLs from a peer's {@link #crls()}. The callback receives false if one is invalid. */
    void addCrls(byte[] crls, Consumer<Boolean> callback);

    /** Returns the number of background operations whose callbacks have not been invoked yet. */
    int pendingCount();

    /** Returns true if {@link #poll} has a finished operation to process. */
    boolean hasResults();

    /** Invokes the callbacks of finished operations, checks for expired certificates, and returns the work count. */
    int poll(Listener listener, long nowMs);

    /** Stops the background work and erases the keys. This method is idempotent. */
    void close();
}
