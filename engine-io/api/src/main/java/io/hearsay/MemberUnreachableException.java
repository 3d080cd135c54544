package io.hearsay;

/**
 * Indicates that the destination of a request or one-way message has left or cannot be reached, or that this node lost
 * the connection to its engine. The destination may have received the message.
 */
public final class MemberUnreachableException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public MemberUnreachableException(final String message)
    {
        super(message, null);
    }
}
