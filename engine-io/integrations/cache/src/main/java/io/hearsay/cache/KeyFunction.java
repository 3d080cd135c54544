package io.hearsay.cache;

import java.util.Objects;
import java.util.function.Function;

/**
 * Identifies the cache keys of an application's class to other members, which cannot use its <code>equals</code>.
 * Without a key function, they invalidate all keys of such a class together. The function also applies to the parts of
 * a key, such as the elements of a list or the arguments of a Spring method.
 * <pre>{@code
 * new KeyFunction<>(Customer.class, customer -> List.of(customer.getTenant(), customer.getId()))
 * }</pre>
 * A rolling upgrade can add or remove a key function, because an invalidation clears the cache of a member that has
 * functions for different classes. To change a function's results, first remove the function from all members.
 *
 * @param <T>      the type of the keys.
 * @param type     the class or a supertype of the keys.
 * @param function returns an object that {@link NearCache} supports as a key. It must be thread-safe, and return equal
 *     results for equal keys on all members.
 */
public record KeyFunction<T>(Class<T> type, Function<? super T, ?> function)
{
    /**
     * Creates a key function.
     *
     * @param type     the class or a supertype of the keys.
     * @param function returns the identity of a key.
     */
    public KeyFunction
    {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(function, "function");
    }
}
