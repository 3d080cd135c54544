package io.hearsay.internal.simnet.cluster;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/**
 * An application on a {@link SimulatedNode}, over real rings: offers messages, polls at a rate that can be set, keeps
 * what it got and has the {@link DeliveryLedger} check it.
 * <pre>{@code
 * SimulatedClient client = new SimulatedClient().ordered(true).rate(10_000);
 * cluster.node(0).attach(client);
 * client.offer("hello");
 * }</pre>
 */
public final class SimulatedClient implements PublishingClient
{
    /** Rate at which a client polls all that there is. */
    public static final double UNLIMITED = Double.POSITIVE_INFINITY;

    private final MessageHandler recordHandler = this::onRecord;
    private final List<ReceivedMessage> messages = new ArrayList<>();
    private final List<ReceivedGap> gaps = new ArrayList<>();
    private final MemberHistory members = new MemberHistory();
    private final MessageAssembler assembler = new MessageAssembler(
        MessageAssembler.MAX_CAPACITY, length -> true, () -> 0, (origin, first, last) ->
        {
            throw new AssertionError("too many long messages at a time");
        });
    private final Map<Long, TreeSet<Long>> incomplete = new HashMap<>();
    private int publicationLength = 64 * 1024;
    private int deliveryLength = 256 * 1024;
    private ManyToOneRingBuffer publication;
    private ManyToOneRingBuffer delivery;
    private SimulatedNode node;
    private long id;
    private boolean isOrdered;
    private boolean deliversOwn;
    private boolean fromRetained;
    private boolean isObserver;
    private int[] topics;
    private double messagesPerSecond = UNLIMITED;
    private double budget;
    private long budgetNs;
    private long offeredCount;
    private long receivedCount;
    private final long[] lostCounts = new long[DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE + 1];
    private final Map<Long, Long> undeliverable = new HashMap<>();
    private long attachedNs;
    private boolean keepsMessages = true;
    private boolean isDead;
    private boolean isTold;
    private long confirmedPosition;
    private long unconfirmedPosition;
    private int closedReason;
    private int closedCount;

    /**
     * Set the sizes of the rings, before it is attached.
     *
     * @param publicationBytes of the publication ring, a power of two.
     * @param deliveryBytes    of the delivery ring, a power of two.
     * @return this.
     */
    public SimulatedClient rings(final int publicationBytes, final int deliveryBytes)
    {
        publicationLength = publicationBytes;
        deliveryLength = deliveryBytes;
        return this;
    }

    /**
     * Ask for the order of each origin, before it is attached.
     *
     * @param isInOrder whether it does.
     * @return this.
     */
    public SimulatedClient ordered(final boolean isInOrder)
    {
        isOrdered = isInOrder;
        return this;
    }

    /**
     * Ask for messages of the same engine, before it is attached.
     *
     * @param wantsOwn whether it does.
     * @return this.
     */
    public SimulatedClient own(final boolean wantsOwn)
    {
        deliversOwn = wantsOwn;
        return this;
    }

    /**
     * Ask for what the log retains, before it is attached.
     *
     * @param wantsRetained whether it does.
     * @return this.
     */
    public SimulatedClient retained(final boolean wantsRetained)
    {
        fromRetained = wantsRetained;
        return this;
    }

    /**
     * Let it only observe, before it is attached: the log does not wait for it.
     *
     * @param observes whether it does.
     * @return this.
     */
    public SimulatedClient observer(final boolean observes)
    {
        isObserver = observes;
        return this;
    }

    /**
     * Keep what it receives, or forget it once the ledger has checked it.
     *
     * @param isKept whether {@link #messages()} grows.
     * @return this.
     */
    public SimulatedClient keepsMessages(final boolean isKept)
    {
        keepsMessages = isKept;
        return this;
    }

    /**
     * Number of messages that it received, kept or not. A long one counts as many times as it has parts.
     *
     * @return the number.
     */
    public long receivedCount()
    {
        return receivedCount;
    }

