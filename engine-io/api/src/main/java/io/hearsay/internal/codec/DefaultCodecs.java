package io.hearsay.internal.codec;

import java.lang.ref.WeakReference;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Shares the default JSON codec of each class while the codec is in use, because a mapper is expensive to create. A
 * mapper references every class that it has seen, so a static mapper would retain the application's class loader.
 */
public final class DefaultCodecs
{
    /** The values are JDK objects, so that a JDK class does not retain this library's class loader either. */
    private static final ClassValue<AtomicReference<WeakReference<Object>>> CODECS = new ClassValue<>()
    {
        @Override
        protected AtomicReference<WeakReference<Object>> computeValue(final Class<?> type)
        {
            return new AtomicReference<>(new WeakReference<>(null));
        }
    };

    private DefaultCodecs()
    {
    }

    /** Returns the codec of a class. All callers must use the same type argument for the same class. Thread-safe. */
    @SuppressWarnings("unchecked")
    public static <C> C get(final Class<?> type, final Supplier<C> factory)
    {
        final AtomicReference<WeakReference<Object>> slot = CODECS.get(Objects.requireNonNull(type, "type"));
        final C existing = (C)slot.get().get();
        if (existing != null)
        {
            return existing;
        }

        final C created = factory.get();
        slot.set(new WeakReference<>(created));
        return created;
    }
}
