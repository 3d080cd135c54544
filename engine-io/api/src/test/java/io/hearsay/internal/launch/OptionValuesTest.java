package io.hearsay.internal.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.hearsay.Hearsay;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.node.NodeBuilder;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.options.EngineProperty.CLUSTER;
import static io.hearsay.internal.core.options.EngineProperty.JOURNAL;
import static io.hearsay.internal.core.options.EngineProperty.TAGS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Sets options as people write them, through a setter and through a system property. */
class OptionValuesTest
{
    private static EngineInputs set(final EngineProperty option, final String text)
    {
        return concluded(Map.of(), inputs -> inputs.set(option.key(), text));
    }

    private static EngineInputs property(final EngineProperty option, final String text)
    {
        return concluded(Map.of(option.key(), text), inputs -> {});
    }

    private static EngineInputs concluded(final Map<String, String> properties, final Consumer<EngineInputs> setters)
    {
        final EngineInputs inputs = new EngineInputs(
            key -> properties.getOrDefault(key, key.equals("hearsay.keyFile") ? "cluster.key" : null));
        setters.accept(inputs);
        inputs.conclude();
        return inputs;
    }

    private static String refusal(final Runnable action)
    {
        return assertThrows(IllegalArgumentException.class, action::run).getMessage();
    }

    private static String suggestedLiteral(final String message)
    {
        return message.replaceFirst(".* write (literal:\\S+) instead\\.", "$1");
    }

    @ParameterizedTest
    @EnumSource(EngineProperty.class)
    void shouldRefuseForeignSyntaxInEveryOption(final EngineProperty option)
    {
        for (final String value : List.of("${DATA}/x", "\"x\"", "'x'", "x # old", "x // old", "x ; old", "x\ny"))
        {
            final String text = option == TAGS ? "role=" + value : value;
            final String message = refusal(() -> set(option, text));
            assertTrue(message.contains(option.key()), message);
            assertEquals(message, refusal(() -> property(option, text)));
        }
    }