    /**
     * Choose topics, before it is attached.
     *
     * @param wanted topics; none of them for a client that only publishes.
     * @return this.
     */
    public SimulatedClient onlyTopics(final int... wanted)
    {
        topics = wanted;
        return this;
    }

    /**
     * Set how fast it polls. Any time.
     *
     * @param perSecond messages per second of virtual time; 0 = not at all, {@link #UNLIMITED} = all that there is.
     * @return this.
     */
    public SimulatedClient rate(final double perSecond)
    {
        messagesPerSecond = perSecond;
        budget = 0;
        budgetNs = node == null ? 0 : node.network().nowNs();
        return this;
    }

    /**
     * Detach it, as an application does that closes its client: what it offered is still published. What the engine
     * wrote into its ring up to then it still polls.
     */
    public void detach()
    {
        node.agent().detach(id);
        node.wake();
    }

    /**
     * Let its process die: it stops polling and offering, and the engine notices after a time.
     *
     * @param afterNs until the engine notices; that is <code>clientLivenessTimeout</code> in a real one.
     */
    public void die(final long afterNs)
    {
        rate(0);
        isDead = true;
        node.network().schedule(afterNs, () -> node.agent().abandon(id));
    }

    /**
     * Offer a reliable message on topic 0.
     *
     * @param text of it.
     * @return false if the publication ring is full.
     */
    public boolean offer(final String text)
    {
        return offer(0, PublicationDescriptor.RELIABLE, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Offer a message.
     *
     * @param topic   of it.
     * @param flags   as in {@link PublicationDescriptor}.
     * @param payload of it.
     * @return false if the publication ring is full, its process died, or the engine told it that it closes it.
     */
    public boolean offer(final int topic, final int flags, final byte[] payload)
    {
        if (isDead || isTold)
        {
            return false;
        }

        final boolean isOffered = payload.length <= BatchFlyweight.MAX_PAYLOAD_LENGTH ?
            write(topic, flags, payload) :
            Fragmenter.write(
                publication, topic, flags, new UnsafeBuffer(payload), 0, requireRoom(payload.length)) > 0;
        if (isOffered)
        {
            offeredCount++;
            if (node.network().trace() != null)
            {
                node.note("client ", id + " offers " + payload.length + " bytes on topic " + topic);
            }
            node.ledger().onOffered(node.nodeId(), topic, payload);
            if (flags == PublicationDescriptor.RELIABLE)
            {
                node.receipts().onOffered(this, topic, payload);
            }
            node.wake();
        }

        return isOffered;
    }

    private int requireRoom(final int length)
    {
        if (length > Fragmenter.maxMessageLength(publication))
        {
            throw new IllegalArgumentException(length + " bytes never fit into the publication ring");
        }

        return length;
    }

    /**
     * Offer a message to one node.
     *
     * @param to      id of that node.
     * @param topic   of it.
     * @param payload of it.
     * @return false if the publication ring is full, its process died, or the engine told it that it closes it.
     */
    public boolean offerTo(final long to, final int topic, final byte[] payload)
    {
        final byte[] addressed = new byte[PublicationDescriptor.TO_LENGTH + payload.length];
        final UnsafeBuffer source = new UnsafeBuffer(addressed);
        source.putLong(0, to);
        source.putBytes(PublicationDescriptor.TO_LENGTH, payload);
        final boolean isOffered = !isDead && !isTold && (payload.length <= BatchFlyweight.MAX_PAYLOAD_LENGTH ?
            write(topic, PublicationDescriptor.POINT_TO_POINT, addressed) :
            Fragmenter.writeTo(publication, to, topic, new UnsafeBuffer(payload, 0, Long.BYTES),
                source, 2 * Long.BYTES, requireRoom(payload.length) - Long.BYTES) > 0);
        if (isOffered)
        {
            offeredCount++;
            node.note("client ", id + " offers " + payload.length + " bytes to " + Long.toHexString(to));
            node.directedLedger().onOffered(node.nodeId(), to, topic, payload, node.isAnybody(to));
            node.wake();
        }

        return isOffered;
    }

    /** Like {@link #offerTo(long, int, byte[])}, on topic 0. */
    public boolean offerTo(final SimulatedNode to, final String text)
    {
        return offerTo(to.nodeId(), 0, text.getBytes(StandardCharsets.UTF_8));
    }

    private boolean write(final int topic, final int flags, final byte[] payload)
    {
        final UnsafeBuffer scratch = node.offerBuffer();
        scratch.putInt(PublicationDescriptor.TOPIC_OFFSET, topic);
        scratch.putInt(PublicationDescriptor.FLAGS_OFFSET, flags);
        scratch.putBytes(PublicationDescriptor.PAYLOAD_OFFSET, payload);
        final int length = PublicationDescriptor.PAYLOAD_OFFSET + payload.length;
        return publication.write(PublicationDescriptor.MESSAGE_TYPE_ID, scratch, 0, length);
    }

    /** Number of its messages of which it was told that a node did not get them. */
    public long undeliverableCount(final long to)
    {
        return undeliverable.getOrDefault(to, 0L);
    }

    /**
     * What it got so far, long messages once they are whole.
     *
     * @return the messages, in the order in which it got them.
     */
    public List<ReceivedMessage> messages()
    {
        return Collections.unmodifiableList(messages);
    }

    /** Texts of the messages that it got, in the order in which it got them. */
    public List<String> texts()
    {
        return messages.stream().map(ReceivedMessage::text).toList();
    }

    /**
     * What it was told to be lost.
     *
     * @return the gaps, in the order in which it got them.
     */
    public List<ReceivedGap> gaps()
    {
        return Collections.unmodifiableList(gaps);
    }

    /**
     * What it was told of members.
     *
     * @return the events, in the order in which it got them.
     */
    public List<MemberEvent> memberEvents()
    {
        return members.events();
    }

    /** Returns the name in a member's first join event, or null if the member is unknown or has expired. */
    public String nameAtJoin(final long nodeId)
    {
        return members.nameAtJoin(nodeId);
    }

    /**
     * Number of messages that it offered with success.
     *
     * @return the number.
     */
    public long offeredCount()
    {
        return offeredCount;
    }

    /**
     * Whether every live node has all that it offered.
     *
     * @return false if a message is under way, or was given up.
     */
    public boolean isConfirmed()
    {
        return confirmedPosition == publication.producerPosition() && unconfirmedPosition == 0;
    }

    /**
     * End of the last message that every live node has, as the engine says.
     *
     * @return the position in its publication ring.
     */
    @Override
    public long confirmedPosition()
    {
        return confirmedPosition;
    }

    /**
     * End of the last message that a live node may lack, as the engine says.
     *
     * @return the position in its publication ring.
     */
    @Override
    public long unconfirmedPosition()
    {
        return unconfirmedPosition;
    }

    /**
     * Why the engine closed it.
     *
     * @return one of {@link ClientPort}'s reasons, or 0 if it did not.
     */
    public int closedReason()
    {
        return closedReason;
    }

    /**
     * Whether the engine closed it, for whatever reason.
     *
     * @return true if it did.
     */
    public boolean isClosed()
    {
        return closedCount > 0;
    }

    /**
     * How often the engine said that it closed it.
     *
     * @return the number, which is never to be more than 1.
     */
    public int closedCount()
    {
        return closedCount;
    }

    /**
     * The node that it is attached to.
     *
     * @return the node.
     */
    public SimulatedNode node()
    {
        return node;
    }

    @Override
    public long id()
    {
        return id;
    }

    @Override
    public ManyToOneRingBuffer publication()
    {
        return publication;
    }

    @Override
    public ManyToOneRingBuffer delivery()
    {
        return delivery;
    }

    @Override
    public boolean isOrdered()
    {
        return isOrdered;
    }

    @Override
    public boolean deliversLocal()
    {
        return deliversOwn;
    }

    @Override
    public boolean fromRetained()
    {
        return fromRetained;
    }

    @Override
    public boolean isObserver()
    {
        return isObserver;
    }

    @Override
    public int[] topics()
    {
        return topics;
    }

    @Override
    public void onSettled(final long confirmed, final long givenUp)
    {
        if (confirmed < confirmedPosition || givenUp < unconfirmedPosition)
        {
            throw new AssertionError("a receipt was taken back");
        }
        node.note("client ", id + " is told of receipts up to " + confirmed + ", given up " + givenUp);
        confirmedPosition = confirmed;
        unconfirmedPosition = givenUp;
    }

    @Override
    public void onClosing(final int reason)
    {
        isTold = true;
    }

    @Override
    public void onClosed(final int reason)
    {
        node.note("closes client ", id + ", reason " + reason);
        closedReason = reason;
        closedCount++;
    }

    void onAttach(final SimulatedNode itsNode, final long itsId)
    {
        if (node != null)
        {
            throw new IllegalStateException("attached before");
        }
        node = itsNode;
        id = itsId;
        publication = TestPort.newRing(publicationLength);
        delivery = TestPort.newRing(deliveryLength);
        budgetNs = itsNode.network().nowNs();
        attachedNs = budgetNs;
    }

    long attachedNs()
    {
        return attachedNs;
    }

    /**
     * Poll all that there is, if it lives.
     */
    void resume()
    {
        if (!isDead)
        {
            rate(UNLIMITED);
        }
    }

    boolean isDead()
    {
        return isDead;
    }

    /**
     * Number of messages of which it was told that they are lost, or skipped.
     */
    long lostCount(final int cause)
    {
        return lostCounts[cause];
    }

    /**
     * Poll as much as the rate allows.
     *
     * @return the number of messages and gaps polled.
     */
    int poll(final long nowNs)
    {
        if (messagesPerSecond == UNLIMITED)
        {
            final long before = receivedCount + gaps.size();
            delivery.read(recordHandler);
            return (int)(receivedCount + gaps.size() - before);
        }

        budget = Math.min(budget + messagesPerSecond * (nowNs - budgetNs) / 1e9, Math.max(1, messagesPerSecond));
        budgetNs = nowNs;
        int polled = 0;
        while (budget >= 1)
        {
            // a record is a run of messages: what it holds beyond the budget is a debt
            final long before = receivedCount + gaps.size();
            if (delivery.read(recordHandler, 1) == 0)
            {
                break;
            }
            final int count = (int)(receivedCount + gaps.size() - before);
            budget -= count;
            polled += count;
        }

        return polled;
    }

    private void onRecord(final int typeId, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        if (DeliveryDescriptor.isBatch(typeId))
        {
            onRun(buffer, offset, length);
        }
        else if (typeId == DeliveryDescriptor.MEMBER_TYPE_ID)
        {
            members.onRecord(buffer, offset, length, receivedCount);
        }
        else if (typeId == DeliveryDescriptor.GAP_TYPE_ID && length == DeliveryDescriptor.GAP_LENGTH)
        {
            final ReceivedGap gap = new ReceivedGap(
                buffer.getLong(offset + DeliveryDescriptor.GAP_ORIGIN_OFFSET, ByteOrder.nativeOrder()),
                buffer.getLong(offset + DeliveryDescriptor.GAP_FIRST_OFFSET, ByteOrder.nativeOrder()),
                buffer.getLong(offset + DeliveryDescriptor.GAP_LAST_OFFSET, ByteOrder.nativeOrder()),
                buffer.getInt(offset + DeliveryDescriptor.GAP_CAUSE_OFFSET, ByteOrder.nativeOrder()),
                node.network().nowNs());
            node.note("client ", id + " is told of " + gap);
            gaps.add(gap);
            lostCounts[gap.cause()] += gap.last() - gap.first() + 1;
            if (gap.cause() == DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE)
            {
                undeliverable.merge(gap.origin(), gap.last(), Long::sum);
                node.directedLedger().onUndeliverable(node, gap.origin());
            }
            else if (gap.first() > Origin.MAX_SEQUENCE)
            {
                node.directedLedger().onGap(this, gap);
            }
            else
            {
                node.ledger().onGap(this, gap);
                node.onGap(gap, messagesPerSecond == UNLIMITED);
            }
        }
        else
        {
            throw new AssertionError("delivered a record of type " + typeId + " and length " + length);
        }
    }

    private void onRun(final MutableDirectBuffer buffer, final int offset, final int length)
    {
        if (PacketValidator.endOfBatch(buffer, offset, offset + length) != offset + length)
        {
            throw new AssertionError("delivered what is no run");
        }

        members.onMessage(BatchFlyweight.origin(buffer, offset));
        final int count = BatchFlyweight.count(buffer, offset);
        if (node.network().trace() != null)
        {
            final long first = BatchFlyweight.firstSequence(buffer, offset);
            node.note("client ", id + " gets " + Long.toHexString(BatchFlyweight.origin(buffer, offset)) + "/" + first +
                "-" + (first + count - 1));
        }
        int at = offset + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final boolean isPart = BatchFlyweight.isFragment(buffer, at);
            final int payloadAt = at + BatchFlyweight.ENTRY_HEADER_LENGTH;
            final byte[] payload = new byte[BatchFlyweight.entryLength(buffer, at)];
            buffer.getBytes(payloadAt, payload);
            at = payloadAt + payload.length;
            final ReceivedMessage message = new ReceivedMessage(
                BatchFlyweight.origin(buffer, offset),
                BatchFlyweight.firstSequence(buffer, offset) + i,
                BatchFlyweight.topic(buffer, offset),
                BatchFlyweight.publishedMs(buffer, offset),
                payload,
                node.network().nowNs());
            receivedCount++;
            if (isPart)
            {
                onPart(message, buffer, payloadAt);
            }
            else if (keepsMessages)
            {
                messages.add(message);
            }
            if (message.isPointToPoint())
            {
                node.directedLedger().onReceived(this, message);
            }
            else
            {
                node.ledger().onReceived(this, message);
            }
            if (message.isPointToPoint() && !isPart)
            {
                node.directedLedger().onWhole(this, message);
            }
        }
    }

    private void onPart(final ReceivedMessage part, final MutableDirectBuffer buffer, final int payloadAt)
    {
        final long first = part.sequence() - FragmentFlyweight.distance(buffer, payloadAt);
        // nobody knew the distance when it was offered
        Arrays.fill(part.payload(), FragmentFlyweight.DISTANCE_OFFSET, FragmentFlyweight.OFFSET_OFFSET, (byte)0);
        final TreeSet<Long> begun = incomplete.computeIfAbsent(part.origin(), (key) -> new TreeSet<>());
        if (!part.isPointToPoint())
        {
            begun.add(first);
        }
        if (assembler.add(part.origin(), part.sequence(), buffer, payloadAt, part.payload().length))
        {
            final byte[] payload = new byte[assembler.length()];
            assembler.message().getBytes(0, payload);
            final ReceivedMessage whole = new ReceivedMessage(
                part.origin(), assembler.sequence(), part.topic(), part.publishedMs(), payload, part.atNs());
            assembler.release();
            begun.remove(first);
            if (whole.isPointToPoint())
            {
                node.directedLedger().onWhole(this, whole);
            }
            else
            {
                node.ledger().onWhole(this, whole);
            }
            if (keepsMessages)
            {
                messages.add(whole);
            }
        }
    }

    /** Sequences at which long messages of an origin began of which it lacks parts. */
    Set<Long> incomplete(final long origin)
    {
        return incomplete.getOrDefault(origin, new TreeSet<>());
    }
}
