package io.hearsay;

import org.jspecify.annotations.Nullable;

/** The base class of the failures that operations on a {@link Hearsay} node report. */
public abstract class HearsayException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     * @param cause   the underlying failure, or null.
     */
    protected HearsayException(final String message, final @Nullable Throwable cause)
    {
        super(message, cause);
    }
}
