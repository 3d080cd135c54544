package io.hearsay.internal.codec;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.NullMarked;

/**
 * The rules that the default mappers add to Jackson's decoding: an object of an unrelated type and a number that would
 * be truncated are errors, and the names that either version of Jackson writes are accepted.
 */
@NullMarked
final class DecodingRules
{
    /** Jackson's limit for the length of a number. It also prevents the expansion of a huge exponent. */
    private static final int MAX_DIGITS = 1_000;
    private static final Pattern ACRONYM_SETTER = Pattern.compile("set(\\p{Lu}{2,})(.*)");

    private DecodingRules()
    {
    }

    /**
     * Returns the names of which a non-empty object must have at least one, or an empty set if any object is valid. A
     * class that omits properties can write an object that contains only a field that was added in an upgrade.
     *
     * @param names       those of the properties, including their aliases.
     * @param annotations those of the class and of each property.
     */
    static Set<String> knownNames(
        final Collection<String> names,
        final Collection<String> ignoredNames,
        final List<Introspection.Annotations> annotations)
    {
        if (names.isEmpty())
        {
            return Set.of();
        }

        final Set<String> knownNames = new HashSet<>(names);
        knownNames.addAll(ignoredNames);
        for (final Introspection.Annotations each : annotations)
        {
            if (each.get(JsonInclude.class) != null || each.get(JsonUnwrapped.class) != null)
            {
                return Set.of();
            }
        }
        return knownNames;
    }

    static String unrelated(final Class<?> type, final String firstName)
    {
        return "The object is not a " + type.getName() + ", because that class has none of its properties, such as \"" +
            firstName + "\". If you have renamed a field, annotate it with @JsonAlias. If a newer version of the " +
            "class has added this property and omits the others, as with @JsonInclude(NON_NULL), give this version " +
            "the same annotation, or let the newer one write all properties.";
    }

    static boolean isWhole(final BigDecimal number)
    {
        final int scale = number.stripTrailingZeros().scale();
        return scale <= 0 && scale > -MAX_DIGITS;
    }

    static String truncated(final Class<?> type, final BigDecimal number)
    {
        return "The number " + number + " would be truncated to the type " + type.getName() +
            ". Use double or BigDecimal.";
    }

    /** Jackson 2 calls the property of <code>setURLPath</code> "urlpath", and Jackson 3 calls it "URLPath". */
    static List<String> setterForms(final String methodName)
    {
        final Matcher name = ACRONYM_SETTER.matcher(methodName);
        if (!name.matches())
        {
            return List.of();
        }
        return List.of(name.group(1).toLowerCase(Locale.ROOT) + name.group(2), name.group(1) + name.group(2));
    }

    /** Jackson 2 writes the name of a constant, and Jackson 3 the result of its <code>toString</code> method. */
    static void addEnumForms(final Enum<?>[] constants, final String[][] aliases)
    {
        for (int i = 0; i < constants.length; i++)
        {
            final List<String> forms = new ArrayList<>(aliases[i] == null ? List.of() : List.of(aliases[i]));
            forms.add(constants[i].name());
            forms.add(String.valueOf(constants[i].toString()));
            aliases[i] = forms.toArray(String[]::new);
        }
    }
}
