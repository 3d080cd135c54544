package io.hearsay.internal.cli;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionText;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;

/**
 * Finds the engine directory that a command targets. Command-line options take precedence over system properties. If no
 * engine is specified, the default location for engine directories must contain exactly one engine.
 */
record EngineLocator(Path base, Function<String, String> properties)
{
    static EngineLocator fromSystemProperties()
    {
        EngineProperty.requireKnown(System.getProperties().stringPropertyNames());
        return new EngineLocator(EngineDirectory.defaultPath("any").getParent(), System::getProperty);
    }

    /**
     * Returns the directory of the engine that the user specified. If no engine was specified, exactly one engine must
     * be running, and its directory is returned.
     */
    Path chooseRunning(final String directory, final String nodeName) throws IOException
    {
        final Path explicitDirectory = explicitDirectory(directory, nodeName);
        final Path chosen =
            explicitDirectory != null ? explicitDirectory : requireSingle(findEngines(true), "running engine");
        if (Files.notExists(chosen.resolve(EngineFileDescriptor.FILE_NAME)))
        {
            throw noEngineIn(chosen, null);
        }

        return chosen;
    }

    /**
     * Selects an engine directory like {@link #chooseRunning}. If no engine is running but exactly one terminated
     * engine has left its files, returns that engine's directory.
     */
    Path chooseRunningOrTerminated(final String directory, final String nodeName) throws IOException
    {
        final Path explicitDirectory = explicitDirectory(directory, nodeName);
        if (explicitDirectory != null)
        {
            return explicitDirectory;
        }

        final List<Path> running = findEngines(true);
        return running.isEmpty() ? requireSingle(findEngines(false), "engine") :
            requireSingle(running, "running engine");
    }

    /** Creates the exception for a directory without an engine. The message lists engines in sibling directories. */
    static IllegalStateException noEngineIn(final Path path, final Exception cause) throws IOException
    {
        final Path parent = path.toAbsolutePath().normalize().getParent();
        final List<Path> others =
            parent == null ? List.of() : new EngineLocator(parent, key -> null).findEngines(false);
        return new IllegalStateException(
            "No engine found in " + path + (others.isEmpty() ? ". Start a node, or check --directory and --node-name." :
            ". Engines in the parent directory: " + names(others)), cause);
    }

    private static String names(final List<Path> engines)
    {
        return engines.stream().map(path -> path.getFileName().toString()).collect(Collectors.joining(", "));
    }

    private Path explicitDirectory(final String directory, final String nodeName)
    {
        if (directory != null && nodeName != null)
        {
            throw new IllegalArgumentException("The options --directory and --node-name are mutually exclusive.");
        }

        final String path = optionOrProperty(directory, nodeName, EngineProperty.DIRECTORY);
        if (path != null)
        {
            return Path.of(path);
        }

        final String name = optionOrProperty(nodeName, null, EngineProperty.NODE_NAME);
        return name == null ? null : base.resolve(name);
    }

    private String optionOrProperty(final String value, final String other, final EngineProperty property)
    {
        // If either option is given, ignore the system properties for both the directory and the node name.
        final String text = value != null || other != null ? value : properties.apply(property.key());
        return text == null || text.isBlank() ? null : OptionText.read(property, text);
    }

    private Path requireSingle(final List<Path> engines, final String kind)
    {
        if (engines.isEmpty())
        {
            throw new IllegalStateException(
                "No " + kind + " found in " + base + ". Specify the engine directory with --directory.");
        }
        if (engines.size() > 1)
        {
            throw new IllegalArgumentException(
                "Found more than one " + kind + " in " + base + ". Specify --node-name with one of " + names(engines));
        }

        return engines.get(0);
    }

    private List<Path> findEngines(final boolean isRunning) throws IOException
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
