package io.hearsay.internal.shm;

import org.agrona.ErrorHandler;

/**
 * Checks that the JVM has the <code>--add-exports</code> flag that Agrona requires. Without this check, Agrona would
 * fail with an error that does not mention the flag.
 */
public final class JvmFlags
{
    private static final String PACKAGE = "jdk.internal.misc";

    private JvmFlags()
    {
    }

    /**
     * Throws a descriptive exception if the JVM is missing the <code>--add-exports</code> flag that Agrona requires.
     * Call this before loading Agrona's buffer classes.
     */
    public static void require()
    {
        // Find Agrona's module through ErrorHandler, because that interface loads even without --add-exports.
        final Module agrona = ErrorHandler.class.getModule();
        if (!Object.class.getModule().isExported(PACKAGE, agrona))
        {
            final String reader = agrona.isNamed() ? agrona.getName() : "ALL-UNNAMED";
            throw new IllegalStateException(
                "Missing JVM flag --add-exports java.base/" + PACKAGE + "=" + reader + ", which Agrona requires. " +
                "Add it to the java command line, to Surefire's <argLine> for tests, or to JDK_JAVA_OPTIONS in a " +
                "container. For an executable jar, add 'Add-Exports: java.base/" + PACKAGE + "' to the manifest.");
        }
    }
}
