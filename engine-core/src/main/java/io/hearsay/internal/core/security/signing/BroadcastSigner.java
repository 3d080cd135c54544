package io.hearsay.internal.core.security.signing;

/** Signs this node's broadcasts, so that other nodes can pass them on. */
public interface BroadcastSigner
{
    /** Returns the number of bytes that signing adds to a batch. */
    int overheadLength();

    /** Queues a batch that has been appended to the log with an empty authenticator. */
    void onBatch(long origin, long firstSequence);

    /** Signs queued batches, and returns the work count. Arms the push timer for the batches that remain. */
    int onCycle(boolean isRelaying);

    /** Signs all remaining batches on the calling thread. */
    void close();
}
