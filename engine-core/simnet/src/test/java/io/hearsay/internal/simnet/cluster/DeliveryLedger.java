package io.hearsay.internal.simnet.cluster;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Knows everything that was offered and received in a {@link SimulatedCluster}, and fails at once if a client gets a
 * message twice, one that nobody offered, one offered message under two identities, one that differs from what others
 * got under the same identity, one of its own engine unasked, one after it was told that it is lost, or, if it is
 * ordered, one out of order without a gap that says so; or if it is told twice of a loss, or of that of what it got, or
 * if it gets what an earlier life of its node wrote into the journal.
 * <p>
 * Keeps each message once, and some bytes per client and origin.
 */
public final class DeliveryLedger
{
    private final Long2ObjectHashMap<Offers> offers = new Long2ObjectHashMap<>();
    private final Map<SimulatedClient, Long2ObjectHashMap<Account>> accounts = new IdentityHashMap<>();
    private final Map<Long, Renewal> renewals = new HashMap<>();
    private int maxPayloadLength = BatchFlyweight.MAX_PAYLOAD_LENGTH;

    /**
     * Number of messages that were offered on a node.
     *
     * @param nodeId of the node.
     * @return the number.
     */
    public long offeredCount(final long nodeId)
    {
        final Offers known = offers.get(nodeId);
        return known == null ? 0 : known.count;
    }

    /**
     * Number of messages that were offered on a node and that a client wants.
     *
     * @param client that chose topics, or did not.
     * @param nodeId of the node.
     * @return the number.
     */
    public long wantedCount(final SimulatedClient client, final long nodeId)
    {
        final Offers known = offers.get(nodeId);
        if (client.topics() == null || known == null)
        {
            return offeredCount(nodeId);
        }

        return Arrays.stream(client.topics()).distinct()
            .mapToLong((topic) -> known.topicCounts.getOrDefault(topic, 0L)).sum();
    }

    /**
     * Number of messages of one origin that a client got.
     *
     * @param client that got them.
     * @param origin node id.
     * @return the number.
     */
    public long receivedCount(final SimulatedClient client, final long origin)
    {
        final Account account = find(client, origin);
        return account == null ? 0 : account.received.total();
    }

    /**
     * Whether a client was told that a message is lost.
     */
    boolean isToldLost(final SimulatedClient client, final long id, final long sequence)
    {
        final Renewal renewal = renewalOf(id);
        final Account account = find(client, renewal.firstId);
        return account != null && account.gaps.contains(renewal.published + sequence);
    }

    /**
     * Number of messages of one origin that a client got or was told to be lost.
     */
    long toldCount(final SimulatedClient client, final long origin)
    {
        final Account account = find(client, origin);
        return account == null ? 0 : account.received.total() + account.gaps.total() + account.restored.total();
    }

    /** Returns the number of published application messages that a client neither received nor has a gap for. */
    long untoldCount(final SimulatedClient client, final long origin, final long published)
    {
        final Account account = account(client, origin);
        final SequenceSet table = offersOf(origin).table;
        return published == 0 ? 0 : published - table.total() - account.received.total() -
            account.gaps.totalWithout(table) - account.restored.totalWithout(table);
    }

    /** Records that a node used a sequence for a table or member entry. */
    void onTableMessage(final long id, final long sequence)
    {
        final Renewal renewal = renewalOf(id);
        offersOf(renewal.firstId).table.add(renewal.published + sequence, renewal.published + sequence);
    }

    /** Returns how many sequences of a range a node used for table and member entries. */
    public long tableCount(final long id, final long first, final long last)
    {
        final Renewal renewal = renewalOf(id);
        final SequenceSet range = new SequenceSet();
        if (first <= last)
        {
            range.add(renewal.published + first, renewal.published + last);
        }
        return range.total() - range.totalWithout(offersOf(renewal.firstId).table);
    }

    /**
     * Number of messages of one origin that a client does not get, as an earlier life of its node journaled them.
     *
     * @param client of the node's present life.
     * @param origin node id.
     * @return the number.
     */
    public long restoredCount(final SimulatedClient client, final long origin)
    {
        final Account account = find(client, origin);
        return account == null ? 0 : account.restored.totalWithout(offersOf(origin).table);
    }

