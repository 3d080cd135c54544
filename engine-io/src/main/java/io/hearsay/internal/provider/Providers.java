package io.hearsay.internal.provider;

import java.util.ServiceLoader;

/**
 * Loads the factories behind the static methods of the public API. A factory interface has type parameters in place of
 * the public types, because those types depend on it. Each factory has one implementation, which is registered in
 * <code>META-INF/services</code>, and in the module descriptor if its module has one.
 */
public final class Providers
{
    private static final ClassValue<Object> INSTANCES = new ClassValue<>()
    {
        @Override
        protected Object computeValue(final Class<?> type)
        {
            Providers.class.getModule().addUses(type); // The descriptor cannot name the factories of other modules.
            return ServiceLoader.load(type, type.getClassLoader()).findFirst().orElseThrow(() ->
                new IllegalStateException("Cannot find the implementation of " + type.getName() + ". If Hearsay is " +
                    "repackaged into another jar, keep its files in META-INF/services."));
        }
    };

    private Providers()
    {
    }

    /** Returns the implementation of a factory interface. The caller must use the type arguments that it has. */
    @SuppressWarnings("unchecked")
    public static <T> T get(final Class<? super T> type)
    {
        return (T)INSTANCES.get(type);
    }
}
