package io.hearsay.internal.crypto.testing;

import java.util.HexFormat;
import java.util.Locale;

/**
 * Converts between byte arrays and hexadecimal strings.
 */
public final class Hex
{
    private Hex()
    {
    }

    public static byte[] bytes(final String hex)
    {
        return HexFormat.of().parseHex(hex.toLowerCase(Locale.ROOT));
    }

    public static String text(final byte[] bytes)
    {
        return HexFormat.of().formatHex(bytes);
    }
}
