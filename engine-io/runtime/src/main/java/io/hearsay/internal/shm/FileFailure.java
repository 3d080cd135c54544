package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Produces readable descriptions of I/O errors, because many JDK exceptions have only a file name as their message.
 */
public final class FileFailure
{
    private FileFailure()
    {
    }

    /** Returns a one-line description of the error, including the file name if the exception provides it. */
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
            // Choose the separator between the file name and the error text. Text from the operating system is
            // capitalized and needs a colon: "FILE: Permission denied". Text from Hearsay is lowercase and needs only a
            // space: "FILE is locked".
            return (Character.isUpperCase(reason.charAt(0)) ? ": " : " ") + reason;
        }

        if (ex instanceof AccessDeniedException)
        {
            return ": permission denied";
        }
        if (ex instanceof NoSuchFileException)
        {
            return " does not exist";
        }
        if (ex instanceof NotDirectoryException)
        {
            return " is not a directory";
        }
        return ex instanceof FileAlreadyExistsException ? " already exists" : ": " + ex.getClass().getSimpleName();
    }
}
