package io.hearsay.internal.node.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.hearsay.FileStore;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.platform.Platform;
import io.hearsay.internal.shm.DirectoryLock;
import io.hearsay.internal.shm.MappedFiles;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * The files of a store on one disk, as FILE-STORE-FORMAT.md specifies them. A data file without a manifest is garbage.
 * Nothing records which chunks a data file has, because their hashes show it. Thread-safe.
 */
@NullMarked
final class StoreDirectory implements AutoCloseable
{
    private static final String MARKER_FILE = "hearsay-files";
    private static final String LOCK_FILE = MARKER_FILE + ".lock";
    private static final String FORMAT = "hearsay-files 1";
    private static final String MANIFEST = ".manifest";
    private static final String DATA = ".data";
    private static final Pattern VERSION_FILE = Pattern.compile("([0-9a-f]{16}-[0-9a-f]{32})(\\.manifest|\\.data)");
    private static final Pattern TEMPORARY_FILE = Pattern.compile("hearsay-[0-9a-f]{16}\\.tmp");
    private static final long TIMESTAMP_STEP_MS = 2_000;

    private final Host host;
    private final Path path;
    private final Disk disk;
    private final String store;
    /** Is null once the directory is closed, and while a deleted directory cannot be acquired again. */
    private volatile @Nullable Ownership ownership;
    private volatile boolean isClosed;

    /** The key of the locked file distinguishes it from the lock file of a later owner of the same path. */
    private record Ownership(DirectoryLock lock, @Nullable Object lockFileKey)
    {
    }

    /** The contents of a manifest file. */
    record Entry(Manifest manifest, byte[] hashes)
    {
    }

    /** The synced copy of a source, which has no version yet. */
    record Upload(Path file, long length, byte[] hashes)
    {
    }

    private StoreDirectory(final Host host, final Path path, final String store)
    {
        this.host = host;
        this.path = path;
        this.store = store;
        disk = host.disk(path);
    }

    /** Creates or locks a directory, and throws an {@link IllegalStateException} if the store cannot use it. */
    static StoreDirectory open(final Host host, final Path path, final String store) throws IOException
    {
        final StoreDirectory directory = new StoreDirectory(host, path, store);
        directory.acquire();
        return directory;
    }

    /** Creates and locks the directory again if it has been deleted. Only the agent's thread may call this method. */
    void reacquireIfDeleted() throws IOException
    {
        if (isClosed)
        {
            throw new IOException("The file store is closed");
        }
        if (!isOwned() || Files.notExists(path.resolve(MARKER_FILE)))
        {
            release();
            try
            {
                acquire();
            }
            catch (final IllegalStateException ex)
            {
                throw new IOException(ex.getMessage(), ex);
            }
        }
    }

    private boolean isOwned() throws IOException
    {
        final Ownership current = ownership;
        try
        {
            return current != null && Objects.equals(current.lockFileKey(), lockFileKey());
        }
        catch (final NoSuchFileException _)
        {
            return false;
        }
    }

    private @Nullable Object lockFileKey() throws IOException
    {
        return Files.readAttributes(path.resolve(LOCK_FILE), BasicFileAttributes.class).fileKey();
    }

    private void acquire() throws IOException
    {
        if (!Files.isDirectory(path))
        {
            Files.createDirectories(path, MappedFiles.ownerOnly(path, "rwx------"));
        }
        final DirectoryLock lock = DirectoryLock.tryAcquire(path, LOCK_FILE);
        if (lock == null)
        {
            throw new IllegalStateException(
                "The directory " + path + " is in use. Give each file store of each node a separate directory.");
        }
        try
        {
            ownership = new Ownership(lock, lockFileKey());
            claim();
        }
        catch (final IOException | RuntimeException ex)
        {
            ownership = null;
            CloseHelper.quietClose(lock);
            throw ex;
        }
    }

    private void claim() throws IOException
    {
        final Path marker = path.resolve(MARKER_FILE);
        if (!Files.exists(marker))
        {
            replace(marker, (FORMAT + "\n" + store + "\n").getBytes(StandardCharsets.US_ASCII));
            sync();
        }
        final List<String> lines = Files.readAllLines(marker, StandardCharsets.ISO_8859_1);
        if (lines.size() < 2 || !lines.getFirst().equals(FORMAT))
        {
            throw new IllegalStateException("The file " + marker + " does not start with \"" + FORMAT + "\" and the " +
                "name of a store. If a later release has written it, use that release. Otherwise, delete the file.");
        }
        if (!lines.get(1).equals(store))
        {
            throw new IllegalStateException("The directory " + path + " belongs to the file store \"" + lines.get(1) +
                "\". Give the store \"" + store + "\" a separate directory.");
        }
    }