    @Test
    void shouldNameTheOptionOfAnInvalidMetricsAddressOrZone()
    {
        assertTrue(refusal(() -> set(EngineProperty.METRICS, "false")).contains("hearsay.metrics"));
        assertTrue(refusal(() -> set(EngineProperty.METRICS, "http://127.0.0.1:9400")).contains("hearsay.metrics"));
        assertTrue(refusal(() -> set(EngineProperty.ZONE, "EU West")).contains("hearsay.zone"));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "${DATA_DIR}/journal", "$HOME/journal", "data_$ENV", "$(POD_NAME)", "%APPDATA%/journal", "{{ dir }}",
        "@data.dir@", "~", "~/journal", "~ann/a+b", "\u201cjournal\u201d", "#/var/journal", "a, b # c"})
    void shouldSuggestLiteralThatKeepsRefusedValue(final String text)
    {
        for (final EngineProperty option : List.of(CLUSTER, JOURNAL))
        {
            final String literal = suggestedLiteral(refusal(() -> set(option, text)));
            assertEquals(text, new EngineInputs(Map.of(option.key(), literal + " ")::get).get(option));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "my shop", "shop#2", "C:\\Program Files (x86)\\shop", "//host/c$/data", "data/~old", "ann's shop", "100%",
        "./false", "Outer$Inner", "job@2/a", "a,b", "B\u00fccher", "\u00d1\u0081\u00d0\u00bb"})
    void shouldKeepOrdinaryNamesAndPaths(final String text)
    {
        assertEquals(text, set(CLUSTER, text).get(CLUSTER));
        assertEquals(text, new EngineInputs(Map.of(JOURNAL.key(), text)::get).get(JOURNAL));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        JOURNAL   | false               | not a switch
        JOURNAL   | Off                 | not a switch
        DISCOVERY | none                | not a switch
        JOURNAL   | file:/data          | not a URL
        KEY_FILE  | classpath:a.key     | not a URL
        KEY_FILE  | a.key, ~/b.key      | home directory
        DISCOVERY | a:1,file:~/seeds    | home directory
        DISCOVERY | "a:1,b:1"           | quotation marks
        TAGS      | role=web;tier=1     | Separate tags by commas
        TAGS      | role=web tier=1     | Separate tags by commas
        ADVERTISE | 0.0.0.0:7400        | wildcard
        ADVERTISE | [::]:7400           | wildcard
        ADVERTISE | 239.1.2.3:7400      | multicast
        CLUSTER   | literal:100%        | %25
        """)
    void shouldExplainAmbiguousValue(final EngineProperty option, final String text, final String explanation)
    {
        final String message = refusal(() -> set(option, text));
        assertTrue(message.contains(option.key()) && message.contains(explanation), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        NODE_NAME      | Pricing-1           | Pricing-1
        BIND           | 127.0.0.1:7401      | 127.0.0.1:7401
        JOURNAL        | Journal             | Journal
        TRANSPORT      | TCP                 | tcp
        IDLE_STRATEGY  | Backoff             | backoff
        JOURNAL_SYNC   | INTERVAL            | interval
        EXIT_DETECTION | False               | false
        DISCOVERY      | a:1 , b:1,          | a:1,b:1
        TAGS           | tier = 1 ,role=#Web | role=#Web,tier=1
        """)
    void shouldTrimValues(final EngineProperty option, final String text, final String expected)
    {
        for (final String padded : List.of(text, text + " ", "\t" + text + "\r", "\ufeff" + text + "\u00a0"))
        {
            assertEquals(expected, set(option, padded).get(option));
            assertEquals(expected, property(option, padded).get(option));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop ", " shop", "shop\r", " "})
    void shouldTrimClusterNameOnlyInSystemProperty(final String name)
    {
        assertEquals(name.trim(), property(CLUSTER, name).get(CLUSTER));
        assertEquals(name, set(CLUSTER, suggestedLiteral(refusal(() -> set(CLUSTER, name)))).get(CLUSTER));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void shouldNotTrimPathOfExistingJournal(@TempDir final Path directory) throws IOException
    {
        final Path untrimmed = Files.createDirectory(directory.resolve("journal "));
        assertEquals(directory.resolve("journal"), set(JOURNAL, untrimmed.toString()).journal.directory());

        Files.createFile(untrimmed.resolve("table.checkpoint"));
        final String message = refusal(() -> set(JOURNAL, untrimmed.toString()));
        assertEquals(untrimmed, set(JOURNAL, suggestedLiteral(message)).journal.directory());
        assertEquals(directory.resolve("journal"), property(JOURNAL, untrimmed.toString()).journal.directory());
    }

    @Test
    void shouldIgnoreMistakeInOverriddenValue()
    {
        final EngineInputs inputs = concluded(Map.of("hearsay.cluster", "${NAME}", "hearsay.keyFile", "~/key"), set ->
        {
            set.set(CLUSTER.key(), "shop");
            set.insecure(true);
        });
        assertEquals("shop", inputs.get(CLUSTER));
    }

    @Test
    void shouldKeepTagsOfSetterExactly()
    {
        final NodeBuilder builder = NodeBuilder.of(Hearsay.builder().tags(Map.of("a", " x;y=1 ", "b", "\"${c}\"+%")));
        assertEquals("a= x;y=1 ,b=\"${c}\"+%", builder.engineOptions().get(TAGS));
    }

    @Test
    void shouldCheckPathsOfSetters()
    {
        assertTrue(refusal(() -> Hearsay.builder().keyFile(Path.of("~/key"))).contains("hearsay.keyFile"));
        assertTrue(refusal(() -> Hearsay.builder().passphraseFile(Path.of("${A}"))).contains("placeholder"));
        assertTrue(refusal(() -> Hearsay.builder().attach(Path.of("~/engine"))).contains("home directory"));
    }

    @Test
    void shouldRefuseKeyOptionThatEarlierSetterWouldHide()
    {
        for (final String[] option : new String[][]{
            {"hearsay.keyFile", "a"}, {"hearsay.passphraseFile", "a"}, {"hearsay.insecure", "false"}})
        {
            final String message = refusal(() -> Hearsay.builder().insecure(true).option(option[0], option[1]).build());
            assertTrue(message.startsWith("Option " + option[0] + " conflicts"), message);
        }

        assertEquals(List.of(Path.of("a")), concluded(Map.of(), inputs ->
        {
            inputs.keyFile(Path.of("a"));
            inputs.set("hearsay.keyFile", "a");
            inputs.set("hearsay.insecure", "false");
        }).secret.keyFiles);
    }

    @Test
    void shouldNotShowPossibleSecrets()
    {
        assertFalse(refusal(() -> set(EngineProperty.KEY_FILE, "walnut\n# old")).contains("walnut"));
        assertFalse(refusal(() -> set(EngineProperty.DISCOVERY, "jdbc:h2:${DB};password=walnut")).contains("walnut"));
    }

    @Test
    void shouldGiveCustomSeedTheDefaultPort()
    {
        final EngineInputs inputs = concluded(Map.of(), set -> set.discovery(() -> List.of("10.0.0.5", "10.0.0.6:1")));
        assertEquals(
            List.of("10.0.0.5:7400", "10.0.0.6:1"), inputs.discovery.get(0).lookUp(Assertions::fail).addresses());
    }

    @ParameterizedTest
    @CsvSource({
        "HEARSAY.CLUSTER, cluster", "\u00ef\u00bb\u00bfhearsay.cluster, cluster", "hearsay.tags.role, tags",
        "hearsay.publication-ring-length, publicationRingLength"})
    void shouldNotIgnoreOtherSpellingOfKey(final String key, final String intended)
    {
        final String message = refusal(() -> EngineProperty.requireKnown(List.of(key)));
        assertTrue(message.endsWith("Did you mean hearsay." + intended + "?"), message);
    }
}
