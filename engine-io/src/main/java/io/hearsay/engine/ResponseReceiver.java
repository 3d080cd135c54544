package io.hearsay.engine;

import io.hearsay.internal.keys.KeyringResponse;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;
import org.agrona.concurrent.broadcast.BroadcastReceiver;

/**
 * Reads responses to key management commands from the engine's broadcast buffer. Each response is copied before it is
 * decoded, because the engine can overwrite it. This class is not thread-safe.
 */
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

    /** Returns the response with the given correlation ID, or null if it has not arrived yet. */
    KeyringResponse poll(final long correlationId)
    {
        KeyringResponse found = null;
        for (int i = 0; i < LIMIT && found == null && receiver.receiveNext(); i++)
        {
            found = read(correlationId);
        }

        return found;
    }

    /** Returns the number of times that the engine overwrote command responses before this receiver had read them. */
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
