package io.hearsay.system.api;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.hearsay.Hearsay;
import io.hearsay.system.api.PublicApi.Call;
import io.hearsay.test.TestCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Passes null for each parameter of the public API, and as an element of each array, collection and map. */
class NullArgumentTest
{
    /** The keys of this map are enum constants, and only Hearsay creates it. */
    private static final Set<String> UNCHECKED_ELEMENTS = Set.of("NearCacheStats.new");

    private final List<String> faults = new ArrayList<>();
    private int checkedCount;

    @Test
    void shouldNameEveryNullArgument()
    {
        TestCluster.test(1, cluster ->
        {
            final Samples samples = new Samples(cluster);
            for (final Call call : PublicApi.calls())
            {
                // The application implements the functional interfaces, and Hearsay calls them.
                if (!call.owner().isAnnotationPresent(FunctionalInterface.class))
                {
                    check(samples, call);
                }
            }
        });

        assertEquals("", String.join("\n", faults));
        assertTrue(checkedCount > 300, "only " + checkedCount + " arguments were checked");
    }

    @Test
    void shouldNameNullArgumentsOfMapView()
    {
        TestCluster.test(1, cluster ->
        {
            final Map<String, String> map = cluster.start("a", () -> Hearsay.builder().build().start())
                .table("t").asMap();

            assertNames("entries", () -> map.putAll(null));
            assertNames("action", () -> map.forEach(null));
            assertNames("filter", () -> map.keySet().removeIf(null));
            assertNames("keys", () -> map.keySet().removeAll(null));
            assertNames("keys", () -> map.keySet().retainAll(null));
            assertNames("keys", () -> map.keySet().containsAll(null));
            assertNames("elements", () -> map.values().containsAll(null));
        });
    }

    private static void assertNames(final String name, final Executable call)
    {
        assertEquals(name, assertThrows(NullPointerException.class, call).getMessage());
    }

    private void check(final Samples samples, final Call call) throws ReflectiveOperationException
    {
        final Parameter[] parameters = call.executable().getParameters();
        for (int i = 0; i < parameters.length; i++)
        {
            final Class<?> type = parameters[i].getType();
            if (!type.isPrimitive() && !parameters[i].getAnnotatedType().isAnnotationPresent(Nullable.class))
            {
                expectRejection(samples, call, i, null);
            }
            if (!UNCHECKED_ELEMENTS.contains(call.name()))
            {
                for (final Object container : withNullElement(type))
                {
                    expectRejection(samples, call, i, container);
                }
            }
        }
    }

    private static List<Object> withNullElement(final Class<?> type)
    {
        if (type == Map.class)
        {
            return List.of(Collections.singletonMap(null, "v"), Collections.singletonMap("k", null));
        }
        if (type == Collection.class)
        {
            return List.of(Collections.singletonList(null));
        }
        return Object[].class.isAssignableFrom(type) ?
            List.of(Array.newInstance(type.getComponentType(), 1)) : List.of();
    }

    private void expectRejection(final Samples samples, final Call call, final int index, final Object argument)
        throws ReflectiveOperationException
    {
        final String name = call.names().get(index);
        final String subject = call + (argument == null ? " with null " : " with a null element of ") + name;
        final Object[] arguments = samples.arguments(call);
        arguments[index] = argument;
        checkedCount++;
        try
        {
            call.invoke(samples.target(call), arguments);
            faults.add(subject + ": accepted");
        }
        catch (final InvocationTargetException ex)
        {
            final String message = String.valueOf(ex.getCause().getMessage());
            final boolean isNamed = argument == null ? names(message, name) : describesElement(message);
            if (!(ex.getCause() instanceof NullPointerException && isNamed))
            {
                faults.add(subject + ": " + ex.getCause());
            }
        }
    }

    /** Also accepts the option that a setter changes, such as hearsay.bind, or errorHandler for its handler. */
    private static boolean names(final String message, final String name)
    {
        return message.matches("hearsay\\.\\w+|(?i)\\w*" + name.replaceFirst("^new", ""));
    }

    /** Returns false for a missing message, and for the message that the JVM generates. */
    private static boolean describesElement(final String message)
    {
        return !message.equals("null") && !message.matches("Cannot (invoke|read|load) .*");
    }
}
