package io.hearsay.spring;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionType;
import io.hearsay.internal.core.options.Unit;
import io.hearsay.internal.spring.HearsayOptions;
import io.hearsay.internal.spring.OptionBinder;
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
    private static final String MAP = "java.util.Map<java.lang.String,java.lang.String>";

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
        final String declared = Stream.of(
            Arrays.stream(EngineProperty.values()).filter(EngineProperty::isSupported)
                .map(option -> property(option.key(), typeOf(option), option.defaultValue(), option.explanation())),
            Arrays.stream(EngineOption.values()).filter(EngineOption::isSupported).map(option -> property(
                option.key(),
                OptionBinder.typeOf(option).getName(),
                format(option, option.defaultValue()),
                option.explanation() + " (" + option.range() + ")")),
            Stream.of(
                property("hearsay.enabled", "java.lang.Boolean", "true", "Runs a Hearsay node and its listeners."),
                property("hearsay.passphrase", "java.lang.String", "", "Passphrase of the cluster."),
                property(CacheSettings.SPEC, "java.lang.String", CacheSettings.DEFAULT_SPEC,
                    "Size and expiry of every cache, in Caffeine's format."),
                property(CacheSettings.SPECS, MAP, "", "Size and expiry of individual caches, by name."),
                property(CacheSettings.AWAIT, "java.time.Duration", "0s",
                    "Longest time for which an eviction, update or commit waits for the other instances.")))
            .flatMap(properties -> properties)
            .collect(Collectors.joining(",\n", "{\"properties\": [\n", "\n]}\n"));
        if (Boolean.getBoolean("docs.write"))
        {
            Files.writeString(METADATA, declared);
        }

        assertEquals(declared, Files.readString(METADATA), "regenerate the metadata with -Ddocs.write=true");
    }

    private static String typeOf(final EngineProperty option)
    {
        if (option.type() == OptionType.TAGS)
        {
            return MAP;
        }
        return option.type().hasEntries() ? "java.util.List<java.lang.String>" : OptionBinder.typeOf(option).getName();
    }

    /** Formats a value in Spring's syntax, which IDEs check. */
    private static String format(final EngineOption option, final long value)
    {
        final String text = option.unit().format(value);
        return option.unit() == Unit.BYTES ? text.toUpperCase(Locale.ROOT) + "B" : text;
    }

    private static String property(
        final String key, final String type, final String defaultValue, final String explanation)
    {
        final String value = type.matches(".*(Boolean|Integer)") ? defaultValue : "\"" + defaultValue + "\"";
        return "  {\"name\": \"" + HearsayOptions.name(key) + "\", \"type\": \"" + type + "\"" +
            (defaultValue.isEmpty() ? "" : ", \"defaultValue\": " + value) +
            ",\n   \"description\": \"" + explanation.replace("\"", "\\\"") + "\"}";
    }
}
