package io.hearsay.internal.core.options;

import java.util.Locale;

/**
 * Parses and formats the values of numeric options.
 */
public enum Unit
{
    /** The unit of options whose value is a plain number without a suffix. */
    COUNT(new String[]{""}, new long[]{1}),

    /** The unit for sizes in bytes. The suffixes k, kB and KiB all stand for 1,024 bytes, and so on for m and g. */
    BYTES(new String[]{"g", "m", "k", ""}, new long[]{1L << 30, 1L << 20, 1L << 10, 1}),

    /** The unit of options that specify a duration. Their values are stored in nanoseconds. */
    TIME(
        new String[]{"d", "h", "m", "s", "ms", "us", "ns"},
        new long[]{86_400_000_000_000L, 3_600_000_000_000L, 60_000_000_000L, 1_000_000_000L, 1_000_000L, 1_000L, 1});

    private final String[] suffixes;
    private final long[] factors;

    Unit(final String[] suffixes, final long[] factors)
    {
        this.suffixes = suffixes;
        this.factors = factors;
    }

    /**
     * Parses a value such as {@code 300ms}, {@code 64k} or {@code 3}. A duration other than 0 requires a suffix.
     *
     * @throws NumberFormatException if the text is malformed or the value overflows.
     */
    public long parse(final String text)
    {
        final String trimmed = text.trim().toLowerCase(Locale.ROOT);
        if (trimmed.equals("0"))
        {
            return 0;
        }

        int digits = trimmed.startsWith("-") ? 1 : 0;
        while (digits < trimmed.length() && Character.isDigit(trimmed.charAt(digits)))
        {
            digits++;
        }

        final String written = trimmed.substring(digits).trim();
        final String suffix = this == BYTES ? written.replaceFirst("(?<=^[kmg])i?b$", "") : written;
        for (int i = 0; i < suffixes.length; i++)
        {
            if (suffixes[i].equals(suffix))
            {
                try
                {
                    return Math.multiplyExact(Long.parseLong(trimmed.substring(0, digits)), factors[i]);
                }
                catch (final ArithmeticException ignore)
                {
                    throw new NumberFormatException(
                        "Value is too large: " + text + ". It must fit into a 64-bit integer.");
                }
            }
        }

        throw new NumberFormatException(
            "Invalid " + name().toLowerCase(Locale.ROOT) + " value: " + text +
            ". Expected " + syntax() + ".");
    }

    /** Describes the accepted syntax, for use in error messages. */
    String syntax()
    {
        return switch (this)
        {
            case COUNT -> "an integer without a unit";
            case BYTES -> "an integer with an optional unit (k, m or g)";
            case TIME -> "an integer with a unit (ns, us, ms, s, m, h or d)";
        };
    }

    /** Formats a value in the largest unit that divides it exactly, for example 65,536 bytes as {@code 64k}. */
    public String format(final long value)
    {
        for (int i = 0; i < suffixes.length; i++)
        {
            if (value != 0 && value % factors[i] == 0 || i == suffixes.length - 1)
            {
                return value / factors[i] + suffixes[i];
            }
        }

        throw new IllegalStateException();
    }
}
