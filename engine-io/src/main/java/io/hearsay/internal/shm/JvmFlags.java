package io.hearsay.internal.shm;

import org.agrona.ErrorHandler;

/**
 * Checks for the JVM flag that Agrona requires, because Agrona's error does not mention the missing flag.
 */
public final class JvmFlags
{
    private static final String PACKAGE = "jdk.internal.misc";

    private JvmFlags()
    {
    }

    /** Throws a descriptive exception if the JVM flag is missing. Call this before loading Agrona's buffer classes. */
    public static void require()
    {
        final Module agrona = ErrorHandler.class.getModule(); // This interface can be loaded without the JVM flag.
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
