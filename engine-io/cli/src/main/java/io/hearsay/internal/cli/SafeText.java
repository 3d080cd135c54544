package io.hearsay.internal.cli;

/** Text of any source, made safe for its reader: a JSON parser, or a terminal, which obeys escape sequences. */
final class SafeText
{
    private SafeText()
    {
    }

    /** The inside of a JSON string. */
    static String json(final String text)
    {
        return escape(text, true);
    }

    /** One line without control characters or marks that change the direction of writing. */
    static String printable(final String text)
    {
        return escape(text, false);
    }

    /** A message of this program, which may quote text of others, on one line. */
    static String line(final String message)
    {
        return printable(message.replace('\r', ' ').replace('\n', ' '));
    }

    private static String escape(final String text, final boolean isJson)
    {
        final StringBuilder escaped = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++)
        {
            final char character = text.charAt(i);
            switch (character)
            {
                case '"', '\\' -> escaped.append(isJson ? "\\" : "").append(character);
                case '\t' -> escaped.append("\\t");
                case '\r' -> escaped.append("\\r");
                case '\n' -> escaped.append("\\n");
                default -> escaped.append(
                    isObeyed(character) ? String.format("\\u%04x", (int)character) : String.valueOf(character));
            }
        }

        return escaped.toString();
    }

    private static boolean isObeyed(final char character)
    {
        return Character.isISOControl(character) || character == '\u061c' || character == '\u200e' ||
            character == '\u200f' || character >= '\u2028' && character <= '\u202e' ||
            character >= '\u2066' && character <= '\u2069';
    }
}
