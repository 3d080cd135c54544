package io.hearsay.system.swarm;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.log.LogBudget;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.system.fixture.CompromisedMember;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.time.Duration.ofMillis;

/**
 * A member that tries to make a victim accept altered batches of a publisher. While the victim cannot pull, the forger
 * fills its reorder space with genuine batches. One packet then displaces the last of them, and offers an altered copy.
 * A delivery of that copy violates {@code CORRUPT_MESSAGE}.
 */
final class Forger
{
    private static final Duration OUTAGE = ofMillis(1_400);
    private static final int MESSAGE_LENGTH = 700;
    private static final int PACKETS_PER_STEP = 64;
    private static final int MAX_STEPS = 200;

    private final Cluster cluster;
    private final CompromisedMember member;
    private final NodeComponents victim;
    private final long publisherId;

    private Forger(final Cluster cluster, final int slot, final int publisherSlot, final int victimSlot)
    {
        this.cluster = cluster;
        member = new CompromisedMember(cluster.node(slot).hearsay());
        victim = CompromisedMember.engineOf(cluster.node(victimSlot).hearsay());
        publisherId = CompromisedMember.engineOf(cluster.node(publisherSlot).hearsay()).localNode.id();
    }

    /** Runs the attack among three running nodes. Returns true if it has met a full reorder space. */
    static boolean attack(final Cluster cluster, final int slot, final int publisherSlot, final int victimSlot)
    {
        final Forger forger = new Forger(cluster, slot, publisherSlot, victimSlot);
        cluster.log(cluster.node(slot) + " forges batches of " + cluster.node(publisherSlot));
        cluster.network().partitionOutbound(OUTAGE, victimSlot);
        cluster.network().breakPath(publisherSlot, victimSlot, OUTAGE);
        final long reorderCapacity = forger.victim.store.budget().reorderCapacity();
        cluster.node(publisherSlot).publish((int)(reorderCapacity / MESSAGE_LENGTH), MESSAGE_LENGTH);
        cluster.run(ofMillis(1_100));

        final boolean isFull = forger.fillReorderSpace();
        for (int i = 0; i < 5; i++)
        {
            forger.forge();
        }
        return isFull;
    }

    private boolean fillReorderSpace()
    {
        for (int step = 0; step < MAX_STEPS; step++)
        {
            final List<byte[]> missing = missingBatches(2 + PACKETS_PER_STEP);
            if (missing.size() <= 2)
            {
                return false;
            }
            if (LogBudget.footprint(missing.get(2).length, 1) > victim.store.budget().reorderSpace())
            {
                return true;
            }
            missing.stream().skip(2).forEach(batch -> send(List.of(batch)));
            cluster.run(ofMillis(2));
        }
        return false;
    }

    /** Sends the first two missing batches in reverse order, and then altered copies of later batches. */
    private void forge()
    {
        final List<byte[]> missing = missingBatches(3);
        if (missing.size() == 3)
        {
            final List<byte[]> batches = new ArrayList<>(List.of(missing.get(1), missing.get(0)));
            for (final byte[] batch : List.of(batchOf(lastHeld()), missing.get(2)))
            {
                batches.add(altered(batch));
            }
            send(batches);
        }
    }

    private long lastHeld()
    {
        final Origin stream = victim.store.origins().find(publisherId);
        long sequence = stream.window.highest();
        while (sequence > stream.window.contiguous() && stream.window.nextMissing(sequence) == sequence)
        {
            sequence--;
        }
        return sequence;
    }

    /** Returns the first batches that the victim is missing, as far as the forger has them. */
    private List<byte[]> missingBatches(final int limit)
    {
        final Origin stream = victim.store.origins().find(publisherId);
        final List<byte[]> batches = new ArrayList<>();
        long sequence = 0;
        while (stream != null && batches.size() < limit)
        {
            final byte[] batch = batchOf(stream.window.nextMissing(sequence));
            if (batch.length == 0)
            {
                break;
            }
            batches.add(batch);
            final DirectBuffer buffer = new UnsafeBuffer(batch);
            sequence = BatchFlyweight.firstSequence(buffer, 0) + BatchFlyweight.count(buffer, 0);
        }
        return batches;
    }

    /** Returns the publisher's batch with a given message from the forger's log, or an empty array. */
    private byte[] batchOf(final long sequence)
    {
        final Origin stream = member.engine().store.origins().find(publisherId);
        final int record = stream == null ? -1 : member.engine().store.index().get(stream.index(), sequence);
        if (record < 0)
        {
            return new byte[0];
        }

        final DirectBuffer log = member.engine().store.log().buffer();
        final byte[] batch = new byte[RecordDescriptor.length(log, record) - RecordDescriptor.BODY_OFFSET];
        log.getBytes(record + RecordDescriptor.BODY_OFFSET, batch);
        return batch;
    }

    /** Changes the last byte of the last message. */
    private static byte[] altered(final byte[] batch)
    {
        if (batch.length > 0)
        {
            final DirectBuffer buffer = new UnsafeBuffer(batch);
            final int count = BatchFlyweight.count(buffer, 0);
            batch[BatchFlyweight.skipEntries(buffer, BatchFlyweight.HEADER_LENGTH, count) - 1] ^= 1;
        }
        return batch;
    }

    private void send(final List<byte[]> batches)
    {
        final ByteArrayOutputStream body = new ByteArrayOutputStream();
        batches.forEach(body::writeBytes);
        if (body.size() <= member.engine().sender.bodyLength(PacketFlyweight.MAX_PACKET_LENGTH))
        {
            member.send(victim.localNode.id(), PacketFlyweight.PULL_RESPONSE, body.toByteArray());
        }
    }
}
