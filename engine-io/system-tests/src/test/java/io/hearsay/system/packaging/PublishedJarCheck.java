package io.hearsay.system.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Builds the standalone project in {@code src/it/service} against the packaged jars. The project uses a
 * temporary Maven repository that mirrors the repository of this build, so it needs no network access.
 */
@Tag("ci")
@Timeout(300)
class PublishedJarCheck
{
    private static final Path ROOT = Path.of("..", "..");
    private static final String VERSION = "-Dversion=";

    @TempDir
    Path directory;

    @Test
    void shouldBuildStandaloneProject() throws IOException, InterruptedException
    {
        final List<String> versions = List.of(System.getProperty("maven.versions").trim().split("\\s+"));
        final String version = versions.stream().filter((property) -> property.startsWith(VERSION)).findAny()
            .orElseThrow().substring(VERSION.length());
        publish(ROOT, "hearsay-parent", version);
        publish(ROOT.resolve("engine-core"), "hearsay-core", version);
        publish(ROOT.resolve("engine-crypto"), "hearsay-crypto", version);
        publish(ROOT.resolve("engine-io/runtime"), "hearsay-runtime", version);
        publish(ROOT.resolve("engine-io/api"), "hearsay", version);
        publish(ROOT.resolve("engine-io/bom"), "hearsay-bom", version);

        final Path project = directory.resolve("service");
        copy(Path.of("src/it/service"), project);
        final Path settings = Files.writeString(directory.resolve("settings.xml"), """
            <settings><mirrors><mirror>
                <id>build</id><mirrorOf>*</mirrorOf><url>%s</url>
            </mirror></mirrors></settings>
            """.formatted(Path.of(System.getProperty("maven.repo")).toUri()));
        final Path output = directory.resolve("output");
        final List<String> command = new ArrayList<>(List.of(
            Path.of(System.getProperty("maven.home"), "bin", "mvn").toString(), "-B", "-ntp", "-q",
            "-s", settings.toString(), "-gs", settings.toString(),
            "-Dmaven.repo.local=" + directory.resolve("repository"), "test"));
        command.addAll(versions);
        final ProcessBuilder builder = new ProcessBuilder(command)
            .directory(project.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
        // These flags shorten JVM startup.
        builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        final Process maven = builder.start();
        try
        {
            assertEquals(0, maven.waitFor(), Files.readString(output));
        }
        finally
        {
            maven.descendants().forEach(ProcessHandle::destroy);
            maven.destroy();
        }
    }

    private void publish(final Path module, final String artifact, final String version) throws IOException
    {
        final Path published =
            Files.createDirectories(directory.resolve("repository/io/hearsay").resolve(artifact).resolve(version));
        final String name = artifact + "-" + version;
        Files.copy(module.resolve("pom.xml"), published.resolve(name + ".pom"));
        final Path jar = module.resolve("target").resolve(name + ".jar");
        if (Files.exists(jar))
        {
            Files.copy(jar, published.resolve(name + ".jar"));
        }
    }

    private static void copy(final Path from, final Path to) throws IOException
    {
        try (Stream<Path> files = Files.walk(from))
        {
            for (final Path file : files.toList())
            {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
