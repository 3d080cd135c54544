package io.hearsay.internal.crypto.certificate;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.internal.crypto.keys.SecretLines;

/** A block of a PEM file (RFC 7468), and the number of its first line. */
record PemBlock(String type, byte[] content, int lineNumber)
{
    /** Also matches a boundary whose letter case or hyphens an editor has changed. */
    private static final Pattern BOUNDARY =
        Pattern.compile("(---|[\\p{Pd}&&[^-]]-?-?)\\h?(BEGIN|END)\\h|(?i:-----(BEGIN|END)\\h)");
    private static final Pattern BEGIN = Pattern.compile("\\h*+-----BEGIN ([A-Z0-9 #.]{1,64})-----\\h*+");
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/= \\t]++");
    private static final Pattern ENCRYPTION_HEADER = Pattern.compile("\\h*+Proc-Type:");

    /**
     * Parses the contents of a file, and zeroes the given array. Text between blocks is ignored, unless it contains a
     * block boundary, because a damaged block must not be skipped.
     */
    static List<PemBlock> parse(final Path file, final byte[] bytes) throws IOException
    {
        final List<PemBlock> blocks = new ArrayList<>();
        final ByteBuffer base64 = ByteBuffer.allocate(bytes.length);
        try (SecretLines lines = new SecretLines(file, bytes))
        {
            for (CharBuffer line = lines.next(); line != null; line = lines.next())
            {
                final Matcher begin = BEGIN.matcher(line);
                if (begin.matches())
                {
                    blocks.add(read(begin.group(1), lines, base64.clear()));
                }
                else if (BOUNDARY.matcher(line).find())
                {
                    throw malformed(lines);
                }
            }

            return blocks;
        }
        catch (final IOException ex)
        {
            blocks.forEach(PemBlock::erase);
            throw ex;
        }
        finally
        {
            Arrays.fill(base64.array(), (byte)0);
        }
    }

    void erase()
    {
        Arrays.fill(content, (byte)0);
    }

    private static PemBlock read(final String type, final SecretLines lines, final ByteBuffer base64) throws IOException
    {
        final int lineNumber = lines.number();
        CharBuffer line = lines.next();
        while (line != null && BASE64.matcher(line).matches())
        {
            line.chars().filter(character -> character > ' ').forEach(character -> base64.put((byte)character));
            line = lines.next();
        }
        if (line != null && ENCRYPTION_HEADER.matcher(line).lookingAt())
        {
            throw lines.error("marks an encrypted private key. Decrypt the key with 'openssl pkey'.");
        }
        if (line == null || !Pattern.matches("\\h*+-----END " + Pattern.quote(type) + "-----\\h*+", line))
        {
            throw malformed(lines);
        }

        final byte[] encoded = Arrays.copyOf(base64.array(), base64.position());
        try
        {
            return new PemBlock(type, Base64.getDecoder().decode(encoded), lineNumber);
        }
        catch (final IllegalArgumentException ignore)
        {
            throw malformed(lines); // The cause may quote a character of a private key.
        }
        finally
        {
            Arrays.fill(encoded, (byte)0);
        }
    }

    private static IOException malformed(final SecretLines lines)
    {
        return lines.error(
            "is part of a truncated or malformed PEM block. Put -----BEGIN and -----END in capitals on separate " +
            "lines, with the complete Base64 data and no other text between them.");
    }
}
