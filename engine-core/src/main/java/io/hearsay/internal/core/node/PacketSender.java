package io.hearsay.internal.core.node;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Seals packets and sends each to one or more addresses. There is one packet buffer. If the socket's send buffer is
 * full, the packet waits for the next cycles, and no other is assembled until it is sent (counter
 * <code>send-back-pressured</code>) or given up (<code>send-abandoned</code>). It is given up at once for an address
 * that this node does not keep.
 */
public final class PacketSender
{
    private static final int MAX_WAITING = 128;
    private static final long MAX_WAIT_NS = 100_000_000;
    private static final long LAST_PACKET_NUMBER = -1L;
    private static final int MAX_LENGTH =
        PacketFlyweight.MAX_PACKET_LENGTH + PacketFlyweight.MAX_OVERHEAD_LENGTH + OriginAuthenticator.MAX_LENGTH + 1;

    private final UnsafeBuffer packet = new UnsafeBuffer(
        BufferUtil.allocateDirectAligned(MAX_LENGTH, 64));
    private final UnsafeBuffer hash = new UnsafeBuffer(new byte[OriginAuthenticator.HASH_LENGTH]);
    private final int[] waiting = new int[MAX_WAITING];
    private long nodeId;
    private final PacketTransport transport;
    private final PacketProtection protection;
    /** Null without proofs of origin. */
    private final OriginAuthenticator proof;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final int interfaceLength;
    private final int maxDatagramLength;
    private int sharedLength;
    private int shortestLength;
    private int waitingCount;
    private long waitingSinceNs;
    private int packetLength;
    private boolean hasCodes;
    /** Node that the packet is for, or 0 if that is the one at the address. */
    private long receiver;
    private long nextPacketNumber;
    private long firstFarewell = LAST_PACKET_NUMBER;
    private boolean isHalted;
    private boolean isNew = true;

    public PacketSender(
        final long nodeId,
        final PacketTransport transport,
        final PacketProtection protection,
        final OriginAuthenticator proof,
        final PeerTable peers,
        final EngineCounters counters,
        final int maxDatagramLength)
    {
        this.nodeId = nodeId;
        this.transport = transport;
        this.protection = protection;
        this.proof = proof;
        this.peers = peers;
        this.counters = counters;
        this.interfaceLength = transport.maxDatagramLength();
        this.maxDatagramLength = maxDatagramLength;
        pathLengths(interfaceLength, interfaceLength);
    }

    /**
     * Set what the paths carry.
     *
     * @param shared   longest datagram that reaches all peers, except those behind very thin paths.
     * @param shortest longest datagram that reaches every peer.
     */
    public void pathLengths(final int shared, final int shortest)
    {
        sharedLength = shared;
        shortestLength = shortest;
    }

    /** Buffer for the next body, which begins at {@link PacketFlyweight#BODY_OFFSET}. */
    public UnsafeBuffer packet()
    {
        return packet;
    }

    /** Longest body of a datagram with several messages, whichever peers it goes to. */
    public int batchCapacity()
    {
        return capacity(sharedLength);
    }

    /** Longest body of a sync or a request, which has to reach every peer. */
    public int syncCapacity()
    {
        return capacity(shortestLength);
    }

    /** Longest body of a datagram with several messages that reaches a peer in one piece. */
    public int capacity(final Peer peer)
    {
        return capacity(pathLength(peer));
    }

    private int capacity(final int pathLength)
    {
        return bodyLength(Math.min(pathLength, maxDatagramLength)) - codesLength(transport.hasMulticast() ? 0 : 1);
    }

    /** Longest body that fits into a datagram of this length. */
    public int bodyLength(final int datagramLength)
    {
        return datagramLength - PacketFlyweight.BODY_OFFSET - protection.overheadLength();
    }

    /** Padding with which a probe has this length. */
    public int probePadding(final int datagramLength, final long id)
    {
        return bodyLength(datagramLength) - codesLength(id);
    }

