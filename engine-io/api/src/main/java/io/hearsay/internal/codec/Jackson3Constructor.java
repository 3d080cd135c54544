package io.hearsay.internal.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;

import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.std.StdValueInstantiator;

/**
 * Calls the constructor of a record or of another immutable class by reflection. Jackson 3 uses
 * <code>MethodHandle.invokeWithArguments</code>, which looks up an adapter for each object.
 */
@NullMarked
final class Jackson3Constructor extends StdValueInstantiator
{
    private final Constructor<?> constructor;

    private Jackson3Constructor(final StdValueInstantiator standard, final Constructor<?> constructor)
    {
        super(standard);
        this.constructor = constructor;
    }

    /** Returns a faster equivalent of an instantiator, or the instantiator itself if a module has supplied it. */
    static ValueInstantiator replace(final ValueInstantiator instantiator)
    {
        if (instantiator.getClass() == StdValueInstantiator.class && instantiator.getWithArgsCreator() != null &&
            instantiator.getWithArgsCreator().getMember() instanceof Constructor<?> constructor &&
            constructor.trySetAccessible())
        {
            return new Jackson3Constructor((StdValueInstantiator)instantiator, constructor);
        }
        return instantiator;
    }

    @Override
    public Object createFromObjectWith(final DeserializationContext context, final Object[] arguments)
    {
        try
        {
            return constructor.newInstance(arguments);
        }
        catch (final ReflectiveOperationException | IllegalArgumentException ex)
        {
            final Throwable cause = ex instanceof InvocationTargetException thrown ? thrown.getTargetException() : ex;
            if (cause instanceof Error error)
            {
                throw error;
            }
            return context.handleInstantiationProblem(_valueClass, arguments, rewrapCtorProblem(context, cause));
        }
    }
}
