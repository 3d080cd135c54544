package io.hearsay.internal.shm;

import java.security.CodeSource;

import org.agrona.ErrorHandler;
import org.agrona.concurrent.AtomicBuffer;

/**
 * Checks that Agrona is recent enough, and that the JVM has the <code>--add-exports</code> flag that Agrona requires.
 * Without these checks, Hearsay would fail with a linkage error that mentions no remedy.
 */
public final class JvmFlags
{
    private static final String PACKAGE = "jdk.internal.misc";

    private static volatile boolean hasPassed;

    private JvmFlags()
    {
    }

    /**
     * Throws a descriptive exception if Agrona is too old or the JVM flag is missing.
     * Call this before loading Agrona's buffer classes.
     */
    public static void require()
    {
        if (hasPassed)
        {
            return;
        }
        requireAgronaVersion();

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
        hasPassed = true;
    }

    /** Looks for the newest method that Hearsay needs, because a shaded jar does not have Agrona's manifest. */
    private static void requireAgronaVersion()
    {
        try
        {
            AtomicBuffer.class.getMethod("putLongRelease", int.class, long.class);
        }
        catch (final NoSuchMethodException ignore)
        {
            final CodeSource source = AtomicBuffer.class.getProtectionDomain().getCodeSource();
            throw new IllegalStateException(
                "Hearsay requires Agrona 2.1.0 or later, but an older version was loaded" +
                (source == null ? "" : " from " + source.getLocation()) +
                ". Upgrade org.agrona:agrona, or the library that includes it, such as aeron-all.");
        }
    }
}
