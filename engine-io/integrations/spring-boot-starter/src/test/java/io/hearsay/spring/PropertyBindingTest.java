package io.hearsay.spring;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.launch.EngineInputs;
import io.hearsay.internal.node.NodeBuilder;
import io.hearsay.internal.spring.HearsayOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

import static io.hearsay.internal.core.options.EngineProperty.CLUSTER;
import static io.hearsay.internal.core.options.EngineProperty.DISCOVERY;
import static io.hearsay.internal.core.options.EngineProperty.TAGS;
import static io.hearsay.internal.core.options.EngineProperty.ZONE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Loads properties with Spring Boot's loaders, and checks the options that reach the engine. */
class PropertyBindingTest
{
    private final Map<String, Object> system = new HashMap<>();
    private final Map<String, Object> variables = new HashMap<>();

    private EngineInputs yaml(final String text)
    {
        return load(new YamlPropertySourceLoader(), text, Hearsay.builder());
    }

    private EngineInputs properties(final String text)
    {
        return load(new PropertiesPropertySourceLoader(), text, Hearsay.builder());
    }

    /** A later document overrides an earlier one, as a profile does. */
    private EngineInputs load(final PropertySourceLoader loader, final String text, final HearsayBuilder builder)
    {
        final StandardEnvironment environment = new StandardEnvironment();
        final String variablesName = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        final String systemName = StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(systemName, new MapPropertySource(systemName, system));
        environment.getPropertySources()
            .replace(variablesName, new SystemEnvironmentPropertySource(variablesName, variables));
        environment.getPropertySources().addLast(new MapPropertySource("base", Map.of("hearsay.key-file", "a.key")));
        try
        {
            loader.load("application", new ByteArrayResource(text.getBytes(UTF_8)))
                .forEach(source -> environment.getPropertySources().addAfter(variablesName, source));
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }

        HearsayOptions.apply(environment, builder);
        final EngineInputs inputs = NodeBuilder.of(builder).engineOptions();
        inputs.conclude();
        return inputs;
    }

    private static void assertRefused(final String name, final Runnable action)
    {
        final String message = assertThrows(RuntimeException.class, action::run).getMessage();
        assertTrue(message.contains(name), message);
    }

    @ParameterizedTest
    @CsvSource({
        "PEER_TIMEOUT, PT5S, 5000000000", "PEER_TIMEOUT, 'pt0.3s ', 300000000", "PEER_TIMEOUT, 300ms, 300000000",
        "PEER_TIMEOUT, 2 S, 2000000000", "PEER_TIMEOUT, 1m, 60000000000", "PEER_TIMEOUT, 1M, 60000000000",
        "MAX_BLOCK_TIME, 7d, 604800000000000", "MAX_BLOCK_TIME, 0, 0", "LOG_LENGTH, 64MB, 67108864",
        "LOG_LENGTH, 64mb, 67108864", "LOG_LENGTH, 64m, 67108864", "LOG_LENGTH, 1G, 1073741824",
        "LOG_LENGTH, 65536, 65536", "LOG_LENGTH, 65536B, 65536", "MIN_MEMBERS, '3 ', 3"})
    void shouldReadUnitsOfSpringAndOfHearsay(final EngineOption option, final String text, final long value)
    {
        assertEquals(value, properties(option.key() + "=" + text).settings().get(option));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        peer-timeout: 5000          | hearsay.peerTimeout
        peer-timeout: P999999999D   | hearsay.peerTimeout
        log-length: 64 pages        | hearsay.logLength
        transport: quic             | hearsay.transport
        journal: ${MISSING}/journal | hearsay.journal
        journal: false              | hearsay.journal
        journal: [a, b]             | hearsay.journal
        cluster: "shop "            | hearsay.cluster
        discovery.seeds: a          | hearsay.discovery.seeds
        tags.role: ${MISSING}       | hearsay.tags
        tags.role: a,b=c            | hearsay.tags
        tags: [{role: web}]         | hearsay.tags
        passphrase: plum-anvil-fjor | hearsay.keyFile
        """)
    void shouldNameAmbiguousProperty(final String line, final String name)
    {
        assertRefused(name, () -> yaml("hearsay:\n  " + line));
    }

    @Test
    void shouldLetLaterDocumentOverrideInEveryForm()
    {
        final List<String> forms = List.of("hearsay.discovery: %s:1,%<s:2", "hearsay.discovery: ['%s:1', '%<s:2']");
        for (final String base : forms)
        {
            for (final String profile : forms)
            {
                final String text = base.formatted("dev") + "\n---\n" + profile.formatted("prod");
                assertEquals("prod:1,prod:2", yaml(text).get(DISCOVERY), text);
            }
            assertEquals("", yaml(base.formatted("dev") + "\n---\nhearsay.discovery: []").get(DISCOVERY));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {role: dev, tier: 1} | {role: web}                 | role=web,tier=1
        role=dev,tier=1      | {role: web}                 | role=web,tier=1
        [role=dev, tier=1]   | {"[example.com/Role]": web} | example.com/Role=web,role=dev,tier=1
        {role: dev, tier: 1} | role=web                    | role=web
        role=dev,tier=1      | [role=web]                  | role=web
        """)
    void shouldMergeMapOfTagsAndReplaceOtherwise(final String base, final String profile, final String expected)
    {
        assertEquals(expected, yaml("hearsay.tags: " + base + "\n---\nhearsay.tags: " + profile).get(TAGS));
    }

