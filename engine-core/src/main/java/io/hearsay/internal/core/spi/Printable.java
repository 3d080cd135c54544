package io.hearsay.internal.core.spi;

import org.jspecify.annotations.NullMarked;

import java.util.HexFormat;

/** Escapes untrusted text, so that it can neither split a line of a log nor inject terminal control sequences. */
@NullMarked
public final class Printable
{
    private Printable()
    {
    }

    /** Escapes control characters, line separators and bidirectional marks as JSON does. This is idempotent. */
    public static String of(final String text)
    {
        final StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++)
        {
            final char character = text.charAt(i);
            if (!needsEscape(character))
            {
                escaped.append(character);
                continue;
            }

            escaped.append(switch (character)
            {
                case '\t' -> "\\t";
                case '\r' -> "\\r";
                case '\n' -> "\\n";
                default -> "\\u" + HexFormat.of().toHexDigits(character);
            });
        }
        return escaped.toString();
    }

    private static boolean needsEscape(final char character)
    {
        final boolean isSeparatorOrOverride = character >= '\u2028' && character <= '\u202e';
        final boolean isIsolate = character >= '\u2066' && character <= '\u2069';
        return Character.isISOControl(character) || character == '\u061c' || character == '\u200e' ||
            character == '\u200f' || isSeparatorOrOverride || isIsolate;
    }
}
