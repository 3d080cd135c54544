package io.hearsay.internal.node.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;

import io.hearsay.internal.formats.GoldenFiles;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.file.StoreDirectory.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Pins version 1 of FILE-STORE-FORMAT.md. Every later release must read these bytes, so never change them. */
class FileStoreGoldenTest
{
    private static final String NAME = "a/\u00e9";
    private static final long TIME_MS = 1_800_000_000_000L;
    private static final String VERSION = "000001a3185c5000-ecc79d26905de462f609cf2c94300f54";
    private static final String MANIFEST =
        "000001a3185c50000000000000040003801e28038117842e4d9458c7a3e67074f668de2ae8a53cc5bb69bf6f5251e289" +
        "04612fc3a931a1f9dea0169551092d05e8bf4a446228c8c3eb4c9b713c66adcb7fd53c89becb8379ac2098aa165029e3" +
        "938a51da0bcecfc008fd6795f401178647f96c5b34";
    private static final String REMOVAL_VERSION = "000001a3185c5001-859a154482e8acddad8a93d4ce90fc32";
    private static final String REMOVAL =
        "000001a3185c5001ffffffffffffffffe3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855" +
        "036f6c64";
    private static final String TABLE_VALUE = MANIFEST.substring(0, 96);

    @TempDir
    Path path;

    private final byte[] data = new byte[256 * 1024 + 3];
    private final Map<String, byte[]> golden = Map.of(
        "hearsay-files", "hearsay-files 1\nmodels\n".getBytes(StandardCharsets.US_ASCII),
        VERSION + ".manifest", bytes(MANIFEST),
        VERSION + ".data", data,
        REMOVAL_VERSION + ".manifest", bytes(REMOVAL));
    private final List<Path> corrupt = new ArrayList<>();

    FileStoreGoldenTest()
    {
        for (int i = 0; i < data.length; i++)
        {
            data[i] = (byte)(i % 251);
        }
    }

    @Test
    void shouldWriteGoldenDirectory() throws IOException
    {
        try (StoreDirectory directory = open())
        {
            final StoreDirectory.Upload upload = directory.upload(new ByteArrayInputStream(data));
            directory.commit(upload, Manifest.of(NAME, TIME_MS, upload.length(), upload.hashes()));
            directory.writeManifest(Manifest.removal("old", TIME_MS + 1), new byte[0]);
        }

        final Map<String, byte[]> files = GoldenFiles.filesOf(path);
        assertNotNull(files.remove("hearsay-files.lock"));
        assertEquals(golden.keySet(), files.keySet());
        golden.forEach((name, content) -> assertArrayEquals(content, files.get(name), name));
    }

    @Test
    void shouldReadGoldenDirectoryAndDeleteOnlyItsOwnGarbage() throws IOException
    {
        writeGolden();
        final List<String> garbage =
            List.of("hearsay-0123456789abcdef.tmp", "0".repeat(16) + "-" + "1".repeat(32) + ".data");
        for (final String name : List.of(garbage.get(0), garbage.get(1), "notes.tmp", "model.data"))
        {
            Files.createFile(path.resolve(name));
        }

        try (StoreDirectory directory = open())
        {
            final List<Entry> entries = directory.load(corrupt::add);
            assertEquals(
                List.of(NAME + " (" + VERSION + ")", "old (" + REMOVAL_VERSION + ")"),
                entries.stream().map(entry -> entry.manifest().toString()).toList());
            assertTrue(entries.getLast().manifest().isRemoval());
            final Replica replica = new Replica(directory, entries.getFirst().manifest(), entries.getFirst().hashes());
            while (replica.needsScan())
            {
                replica.scanNext(new byte[Manifest.CHUNK_LENGTH]);
            }
            assertTrue(replica.isComplete());
        }
        garbage.forEach(name -> assertFalse(Files.exists(path.resolve(name))));
        assertTrue(Files.exists(path.resolve("notes.tmp")) && Files.exists(path.resolve("model.data")));
    }

    @Test
    void shouldRefuseLaterFormatWithoutChangingIt() throws IOException
    {
        writeGolden();
        Files.writeString(path.resolve("hearsay-files"), "hearsay-files 2\nmodels\n");

        assertTrue(assertThrows(IllegalStateException.class, this::open).getMessage().contains("later release"));
        assertTrue(GoldenFiles.filesOf(path).keySet().containsAll(golden.keySet()));
    }