    /** Length of what shows a node, or all of them if the id is 0, that a packet comes from this one. */
    private int codesLength(final long id)
    {
        return proof == null ? 0 : (id == 0 ? proof.length() : Long.BYTES) + Byte.BYTES;
    }

    public int maxDatagramLength()
    {
        return maxDatagramLength;
    }

    /** Longest datagram that leaves the interface in one piece. */
    public int interfaceLength()
    {
        return interfaceLength;
    }

    /** Longest datagram that reaches all peers in one piece, except those behind very thin paths. */
    public int sharedLength()
    {
        return sharedLength;
    }

    /** Longest datagram that reaches every peer in one piece. */
    public int shortestLength()
    {
        return shortestLength;
    }

    /** Longest datagram that reaches a peer in one piece, as far as is known. */
    public int pathLength(final Peer peer)
    {
        return peer == null || peer.path() == null ? interfaceLength : peer.path().length();
    }

    /** Whether this node already used a packet number. */
    public boolean isUsed(final long packetNumber)
    {
        return Long.compareUnsigned(packetNumber, nextPacketNumber) < 0;
    }

    /** Whether no packet number is left for this id. The next one would be 0 again, and repeat a nonce. */
    public boolean isExhausted()
    {
        return nextPacketNumber == LAST_PACKET_NUMBER;
    }

    /** Skip to a distant packet number, for tests. */
    public void nextPacketNumber(final long packetNumber)
    {
        nextPacketNumber = packetNumber;
    }

    /** From now on, every packet says that this node leaves. */
    public void leave()
    {
        firstFarewell = nextPacketNumber;
    }

    /** Whether {@link #leave()} was called. */
    public boolean isLeaving()
    {
        return isFarewell(nextPacketNumber);
    }

    /** From now on, no packet says that this node is new. */
    public void settle()
    {
        isNew = false;
    }

    /** Whether the packet with this number says that this node leaves. */
    public boolean isFarewell(final long packetNumber)
    {
        return Long.compareUnsigned(packetNumber, firstFarewell) >= 0;
    }

    /** Send nothing more under this id, not even a packet that waits. */
    public void halt()
    {
        isHalted = true;
        waitingCount = 0;
    }

    /** Send again, under another id. Packet numbers continue, so no late acknowledgement counts for another packet. */
    public void renewId(final long id)
    {
        nodeId = id;
        nextPacketNumber += isExhausted() ? 1 : 0;
        isHalted = false;
    }

    /** Try to send the packet that waits. Returns whether a new one may be assembled. */
    public boolean isReady(final long nowNs)
    {
        if (isHalted || isExhausted())
        {
            return false;
        }
        if (waitingCount == 0)
        {
            return true;
        }

        final int count = waitingCount;
        waitingCount = 0;
        for (int i = 0; i < count; i++)
        {
            if (isKept(waiting[i]))
            {
                send(waiting[i], nowNs);
            }
            else
            {
                counters.increment(CounterDescriptor.SEND_ABANDONED); // forgotten meanwhile: the handle is invalid
            }
        }
        if (waitingCount > 0 && nowNs - waitingSinceNs > MAX_WAIT_NS)
        {
            counters.add(CounterDescriptor.SEND_ABANDONED, waitingCount);
            waitingCount = 0;
        }

        return waitingCount == 0;
    }

    /** Seal the body that was written, and return the packet number. {@link #isReady} must have returned true. */
    public long seal(final byte type, final int bodyLength, final long nowUs)
    {
        final boolean isNamed = type == PacketFlyweight.PUSH_ACK || type == PacketFlyweight.PULL_REQUEST;
        return seal(type, isNamed ? packet.getLong(PacketFlyweight.BODY_OFFSET, BIG_ENDIAN) : 0, bodyLength, 0, nowUs);
    }

    /** Seal a probe for a node, or for whoever is at the address if the id is 0. Returns the packet number. */
    public long sealProbe(final long id, final int paddingLength, final long nowUs)
    {
        return seal(PacketFlyweight.PUSH_MESSAGE, id, 0, paddingLength, nowUs);
    }

