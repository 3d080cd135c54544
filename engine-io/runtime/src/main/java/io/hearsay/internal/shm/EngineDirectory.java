package io.hearsay.internal.shm;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.crypto.keys.PathCheck;
import io.hearsay.internal.platform.Platform;
import io.hearsay.internal.platform.PlatformFiles;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * The directory that contains an engine's shared-memory files. It stays locked while the engine runs. A new engine can
 * immediately take over the directory of a crashed engine.
 */
public final class EngineDirectory implements AutoCloseable
{
    private static final String JOURNAL_PATH_FILE_NAME = "journal.path";
    private static final int MAX_PATH_LENGTH = 4_096;
    private static final String RULES_FILE_NAME = "authorization.rules";
    private static final String LOCK_FILE_NAME = "engine.lock";
    /** The files that are created under a temporary name. */
    private static final List<String> RENAMED_FILE_NAMES =
        List.of(EngineFileDescriptor.FILE_NAME, TableFile.FILE_NAME, RULES_FILE_NAME);
    private static final int LOCK_ATTEMPTS = 100;
    private static final int RECLAIM_ATTEMPTS = 50;
    private static final long RECLAIM_PAUSE_NS = 5_000_000;

    private final Path path;
    /** Is null if the engine runs without its directory. */
    private final DirectoryLock lock;
    /**
     * The file key (inode) that each of the engine's files had at startup, used to detect deleted or replaced files. A
     * key is null if the file system does not provide keys. The map does not change after startup.
     */
    private final Map<Path, Object> trackedFiles = new LinkedHashMap<>();
    // The clients in this process read these copies, so that they do not depend on the files.
    private volatile Path journal;
    private volatile String rules;
    private volatile boolean isClosed;
    private int abandonedClientCount;

    private EngineDirectory(final Path path, final DirectoryLock lock)
    {
        this.path = path;
        this.lock = lock;
    }

    /** Returns an engine's default directory, which is in /dev/shm if available, or else in the temporary directory. */
    public static Path defaultPath(final String nodeName)
    {
        return defaultParent().resolve(nodeName);
    }

    private static Path defaultParent()
    {
        return Platform.memoryDirectory(0).resolve("hearsay-" + PathCheck.ofProcess().userName());
    }

    static boolean isDefault(final Path path)
    {
        return defaultParent().equals(path.toAbsolutePath().getParent());
    }

    /** Returns the directory that contains the default directories of all users. */
    public static Path defaultBase()
    {
        return defaultParent().toAbsolutePath().getParent();
    }

    /** Returns a directory that never accesses the file system. */
    static EngineDirectory unused(final Path path)
    {
        return new EngineDirectory(path, null);
    }

    /** Returns true if the engine may write to the directory. After a deletion, it can belong to another engine. */
    public boolean isOwned()
    {
        return lock != null && !isLost(path.resolve(LOCK_FILE_NAME));
    }

    Path journal()
    {
        return journal;
    }

    String rules()
    {
        return rules;
    }

    /** Creates the directory if necessary, locks it exclusively, and deletes any files left by a crashed engine. */
    public static EngineDirectory claim(final Path path) throws IOException
    {
        PathCheck.ofProcess().createDirectory(path);
        if (isDefault(path))
        {
            reclaimSiblings(path.toAbsolutePath());
        }
        requireNoForeignFiles(path);
        final EngineDirectory directory = new EngineDirectory(path, lock(path));
        try
        {
            markOldClosed(path);
            directory.countAbandonedClients();
            directory.deleteFiles();
            return directory;
        }
        catch (final IOException ex)
        {
            directory.lock.close();
            throw ex;
        }
    }

