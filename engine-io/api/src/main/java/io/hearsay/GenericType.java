package io.hearsay;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;

/**
 * Captures a type with type arguments, which a class literal cannot express. Immutable. Create an anonymous subclass:
 * <pre>{@code
 * Codec<List<Flag>> codec = Codec.json(new GenericType<List<Flag>>() {});
 * }</pre>
 *
 * @param <T> the captured type.
 */
public abstract class GenericType<T>
{
    private final Type type;

    /**
     * Captures the type argument of the subclass.
     *
     * @throws IllegalArgumentException if the type argument is missing, or contains a type variable.
     */
    protected GenericType()
    {
        final Type parent = getClass().getGenericSuperclass();
        if (!(parent instanceof ParameterizedType generic && generic.getRawType() == GenericType.class &&
            isComplete(parent)))
        {
            throw new IllegalArgumentException("Cannot capture " + parent.getTypeName() + ", because its type " +
                "arguments are unknown at run time. Name every class, as in new GenericType<List<Flag>>() {}.");
        }
        type = generic.getActualTypeArguments()[0];
    }

    /**
     * Returns the captured type.
     *
     * @return the type, which contains no type variables.
     */
    public final Type type()
    {
        return type;
    }

    private static boolean isComplete(final Type type)
    {
        if (type instanceof ParameterizedType generic)
        {
            return Arrays.stream(generic.getActualTypeArguments()).allMatch(GenericType::isComplete);
        }
        if (type instanceof WildcardType wildcard)
        {
            return isComplete(wildcard.getUpperBounds()[0]);
        }
        if (type instanceof GenericArrayType array)
        {
            return isComplete(array.getGenericComponentType());
        }
        return type instanceof Class;
    }
}
