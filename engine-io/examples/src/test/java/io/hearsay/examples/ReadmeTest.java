package io.hearsay.examples;

import java.io.File;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.engine.EngineAgent;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs the README's example program with the commands that the README gives.
 */
class ReadmeTest
{
    private static final int TIMEOUT_S = 60;
    private static final String README = Documents.read("README.md");

    @Tag("ci")
    @Test
    void shouldGreetTheOtherProcess(@TempDir final Path directory) throws IOException
    {
        Files.writeString(directory.resolve("Hello.java"), found("(?s)```java\n(.*?)```"));
        final List<String> commands = README.lines().filter((line) -> line.contains(" Hello.java ")).toList();
        assertEquals(2, commands.size());
        commands.forEach((line) -> assertTrue(line.contains(" --add-opens java.base/sun.nio.ch=ALL-UNNAMED "), line));
        KeyFile.generate(directory.resolve(found("hearsay.jar keygen (\\S+)")));

        final String first;
        final String second;
        try (DatagramSocket one = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            DatagramSocket other = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            first = Integer.toString(one.getLocalPort());
            second = Integer.toString(other.getLocalPort());
        }

        final Process waiting = start(directory, commands.get(0), first, second);
        final Process greeting = start(directory, commands.get(1), first, second);
        try
        {
            final Set<String> greetings = Set.of(first + " is ready", second + " is ready");
            assertEquals(greetings, waiting.inputReader().lines().collect(Collectors.toSet()));
            assertEquals(greetings, greeting.inputReader().lines().collect(Collectors.toSet()));
            assertEquals(0, waiting.onExit().join().exitValue());
            assertEquals(0, greeting.onExit().join().exitValue());
        }
        finally
        {
            waiting.destroyForcibly();
            greeting.destroyForcibly();
        }
    }

    /** Returns only the artifact that the README shows, with its required dependencies. */
    private static String requiredClassPath()
    {
        return Stream.of(Hearsay.class, EngineAgent.class, ClusterKey.class, GossipAgent.class, DirectBuffer.class)
            .map((type) -> type.getProtectionDomain().getCodeSource().getLocation())
            .map((location) -> Path.of(URI.create(location.toString())).toString())
            .collect(Collectors.joining(File.pathSeparator));
    }

    private static Process start(
        final Path directory, final String command, final String first, final String second) throws IOException
    {
        final String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        final List<String> words = Arrays.stream(command.split(" ")).map((word) -> switch (word)
        {
            case "java" -> java;
            case "engine-io/target/hearsay.jar" -> requiredClassPath();
            case "7401" -> first;
            case "7402" -> second;
            default -> word;
        }).toList();
        final ProcessBuilder builder = new ProcessBuilder(words).directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
        // These flags shorten JVM startup.
        builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        final Process process = builder.start();
        CompletableFuture.delayedExecutor(TIMEOUT_S, TimeUnit.SECONDS).execute(process::destroyForcibly);
        return process;
    }

    @Test
    void shouldCompileTheSnippetsOfTheThreeUses(@TempDir final Path directory) throws IOException
    {
        final List<String> snippets = Pattern.compile("(?s)```java\n(?!import)(.*?)```").matcher(README).results()
            .map((snippet) -> snippet.group(1)).toList();
        assertEquals(4, snippets.size());

        // The starter's DocumentTest compiles the last snippet.
        GuideProgram.compile(directory, """
            import io.hearsay.engine.*; import java.nio.file.Path; import org.agrona.concurrent.*;
            public class Snippets {
                UnsafeBuffer price; io.hearsay.engine.MessageHandler handler;
                Agent newService(GossipClient client) { return null; }
                void run() { {%s} }
            }
            """.formatted(String.join("} {", snippets.subList(0, 3))));
    }

    @Test
    void shouldShowCurrentVersion()
    {
        final String version = found("<artifactId>hearsay</artifactId>\\s+(<version>.*?</version>)");
        assertTrue(Documents.read("engine-io/bom/pom.xml").contains(version), version);
    }

    private static String found(final String pattern)
    {
        final Matcher matcher = Pattern.compile(pattern).matcher(README);
        assertTrue(matcher.find(), pattern);
        return matcher.group(1);
    }
}
