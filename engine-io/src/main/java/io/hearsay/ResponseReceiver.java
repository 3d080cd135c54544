package io.hearsay;

import io.hearsay.internal.keys.KeyringResponse;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;
import org.agrona.concurrent.broadcast.BroadcastReceiver;

/** Finds the answer to a command in the engine's broadcasts, copied before the engine overwrites it. One thread. */
final class ResponseReceiver
{
    private static final int LIMIT = 256;

    private final UnsafeBuffer response = new UnsafeBuffer(new byte[KeyringResponse.MAX_LENGTH]);
    private final BroadcastReceiver receiver;
    private final int capacity;

    ResponseReceiver(final AtomicBuffer buffer)
    {
        receiver = new BroadcastReceiver(buffer);
        capacity = buffer.capacity() - BroadcastBufferDescriptor.TRAILER_LENGTH;
    }

    /** The answer to a command, or null if there is none yet. */
    KeyringResponse poll(final long correlationId)
    {
        KeyringResponse found = null;
        for (int i = 0; i < LIMIT && found == null && receiver.receiveNext(); i++)
        {
            found = read(correlationId);
        }

        return found;
    }

    /** How often answers were overwritten before they were read. */
    long missedCount()
    {
        return receiver.lappedCount();
    }

    private KeyringResponse read(final long correlationId)
    {
        final int offset = receiver.offset();
        final int length = receiver.length();
        if (receiver.typeId() != KeyringResponse.TYPE_ID || length < KeyringResponse.BODY_OFFSET ||
            length > KeyringResponse.MAX_LENGTH || offset > capacity - length)
        {
            return null;
        }

        response.putBytes(0, receiver.buffer(), offset, length);
        return receiver.validate() && response.getLong(KeyringResponse.CORRELATION_ID_OFFSET) == correlationId ?
            KeyringResponse.decode(response, 0, length) : null;
    }
}
