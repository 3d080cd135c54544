package io.hearsay.internal.node;

/** The queue of calls to one application listener. The calls run in order and one at a time. */
interface Mailbox
{
    /**
     * Queues a call whose payload occupies <code>length</code> bytes. The call may not start before the next
     * {@link Dispatcher#flush()}.
     */
    void submit(int length, Runnable callback);

    /** Returns true if the listener is blocked and has used up its share of memory, so that calls must be dropped. */
    boolean isBacklogFull();

    /** Called when the subscription has ended, after which the queued calls no longer run application code. */
    default void onUnsubscribed()
    {
    }
}
