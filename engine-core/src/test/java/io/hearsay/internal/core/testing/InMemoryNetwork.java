package io.hearsay.internal.core.testing;

import java.util.Arrays;
import java.util.SplittableRandom;

import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Connects agents on one thread through {@link InMemoryTransport} instances, and randomly drops, duplicates and
 * corrupts datagrams. A datagram is also dropped if the receiver's queue is full. The network allocates no memory after
 * construction, which makes it suitable for allocation tests.
 */
public final class InMemoryNetwork
{
    private static final int SLOTS = 512;
    private static final int SLOT_LENGTH = 2_048;
    private static final int MAX_DATAGRAM_LENGTH = 1_408;
    private static final int PER_MILLE = 1_000;

    private final SplittableRandom random;
    private final int lostPerMille;
    private final int faultsPerMille;
    private final Endpoint[] endpoints;

    /**
     * Creates a network with the given fault rates.
     *
     * @param count the number of endpoints.
     * @param random the source of randomness for the faults.
     * @param lostPerMille the number of datagrams per thousand to drop.
     * @param faultsPerMille the number of datagrams per thousand to duplicate. The same number is corrupted.
     */
    public InMemoryNetwork(
        final int count, final SplittableRandom random, final int lostPerMille, final int faultsPerMille)
    {
        this.random = random;
        this.lostPerMille = lostPerMille;
        this.faultsPerMille = faultsPerMille;
        endpoints = new Endpoint[count];
        for (int i = 0; i < count; i++)
        {
            endpoints[i] = new Endpoint(i);
        }
    }

    public PacketTransport transport(final int index)
    {
        return endpoints[index].transport;
    }

    private void forward(
        final int from, final Endpoint to, final DirectBuffer packet, final int offset, final int length)
    {
        final int roll = random.nextInt(PER_MILLE);
        if (roll >= lostPerMille)
        {
            to.receive(from, packet, offset, length);
            if (roll < lostPerMille + faultsPerMille)
            {
                to.receive(from, packet, offset, length);
            }
            else if (roll < lostPerMille + 2 * faultsPerMille)
            {
                to.corruptLast(random.nextInt(length));
            }
        }
    }

    private final class Endpoint
    {
        private final UnsafeBuffer[] slots = new UnsafeBuffer[SLOTS];
        private final InMemoryTransport transport;
        private int lastSlot;

        private Endpoint(final int index)
        {
            Arrays.setAll(slots, (i) -> new UnsafeBuffer(BufferUtil.allocateDirectAligned(SLOT_LENGTH, 64)));
            transport = new InMemoryTransport(
                SLOTS, MAX_DATAGRAM_LENGTH,
                (address, packet, offset, length) -> forward(index, endpoints[address], packet, offset, length));
        }

        private void receive(final int from, final DirectBuffer packet, final int offset, final int length)
        {
            if (!transport.isFull())
            {
                lastSlot = (lastSlot + 1) % SLOTS;
                slots[lastSlot].putBytes(0, packet, offset, length);
                transport.enqueue(from, slots[lastSlot], length);
            }
        }

        private void corruptLast(final int offset)
        {
            slots[lastSlot].putByte(offset, (byte)~slots[lastSlot].getByte(offset));
        }
    }
}
