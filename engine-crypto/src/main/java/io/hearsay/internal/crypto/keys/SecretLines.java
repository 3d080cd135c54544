package io.hearsay.internal.crypto.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Iterates over the lines of a key file, passphrase file or PEM file, and skips blank lines and comments. SECURITY.md
 * specifies the syntax. The lines are views of one array, which {@link #close} zeroes, so callers must not convert a
 * secret to a string. Invalid UTF-8 is decoded as U+FFFD, which no secret may contain.
 */
public final class SecretLines implements AutoCloseable
{
    private static final char BYTE_ORDER_MARK = '\ufeff';

    /** A comment needs a space before its text, because a generated password can also start with a number sign. */
    private static final Pattern IGNORED = Pattern.compile("\\h*+(#[#=*-]*+(\\h.*+)?)?");

    private final Path file;
    private final char[] text;
    private final int limit;
    private int position;
    private int number;

    /** Decodes the contents of a file, and zeroes the given array. */
    public SecretLines(final Path file, final byte[] bytes)
    {
        this.file = file;
        text = new char[bytes.length];
        final CharBuffer decoded = CharBuffer.wrap(text);
        UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).decode(ByteBuffer.wrap(bytes), decoded, true);
        limit = decoded.position();
        Arrays.fill(bytes, (byte)0);
    }

    /** Returns the next line including any surrounding whitespace, or null at the end of the file. */
    public CharBuffer next() throws IOException
    {
        while (position < limit)
        {
            number++;
            // Concatenated files have byte order marks after the first line.
            final int start = text[position] == BYTE_ORDER_MARK ? position + 1 : position;
            int end = start;
            while (end < limit && text[end] != '\n' && text[end] != '\r')
            {
                if (text[end++] == 0)
                {
                    throw error("contains UTF-16 or binary data. Save the file as UTF-8 text.");
                }
            }
            position = end + (end + 1 < limit && text[end] == '\r' && text[end + 1] == '\n' ? 2 : 1);

            final CharBuffer line = CharBuffer.wrap(text, start, end - start).slice();
            if (!IGNORED.matcher(line).matches())
            {
                return line;
            }
        }

        return null;
    }

    /** Returns the number of the current line, starting at 1. */
    public int number()
    {
        return number;
    }

    /** Creates an exception for the current line. The reason completes "Line N", and must not quote the line. */
    public FileSystemException error(final String reason)
    {
        return new FileSystemException(file.toString(), null, "Line " + number + " " + reason);
    }

    @Override
    public void close()
    {
        Arrays.fill(text, '\0');
    }
}
