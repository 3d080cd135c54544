package io.hearsay;

/**
 * Indicates that a table read or a call of {@link Counters} could not be answered, because the node cannot know that a
 * key is absent or that a total is complete. Either it has not copied the cluster's tables yet, or it is missing
 * entries because its store is full. The call has had no effect, and can be retried.
 *
 * @see Hearsay#awaitInitialSync
 */
public final class NotSyncedException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public NotSyncedException(final String message)
    {
        super(message, null);
    }
}
