package io.hearsay.internal.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("ci")
@Timeout(60)
class TerminalTest
{
    private static final Path SCRIPT = Path.of("/usr/bin/script");

    /** Runs in the child process and prints whether standard output is a terminal. */
    public static void main(final String[] args)
    {
        System.out.println(Terminal.isStandardOutput());
    }

    private static String outputOf(final List<String> command) throws IOException
    {
        // Standard input is never a terminal in this test, as in "date | hearsay node".
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldDistinguishTerminalFromPipe() throws IOException
    {
        final String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        final List<String> command =
            List.of(java, "-cp", System.getProperty("java.class.path"), TerminalTest.class.getName());
        assertEquals("false", outputOf(command));
        assumeTrue(Files.isExecutable(SCRIPT), SCRIPT + " is required to create a pseudo-terminal");
        final String line = "'" + String.join("' '", command) + "' < /dev/null";
        assertEquals("true", outputOf(List.of(SCRIPT.toString(), "-qec", line, "/dev/null")));
    }
}
