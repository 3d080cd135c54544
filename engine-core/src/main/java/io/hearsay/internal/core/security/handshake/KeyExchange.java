package io.hearsay.internal.core.security.handshake;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.ControlFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Establishes sessions with other nodes in a cluster with certificates. The initiator retransmits its request until it
 * has a response, and then probes the peer. That probe is the first packet of the session, and confirms it.
 */
public final class KeyExchange
{
    /** The limit of background operations. Addresses that are not in the peer table can use only half of it. */
    static final int MAX_PENDING = 128;

    private static final long RETRY_NS = 250 * CycleClock.MS_NS;
    private static final long SLOW_RETRY_NS = 1_000 * CycleClock.MS_NS;
    private static final long BUSY_RETRY_NS = 10 * CycleClock.MS_NS;
    private static final int QUICK_RETRIES = 3;
    private static final long MAX_REQUEST_AGE_NS = 10_000 * CycleClock.MS_NS;

    /** The interval at which all keys are replaced, which provides forward secrecy for older traffic. */
    private static final long REKEY_INTERVAL_NS = 3_600_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final Credentials credentials;
    private final EngineCounters counters;
    private final PacketTransport transport;
    private final ControlSender sender;
    private final HandshakeFailures failures;
    private final HandshakeResponder responder;
    private final CrlBarrier barrier;
    private final ControlAssembler knownFragments;
    private final ControlAssembler unknownFragments;
    private final Int2ObjectHashMap<Attempt> attemptByAddress = new Int2ObjectHashMap<>();
    private final Long2ObjectHashMap<Attempt> attemptByRequest = new Long2ObjectHashMap<>();

    private Probes probes;
    private String cloneAddress;
    private long rekeyNs = CycleClock.START_NS + REKEY_INTERVAL_NS;

    /** The probes that a key exchange depends on. */
    public interface Probes
    {
        void probe(int address, long nodeId);
    }

    /** The handshake with one address. The address is contacted again when {@code dueNs} has been reached. */
    private static final class Attempt
    {
        private int address;
        private Credentials.Initiation initiation;
        private long requestId;
        private long createdNs;
        private long sentNs;
        private long dueNs;
        private int retries = QUICK_RETRIES;
        private boolean isBusy;

        /** Is true if the attempt ends when it is next due, unless another connection is requested before. */
        private boolean isIdle;

        /** The ID of the node that has responded, or 0. */
        private long peerId;
    }

    public KeyExchange(
        final Env env,
        final LocalNode localNode,
        final PeerTable peers,
        final PacketSender packetSender,
        final Credentials credentials,
        final PacketTransport transport)
    {
        clock = env.clock();
        timer = env.timer(TimerId.HANDSHAKE).handler(this::onCycle);
        this.localNode = localNode;
        this.peers = peers;
        this.credentials = credentials;
        counters = env.counters();
        this.transport = transport;
        sender = new ControlSender(env, packetSender);
        failures = new HandshakeFailures(env, peers, transport);
        responder = new HandshakeResponder(env, peers, credentials, sender, failures, transport);
        barrier = new CrlBarrier(env, peers, credentials, sender);
        knownFragments = new ControlAssembler(failures::count);
        unknownFragments = new ControlAssembler(failures::count);
    }

    public void probes(final Probes newProbes)
    {
        probes = newProbes;
    }

    public CrlBarrier barrier()
    {
        return barrier;
    }

    /** Returns true if a node that has used its session is known to receive what is sent to an address. */
    public boolean hasVerified(final int address, final long nodeId)
    {
        return peers.isDiscovered(address) || responder.hasResponded(address, nodeId);
    }

    /**
     * Verifies the address of a new peer that has received this node's handshake response there, as in RFC 9000,
     * section 8.1. Two nodes that both relied on probes would have no credit left to acknowledge them.
     */
    public void onAdmitted(final Peer peer)
    {
        if (!peer.isVerified() && hasVerified(peer.address(), peer.id()))
        {
            peers.verify(peer);
        }
    }

    /** Starts or continues a handshake with an address in the peer table, at most four times per second. */
    public void connect(final int address)
    {
        final Attempt attempt = attemptByAddress.get(address);
        if (attempt == null && peers.contains(address) && !peers.isLocal(address))
        {
            restart(address);
        }
        else if (attempt != null && attempt.isIdle)
        {
            attempt.isIdle = false;
            schedule(attempt, attempt.sentNs + RETRY_NS);
        }
    }

