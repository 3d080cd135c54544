package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes I/O errors in words: many of the JDK's exceptions have only the file's name as their message. */
public final class FileFailure
{
    private FileFailure()
    {
    }

    /** One line, which names the file if the exception does. */
    public static String describe(final IOException ex)
    {
        final String text = ex instanceof FileSystemException named && named.getFile() != null ?
            named.getFile() + reason(named) : ex.getMessage();
        return text == null ? ex.toString() : text;
    }

    private static String reason(final FileSystemException ex)
    {
        final String reason = ex.getReason();
        if (reason != null)
        {
            // Hearsay's reasons continue a sentence that starts with the name; the system's start with a capital.
            return (Character.isUpperCase(reason.charAt(0)) || reason.startsWith("there ") ? ": " : " ") + reason;
        }

        return ex instanceof AccessDeniedException ? ": permission denied" :
            ex instanceof NoSuchFileException ? " does not exist" :
            ex instanceof NotDirectoryException ? " is no directory" :
            ex instanceof FileAlreadyExistsException ? " exists already" : ": " + ex.getClass().getSimpleName();
    }
}
