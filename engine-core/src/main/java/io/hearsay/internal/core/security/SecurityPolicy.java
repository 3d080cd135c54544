package io.hearsay.internal.core.security;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.wire.MemberEntry;
import org.agrona.DirectBuffer;

/** The decisions that depend on whether the nodes authenticate each other with a shared key or with certificates. */
public interface SecurityPolicy
{
    /** Returns true if the nodes use handshakes. Otherwise, KeyExchange and Credentials packets are malformed. */
    boolean usesSessions();

    /** Returns true if packets can be sealed for a peer. The peer is null if no node is known at an address. */
    boolean canSendTo(Peer peer);

    /** Starts or continues a handshake with an address, if the policy has handshakes. */
    void connect(int address);

    /** Handles the well-formed body of a KeyExchange packet. */
    void onHandshake(int address, DirectBuffer buffer, int body);

    /** Sees each valid packet of a session first. Returns true if the packet must not make its sender a peer. */
    boolean intercept(int address, DirectBuffer buffer, int packet);

    /** Returns true while this starting node may be about to gain a peer through a handshake. */
    boolean isAdmitting();

    /** Records that a node has become a peer. */
    void onAdmitted(Peer peer);

    /** Reports a member that advertises an endpoint which it may not serve. */
    void onUnauthorizedServer(long nodeId, String endpoint);

    /** Returns the serial number of a node's certificate, or null if there is none. */
    String serial(long nodeId);

    /** Handles the well-formed body of a Credentials packet. The peer is null if its address is unverified. */
    void onCredentials(Peer peer, DirectBuffer buffer, int body);

    /** Requests a node's credential from a peer. */
    void requestCredential(Peer peer, long nodeId);

    /** Returns the address of a node that has proved to have this node's keys, or null. */
    String pollCloneAddress();

    /** Returns a new node ID, or 0 until one is ready. The supplier provides unused random IDs. */
    long pollNewId(LongSupplier randomIds);

    /** Must be called after this node has switched to the ID from {@link #pollNewId}. */
    void onIdRenewed();

    /** Returns a node's authenticated identity, or null if there is none. */
    String identity(long nodeId);

    /** Returns true if a node has been excluded from the cluster. */
    boolean isRevoked(long nodeId);

    /** Returns the description for this node's member record. */
    byte[] describe(long id, long version, MemberEntry entry);

    /** Passes true to the callback, now or later, if a member record that a source has sent is authentic. */
    void verify(long source, long id, long version, byte[] description, Consumer<Boolean> callback);
}