    /** Deletes the garbage of an earlier process, and reads the manifests. A corrupt manifest keeps its data. */
    List<Entry> load(final Consumer<Path> onCorrupt) throws IOException
    {
        final List<Entry> entries = new ArrayList<>();
        try (Stream<Path> files = Files.list(path))
        {
            for (final Path file : files.sorted().toList())
            {
                final Matcher name = VERSION_FILE.matcher(file.getFileName().toString());
                if (name.matches() && name.group(2).equals(MANIFEST))
                {
                    try
                    {
                        entries.add(decode(name.group(1), Files.readAllBytes(file)));
                    }
                    catch (final IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException _)
                    {
                        onCorrupt.accept(file);
                    }
                }
                else if (name.matches() && Files.notExists(path.resolve(name.group(1) + MANIFEST)) ||
                    TEMPORARY_FILE.matcher(file.getFileName().toString()).matches())
                {
                    delete(file);
                }
            }
        }
        return entries;
    }

    private static Entry decode(final String version, final byte[] bytes)
    {
        final int nameOffset = Manifest.LENGTH + 1;
        final int nameLength = Byte.toUnsignedInt(bytes[Manifest.LENGTH]);
        final Manifest manifest =
            Manifest.decode(new String(bytes, nameOffset, nameLength, StandardCharsets.UTF_8), ByteBuffer.wrap(bytes));
        final byte[] hashes = Arrays.copyOfRange(bytes, nameOffset + nameLength, bytes.length);
        if (!manifest.version().equals(version) || !manifest.matches(hashes))
        {
            throw new IllegalArgumentException("The manifest does not match its hashes.");
        }
        return new Entry(manifest, hashes);
    }

    /** Copies a file into a temporary file, and fails if the source changes meanwhile. */
    Upload upload(final Path source) throws IOException
    {
        final BasicFileAttributes before = Files.readAttributes(source, BasicFileAttributes.class);
        if (!before.isRegularFile())
        {
            throw new IOException(source + " is not a regular file. Put a stream or an archive instead");
        }
        requireValidLength(before.size());
        requireSpace(before.size());
        // Timestamps are coarse, so a change soon after the previous change may leave the same time.
        final boolean isRecent = System.currentTimeMillis() - before.lastModifiedTime().toMillis() < TIMESTAMP_STEP_MS;
        final Upload upload;
        try (InputStream stream = Files.newInputStream(source))
        {
            upload = upload(stream);
        }
        try
        {
            final BasicFileAttributes after = Files.readAttributes(source, BasicFileAttributes.class);
            final boolean isSame = upload.length() == before.size() && after.size() == before.size() &&
                after.lastModifiedTime().equals(before.lastModifiedTime());
            if (!isSame || isRecent && Files.mismatch(source, upload.file()) >= 0)
            {
                throw new IOException(source + " has changed while it was read. Put it again once it is complete");
            }
            return upload;
        }
        catch (final IOException ex)
        {
            upload.file().toFile().delete();
            throw ex;
        }
    }

    /** Copies a stream into a temporary file. */
    Upload upload(final InputStream source) throws IOException
    {
        final Path file = newTemporaryPath();
        try (FileChannel channel = FileChannel.open(file, CREATE_NEW, WRITE))
        {
            final byte[] chunk = new byte[Manifest.CHUNK_LENGTH];
            final ExpandableArrayBuffer hashes = new ExpandableArrayBuffer();
            int hashesLength = 0;
            long length = 0;
            int count = chunk.length;
            while (count == chunk.length && (count = source.readNBytes(chunk, 0, chunk.length)) > 0)
            {
                requireValidLength(length + count);
                write(file, channel, length, ByteBuffer.wrap(chunk, 0, count));
                hashes.putBytes(hashesLength, Manifest.hash(chunk, 0, count));
                hashesLength += Manifest.HASH_LENGTH;
                length += count;
            }
            disk.force(file, channel, true);
            return new Upload(file, length, Arrays.copyOf(hashes.byteArray(), hashesLength));
        }
        catch (final IOException | RuntimeException ex)
        {
            file.toFile().delete();
            throw ex;
        }
    }

