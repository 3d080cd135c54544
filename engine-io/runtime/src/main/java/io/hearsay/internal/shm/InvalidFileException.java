package io.hearsay.internal.shm;

import java.io.IOException;
import java.io.Serial;

/**
 * Thrown when a file is truncated or corrupt, has unsafe permissions, or has an unsupported layout version.
 */
public final class InvalidFileException extends IOException
{
    @Serial
    private static final long serialVersionUID = 1L;

    public InvalidFileException(final String message)
    {
        super(message);
    }
}
