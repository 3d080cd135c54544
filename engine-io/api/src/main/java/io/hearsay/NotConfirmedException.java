package io.hearsay;

/** Indicates that a message or table write may have reached some, all or none of the members. */
public final class NotConfirmedException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public NotConfirmedException(final String message)
    {
        super(message, null);
    }
}
