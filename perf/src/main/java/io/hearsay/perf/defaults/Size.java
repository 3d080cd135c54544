package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.RigOptions;
import org.jspecify.annotations.NullMarked;

import java.util.List;

/** A number of entries, messages or lines, and the length of each in bytes. */
@NullMarked
record Size(int count, int length)
{
    private static final int DEFAULT_LENGTH = 100;

    /** Parses the option <code>sizes</code>, such as <code>1000,100000x1000</code>. The default length is 100. */
    static List<Size> of(final RigOptions options, final String defaultValue)
    {
        return options.texts("sizes", defaultValue).stream().map(Size::parse).toList();
    }

    private static Size parse(final String text)
    {
        if (!text.matches("[1-9]\\d{0,8}(x[1-9]\\d{0,8})?"))
        {
            throw new IllegalArgumentException(
                "Invalid size " + text + ". Use a count such as 1000, or a count and a length such as 1000x64.");
        }
        final String[] factors = text.split("x");
        return new Size(
            Integer.parseInt(factors[0]), factors.length == 1 ? DEFAULT_LENGTH : Integer.parseInt(factors[1]));
    }

    @Override
    public String toString()
    {
        return count + " × " + length + " bytes";
    }
}
