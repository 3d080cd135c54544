package io.hearsay.internal.cli;

import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Messages on standard error, and the terminal, if standard output is one. */
final class Terminal
{
    private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");
    /** Mask of the file type in st_mode, see sys/stat.h. */
    private static final int FILE_TYPE = 0xF000;
    private static final int CHARACTER_DEVICE = 0x2000;

    private static final File CONTROLLING = new File("/dev/tty");

    private Terminal()
    {
    }

    /** Print a message on standard error, after what was printed before. */
    static void report(final PrintWriter err, final String message)
    {
        err.println("hearsay: " + SafeText.line(message));
        err.flush();
    }

    static boolean isStandardOutput()
    {
        try
        {
            return ((Integer)Files.getAttribute(STANDARD_OUTPUT, "unix:mode") & FILE_TYPE) == CHARACTER_DEVICE;
        }
        catch (final IOException | UnsupportedOperationException | IllegalArgumentException ignore)
        {
            return isConsole(); // other systems: true only if standard input is a terminal, too
        }
    }

    /** Number of lines that fit; as many as there are if the terminal does not say. */
    static int rows()
    {
        try
        {
            // the JDK cannot ask
            final Process size = new ProcessBuilder("stty", "size")
                .redirectInput(CONTROLLING).redirectError(ProcessBuilder.Redirect.DISCARD).start();
            final String answer = new String(size.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            final int rows = Integer.parseInt(answer.split(" ")[0]);
            return rows > 0 ? rows : Integer.MAX_VALUE;
        }
        catch (final IOException | NumberFormatException ignore)
        {
            return Integer.MAX_VALUE;
        }
    }

    private static boolean isConsole()
    {
        final Console console = System.console();
        if (console == null)
        {
            return false;
        }

        try
        {
            // Since JDK 22 there may be a console without a terminal.
            return (Boolean)Console.class.getMethod("isTerminal").invoke(console);
        }
        catch (final ReflectiveOperationException ignore)
        {
            return true;
        }
    }
}
