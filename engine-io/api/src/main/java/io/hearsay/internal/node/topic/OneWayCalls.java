package io.hearsay.internal.node.topic;

import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.node.callback.Registrations.Registration;

/** Counts the one-way messages that wait in mailboxes, for which a closing engine waits. Thread-safe. */
public final class OneWayCalls
{
    private final EngineClient client;
    private int count;

    public OneWayCalls(final EngineClient client)
    {
        this.client = client;
    }

    /** A call that the mailbox either runs or closes. */
    record Call(OneWayCalls owner, Registration registration, Runnable listener) implements Runnable, AutoCloseable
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
            owner.add(-1);
        }
    }

    void submit(final Registration registration, final int length, final Runnable listener)
    {
        add(1);
        registration.mailbox().submit(length, new Call(this, registration, listener));
    }

    private synchronized void add(final int delta)
    {
        count += delta;
        client.undeliveredCount(count);
    }
}
