package io.hearsay.system.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists the methods and constructors of the public packages, so that a test also covers later additions. */
final class PublicApi
{
    private static final Map<String, String> MODULES = Map.of(
        "io.hearsay", "api",
        "io.hearsay.engine", "api",
        "io.hearsay.test", "test-kit",
        "io.hearsay.cache", "integrations/cache");

    /** A method or constructor, with the parameter names that its Javadoc shows. */
    record Call(Executable executable, List<String> names)
    {
        Class<?> owner()
        {
            return executable.getDeclaringClass();
        }

        boolean needsTarget()
        {
            return executable instanceof Method && !Modifier.isStatic(executable.getModifiers());
        }

        String name()
        {
            return owner().getSimpleName() + "." + (executable instanceof Method ? executable.getName() : "new");
        }

        Object invoke(final Object target, final Object[] arguments) throws ReflectiveOperationException
        {
            return executable instanceof Method method ?
                method.invoke(target, arguments) : ((Constructor<?>)executable).newInstance(arguments);
        }

        @Override
        public String toString()
        {
            return name() + "(" + String.join(", ", names) + ")";
        }
    }

    private PublicApi()
    {
    }

    static List<Call> calls() throws IOException, ClassNotFoundException
    {
        final List<Call> calls = new ArrayList<>();
        for (final Map.Entry<String, String> module : MODULES.entrySet())
        {
            final Path directory = Path.of("..", module.getValue(), "src/main/java", module.getKey().replace('.', '/'));
            try (Stream<Path> files = Files.list(directory))
            {
                for (final Path file : files.filter(each -> each.toString().matches(".*[A-Z]\\w+\\.java")).toList())
                {
                    final String name = file.getFileName().toString().replace(".java", "");
                    add(Class.forName(module.getKey() + "." + name), declarations(file), calls);
                }
            }
        }
        calls.sort(Comparator.comparing(call -> call.executable().toString()));
        return calls;
    }

    private static void add(final Class<?> type, final String source, final List<Call> calls)
    {
        if (Modifier.isPublic(type.getModifiers()) && !type.isEnum() && !Throwable.class.isAssignableFrom(type))
        {
            Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getConstructors()))
                .filter(each -> Modifier.isPublic(each.getModifiers()) && !each.getName().equals("equals"))
                .forEach(each -> calls.add(new Call(each, parameterNames(each, source))));
            Stream.of(type.getDeclaredClasses()).forEach(nested -> add(nested, source, calls));
        }
    }

    /** Returns the source without comments, type arguments and modifiers of parameters. */
    private static String declarations(final Path file)
    {
        try
        {
            String text = Files.readString(file).replaceAll("(?s)/\\*.*?\\*/|final |@Nullable ", "");
            for (int depth = 0; depth < 3; depth++)
            {
                text = text.replaceAll("<[^<>()]*>", "");
            }
            return text.replace("...", "[]");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Reads the names from the source, because the class files do not contain them. */
    private static List<String> parameterNames(final Executable executable, final String source)
    {
        final int count = executable.getParameterCount();
        if (count == 0)
        {
            return List.of();
        }

        final String name =
            executable instanceof Method ? executable.getName() : executable.getDeclaringClass().getSimpleName();
        final String parameters = IntStream.range(0, count)
            .mapToObj(i -> "\\s*(?:\\w+\\.)?" + Pattern.quote(typeName(executable, i)) + " (\\w+)")
            .collect(Collectors.joining(","));
        final Matcher matcher = Pattern.compile("\\b" + name + "\\(" + parameters + "\\)").matcher(source);
        if (!matcher.find())
        {
            throw new AssertionError("Cannot find the declaration of " + executable + ".");
        }
        return IntStream.rangeClosed(1, count).mapToObj(matcher::group).toList();
    }

    private static String typeName(final Executable executable, final int index)
    {
        final Type type = executable.getGenericParameterTypes()[index];
        return type instanceof TypeVariable<?> variable ?
            variable.getName() : executable.getParameterTypes()[index].getSimpleName();
    }
}
