package io.hearsay.internal.core.handshake;

import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntArrayQueue;

/**
 * Exchanges sender keys with other nodes when node identities are enabled. A sender key is the key with which one node
 * encrypts its packets.
 * <p>
 * A key exchange packet from node A to node B carries two key IDs. One identifies A's newest key. The other identifies
 * the newest key that A has received from B. From these IDs, B can determine whether either node is missing a key.
 * <p>
 * This node retransmits the packets that request or offer a key, but does not retransmit responses. The exchange is
 * finished when both nodes have each other's keys and this node considers the remote node live.
 */
public final class KeyExchange
{
    private static final long MIN_RETRY_NS = 250_000_000L;
    private static final long MAX_RETRY_NS = 1_000_000_000L;

    /**
     * How long this node waits before it retries a key exchange that failed because the remote node was not on the list
     * of trusted members.
     */
    private static final long REJECTION_PAUSE_NS = 60_000_000_000L;

    /**
     * The interval at which this node replaces the key that encrypts its packets. Replacing the key provides forward
     * secrecy for older traffic.
     */
    private static final long KEY_ROTATION_NS = 3_600_000_000_000L;

    /** The maximum time to wait for all peers to receive this node's new encryption key before using the key. */
    private static final long HAND_OVER_NS = 500_000_000L;

    /**
     * Maximum number of asynchronous handshake computations in progress. Half of this capacity is reserved for
     * addresses in the peer table, so that unknown senders cannot use all of it.
     */
    private static final int MAX_STEPS = 128;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final PacketSender sender;
    private final SenderKeys keys;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final PacketTransport transport;
    /**
     * The key exchange state of remote nodes, by address. The map covers two kinds of nodes: those that may still need
     * this node's key, and those that are not on the trust list.
     */
    private final Int2ObjectHashMap<Contact> contacts = new Int2ObjectHashMap<>();
    private final IntArrayQueue established = new IntArrayQueue(PacketTransport.NULL_ADDRESS);
    private final SenderKeys.StepHandler stepHandler = this::onStep;
    private final Predicate<Contact> retryOrFinish = this::retryOrFinish;
    /**
     * The members for which no "not on the trust list" error should be logged, as a bit set indexed by member number. A
     * bit is set once the error has been logged, or when the member is deliberately removed from the trust list.
     */
    private final BitSet reported = new BitSet();
    private String cloneAddress;
    private int stepCount;
    private long checkNs;
    private long establishedNs;
    private long rotatedNs;
    private boolean isHandingOver;

    public KeyExchange(
        final CycleClock clock,
        final LocalNode localNode,
        final PeerTable peers,
        final PacketSender sender,
        final SenderKeys keys,
        final EngineCounters counters,
        final ErrorHandler errorHandler,
        final PacketTransport transport)
    {
        this.transport = transport;
        this.clock = clock;
        this.localNode = localNode;
        this.peers = peers;
        this.sender = sender;
        this.keys = keys;
        this.counters = counters;
        this.errorHandler = errorHandler;
        rotatedNs = CycleClock.START_NS;
    }

    /**
     * Invites the node at the given address to exchange encryption keys. The invitation replaces the usual liveness
     * probe, because the remote node cannot decrypt a probe until it has this node's key.
     */
    public void offer(final int address)
    {
        final Contact contact = contacts.get(address);
        final long id = contact == null ? idAt(address) : contact.id;
        if (keys.isAdmitted(id))
        {
            send(address, id, KeyFlyweight.OFFER, null);
        }
    }

    /**
     * Returns true if the node at a seemingly unresponsive address may have responded from a different address. Any key
     * exchange packet from a node that has already exchanged keys with this node could be that response. This method
     * therefore returns true only if such a packet arrived within the last minute.
     */
    public boolean mayRespondFromOtherAddress(final int address)
    {
        return clock.nowNs() - establishedNs < REJECTION_PAUSE_NS && peers.at(address) == null &&
            !peers.isCandidate(address) && !contacts.containsKey(address);
    }

    /**
     * Dequeues the address of a node that has completed the key exchange and should be probed, or returns
     * {@link PacketTransport#NULL_ADDRESS}.
     */
    public int pollEstablished()
    {
        int address = established.pollInt();
        while (address != PacketTransport.NULL_ADDRESS && !peers.contains(address))
        {
            address = established.pollInt(); // The address has left the peer table, and its handle was released.
        }
        return address;
    }

    /** Returns true if {@link #pollEstablished()} may return an address. */
    public boolean hasEstablished()
    {
        return !established.isEmpty();
    }

    /**
     * Returns the address of another node that proved in a handshake that it has this node's identity and node ID, as a
     * cloned VM would. Returns null if no such node was detected since the last call.
     */
    public String pollCloneAddress()
    {
        final String address = cloneAddress;
        cloneAddress = null;
        return address;
    }

