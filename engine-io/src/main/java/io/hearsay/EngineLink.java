package io.hearsay;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends a client's commands to its engine. Any thread. */
record EngineLink(Host host, EngineFile engine, long clientId)
{
    private static final long COMMAND_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PARK_NS = TimeUnit.MICROSECONDS.toNanos(50);

    /** Send a command if there is room for it now. */
    boolean tryCommand(final int typeId)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandDescriptor.LENGTH]);
        command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, clientId);
        return engine.commands().write(typeId, command, 0, CommandDescriptor.LENGTH);
    }

    /** Send a command, waiting a little for room. False if there was none, or the engine is closed. */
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

    /** Wait a moment, or run the engine if this thread has its invoker. */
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