    @Test
    void shouldDetectEveryChangedByteAndTruncationOfManifest() throws IOException
    {
        writeGolden();
        final byte[] original = bytes(MANIFEST);
        try (StoreDirectory directory = open())
        {
            for (int i = 0; i < original.length; i++)
            {
                final byte[] changed = original.clone();
                changed[i] ^= (byte)(1 << i % 8);
                for (final byte[] content : List.of(changed, Arrays.copyOf(original, i)))
                {
                    Files.write(path.resolve(VERSION + ".manifest"), content);
                    assertEquals(1, directory.load(corrupt::add).size());
                }
            }
        }
        assertEquals(2 * original.length, corrupt.size());
        assertTrue(Files.exists(path.resolve(VERSION + ".data")));
    }

    @Test
    void shouldEncodeGoldenEntriesAndMessages() throws IOException
    {
        writeGolden();
        final Manifest manifest = Manifest.decode(NAME, ByteBuffer.wrap(bytes(TABLE_VALUE)));
        final Holding holding = new Holding(manifest, manifest, 5, "x");
        final String encoded = "03" + TABLE_VALUE + TABLE_VALUE + "0000000000000005" + "000178";
        assertArrayEquals(bytes(encoded), holding.encode());
        assertEquals(holding, Holding.decode(NAME, ByteBuffer.wrap(bytes(encoded + "ffff"))));
        assertEquals(
            List.of("m/x", "n/00000000000000ab", "h/00000000000000ab/x", "hearsay.files.models.00000000000000ab"),
            List.of(Catalog.manifestKey("x"), Catalog.holderKey(0xab), Catalog.holdingKey(0xab, "x"),
            ChunkRequest.endpointName("models", 0xab)));

        final byte[] request = bytes("0200000001" + HexFormat.of().formatHex(VERSION.getBytes(StandardCharsets.UTF_8)));
        assertArrayEquals(request, new ChunkRequest(ChunkRequest.CHUNK, 1, VERSION).encode());
        try (StoreDirectory directory = open())
        {
            assertArrayEquals(
                bytes("00000003" + "646566" + "03"), ChunkRequest.decode(request).respond(replica(directory), _ -> {}));
        }
    }

    @Test
    void shouldSurviveMalformedEntriesAndMessages() throws IOException
    {
        writeGolden();
        final Random random = new Random(1);
        final Catalog catalog = new Catalog();
        try (StoreDirectory directory = open())
        {
            final Replica replica = replica(directory);
            for (int i = 0; i < 5_000; i++)
            {
                final byte[] bytes = new byte[random.nextInt(130)];
                for (int j = random.nextInt(8); j > 0 && bytes.length > 0; j--)
                {
                    bytes[random.nextInt(Math.min(bytes.length, i % 2 == 0 ? 5 : 130))] = (byte)random.nextInt(-2, 5);
                }
                final String key = List.of("m/x", "m/", "n/0", "n/" + "0".repeat(16), "h/" + "0".repeat(16) + "/x", "")
                    .get(random.nextInt(6));
                catalog.apply(key, bytes, 1, 0);
                ChunkRequest.Response.decode(bytes);
                assertNotNull(ChunkRequest.Response.decode(ChunkRequest.decode(bytes).respond(replica, _ -> {})));
            }
        }
        catalog.apply("m/x", new byte[47], 1, 0);
        assertEquals(List.of(), List.copyOf(catalog.manifests()));
    }

    private Replica replica(final StoreDirectory directory) throws IOException
    {
        final Entry entry = directory.load(corrupt::add).getFirst();
        final Replica replica = new Replica(directory, entry.manifest(), entry.hashes());
        replica.markComplete();
        return replica;
    }

    private StoreDirectory open() throws IOException
    {
        return StoreDirectory.open(Host.REAL, path, "models");
    }

    private void writeGolden() throws IOException
    {
        for (final Map.Entry<String, byte[]> file : golden.entrySet())
        {
            Files.write(path.resolve(file.getKey()), file.getValue());
        }
    }

    private static byte[] bytes(final String hex)
    {
        return HexFormat.of().parseHex(hex);
    }
}
