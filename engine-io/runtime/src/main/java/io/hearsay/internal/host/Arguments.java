package io.hearsay.internal.host;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.NullMarked;

/** Rejects a container argument that is null or contains null, with a message that names the argument. */
@NullMarked
public final class Arguments
{
    private Arguments()
    {
    }

    public static void requireElements(final Object[] elements, final String name)
    {
        requireElements(Arrays.asList(Objects.requireNonNull(elements, name)), name);
    }

    public static void requireElements(final Collection<?> elements, final String name)
    {
        for (final Object element : Objects.requireNonNull(elements, name))
        {
            if (element == null)
            {
                throw new NullPointerException("The argument " + name + " must not contain null.");
            }
        }
    }

    public static void requireElements(final Map<?, ?> entries, final String name)
    {
        if (!Objects.requireNonNull(entries, name).isEmpty())
        {
            requireElements(entries.keySet(), name);
            requireElements(entries.values(), name);
        }
    }
}
