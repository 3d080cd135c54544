package io.hearsay.internal.crypto.identity;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.ids.SecretHash;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.crypto.protection.NodeKeys;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Exchanges sender keys (the per-node keys that encrypt datagrams) with the members of the trust list, using one
 * {@link IkHandshake} per peer. The handshake authenticates both node IDs, so a member cannot use another member's ID.
 * A retransmitted request receives the cached response. A {@link Worker} performs the cryptographic steps.
 */
public final class Handshakes implements SenderKeys
{
    /**
     * A background executor that performs handshake computations and saves the list of trusted members. It is closed
     * when the keyring is closed.
     */
    public interface Worker extends Executor, AutoCloseable
    {
        /** Called on the agent thread after this node has switched to a newer list of trusted members. */
        void onAdopted(TrustList list);

        @Override
        void close();
    }

    /**
     * The maximum number of handshake sessions. If a new session would exceed this limit, all sessions are discarded,
     * and unfinished handshakes must start again.
     */
    private static final int MAX_SESSIONS = 1_024;

    private static final int FINAL_MESSAGE_LENGTH = NodeKeys.LENGTH + SymmetricState.TAG_LENGTH;
    private static final byte[] EMPTY_PAYLOAD = {};
    private static final Reply NO_REPLY = new Reply(0, null, null);

    private final NodeKeys nodeKeys;
    private final Identity identity;
    private final RandomGenerator random;
    private final Worker worker;
    private final TrustListUpdates trustLists;
    private final int number;
    private final Long2ObjectHashMap<Session> sessions = new Long2ObjectHashMap<>();
    private final Queue<Step> finished = new ConcurrentLinkedQueue<>();
    private long localId;
    /**
     * The handshake session that detects a clone (another process with this node's ID). The session remembers the last
     * request that this node sent, so that an echo of the request is not mistaken for a clone. It must therefore be
     * kept until this node's ID changes.
     */
    private Session cloneSession = new Session(new Side(), new Side());

    /**
     * Creates the handshake state of one node.
     *
     * @param random a source of key material, which the worker thread also uses.
     * @throws IllegalArgumentException if the identity is not an active member of the trust list.
     */
    public Handshakes(
        final NodeKeys nodeKeys,
        final Identity identity,
        final TrustList list,
        final RandomGenerator random,
        final Worker worker)
    {
        this.nodeKeys = nodeKeys;
        this.identity = identity;
        trustLists = new TrustListUpdates(identity, list, worker);
        this.random = random;
        this.worker = worker;
        number = list.requireLocalMember(identity.publicKey());
    }

    @Override
    public long nodeId(final long id)
    {
        onId(id & ~MEMBER_MASK | number);
        return localId;
    }

    private void onId(final long id)
    {
        if (id != localId)
        {
            // This node's ID is changing. Put the handshake session of the old ID into the session map, so that the
            // session's secrets are wiped when the map is cleared.
            sessions.put(localId, cloneSession);
            localId = id;
            cloneSession = new Session(new Side(), new Side());
        }
    }

    @Override
    public boolean isAdmitted(final long nodeId)
    {
        final TrustList.Member member = trustLists.current().member(SenderKeys.memberOf(nodeId));
        return member != null && !member.isRemoved();
    }

    @Override
    public int localKeyId()
    {
        return nodeKeys.localKeyId();
    }

    @Override
    public int keyId(final long nodeId)
    {
        return nodeKeys.keyId(nodeId);
    }

    @Override
    public void generateKey(final long nodeId)
    {
        onId(nodeId);
        // Old handshake sessions must not be kept, because an attacker who stole them could recover earlier sender
        // keys.
        discardSessions();
        nodeKeys.generateKey();
    }

    @Override
    public void activateKey()
    {
        nodeKeys.activateKey();
    }

    @Override
    public boolean initiate(final long peerId, final int address)
    {
        final Session session = session(peerId, address, true);
        final Side side = session.initiator;
        // Do not start a handshake while another handshake with this peer is being processed. One handshake exchanges
        // the keys of both nodes, regardless of which node started it.
        if (side.isBusy || session.responder.isBusy)
        {
            return false;
        }
        final int clusterKeyId = nodeKeys.clusterKeyId();
        if (side.handshake != null && (session == cloneSession || side.clusterKeyId == clusterKeyId))
        {
            return retransmit(side, peerId, address);
        }

        side.clusterKeyId = clusterKeyId;
        final byte[] handshakeKey = nodeKeys.handshakeKey(clusterKeyId);
        final byte[] remoteKey = publicKey(peerId);
        final byte[] prologue = prologue(localId, peerId);
        return compute(side, peerId, address, () ->
        {
            side.begin(IkHandshake.initiator(identity, remoteKey, handshakeKey, prologue, random));
            Arrays.fill(handshakeKey, (byte)0);
            return side.send(KeyFlyweight.ASK, side.handshake.write(EMPTY_PAYLOAD));
        });
    }

