package io.hearsay.system.support;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.engine.EngineAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

class BuildTest
{
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path directory;

    @Test
    void shouldNotFallBackToTheLibraryOfTheWorkingTree() throws IOException
    {
        final List<URL> entries = new ArrayList<>();
        for (final String entry : Build.replaceLibrary(CLASS_PATH, directory).split(File.pathSeparator))
        {
            entries.add(Path.of(entry).toUri().toURL());
        }

        assertEquals(directory.toRealPath().toUri().toURL(), entries.get(0));
        try (URLClassLoader loader = new URLClassLoader(entries.toArray(URL[]::new), null))
        {
            Stream.of(GossipAgent.class, KeyFile.class, EngineAgent.class, Hearsay.class)
                .forEach(type -> assertNull(find(loader, type), type.getName()));
            Stream.of(Build.class, Await.class, Test.class)
                .forEach(type -> assertNotNull(find(loader, type), type.getName()));
        }
    }

    @Test
    void shouldFailIfTheBaselineHasNoJar()
    {
        assertThrows(NoSuchFileException.class, () -> Build.replaceLibrary(CLASS_PATH, directory.resolve(Build.JAR)));
    }

    private static URL find(final URLClassLoader loader, final Class<?> type)
    {
        return loader.findResource(type.getName().replace('.', '/') + ".class");
    }
}
