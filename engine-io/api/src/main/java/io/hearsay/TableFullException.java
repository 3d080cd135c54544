package io.hearsay;

/** Indicates that a write had no effect, because this node has no table space left. */
public final class TableFullException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     */
    public TableFullException(final String message)
    {
        super(message, null);
    }
}