    @Override
    public boolean respond(
        final int kind,
        final long peerId,
        final int address,
        final int clusterKeyId,
        final DirectBuffer buffer,
        final int offset)
    {
        final Session session = session(peerId, address, kind == KeyFlyweight.ASK);
        final Side side = session == null ? null : kind == KeyFlyweight.GIVE ? session.initiator : session.responder;
        if (side == null || side.isBusy || side.handshake == null && kind != KeyFlyweight.ASK)
        {
            return false;
        }

        final byte[] message = new byte[KeyFlyweight.MESSAGE_LENGTH];
        buffer.getBytes(offset, message);
        return switch (kind)
        {
            case KeyFlyweight.ASK ->
                onRequest(session, peerId, address, Arrays.copyOf(message, IkHandshake.REQUEST_OVERHEAD), clusterKeyId);
            case KeyFlyweight.GIVE -> onResponse(side, peerId, address, message);
            default -> compute(side, peerId, address, () ->
                side.finish(
                    KeyFlyweight.HAVE, null, side.handshake.readLast(Arrays.copyOf(message, FINAL_MESSAGE_LENGTH))));
        };
    }

    private boolean onRequest(
        final Session session, final long peerId, final int address, final byte[] request, final int clusterKeyId)
    {
        final Side side = session.responder;
        // Resend the cached response to a duplicate request, so that replays cause no cryptographic work.
        if (Arrays.equals(request, side.lastRequest))
        {
            return retransmit(side, peerId, address);
        }
        if (session == cloneSession && (cloneSession.initiator.isBusy || cloneSession.initiator.hasSent(request)))
        {
            // The handshake request carries this node's ID, but may be only an echo of a request that this node sent.
            return false;
        }

        final byte[] handshakeKey = nodeKeys.handshakeKey(clusterKeyId);
        final byte[] remoteKey = publicKey(peerId);
        final byte[] prologue = prologue(peerId, localId);
        final byte[] localKeys = nodeKeys.localKeys();
        return compute(side, peerId, address, () ->
        {
            final IkHandshake handshake = IkHandshake.responder(identity, handshakeKey, prologue, random);
            Arrays.fill(handshakeKey, (byte)0);
            final boolean isAuthentic =
                handshake.read(request) != null && Arrays.equals(remoteKey, handshake.remoteKey());
            if (isAuthentic)
            {
                side.begin(handshake);
                side.lastRequest = request;
                side.send(KeyFlyweight.GIVE, handshake.write(localKeys));
            }
            else
            {
                handshake.close();
            }
            Arrays.fill(localKeys, (byte)0);
            return isAuthentic ? side.lastSent : null;
        });
    }

    private boolean onResponse(final Side side, final long peerId, final int address, final byte[] response)
    {
        final byte[] localKeys = nodeKeys.localKeys();
        return compute(side, peerId, address, () ->
        {
            final byte[] keys = side.handshake.read(response);
            final byte[] last = keys == null ? null : side.handshake.writeLast(localKeys);
            Arrays.fill(localKeys, (byte)0);
            return side.finish(KeyFlyweight.RETURN, last, keys);
        });
    }

    private boolean retransmit(final Side side, final long peerId, final int address)
    {
        side.isBusy = true;
        return finished.add(new Step(side, peerId, address, side.lastSent));
    }

    private boolean compute(final Side side, final long peerId, final int address, final Supplier<Reply> step)
    {
        side.isBusy = true;
        worker.execute(() ->
        {
            Reply reply = null;
            try
            {
                reply = step.get();
            }
            finally
            {
                finished.add(new Step(side, peerId, address, reply));
            }
        });
        return true;
    }

