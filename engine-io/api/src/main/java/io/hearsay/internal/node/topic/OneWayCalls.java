package io.hearsay.internal.node.topic;

import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.node.callback.Registrations.Registration;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.LongArrayList;

/** Counts the one-way messages that wait in mailboxes, for which a closing engine waits. Thread-safe. */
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
    record Call(OneWayCalls owner, long senderId, Registration registration, Runnable listener)
        implements Runnable, AutoCloseable
    {
        @Override
        public void run()
        {
            close();
            if (!registration.isEnded())
            {
                listener.run();
            }
        }

        @Override
        public void close()
        {
            owner.add(senderId, -1);
        }
    }

    void submit(final Registration registration, final long senderId, final int length, final Runnable listener)
    {
        add(senderId, 1);
        registration.mailbox().submit(length, new Call(this, senderId, registration, listener));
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
        senderIds.removeIfLong(client::announceUndelivered);
        return senderIds.isEmpty();
    }

    private synchronized void add(final long senderId, final int delta)
    {
        countsBySender.addAndGet(senderId, delta);
        count += delta;
        client.undeliveredCount(count);
    }
}
