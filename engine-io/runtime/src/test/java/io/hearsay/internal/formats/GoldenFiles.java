package io.hearsay.internal.formats;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Golden files for the current version of each file format, stored in <code>FORMAT.zip</code>. After an intentional
 * format change, increment the layout version and regenerate the files with this command:
 * <pre>
 * mvn -q test -pl engine-io/runtime -am -Dtest='*GoldenTest' -Dformats.write=true
 * </pre>
 */
public final class GoldenFiles
{
    private static final Path DIRECTORY = Path.of("src/test/resources/io/hearsay/internal/formats");

    private GoldenFiles()
    {
    }

    /** Returns the contents of a format's golden files by file name. */
    public static Map<String, byte[]> read(final String format) throws IOException
    {
        final Map<String, byte[]> files = new TreeMap<>();
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(archive(format))))
        {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry())
            {
                files.put(entry.getName(), in.readAllBytes());
            }
        }

        return files;
    }

    /** Asserts that the given files are byte-for-byte identical to the golden files of the format. */
    public static void check(final String format, final Map<String, byte[]> files) throws IOException
    {
        if (Boolean.getBoolean("formats.write"))
        {
            write(archive(format), files);
        }

        final Map<String, byte[]> golden = read(format);
        assertEquals(golden.keySet(), files.keySet());
        files.forEach((name, content) -> assertArrayEquals(golden.get(name), content, () ->
            name + " differs from the golden file in " + archive(format) + ". If the change is intentional, " +
                "increment the layout version and regenerate the golden files with -Dformats.write=true."));
    }

    private static Path archive(final String format)
    {
        return DIRECTORY.resolve(format + ".zip");
    }

    /** Returns the contents of all files in a directory by file name. */
    public static Map<String, byte[]> filesOf(final Path directory) throws IOException
    {
        final Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> paths = Files.list(directory))
        {
            for (final Path path : paths.toList())
            {
                files.put(path.getFileName().toString(), Files.readAllBytes(path));
            }
        }

        return files;
    }

    private static void write(final Path archive, final Map<String, byte[]> files) throws IOException
    {
        Files.createDirectories(DIRECTORY);
        try (OutputStream out = Files.newOutputStream(archive); ZipOutputStream zip = new ZipOutputStream(out))
        {
            for (final Map.Entry<String, byte[]> file : files.entrySet())
            {
                final ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTime(0); // the same bytes each time
                zip.putNextEntry(entry);
                zip.write(file.getValue());
                zip.closeEntry();
            }
        }
    }
}
