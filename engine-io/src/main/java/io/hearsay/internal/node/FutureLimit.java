package io.hearsay.internal.node;

import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.client.EngineClient;

/**
 * Limits the heap that a node's incomplete futures occupy. The engine's buffers cannot limit it, because a receipt or a
 * request stays pending after its message has left them. Concurrent callers can exceed the limit by one future each.
 * Thread-safe.
 */
final class FutureLimit
{
    /** The receipts for this many messages occupy about 30 MB. */
    private static final int MAX_INCOMPLETE = 256 * 1024;

    /** A pending request occupies as much heap as this many receipts. */
    static final int REQUEST_WEIGHT = 4;

    private final EngineClient client;
    private final FutureCompleter completer;
    private final Workers workers;
    private final AtomicInteger pendingWeight = new AtomicInteger();

    FutureLimit(final EngineClient client, final FutureCompleter completer, final Workers workers)
    {
        this.client = client;
        this.completer = completer;
        this.workers = workers;
    }

    /** Records a future whose outcome is not yet known. A receipt has the weight 1. */
    void onPending(final int weight)
    {
        pendingWeight.addAndGet(weight);
    }

    /** Records that pending futures with the given total weight have been passed to the completer. */
    void onSettled(final int weight)
    {
        pendingWeight.addAndGet(-weight);
    }

    /**
     * Returns true if the calling thread must wait before it starts an operation that has a future. Callback threads
     * have twice the limit, because they complete the futures for which other callers wait. An engine's thread that
     * runs callbacks never waits, because it also detects the outcomes.
     */
    boolean isReached()
    {
        final int count = pendingWeight.get() + completer.queuedCount();
        return count >= MAX_INCOMPLETE && (count >= 2 * MAX_INCOMPLETE || !workers.isCurrentThread()) &&
            !client.isEngineThread();
    }
}
