package io.hearsay.examples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds and reads the Markdown documents of the repository.
 */
final class Documents
{
    static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();

    private Documents()
    {
    }

    static String read(final String path)
    {
        return read(ROOT.resolve(path));
    }

    static String read(final Path path)
    {
        try
        {
            return Files.readString(path, StandardCharsets.UTF_8);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    static List<Path> all()
    {
        try (Stream<Path> modules = Files.list(ROOT))
        {
            return modules.filter((path) -> !path.endsWith(".git"))
                .flatMap(Documents::below)
                .toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static Stream<Path> below(final Path directory)
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            return files.filter((file) -> file.toString().endsWith(".md") && !file.toString().contains("/target/"))
                .toList().stream();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
