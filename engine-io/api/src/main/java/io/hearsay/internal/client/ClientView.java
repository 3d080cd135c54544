package io.hearsay.internal.client;

import io.hearsay.internal.core.counters.EngineField;

/** The part of a {@link NodeClient} that one component of the typed API uses. Thread-safe. */
public abstract class ClientView
{
    final NodeClient client;

    ClientView(final NodeClient client)
    {
        this.client = client;
    }

    public final boolean isConnected()
    {
        return client.isConnected();
    }

    public final void wakePoller()
    {
        client.wakePoller();
    }

    public final int maxMessageLength()
    {
        return client.api().maxMessageLength();
    }

    /** Returns true if the engine has begun a graceful shutdown. */
    public final boolean isEngineClosing()
    {
        return client.field(EngineField.CLOSING) != 0;
    }

    final Attachment attachment()
    {
        return client.attachment();
    }
}
