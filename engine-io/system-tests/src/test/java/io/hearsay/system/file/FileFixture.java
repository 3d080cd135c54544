package io.hearsay.system.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.hearsay.Receipt;
import io.hearsay.StoredFile;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.AfterEach;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs nodes that keep a file store on a simulated disk. Every test fails if a listener sees unpublished contents. */
abstract class FileFixture extends SimulatedFixture
{
    static final int CHUNK = 256 * 1024;

    private final Map<String, SimulatedDisk> disks = new HashMap<>();
    private final List<Peer> running = new ArrayList<>();
    private final List<byte[]> published = new ArrayList<>();
    private final List<String> wrongFiles = new ArrayList<>();
    private long skippedUs;

    /** One process, and the directory that outlives it. */
    record Peer(SimulatedHost host, Hearsay node, FileStore store, SimulatedDisk disk)
    {
        long counter(final String name)
        {
            return GossipEngine.of(node).counter(name);
        }

        boolean hasNotice(final Warning.Code code)
        {
            return node.health().notices().toString().contains("[" + code + "]");
        }

        Path path(final String name)
        {
            return store.get(name).orElseThrow().path();
        }

        /** Lists the files of the directory that have a suffix. */
        List<Path> files(final String suffix)
        {
            try (Stream<Path> files = Files.list(disk.directory()))
            {
                return files.filter(file -> file.toString().endsWith(suffix)).toList();
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }
    }

    @AfterEach
    final void checkListeners()
    {
        assertEquals(List.of(), wrongFiles);
    }

    /** Starts or restarts a node, whose seed is the oldest running node, and waits until its store is ready. */
    final Peer start(final String name)
    {
        return start(name, Map.of());
    }

    final Peer start(final String name, final Map<String, String> options)
    {
        final Peer peer = launch(name, options);
        get(peer.store.ready());
        return peer;
    }

    final Peer launch(final String name, final Map<String, String> options)
    {
        final String seed = running.isEmpty() ? "" : running.getFirst().host.address();
        final SimulatedHost host = simulation.newHost(name, simulation.newAddress(), seed, options);
        final SimulatedDisk disk = disks.computeIfAbsent(name, simulation::newDisk);
        host.mount(disk);
        host.clock().skewUs(skippedUs);
        final Hearsay node = host.call(() -> Hearsay.builder().errorHandler(errors::add).build());
        final FileStore store = node.files("models", disk.directory());
        store.watch(this::checkPublished);
        nodes.add(node.start());
        running.add(new Peer(host, node, store, disk));
        running.forEach(peer -> assertTrue(peer.node.awaitMembers(running.size(), LONG)));
        return running.getLast();
    }

    private void checkPublished(final StoredFile file)
    {
        final byte[] contents = read(file.path());
        if (published.stream().noneMatch(each -> Arrays.equals(each, contents)))
        {
            wrongFiles.add(file.toString());
        }
    }

    final void kill(final Peer... peers)
    {
        for (final Peer peer : peers)
        {
            peer.host.kill();
            nodes.remove(peer.node);
            running.remove(peer);
        }
    }

    /** Sets the clocks of the nodes that start from now on ahead of the simulation's clock. */
    final void skipTime(final Duration duration)
    {
        skippedUs += duration.toNanos() / 1_000;
    }

    /** Limits a node's link to 20 Mbit/s, which is about ten chunks per second. */
    final Peer throttle(final Peer peer)
    {
        simulation.network().limitHost(peer.host.address(), new LinkRate(20_000_000, 128 * 1024));
        return peer;
    }

    /** Returns new random contents that a listener may see. */
    final byte[] contents(final int length)
    {
        final byte[] bytes = new byte[length];
        new Random(published.size()).nextBytes(bytes);
        published.add(bytes);
        return bytes;
    }

    static CompletableFuture<Receipt> put(final Peer peer, final String name, final byte[] contents)
    {
        return peer.store.put(name, new ByteArrayInputStream(contents));
    }

    static byte[] read(final Path file)
    {
        try
        {
            return Files.readAllBytes(file);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    static void assertHas(final String name, final byte[] contents, final Peer... peers)
    {
        for (final Peer peer : peers)
        {
            assertArrayEquals(contents, read(peer.store.get(name, Duration.ZERO).orElseThrow().path()));
        }
    }

    final void awaitFile(final String name, final byte[] contents, final Peer... peers)
    {
        for (final Peer peer : peers)
        {
            await(() -> peer.store.get(name).filter(file -> Arrays.equals(contents, read(file.path()))).isPresent(),
                "the file " + name);
        }
    }

    /** Waits until a node has received some chunks, but not all. */
    final void awaitChunks(final Peer peer, final int count)
    {
        for (int i = 0; receivedLength(peer) < (long)count * CHUNK; i++)
        {
            assertTrue(i < 1_000, "The transfer has not been seen in progress.");
            simulation.run(Duration.ofMillis(10));
        }
    }

    private static long receivedLength(final Peer peer)
    {
        return peer.store.transfers().stream().filter(transfer -> transfer.member().equals(peer.node.self()))
            .mapToLong(transfer -> transfer.receivedLength()).sum();
    }
}