    /**
     * An earlier life of a client's node journaled messages.
     */
    void onRestored(final SimulatedClient client, final long origin, final long first, final long last)
    {
        final Renewal renewal = renewalOf(origin);
        account(client, renewal.firstId).restored.add(renewal.published + first, renewal.published + last);
    }

    /**
     * A message on topic 0 of a node that only exists in injected packets.
     *
     * @param nodeId of that node.
     * @param text   of the message.
     */
    public void onOfferedElsewhere(final long nodeId, final String text)
    {
        onOffered(nodeId, 0, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Messages of a node may come from nobody that this ledger knows: a client writes to its ring directly, or another
     * node publishes under this one's id.
     */
    public void expectForgeries(final long nodeId)
    {
        offersOf(nodeId).hasForgeries = true;
    }

    /**
     * A node goes on under another id. What it publishes from now on counts as following what it published before.
     *
     * @param id        that it has now.
     * @param firstId   that it began with.
     * @param published messages under all its earlier ids.
     */
    void onRenewed(final long id, final long firstId, final long published)
    {
        renewals.put(id, new Renewal(firstId, published));
    }

    /**
     * Whether a node published a message under an id that it no longer has.
     *
     * @param firstId  that the node began with.
     * @param sequence of the message.
     * @return true if the node had another id then.
     */
    boolean isOfFormerId(final long firstId, final long sequence)
    {
        return renewals.values().stream()
            .anyMatch((renewal) -> renewal.firstId == firstId && renewal.published >= sequence);
    }

    /**
     * A message was offered; for a test that speaks for a node of its own. The parts of a long one count like messages.
     *
     * @param nodeId  of the origin.
     * @param topic   of it.
     * @param payload of it.
     */
    public void onOffered(final long nodeId, final int topic, final byte[] payload)
    {
        final List<byte[]> parts = partsOf(payload);
        if (parts.size() > 1)
        {
            offersOf(nodeId).wholes.add(new Content(topic, ByteBuffer.wrap(payload)));
        }
        for (final byte[] part : parts)
        {
            onOfferedOne(nodeId, topic, part);
        }
    }

    /** Longer messages are published in parts: proofs need room, too. */
    void maxPayloadLength(final int length)
    {
        maxPayloadLength = length;
    }

    /** Payloads that a message is published in, with distances of 0: a short one is its only part. */
    List<byte[]> partsOf(final byte[] payload)
    {
        if (payload.length <= maxPayloadLength)
        {
            return List.of(payload);
        }

        final List<byte[]> parts = new ArrayList<>();
        for (int at = 0; at < payload.length; at += FragmentFlyweight.BYTES_LENGTH)
        {
            final int length = Math.min(FragmentFlyweight.BYTES_LENGTH, payload.length - at);
            final byte[] part = new byte[FragmentFlyweight.HEADER_LENGTH + length];
            FragmentFlyweight.putHeader(new UnsafeBuffer(part), 0, 0, at, payload.length);
            System.arraycopy(payload, at, part, FragmentFlyweight.HEADER_LENGTH, length);
            parts.add(part);
        }

        return parts;
    }

    private void onOfferedOne(final long nodeId, final int topic, final byte[] payload)
    {
        final Offers known = offersOf(nodeId);
        known.count++;
        known.unseen.merge(new Content(topic, ByteBuffer.wrap(payload)), 1, Integer::sum);
        known.topicCounts.merge(topic, 1L, Long::sum);
    }

    /** Whether somebody publishes messages of a node that this ledger does not know. */
    boolean hasForgeries(final long nodeId)
    {
        return offersOf(nodeId).hasForgeries;
    }

    void onReceived(final SimulatedClient client, final ReceivedMessage message)
    {
        final Renewal renewal = renewalOf(message.origin());
        final long origin = renewal.firstId;
        final long sequence = renewal.published + message.sequence();
        final Account account = account(client, origin);
        checkContent(client, message, origin, sequence);
        require(account.received.add(sequence, sequence), client, "got a message twice", origin, sequence);
        require(!account.restored.contains(sequence), client, "got again what it had journaled", origin, sequence);
        require(!account.gaps.contains(sequence), client, "got what it was told to be lost", origin, sequence);
        require(client.deliversLocal() || origin != client.node().nodeId(), client, "got its own", origin, sequence);
        if (client.isOrdered())
        {
            final Account order = account(client, message.origin());
            requireOrder(client, order, origin, sequence);
            order.advance(sequence, sequence);
        }
        require(isWanted(client, message.topic()), client, "got a message of another topic", origin, sequence);
    }

    /** A client put a long message together. */
    void onWhole(final SimulatedClient client, final ReceivedMessage message)
    {
        final Offers known = offersOf(renewalOf(message.origin()).firstId);
        final Content content = new Content(message.topic(), ByteBuffer.wrap(message.payload()));
        require(known.hasForgeries || known.wholes.contains(content), client, "got a long message that nobody offered",
            message.origin(), message.sequence());
    }

    /**
     * The first sequence of a long message of which a client has a part but neither the rest nor a gap.
     *
     * @return the sequence, 0 if there is none.
     */
    long incomplete(final SimulatedClient client, final long origin, final long published)
    {
        return client.incomplete(origin).stream()
            .filter((first) -> account(client, origin).received.nextLacking(first, offersOf(origin).table) > published)
            .findFirst().orElse(0L);
    }

    void onGap(final SimulatedClient client, final ReceivedGap gap)
    {
        final Renewal renewal = renewalOf(gap.origin());
        final long origin = renewal.firstId;
        final long first = renewal.published + gap.first();
        final long last = renewal.published + gap.last();
        if (gap.cause() == DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER)
        {
            require(client.isObserver(), client, "does not observe but was overtaken", origin, last);
            require(origin == 0 && first == 1 && last >= 1, client, "was told of an impossible gap", origin, first);
            return;
        }

        final Account account = account(client, origin);
        require(first >= 1 && first <= last, client, "was told of an impossible gap", origin, first);
        require(!account.received.overlaps(first, last), client, "was told that what it got is lost", origin, first);
        require(account.gaps.add(first, last), client, "was told twice of a loss", origin, first);
        if (gap.cause() == DeliveryDescriptor.GAP_CAUSE_ORDER)
        {
            require(client.isOrdered(), client, "has no order but was told of a gap in it", origin, first);
        }
        final Account order = account(client, gap.origin());
        if (client.isOrdered() && last >= order.begin)
        {
            requireOrder(client, order, origin, first);
            order.advance(first, last);
        }
        final boolean wantsNothing = client.topics() != null && client.topics().length == 0;
        require(!wantsNothing, client, "was told of a gap though it only publishes", origin, first);
    }

    /**
     * The lowest sequence that a client got or was told to be lost, or a value if there is none.
     */
    long lowest(final SimulatedClient client, final long origin, final long otherwise)
    {
        final Account account = find(client, origin);
        return account == null ? otherwise :
            Math.min(account.received.lowest(otherwise), account.gaps.lowest(otherwise));
    }

    /**
     * The lowest sequence of a range that a client neither got nor was told to be lost, though it wants it.
     *
     * @return the sequence, more than <code>last</code> if there is none.
     */
    long nextOwed(final SimulatedClient client, final long origin, final long first, final long last)
    {
        final Account account = account(client, origin);
        final Offers known = offersOf(origin);
        long sequence = first;
        while (sequence <= last)
        {
            final long next = account.restored.nextLacking(
                account.gaps.nextLacking(account.received.nextLacking(known.table.nextLacking(sequence))));
            if (next == sequence && isOwed(client, known.contents.get(sequence)))
            {
                return sequence;
            }
            sequence = next == sequence ? sequence + 1 : next;
        }

        return sequence;
    }

    /** Of what nobody got, nobody knows the topic. */
    private static boolean isOwed(final SimulatedClient client, final Content content)
    {
        return client.topics() == null || content != null && isWanted(client, content.topic);
    }

    private void checkContent(
        final SimulatedClient client, final ReceivedMessage message, final long origin, final long sequence)
    {
        final Offers known = offersOf(origin);
        final Content content = known.contents.get(sequence);
        if (content != null)
        {
            require(
                content.topic == message.topic() && Arrays.equals(content.payload.array(), message.payload()),
                client, "got another content than others", origin, sequence);
            require(known.times.get(sequence) == message.publishedMs(),
                client, "got another time of publication than others", origin, sequence);
            return;
        }

        final Content fresh = new Content(message.topic(), ByteBuffer.wrap(message.payload()));
        if (!known.hasForgeries)
        {
            final int unseen = known.unseen.getOrDefault(fresh, 0);
            require(unseen > 0 && sequence <= known.count + known.table.total(),
                client, "got what nobody offered", origin, sequence);
            if (unseen == 1)
            {
                known.unseen.remove(fresh);
            }
            else
            {
                known.unseen.put(fresh, unseen - 1);
            }
        }
        known.contents.put(sequence, fresh);
        known.times.put(sequence, message.publishedMs());
    }

    /**
     * What stands between two records of an ordered client, others may have got: it is of topics that it does not want.
     */
    private void requireOrder(
        final SimulatedClient client, final Account account, final long origin, final long sequence)
    {
        final long last = account.last;
        if (last == Account.NOTHING)
        {
            return;
        }

        final String what = "got out of order after " + last;
        require(sequence > last, client, what, origin, sequence);
        if (client.lostCount(DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER) > 0)
        {
            return; // of which origins the messages were that it missed it was not told
        }

        final long next = account.restored.nextLacking(last + 1, offersOf(origin).table);
        require(client.topics() != null || sequence <= next, client, what, origin, sequence);
        for (long skipped = next; skipped < sequence; skipped++)
        {
            final Content content = offersOf(origin).contents.get(skipped);
            require(content == null || !isWanted(client, content.topic), client, what, origin, sequence);
        }
    }

    private static boolean isWanted(final SimulatedClient client, final int topic)
    {
        return client.topics() == null || Arrays.stream(client.topics()).anyMatch((wanted) -> wanted == topic);
    }

    private Renewal renewalOf(final long origin)
    {
        return renewals.getOrDefault(origin, new Renewal(origin, 0));
    }

    private Offers offersOf(final long origin)
    {
        return offers.computeIfAbsent(origin, (key) -> new Offers());
    }

    private Account find(final SimulatedClient client, final long origin)
    {
        final Long2ObjectHashMap<Account> known = accounts.get(client);
        return known == null ? null : known.get(origin);
    }

    private Account account(final SimulatedClient client, final long origin)
    {
        return accounts.computeIfAbsent(client, (key) -> new Long2ObjectHashMap<>())
            .computeIfAbsent(origin, (key) -> new Account());
    }

    private static void require(
        final boolean isTrue, final SimulatedClient client, final String what, final long origin, final long sequence)
    {
        if (!isTrue)
        {
            throw new AssertionError("client " + client.id() + " of " + client.node().address() + " " + what + ": " +
                Long.toHexString(origin) + "/" + sequence);
        }
    }

    private record Renewal(long firstId, long published)
    {
    }

    private record Content(int topic, ByteBuffer payload)
    {
    }

    /**
     * What was offered on one node: how often each content that has no sequence yet, and the others by sequence.
     */
    private static final class Offers
    {
        private final Map<Content, Integer> unseen = new HashMap<>();
        private final Long2ObjectHashMap<Content> contents = new Long2ObjectHashMap<>();
        private final Long2LongHashMap times = new Long2LongHashMap(-1);
        private final Map<Integer, Long> topicCounts = new HashMap<>();
        private final Set<Content> wholes = new HashSet<>();
        /** Sequences of table messages, which no client receives. */
        private final SequenceSet table = new SequenceSet();
        private long count;
        private boolean hasForgeries;
    }

    /**
     * What one client got of one origin.
     */
    private static final class Account
    {
        private static final long NOTHING = -1;

        private final SequenceSet received = new SequenceSet();
        private final SequenceSet gaps = new SequenceSet();
        private final SequenceSet restored = new SequenceSet();
        /** Where order began: what comes before it can only be told to be lost. */
        private long begin = NOTHING;
        private long last = NOTHING;

        private void advance(final long toFirst, final long toLast)
        {
            begin = last == NOTHING ? toFirst : begin;
            last = toLast;
        }
    }
}
