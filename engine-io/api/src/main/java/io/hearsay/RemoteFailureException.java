package io.hearsay;

/** Indicates that the destination of a request could not produce a response. The message contains its reason. */
public final class RemoteFailureException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public RemoteFailureException(final String message)
    {
        super(message, null);
    }
}
