package io.hearsay.perf.link;

import java.io.IOException;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * The protocol under test in an {@link Endpoint}. The receiver's transport passes messages to a {@link DeliveryLog}.
 */
interface Transport extends AutoCloseable
{
    /** Sends the messages of one stream from one thread. */
    interface Channel
    {
        /** Sends the whole buffer as one message, and blocks during back pressure. */
        void send(UnsafeBuffer message) throws IOException;
    }

    /** Blocks until the given number of endpoints, including this one, can communicate. */
    void awaitEndpoints(int count);

    /** Opens a new Hearsay client or TCP connection. */
    Channel openChannel() throws IOException;

    @Override
    void close();
}
