package io.hearsay;

/**
 * Indicates that an operation was not accepted in time, because members or the engine could not keep up, or because the
 * calling thread was interrupted. The operation had no effect and can be retried.
 */
public final class BackPressureException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public BackPressureException(final String message)
    {
        super(message, null);
    }
}
