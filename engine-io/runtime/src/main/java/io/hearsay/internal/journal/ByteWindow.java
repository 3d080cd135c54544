package io.hearsay.internal.journal;

import java.io.IOException;
import java.util.Optional;

import io.hearsay.internal.platform.JdkModules;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.core.shutdown.PriorityHook;

/**
 * An array through which records are encoded or scanned with Chronicle Bytes. It is on the heap, because Chronicle
 * needs further JVM flags for native memory, and because a thread that waits for a mapped page stops the whole JVM at
 * its next safepoint. Fields use native byte order. Not thread-safe.
 */
final class ByteWindow
{
    private static final String PROPERTIES_FILE_KEY = "system.properties";
    private static final String NO_FILE = "/dev/null";
    private static final String SLF4J_VERBOSITY_KEY = "slf4j.internal.verbosity";
    private static final String MODULE_PATH_REMEDY = !ByteWindow.class.getModule().isNamed() ? "" :
        " On the module path, the complete flag is " +
        "--add-modules chronicle.bytes,org.slf4j,java.management,jdk.unsupported.";

    static
    {
        // Prevent Chronicle Bytes from loading a system.properties file from the working directory.
        if (System.getProperty(PROPERTIES_FILE_KEY) == null)
        {
            System.setProperty(PROPERTIES_FILE_KEY, NO_FILE);
        }
    }

    final byte[] array;
    final BytesStore<?, byte[]> store;

    ByteWindow(final int length)
    {
        array = new byte[length];
        store = BytesStore.wrap(array);
    }

    /** Throws a descriptive exception if Chronicle Bytes is missing or cannot run. */
    static void requireLibrary() throws IOException
    {
        final Optional<String> missing =
            JdkModules.describeMissing("The journal", "java.management", "jdk.unsupported");
        if (missing.isPresent())
        {
            throw new IOException(missing.get() + MODULE_PATH_REMEDY);
        }
        try
        {
            // A jar that bundles Chronicle, such as hearsay.jar, brings SLF4J without a provider. This suppresses only
            // SLF4J's warnings about itself, so an application's provider still works.
            if (BytesStore.class.getProtectionDomain() == ByteWindow.class.getProtectionDomain())
            {
                System.getProperties().putIfAbsent(SLF4J_VERBOSITY_KEY, "ERROR");
            }

            // Chronicle's static initializers need its shutdown hook, and print stack traces if it is too late for one.
            PriorityHook.add(0, () -> {});
            BytesStore.wrap(new byte[1]);
        }
        catch (final IllegalStateException ex)
        {
            throw new IOException("The JVM is shutting down.", ex);
        }
        catch (final ExceptionInInitializerError ex)
        {
            throw new IOException("The journal cannot initialize Chronicle Bytes, which uses sun.misc.Unsafe. " +
                "Set the JVM flag --sun-misc-unsafe-memory-access=allow.", ex);
        }
        catch (final LinkageError ex)
        {
            throw new IOException(
                "The journal requires net.openhft:chronicle-bytes on the class path. Use the version from " +
                "hearsay-bom." + MODULE_PATH_REMEDY,
                ex);
        }
    }
}
