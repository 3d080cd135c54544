package io.hearsay.internal.core.security.handshake;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;

import io.hearsay.internal.core.wire.ControlFlyweight;
import org.agrona.DirectBuffer;

/**
 * Reassembles control messages. Fragments from different transmissions of a message are combined, so a message arrives
 * even if every transmission loses a fragment. When memory is exhausted, the oldest message is dropped.
 */
final class ControlAssembler
{
    static final int CAPACITY = 1024 * 1024;

    private final Map<Key, Partial> partials = new LinkedHashMap<>();
    private final Runnable dropHandler;
    private int length;

    private record Key(long source, long id, int kind, int length)
    {
    }

    private record Partial(byte[] message, BitSet received)
    {
    }

    ControlAssembler(final Runnable dropHandler)
    {
        this.dropHandler = dropHandler;
    }

    /**
     * Adds a well-formed fragment, and returns its message if that is complete and matches its ID, or null.
     *
     * @param source separates the messages of different senders.
     */
    byte[] add(final long source, final DirectBuffer buffer, final int offset)
    {
        final Key key = new Key(
            source, ControlFlyweight.id(buffer, offset), ControlFlyweight.kind(buffer, offset),
            ControlFlyweight.messageLength(buffer, offset));
        final Partial partial = partials.computeIfAbsent(key, this::allocate);
        final int index = ControlFlyweight.index(buffer, offset);
        buffer.getBytes(
            offset + ControlFlyweight.HEADER_LENGTH, partial.message, index * ControlFlyweight.DATA_LENGTH,
            ControlFlyweight.dataLength(key.length, index));
        partial.received.set(index);
        if (partial.received.cardinality() < ControlFlyweight.fragmentCount(key.length))
        {
            evictExcess();
            return null;
        }

        remove(key);
        if (ControlSender.idOf(partial.message) != key.id)
        {
            dropHandler.run();
            return null;
        }

        return partial.message;
    }

    /** Returns the number of bytes that incomplete messages occupy. */
    int length()
    {
        return length;
    }

    private Partial allocate(final Key key)
    {
        length += key.length;
        return new Partial(new byte[key.length], new BitSet());
    }

    private void evictExcess()
    {
        while (length > CAPACITY)
        {
            remove(partials.keySet().iterator().next());
            dropHandler.run();
        }
    }

    private void remove(final Key key)
    {
        partials.remove(key);
        length -= key.length;
    }
}
