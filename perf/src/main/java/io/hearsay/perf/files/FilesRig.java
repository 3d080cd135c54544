package io.hearsay.perf.files;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.jspecify.annotations.NullMarked;

/**
 * Measures the time until a file is on the disks of three other processes, alternating between Hearsay and the object
 * store of NATS. It also measures the traffic for a version with 1% changed, and a small request during a transfer.
 * <p>
 * Options: <code>kilobytes</code> lists the file lengths, <code>warmup</code> and <code>rounds</code> count transfers,
 * <code>cases</code> selects from <code>nats,change,latency</code>, <code>receivers</code> counts the other processes,
 * and <code>heap</code> limits Hearsay's processes.
 */
@NullMarked
public final class FilesRig implements Rig
{
    private static final int BLOCK_LENGTH = 1 << 20;
    private static final double NS_PER_MS = 1e6;

    private final List<ChildJvm> hearsay = new ArrayList<>();
    private final List<ChildJvm> nats = new ArrayList<>();

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<String> cases = options.texts("cases", "nats,change,latency");
        final Path directory = Files.createTempDirectory("hearsay-files-");
        final List<AutoCloseable> server = new ArrayList<>();
        try
        {
            startHearsay(directory, options.number("receivers", 3), "-Xmx" + options.text("heap", "128m"));
            if (cases.contains("nats"))
            {
                startNats(directory, server);
            }
            final Path source = directory.resolve("source");
            for (final int kilobytes : options.numbers("kilobytes", "200000"))
            {
                overwrite(source, 0, kilobytes * 1_000L);
                for (int round = -options.number("warmup", 3); round < options.number("rounds", 5); round++)
                {
                    final Row row = measure(source, cases);
                    out.println(row);
                    if (round >= 0)
                    {
                        results.add(row);
                    }
                }
                Files.delete(source);
            }
        }
        finally
        {
            CloseHelper.closeAll(hearsay);
            CloseHelper.closeAll(nats);
            CloseHelper.closeAll(server);
            hearsay.clear();
            nats.clear();
            IoUtil.delete(directory.toFile(), true);
        }
    }

    private void startHearsay(final Path directory, final int receiverCount, final String heap) throws IOException
    {
        final byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        Files.setPosixFilePermissions(
            Files.writeString(directory.resolve("key"), HexFormat.of().formatHex(key)),
            PosixFilePermissions.fromString("rw-------"));
        for (int i = 0; i <= receiverCount; i++)
        {
            final List<String> args = new ArrayList<>(List.of("node-" + i, directory.toString()));
            if (i > 0)
            {
                args.add(hearsay.getFirst().call("address"));
            }
            hearsay.add(ChildJvm.start(List.of(), List.of(heap), HearsayHolder.class, args.toArray(String[]::new)));
        }
    }

    private void startNats(final Path directory, final List<AutoCloseable> resources) throws IOException
    {
        final int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress()))
        {
            port = socket.getLocalPort();
        }
        final Process server = new ProcessBuilder(
            "nats-server", "-js", "-sd", directory.toString(), "-a", "127.0.0.1", "-p", Integer.toString(port))
            .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        resources.add(() -> server.destroyForcibly().waitFor());
        for (int i = 0; i < hearsay.size(); i++)
        {
            final String target = directory.resolve("nats-" + i).toString();
            nats.add(ChildJvm.start(List.of(), List.of(), NatsHolder.class, "127.0.0.1:" + port, target));
        }
    }

    private Row measure(final Path source, final List<String> cases) throws IOException
    {
        final long length = Files.size(source);
        final long sentLength = sum("bytes-sent", hearsay.subList(0, 1));
        final long hearsayNs = timeHearsay(source);
        final Row row = new Row().of("kB", length / 1_000).metric("Hearsay ms", hearsayNs / NS_PER_MS)
            .metric("copies from source", (sum("bytes-sent", hearsay.subList(0, 1)) - sentLength) / (double)length);
        if (cases.contains("change"))
        {
            overwrite(source, length / 3, length / 100);
            final long receivedLength = sum("bytes-received", hearsay);
            row.metric("1% changed ms", timeHearsay(source) / NS_PER_MS).metric("% transferred",
                100.0 * (sum("bytes-received", hearsay) - receivedLength) / (hearsay.size() - 1) / length);
        }
        hearsay.getFirst().call("remove");
        if (cases.contains("nats"))
        {
            final long natsNs = timeNats(source);
            row.metric("NATS ms", natsNs / NS_PER_MS).metric("times as fast", natsNs / (double)hearsayNs);
        }
        if (cases.contains("latency"))
        {
            final ChildJvm requester = hearsay.getLast();
            requester.call("probe node-0");
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            row.metric("idle p99 ms", Long.parseLong(requester.call("p99")) / NS_PER_MS);
            requester.call("probe node-0");
            timeHearsay(source);
            row.metric("busy p99 ms", Long.parseLong(requester.call("p99")) / NS_PER_MS);
            hearsay.getFirst().call("remove");
        }
        return row;
    }

    private long timeHearsay(final Path source) throws IOException
    {
        final long startNs = System.nanoTime();
        final String memberCount = hearsay.getFirst().call("put " + source);
        if (Integer.parseInt(memberCount) != hearsay.size())
        {
            throw new IOException("Only " + memberCount + " members have the file.");
        }
        return System.nanoTime() - startNs;
    }

    /** An object can be fetched only once it is complete, so the clients start when the put has returned. */
    private long timeNats(final Path source) throws IOException
    {
        final List<ChildJvm> receivers = nats.subList(1, nats.size());
        final long startNs = System.nanoTime();
        nats.getFirst().call("put " + source);
        receivers.stream()
            .map(child -> CompletableFuture.runAsync(() -> call(child, "get"), task -> new Thread(task).start()))
            .toList().forEach(CompletableFuture::join);
        final long elapsedNs = System.nanoTime() - startNs;
        nats.getFirst().call("remove");
        receivers.forEach(child -> call(child, "delete"));
        return elapsedNs;
    }

    private static long sum(final String counter, final List<ChildJvm> children)
    {
        return children.stream().mapToLong(child -> Long.parseLong(call(child, "counter " + counter))).sum();
    }

    private static String call(final ChildJvm child, final String request)
    {
        try
        {
            return child.call(request);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Writes random bytes, and makes the file look as if it had been complete for a while. */
    private static void overwrite(final Path file, final long position, final long length) throws IOException
    {
        final SplittableRandom random = new SplittableRandom();
        final byte[] block = new byte[BLOCK_LENGTH];
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE))
        {
            for (long done = 0; done < length;)
            {
                random.nextBytes(block);
                done += channel.write(
                    ByteBuffer.wrap(block, 0, (int)Math.min(BLOCK_LENGTH, length - done)), position + done);
            }
            channel.force(true);
        }
        Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() - TimeUnit.HOURS.toMillis(1)));
    }
}
