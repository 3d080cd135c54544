package io.hearsay.internal.core.receive;

import java.util.function.ObjLongConsumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.signing.BurstVerifier;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.ExpandableRingBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Authenticates the batches of a packet before they are relayed or stored. The packet's encryption authenticates
 * the batches that its sender has published. Any other batch needs its publisher's signature.
 * <p>
 * Signatures are verified in the background. Meanwhile, packets wait in a bounded queue that preserves their order.
 */
public final class OriginGate
{
    private static final int QUEUE_CAPACITY = 4 * 1024 * 1024;

    private final CycleClock clock;
    private final Timer timer;
    private final LocalNode localNode;
    private final OriginTable origins;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final BurstVerifier verifier;
    private final RelayingAcceptor acceptor;
    private final ObjLongConsumer<Peer> credentialRequester;
    private final ExpandableRingBuffer queue = new ExpandableRingBuffer(0, QUEUE_CAPACITY, true);
    private final ExpandableRingBuffer.MessageConsumer onQueued = this::onQueued;
    private final Packet queued = new Packet();

    /** Identifies the verification that the first packet in the queue is waiting for. */
    private int token;

    /**
     * Creates a gate.
     *
     * @param credentialRequester requests the credential of a node ID from a peer.
     */
    public OriginGate(
        final Env env,
        final LocalNode localNode,
        final OriginTable origins,
        final PeerTable peers,
        final OriginAuthenticator authenticator,
        final RelayingAcceptor acceptor,
        final ObjLongConsumer<Peer> credentialRequester)
    {
        clock = env.clock();
        timer = env.timer(TimerId.SIGNATURE_VERIFICATION).handler(this::onCycle).poller(this::pollVerifier);
        this.localNode = localNode;
        this.origins = origins;
        this.peers = peers;
        counters = env.counters();
        this.acceptor = acceptor;
        this.credentialRequester = credentialRequester;
        verifier = new BurstVerifier(authenticator);
    }

    void accept(final Packet packet)
    {
        final boolean isFirst = queue.isEmpty();
        if (authenticate(packet) && (isFirst || !needsOrder(packet)))
        {
            acceptor.accept(packet);
        }
        else if (!queue.append(
            packet.buffer, packet.body - PacketFlyweight.BODY_OFFSET, PacketFlyweight.BODY_OFFSET + packet.bodyLength))
        {
            drop(packet);
        }
        else if (isFirst)
        {
            token = verifier.awaitedToken();
        }
    }

    /** Passes on the queued packets whose signatures have been verified. */
    private int onCycle()
    {
        return queue.isEmpty() || verifier.isBusy(token) || queue.consume(onQueued, 256) == 0 ? 0 : 1;
    }

    private void pollVerifier()
    {
        if (!queue.isEmpty())
        {
            timer.arm(verifier.isBusy(token) ? clock.retryNs() : clock.nowNs());
        }
    }

    /** Returns true if overtaking the queue could make the queued messages of a stream appear to be lost. */
    private static boolean needsOrder(final Packet packet)
    {
        return packet.isRouted() || packet.publisher() != packet.sender;
    }

    private boolean onQueued(final MutableDirectBuffer buffer, final int offset, final int length, final int headOffset)
    {
        final Peer peer = peers.find(PacketFlyweight.sender(buffer, offset));
        queued.wrap(
            peer == null ? PacketTransport.NULL_ADDRESS : peer.address(), buffer, offset,
            length - PacketFlyweight.BODY_OFFSET + PacketFlyweight.padding(buffer, offset));
        queued.peer = peer;
        queued.check();
        if (peer == null)
        {
            drop(queued);
        }
        else if (authenticate(queued))
        {
            acceptor.accept(queued);
        }
        else
        {
            token = verifier.awaitedToken();
            return false;
        }

        return true;
    }

    private void drop(final Packet packet)
    {
        counters.add(CounterDescriptor.PAYLOAD_COPIES, packet.messageCount);
        counters.add(CounterDescriptor.MESSAGES_REJECTED, packet.messageCount);
    }

    /** Marks the batches that are authentic or must be rejected, and returns false if a result is still pending. */
    private boolean authenticate(final Packet packet)
    {
        boolean isComplete = true;
        for (int i = 0, batch = packet.firstBatch(); i < packet.batchCount; batch = packet.batchEnd(i++))
        {
            if (BatchFlyweight.origin(packet.buffer, batch) == packet.sender ||
                BatchFlyweight.isPointToPoint(packet.buffer, batch))
            {
                packet.onAuthenticated(i);
            }
            else if (isWanted(packet, batch))
            {
                isComplete &= verify(packet, i, batch);
            }
        }
        return isComplete;
    }

    /** Applies the verdict on a batch's signature, and returns false if it is still pending. */
    private boolean verify(final Packet packet, final int index, final int batch)
    {
        final BurstVerifier.Verdict verdict = verifier.check(packet.buffer, batch, packet.batchEnd(index));
        if (verdict == BurstVerifier.Verdict.VALID)
        {
            packet.onAuthenticated(index);
        }
        else if (verdict == BurstVerifier.Verdict.INVALID)
        {
            packet.reject(index, CounterDescriptor.REJECTED_SIGNATURE);
        }
        else if (verdict == BurstVerifier.Verdict.UNKNOWN_ORIGIN)
        {
            packet.reject(index, CounterDescriptor.MESSAGES_REJECTED);
            if (packet.peer != null)
            {
                credentialRequester.accept(packet.peer, BatchFlyweight.origin(packet.buffer, batch));
            }
        }
        return verdict != BurstVerifier.Verdict.PENDING;
    }

    /**
     * Returns true if a batch may be stored or relayed, and so is worth the cost of verification. Messages that are
     * held back count as wanted, because an earlier batch of the same packet can displace them.
     */
    private boolean isWanted(final Packet packet, final int batch)
    {
        final long id = BatchFlyweight.origin(packet.buffer, batch);
        if (id == localNode.id())
        {
            return false;
        }

        final Origin origin = origins.find(id);
        final long first = BatchFlyweight.firstSequence(packet.buffer, batch);
        return origin == null || !origin.window.isStarted() || acceptor.relays(packet) ||
            first + BatchFlyweight.count(packet.buffer, batch) - 1 > origin.window.contiguous();
    }
}
