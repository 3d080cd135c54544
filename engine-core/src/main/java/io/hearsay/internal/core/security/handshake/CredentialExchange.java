package io.hearsay.internal.core.security.handshake;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.hash.SecretHash;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.wire.ControlFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Exchanges CRLs and the credentials of third nodes with peers. The exchange uses neither the message log nor the
 * tables, so a member that fills them cannot delay its own revocation.
 * <p>
 * CRLs spread by push-pull gossip. A node sends its CRL status to random peers. A peer that has a newer CRL responds
 * with its CRLs, and a peer that has an older one responds with its status.
 */
public final class CredentialExchange
{
    private static final long REQUEST_INTERVAL_NS = 250 * CycleClock.MS_NS;
    private static final long FAST_GOSSIP_NS = 100 * CycleClock.MS_NS;
    private static final long SLOW_GOSSIP_NS = 1_000 * CycleClock.MS_NS;
    private static final int FAST_ROUNDS = 10;
    private static final int FAST_FANOUT = 3;
    private static final int MAX_RECENT = 4_096;

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final Credentials credentials;
    private final RandomGenerator random;
    private final EngineCounters counters;
    private final ControlSender sender;
    private final ControlAssembler assembler;

    /** The times at which messages were last sent, by a hash of their destination and subject. */
    private final Long2LongHashMap recent = new Long2LongHashMap(0);

    /** The peers whose CRLs are being verified. */
    private final LongHashSet verifying = new LongHashSet();
    private long gossipNs;
    private int fastRounds = FAST_ROUNDS;
    private int livePeerCount;

    public CredentialExchange(
        final Env env, final PeerTable peers, final PacketSender packetSender, final Credentials credentials)
    {
        clock = env.clock();
        timer = env.timer(TimerId.CRL_GOSSIP).handler(this::onCycle);
        this.peers = peers;
        this.credentials = credentials;
        random = env.random();
        counters = env.counters();
        sender = new ControlSender(env, packetSender);
        assembler = new ControlAssembler(() -> onResult(false));
    }

    /** Requests a node's credential from a peer, unless it has just been requested there. */
    public void requestCredential(final Peer peer, final long nodeId)
    {
        if (isDue(peer.id(), nodeId, REQUEST_INTERVAL_NS))
        {
            sender.send(
                peer.address(), ControlFlyweight.CREDENTIAL_REQUEST,
                ByteBuffer.allocate(Long.BYTES).putLong(nodeId).array());
        }
    }

    /** Handles the well-formed body of a Credentials packet. The peer is null if its address is unverified. */
    public void onPacket(final Peer peer, final DirectBuffer buffer, final int body)
    {
        if (peer == null)
        {
            onResult(false);
            return;
        }

        final byte[] message = assembler.add(peer.id(), buffer, body);
        if (message != null)
        {
            onResult(onMessage(peer, ControlFlyweight.kind(buffer, body), message));
        }
    }

    /**
     * Responds to a starting node, which is not a peer yet. An empty response confirms that it is missing no CRL.
     *
     * @param isWaiting true if this node may be missing CRLs itself, and therefore cannot confirm that.
     */
    public void onQuery(
        final int address, final long nodeId, final DirectBuffer buffer, final int body, final boolean isWaiting)
    {
        final byte[] status = assembler.add(nodeId, buffer, body);
        if (status != null && isDue(nodeId, ControlFlyweight.CRL_QUERY, FAST_GOSSIP_NS / 2))
        {
            final boolean hasNewer = credentials.hasNewerCrl(credentials.crlStatus(), status);
            if (hasNewer || !isWaiting)
            {
                sender.send(address, nodeId, ControlFlyweight.CRLS, hasNewer ? credentials.crls() : new byte[0]);
            }
        }
    }

    /**
     * Handles a fragment of the response to this node's query. Once the CRLs are in force, the callback receives true
     * if the response was empty.
     */
    public void onCrls(final long nodeId, final DirectBuffer buffer, final int body, final Consumer<Boolean> callback)
    {
        final byte[] crls = assembler.add(nodeId, buffer, body);
        if (crls != null)
        {
            onResult(addCrls(nodeId, crls, () -> callback.accept(crls.length == 0)));
        }
    }

