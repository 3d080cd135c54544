package io.hearsay;

/**
 * Indicates that an operation had no effect, because the {@linkplain HearsayBuilder#authorizationFile authorization
 * rules} do not allow it.
 */
public final class NotAuthorizedException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public NotAuthorizedException(final String message)
    {
        super(message, null);
    }
}
