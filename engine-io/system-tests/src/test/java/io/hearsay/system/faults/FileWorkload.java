package io.hearsay.system.faults;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import io.hearsay.FileTransfer;
import io.hearsay.Hearsay;
import io.hearsay.NotSyncedException;
import io.hearsay.OpenFile;
import io.hearsay.StoredFile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/** The part of the {@link Workload} that puts and reads files. It records the events of a {@link FileHistory}. */
final class FileWorkload
{
    /** The other checkers do not know the traffic of files, so it must be negligible even on the slowest link. */
    private static final int MAX_LENGTH = 10_000;
    private static final int MAX_INTERVAL_MS = 8_000;

    /** All nodes put the same name, which changes so that later puts do not hide a lost put from the checkpoints. */
    private static final long NAME_PERIOD_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int NAME_COUNT = 60;

    private static final Duration TRANSFER_TIMEOUT = ofSeconds(10);

    private final String process;
    private final Hearsay hearsay;
    private final EventLog log;
    private final FileStore store;
    private final AtomicInteger putCount = new AtomicInteger();
    private final AtomicInteger unfinished = new AtomicInteger();

    FileWorkload(final String process, final Hearsay hearsay, final EventLog log, final Path directory)
    {
        this.process = process;
        this.hearsay = hearsay;
        this.log = log;
        store = hearsay.files("documents", directory);
        // The verification of a large file can take long enough for a warning about the listener.
        final Executor verifier = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
        store.watch(file ->
        {
            final String contents = read(file);
            verifier.execute(() -> log.add(
                EventLog.Type.FILE_SEEN, file.name(), file.version(), Payloads.nameOf(contents),
                directory.getFileName()));
        });
    }

    /** Puts small files under load, until the process ends. */
    void run(final Random random, final BooleanSupplier isLoaded)
    {
        while (true)
        {
            RealTime.pass(ofMillis(random.nextInt(MAX_INTERVAL_MS)));
            if (isLoaded.getAsBoolean())
            {
                put("small-" + RealTime.nowNs() / NAME_PERIOD_NS % NAME_COUNT, random.nextInt(MAX_LENGTH));
            }
        }
    }

    /** Returns a future that completes with true if the put is confirmed, and with false if it fails. */
    CompletableFuture<Boolean> put(final String name, final int length)
    {
        final String put = process + ".file" + putCount.getAndIncrement();
        unfinished.incrementAndGet();
        final byte[] contents = Payloads.create(put, length).getBytes(ISO_8859_1);
        log.add(EventLog.Type.FILE_PUT, put, name);
        return store.put(name, new ByteArrayInputStream(contents)).handle((_, error) ->
        {
            if (error == null)
            {
                log.add(EventLog.Type.FILE_CONFIRMED, put);
            }
            else
            {
                log.addFailure(EventLog.Type.FILE_FAILED, put, error);
            }
            unfinished.decrementAndGet();
            return error == null;
        });
    }

    /** Waits until this node has only a part of a file, and returns the length of that part, or 0 after a timeout. */
    long awaitPart(final String name)
    {
        final long deadlineNs = RealTime.nowNs() + TRANSFER_TIMEOUT.toNanos();
        while (RealTime.nowNs() < deadlineNs)
        {
            for (final FileTransfer transfer : store.transfers())
            {
                final long length = transfer.receivedLength();
                if (transfer.member().nodeId() == hearsay.self().nodeId() && transfer.file().name().equals(name) &&
                    length > 0 && length < transfer.file().length())
                {
                    return length;
                }
            }
            RealTime.pass(ofMillis(2));
        }
        return 0;
    }

    /** Returns a text that is the same on all nodes once they know and have the same versions. */
    String state()
    {
        try
        {
            final List<String> versions = store.list().stream().map(FileInfo::version).toList();
            return unfinished.get() + store.transfers().size() + " unfinished transfers, files " + versions.hashCode();
        }
        catch (final NotSyncedException _)
        {
            return "files unknown";
        }
    }

    /** Records the version of each file that this node has, without waiting for a file. */
    void recordState(final String checkpoint)
    {
        log.add(EventLog.Type.FILE_CHECKPOINT, checkpoint);
        for (final FileInfo info : store.list())
        {
            try (OpenFile file = store.open(info.name(), Duration.ZERO).orElseThrow())
            {
                log.add(EventLog.Type.FILE_STATE, file.name(), file.version(), Payloads.nameOf(read(file)), checkpoint);
            }
            catch (final NotSyncedException | NoSuchElementException _)
            {
                // The history reports the file as missing.
            }
        }
    }

    /** Returns the contents of a file, or null if it is unreadable. The store does not check reads of a path. */
    private static String read(final StoredFile file)
    {
        try (InputStream in = new FileInputStream(file.path().toFile()))
        {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
        catch (final IOException _)
        {
            return null;
        }
    }
}