    private long seal(
        final byte type, final long id, final int bodyLength, final int paddingLength, final long nowUs)
    {
        final long packetNumber = nextPacketNumber++;
        PacketFlyweight.putHeader(packet, 0, type, nodeId, packetNumber, nowUs);
        hasCodes = proof != null && type != PacketFlyweight.KEY_EXCHANGE;
        PacketFlyweight.flags(packet, 0, (byte)(
            (isFarewell(packetNumber) ? PacketFlyweight.LEAVING : 0) |
                (isNew ? PacketFlyweight.NEW : 0) |
                (hasCodes ? PacketFlyweight.HAS_MACS : 0)));
        if (paddingLength > 0)
        {
            PacketFlyweight.padding(packet, 0, paddingLength);
            packet.setMemory(PacketFlyweight.BODY_OFFSET + bodyLength, paddingLength, (byte)0);
        }
        receiver = id;
        if (hasCodes)
        {
            proof.hash(packet, 0, PacketFlyweight.BODY_OFFSET + bodyLength, hash);
        }
        packetLength = protection.seal(packet, 0, bodyLength + paddingLength);
        return packetNumber;
    }

    /**
     * Send the sealed packet to an address, now or in one of the next cycles. Returns false if it is withheld, because
     * the address is not verified and has received its share, or since the group does not carry such a length.
     */
    public boolean sendTo(final int address, final long nowNs)
    {
        final int length = packetLength + (hasCodes ? codesLength(receiverAt(address)) : 0);
        if (address == PacketTransport.MULTICAST)
        {
            if (hasCodes && length > sharedLength)
            {
                return false;
            }
        }
        else if (!peers.takeCredit(address, length))
        {
            counters.increment(CounterDescriptor.SEND_WITHHELD);
            return false;
        }

        waitingSinceNs = nowNs;
        send(address, nowNs);
        return true;
    }

    /** Node that the packet is for if it goes to this address, or 0 if that is not known. */
    private long receiverAt(final int address)
    {
        final Peer peer = receiver != 0 || address == PacketTransport.MULTICAST ? null : peers.at(address);
        return peer == null ? receiver : peer.id();
    }

    private boolean isKept(final int address)
    {
        return address == PacketTransport.MULTICAST || peers.isKept(address);
    }

    private void send(final int address, final long nowNs)
    {
        final Peer peer = address == PacketTransport.MULTICAST ? null : peers.at(address);
        final int length = hasCodes ? putCodes(receiverAt(address)) : packetLength;
        final int result = transport.send(address, packet, 0, length);
        if (result == PacketTransport.BACK_PRESSURED)
        {
            counters.increment(CounterDescriptor.SEND_BACK_PRESSURED);
            if (waitingCount < MAX_WAITING && isKept(address)) // no other handle is valid in the next cycle
            {
                waiting[waitingCount++] = address;
            }
            else
            {
                counters.increment(CounterDescriptor.SEND_ABANDONED);
            }
        }
        else if (result < 0)
        {
            counters.increment(CounterDescriptor.SEND_FAILED);
        }
        else
        {
            counters.increment(CounterDescriptor.PACKETS_SENT);
            counters.add(CounterDescriptor.BYTES_SENT, length);
            if (peer != null)
            {
                peer.onSent(length);
            }
        }
    }

    /** Shows a node, or all of them if the id is 0, that the packet comes from this one. Returns the new length. */
    private int putCodes(final long id)
    {
        final int count = id == 0 ? proof.length() / Long.BYTES : 1;
        int at = packetLength;
        for (int i = 0; i < count; i++, at += Long.BYTES)
        {
            packet.putLong(at, proof.mac(id == 0 ? i : id, hash), BIG_ENDIAN);
        }
        packet.putByte(at++, (byte)count);
        PacketFlyweight.size(packet, 0, at - PacketFlyweight.LABEL_LENGTH);
        return at;
    }
}
