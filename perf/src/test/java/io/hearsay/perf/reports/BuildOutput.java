package io.hearsay.perf.reports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the files that the modules of a build have written. */
final class BuildOutput
{
    /** The deepest module is <code>engine-io/examples/spring</code>. */
    private static final int MAX_MODULE_DEPTH = 3;

    private BuildOutput()
    {
    }

    /** Returns the file or directory with the given name in the <code>target</code> directory of each module. */
    static List<Path> find(final Path root, final String name) throws IOException
    {
        try (Stream<Path> paths = Files.walk(root, MAX_MODULE_DEPTH))
        {
            return paths.filter(module -> Files.exists(module.resolve("pom.xml")))
                .map(module -> module.resolve("target").resolve(name)).filter(Files::exists).sorted().toList();
        }
    }
}
