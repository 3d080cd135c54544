package io.hearsay.system.packaging;

import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.ref.WeakReference;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.HearsayFixture;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Checks that the optional libraries are optional, and that no static state retains an application's class loader. */
@Tag("ci")
@ResourceLock("the threads of real nodes")
class ClassLoaderTest extends HearsayFixture
{
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.";
    private static final String JACKSON_3 = "tools.jackson.";
    private static final String APPLICATION = "io.hearsay.system.packaging.ClassLoaderTest$App";

    /** Defines its own copies of the classes with one of some prefixes, and hides the classes with other prefixes. */
    private static final class Loader extends ClassLoader
    {
        private final List<String> own;
        private final List<String> hidden;

        Loader(final List<String> own, final List<String> hidden)
        {
            super(ClassLoaderTest.class.getClassLoader());
            this.own = own;
            this.hidden = hidden;
        }

        @Override
        protected synchronized Class<?> loadClass(final String name, final boolean resolve)
            throws ClassNotFoundException
        {
            if (hidden.stream().anyMatch(name::startsWith))
            {
                throw new ClassNotFoundException(name);
            }
            if (own.stream().noneMatch(name::startsWith) || findLoadedClass(name) != null)
            {
                return super.loadClass(name, resolve);
            }

            try (InputStream input = getResourceAsStream(name.replace('.', '/') + ".class"))
            {
                final byte[] bytes = input.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            }
            catch (final IOException ex)
            {
                throw new ClassNotFoundException(name, ex);
            }
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    public @interface AppMarker
    {
    }

    @AppMarker
    public record AppValue(@AppMarker String id, List<AppValue> children)
    {
    }

    public static final class AppJson implements Callable<Object>
    {
        @Override
        public Object call() throws Exception
        {
            // The codec of a JDK class must not retain the application's classes that it has refused either.
            final AppValue value = new AppValue("a", List.of(new AppValue("b", null)));
            try
            {
                return Codec.json(Object.class).encode(value);
            }
            catch (final IOException refused)
            {
                final byte[] bytes = Codec.json(AppValue.class).encode(value);
                return Codec.json(AppValue.class).decode(bytes).children().get(0).id();
            }
        }
    }

    /** Starts a node the way that an application in a container does. */
    public static final class AppNode implements Function<Supplier<Hearsay>, Hearsay>
    {
        @Override
        public Hearsay apply(final Supplier<Hearsay> starter)
        {
            final ClassLoader previous = Thread.currentThread().getContextClassLoader();
            Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
            try
            {
                return starter.get();
            }
            finally
            {
                Thread.currentThread().setContextClassLoader(previous);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JACKSON_2, JACKSON_3})
    void shouldReleaseAnApplicationThatIncludesHearsayAndOneJackson(final String missing) throws Exception
    {
        assertReleased(run(new Loader(List.of("io.hearsay."), List.of(missing))));
    }

    private record Key(int id)
    {
    }

    @Test
    void shouldReleaseAnApplicationThatSharesHearsay() throws Exception
    {
        assertReleased(run(new Loader(List.of("io.hearsay.system.packaging.ClassLoaderTest"), List.of())));
    }

    private static WeakReference<ClassLoader> run(final ClassLoader loader) throws Exception
    {
        assertEquals("b", ((Callable<?>)loader.loadClass(APPLICATION + "Json").getConstructor().newInstance()).call());

        // Fingerprints of cache keys are derived through static state, which must not tie a record class to the loader.
        final Class<?> type = loader.loadClass("io.hearsay.internal.cache.Fingerprints");
        final Constructor<?> constructor = type.getDeclaredConstructor(UnaryOperator.class, List.class, Consumer.class);
        final Method of = type.getDeclaredMethod("of", Object.class);
        AccessibleObject.setAccessible(new AccessibleObject[]{constructor, of}, true);
        final Consumer<Class<?>> onUnknown = unknown -> {};
        of.invoke(constructor.newInstance(UnaryOperator.identity(), List.of(), onUnknown), new Key(7));
        return new WeakReference<>(loader);
    }

    @Test
    void shouldReleaseTheApplicationThatStartedTheFirstNode() throws Exception
    {
        assertReleased(startAndCloseBeforeAnotherNode());
    }

    @SuppressWarnings("unchecked")
    private WeakReference<ClassLoader> startAndCloseBeforeAnotherNode() throws Exception
    {
        final ClassLoader loader = new Loader(List.of("io.hearsay.system.packaging.ClassLoaderTest"), List.of());
        final Object application = loader.loadClass(APPLICATION + "Node").getConstructor().newInstance();
        final Hearsay first = ((Function<Supplier<Hearsay>, Hearsay>)application).apply(() -> join("a"));
        join("b");
        first.close();
        nodes.remove(first);
        return new WeakReference<>(loader);
    }

    private static void assertReleased(final WeakReference<ClassLoader> loader)
    {
        // The shared heartbeat thread refers to a closed client until its next cycle.
        Await.until(() ->
        {
            System.gc();
            return loader.refersTo(null);
        }, "the class loader to be released");
    }

    @Test
    void shouldLoadAndInspectCodecWithoutJackson() throws Exception
    {
        final Class<?> codec =
            new Loader(List.of("io.hearsay."), List.of("com.fasterxml.", JACKSON_3)).loadClass(Codec.class.getName());

        Arrays.stream(codec.getDeclaredMethods()).forEach(Method::toGenericString);
        assertNotNull(codec.getMethod("text").invoke(null));
        assertInstanceOf(IllegalStateException.class, assertThrows(
            InvocationTargetException.class,
            () -> codec.getMethod("json", Class.class).invoke(null, String.class)).getCause());
    }
}
