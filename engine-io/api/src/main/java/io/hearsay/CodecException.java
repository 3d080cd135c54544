package io.hearsay;

import org.jspecify.annotations.Nullable;

/** Indicates that a {@link Codec} could not encode or decode a value. */
public final class CodecException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message a description of the failure.
     * @param cause   the underlying failure, or null.
     */
    public CodecException(final String message, final @Nullable Throwable cause)
    {
        super(message, cause);
    }
}
