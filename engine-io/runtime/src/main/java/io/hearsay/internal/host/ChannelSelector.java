package io.hearsay.internal.host;

import java.io.IOException;
import java.nio.channels.SelectableChannel;

/** The selector in which an idle engine waits for datagrams and for its clients. */
public interface ChannelSelector
{
    /**
     * Blocks until a channel is ready, {@link #wakeUp()} is called or the timeout ends. The timeout is rounded up to
     * whole milliseconds. Only the engine's thread may call this method.
     */
    void select(long timeoutNs);

    /** Makes the current or next call of {@link #select} return. Any thread may call this method at any time. */
    void wakeUp();

    /** Runs a handler on the engine's thread whenever a non-blocking channel is ready for the given operations. */
    void register(SelectableChannel channel, int operations, Runnable handler) throws IOException;
}
