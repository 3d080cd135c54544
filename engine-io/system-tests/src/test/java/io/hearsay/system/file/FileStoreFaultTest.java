package io.hearsay.system.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.hearsay.FileStore;
import io.hearsay.NotConfirmedException;
import io.hearsay.NotSyncedException;
import io.hearsay.OpenFile;
import io.hearsay.Receipt;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.spi.Warning.Code.FILE_DAMAGED;
import static io.hearsay.internal.core.spi.Warning.Code.FILE_DISK_FAILED;
import static io.hearsay.internal.core.spi.Warning.Code.FILE_UNAVAILABLE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FileStoreFaultTest extends FileFixture
{
    private static final String NAME = "ranking";

    @Test
    void shouldKeepPreviousVersionWhileKilledSourceIsDown()
    {
        final Peer b = start("b");
        final Peer a = throttle(start("a"));
        final byte[] first = contents(CHUNK);
        final byte[] second = contents(12 * CHUNK);
        get(put(a, NAME, first));
        put(a, NAME, second);
        awaitChunks(b, 2);
        kill(a);

        await(() -> b.hasNotice(FILE_UNAVAILABLE), "the condition");
        assertHas(NAME, first, b);
        assertTrue(b.store().transfers().getFirst().problem().isPresent());
        final Peer late = start("late");
        awaitFile(NAME, first, late);

        awaitFile(NAME, second, start("a"), b, late);
        assertFalse(b.hasNotice(FILE_UNAVAILABLE));
    }

    @Test
    void shouldFinishFromOtherHolderWhenSourceIsKilled()
    {
        final Peer b = start("b");
        final Peer a = start("a");
        final Peer c = throttle(start("c"));
        final byte[] contents = contents(12 * CHUNK);
        put(a, NAME, contents);
        awaitFile(NAME, contents, b);
        awaitChunks(c, 2);
        kill(a);

        awaitFile(NAME, contents, c);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCompleteReceiptWhenHolderDies(final boolean vanishes)
    {
        final Peer a = throttle(start("a"));
        final Peer b = start("b");
        final Peer c = start("c");
        final byte[] contents = contents(12 * CHUNK);
        final CompletableFuture<Receipt> receipt = put(a, NAME, contents);
        awaitChunks(b, 3);
        if (vanishes)
        {
            b.host().vanish();
        }
        kill(b);

        assertEquals(2, get(receipt).memberCount());
        assertHas(NAME, contents, c);
    }

    @Test
    void shouldResumeAfterReceiverIsKilled()
    {
        final Peer a = throttle(start("a"));
        final Peer b = start("b");
        final byte[] contents = contents(16 * CHUNK);
        put(a, NAME, contents);
        awaitChunks(b, 10);
        kill(b);

        final Peer restarted = start("b");
        awaitFile(NAME, contents, restarted);
        assertTrue(restarted.counter("bytes-received") < 8 * CHUNK);
    }

    @Test
    void shouldConvergeWhenTwoNodesPutTheSameName()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final Peer c = start("c");
        for (int i = 0; i < 4; i++)
        {
            final List<CompletableFuture<Receipt>> receipts =
                List.of(put(a, NAME, contents(2 * CHUNK)), put(b, NAME, contents(2 * CHUNK)));
            receipts.forEach(receipt -> assertEquals(3, get(receipt).memberCount()));
            assertHas(NAME, read(a.path(NAME)), b, c);
        }
        await(() -> c.files(".data").size() == 1, "the deletion of the other versions");
    }

    @Test
    void shouldReplaceVersionFromClockThatIsAhead()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        a.host().clock().skewUs(900_000);
        get(put(a, NAME, contents(1)));
        final byte[] second = contents(2);

        get(put(b, NAME, second));
        assertHas(NAME, second, a, b);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPublishNothingIfSourceChangesWhileItIsRead(final boolean keepsTime) throws IOException
    {
        final Peer a = start("a");
        final Path source = Files.write(simulation.directory().resolve("source"), new byte[2 * CHUNK]);
        // A time in the future always counts as recent, however slowly this test runs.
        final FileTime time = FileTime.from(keepsTime ? Instant.parse("2100-01-01T00:00:00Z") : Instant.EPOCH);
        Files.setLastModifiedTime(source, time);
        a.disk().hang(Duration.ofMillis(100));
        simulation.network().schedule(Duration.ofMillis(50).toNanos(), () ->
        {
            damage(source, 0);
            assertTrue(!keepsTime || source.toFile().setLastModified(time.toMillis()));
        });

        assertFails("has changed while it was read", a.store().put(NAME, source));
        assertEquals(List.of(), a.store().list());
        assertEquals(List.of(), a.files(".tmp"));
    }

    @Test
    void shouldPublishNothingIfStreamFails() throws IOException
    {
        final Peer a = start("a");
        final InputStream closed = InputStream.nullInputStream();
        closed.close();

        assertFails(UncheckedIOException.class,
            a.store().put(NAME, new SequenceInputStream(new ByteArrayInputStream(new byte[CHUNK + 1]), closed)));
        assertEquals(List.of(), a.store().list());
        assertEquals(List.of(), a.files(".tmp"));
    }

    @Test
    void shouldRejectDamagedChunkAndRepairItsHolder()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] contents = contents(3 * CHUNK);
        get(put(a, NAME, contents));
        kill(b);
        damage(a.path(NAME), CHUNK + 5);

        final Peer c = start("c");
        await(() -> c.hasNotice(FILE_UNAVAILABLE) && a.hasNotice(FILE_DAMAGED), "the conditions");
        assertThrows(NotSyncedException.class, () -> a.store().get(NAME, Duration.ZERO));
        assertThrows(NotSyncedException.class, () -> c.store().get(NAME, Duration.ZERO));
        awaitFile(NAME, contents, start("b"), a, c);
    }

    @Test
    void shouldFailReceiptWithMemberThatFindsNoHolder()
    {
        final Peer a = throttle(start("a"));
        final Peer b = start("b");
        final CompletableFuture<Receipt> receipt = put(a, NAME, contents(12 * CHUNK));
        awaitChunks(b, 1);
        damage(a.path(NAME), 11 * CHUNK);

        assertFails("Member b: No reachable member supplies the missing chunks.", receipt);
        assertTrue(b.hasNotice(FILE_UNAVAILABLE));
    }

    @Test
    void shouldRepairDamageThatReaderFinds() throws IOException
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] contents = contents(3 * CHUNK);
        get(put(a, NAME, contents));
        damage(b.path(NAME), 2 * CHUNK);

        try (OpenFile file = b.store().open(NAME, LONG).orElseThrow())
        {
            assertThrows(IOException.class, file.stream(0)::readAllBytes);
        }
        awaitFile(NAME, contents, b);
    }

    @Test
    void shouldNotReuseDamagedChunk()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] contents = contents(3 * CHUNK);
        get(put(a, NAME, contents));
        damage(b.path(NAME), 0);

        get(put(a, NAME, contents));
        assertHas(NAME, contents, b);
    }

    @ParameterizedTest
    @ValueSource(strings = {"chunk", "manifest", "appended", "deleted"})
    void shouldRepairDamageFromBeforeRestart(final String kind) throws IOException
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] contents = contents(3 * CHUNK);
        get(put(a, NAME, contents));
        final Path data = b.path(NAME);
        kill(b);
        switch (kind)
        {
            case "chunk" -> damage(data, CHUNK);
            case "manifest" -> damage(b.files(".manifest").getFirst(), 70);
            case "appended" -> damage(data, contents.length);
            default -> Files.delete(data);
        }

        final Peer restarted = start("b");
        restarted.store().get(NAME);
        assertHas(NAME, contents, restarted);
        assertTrue(restarted.hasNotice(FILE_DAMAGED) || !kind.equals("manifest"));
    }

    @Test
    void shouldFailReceiptWithMemberWhoseDiskIsFull()
    {
        final Peer a = throttle(start("a"));
        final Peer b = start("b");
        final Peer c = start("c");
        final byte[] first = contents(10);
        final byte[] second = contents(8 * CHUNK);
        get(put(a, NAME, first));
        final CompletableFuture<Receipt> receipt = put(a, NAME, second);
        awaitChunks(b, 1);
        b.disk().fill(Duration.ofSeconds(10));

        final String message = assertFails(NotConfirmedException.class, receipt).getMessage();
        assertTrue(message.contains("Member b: ") && message.contains("No space left"), message);
        assertTrue(b.hasNotice(FILE_DISK_FAILED));
        assertHas(NAME, first, b);
        assertHas(NAME, second, a, c);
        assertFails(UncheckedIOException.class, put(b, "other", first));

        awaitFile(NAME, second, b);
        assertFalse(b.hasNotice(FILE_DISK_FAILED));
        assertEquals(1, a.store().list().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"directory", "", ".data", ".manifest"})
    void shouldRestoreDeletedFilesWithoutBeingRead(final String suffix)
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] contents = contents(2 * CHUNK);
        final byte[] empty = contents(0);
        get(put(a, NAME, contents));
        get(put(a, "empty", empty));
        get(a.store().remove("removed"));
        delete(b, suffix);

        simulation.run(Duration.ofSeconds(6));
        assertEquals(3, b.files(".manifest").size());
        assertFalse(b.hasNotice(FILE_DISK_FAILED));
        kill(a, b);
        final Peer restarted = start("b");
        awaitFile(NAME, contents, restarted);
        awaitFile("empty", empty, restarted);
    }

    @Test
    void shouldNotReturnPathThatWasDeleted()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] contents = contents(10);
        get(put(a, NAME, contents));
        delete(b, "directory");

        assertArrayEquals(contents, read(b.store().get(NAME, Duration.ofSeconds(1)).orElseThrow().path()));
        assertTrue(b.hasNotice(FILE_DAMAGED));
    }

    @Test
    void shouldConfirmPutAfterDirectoryOfMemberWasDeleted()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] contents = contents(10);
        delete(b, "directory");

        assertEquals(2, get(put(a, NAME, contents)).memberCount());
        assertHas(NAME, contents, b);
        assertThrows(IllegalStateException.class, () -> a.node().files("other", b.disk().directory()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"directory", ".data"})
    void shouldNotInstallVersionThatWasDeletedDuringItsTransfer(final String suffix)
    {
        final Peer a = throttle(start("a"));
        final Peer b = start("b");
        final byte[] contents = contents(12 * CHUNK);
        put(a, NAME, contents);
        awaitChunks(b, 3);
        delete(b, suffix);

        assertArrayEquals(contents, read(b.path(NAME)));
    }

    @Test
    void shouldLeaveDeletedDirectoryToItsNextOwner()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        delete(b, "directory");
        a.node().files("other", b.disk().directory());

        assertFails("is in use", put(a, NAME, contents(10)));
        assertTrue(b.hasNotice(FILE_DISK_FAILED));
        assertEquals(List.of(), b.files(".manifest"));
    }

    @Test
    void shouldFailReceiptWithMemberWhoseDiskHangs()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        b.disk().hang(Duration.ofSeconds(70));
        final byte[] contents = contents(10);

        assertFails("Member b: It has made no progress", put(a, NAME, contents));
        awaitFile(NAME, contents, b);
    }

    @Test
    void shouldKeepConfirmedFilesAndRemovalsWhenAllNodesLosePower()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] contents = contents(2 * CHUNK);
        get(put(a, "removed", contents(1)));
        get(put(a, NAME, contents));
        get(a.store().remove("removed"));
        final String version = a.store().list().getFirst().version();
        kill(a, b);
        a.disk().losePower();
        b.disk().losePower();

        for (final String holder : List.of("a", "b"))
        {
            final Peer empty = start("after-" + holder);
            final Peer restarted = start(holder);
            awaitFile(NAME, contents, restarted, empty);
            assertEquals(List.of(version), empty.store().list().stream().map(file -> file.version()).toList());
            kill(empty, restarted);
        }
    }

    @Test
    void shouldLetOutdatedDirectoryLose()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] first = contents(1);
        final byte[] second = contents(2);
        get(put(a, NAME, first));
        get(put(a, "removed", first));
        kill(b);
        get(put(a, NAME, second));
        get(a.store().remove("removed"));
        kill(a);

        final Peer outdated = start("b");
        awaitFile(NAME, first, outdated);
        final Peer recent = start("a");
        awaitFile(NAME, second, outdated, recent);
        await(() -> outdated.store().get("removed").isEmpty(), "the removal");
        assertEquals(Optional.empty(), start("c").store().get("removed"));
    }

    @Test
    void shouldKeepFileRemovedWhenNodeReturnsAfterYear()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        get(put(a, NAME, contents(1)));
        kill(b);
        get(a.store().remove(NAME));
        kill(a);
        skipTime(Duration.ofDays(365));

        // The node that passes the removal on has not existed at the time of the removal.
        final Peer restarted = start("a");
        final Peer c = start("c");
        simulation.run(Duration.ofSeconds(11));
        kill(restarted);
        final Peer outdated = start("b");
        simulation.run(Duration.ofSeconds(1));

        assertEquals(List.of(), c.store().list());
        assertEquals(List.of(), outdated.store().list());
        assertEquals(List.of(), outdated.files(".data"));
    }

    @Test
    void shouldPublishOnlyCopyWhenNodeReturnsAfterYear()
    {
        final Peer a = start("a");
        final byte[] contents = contents(1);
        get(put(a, NAME, contents));
        kill(a);
        skipTime(Duration.ofDays(365));
        final Peer empty = start("b");
        get(empty.store().remove("other"));

        awaitFile(NAME, contents, start("a"), empty);
    }

    /** Uses plain directories, because a sync of a simulated disk visits all its files. */
    @Tag("ci")
    @Test
    void shouldEvictOnlyOldestRemovalsBeyondLimit() throws Exception
    {
        final Path full = Files.createDirectory(simulation.directory().resolve("full"));
        final Path oldest = writeRemoval(full, "name-0", 0);
        final Path second = writeRemoval(full, "name-1", 1);
        for (int i = 2; i < FileStore.MAX_REMOVALS; i++)
        {
            writeRemoval(full, "name-" + i, i);
        }
        final Peer a = start("a");
        final FileStore store = a.node().files("many", full);
        get(store.put(NAME, new ByteArrayInputStream(new byte[1])));
        simulation.run(Duration.ofSeconds(6));
        assertTrue(Files.exists(oldest));

        get(store.remove("newest"));
        simulation.run(Duration.ofSeconds(6));
        assertFalse(Files.exists(oldest));
        assertTrue(Files.exists(second));

        // Without the eviction from the table, a new holder would record the oldest removal too.
        final Path empty = simulation.directory().resolve("empty");
        final FileStore late = start("b").node().files("many", empty);
        assertTrue(late.get(NAME).isPresent());
        await(() -> Files.exists(empty.resolve(second.getFileName())), "the oldest remaining removal");
        assertFalse(Files.exists(empty.resolve(oldest.getFileName())));
        assertEquals(List.of(NAME), late.list().stream().map(file -> file.name()).toList());
    }

    /** Writes the manifest file of a removal, as FILE-STORE-FORMAT.md specifies it. */
    private static Path writeRemoval(final Path directory, final String name, final long timeMs) throws Exception
    {
        final MessageDigest digest = MessageDigest.getInstance("SHA-256");
        final byte[] bytes = ByteBuffer.allocate(49 + name.length()).putLong(timeMs).putLong(-1).put(digest.digest())
            .put((byte)name.length()).put(name.getBytes(StandardCharsets.US_ASCII)).array();
        final HexFormat hex = HexFormat.of();
        final String version = hex.toHexDigits(timeMs) + "-" + hex.formatHex(digest.digest(bytes), 0, 16);
        return Files.write(directory.resolve(version + ".manifest"), bytes);
    }

    /** Deletes a node's directory, or the files in it that have a suffix. */
    private static void delete(final Peer peer, final String suffix)
    {
        final List<Path> paths = suffix.equals("directory") ? List.of(peer.disk().directory()) : peer.files(suffix);
        paths.forEach(path -> IoUtil.delete(path.toFile(), false));
    }

    /** Inverts a byte, or appends a byte at the end of the file. */
    private static void damage(final Path path, final long position)
    {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
        {
            file.seek(position);
            final int value = file.read();
            file.seek(position);
            file.write(~value);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
