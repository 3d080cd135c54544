package io.hearsay.internal.cli;

import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.hearsay.internal.status.EngineHeadline;

/**
 * Writes diagnostics to standard error and detects whether standard output is a terminal.
 */
final class Terminal
{
    private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");
    /** The file type mask for st_mode (S_IFMT in sys/stat.h). */
    private static final int FILE_TYPE = 0xF000;
    private static final int CHARACTER_DEVICE = 0x2000;

    private static final File CONTROLLING_TERMINAL = new File("/dev/tty");

    private Terminal()
    {
    }

    /** Prints a message as one escaped line with the program name as its prefix. */
    static void report(final PrintWriter err, final String message)
    {
        err.println("hearsay: " + SafeText.line(message));
        err.flush();
    }

    static void reportUnlessRunning(final PrintWriter err, final EngineHeadline headline)
    {
        if (!headline.isRunning())
        {
            report(err, headline.text().replace("\n", ", "));
        }
    }

    static boolean isStandardOutput()
    {
        try
        {
            return ((Integer)Files.getAttribute(STANDARD_OUTPUT, "unix:mode") & FILE_TYPE) == CHARACTER_DEVICE;
        }
        catch (final IOException | UnsupportedOperationException | IllegalArgumentException ignore)
        {
            // On non-Unix systems, fall back to System.console(). That check detects a terminal only if neither
            // standard input nor standard output is redirected.
            return isConsole();
        }
    }

    /** The terminal's dimensions in characters. Unknown dimensions are {@link Integer#MAX_VALUE}. */
    record Size(int rows, int columns)
    {
        static final Size UNKNOWN = new Size(Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    static Size size()
    {
        try
        {
            // Run stty, because the JDK has no API for the terminal size.
            final Process size = new ProcessBuilder("stty", "size")
                .redirectInput(CONTROLLING_TERMINAL).redirectError(ProcessBuilder.Redirect.DISCARD).start();
            final String output = new String(size.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            final String[] fields = output.strip().split(" ");
            final int rows = Integer.parseInt(fields[0]);
            final int columns = Integer.parseInt(fields[fields.length - 1]);
            if (rows > 0)
            {
                return new Size(rows, columns > 0 ? columns : Integer.MAX_VALUE);
            }
            return Size.UNKNOWN;
        }
        catch (final IOException | NumberFormatException ignore)
        {
            return Size.UNKNOWN;
        }
    }

    private static boolean isConsole()
    {
        final Console console = System.console();
        return console != null && console.isTerminal();
    }
}
