package io.hearsay.examples;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs the OpenSSL commands of the guide, and uses their output in a cluster. */
@Tag("ci")
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires a POSIX shell.")
class CertificateGuideTest
{
    @TempDir
    Path directory;

    private final List<Hearsay> nodes = new ArrayList<>();

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(nodes);
    }

    @Test
    void shouldFormClusterAndRevokeNode() throws Exception
    {
        assumeTrue(File.separatorChar == '/' && run("openssl version").startsWith("0 OpenSSL 3"), "needs OpenSSL 3");
        final String guide = Documents.read("engine-io/docs/operations/CERTIFICATES.md");
        final List<String> scripts =
            Pattern.compile("(?s)```sh\n(.*?)```").matcher(guide).results().map(match -> match.group(1)).toList();
        final String pattern = guide.split("--allowed-identities '")[1].split("'")[0];
        assertEquals(2, scripts.size());

        assertSucceeds(scripts.get(0));
        for (final String name : List.of("a", "b", "c"))
        {
            nodes.add(Hearsay.builder().bind("127.0.0.1:0").directory(directory.resolve("engine-" + name))
                .discovery(nodes.stream().limit(1).map(node -> GossipEngine.of(node).localAddress())
                    .toArray(String[]::new))
                .certificates(directory.resolve(name)).allowedIdentities(pattern).build());
            nodes.get(nodes.size() - 1).start();
        }
        nodes.forEach(node -> assertTrue(node.awaitMembers(3, Duration.ofSeconds(30))));
        assertEquals(3, nodes.get(2).topic("events").publish("hello").get().memberCount());

        assertSucceeds(scripts.get(1));
        final Set<String> remaining = Set.of(pattern.replace("*", "a"), pattern.replace("*", "b"));
        Await.until(
            () -> nodes.get(1).members().stream().map(Member::identity).collect(Collectors.toSet()).equals(remaining),
            "node b to remove node c");
    }

    private void assertSucceeds(final String script) throws IOException, InterruptedException
    {
        final String result = run(script);
        assertTrue(result.startsWith("0 "), result);
    }

    /** Returns the exit status of a script, followed by its output. */
    private String run(final String script) throws IOException, InterruptedException
    {
        final Process process =
            new ProcessBuilder("sh", "-ec", script).directory(directory.toFile()).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return process.waitFor() + " " + output;
    }
}
