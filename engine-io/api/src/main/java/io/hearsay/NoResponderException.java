package io.hearsay;

/** Indicates that a request was not executed, because its destination is overloaded or does not serve the endpoint. */
public final class NoResponderException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public NoResponderException(final String message)
    {
        super(message, null);
    }
}