    /**
     * Handles a well-formed key exchange packet. Decrypting the packet proved that the sender has the shared cluster
     * key, but the sender's identity has not been authenticated yet.
     *
     * @param keyId the ID of the cluster key that encrypted the packet.
     */
    public void onPacket(
        final int address, final long senderId, final int keyId, final DirectBuffer buffer, final int body)
    {
        if (!keys.isAdmitted(senderId))
        {
            onNotAdmitted(address, senderId);
            return;
        }

        final int kind = KeyFlyweight.kind(buffer, body);
        final boolean hasLocalKey = KeyFlyweight.knownKey(buffer, body) == keys.localKeyId();
        final boolean isKeyMissing = keys.keyId(senderId) != KeyFlyweight.newestKey(buffer, body);
        establishedNs = hasLocalKey && !isKeyMissing ? clock.nowNs() : establishedNs;
        if (peers.contains(address))
        {
            contact(address, senderId).hasLocalKey = hasLocalKey;
        }

        if (KeyFlyweight.isHandshake(kind))
        {
            begin(address, () ->
                keys.respond(kind, senderId, address, keyId, buffer, body + KeyFlyweight.MESSAGE_OFFSET));
        }
        else if (isKeyMissing && isInitiator(senderId, hasLocalKey))
        {
            begin(address, () -> keys.initiate(senderId, address));
        }
        else if (kind == KeyFlyweight.OFFER)
        {
            send(address, senderId, KeyFlyweight.HAVE, null);
        }
        probeIfEstablished(address, senderId);
    }

    /**
     * Returns true if this node, which needs a peer's key, should initiate the handshake. If the peer also needs this
     * node's key, only the node with the lower ID initiates, because one handshake transfers both keys.
     */
    private boolean isInitiator(final long id, final boolean hasLocalKey)
    {
        return hasLocalKey || Long.compareUnsigned(localNode.id(), id) <= 0;
    }

    private void begin(final int address, final BooleanSupplier step)
    {
        if (stepCount >= (peers.contains(address) ? MAX_STEPS : MAX_STEPS / 2))
        {
            counters.increment(CounterDescriptor.HANDSHAKES_REJECTED);
        }
        else if (step.getAsBoolean())
        {
            peers.pin(address);
            stepCount++;
        }
    }

    private void onStep(final int kind, final long nodeId, final int address, final byte[] message)
    {
        stepCount--;
        if (kind == 0)
        {
            counters.increment(CounterDescriptor.HANDSHAKES_REJECTED);
        }
        else if (nodeId == localNode.id() && kind != KeyFlyweight.ASK)
        {
            cloneAddress = transport.describe(address);
        }
        else
        {
            send(address, nodeId, kind, message);
            probeIfEstablished(address, nodeId);
        }
        peers.unpin(address);
    }

    /** Records that a peer was removed from the trust list. Always returns true, for use in a removal predicate. */
    public boolean onRemoved(final long id)
    {
        // The member was deliberately removed from the trust list, so do not log an error when its packets are
        // rejected.
        reported.set(SenderKeys.memberOf(id));
        contact(peers.find(id).address(), id);
        return true;
    }

    private void onNotAdmitted(final int address, final long senderId)
    {
        counters.increment(CounterDescriptor.REJECTED_NOT_ADMITTED);
        final int number = SenderKeys.memberOf(senderId);
        if (peers.contains(address))
        {
            contact(address, senderId);
        }
        if (peers.isDiscovered(address) && !reported.get(number))
        {
            reported.set(number);
            errorHandler.onError(new IllegalStateException("Rejected packet from " + transport.describe(address) +
                ": member " + number + " is not on the trust list. To admit the node, run 'hearsay trust add'."));
        }
    }

    /**
     * Schedules a key exchange with the sender of a packet that was encrypted with an unknown key. The exchange is
     * scheduled only if the packet's source address is in the peer table.
     */
    public void onUnknownKey(final int address)
    {
        if (peers.contains(address) && !contacts.containsKey(address))
        {
            contact(address, idAt(address)).dueNs = clock.nowNs();
        }
    }

