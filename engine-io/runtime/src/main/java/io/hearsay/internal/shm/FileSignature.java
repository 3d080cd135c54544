package io.hearsay.internal.shm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/** Classifies a file by its first eight bytes, so that a user's file is not mistaken for a leftover and deleted. */
public enum FileSignature
{
    /** The file is missing or has no content. */
    EMPTY,

    /** The file starts with zeros, as it does if its creator crashed before writing the header. */
    ZEROS,

    /** The file starts with one of Hearsay's magic numbers. */
    HEARSAY,

    /** The file has other content, or is a directory or a link. */
    OTHER;

    /** The ASCII bytes of "HEARSAY". The remaining byte of a magic number identifies the file type. */
    private static final long MAGIC_PREFIX = 0x48_4541_5253_4159L;

    /** Reads a file's signature. It must not be a lock file, because closing it would release the lock. */
    public static FileSignature of(final Path file) throws IOException
    {
        try
        {
            final BasicFileAttributes attributes =
                Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
            if (attributes.isDirectory() || attributes.isSymbolicLink())
            {
                return OTHER;
            }
            if (attributes.isOther() || attributes.size() == 0)
            {
                return EMPTY;
            }

            try (InputStream in = Files.newInputStream(file))
            {
                final long magic = ByteBuffer.allocate(Long.BYTES).put(in.readNBytes(Long.BYTES)).getLong(0);
                if (magic >>> Byte.SIZE == MAGIC_PREFIX || Long.reverseBytes(magic) >>> Byte.SIZE == MAGIC_PREFIX)
                {
                    return HEARSAY;
                }
                return magic == 0 ? ZEROS : OTHER;
            }
        }
        catch (final NoSuchFileException ignore)
        {
            return EMPTY;
        }
    }

    /** Returns true if the signature is sufficient to show that deleting the file loses none of the user's data. */
    public boolean isDisposable()
    {
        return this == EMPTY || this == HEARSAY;
    }

    /** Returns the error for a user's file that has a reserved name. */
    public static FileSystemException conflict(final Path file)
    {
        return new FileSystemException(file.toString(), null,
            "is not a Hearsay file, but Hearsay needs its name. Move the file or choose another directory.");
    }
}
