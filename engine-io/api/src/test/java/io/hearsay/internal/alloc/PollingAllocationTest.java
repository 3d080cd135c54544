package io.hearsay.internal.alloc;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import io.hearsay.engine.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Checks that each method of the polling API is free of allocation, unless its Javadoc states otherwise. */
@Tag("ci")
@Timeout(120)
class PollingAllocationTest
{
    private static final Path SOURCES = Path.of("src/main/java/io/hearsay/engine");
    private static final Set<String> OPTIONS = Set.of("ClientContext", "History", "package-info");
    private static final Pattern EXEMPTION = Pattern.compile(
        "This[\\s*]+method[\\s*]+allocates.*?\\*/[^(]*?(\\w+)\\(([^)]*)\\)", Pattern.DOTALL);

    @Test
    void shouldNotAllocateInAnyMethodThatIsNotDocumentedToAllocate(@TempDir final Path directory) throws Exception
    {
        final List<String> unmeasured = new ArrayList<>();
        for (final String file : SOURCES.toFile().list())
        {
            final String name = file.replace(".java", "");
            if (!OPTIONS.contains(name))
            {
                unmeasured.addAll(allocationFreeMethods(Class.forName("io.hearsay.engine." + name)));
            }
        }

        // The child JVM has only the C1 compiler, so no escape analysis hides an allocation.
        final List<String> allocating = new ArrayList<>();
        try (ChildJvm child = ChildJvm.start(PollingAllocationProcess.class, directory.toString()))
        {
            for (String line = child.line(); line != null; line = child.line())
            {
                unmeasured.remove(line.split(" ")[0]);
                if (!line.endsWith(" 0"))
                {
                    allocating.add(line);
                }
            }
            assertEquals(0, child.exitCode());
        }

        assertEquals(List.of(), allocating);
        assertEquals(List.of(), unmeasured, "Measure these methods, or add 'This method allocates' to their Javadoc");
    }

    /** Returns the methods as <code>Type.name/parameterCount</code>. The application implements the handlers. */
    private static List<String> allocationFreeMethods(final Class<?> type) throws IOException
    {
        final List<String> methods = new ArrayList<>();
        for (final Method method : type.getDeclaredMethods())
        {
            if (Modifier.isPublic(method.getModifiers()) && !type.isAnnotationPresent(FunctionalInterface.class) &&
                !(type.isEnum() && Set.of("values", "valueOf").contains(method.getName())))
            {
                methods.add(method.getName() + "/" + method.getParameterCount());
            }
        }

        EXEMPTION.matcher(Files.readString(SOURCES.resolve(type.getSimpleName() + ".java"))).results().forEach(match ->
        {
            final String parameters = match.group(2).replaceAll("<.*?>", "");
            methods.remove(match.group(1) + "/" + (parameters.isEmpty() ? 0 : parameters.split(",").length));
        });
        return methods.stream().map(method -> type.getSimpleName() + "." + method).toList();
    }
}
