package io.hearsay.engine;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Timeout(60)
class JvmFlagsTest
{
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
            for (int i = 0; i < 4; i++)
            {
                assertEquals(EXPECTED, child.line());
            }
            assertEquals(0, child.exitCode());
        }
    }
}
