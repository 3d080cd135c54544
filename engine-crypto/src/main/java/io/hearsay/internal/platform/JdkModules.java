package io.hearsay.internal.platform;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import org.jspecify.annotations.NullMarked;

/** Detects the modules that a reduced Java runtime omits. A linkage error would name only a class, or nothing. */
@NullMarked
public final class JdkModules
{
    private JdkModules()
    {
    }

    /**
     * Returns a message that names all missing modules and the remedy, or nothing if none is missing.
     *
     * @param feature the subject of the message, such as "The journal".
     */
    public static Optional<String> describeMissing(final String feature, final String... modules)
    {
        final List<String> missing =
            Stream.of(modules).filter(module -> ModuleLayer.boot().findModule(module).isEmpty()).toList();
        if (missing.isEmpty())
        {
            return Optional.empty();
        }

        return Optional.of(feature + " needs the JDK module" + (missing.size() > 1 ? "s " : " ") +
            String.join(" and ", missing) + ", which this runtime has not loaded. Pass --add-modules " +
            String.join(",", missing) + " to jlink, or to java if the application is on the module path.");
    }

    /** Throws an {@link IllegalStateException} if a module is missing. */
    public static void require(final String feature, final String... modules)
    {
        final Optional<String> message = describeMissing(feature, modules);
        if (message.isPresent())
        {
            throw new IllegalStateException(message.get());
        }
    }
}
