package io.hearsay.internal.spring;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.node.NodeBuilder;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.FileSystemUtils;

/** Makes the node of a test context standalone, whatever the application has configured for production. */
final class TestNodes
{
    /** The name of the empty property source that marks the environment of a test. */
    static final String MARKER = "hearsayTest";

    private static final List<String> TEST_SOURCES = List.of("Inlined Test Properties", "Dynamic Test Properties");

    /** The options that refer to other nodes, to secrets, or to resources that two contexts cannot share. */
    private static final List<EngineProperty> RESET = List.of(
        EngineProperty.ADVERTISE, EngineProperty.MULTICAST, EngineProperty.MULTICAST_INTERFACE,
        EngineProperty.DISCOVERY, EngineProperty.ALGORITHM, EngineProperty.KEY_FILE, EngineProperty.PASSPHRASE_FILE,
        EngineProperty.INSECURE, EngineProperty.CERTIFICATES, EngineProperty.ALLOWED_IDENTITIES,
        EngineProperty.AUTHORIZATION_FILE, EngineProperty.METRICS, EngineProperty.IDLE_STRATEGY,
        EngineProperty.NODE_NAME, EngineProperty.DIRECTORY);

    private TestNodes()
    {
    }

    /** Returns true in a test, unless the test itself sets the discovery. */
    static boolean isStandalone(final ConfigurableEnvironment environment)
    {
        return environment.getPropertySources().contains(MARKER) &&
            !isSetByTest(environment, EngineProperty.DISCOVERY.key());
    }

    /** Returns the engine options that replace those of the application. */
    static Map<String, String> overrides(final ConfigurableEnvironment environment)
    {
        final Map<String, String> options = new HashMap<>();
        RESET.forEach(option -> options.put(option.key(), option.defaultValue()));
        options.put(EngineProperty.BIND.key(), "127.0.0.1:0");
        options.put(EngineProperty.WARM_UP.key(), "false");
        options.put(EngineOption.MIN_MEMBERS.key(), "1");
        options.put(EngineOption.PROBE_INTERVAL.key(), "100ms"); // Founding a cluster takes two intervals.
        options.keySet().removeIf(key -> isSetByTest(environment, key));
        return options;
    }

    /** Replaces the application's key and journal, which a builder bean may have set too. */
    static void isolate(final ConfigurableEnvironment environment, final NodeBuilder builder)
    {
        builder.isolate();
        if (!builder.engineOptions().text(EngineProperty.JOURNAL).isBlank() &&
            !isSetByTest(environment, EngineProperty.JOURNAL.key()))
        {
            final Path journal = Path.of(System.getProperty("java.io.tmpdir"), "hearsay-test-" + UUID.randomUUID());
            SpringApplication.getShutdownHandlers().add(() -> FileSystemUtils.deleteRecursively(journal.toFile()));
            builder.journal(journal);
        }
        System.getLogger("io.hearsay").log(System.Logger.Level.INFO, "The node of this test is standalone. To use " +
            "the configured cluster and key, set hearsay.discovery as an inline or dynamic test property.");
    }

    private static boolean isSetByTest(final ConfigurableEnvironment environment, final String key)
    {
        final ConfigurationPropertyName name = HearsayOptions.name(key);
        return environment.getPropertySources().stream().filter(source -> TEST_SOURCES.contains(source.getName()))
            .map(ConfigurationPropertySource::from)
            .anyMatch(source -> source.getConfigurationProperty(name) != null ||
                source.getConfigurationProperty(name.append("[0]")) != null);
    }
}
