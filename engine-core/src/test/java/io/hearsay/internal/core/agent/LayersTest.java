package io.hearsay.internal.core.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Reads the sources, because the use of a constant leaves no dependency in the bytecode. */
class LayersTest
{
    @Test
    void shouldImportOnlyFromTheLowerLayersOfThePackageMap() throws IOException
    {
        final String table = Files.readString(Path.of("ENGINE.md")).split("\\| Package \\|")[1].split("\\R{2}")[0];
        final List<String> layers = matches("`([a-z.]+)`", table);
        try (Stream<Path> files = Files.walk(Path.of("src/main/java/io")))
        {
            for (final Path file : files.filter(Files::isRegularFile).toList())
            {
                final String source = Files.readString(file);
                final int layer = layers.indexOf(matches("package .*internal\\.core\\.(.+);", source).get(0));
                assertTrue(layer >= 0, "The package map does not cover " + file);
                matches("import .*internal\\.core\\.([a-z.]+)\\.[A-Z]", source)
                    .forEach(used -> assertTrue(layers.indexOf(used) >= layer, file + " imports " + used));
            }
        }
    }

    private static List<String> matches(final String pattern, final String text)
    {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
    }
}
