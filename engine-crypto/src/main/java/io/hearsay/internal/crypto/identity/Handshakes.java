package io.hearsay.internal.crypto.identity;

import java.nio.ByteBuffer;
import java.security.InvalidKeyException;
import java.text.ParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.ids.SecretHash;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.crypto.protection.NodeKeys;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Exchanges this node's keys for those of other members of the trust list, by an {@link IkHandshake} with each. Both
 * node ids are part of it, so nobody can claim the id of another member. The same question always gets the same answer,
 * so a node that misses an answer asks again. Each step is computed by a worker.
 */
public final class Handshakes implements SenderKeys
{
    /** Computes steps of handshakes, and keeps the list. Closed with the protection. */
    public interface Worker extends Executor, AutoCloseable
    {
        /** A newer list replaces the one before. Called by the agent's thread. */
        void onAdopted(TrustList list);

        @Override
        void close();
    }

    /** More are forgotten, and begin anew. */
    private static final int MAX_DIALOGS = 1_024;

    private static final int RETURN_LENGTH = NodeKeys.LENGTH + SymmetricState.TAG_LENGTH;
    private static final byte[] NOTHING = {};
    private static final Reply NO_REPLY = new Reply(0, null, null);

    private final NodeKeys nodeKeys;
    private final Identity identity;
    private final RandomGenerator random;
    private final Worker worker;
    private final int number;
    private final Long2ObjectHashMap<Dialog> dialogs = new Long2ObjectHashMap<>();
    private final Queue<Step> finished = new ConcurrentLinkedQueue<>();
    private long ownId;
    /** With a clone. Lasts as long as this id, so that this node always knows its only question to itself. */
    private Dialog self = new Dialog(new Side(), new Side());

    private volatile TrustList list;
    /** Text of a list that the worker reads next, or null. */
    private final AtomicReference<byte[]> unread = new AtomicReference<>();
    private final Queue<Optional<TrustList>> lists = new ConcurrentLinkedQueue<>();

    /**
     * @param random used by the worker, too.
     * @throws IllegalArgumentException if the list does not admit this identity.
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
        this.list = list;
        this.random = random;
        this.worker = worker;
        final byte[] publicKey = identity.publicKey();
        number = list.numberOf(publicKey);
        if (number < 0)
        {
            throw new IllegalArgumentException("the trust list does not admit this node: run 'hearsay trust add NAME " +
                TrustList.format(publicKey) + "' where the operator's key is, and copy the list here");
        }
    }

    @Override
    public long nodeId(final long id)
    {
        onId(id & ~MEMBER_MASK | number);
        return ownId;
    }

    private void onId(final long id)
    {
        if (id != ownId)
        {
            dialogs.put(ownId, self); // ends with the others
            ownId = id;
            self = new Dialog(new Side(), new Side());
        }
    }

    @Override
    public boolean isAdmitted(final long nodeId)
    {
        final TrustList.Member member = list.member(SenderKeys.memberOf(nodeId));
        return member != null && !member.isRemoved();
    }

    @Override
    public int localKeyId()
    {
        return nodeKeys.ownKeyId();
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
        endDialogs(); // what is left of them could open keys that are older than this
        nodeKeys.draw();
    }

    @Override
    public void activateKey()
    {
        nodeKeys.use();
    }

    @Override
    public boolean initiate(final long peerId, final int address)
    {
        final Dialog dialog = dialog(peerId, address, true);
        final Side side = dialog.asking;
        if (side.isBusy || dialog.answering.isBusy) // whose last message brings the keys, too
        {
            return false;
        }
        final int clusterKeyId = nodeKeys.clusterKeyId();
        if (side.handshake != null && (dialog == self || side.clusterKeyId == clusterKeyId))
        {
            return repeat(side, peerId, address);
        }

        side.clusterKeyId = clusterKeyId;
        final byte[] handshakeKey = nodeKeys.handshakeKey(clusterKeyId);
        final byte[] theirKey = publicKey(peerId);
        final byte[] prologue = prologue(ownId, peerId);
        return compute(side, peerId, address, () ->
        {
            side.begin(IkHandshake.initiator(identity, theirKey, handshakeKey, prologue, random));
            Arrays.fill(handshakeKey, (byte)0);
            return side.say(KeyFlyweight.ASK, side.handshake.write(NOTHING));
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
        final Dialog dialog = dialog(peerId, address, kind == KeyFlyweight.ASK);
        final Side side = dialog == null ? null : kind == KeyFlyweight.GIVE ? dialog.asking : dialog.answering;
        if (side == null || side.isBusy || side.handshake == null && kind != KeyFlyweight.ASK)
        {
            return false;
        }

        final byte[] message = new byte[KeyFlyweight.MESSAGE_LENGTH];
        buffer.getBytes(offset, message);
        return switch (kind)
        {
            case KeyFlyweight.ASK ->
                give(dialog, peerId, address, Arrays.copyOf(message, IkHandshake.REQUEST_OVERHEAD), clusterKeyId);
            case KeyFlyweight.GIVE -> giveBack(side, peerId, address, message);
            default -> compute(side, peerId, address, () ->
                side.finish(KeyFlyweight.HAVE, null, side.handshake.readLast(Arrays.copyOf(message, RETURN_LENGTH))));
        };
    }

    private boolean give(
        final Dialog dialog, final long peerId, final int address, final byte[] question, final int clusterKeyId)
    {
        final Side side = dialog.answering;
        if (Arrays.equals(question, side.heard)) // also after the end, so that a replay makes no work
        {
            return repeat(side, peerId, address);
        }
        if (dialog == self && (self.asking.isBusy || self.asking.hasSaid(question)))
        {
            return false; // its only question to itself, sent back by somebody else, is no sign of a clone
        }

        final byte[] handshakeKey = nodeKeys.handshakeKey(clusterKeyId);
        final byte[] theirKey = publicKey(peerId);
        final byte[] prologue = prologue(peerId, ownId);
        final byte[] ownKeys = nodeKeys.ownKeys();
        return compute(side, peerId, address, () ->
        {
            final IkHandshake handshake = IkHandshake.responder(identity, handshakeKey, prologue, random);
            Arrays.fill(handshakeKey, (byte)0);
            final boolean isGenuine =
                handshake.read(question) != null && Arrays.equals(theirKey, handshake.remoteKey());
            if (isGenuine)
            {
                side.begin(handshake);
                side.heard = question;
                side.say(KeyFlyweight.GIVE, handshake.write(ownKeys));
            }
            else
            {
                handshake.close();
            }
            Arrays.fill(ownKeys, (byte)0);
            return isGenuine ? side.said : null;
        });
    }

    private boolean giveBack(final Side side, final long peerId, final int address, final byte[] answer)
    {
        final byte[] ownKeys = nodeKeys.ownKeys();
        return compute(side, peerId, address, () ->
        {
            final byte[] keys = side.handshake.read(answer);
            final byte[] last = keys == null ? null : side.handshake.writeLast(ownKeys);
            Arrays.fill(ownKeys, (byte)0);
            return side.finish(KeyFlyweight.RETURN, last, keys);
        });
    }

    private boolean repeat(final Side side, final long peerId, final int address)
    {
        side.isBusy = true;
        return finished.add(new Step(side, peerId, address, side.said));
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
            final boolean isAdmitted = isAdmitted(step.peerId); // the list may be another one by now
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
     * Finds or begins a dialog. Somebody else who claims the same id has another one, so nobody can keep that of a
     * member busy. An answer begins none: the result is null if it belongs to none.
     */
    private Dialog dialog(final long peerId, final int address, final boolean isQuestion)
    {
        if (peerId == ownId)
        {
            return self;
        }

        final long key = SecretHash.mix(SecretHash.mix(peerId) + address);
        if (isQuestion && !dialogs.containsKey(key))
        {
            if (dialogs.size() >= MAX_DIALOGS)
            {
                endDialogs();
            }
            dialogs.put(key, new Dialog(new Side(), new Side()));
        }
        return dialogs.get(key);
    }

