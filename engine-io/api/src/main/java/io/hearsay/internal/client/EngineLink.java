package io.hearsay.internal.client;

import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.DoorbellLink;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Sends a client's commands and wake-ups to its engine. Thread-safe.
 */
record EngineLink(Host host, EngineFile engine, DoorbellLink doorbell, long clientId)
{
    private static final long COMMAND_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Sends a command without waiting. Returns false if the command ring is full. */
    boolean tryCommand(final int typeId)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandDescriptor.LENGTH]);
        command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, clientId);
        final boolean isWritten = engine.commands().write(typeId, command, 0, CommandDescriptor.LENGTH);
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

    /** Sends a command, retrying while the command ring is full. Returns false on timeout or if the engine closes. */
    boolean command(final int typeId, final AgentInvoker invoker)
    {
        final boolean[] isWritten = new boolean[1];
        new Wait(host, invoker, null).awaitUninterruptibly(() ->
        {
            isWritten[0] = tryCommand(typeId);
            return isWritten[0] || engine.activityMs() == EngineFileDescriptor.ACTIVITY_CLOSED;
        }, COMMAND_TIMEOUT_NS);

        return isWritten[0];
    }
}
