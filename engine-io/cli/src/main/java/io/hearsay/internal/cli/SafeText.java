package io.hearsay.internal.cli;

import io.hearsay.internal.core.spi.Printable;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Escapes untrusted text so that it cannot inject terminal control sequences.
 */
final class SafeText
{
    private SafeText()
    {
    }

    /** Escapes control characters, line separators and bidirectional marks with JSON escape sequences. */
    static String printable(final String text)
    {
        return Printable.of(text);
    }

    /**
     * Works like {@link #printable(String)}, and shows each byte that is not UTF-8 in the form \xff. Backslashes are
     * doubled, so that different bytes never look the same.
     */
    static String printable(final byte[] bytes)
    {
        if (isPlainAscii(bytes))
        {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }

        final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        final ByteBuffer input = ByteBuffer.wrap(bytes);
        final CharBuffer text = CharBuffer.allocate(bytes.length);
        final StringBuilder result = new StringBuilder();
        while (input.hasRemaining())
        {
            final boolean isMalformed = decoder.reset().decode(input, text.clear(), true).isError();
            result.append(printable(text.flip().toString().replace("\\", "\\\\")));
            if (isMalformed)
            {
                result.append("\\x").append(HexFormat.of().toHexDigits(input.get()));
            }
        }
        return result.toString();
    }

    private static boolean isPlainAscii(final byte[] bytes)
    {
        for (final byte character : bytes)
        {
            if (character < ' ' || character > '~' || character == '\\')
            {
                return false;
            }
        }
        return true;
    }

    /** Converts a message to one printable line, replacing line breaks with spaces. */
    static String line(final String message)
    {
        return printable(message.replace('\r', ' ').replace('\n', ' '));
    }
}
