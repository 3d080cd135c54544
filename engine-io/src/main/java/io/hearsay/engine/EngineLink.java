package io.hearsay.engine;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.DoorbellLink;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends a client's attach and detach commands to its engine. Thread-safe.
 */
record EngineLink(Host host, EngineFile engine, DoorbellLink doorbell, long clientId)
{
    private static final long COMMAND_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PARK_NS = TimeUnit.MICROSECONDS.toNanos(50);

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

    /** Sends a command, retrying while the command ring is full. Returns false on timeout or if the engine closes. */
    boolean command(final int typeId, final AgentInvoker invoker)
    {
        final long deadlineNs = host.nanoTime() + COMMAND_TIMEOUT_NS;
        while (!tryCommand(typeId))
        {
            if (deadlineNs - host.nanoTime() < 0 || engine.activityMs() == EngineFileDescriptor.ACTIVITY_CLOSED)
            {
                return false;
            }
            pause(host, invoker);
        }

        return true;
    }

    /** Runs one engine duty cycle if an invoker is given, and otherwise parks the thread briefly. */
    static void pause(final Host host, final AgentInvoker invoker)
    {
        if (invoker != null)
        {
            invoker.invoke();
        }
        else
        {
            host.pause(PARK_NS);
        }
    }
}
