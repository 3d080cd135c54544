package io.hearsay.internal.simnet.cluster;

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
 * Records every broadcast message that is offered or received in a {@link SimulatedCluster}. Fails immediately if a
 * client receives:
 * <ul>
 * <li>a duplicate;</li>
 * <li>a message that was never offered, or one offered message under two sequences;</li>
 * <li>content that differs from the content that other clients received under the same sequence;</li>
 * <li>a message that it did not subscribe to;</li>
 * <li>a message out of order without a gap notification;</li>
 * <li>two gap notifications for the same message, or both a message and a gap notification for it.</li>
 * </ul>
 * The ledger stores each message once, plus a few bytes per client and origin.
 */
public final class DeliveryLedger
{
    private final Long2ObjectHashMap<Offers> offers = new Long2ObjectHashMap<>();
    private final Map<SimulatedClient, Long2ObjectHashMap<Account>> accounts = new IdentityHashMap<>();
    private final Map<Long, Renewal> renewals = new HashMap<>();
    private int maxPayloadLength = BatchFlyweight.MAX_PAYLOAD_LENGTH;

    /** Returns the number of messages that were offered on a node. */
    public long offeredCount(final long nodeId)
    {
        final Offers known = offers.get(nodeId);
        return known == null ? 0 : known.count;
    }

    /** Returns the number of messages that were offered on a node and that a client should receive. */
    public long subscribedCount(final SimulatedClient client, final long nodeId)
    {
        if (client.isPublishOnly())
        {
            return 0;
        }
        return offeredCount(nodeId) - (omitsOwn(client, nodeId) ?
            offersOf(nodeId).countByClient.getOrDefault(client.id(), 0L) : 0);
    }

    /** Returns the number of messages that a client received from an origin. */
    public long receivedCount(final SimulatedClient client, final long origin)
    {
        final Account account = find(client, origin);
        return account == null ? 0 : account.received.total();
    }

    /** Returns true if a client received a gap notification that covers a message. */
    boolean isReportedLost(final SimulatedClient client, final long id, final long sequence)
    {
        final Renewal renewal = renewalOf(id);
        final Account account = find(client, renewal.firstId);
        return account != null && account.gaps.contains(renewal.published + sequence);
    }

    /** Returns how many of an origin's messages were delivered to a client or reported as lost. */
    long accountedCount(final SimulatedClient client, final long origin)
    {
        final Account account = find(client, origin);
        return account == null ? 0 : account.received.total() + account.gaps.total();
    }

    /** Records that a node used a sequence for a table or member entry. */
    void onTableMessage(final long id, final long sequence)
    {
        final Renewal renewal = renewalOf(id);
        offersOf(renewal.firstId).table.add(renewal.published + sequence, renewal.published + sequence);
    }

    /** Records that a node used a sequence for a client's broadcast. */
    void onPublished(final long id, final long sequence, final long clientId)
    {
        final Renewal renewal = renewalOf(id);
        offersOf(renewal.firstId).publishedBy(clientId).add(renewal.published + sequence, renewal.published + sequence);
    }

    void onOffered(final SimulatedClient client, final int topic, final byte[] payload)
    {
        final Offers known = offersOf(client.node().nodeId());
        final long before = known.count;
        onOffered(client.node().nodeId(), topic, payload);
        known.countByClient.merge(client.id(), known.count - before, Long::sum);
    }

    /** Returns the number of broadcasts that the other clients of a client's node have published. */
    long publishedByOthers(final SimulatedClient client)
    {
        return offersOf(client.node().nodeId()).sequencesByClient.entrySet().stream()
            .filter((entry) -> entry.getKey() != client.id()).mapToLong((entry) -> entry.getValue().total()).sum();
    }

    private static boolean omitsOwn(final SimulatedClient client, final long origin)
    {
        return !client.deliversLocal() && origin == client.node().nodeId();
    }

    /** Returns the first sequence from the given one onward that is meant for a client. */
    private long nextSubscribed(final SimulatedClient client, final long origin, final long sequence)
    {
        final Offers known = offersOf(origin);
        return omitsOwn(client, origin) ?
            known.publishedBy(client.id()).nextMissing(sequence, known.table) : known.table.nextMissing(sequence);
    }

