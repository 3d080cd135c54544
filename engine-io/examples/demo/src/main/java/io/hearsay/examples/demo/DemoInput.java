package io.hearsay.examples.demo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The input of a demo: the lines of a file, repeated to produce <code>total</code> messages. The lines are decoded as
 * ISO 8859-1, which preserves every byte regardless of the file's encoding.
 */
record DemoInput(byte[] bytes, String[] lines, int total)
{
    private static final long MAX_FILE_LENGTH = 256L * 1024 * 1024;
    private static final long MAX_MESSAGES = 10_000_000;
    private static final int MAX_LINE_LENGTH = 2_000;

    static DemoInput read(final Path file, final int repeat) throws IOException
    {
        if (!Files.isRegularFile(file))
        {
            throw new DemoFailure(
                "input " + file + (Files.exists(file) ? " is not a regular file" : " does not exist"));
        }
        if (Files.size(file) == 0 || Files.size(file) > MAX_FILE_LENGTH)
        {
            throw new DemoFailure("input " + file + (Files.size(file) == 0 ? " is empty" : " exceeds 256 MiB"));
        }

        final byte[] bytes = Files.readAllBytes(file);
        final String[] lines = split(bytes);
        if ((long)lines.length * repeat > MAX_MESSAGES)
        {
            throw new DemoFailure("demo.repeat=" + repeat + " times " + lines.length + " lines are more than " +
                MAX_MESSAGES + " messages");
        }

        return new DemoInput(bytes, lines, lines.length * repeat);
    }

    /** Splits the input after each line feed, and splits lines that exceed the maximum length. */
    private static String[] split(final byte[] bytes)
    {
        final List<String> lines = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= bytes.length; end++)
        {
            if (end == bytes.length || bytes[end - 1] == '\n' || end - start == MAX_LINE_LENGTH)
            {
                lines.add(new String(bytes, start, end - start, ISO_8859_1));
                start = end;
            }
        }

        return lines.toArray(String[]::new);
    }

    String line(final int number)
    {
        return lines[number % lines.length];
    }

    /**
     * Returns the SHA-256 hash of the whole demo input, which consists of one or more copies of the file's contents.
     */
    String sha256()
    {
        final MessageDigest digest = newDigest();
        for (int i = 0; i < total / lines.length; i++)
        {
            digest.update(bytes);
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    static MessageDigest newDigest()
    {
        try
        {
            return MessageDigest.getInstance("SHA-256");
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