    @Override
    public int poll(final StepHandler handler)
    {
        int count = 0;
        for (Step step = finished.poll(); step != null; step = finished.poll())
        {
            step.side.isBusy = false;
            final Reply reply = step.reply == null ? NO_REPLY : step.reply;
            // Check again that the peer is trusted. It may have been removed from the trust list while the background
            // thread computed this handshake step.
            final boolean isAdmitted = isAdmitted(step.peerId);
            if (reply.keys != null && isAdmitted)
            {
                nodeKeys.put(step.peerId, reply.keys);
            }
            handler.onStep(isAdmitted ? reply.kind : 0, step.peerId, step.address, reply.message);
            count++;
        }
        return count;
    }

    /**
     * Returns the handshake session for a peer ID and address. A missing session is created if <code>isRequest</code>
     * is true; otherwise this method returns null. Each address has a separate session, so an impostor at another
     * address cannot disturb a member's handshake.
     */
    private Session session(final long peerId, final int address, final boolean isRequest)
    {
        if (peerId == localId)
        {
            return cloneSession;
        }

        final long key = SecretHash.mix(SecretHash.mix(peerId) + address);
        if (isRequest && !sessions.containsKey(key))
        {
            if (sessions.size() >= MAX_SESSIONS)
            {
                discardSessions();
            }
            sessions.put(key, new Session(new Side(), new Side()));
        }
        return sessions.get(key);
    }

    /**
     * Discards all handshake sessions. The handshake thread zeroes their secrets after it finishes the tasks that are
     * already queued.
     */
    private void discardSessions()
    {
        final List<Session> discarded = List.copyOf(sessions.values());
        sessions.clear();
        worker.execute(() -> discarded.forEach(session ->
        {
            session.initiator.close();
            session.responder.close();
        }));
    }

    private byte[] publicKey(final long peerId)
    {
        return trustLists.current().member(SenderKeys.memberOf(peerId)).publicKey();
    }

    private static byte[] prologue(final long initiatorId, final long responderId)
    {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(initiatorId).putLong(responderId).array();
    }

    @Override
    public byte[] list()
    {
        return trustLists.current().bytes();
    }

    long serial()
    {
        return trustLists.current().serial();
    }

    @Override
    public void onList(final byte[] text)
    {
        trustLists.onReceived(text);
    }

    /**
     * Submits a list of trusted members, which replaces the current list if the submitted list is newer. Do not call
     * this method on the engine's agent thread, because it performs a slow Diffie-Hellman computation for each new
     * member.
     */
    public void offer(final TrustList next)
    {
        trustLists.offer(next);
    }

    @Override
    public int pollList()
    {
        final int result = trustLists.poll();
        if (result == LIST_ADOPTED)
        {
            nodeKeys.revoke(id -> !isAdmitted(id));
            worker.onAdopted(trustLists.current());
        }
        return result;
    }

    @Override
    public void close()
    {
        worker.close();
    }

    /** The two possible handshakes with one peer: one initiated by this node and one initiated by the peer. */
    private record Session(Side initiator, Side responder)
    {
    }

    /**
     * The output of a handshake step: the message to send to the peer, and any encryption keys received from the peer.
     */
    private record Reply(int kind, byte[] message, byte[] keys)
    {
    }

    /**
     * The result of one handshake step, which either starts a handshake or processes a received message. The reply to
     * send is null if a received message failed authentication.
     */
    private record Step(Side side, long peerId, int address, Reply reply)
    {
    }

    /**
     * This node's state in one handshake. While {@code isBusy} is true, a background thread is computing a handshake
     * step, and only that thread may access the other fields.
     */
    private static final class Side
    {
        private boolean isBusy;
        /** The handshake in progress, or null if there is none. */
        private IkHandshake handshake;
        private int clusterKeyId;
        private byte[] lastRequest;
        private Reply lastSent;

        private void begin(final IkHandshake next)
        {
            close();
            handshake = next;
        }

        private Reply send(final int kind, final byte[] message)
        {
            lastSent = new Reply(kind, message, null);
            return lastSent;
        }

        private boolean hasSent(final byte[] message)
        {
            return lastSent != null && Arrays.equals(lastSent.message, message);
        }

        /**
         * Completes the handshake and returns its result, which includes the keys received from the peer. If those keys
         * could not be decrypted, returns null and keeps the handshake open, because the message that carried them may
         * be forged.
         */
        private Reply finish(final int kind, final byte[] message, final byte[] keys)
        {
            if (keys == null)
            {
                return null;
            }
            close();
            return new Reply(kind, message, keys);
        }

        private void close()
        {
            if (handshake != null)
            {
                handshake.close();
                handshake = null;
            }
        }
    }
}
