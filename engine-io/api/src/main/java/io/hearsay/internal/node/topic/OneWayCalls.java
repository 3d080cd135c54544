package io.hearsay.internal.node.topic;

import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.node.callback.Registrations.Registration;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.LongArrayList;

/**
 * Counts the one-way messages that wait in mailboxes, or for the notice of their loss. A closing engine waits for them.
 * Thread-safe.
 */
public final class OneWayCalls
{
    private final NodeClient client;
    private final Long2LongCounterMap countsBySender = new Long2LongCounterMap(0);
    private int count;

    public OneWayCalls(final NodeClient client)
    {
        this.client = client;
    }

    /** A call that the mailbox either runs or closes. */
    record Call(OneWayCalls owner, DiscardedMessages.Queued message, Registration registration, Runnable listener)
        implements Runnable, AutoCloseable
    {
        @Override
        public void run()
        {
            final boolean isEnded = registration.isEnded();
            if (isEnded)
            {
                message.release();
            }
            close();
            if (!isEnded)
            {
                listener.run();
            }
        }

        @Override
        public void close()
        {
            owner.add(message.senderId, -1);
        }
    }

    /** Counts a message until the returned call is run or closed. */
    Call newCall(final Registration registration, final DiscardedMessages.Queued message, final Runnable listener)
    {
        message.hold();
        add(message.senderId, 1);
        return new Call(this, message, registration, listener);
    }

    synchronized boolean isEmpty()
    {
        return count == 0;
    }

    /** Notifies the senders of the waiting messages. Returns false if any notification could not be sent. */
    synchronized boolean notifySenders()
    {
        final LongArrayList senderIds = new LongArrayList();
        countsBySender.forEach((senderId, waiting) -> senderIds.addLong(senderId));
        senderIds.removeIfLong(client.requests()::announceUndelivered);
        return senderIds.isEmpty();
    }

    synchronized void add(final long senderId, final int delta)
    {
        countsBySender.addAndGet(senderId, delta);
        count += delta;
        client.connection().undeliveredCount(count);
    }
}