    /**
     * Deletes the directories of dead engines beside a directory. Their names may never be used again, and their files
     * occupy memory. An engine holds its lock before it creates its other files.
     */
    static void reclaimSiblings(final Path own) throws IOException
    {
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(own.getParent()))
        {
            for (final Path sibling : siblings)
            {
                if (!sibling.equals(own) && Files.isDirectory(sibling, NOFOLLOW_LINKS) &&
                    (Files.exists(sibling.resolve(EngineFileDescriptor.FILE_NAME), NOFOLLOW_LINKS) ||
                    PlatformFiles.hasUnlinkedFiles(sibling)))
                {
                    reclaim(sibling);
                }
            }
        }
    }

    private static void reclaim(final Path path)
    {
        try
        {
            requireNoForeignFiles(path);
            try (DirectoryLock lock = DirectoryLock.tryAcquire(path, LOCK_FILE_NAME))
            {
                if (lock != null && lock.isLinked())
                {
                    markOldClosed(path);
                    new EngineDirectory(path, lock).close();
                }
            }
        }
        catch (final IOException ignore)
        {
            // Another process has deleted the directory first, it is not this user's, or it has foreign files.
        }
    }

    /**
     * Opens the <code>engine.dat</code> file of a running engine, after checking that other users cannot modify the
     * engine's directory.
     */
    public static EngineFile openEngine(final Path path) throws IOException
    {
        if (Files.notExists(path))
        {
            throw new NoSuchFileException(path.toString(), null, "No such directory");
        }

        PathCheck.ofProcess().requireDirectory(path);
        return EngineFile.open(path);
    }

    private static DirectoryLock lock(final Path path) throws IOException
    {
        for (int i = 0; i < LOCK_ATTEMPTS; i++)
        {
            try
            {
                final DirectoryLock lock = DirectoryLock.tryAcquire(path, LOCK_FILE_NAME);
                if (lock == null && i < RECLAIM_ATTEMPTS)
                {
                    LockSupport.parkNanos(RECLAIM_PAUSE_NS); // Another starting engine may be reclaiming the directory.
                    continue;
                }
                if (lock == null)
                {
                    throw inUse(path);
                }
                boolean isLinked = false;
                try
                {
                    isLinked = lock.isLinked();
                }
                finally
                {
                    if (!isLinked)
                    {
                        lock.close();
                    }
                }
                if (isLinked)
                {
                    return lock;
                }
            }
            catch (final NoSuchFileException ignore)
            {
                PathCheck.ofProcess().createDirectory(path); // An engine that was shutting down deleted the directory.
            }
        }

        throw new FileSystemException(
            path.resolve(LOCK_FILE_NAME).toString(), null,
            "cannot be locked because another process keeps deleting it. Stop that process or choose another " +
            "directory.");
    }

    private static IllegalStateException inUse(final Path path)
    {
        String holder = "";
        try (EngineFile file = EngineFile.open(path))
        {
            holder = " with process ID " + file.info().pid();
        }
        catch (final IOException ignore)
        {
            // Omit the process ID from the "directory in use" error. The ID is stored in engine.dat, which is
            // unreadable while the other engine is starting or shutting down.
        }

        return new IllegalStateException(
            "Directory " + path + " is in use by a running engine" + holder +
            ". Stop that engine, or set hearsay.bind to another port. If hearsay.nodeName or hearsay.directory is " +
            "set, it must differ too.");
    }

    private static void markOldClosed(final Path path)
    {
        try (EngineFile file = EngineFile.open(path))
        {
            file.activityMs(EngineFileDescriptor.ACTIVITY_CLOSED);
        }
        catch (final IOException ignore)
        {
            // Ignore a missing or invalid engine.dat. No client can be using that file, so it does not need to be
            // marked as closed.
        }
    }

    private void countAbandonedClients() throws IOException
    {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "client-*.dat"))
        {
            for (final Path file : files)
            {
                try
                {
                    final long clientId = Long.parseLong(file.getFileName().toString().replaceAll("\\D", ""));
                    abandonedClientCount += ClientFile.hasAbandonedMessages(path, clientId) ? 1 : 0;
                }
                catch (final IOException | NumberFormatException ignore)
                {
                    // No engine has accepted this file.
                }
            }
        }
    }

    /** Returns the number of closed clients whose last messages the previous engine has not read. */
    public int abandonedClientCount()
    {
        return abandonedClientCount;
    }

    private void deleteFiles() throws IOException
    {
        PlatformFiles.purge(path);
        for (final Path file : filesWithReservedNames(path))
        {
            if (!hasForeignHeader(file))
            {
                PlatformFiles.unlink(file);
            }
        }
    }

    /** Must precede the creation of the lock file, which would mark the directory as an engine's. */
    private static void requireNoForeignFiles(final Path path) throws IOException
    {
        for (final Path file : filesWithReservedNames(path))
        {
            if (hasForeignHeader(file) || !wasClaimed(path) && !isDisposable(file))
            {
                throw FileSignature.conflict(file);
            }
        }
    }

    /**
     * Returns true if an engine has used a directory, which may thus contain its text files and incomplete files. An
     * engine creates its lock file first and deletes it last, but a cleaner of temporary files may have removed it.
     */
    private static boolean wasClaimed(final Path path) throws IOException
    {
        return Files.exists(path.resolve(LOCK_FILE_NAME), NOFOLLOW_LINKS) ||
            FileSignature.of(path.resolve(EngineFileDescriptor.FILE_NAME)) == FileSignature.HEARSAY;
    }

    /** A client may still be creating its file after the engine has closed and deleted the lock file. */
    private static boolean isDisposable(final Path file) throws IOException
    {
        final FileSignature signature = FileSignature.of(file);
        return signature.isDisposable() ||
            signature == FileSignature.ZEROS && ClientFileDescriptor.isFileName(file.getFileName().toString());
    }

    private static boolean hasForeignHeader(final Path file) throws IOException
    {
        return (file.endsWith(EngineFileDescriptor.FILE_NAME) || file.endsWith(TableFile.FILE_NAME)) &&
            FileSignature.of(file) == FileSignature.OTHER;
    }

    private static List<Path> filesWithReservedNames(final Path path) throws IOException
    {
        final List<Path> reserved = new ArrayList<>();
        try (DirectoryStream<Path> files =
            Files.newDirectoryStream(path, file -> isReserved(file.getFileName().toString())))
        {
            files.forEach(reserved::add);
        }
        catch (final NoSuchFileException ignore)
        {
            // An engine that was shutting down deleted the directory.
        }
        return reserved;
    }

    private static boolean isReserved(final String name)
    {
        return RENAMED_FILE_NAMES.contains(name.replaceFirst("\\.new$", "")) || name.equals(JOURNAL_PATH_FILE_NAME) ||
            name.equals(EngineFileDescriptor.SOCKET_NAME) || ClientFileDescriptor.isFileName(name);
    }

    /** Records the path of the engine's journal, so that clients can find it. */
    public void journal(final Path journal) throws IOException
    {
        this.journal = journal.toAbsolutePath();
        if (!isOwned())
        {
            return;
        }

        final Path file = path.resolve(JOURNAL_PATH_FILE_NAME);
        Files.createFile(file, MappedFiles.ownerOnly(file, "rw-------"));
        Files.writeString(file, journal.toAbsolutePath().toString());
    }

    /** Passes the engine's identity and the text of its authorization rules to the clients. */
    public void rules(final String identity, final String text) throws IOException
    {
        rules = identity + "\n" + text;
        if (!isOwned())
        {
            return;
        }

        final Path temporary = path.resolve(RULES_FILE_NAME + ".new");
        Files.deleteIfExists(temporary);
        Files.createFile(temporary, MappedFiles.ownerOnly(temporary, "rw-------"));
        Files.writeString(temporary, rules);
        Files.move(temporary, path.resolve(RULES_FILE_NAME), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns true if the engine in a directory has authorization rules, which is fixed at its start. */
    static boolean hasRules(final Path directory)
    {
        return Files.exists(directory.resolve(RULES_FILE_NAME), NOFOLLOW_LINKS);
    }

    /** Returns the identity of the engine in a directory as one line, followed by up to a limit of its rules. */
    static String rulesOf(final Path directory, final int maxLength) throws IOException
    {
        // Unlike a channel, this stream is not closed by an interrupt of the application's thread.
        try (InputStream in = new FileInputStream(directory.resolve(RULES_FILE_NAME).toFile()))
        {
            return new String(in.readNBytes(MAX_PATH_LENGTH + maxLength), StandardCharsets.UTF_8);
        }
    }

    /** Returns the journal path that an engine has recorded in its directory, or null if the engine has no journal. */
    static Path journalOf(final Path directory) throws IOException
    {
        try (InputStream in = Files.newInputStream(directory.resolve(JOURNAL_PATH_FILE_NAME), NOFOLLOW_LINKS))
        {
            return Path.of(new String(in.readNBytes(MAX_PATH_LENGTH), StandardCharsets.UTF_8));
        }
        catch (final NoSuchFileException ignore)
        {
            return null;
        }
        catch (final InvalidPathException ex)
        {
            throw new IOException(
                JOURNAL_PATH_FILE_NAME + " does not contain a valid path. Restart the engine to recreate the file." +
                Warning.KEEP_TABLES,
                ex);
        }
    }

    /**
     * Records the inodes of the engine's files, so that {@link #findLostFile()} can detect a deleted or replaced file.
     * Call this once, after creating the files.
     */
    public void trackFiles() throws IOException
    {
        for (final String name : List.of(
            EngineFileDescriptor.FILE_NAME,
            LOCK_FILE_NAME,
            TableFile.FILE_NAME,
            JOURNAL_PATH_FILE_NAME))
        {
            final Path file = path.resolve(name);
            if (lock != null && Files.exists(file, NOFOLLOW_LINKS))
            {
                trackedFiles.put(file, PlatformFiles.key(file));
            }
        }
    }

    /** See {@link DirectoryLock#renew()}. */
    public void renewLock()
    {
        if (lock != null)
        {
            lock.renew();
        }
    }

    /** Returns a tracked file that was deleted or replaced, or null if there is none. Thread-safe; performs I/O. */
    public Path findLostFile()
    {
        for (final Path file : trackedFiles.keySet())
        {
            if (isLost(file))
            {
                // Do not report the file as lost if a concurrent close() deleted it. Because close() sets isClosed
                // before deleting files, the flag must be read after the file check.
                return isClosed ? null : file;
            }
        }
        return null;
    }

    private boolean isLost(final Path file)
    {
        try
        {
            return trackedFiles.containsKey(file) && !Objects.equals(trackedFiles.get(file), PlatformFiles.key(file));
        }
        catch (final IOException ex)
        {
            return true;
        }
    }

    public Path path()
    {
        return path;
    }

    /** Deletes the engine's files, releases the lock, and deletes the directory if it is then empty. Idempotent. */
    @Override
    public void close() throws IOException
    {
        if (isClosed || lock == null)
        {
            return;
        }

        isClosed = true;
        try
        {
            final Path lockFile = path.resolve(LOCK_FILE_NAME);
            final boolean hasNewOwner = isLost(lockFile) && Files.exists(lockFile);
            if (!hasNewOwner && Files.isDirectory(path))
            {
                deleteFiles();
                PlatformFiles.unlink(lockFile);
                lock.close(); // The directory is not empty until the lock has deleted its marker.
                deleteDirectory();
            }
        }
        finally
        {
            lock.close();
        }
    }

    private void deleteDirectory()
    {
        try
        {
            Files.deleteIfExists(path);
        }
        catch (final IOException ignore)
        {
            // Leave the directory in place. It contains other files, belongs to a new engine, or is a mount point.
        }
    }
}