    private static void requireValidLength(final long length)
    {
        if (length > FileStore.MAX_LENGTH)
        {
            throw new IllegalArgumentException("A file may have at most " + FileStore.MAX_LENGTH +
                " bytes (16 GiB), but this file has at least " + length + ". Split it into several files.");
        }
    }

    /** Gives an upload its version. The data becomes durable first, so that no manifest outlives its only copy. */
    void commit(final Upload upload, final Manifest manifest) throws IOException
    {
        reacquireIfDeleted();
        Files.move(upload.file(), dataPath(manifest), StandardCopyOption.ATOMIC_MOVE);
        sync();
        writeManifest(manifest, upload.hashes());
        sync();
    }

    /** Creates a manifest file, whose name is durable after the next {@link #sync()}. */
    void writeManifest(final Manifest manifest, final byte[] hashes) throws IOException
    {
        final byte[] head = manifest.encodeWithName();
        replace(manifestPath(manifest),
            ByteBuffer.allocate(head.length + hashes.length).put(head).put(hashes).array());
    }

    private void replace(final Path target, final byte[] bytes) throws IOException
    {
        final Path file = newTemporaryPath();
        try
        {
            try (FileChannel channel = FileChannel.open(file, CREATE_NEW, WRITE))
            {
                write(file, channel, 0, ByteBuffer.wrap(bytes));
                disk.force(file, channel, true);
            }
            Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        }
        finally
        {
            file.toFile().delete();
        }
    }

    private Path newTemporaryPath()
    {
        return path.resolve("hearsay-" + HexFormat.of().toHexDigits(host.random()) + ".tmp");
    }

    Path manifestPath(final Manifest manifest)
    {
        return path.resolve(manifest.version() + MANIFEST);
    }

    Path dataPath(final Manifest manifest)
    {
        return path.resolve(manifest.version() + DATA);
    }

    /** Fails before a transfer fills the disk, which the application may need for other data. */
    void requireSpace(final long length) throws IOException
    {
        final long usableLength = disk.usableSpace(path);
        if (usableLength < length && Files.isDirectory(path))
        {
            throw new IOException(
                "No space left on device: " + length + " bytes are needed, but " + usableLength + " are free");
        }
    }

    /** Only the first chunk creates the file. Otherwise, a deletion would leave holes in place of known chunks. */
    void writeData(final Manifest manifest, final long position, final ByteBuffer bytes, final boolean isFirst)
        throws IOException
    {
        final Path file = dataPath(manifest);
        try (FileChannel channel = openData(file, isFirst))
        {
            write(file, channel, position, bytes);
        }
    }

    private static FileChannel openData(final Path file, final boolean mayCreate) throws IOException
    {
        return mayCreate ? FileChannel.open(file, CREATE, WRITE) : FileChannel.open(file, WRITE);
    }

    private void write(final Path file, final FileChannel channel, final long position, final ByteBuffer bytes)
        throws IOException
    {
        disk.beforeWrite(file, position, bytes.remaining());
        for (long next = position; bytes.hasRemaining();)
        {
            next += channel.write(bytes, next);
        }
    }

    /** Syncs a data file, and cuts off any bytes after its end, which no hash covers. */
    void syncData(final Manifest manifest) throws IOException
    {
        final Path file = dataPath(manifest);
        try (FileChannel channel = openData(file, manifest.length() == 0))
        {
            disk.force(file, channel.truncate(manifest.length()), true);
        }
    }

    /** Makes the names of all files durable. */
    void sync() throws IOException
    {
        if (Platform.hasPosixFiles())
        {
            try (FileChannel channel = FileChannel.open(path, READ))
            {
                disk.force(path, channel, true);
            }
        }
    }

    void deleteManifest(final Manifest manifest)
    {
        delete(manifestPath(manifest));
    }

    /** Deletes a file unless the directory may have another owner. A leftover is deleted after the next start. */
    void delete(final Path file)
    {
        if (ownership != null)
        {
            file.toFile().delete();
        }
    }

    Path path()
    {
        return path;
    }

    @Override
    public void close()
    {
        isClosed = true;
        release();
    }

    private void release()
    {
        final Ownership previous = ownership;
        ownership = null;
        if (previous != null)
        {
            CloseHelper.quietClose(previous.lock());
        }
    }
}