    /** The worker wipes them, after the steps that are under way. */
    private void endDialogs()
    {
        final List<Dialog> ended = List.copyOf(dialogs.values());
        dialogs.clear();
        worker.execute(() -> ended.forEach(dialog ->
        {
            dialog.asking.close();
            dialog.answering.close();
        }));
    }

    private byte[] publicKey(final long peerId)
    {
        return list.member(SenderKeys.memberOf(peerId)).publicKey();
    }

    private static byte[] prologue(final long askingId, final long answeringId)
    {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(askingId).putLong(answeringId).array();
    }

    @Override
    public byte[] list()
    {
        return list.bytes();
    }

    long serial()
    {
        return list.serial();
    }

    @Override
    public void onList(final byte[] text)
    {
        if (!Arrays.equals(text, list.bytes()) && unread.getAndSet(text) == null)
        {
            worker.execute(this::readList); // the newest one only, so that nobody can keep the worker busy with lists
        }
    }

    private void readList()
    {
        try
        {
            offer(TrustList.parse(unread.getAndSet(null)));
        }
        catch (final ParseException ex)
        {
            lists.add(Optional.empty()); // others get this node's list instead
        }
    }

    /** Offers a list that may be newer than the one in use. Not for the agent's thread: new members take time. */
    public void offer(final TrustList next)
    {
        if (next.isNewerThan(list))
        {
            next.members().forEach(this::remember);
        }
        lists.add(Optional.of(next));
    }

    /** Then the proofs of origin need not compute the shared secret on the agent's thread. */
    private void remember(final TrustList.Member member)
    {
        try
        {
            Arrays.fill(identity.agreeWithMember(member.publicKey()), (byte)0);
        }
        catch (final InvalidKeyException ignore)
        {
            // nobody can have this key
        }
    }

    @Override
    public int pollList()
    {
        final Optional<TrustList> next = lists.poll();
        if (next == null)
        {
            return 0;
        }
        if (next.isEmpty() || !next.get().isNewerThan(list))
        {
            return LIST_REJECTED;
        }

        list = next.get();
        nodeKeys.forget(id -> !isAdmitted(id));
        worker.onAdopted(list);
        return LIST_ADOPTED;
    }

    @Override
    public void close()
    {
        worker.close();
    }

    /** Handshakes with one node: one that this node began, and one that the other node began. */
    private record Dialog(Side asking, Side answering)
    {
    }

    /** What a step leads to: a datagram to send, and keys that arrived. */
    private record Reply(int kind, byte[] message, byte[] keys)
    {
    }

    /** A step that is over, with its reply; null if the message was not genuine. */
    private record Step(Side side, long peerId, int address, Reply reply)
    {
    }

    /** A handshake. While a step is under way, all but the flag belongs to the worker. */
    private static final class Side
    {
        private boolean isBusy;
        /** Null before it begins and after its end. */
        private IkHandshake handshake;
        private int clusterKeyId;
        private byte[] heard;
        private Reply said;

        private void begin(final IkHandshake next)
        {
            close();
            handshake = next;
        }

        private Reply say(final int kind, final byte[] message)
        {
            said = new Reply(kind, message, null);
            return said;
        }

        private boolean hasSaid(final byte[] message)
        {
            return said != null && Arrays.equals(said.message, message);
        }

        /** Ends the handshake if its last message, or the one before, was genuine and brought keys. */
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
