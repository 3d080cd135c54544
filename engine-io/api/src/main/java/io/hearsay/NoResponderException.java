package io.hearsay;

/**
 * Indicates that a request was not executed, because its destination is overloaded or does not serve the endpoint. The
 * error handler also receives it if the destination of a one-way message has no subscriber.
 */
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
