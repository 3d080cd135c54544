package io.hearsay.internal.cli;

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
        final StringBuilder escaped = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++)
        {
            final char character = text.charAt(i);
            switch (character)
            {
                case '\t' -> escaped.append("\\t");
                case '\r' -> escaped.append("\\r");
                case '\n' -> escaped.append("\\n");
                default -> escaped.append(
                    needsEscape(character) ? "\\u" + HexFormat.of().toHexDigits(character) : String.valueOf(character));
            }
        }

        return escaped.toString();
    }

    /**
     * Works like {@link #printable(String)}, and shows each byte that is not UTF-8 in the form \xff. Backslashes are
     * doubled, so that different bytes never look the same.
     */
    static String printable(final byte[] bytes)
    {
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

    /** Converts a message to one printable line, replacing line breaks with spaces. */
    static String line(final String message)
    {
        return printable(message.replace('\r', ' ').replace('\n', ' '));
    }

    private static boolean needsEscape(final char character)
    {
        final boolean isSeparatorOrOverride = character >= '\u2028' && character <= '\u202e';
        final boolean isIsolate = character >= '\u2066' && character <= '\u2069';
        return Character.isISOControl(character) || character == '\u061c' || character == '\u200e' ||
            character == '\u200f' || isSeparatorOrOverride || isIsolate;
    }
}
