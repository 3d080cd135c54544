package io.hearsay.test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.hearsay.Table;
import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that the example test in TESTING.md finds the ordering bug, and that a replicated table fixes the bug.
 */
class LimitServiceTest
{
    private static final Path SOURCES = Path.of("src/test/java/io/hearsay/test");

    // begin
    void shouldHaveTheSameLimitOnAllNodes()
    {
        TestCluster.test(100, cluster ->
        {
            cluster.loss(0.1);
            final LimitService a = new LimitService(cluster.join("a"));
            final LimitService b = new LimitService(cluster.join("b"));
            cluster.run(Duration.ofSeconds(10)); // Allow time to join despite the packet loss.

            a.set("EURUSD", "1");
            cluster.run(Duration.ofMillis(5));
            b.set("EURUSD", "2");
            cluster.run(Duration.ofSeconds(1));

            assertEquals(a.get("EURUSD"), b.get("EURUSD"));
        });
    }
    // end

    @Test
    void shouldFindTheBug()
    {
        final AssertionError failure = assertThrows(AssertionError.class, this::shouldHaveTheSameLimitOnAllNodes);

        assertTrue(failure.getMessage().matches(
            "(?s).*AssertionFailedError: expected: <\\d> but was: <\\d>\\R.*-Dhearsay.test.seed=\\d+"),
            failure.getMessage());
    }

    @Test
    void shouldPassWithoutTheBug()
    {
        TestCluster.test(Seeded.count(6, 100), cluster ->
        {
            cluster.loss(0.1);
            final Table<String> a = cluster.join("a").table("limits");
            final Table<String> b = cluster.join("b").table("limits");
            cluster.run(Duration.ofSeconds(10)); // Allow time to join despite the packet loss.

            a.put("EURUSD", "1");
            cluster.run(Duration.ofMillis(5));
            b.put("EURUSD", "2");
            cluster.run(Duration.ofSeconds(1));

            assertEquals(a.get("EURUSD"), b.get("EURUSD"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"LimitService.java", "LimitServiceTest.java"})
    void shouldMatchDocumentedExample(final String name) throws IOException
    {
        final String document = Files.readString(Path.of("../docs/applications/TESTING.md"));
        final String source = Files.readString(SOURCES.resolve(name));
        final String example = source.split("(?m)^ *// (begin|end)\\R")[1].stripTrailing().stripIndent();

        assertTrue(document.contains(example), "TESTING.md does not contain this example:\n" + example);
    }
}
