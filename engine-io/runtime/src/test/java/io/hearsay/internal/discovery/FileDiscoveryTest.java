package io.hearsay.internal.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.spi.SeedList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDiscoveryTest
{
    private final List<Throwable> errors = new ArrayList<>();
    private final List<String> lookedUp = new ArrayList<>();

    @TempDir
    private Path directory;
    private Path file;
    private FileDiscovery discovery;

    @BeforeEach
    void begin()
    {
        file = directory.resolve("peers");
        discovery = new FileDiscovery(file, this::lookUp);
    }

    @Test
    void shouldReadOneAddressPerLine() throws IOException
    {
        Files.writeString(file, "# the cluster\n10.0.0.6:7400\r\n\n  [fd00::7]:7400\t# a comment\n10.0.0.6:7400");
        assertAddresses("10.0.0.6:7400", "[fd00::7]:7400");
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldAcceptCommasBetweenAddresses() throws IOException
    {
        Files.writeString(file, "10.0.0.6:7400,10.0.0.7:7400 , [fd00::7]:7400, # a, b\n10.0.0.8:7400,\n");
        assertEquals(
            SeedList.of("10.0.0.6:7400", "10.0.0.7:7400", "[fd00::7]:7400", "10.0.0.8:7400"),
            discovery.lookUp(errors::add));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldSkipInvalidLinesAndReportThemUntilCorrected() throws IOException
    {
        Files.write(file, "10.0.0.6:7400\n10.0.0.\n\n\u00fc\n10.0.0.8:7400\n10.0.0.9:0".getBytes("ISO-8859-1"));
        assertAddresses("10.0.0.6:7400", "10.0.0.8:7400");
        assertEquals(1, errors.size());
        final String message = errors.get(0).getMessage();
        assertTrue(message.startsWith(file + ":2 has an entry") && message.contains("3 invalid entries"), message);
        assertTrue(message.endsWith("It is: 10.0.0."), message);

        assertEquals(
            new SeedList(List.of("10.0.0.6:7400", "10.0.0.8:7400"), false, 0, 3, false), discovery.lookUp(errors::add));
        assertEquals(2, errors.size());

        Files.writeString(file, "10.0.0.6:7400\n");
        assertAddresses("10.0.0.6:7400");
        assertEquals(2, errors.size());
    }

    @Test
    void shouldIgnoreByteOrderMark() throws IOException
    {
        Files.writeString(file, "\ufeff10.0.0.6:7400\r\n10.0.0.7:7400\r\n");
        assertAddresses("10.0.0.6:7400", "10.0.0.7:7400");
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldUseDefaultPortDespitePaddingAndLetterCase() throws IOException
    {
        Files.writeString(file, "\ufeff10.0.0.6 \r\n\r\n \t\r\n[FD00::7]\t\r\nOne.Example \r\n");
        assertAddresses("10.0.0.6:7400", "[FD00::7]:7400", "10.0.0.7:7400");
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNotLookUpKeysOrRemarks() throws IOException
    {
        Files.writeString(file, "ab".repeat(32) + "\n// seeds, staging\n10.0.0.6:7400\n");
        assertAddresses("10.0.0.6:7400");
        assertEquals(List.of(), lookedUp);
    }

    @Test
    void shouldDetectEveryChange() throws IOException
    {
        for (int i = 1; i <= 50; i++)
        {
            final Path next = directory.resolve("next");
            Files.writeString(next, "10.0.0." + (i % 7 + 1) + ":7400");
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            assertAddresses("10.0.0." + (i % 7 + 1) + ":7400");
        }
        Files.writeString(file, "");
        assertAddresses();
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldKeepPreviousAddressesWhileFileIsUnreadable() throws IOException
    {
        assertEquals(new SeedList(List.of(), false, 0, 1, false), discovery.lookUp(errors::add));
        assertEquals(1, errors.size());
        Files.writeString(file, "10.0.0.6:7400");
        assertAddresses("10.0.0.6:7400");
        Files.delete(file);
        assertEquals(new SeedList(List.of("10.0.0.6:7400"), false, 0, 0, false), discovery.lookUp(errors::add));
        Files.createDirectory(file);
        assertAddresses("10.0.0.6:7400");
        assertEquals(3, errors.size());
        assertTrue(errors.get(2).getMessage().startsWith(file + " cannot be read"), errors.get(2).getMessage());
    }

    @Test
    void shouldRejectOversizedFile() throws IOException
    {
        Files.writeString(file, "10.0.0.6:7400");
        assertAddresses("10.0.0.6:7400");
        try (RandomAccessFile hole = new RandomAccessFile(file.toFile(), "rw"))
        {
            hole.setLength(FileDiscovery.MAX_LENGTH + 1L);
        }
        assertAddresses("10.0.0.6:7400");
        assertTrue(errors.get(0).getMessage().contains("longer than 16777216 bytes"), errors.get(0).getMessage());
    }

    @Test
    void shouldResolveHostNames() throws IOException
    {
        Files.writeString(file, "one.example:7400\ngone.example:7401\n10.0.0.9:7402");
        assertAddresses("10.0.0.7:7400", "10.0.0.9:7402");
        assertEquals(List.of("one.example", "gone.example"), lookedUp);
        assertEquals(1, errors.size());
    }

    private InetAddress[] lookUp(final String name) throws UnknownHostException
    {
        lookedUp.add(name);
        if (name.startsWith("gone"))
        {
            throw new UnknownHostException(name);
        }
        return new InetAddress[]{Hosts.of("10.0.0.7")};
    }

    private void assertAddresses(final String... expected)
    {
        assertEquals(List.of(expected), discovery.lookUp(errors::add).addresses());
    }
}
