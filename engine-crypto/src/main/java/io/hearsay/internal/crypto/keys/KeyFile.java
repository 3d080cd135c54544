package io.hearsay.internal.crypto.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Reads and generates key files. Each of a key file's {@link SecretLines} is a 32-byte secret as 64 hexadecimal digits,
 * and only its owner may read it. Error messages never include the file's contents.
 */
public final class KeyFile
{
    private static final int DIGITS = 2 * ClusterKey.LENGTH;
    private static final int MAX_LENGTH = 4_096;
    private static final Pattern KEY = Pattern.compile("\\h*+(\\p{XDigit}{" + DIGITS + "})\\h*+");
    private static final byte[] DIGIT_OF = "0123456789abcdef".getBytes(US_ASCII);

    private KeyFile()
    {
    }

    /** Reads the first key of a file. The caller must close it. */
    public static ClusterKey read(final Path file) throws IOException
    {
        final List<ClusterKey> keys = readAll(file);
        keys.stream().skip(1).forEach(ClusterKey::close);
        return keys.get(0);
    }

    /** Reads all keys of a file, of which there is at least one. The caller must close them. */
    public static List<ClusterKey> readAll(final Path file) throws IOException
    {
        final List<ClusterKey> keys = new ArrayList<>();
        try (SecretLines lines = new SecretLines(file, SecretFile.read(file, MAX_LENGTH, "key file")))
        {
            for (CharBuffer line = lines.next(); line != null; line = lines.next())
            {
                final Matcher key = KEY.matcher(line);
                if (!key.matches())
                {
                    throw lines.error(
                        "is not a key. Each line must either have only " + DIGITS + " hexadecimal digits, or be a " +
                        "comment that starts with '# '. Generate a key file with 'hearsay keygen FILE'.");
                }
                keys.add(parse(line, key.start(1)));
            }
        }
        catch (final IOException ex)
        {
            keys.forEach(ClusterKey::close);
            throw ex;
        }
        if (keys.isEmpty())
        {
            throw new FileSystemException(
                file.toString(), null, "The key file contains no key. Add a line of " + DIGITS +
                " hexadecimal digits, or generate a key file with 'hearsay keygen FILE'.");
        }

        return keys;
    }

    /**
     * Writes a random key to a new file, atomically if the file system supports hard links. Fails if the file exists.
     */
    public static void generate(final Path file) throws IOException
    {
        final byte[] key = new byte[ClusterKey.LENGTH];
        new SecureRandom().nextBytes(key);
        final byte[] text = format(key);
        final Path tempFile = createTempFile(file, ".hearsay-key", "rw-------");
        try
        {
            write(tempFile, text);
            publish(tempFile, file, text);
        }
        finally
        {
            Files.deleteIfExists(tempFile);
            Arrays.fill(text, (byte)0);
            Arrays.fill(key, (byte)0);
        }
    }

    /** Creates a temporary file next to the given file. A failure reports the directory, not the temporary name. */
    public static Path createTempFile(final Path file, final String prefix, final String permissions) throws IOException
    {
        final Path directory = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory))
        {
            throw new NoSuchFileException(
                directory.toString(), null, "No such directory. Create it or choose another path.");
        }
        if (!Files.isWritable(directory))
        {
            throw new AccessDeniedException(
                directory.toString(), null, "The directory is not writable. Choose another path.");
        }

        return Files.createTempFile(directory, prefix, null, PathCheck.ownerOnly(file, permissions));
    }

    private static void publish(final Path tempFile, final Path file, final byte[] text) throws IOException
    {
        try
        {
            // Use a hard link instead of an atomic move, which could overwrite an existing key file.
            Files.createLink(file, tempFile);
        }
        catch (final FileAlreadyExistsException ignore)
        {
            throw alreadyExists(file);
        }
        catch (final UnsupportedOperationException | FileSystemException noLinks)
        {
            try
            {
                Files.createFile(file, PathCheck.ownerOnly(file, "rw-------"));
            }
            catch (final FileAlreadyExistsException ignore)
            {
                throw alreadyExists(file);
            }
            try
            {
                write(file, text);
            }
            catch (final IOException ex)
            {
                Files.deleteIfExists(file);
                throw ex;
            }
        }
    }

    private static void write(final Path file, final byte[] text) throws IOException
    {
        try (FileChannel channel = FileChannel.open(file, WRITE))
        {
            final ByteBuffer source = ByteBuffer.wrap(text);
            while (source.hasRemaining())
            {
                channel.write(source);
            }
            channel.force(true);
        }
    }

    private static FileAlreadyExistsException alreadyExists(final Path file)
    {
        return new FileAlreadyExistsException(
            file.toString(), null,
            "The file already exists, and key files are never overwritten. Remove it or choose another name.");
    }

    private static ClusterKey parse(final CharBuffer line, final int offset)
    {
        final byte[] key = new byte[ClusterKey.LENGTH];
        for (int i = 0; i < key.length; i++)
        {
            key[i] = (byte)HexFormat.fromHexDigits(line, offset + 2 * i, offset + 2 * i + 2);
        }

        return ClusterKey.take(key);
    }

    private static byte[] format(final byte[] key)
    {
        final byte[] text = new byte[DIGITS + 1];
        for (int i = 0; i < key.length; i++)
        {
            text[2 * i] = DIGIT_OF[key[i] >>> 4 & 0xf];
            text[2 * i + 1] = DIGIT_OF[key[i] & 0xf];
        }
        text[DIGITS] = '\n';
        return text;
    }
}
