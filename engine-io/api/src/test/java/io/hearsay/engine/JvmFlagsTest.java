package io.hearsay.engine;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(60)
class JvmFlagsTest
{
    private static final int ENTRY_POINTS = 5;
    private static final String EXPECTED = "java.lang.IllegalStateException: Missing JVM flag " +
        "--add-exports java.base/jdk.internal.misc=ALL-UNNAMED, which Agrona requires. " +
        "Add it to the java command line, to Surefire's <argLine> for tests, or to JDK_JAVA_OPTIONS in a " +
        "container. For an executable jar, add 'Add-Exports: java.base/jdk.internal.misc' to the manifest.";

    @Test
    void shouldReportMissingFlagAndRemedy(@TempDir final Path directory)
    {
        final List<String> command = ChildJvm.command(FlaglessProcess.class, directory.toString());
        command.removeIf((argument) -> argument.startsWith("--add-exports"));
        try (ChildJvm child = ChildJvm.start(command))
        {
            for (int i = 0; i < ENTRY_POINTS; i++)
            {
                assertEquals(EXPECTED, child.line());
            }
            assertEquals(0, child.exitCode());
        }
    }

    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @CsvSource({
        "-Dhearsay.maxGsoSegments=16, 1",
        "-Dhearsay.maxGsoSegments=1, 0",
        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED, 0"})
    void shouldLogOnceIfOnlyTheFlagPreventsOffload(final String flag, final int count, @TempDir final Path directory)
    {
        final List<String> command = ChildJvm.command(TwoNodeProcess.class, directory.toString());
        command.add(1, flag);
        try (ChildJvm child = ChildJvm.start(command))
        {
            final List<String> lines = Stream.generate(child::line).takeWhile(Objects::nonNull)
                .filter((line) -> line.contains("--add-opens java.base/sun.nio.ch=ALL-UNNAMED")).toList();
            assertEquals(0, child.exitCode());
            assertEquals(count, lines.size(), lines::toString);
            lines.forEach((line) -> assertTrue(line.startsWith("INFO: UDP segmentation offload is disabled"), line));
        }
    }

    @Test
    void shouldReportTheMinimumVersionOfAgronaWithoutItsManifest(@TempDir final Path directory) throws IOException
    {
        final String name = "org/agrona/concurrent/AtomicBuffer.class";
        try (InputStream input = ClassLoader.getSystemResourceAsStream(name))
        {
            final String bytes = new String(input.readAllBytes(), StandardCharsets.ISO_8859_1);
            Files.createDirectories(directory.resolve(name).getParent());
            Files.writeString(
                directory.resolve(name), bytes.replace("Release", "Missing"), StandardCharsets.ISO_8859_1);
        }
        final List<String> command = ChildJvm.command(FlaglessProcess.class, directory.toString());
        final int classPath = command.indexOf("-cp") + 1;
        command.set(classPath, directory + File.pathSeparator + command.get(classPath));

        try (ChildJvm child = ChildJvm.start(command))
        {
            for (int i = 0; i < ENTRY_POINTS; i++)
            {
                final String line = child.line();
                assertTrue(line.contains("IllegalStateException: Hearsay requires Agrona 2.1.0 or later"), line);
                assertTrue(line.contains(directory.getFileName().toString()), line);
            }
        }
    }
}