    /** Registers a message on topic 0 from a node that exists only in injected packets. */
    public void onOfferedElsewhere(final long nodeId, final String text)
    {
        onOffered(nodeId, 0, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Permits messages from a node that were not registered with this ledger. Use this method when a test writes
     * directly to a publication ring or impersonates the node.
     */
    public void expectForgeries(final long nodeId)
    {
        offersOf(nodeId).hasForgeries = true;
    }

    /**
     * Records that a node changed its ID. The ledger treats the messages under all IDs of a node as one stream.
     *
     * @param id the new node ID.
     * @param firstId the ID with which the node started.
     * @param published the number of messages published under all earlier IDs.
     */
    void onRenewed(final long id, final long firstId, final long published)
    {
        renewals.put(id, new Renewal(firstId, published));
    }

    /**
     * Returns true if the node that started with {@code firstId} changed its ID after publishing the given sequence.
     */
    boolean isOfFormerId(final long firstId, final long sequence)
    {
        return renewals.values().stream()
            .anyMatch((renewal) -> renewal.firstId == firstId && renewal.published >= sequence);
    }

    /** Registers a message offered by a client or a scripted peer. Each fragment counts as one message. */
    public void onOffered(final long nodeId, final int topic, final byte[] payload)
    {
        final List<byte[]> fragments = fragmentsOf(payload);
        if (fragments.size() > 1)
        {
            offersOf(nodeId).fragmentedMessages.add(new Content(topic, payload));
        }
        for (final byte[] fragment : fragments)
        {
            recordOffer(nodeId, topic, fragment);
        }
    }

    /** Sets the payload length above which messages are fragmented. Origin authentication lowers this limit. */
    void maxPayloadLength(final int length)
    {
        maxPayloadLength = length;
    }

    /**
     * Splits a payload into fragments as a client would, leaving each fragment's sequence distance at 0. A payload that
     * needs no fragmentation is returned as the only element.
     */
    List<byte[]> fragmentsOf(final byte[] payload)
    {
        if (payload.length <= maxPayloadLength)
        {
            return List.of(payload);
        }

        final List<byte[]> fragments = new ArrayList<>();
        for (int at = 0; at < payload.length; at += FragmentFlyweight.BYTES_LENGTH)
        {
            final int length = Math.min(FragmentFlyweight.BYTES_LENGTH, payload.length - at);
            final byte[] fragment = new byte[FragmentFlyweight.HEADER_LENGTH + length];
            FragmentFlyweight.putHeader(new UnsafeBuffer(fragment), 0, 0, at, payload.length);
            System.arraycopy(payload, at, fragment, FragmentFlyweight.HEADER_LENGTH, length);
            fragments.add(fragment);
        }

        return fragments;
    }

    private void recordOffer(final long nodeId, final int topic, final byte[] payload)
    {
        final Offers known = offersOf(nodeId);
        known.count++;
        known.unseen.merge(new Content(topic, payload), 1, Integer::sum);
    }

    /** Returns true if messages from a node are permitted without having been registered with this ledger. */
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
        require(account.received.add(sequence, sequence), client, "received a message twice", origin, sequence);
        require(
            !account.gaps.contains(sequence), client, "received a message that was reported as lost", origin, sequence);
        require(
            !omitsOwn(client, origin) || !offersOf(origin).publishedBy(client.id()).contains(sequence) &&
            (hasForgeries(origin) || account.received.total() <= subscribedCount(client, origin)), client,
            "received a message that it published without enabling local delivery", origin, sequence);
        final Account order = account(client, message.origin());
        requireOrder(client, order, origin, sequence);
        order.advance(sequence, sequence);
        require(!client.isPublishOnly(), client, "is publish-only but received a message", origin, sequence);
    }

    /** Checks that a message that a client reassembled from fragments matches an offered message. */
    void onReassembled(final SimulatedClient client, final ReceivedMessage message)
    {
        final Offers known = offersOf(renewalOf(message.origin()).firstId);
        final Content content = new Content(message.topic(), message.payload());
        require(
            known.hasForgeries || known.fragmentedMessages.contains(content), client,
            "reassembled a message that was never offered",
            message.origin(), message.sequence());
    }

    /**
     * Returns the first sequence of a fragmented message for which a client received some fragments, but neither the
     * remaining fragments nor a gap notification. Returns 0 if there is no such message.
     */
    long incomplete(final SimulatedClient client, final long origin, final long published)
    {
        return client.incomplete(origin).stream()
            .filter((first) -> account(client, origin).received.nextMissing(first, offersOf(origin).table) > published)
            .findFirst().orElse(0L);
    }

    void onGap(final SimulatedClient client, final ReceivedGap gap)
    {
        final Renewal renewal = renewalOf(gap.origin());
        final long origin = renewal.firstId;
        final long first = renewal.published + gap.first();
        final long last = renewal.published + gap.last();
        final Account account = account(client, origin);
        require(first >= 1 && first <= last, client, "received an invalid gap", origin, first);
        require(!client.isPublishOnly(), client, "is publish-only but received a gap", origin, first);
        if (gap.cause() == DeliveryDescriptor.GAP_CAUSE_INCOMPLETE)
        {
            // The gap identifies a message whose remaining fragments are still delivered.
            require(!account.received.overlaps(first, first) || client.incomplete(gap.origin()).contains(gap.first()),
                client, "received a gap for a reassembled message", origin, first);
            return;
        }
        require(
            !account.received.overlaps(first, last), client, "received a gap for a delivered message", origin, first);
        require(account.gaps.add(first, last), client, "received a duplicate gap", origin, first);
        final Account order = account(client, gap.origin());
        if (last >= order.begin)
        {
            requireOrder(client, order, origin, first);
            order.advance(first, last);
        }
    }

    /**
     * Returns the lowest sequence that was delivered to a client or reported as lost, or the default value if there is
     * none.
     */
    long lowest(final SimulatedClient client, final long origin, final long defaultValue)
    {
        final Account account = find(client, origin);
        return account == null ? defaultValue :
            Math.min(account.received.lowest(defaultValue), account.gaps.lowest(defaultValue));
    }

    /**
     * Returns the lowest sequence in a range for which a client still expects a message or a gap notification. The
     * result exceeds <code>last</code> if nothing is outstanding.
     */
    long nextOutstanding(final SimulatedClient client, final long origin, final long first, final long last)
    {
        final Account account = account(client, origin);
        long sequence = first;
        while (sequence <= last)
        {
            final long next =
                account.gaps.nextMissing(account.received.nextMissing(nextSubscribed(client, origin, sequence)));
            if (next == sequence && !client.isPublishOnly())
            {
                return sequence;
            }
            sequence = next == sequence ? sequence + 1 : next;
        }

        return sequence;
    }

    private void checkContent(
        final SimulatedClient client, final ReceivedMessage message, final long origin, final long sequence)
    {
        final Offers known = offersOf(origin);
        final Content content = known.contents.get(sequence);
        if (content != null)
        {
            require(
                content.topic() == message.topic() && Arrays.equals(content.payload(), message.payload()),
                client, "received different content than other clients", origin, sequence);
            require(known.times.get(sequence) == message.publishedMs(),
                client, "received a different publication time than other clients", origin, sequence);
            return;
        }

        final Content fresh = new Content(message.topic(), message.payload());
        if (!known.hasForgeries)
        {
            final int unseen = known.unseen.getOrDefault(fresh, 0);
            require(unseen > 0 && sequence <= known.count + known.table.total(),
                client, "received a message that was never offered", origin, sequence);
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

    /** Checks that a client skips only table entries and the messages that it published. */
    private void requireOrder(
        final SimulatedClient client, final Account account, final long origin, final long sequence)
    {
        final long last = account.last;
        if (last == Account.NOTHING)
        {
            return;
        }

        final String description = "received a message out of order after sequence " + last;
        require(sequence > last, client, description, origin, sequence);

        final long next = nextSubscribed(client, origin, last + 1);
        require(sequence <= next, client, description, origin, sequence);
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
        final boolean isTrue, final SimulatedClient client, final String description, final long origin,
        final long sequence)
    {
        if (!isTrue)
        {
            throw new AssertionError(
                "Client " + client.id() + " of " + client.node().address() + " " + description + ": " +
                Long.toHexString(origin) + "/" + sequence);
        }
    }

    private record Renewal(long firstId, long published)
    {
    }

    /**
     * The messages offered on one node. A message is counted by content until its first delivery reveals its sequence.
     */
    private static final class Offers
    {
        private final Map<Content, Integer> unseen = new HashMap<>();
        private final Long2ObjectHashMap<Content> contents = new Long2ObjectHashMap<>();
        private final Long2LongHashMap times = new Long2LongHashMap(-1);
        private final Set<Content> fragmentedMessages = new HashSet<>();
        /** Sequences of table messages, which no client receives. */
        private final SequenceSet table = new SequenceSet();
        private long count;
        private boolean hasForgeries;
        private final Map<Long, Long> countByClient = new HashMap<>();
        private final Map<Long, SequenceSet> sequencesByClient = new HashMap<>();

        private SequenceSet publishedBy(final long clientId)
        {
            return sequencesByClient.computeIfAbsent(clientId, (key) -> new SequenceSet());
        }
    }

    /** The messages and gap notifications that one client received from one origin. */
    private static final class Account
    {
        private static final long NOTHING = -1;

        private final SequenceSet received = new SequenceSet();
        private final SequenceSet gaps = new SequenceSet();
        /** The first sequence that the client received. Earlier sequences may appear only in gap notifications. */
        private long begin = NOTHING;
        private long last = NOTHING;

        private void advance(final long toFirst, final long toLast)
        {
            if (last == NOTHING)
            {
                begin = toFirst;
            }
            last = toLast;
        }
    }
}