    /** Starts a new handshake with every peer. Existing sessions remain in use until they have been replaced. */
    public void reconnectAll()
    {
        List.copyOf(attemptByAddress.values()).forEach(this::discard);
        for (int i = 0; i < peers.candidateCount(); i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer != null)
            {
                restart(peer.address());
            }
        }
    }

    /** Requests a new node ID. After switching to it, the caller must call {@link #reconnectAll()}. */
    public void renewId(final LongConsumer callback)
    {
        credentials.renewId(callback);
    }

    /** Returns the address of a node that has proved to have this node's keys, as a cloned VM would, or null. */
    public String pollCloneAddress()
    {
        final String address = cloneAddress;
        cloneAddress = null;
        return address;
    }

    /** Handles the well-formed body of a KeyExchange packet, whose sender has not been authenticated. */
    public void onPacket(final int address, final DirectBuffer buffer, final int body)
    {
        final long id = ControlFlyweight.id(buffer, body);
        final Attempt reflected = attemptByRequest.get(id);
        if (reflected != null)
        {
            // Never responding to an open request also ensures that only a clone can respond under this node's ID.
            counters.increment(CounterDescriptor.REJECTED_MISDIRECTED);
            peers.onReflected(reflected.address, clock.nowNs());
            reflected.retries = 0;
            return;
        }

        final byte[] message = peers.contains(address) ?
            knownFragments.add(address, buffer, body) : unknownFragments.add(0, buffer, body);
        if (message != null && ControlFlyweight.kind(buffer, body) == ControlFlyweight.HANDSHAKE_REQUEST)
        {
            responder.onRequest(address, id, message);
        }
        else if (message != null)
        {
            onResponse(message);
        }
    }

    private int onCycle()
    {
        if (clock.nowNs() >= rekeyNs)
        {
            rekeyNs = clock.nowNs() + REKEY_INTERVAL_NS;
            reconnectAll();
        }
        timer.arm(rekeyNs);

        int work = 0;
        for (final Attempt attempt : List.copyOf(attemptByAddress.values()))
        {
            if (timer.await(attempt.dueNs))
            {
                onDue(attempt);
                work++;
            }
        }
        return work;
    }

    private void restart(final int address)
    {
        final Attempt attempt = new Attempt();
        attempt.address = address;
        attemptByAddress.put(address, attempt);
        schedule(attempt, clock.nowNs());
    }

    private void schedule(final Attempt attempt, final long timeNs)
    {
        attempt.dueNs = timeNs;
        timer.arm(timeNs);
    }

    private void onDue(final Attempt attempt)
    {
        if (attempt.isIdle || !peers.contains(attempt.address))
        {
            discard(attempt);
        }
        else if (attempt.peerId != 0)
        {
            final Peer peer = peers.find(attempt.peerId);
            final boolean hasResponded = peer != null && peers.isLive(peer) && peer.lastSeenNs() >= attempt.createdNs;
            if (attempt.retries-- == 0 || hasResponded)
            {
                discard(attempt);
            }
            else
            {
                probe(attempt);
            }
        }
        else if (attempt.isBusy)
        {
            schedule(attempt, clock.nowNs() + RETRY_NS);
        }
        else if (attempt.initiation != null && clock.nowNs() - attempt.createdNs < MAX_REQUEST_AGE_NS)
        {
            transmit(attempt);
        }
        else if (credentials.pendingCount() >= MAX_PENDING * 3 / 4)
        {
            schedule(attempt, clock.nowNs() + BUSY_RETRY_NS);
        }
        else
        {
            closeRequest(attempt);
            attempt.isBusy = true;
            schedule(attempt, CycleClock.NEVER);
            credentials.initiate(initiation -> onInitiated(attempt, initiation));
        }
    }

    private void onInitiated(final Attempt attempt, final Credentials.Initiation initiation)
    {
        attempt.isBusy = false;
        attempt.initiation = initiation;
        if (attemptByAddress.get(attempt.address) != attempt || !peers.contains(attempt.address))
        {
            discard(attempt);
            return;
        }

        attempt.requestId = ControlSender.idOf(initiation.request());
        attempt.createdNs = clock.nowNs();
        attemptByRequest.put(attempt.requestId, attempt);
        transmit(attempt);
    }

    /** After the quick retries, only a live peer is contacted again. For other addresses, probing sets the pace. */
    private void transmit(final Attempt attempt)
    {
        sender.send(attempt.address, ControlFlyweight.HANDSHAKE_REQUEST, attempt.initiation.request());
        attempt.sentNs = clock.nowNs();
        final Peer peer = peers.at(attempt.address);
        attempt.isIdle = attempt.retries == 0 && (peer == null || !peers.isLive(peer));
        final long retryNs = attempt.retries > 0 ? RETRY_NS : SLOW_RETRY_NS;
        schedule(attempt, clock.nowNs() + (attempt.isIdle ? MAX_REQUEST_AGE_NS : retryNs));
        attempt.retries = Math.max(0, attempt.retries - 1);
    }

    /** A response is matched by its request's ID, because a multi-homed node may respond from another address. */
    private void onResponse(final byte[] message)
    {
        final Attempt attempt =
            message.length < Long.BYTES ? null : attemptByRequest.get(ByteBuffer.wrap(message).getLong());
        if (attempt == null || attempt.isBusy)
        {
            failures.count();
            return;
        }

        attempt.isBusy = true;
        attempt.initiation.finish(
            Arrays.copyOfRange(message, Long.BYTES, message.length), outcome -> onOutcome(attempt, outcome));
    }

    private void onOutcome(final Attempt attempt, final Credentials.Outcome outcome)
    {
        attempt.isBusy = false;
        if (attemptByAddress.get(attempt.address) != attempt || !peers.contains(attempt.address))
        {
            discard(attempt);
        }
        else if (outcome.peerId() == 0)
        {
            failures.onRejected(attempt.address, outcome.rejection());
        }
        else if (outcome.peerId() == localNode.id())
        {
            counters.increment(CounterDescriptor.REJECTED_MISDIRECTED);
            cloneAddress = transport.describe(attempt.address);
            discard(attempt);
        }
        else
        {
            closeRequest(attempt);
            attempt.peerId = outcome.peerId();
            attempt.createdNs = clock.nowNs();
            attempt.retries = QUICK_RETRIES;
            attempt.isIdle = false;
            probe(attempt);
        }
    }

    private void probe(final Attempt attempt)
    {
        if (!barrier.holdResponder(attempt.address, attempt.peerId))
        {
            probes.probe(attempt.address, attempt.peerId);
        }
        schedule(attempt, clock.nowNs() + RETRY_NS);
    }

    private void discard(final Attempt attempt)
    {
        closeRequest(attempt);
        attemptByAddress.remove(attempt.address, attempt);
    }

    private void closeRequest(final Attempt attempt)
    {
        if (attempt.initiation != null)
        {
            attemptByRequest.remove(attempt.requestId);
            attempt.initiation.close();
            attempt.initiation = null;
        }
    }
}
