package io.hearsay.internal.client.connection;

import io.hearsay.internal.host.EventSource;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.shm.ClientEvents;

/** Lets a client's threads sleep until the engine reports one of the given {@link ClientEvents}. Thread-safe. */
record ClientEventSource(Attachment attachment, Signal signal, int events) implements EventSource
{
    @Override
    public long prepare()
    {
        final long token = signal.prepare();
        attachment.current().awaitEvents(events);
        return token;
    }

    @Override
    public void await(final long token, final long timeoutNs)
    {
        final ClientConnection connection = attachment.current();
        // The engine does not know about a client that has lost its connection, which is woken when it reattaches.
        final boolean mustPoll = !connection.link.doorbell().listen() && connection.isConnected();
        final long limitNs;
        if (mustPoll)
        {
            limitNs = Signal.POLL_INTERVAL_NS;
        }
        else if (attachment.isManualKeepAlive)
        {
            limitNs = connection.heartbeatIntervalNs;
        }
        else
        {
            limitNs = HeartbeatTiming.MAX_SLEEP_NS;
        }
        signal.await(token, Math.min(timeoutNs, limitNs));
    }
}
