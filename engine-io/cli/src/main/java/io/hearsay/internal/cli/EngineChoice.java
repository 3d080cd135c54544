package io.hearsay.internal.cli;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;

/** Selection of an engine by directory or node name, from options or system properties, or of the only one. */
record EngineChoice(Path base, Function<String, String> properties)
{
    static EngineChoice ofThisMachine()
    {
        EngineProperty.requireKnown(System.getProperties().stringPropertyNames());
        return new EngineChoice(EngineDirectory.defaultPath("any").getParent(), System::getProperty);
    }

    /** Directory of the named engine, or of the only one that runs. Throws what to do if there are none or several. */
    Path chooseRunning(final String directory, final String nodeName) throws IOException
    {
        final Path named = named(directory, nodeName);
        final Path chosen = named != null ? named : theOnlyOne(found(true), "runs");
        if (Files.notExists(chosen.resolve(EngineFileDescriptor.FILE_NAME)))
        {
            throw noEngineIn(chosen, null);
        }

        return chosen;
    }

    /** Like {@link #chooseRunning}, but if no engine runs, the only dead one will do. */
    Path chooseDeadOrAlive(final String directory, final String nodeName) throws IOException
    {
        final Path named = named(directory, nodeName);
        if (named != null)
        {
            return named;
        }

        final List<Path> running = found(true);
        return running.isEmpty() ? theOnlyOne(found(false), "ran or runs") : theOnlyOne(running, "runs");
    }

    /** An exception that names the engines beside a directory without one. */
    static IllegalStateException noEngineIn(final Path path, final Exception cause) throws IOException
    {
        final Path parent = path.toAbsolutePath().normalize().getParent();
        final List<Path> others = parent == null ? List.of() : new EngineChoice(parent, key -> null).found(false);
        return new IllegalStateException("there is no engine in " + path + (others.isEmpty() ? "" :
            "; beside it there is " + names(others)), cause);
    }

    private static String names(final List<Path> engines)
    {
        return engines.stream().map(path -> path.getFileName().toString()).collect(Collectors.joining(", "));
    }

    private Path named(final String directory, final String nodeName)
    {
        if (directory != null && nodeName != null)
        {
            throw new IllegalArgumentException("give --dir or --node, not both");
        }

        final String path = given(directory, nodeName, EngineProperty.DIRECTORY);
        if (path != null)
        {
            return Path.of(path);
        }

        final String name = given(nodeName, null, EngineProperty.NODE_NAME);
        return name == null ? null : base.resolve(name);
    }

    private String given(final String value, final String other, final EngineProperty property)
    {
        // Either option overrides both properties.
        final String text = value != null || other != null ? value : properties.apply(property.key());
        return text == null || text.isBlank() ? null : text.trim();
    }

    private Path theOnlyOne(final List<Path> engines, final String verb)
    {
        if (engines.isEmpty())
        {
            throw new IllegalStateException("no engine " + verb + " in " + base + ": give --dir DIR");
        }
        if (engines.size() > 1)
        {
            throw new IllegalArgumentException(
                "several engines " + (verb.equals("runs") ? "run" : "ran") + " in " + base +
                ", give --node with one of " + names(engines));
        }

        return engines.get(0);
    }

    private List<Path> found(final boolean isRunning) throws IOException
    {
        final List<Path> engines = new ArrayList<>();
        if (Files.isDirectory(base))
        {
            try (DirectoryStream<Path> directories = Files.newDirectoryStream(base))
            {
                for (final Path directory : directories)
                {
                    if (isEngine(directory, isRunning))
                    {
                        engines.add(directory);
                    }
                }
            }
        }

        engines.sort(null);
        return engines;
    }

    private static boolean isEngine(final Path directory, final boolean isRunning)
    {
        try (EngineFile engine = EngineFile.openReadOnly(directory))
        {
            return !isRunning || engine.isAlive(System.currentTimeMillis());
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }
}
