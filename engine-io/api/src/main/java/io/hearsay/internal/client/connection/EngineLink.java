package io.hearsay.internal.client.connection;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.DoorbellLink;
import io.hearsay.internal.shm.EngineFile;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Sends a client's commands and wake-ups to its engine. Thread-safe.
 */
record EngineLink(EngineFile engine, DoorbellLink doorbell, long clientId)
{
    /** Sends the attach command without waiting. Returns false if the command ring is full. */
    boolean tryAttach()
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandDescriptor.LENGTH]);
        command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, clientId);
        final boolean isWritten =
            engine.commands().write(CommandDescriptor.ATTACH_TYPE_ID, command, 0, CommandDescriptor.LENGTH);
        wakeEngine();
        return isWritten;
    }

    /** Wakes the engine if it is asleep. Costs one read otherwise. See {@link EngineFile#takeAsleep()}. */
    void wakeEngine()
    {
        if (engine.takeAsleep())
        {
            doorbell.wakeEngine();
        }
    }

    /** Wakes the engine if it may be waiting for the space that the client has freed after the given position. */
    void onDeliveriesRead(final RingBuffer delivery, final long position)
    {
        VarHandle.fullFence();
        if (engine.isAsleep() &&
            DeliveryDescriptor.mayBlockEngine(delivery.producerPosition() - position, delivery.capacity()))
        {
            wakeEngine();
        }
    }
}
