package io.hearsay.internal.shm;

import java.io.IOException;
import java.io.Serial;

/** A file is truncated, corrupt, or of another layout version. */
public final class InvalidFileException extends IOException
{
    @Serial
    private static final long serialVersionUID = 1L;

    public InvalidFileException(final String message)
    {
        super(message);
    }
}
