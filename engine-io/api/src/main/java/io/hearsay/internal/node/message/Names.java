package io.hearsay.internal.node.message;

import java.nio.charset.StandardCharsets;

import org.jspecify.annotations.NullMarked;

/** Checks the names and keys that become a part of a table entry. */
@NullMarked
public final class Names
{
    private static final int MAX_NAME_LENGTH = 200;

    private Names()
    {
    }

    /** Throws an {@link IllegalArgumentException}, which starts with the subject, unless a name is valid. */
    public static void requireName(final String subject, final String name)
    {
        encode(subject, name, 1, MAX_NAME_LENGTH);
    }

    /** Returns a text in UTF-8, or throws an {@link IllegalArgumentException} that starts with the subject. */
    public static byte[] encode(final String subject, final String text, final int minLength, final int maxLength)
    {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length < minLength || bytes.length > maxLength)
        {
            throw new IllegalArgumentException(subject + " must have " + minLength + " to " + maxLength +
                " bytes in UTF-8, but has " + bytes.length + ".");
        }
        if (!text.equals(new String(bytes, StandardCharsets.UTF_8)))
        {
            throw new IllegalArgumentException(subject + " must not contain an unpaired surrogate: \"" + text + "\".");
        }
        return bytes;
    }
}
