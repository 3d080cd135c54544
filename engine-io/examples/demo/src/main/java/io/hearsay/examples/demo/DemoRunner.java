package io.hearsay.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs a demo with settings from system properties. On success, the output ends with <code>DEMO OK …</code> and the
 * exit code is 0. On failure, the output ends with <code>DEMO FAILED reason</code> and the exit code is 1.
 */
record DemoRunner(Function<String, String> properties)
{
    private static final int FAILED = 1;
    private static final long DEFAULT_TIMEOUT_S = 45;
    private static final long GRACE_S = 12;

    @FunctionalInterface
    interface Demonstration
    {
        /** Runs the demo and returns a summary for the last line of output. */
        String run(DemoRunner settings, PrintStream out) throws Exception;
    }

    /** Runs a demo and exits the JVM, even if the demo hangs. */
    static void main(final Demonstration demo) throws InterruptedException
    {
        final PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
        final Thread thread = new Thread(() -> System.exit(run(demo, System::getProperty, out)), "demo");
        thread.setDaemon(true);
        thread.start();
        thread.join(TimeUnit.SECONDS.toMillis(Long.getLong("demo.timeout", DEFAULT_TIMEOUT_S) + GRACE_S));
        out.println("DEMO FAILED the demo did not stop after its timeout");
        Runtime.getRuntime().halt(FAILED);
    }

    static int run(final Demonstration demo, final Function<String, String> properties, final PrintStream out)
    {
        try
        {
            out.println("DEMO OK " + demo.run(new DemoRunner(properties), out));
            return 0;
        }
        catch (final Exception ex)
        {
            final String reason = ex instanceof DemoFailure ? ex.getMessage() : ex.toString();
            out.println("DEMO FAILED " + reason.replace('\n', ' '));
            return FAILED;
        }
    }

    String text(final String key, final String defaultText)
    {
        final String text = properties.apply(key);
        return text == null || text.isBlank() ? defaultText : text.trim();
    }

    long number(final String key, final long defaultValue, final long min, final long max)
    {
        final String text = text(key, Long.toString(defaultValue));
        try
        {
            final long value = Long.parseLong(text);
            if (value >= min && value <= max)
            {
                return value;
            }
        }
        catch (final NumberFormatException ignore)
        {
            // The text is not a number. Fall through to the throw statement that also handles out-of-range numbers.
        }

        throw new DemoFailure(key + "=" + text + " must be an integer from " + min + " to " + max);
    }

    long timeoutNs()
    {
        return TimeUnit.SECONDS.toNanos(number("demo.timeout", DEFAULT_TIMEOUT_S, 1, 3_600));
    }
}