    /** Generates a new sender key and starts distributing it to all live peers. */
    public void rotateKey()
    {
        keys.generateKey(localNode.id());
        rotatedNs = clock.nowNs();
        isHandingOver = true;
        contacts.values().forEach(contact -> contact.hasLocalKey = false);
        for (int i = 0; i < peers.candidateCount(); i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer != null)
            {
                contacts.put(peer.address(), new Contact(peer.address(), peer.id(), clock.nowNs()));
            }
        }
    }

    public int onCycle()
    {
        final int work = keys.poll(stepHandler);
        if (clock.nowNs() - checkNs < CycleClock.MS_NS)
        {
            return work;
        }

        checkNs = clock.nowNs();
        contacts.values().removeIf(retryOrFinish);
        if (clock.nowNs() - rotatedNs >= KEY_ROTATION_NS)
        {
            rotateKey();
        }
        if (isHandingOver && (clock.nowNs() - rotatedNs >= HAND_OVER_NS || isHandedOver()))
        {
            isHandingOver = false;
            keys.activateKey();
        }
        return work;
    }

    /** Returns the time of the next retry or key change. Handshake steps on the worker thread are polled. */
    public long deadlineNs()
    {
        if (stepCount > 0 || isHandingOver || cloneAddress != null)
        {
            return clock.retryNs();
        }

        long dueNs = rotatedNs + KEY_ROTATION_NS;
        for (final Contact contact : contacts.values())
        {
            dueNs = Math.min(dueNs, contact.dueNs);
        }
        return Math.max(dueNs, checkNs + CycleClock.MS_NS);
    }

    private boolean isHandedOver()
    {
        for (final Contact contact : contacts.values())
        {
            if (!contact.hasLocalKey && isLive(contact))
            {
                return false;
            }
        }

        return true;
    }

    /**
     * Retries the key exchange with a node if a retry is due. Returns true if the exchange no longer needs tracking.
     */
    private boolean retryOrFinish(final Contact contact)
    {
        if (clock.nowNs() - contact.dueNs < 0)
        {
            return false;
        }
        if (!peers.contains(contact.address))
        {
            return true;
        }
        if (!keys.isAdmitted(contact.id))
        {
            return retryRejected(contact);
        }

        final boolean isLive = isLive(contact);
        if (isEstablished(contact))
        {
            if (isLive)
            {
                return true;
            }
            established.addInt(contact.address);
        }
        else if (contact.id != localNode.id() && !hasKeyOf(contact) && isInitiator(contact.id, contact.hasLocalKey))
        {
            begin(contact.address, () -> keys.initiate(contact.id, contact.address));
        }
        else
        {
            offer(contact.address);
        }
        contact.dueNs = clock.nowNs() + contact.intervalNs;
        contact.intervalNs = Math.min(2 * contact.intervalNs, MAX_RETRY_NS);
        // Stop the key exchange's retry timer if the backoff has reached its maximum and the peer is still not live.
        // The exchange can still complete later, because this node proposes it again whenever a periodic probe of the
        // peer's address is due.
        return contact.intervalNs == MAX_RETRY_NS && !isLive;
    }

    /**
     * Retries the key exchange with an address one minute after a packet from it failed the trust list check. That
     * packet may have been spoofed, so a legitimate member could still be at the address.
     *
     * @return true if the retry was sent, or false if this call only started the one-minute timer.
     */
    private boolean retryRejected(final Contact contact)
    {
        final boolean result = contact.intervalNs == REJECTION_PAUSE_NS;
        if (result)
        {
            send(contact.address, localNode.id(), KeyFlyweight.OFFER, null);
        }
        contact.intervalNs = REJECTION_PAUSE_NS;
        contact.dueNs = clock.nowNs() + REJECTION_PAUSE_NS;
        return result;
    }

    /** Schedules a probe to a remote node that has completed the key exchange but is not yet considered live. */
    private void probeIfEstablished(final int address, final long id)
    {
        final Contact contact = contacts.get(address);
        if (contact != null && contact.id == id && isEstablished(contact) && !isLive(contact))
        {
            established.addInt(address);
        }
    }

    private boolean isEstablished(final Contact contact)
    {
        return contact.hasLocalKey && hasKeyOf(contact);
    }

    /**
     * Returns true if this node has any encryption key of the peer. There is no need to check that the key is current,
     * because the peer starts a new key exchange whenever it replaces its key.
     */
    private boolean hasKeyOf(final Contact contact)
    {
        return keys.keyId(contact.id) != SenderKeys.NO_KEY;
    }

    private boolean isLive(final Contact contact)
    {
        final Peer peer = peers.find(contact.id);
        return peer != null && peer.address() == contact.address && peers.isLive(peer);
    }

    /** Returns the ID of the peer at an address, or the local node ID if no peer is known there. */
    private long idAt(final int address)
    {
        final Peer peer = peers.at(address);
        return peer == null ? localNode.id() : peer.id();
    }

    /**
     * Returns the key exchange state for an address, creating the state if necessary. Records the given ID as the node
     * currently at that address.
     */
    private Contact contact(final int address, final long id)
    {
        Contact contact = contacts.get(address);
        if (contact == null || keys.isAdmitted(id) && !keys.isAdmitted(contact.id))
        {
            contact = new Contact(address, id, clock.nowNs() + MIN_RETRY_NS);
            contacts.put(address, contact);
        }
        contact.id = id;
        return contact;
    }

    private void send(final int address, final long nodeId, final int kind, final byte[] message)
    {
        if (sender.isReady(clock.nowNs()))
        {
            KeyFlyweight.put(
                sender.packet(),
                PacketFlyweight.BODY_OFFSET,
                keys.localKeyId(),
                keys.keyId(nodeId),
                kind,
                message);
            sender.seal(PacketFlyweight.KEY_EXCHANGE, KeyFlyweight.LENGTH, clock.nowUs());
            sender.sendTo(address, clock.nowNs());
        }
    }

    /**
     * The progress of the key exchange with one remote address. If several nodes have used the address, this object
     * refers to the most recent sender.
     */
    private static final class Contact
    {
        private final int address;
        private long id;
        private boolean hasLocalKey;
        private long dueNs;
        private long intervalNs = MIN_RETRY_NS;

        private Contact(final int address, final long id, final long dueNs)
        {
            this.address = address;
            this.id = id;
            this.dueNs = dueNs;
        }
    }
}
