package io.hearsay.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TerminalTest
{
    private static final Path SCRIPT = Path.of("/usr/bin/script");

    /** In the child. */
    public static void main(final String[] args)
    {
        System.out.println(Terminal.isStandardOutput());
    }

    private static String answer(final List<String> command) throws IOException
    {
        // standard input is a pipe either way, as in: date | hearsay node
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    @Test
    void shouldTellATerminalFromAPipe() throws IOException
    {
        final String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        final List<String> command =
            List.of(java, "-cp", System.getProperty("java.class.path"), TerminalTest.class.getName());
        assertEquals("false", answer(command));
        assumeTrue(Files.isExecutable(SCRIPT), "no " + SCRIPT + " to make a terminal with");
        final String line = "'" + String.join("' '", command) + "' < /dev/null";
        assertEquals("true", answer(List.of(SCRIPT.toString(), "-qec", line, "/dev/null")));
    }
}
