package io.hearsay.system.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import io.hearsay.FileTransfer;
import io.hearsay.Hearsay;
import io.hearsay.NodeClosedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.NotSyncedException;
import io.hearsay.OpenFile;
import io.hearsay.Receipt;
import io.hearsay.StoredFile;
import io.hearsay.TableFullException;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FileStoreTest extends FileFixture
{
    @Test
    void shouldHaveFileOnEveryDiskWhenReceiptCompletes() throws IOException
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final Peer c = start("c");
        for (final int length : new int[]{0, 1, CHUNK - 1, CHUNK, 3 * CHUNK + 1})
        {
            final byte[] contents = contents(length);
            final Path source = Files.write(simulation.directory().resolve("source"), contents);
            assertEquals(3, get(a.store().put("ranking", source)).memberCount());
            assertHas("ranking", contents, a, b, c);
            assertEquals(List.of((long)length), c.store().list().stream().map(FileInfo::length).toList());
        }
        assertEquals(List.of(), a.store().transfers());
        assertEquals(Optional.empty(), b.store().get("absent"));
        assertEquals(1, c.files(".data").size());
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldDeliverFilesAndRemovalsToListenerOfLaterNode()
    {
        final Peer a = start("a");
        get(put(a, "ranking", contents(100)));
        final Peer b = start("b");
        b.store().watch(file -> events.add(file.name() + " " + file.length()), name -> events.add("no " + name));
        assertEquals("ranking 100", take(events));

        get(a.store().remove("ranking"));
        assertEquals(Optional.empty(), b.store().get("ranking"));
        assertEquals(List.of(), b.store().list());
        assertEquals("no ranking", take(events));
        await(() -> b.files(".data").isEmpty(), "the deletion");

        get(put(b, "ranking", contents(5)));
        assertEquals("ranking 5", take(events));
    }

    @Test
    void shouldTreatNamesAsKeys()
    {
        final Peer a = start("a");
        final Peer b = start("b");
        final TreeMap<String, byte[]> files = new TreeMap<>();
        List.of("../x", "CON", "a/b", "A/B", "/", ".", "hearsay-files", "\0\n", "\u00e9".repeat(100))
            .forEach(name -> files.put(name, contents(10)));
        files.forEach((name, contents) -> get(put(a, name, contents)));

        files.forEach((name, contents) -> assertHas(name, contents, b));
        files.keySet().forEach(name -> assertEquals(b.disk().directory(), b.path(name).getParent()));
        assertEquals(List.copyOf(files.keySet()), b.store().list().stream().map(FileInfo::name).toList());
    }

    @Test
    void shouldRefuseWhatExceedsTheLimits() throws IOException
    {
        final Peer a = start("a");
        for (final String name : List.of("", "x".repeat(201), "\ud800"))
        {
            assertThrows(IllegalArgumentException.class, () -> a.store().put(name, InputStream.nullInputStream()));
        }
        assertThrows(IllegalArgumentException.class, () -> a.node().files("a/b", simulation.directory()));
        final Path sparse = simulation.directory().resolve("sparse");
        try (RandomAccessFile file = new RandomAccessFile(sparse.toFile(), "rw"))
        {
            file.setLength(FileStore.MAX_LENGTH + 1);
        }
        assertThrows(IllegalArgumentException.class, () -> a.store().put("huge", sparse));
        assertFails("is not a regular file", a.store().put("directory", simulation.directory()));
        assertFails("absent does not exist", a.store().put("absent", Path.of("absent")));
        assertEquals(List.of(), a.store().list());
    }

    @Tag("ci")
    @Test
    void shouldLimitTheNumberOfFiles()
    {
        final FileStore store = join("a").files("many", simulation.directory().resolve("a"));
        final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
        for (int i = 0; i < FileStore.MAX_FILES; i++)
        {
            receipts.add(store.put("file-" + i, new ByteArrayInputStream(new byte[i])));
        }
        receipts.forEach(FileStoreTest::get);
        final FileStore late = join("b").files("many", simulation.directory().resolve("b"));
        await(() -> late.transfers().isEmpty(), "all files");

        assertEquals(999, late.get("file-999", Duration.ZERO).orElseThrow().length());
        assertFails(TableFullException.class, late.put("more", InputStream.nullInputStream()));
        get(late.put("file-1", InputStream.nullInputStream()));
        get(late.remove("file-2"));
        get(late.put("more", InputStream.nullInputStream()));
    }

    @Test
    void shouldKeepVersionUntilListenerHasReturnedFromNewerVersion()
    {
        final Peer a = start("a");
        final List<StoredFile> seen = new ArrayList<>();
        a.store().watch(file ->
        {
            seen.add(file);
            if (seen.size() == 2)
            {
                block();
            }
        });
        get(put(a, "ranking", contents(1)));
        get(put(a, "ranking", contents(2)));
        awaitBlocked();
        get(put(a, "ranking", contents(3)));
        get(put(a, "ranking", contents(4)));
        assertTrue(seen.stream().allMatch(file -> Files.exists(file.path())));

        release();
        await(() -> a.files(".data").size() == 1, "the deletion");
        assertEquals(List.of(1L, 2L, 4L), seen.stream().map(StoredFile::length).toList());
    }

    @Test
    void shouldLetReaderFinishVersionThatWasReplaced() throws IOException
    {
        final Peer a = start("a");
        final byte[] first = contents(2 * CHUNK + 7);
        get(put(a, "ranking", first));
        final OpenFile file = a.store().open("ranking", LONG).orElseThrow();
        get(put(a, "ranking", contents(10)));
        get(a.store().remove("ranking"));

        assertArrayEquals(first, file.stream(0).readAllBytes());
        assertArrayEquals(Arrays.copyOfRange(first, CHUNK - 1, first.length), file.stream(CHUNK - 1).readAllBytes());
        assertEquals(-1, file.stream(first.length).read());
        file.close();
        assertFalse(Files.exists(file.path()));
    }

    @Test
    void shouldTransferOnlyChangedChunks()
    {
        simulation.network().defaultLink(SimulatedLink.LAN); // Reordering would add retransmissions.
        final Peer a = start("a");
        final Peer b = start("b");
        final byte[] first = contents(16 * CHUNK);
        get(put(a, "ranking", first));
        final byte[] second = contents(17 * CHUNK);
        System.arraycopy(first, 0, second, 0, first.length);
        second[5 * CHUNK]++;

        final long before = b.counter("bytes-received");
        get(put(a, "ranking", second));
        assertHas("ranking", second, b);
        assertTrue(b.counter("bytes-received") - before < 3 * CHUNK);
    }

    @Test
    void shouldFetchFromMembersThatAreStillFetching()
    {
        final Peer a = throttle(start("a"));
        final List<Peer> others = List.of(start("b"), start("c"), start("d"), start("e"));
        final byte[] contents = contents(24 * CHUNK);

        get(put(a, "ranking", contents));
        others.forEach(peer -> assertHas("ranking", contents, peer));
        assertTrue(a.counter("bytes-sent") < 1.6 * contents.length, () -> a.counter("bytes-sent") + " bytes");
    }

    @Test
    void shouldReportProgressAndNotStarveOtherTraffic()
    {
        final Peer a = start("a");
        final Peer b = throttle(start("b"));
        get(a.node().endpoint("quote").serveSync(_ -> "1.09").ready());
        b.node().onMember((event, member) -> events.add(event + " " + member.name()));
        final CompletableFuture<Receipt> receipt = put(a, "ranking", contents(40 * CHUNK));
        awaitChunks(b, 6);

        final FileTransfer transfer = a.store().transfers().getFirst();
        assertEquals("ranking b", transfer.file().name() + " " + transfer.member().name());
        assertTrue(transfer.receivedLength() > 0 && transfer.problem().isEmpty());
        assertThrows(NotSyncedException.class, () -> b.store().get("ranking", Duration.ZERO));
        assertEquals("1.09", get(request(b.node(), "a", "quote", "", Duration.ofMillis(500))));
        get(a.node().topic("prices").publish("1"));
        get(put(a, "small", contents(10)));
        assertFalse(receipt.isDone());

        get(receipt);
        assertEquals(List.of("JOINED a", "JOINED b"), events.stream().sorted().toList());
    }

    @Test
    void shouldFailReceiptInMinority()
    {
        final Peer a = throttle(start("a"));
        final Peer b = start("b");
        final Peer c = start("c");
        final byte[] contents = contents(12 * CHUNK);
        final CompletableFuture<Receipt> receipt = put(a, "ranking", contents);
        awaitChunks(b, 1);
        simulation.network().partition(List.of(a.host().address()), List.of(b.host().address(), c.host().address()));

        assertFails(NotConfirmedException.class, receipt);
        simulation.network().heal();
        awaitFile("ranking", contents, b, c);
    }

    @Test
    void shouldReleaseDirectoryAndLeaveReceiptsWhenClosed()
    {
        final Peer a = start("a");
        final Peer b = throttle(start("b"));
        final Path directory = b.disk().directory();
        assertSame(b.store(), b.node().files("models", directory));
        assertThrows(IllegalStateException.class, () -> b.node().files("models", simulation.directory()));
        assertThrows(IllegalStateException.class, () -> a.node().files("others", directory));

        final CompletableFuture<Receipt> receipt = put(b, "ranking", contents(4 * CHUNK));
        awaitChunks(a, 1);
        b.store().close();
        assertFails(NodeClosedException.class, receipt);
        assertThrows(NodeClosedException.class, b.store()::list);
        assertEquals(1, get(put(a, "other", contents(1))).memberCount());

        assertThrows(IllegalStateException.class, () -> b.node().files("others", directory));
        final FileStore reopened = b.node().files("models", directory);
        assertEquals(1, reopened.get("other").orElseThrow().length());
        assertEquals(4 * CHUNK, a.store().get("ranking").orElseThrow().length());
        b.node().close();
        assertFails(NodeClosedException.class, reopened.remove("other"));
    }

    @Test
    void shouldGiveEachAttachedNodeItsCopyAcrossEngineRestart()
    {
        final Path shared = simulation.directory().resolve("shared");
        final FileStore remote = join("remote").files("models", simulation.directory().resolve("remote"));
        final Hearsay engine = join("engine", context -> context.directory(shared));
        final List<FileStore> attached = List.of("x", "y").stream().map(name ->
            create(name, builder -> builder.attach(shared).errorHandler(errors::add)).start()
            .files("models", simulation.directory().resolve(name))).toList();
        attached.forEach(store -> get(store.ready()));

        assertEquals(2, get(attached.getLast().put("first", new ByteArrayInputStream(new byte[CHUNK]))).memberCount());
        assertEquals(CHUNK, attached.getFirst().get("first", Duration.ZERO).orElseThrow().length());
        assertEquals(CHUNK, remote.get("first", Duration.ZERO).orElseThrow().length());

        engine.close();
        build("new-engine", context -> context.directory(shared)).start();
        simulation.run(Duration.ofSeconds(5));
        assertEquals(2, get(remote.put("second", new ByteArrayInputStream(new byte[2]))).memberCount());
        attached.forEach(store -> assertEquals(2, store.get("second", Duration.ZERO).orElseThrow().length()));
        get(attached.getFirst().put("third", new ByteArrayInputStream(new byte[3])));
        assertEquals(3, remote.get("third", Duration.ZERO).orElseThrow().length());
    }

    @Test
    void shouldWorkInTestKit()
    {
        TestCluster.test(2, cluster ->
        {
            final FileStore a = cluster.join("a").files("models", cluster.disk("a"));
            final FileStore b = cluster.join("b").files("models", cluster.disk("b"));
            b.ready().join();
            cluster.loss(0.05);
            cluster.fillDisk("b", Duration.ofSeconds(5));
            final byte[] contents = contents(2 * CHUNK);

            assertFails("Member b: ", a.put("ranking", new ByteArrayInputStream(contents)));
            cluster.kill("b");
            final FileStore restarted = cluster.join("b").files("models", cluster.disk("b"));
            assertArrayEquals(contents, read(restarted.get("ranking").orElseThrow().path()));
        });
    }
}
