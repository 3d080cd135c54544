package io.hearsay.internal.core.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The headless browser of the system tests. */
public record Chromium(Path executable)
{
    /** Returns the browser, or skips the test if <code>chromium</code> is not on the path. */
    public static Chromium find()
    {
        final Path executable = Stream.of(System.getenv("PATH").split(":")).map((folder) -> Path.of(folder, "chromium"))
            .filter(Files::isExecutable).findFirst().orElse(null);
        assumeTrue(executable != null, "chromium is not on the path");
        return new Chromium(executable);
    }

    /** Returns the command that runs the browser with its files in the profile directory. */
    public ProcessBuilder command(final Path profile, final String... arguments)
    {
        final List<String> command = new ArrayList<>(List.of(
            executable.toString(), "--headless", "--disable-gpu", "--disable-quic", "--no-first-run",
            "--disable-background-networking", "--disable-component-update", "--disable-sync",
            "--user-data-dir=" + profile));
        if ("root".equals(System.getProperty("user.name")))
        {
            command.add("--no-sandbox"); // Chromium requires this flag when it runs as root.
        }
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    }
}
