package io.hearsay;

/**
 * Indicates that a table read could not be answered, because the node has not copied the cluster's tables yet and so
 * cannot know that a key is absent. The read can be retried.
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
