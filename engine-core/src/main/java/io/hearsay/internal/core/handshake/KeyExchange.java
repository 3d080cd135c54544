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
 * Hands this node's key to the others, where nodes have identities. Each datagram names the newest key of its sender
 * and the newest key that the sender has of its receiver, so each side sees which key is missing. A node asks or offers
 * again until both have each other's keys and hear each other. All else is an answer, and may get lost.
 */
public final class KeyExchange
{
    private static final long FIRST_REPEAT_NS = 250_000_000L;
    private static final long LAST_REPEAT_NS = 1_000_000_000L;

    /** Time between two offers to the address of a node that is not admitted. */
    private static final long REFUSAL_NS = 60_000_000_000L;

    /** What was recorded longer ago cannot be opened with anything that a node still has. */
    private static final long KEY_LIFE_NS = 3_600_000_000_000L;

    /** Time after which a new key is used even if a peer does not have it. */
    private static final long HAND_OVER_NS = 500_000_000L;

    /** Handshakes under way. Half of them are reserved for addresses that discovery names or a peer has. */
    private static final int MAX_STEPS = 128;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final PacketSender sender;
    private final SenderKeys keys;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final PacketTransport transport;
    /** By address: nodes that may lack this node's key, and those that are not admitted. */
    private final Int2ObjectHashMap<Contact> contacts = new Int2ObjectHashMap<>();
    private final IntArrayQueue met = new IntArrayQueue(PacketTransport.NULL_ADDRESS);
    private final SenderKeys.StepHandler stepHandler = this::onStep;
    private final Predicate<Contact> isDone = this::isDone;
    /** Members that were refused and reported. */
    private final BitSet reported = new BitSet();
    private String twin;
    private int stepCount;
    private long checkNs;
    private long settledNs;
    private long drawnNs;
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
        drawnNs = CycleClock.START_NS;
    }

    /** Asks whoever is at an address to take this node's key, in place of a probe that could not be read there. */
    public void offer(final int address)
    {
        final Contact contact = contacts.get(address);
        final long id = contact == null ? idAt(address) : contact.id;
        if (keys.isAdmitted(id))
        {
            send(address, id, KeyFlyweight.OFFER, null);
        }
    }

    /** Returns true if an address never responds, while a node with both keys recently responded from another one. */
    public boolean mayRespondFromElsewhere(final int address)
    {
        return clock.nowNs() - settledNs < REFUSAL_NS && peers.at(address) == null &&
            !peers.isCandidate(address) && !contacts.containsKey(address);
    }

    /** Address of the next node that has this node's key and gave its own, or {@link PacketTransport#NULL_ADDRESS}. */
    public int pollMet()
    {
        return met.pollInt();
    }

    /** Address of a cloned machine, which proved to be this very node, or null. */
    public String pollTwin()
    {
        final String address = twin;
        twin = null;
        return address;
    }

    /**
     * A valid KeyExchange arrived. That its sender has the cluster's key is all that it proves.
     *
     * @param keyId of the cluster's key that it was sealed under.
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
        final boolean hasOurs = KeyFlyweight.knownKey(buffer, body) == keys.localKeyId();
        final boolean isLacking = keys.keyId(senderId) != KeyFlyweight.newestKey(buffer, body);
        settledNs = hasOurs && !isLacking ? clock.nowNs() : settledNs;
        if (peers.isKept(address))
        {
            contact(address, senderId).hasOurs = hasOurs;
        }

        if (KeyFlyweight.isHandshake(kind))
        {
            begin(address, () ->
                keys.respond(kind, senderId, address, keyId, buffer, body + KeyFlyweight.MESSAGE_OFFSET));
        }
        else if (isLacking && isAsking(senderId, hasOurs))
        {
            begin(address, () -> keys.initiate(senderId, address));
        }
        else if (kind == KeyFlyweight.OFFER)
        {
            send(address, senderId, KeyFlyweight.HAVE, null);
        }
        probeIfSettled(address, senderId);
    }

    /** One handshake gives both nodes their keys. If each lacks the other's, the one with the lower id asks. */
    private boolean isAsking(final long id, final boolean hasOurs)
    {
        return hasOurs || Long.compareUnsigned(localNode.id(), id) <= 0;
    }

    private void begin(final int address, final BooleanSupplier step)
    {
        if (stepCount >= (peers.isKept(address) ? MAX_STEPS : MAX_STEPS / 2))
        {
            counters.increment(CounterDescriptor.HANDSHAKES_REJECTED);
        }
        else if (step.getAsBoolean())
        {
            peers.hold(address);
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
            twin = transport.describe(address);
        }
        else
        {
            send(address, nodeId, kind, message);
            probeIfSettled(address, nodeId);
        }
        peers.letGo(address);
    }

    /** A peer is no longer admitted. Returns true. */
    public boolean onRemoved(final long id)
    {
        reported.set(SenderKeys.memberOf(id)); // no surprise
        contact(peers.find(id).address(), id);
        return true;
    }

    private void onNotAdmitted(final int address, final long senderId)
    {
        counters.increment(CounterDescriptor.REJECTED_NOT_ADMITTED);
        final int number = SenderKeys.memberOf(senderId);
        if (peers.isKept(address))
        {
            contact(address, senderId);
        }
        if (peers.isDiscovered(address) && !reported.get(number))
        {
            reported.set(number);
            errorHandler.onError(new IllegalStateException("not heard: " + transport.describe(address) +
                " belongs to member " + number + ", which the trust list does not admit: if it should, add it " +
                "with 'hearsay trust add'"));
        }
    }

    /** A datagram under a key that this node lacks came from an address: who is there, and has which key? */
    public void onUnknownKey(final int address)
    {
        if (peers.isKept(address) && !contacts.containsKey(address))
        {
            contact(address, idAt(address)).dueNs = clock.nowNs();
        }
    }

    /** Draws a new key, and hands it to all peers. */
    public void draw()
    {
        keys.generateKey(localNode.id());
        drawnNs = clock.nowNs();
        isHandingOver = true;
        contacts.values().forEach(contact -> contact.hasOurs = false);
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
        contacts.values().removeIf(isDone);
        if (clock.nowNs() - drawnNs >= KEY_LIFE_NS)
        {
            draw();
        }
        if (isHandingOver && (clock.nowNs() - drawnNs >= HAND_OVER_NS || isHandedOver()))
        {
            isHandingOver = false;
            keys.activateKey();
        }
        return work;
    }

    private boolean isHandedOver()
    {
        for (final Contact contact : contacts.values())
        {
            if (!contact.hasOurs && isLive(contact))
            {
                return false;
            }
        }

        return true;
    }

    /** Repeats what is due for a contact, and returns whether nothing else is. */
    private boolean isDone(final Contact contact)
    {
        if (clock.nowNs() - contact.dueNs < 0)
        {
            return false;
        }
        if (!peers.isKept(contact.address))
        {
            return true;
        }
        if (!keys.isAdmitted(contact.id))
        {
            return isForgiven(contact);
        }

        final boolean isLive = isLive(contact);
        if (isSettled(contact))
        {
            if (isLive)
            {
                return true;
            }
            met.addInt(contact.address);
        }
        else if (contact.id != localNode.id() && !hasKeyOf(contact) && isAsking(contact.id, contact.hasOurs))
        {
            begin(contact.address, () -> keys.initiate(contact.id, contact.address));
        }
        else
        {
            offer(contact.address);
        }
        contact.dueNs = clock.nowNs() + contact.intervalNs;
        contact.intervalNs = Math.min(2 * contact.intervalNs, LAST_REPEAT_NS);
        return contact.intervalNs == LAST_REPEAT_NS && !isLive; // the schedule of probes goes on
    }

    /** Whoever has the cluster's key can forge an address: if a member is there, it answers. */
    private boolean isForgiven(final Contact contact)
    {
        final boolean result = contact.intervalNs == REFUSAL_NS;
        if (result)
        {
            send(contact.address, localNode.id(), KeyFlyweight.OFFER, null);
        }
        contact.intervalNs = REFUSAL_NS;
        contact.dueNs = clock.nowNs() + REFUSAL_NS;
        return result;
    }

    /** If two nodes have each other's keys but do not hear each other yet, a probe changes that. */
    private void probeIfSettled(final int address, final long id)
    {
        final Contact contact = contacts.get(address);
        if (contact != null && contact.id == id && isSettled(contact) && !isLive(contact))
        {
            met.addInt(address);
        }
    }

    private boolean isSettled(final Contact contact)
    {
        return contact.hasOurs && hasKeyOf(contact);
    }

    /** Any key will do: the other node hands out its newer ones itself. */
    private boolean hasKeyOf(final Contact contact)
    {
        return keys.keyId(contact.id) != SenderKeys.NO_KEY;
    }

    private boolean isLive(final Contact contact)
    {
        final Peer peer = peers.find(contact.id);
        return peer != null && peer.address() == contact.address && peers.isLive(peer);
    }

    /** The node that was last heard at an address, or this one's id if there was none. */
    private long idAt(final int address)
    {
        final Peer peer = peers.at(address);
        return peer == null ? localNode.id() : peer.id();
    }

    /** A node speaks from an address that this node keeps. */
    private Contact contact(final int address, final long id)
    {
        Contact contact = contacts.get(address);
        if (contact == null || keys.isAdmitted(id) && !keys.isAdmitted(contact.id))
        {
            contact = new Contact(address, id, clock.nowNs() + FIRST_REPEAT_NS);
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

    /** The node that last spoke at an address. */
    private static final class Contact
    {
        private final int address;
        private long id;
        private boolean hasOurs;
        private long dueNs;
        private long intervalNs = FIRST_REPEAT_NS;

        private Contact(final int address, final long id, final long dueNs)
        {
            this.address = address;
            this.id = id;
            this.dueNs = dueNs;
        }
    }
}
