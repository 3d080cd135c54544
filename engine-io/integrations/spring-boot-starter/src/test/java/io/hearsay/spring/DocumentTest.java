package io.hearsay.spring;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.Unit;
import io.hearsay.internal.spring.HearsayOptions;
import io.hearsay.spring.example.Limits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that the Spring guide and the configuration metadata match the code.
 */
@Timeout(120)
class DocumentTest
{
    private static final Path METADATA = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");

    @Test
    void shouldMatchGuideExampleToCompiledSource() throws IOException
    {
        final String source = Files.readString(Path.of("src/test/java/io/hearsay/spring/example/Limits.java"));
        final String application = source.substring(source.indexOf("@SpringBootApplication\n")).replace("final ", "");
        assertTrue(application.lines().count() <= 15, "the example must fit in 15 lines");
        assertTrue(Files.readString(Path.of("../../docs/features/SPRING.md"))
            .contains("```java\n" + application + "```"));
    }

    @Test
    void shouldCompileTheCacheSnippetOfTheReadme(@TempDir final Path directory) throws IOException
    {
        final String readme = Files.readString(Path.of("../../../README.md"));
        final int start = readme.indexOf("@Cacheable(");
        final Path source = Files.writeString(directory.resolve("Products.java"), """
            import org.springframework.cache.annotation.*;
            class Products {
                record Product(long id) { }
                interface Repository { Product load(long id); void save(Product product); }
                Repository repository;
                %s
            }
            """.formatted(readme.substring(start, readme.indexOf("```", start))));

        assertEquals(0, ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString()));
    }

    /** Runs the example in a separate JVM without the optional dependencies. */
    @Tag("ci")
    @Test
    void shouldRunTheApplication(@TempDir final Path directory) throws IOException
    {
        final String libraries = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(path -> !path.matches(".*(micrometer|prometheus|actuator|health|webmvc|servlet|tomcat).*"))
            .collect(Collectors.joining(File.pathSeparator));
        final ProcessBuilder builder = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-exports", "java.base/jdk.internal.misc=ALL-UNNAMED", "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC", "-Dhearsay.warmUp=false",
            "-cp", libraries, Limits.class.getName(),
            "--hearsay.bind=127.0.0.1:0", "--hearsay.insecure=true",
            "--hearsay.directory=" + directory.resolve("node"));
        builder.environment().put("HEARSAY_NODENAME", "limits");
        // Kubernetes sets this variable for a service named "hearsay".
        builder.environment().put("HEARSAY_PORT", "udp://10.0.0.1:7400");
        final Process process = builder.redirectErrorStream(true).start();
        try
        {
            final List<String> lines = new ArrayList<>();
            assertTrue(process.inputReader().lines().peek(lines::add).anyMatch("limits: EURUSD=1000000"::equals),
                () -> String.join("\n", lines));
        }
        finally
        {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Run with {@code -Ddocs.write=true} to regenerate the configuration metadata. */
    @Test
    void shouldListSupportedOptionsInMetadata() throws IOException
    {
        final String declared = Stream.concat(
            Arrays.stream(EngineProperty.values()).filter(EngineProperty::isSupported).map(option -> property(
                option.key(),
                option.defaultValue().matches("true|false") ? Boolean.class : String.class,
                option.defaultValue(),
                option.explanation())),
            Arrays.stream(EngineOption.values()).filter(EngineOption::isSupported).map(option -> property(
                option.key(),
                option.unit() == Unit.COUNT ? Integer.class : String.class,
                option.unit().format(option.defaultValue()),
                option.explanation() + " (" + option.range() + ")")))
            .collect(Collectors.joining(",\n", "{\"properties\": [\n", "\n]}\n"));
        if (Boolean.getBoolean("docs.write"))
        {
            Files.writeString(METADATA, declared);
        }

        assertEquals(declared, Files.readString(METADATA), "regenerate the metadata with -Ddocs.write=true");
    }

    private static String property(
        final String key, final Class<?> type, final String defaultValue, final String explanation)
    {
        final String value = type == String.class ? "\"" + defaultValue + "\"" : defaultValue;
        return "  {\"name\": \"" + HearsayOptions.name(key) + "\", \"type\": \"" + type.getName() + "\"" +
            (defaultValue.isEmpty() ? "" : ", \"defaultValue\": " + value) +
            ",\n   \"description\": \"" + explanation.replace("\"", "\\\"") + "\"}";
    }
}