    private boolean addCrls(final long nodeId, final byte[] crls, final Runnable callback)
    {
        if (verifying.size() >= KeyExchange.MAX_PENDING || !verifying.add(nodeId))
        {
            return false;
        }

        credentials.addCrls(crls, isValid ->
        {
            verifying.remove(nodeId);
            onResult(isValid);
            callback.run();
        });
        return true;
    }

    /** Starts spreading a new CRL. The node on which it was installed notifies all of its peers. */
    public void onCrlChanged(final boolean isFromFile)
    {
        fastRounds = FAST_ROUNDS;
        gossipNs = clock.nowNs();
        timer.wake();
        recent.clear();
        for (int i = 0; isFromFile && i < peers.candidateCount(); i++)
        {
            sendStatus(peers.candidatePeer(i));
        }
    }

    private int onCycle()
    {
        if (!timer.await(nextGossipNs()))
        {
            return 0;
        }

        for (int i = fastRounds > 0 ? FAST_FANOUT : 1; i > 0 && peers.candidateCount() > 0; i--)
        {
            sendStatus(peers.candidatePeer(random.nextInt(peers.candidateCount())));
        }
        fastRounds = Math.max(0, fastRounds - 1);
        gossipNs = clock.nowNs() + (fastRounds > 0 ? FAST_GOSSIP_NS : SLOW_GOSSIP_NS);
        livePeerCount = peers.livePeerCount();
        timer.arm(nextGossipNs());

        return 1;
    }

    /** Gossip is periodic while this node has a CRL or has just joined, and is brought forward by a new peer. */
    private long nextGossipNs()
    {
        if (peers.livePeerCount() == 0 || fastRounds == 0 && credentials.crlStatus().length == 0)
        {
            return CycleClock.NEVER;
        }

        return peers.livePeerCount() > livePeerCount && fastRounds == 0 ?
            gossipNs - SLOW_GOSSIP_NS + FAST_GOSSIP_NS : gossipNs;
    }

    private boolean onMessage(final Peer peer, final int kind, final byte[] message)
    {
        final boolean hasCapacity = credentials.pendingCount() < KeyExchange.MAX_PENDING / 2;
        if (kind == ControlFlyweight.CRL_STATUS)
        {
            onStatus(peer, message);
        }
        else if (kind == ControlFlyweight.CRLS)
        {
            return addCrls(peer.id(), message, () -> {});
        }
        else if (kind == ControlFlyweight.CREDENTIAL && hasCapacity)
        {
            credentials.addCredential(message, this::onResult);
        }
        else if (kind == ControlFlyweight.CREDENTIAL_REQUEST && hasCapacity && message.length == Long.BYTES)
        {
            credentials.findCredential(
                ByteBuffer.wrap(message).getLong(), credential -> send(peer, ControlFlyweight.CREDENTIAL, credential));
        }
        else
        {
            return false;
        }

        return true;
    }

    private void onStatus(final Peer peer, final byte[] status)
    {
        if (credentials.hasNewerCrl(credentials.crlStatus(), status) &&
            isDue(peer.id(), ControlFlyweight.CRLS, FAST_GOSSIP_NS))
        {
            send(peer, ControlFlyweight.CRLS, credentials.crls());
        }
        if (credentials.hasNewerCrl(status, credentials.crlStatus()) &&
            isDue(peer.id(), ControlFlyweight.CRL_STATUS, FAST_GOSSIP_NS))
        {
            sendStatus(peer);
        }
    }

    private void sendStatus(final Peer peer)
    {
        send(peer, ControlFlyweight.CRL_STATUS, credentials.crlStatus());
    }

    private void send(final Peer peer, final int kind, final byte[] message)
    {
        if (peer != null && peers.isLive(peer) && message.length <= ControlFlyweight.MAX_CRLS_LENGTH)
        {
            sender.send(peer.address(), kind, message);
        }
    }

    private boolean isDue(final long peerId, final long subject, final long intervalNs)
    {
        final long key = SecretHash.mix(SecretHash.mix(peerId) + subject);
        if (clock.nowNs() - recent.get(key) < intervalNs)
        {
            return false;
        }

        if (recent.size() == MAX_RECENT)
        {
            recent.clear();
        }
        recent.put(key, clock.nowNs());
        return true;
    }

    private void onResult(final boolean isAccepted)
    {
        counters.add(CounterDescriptor.HANDSHAKES_REJECTED, isAccepted ? 0 : 1);
    }
}
