package io.hearsay.internal.shm;

import org.agrona.ErrorHandler;

/** Checks for the JVM flag that Agrona needs. Agrona itself fails with an error that does not name the flag. */
public final class JvmFlags
{
    private static final String PACKAGE = "jdk.internal.misc";

    private JvmFlags()
    {
    }

    /** Throw an exception that names a missing flag. Call it before a class is loaded that needs the flag. */
    public static void require()
    {
        final Module agrona = ErrorHandler.class.getModule(); // an interface: it needs nothing
        if (!Object.class.getModule().isExported(PACKAGE, agrona))
        {
            final String reader = agrona.isNamed() ? agrona.getName() : "ALL-UNNAMED";
            throw new IllegalStateException(
                "this JVM lacks the flag --add-exports java.base/" + PACKAGE + "=" + reader + ", which Agrona needs: " +
                "put it after 'java' on the command line; in tests into <argLine> of surefire; for an executable jar " +
                "'Add-Exports: java.base/" + PACKAGE + "' into its manifest; in a container into JDK_JAVA_OPTIONS");
        }
    }
}
