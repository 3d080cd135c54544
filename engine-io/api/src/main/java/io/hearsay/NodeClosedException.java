package io.hearsay;

/** Indicates that the node has been closed or has failed. */
public final class NodeClosedException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public NodeClosedException(final String message)
    {
        super(message, null);
    }
}
