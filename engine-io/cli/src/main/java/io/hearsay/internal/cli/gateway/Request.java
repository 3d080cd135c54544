package io.hearsay.internal.cli.gateway;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.netty.handler.codec.http.HttpHeaders;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The decoded head of a request. Its methods throw a {@link Problem} for an invalid parameter.
 *
 * @param names the parameters of the path, in their order.
 */
@NullMarked
record Request(Route route, HttpHeaders headers, List<String> names, Map<String, List<String>> query)
{
    private static final String RESERVED_PREFIX = "hearsay.";
    private static final Pattern DURATION = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)");

    /** Returns the first parameter of the path, which names a table, topic, endpoint, store, role or counter. */
    String name()
    {
        final String name = names.getFirst();
        if (name.startsWith(RESERVED_PREFIX))
        {
            throw Problem.invalid(
                "The name " + name + " is reserved. Choose a name that does not start with \"hearsay.\".");
        }
        return name;
    }

    /** Returns the second parameter of the path, which is a key or the name of a file. */
    String key()
    {
        return names.get(1);
    }

    List<String> all(final String parameter)
    {
        return query.getOrDefault(parameter, List.of());
    }

    @Nullable String text(final String parameter)
    {
        final List<String> values = all(parameter);
        if (values.size() > 1)
        {
            throw Problem.invalid("The query parameter \"" + parameter + "\" may only be given once.");
        }
        return values.isEmpty() ? null : values.getFirst();
    }

    boolean flag(final String parameter)
    {
        final String text = text(parameter);
        return text != null && switch (text)
        {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw invalid(parameter, "true or false");
        };
    }

    long number(final String parameter, final long defaultValue)
    {
        final String text = text(parameter);
        try
        {
            return text == null ? defaultValue : Long.parseLong(text);
        }
        catch (final NumberFormatException ignore)
        {
            throw invalid(parameter, "a whole number");
        }
    }

    @Nullable Duration duration(final String parameter)
    {
        final String text = text(parameter);
        if (text == null)
        {
            return null;
        }

        final Matcher matcher = DURATION.matcher(text);
        final long amount = matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
        if (amount == 0)
        {
            throw invalid(parameter, "a positive whole number with the unit ms, s, m, h or d, such as 30s");
        }
        return switch (matcher.group(2))
        {
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            default -> Duration.ofDays(amount);
        };
    }

    /** Returns the headers for a message, which are query parameters because HTTP headers cannot carry all text. */
    Map<String, String> messageHeaders()
    {
        final Map<String, String> result = new LinkedHashMap<>();
        for (final String header : all("header"))
        {
            final String[] parts = header.split("=", 2);
            if (parts.length < 2 || result.put(parts[0], parts[1]) != null)
            {
                throw invalid("header", "NAME=VALUE, with a different name each time");
            }
        }
        return result;
    }

    private Problem invalid(final String parameter, final String expected)
    {
        return Problem.invalid("The query parameter \"" + parameter + "\" must be " + expected + ", but is \"" +
            String.join("\", \"", all(parameter)) + "\".");
    }
}
