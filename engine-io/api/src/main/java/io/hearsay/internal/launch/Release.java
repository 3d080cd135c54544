package io.hearsay.internal.launch;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

import org.jspecify.annotations.NullMarked;

/** The release of Hearsay. It comes from a resource, because the manifest of a shaded jar describes the application. */
@NullMarked
public final class Release
{
    private Release()
    {
    }

    /** Returns the version, or an empty string if Maven has not built these classes. */
    public static String version()
    {
        try (InputStream in = Release.class.getResourceAsStream("version.txt"))
        {
            return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("Cannot read the version of Hearsay from its jar.", ex);
        }
    }
}
