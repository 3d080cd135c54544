package io.hearsay.perf.rig;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The benchmark options that were given as <code>-p name=value</code>. Not thread-safe.
 */
public final class RigOptions
{
    private final Map<String, String> used = new LinkedHashMap<>();
    private final UnaryOperator<String> values;

    /** Creates options from a lookup function, which returns null for an option that is not set. */
    public RigOptions(final UnaryOperator<String> values)
    {
        this.values = values;
    }

    /** Returns the effective value of every option that has been read. */
    public Map<String, String> used()
    {
        return Collections.unmodifiableMap(used);
    }

    public String text(final String name, final String defaultValue)
    {
        final String value = values.apply(name);
        used.put(name, value == null ? defaultValue : value);
        return used.get(name);
    }

    /** Parses an option as a comma-separated list, which may be empty. */
    public List<String> texts(final String name, final String defaultValue)
    {
        final String value = text(name, defaultValue);
        return value.isEmpty() ? List.of() : List.of(value.split(","));
    }

    /** Parses an option as an integer from 0 to 999,999,999. */
    public int number(final String name, final int defaultValue)
    {
        return toNumber(name, text(name, Integer.toString(defaultValue)));
    }

    /** Parses an option as a comma-separated list of integers. */
    public List<Integer> numbers(final String name, final String defaultValue)
    {
        return texts(name, defaultValue).stream().map((text) -> toNumber(name, text)).toList();
    }

    private static int toNumber(final String name, final String text)
    {
        if (!text.matches("\\d{1,9}"))
        {
            throw new IllegalArgumentException(
                "Invalid option " + name + '=' + text + ". Use an integer from 0 to 999999999.");
        }

        return Integer.parseInt(text);
    }
}