    @Test
    void shouldOverrideTagsWithCapitalsOrHyphensFromTheEnvironment()
    {
        variables.putAll(Map.of("HEARSAY_TAGS_ROLE", "batch", "HEARSAY_TAGS_RACKID", "2", "HEARSAY_TAGS_NEW", "3"));

        assertEquals(
            "Role=batch,new=3,rack-id=2,tier=1", yaml("hearsay.tags: {Role: web, rack-id: 1, tier: 1}").get(TAGS));
    }

    @Test
    void shouldReadEnvironmentVariables()
    {
        variables.putAll(Map.of(
            "HEARSAY_DISCOVERY_0", "prod:1\r", "HEARSAY_DISCOVERY_1", "prod:2\r", "HEARSAY_TAGS_ROLE", "web\r",
            "HEARSAY_NODE_NAME", "pricing-1 \r", "HEARSAY_EXITDETECTION", "OFF\r", "HEARSAY_LOG_LENGTH", "64MB\r",
            // Kubernetes sets these variables for services with such names.
            "HEARSAY_CLUSTER_SERVICE_HOST", "10.0.0.1", "HEARSAY_DISCOVERY_PORT", "udp://10.0.0.1:7400"));

        final EngineInputs inputs = yaml("hearsay: {discovery: 'dev:1', cluster: shop, tags.tier: 1}");
        assertEquals("prod:1,prod:2", inputs.get(DISCOVERY));
        assertEquals("role=web,tier=1", inputs.get(TAGS));
        assertEquals("pricing-1", inputs.get(EngineProperty.NODE_NAME));
        assertEquals("false", inputs.get(EngineProperty.EXIT_DETECTION));
        assertEquals("shop", inputs.get(CLUSTER));
        assertEquals(64 << 20, inputs.settings().get(EngineOption.LOG_LENGTH));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"shop\"", "shop\r", "shop # production"})
    void shouldRefuseClusterNameThatEnvironmentFileHasChanged(final String value)
    {
        variables.put("HEARSAY_CLUSTER", value);
        assertRefused("hearsay.cluster", () -> properties(""));
    }

    @Test
    void shouldPreferSystemPropertiesToFiles()
    {
        system.putAll(Map.of("hearsay.cluster", "prod ", "hearsay.discovery", "prod:1", "hearsay.tags", "role=web"));

        final EngineInputs inputs = yaml("hearsay: {cluster: dev, discovery: ['dev:1'], tags.tier: 1}");
        assertEquals(List.of("prod", "prod:1", "role=web"), values(inputs, CLUSTER, DISCOVERY, TAGS));
    }

    @Test
    void shouldPreferSetterOfBuilderBeanToSystemProperty()
    {
        system.put("hearsay.zone", "system");
        assertEquals("bean", load(new YamlPropertySourceLoader(), "", Hearsay.builder().zone("bean")).get(ZONE));
    }

    @Test
    void shouldTreatEmptyPassphraseAsAbsent()
    {
        final EngineInputs inputs = properties("hearsay.passphrase=plum-anvil-fjord\n#---\nhearsay.passphrase=");
        assertEquals("a.key", inputs.get(EngineProperty.KEY_FILE));
    }

    @Test
    void shouldReadFilesHoweverTheyWereSaved()
    {
        final String clean = """
            hearsay.discovery: seed:1,seed:2
            hearsay.node-name: 1-2
            hearsay.transport: tcp
            hearsay.exit-detection: false
            hearsay.idle-strategy: backoff
            hearsay.max-block-time: 7d
            hearsay.log-length: 64MB
            """;
        for (final UnaryOperator<String> change : List.<UnaryOperator<String>>of(
            text -> text, text -> "\ufeff" + text, text -> text.replace("\n", "\r\n"),
            text -> text.replace("\n", " \t\n"), text -> "\n" + text.replace("\n", "\n\n"),
            text -> text.toUpperCase(Locale.ROOT).replace("SEED", "seed")))
        {
            final String text = change.apply(clean);
            for (final EngineInputs inputs : List.of(properties(text), yaml(text.replace("\t", ""))))
            {
                assertEquals(
                    List.of("seed:1,seed:2", "1-2", "tcp", "false", "backoff"),
                    values(inputs, DISCOVERY, EngineProperty.NODE_NAME, EngineProperty.TRANSPORT,
                        EngineProperty.EXIT_DETECTION, EngineProperty.IDLE_STRATEGY),
                    text);
                assertEquals(604_800_000_000_000L, inputs.settings().get(EngineOption.MAX_BLOCK_TIME), text);
                assertEquals(64 << 20, inputs.settings().get(EngineOption.LOG_LENGTH), text);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"false ", "FALSE", "off", "no"})
    void shouldDisableNodeWithAnySpellingOfFalse(final String value)
    {
        new ApplicationContextRunner()
            .withInitializer(context -> context.getEnvironment().getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("hearsay.enabled", value))))
            .withConfiguration(AutoConfigurations.of(HearsayAutoConfiguration.class))
            .run(context -> assertFalse(context.containsBean("hearsay")));
    }

    private static List<String> values(final EngineInputs inputs, final EngineProperty... options)
    {
        return Stream.of(options).map(inputs::get).toList();
    }
}
