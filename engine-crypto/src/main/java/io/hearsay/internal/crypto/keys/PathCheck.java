package io.hearsay.internal.crypto.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.stream.Stream;

import com.sun.security.auth.module.UnixSystem;

/**
 * Refuses a path that anybody but this user and root can change: neither the file nor any directory or link that leads
 * to it may belong to somebody else or be writable by others. Sticky directories are accepted on the way, since others
 * can add entries there but not replace any. The path is checked from the root down, so others cannot replace a checked
 * part before it is opened. File systems without Unix permissions are not checked.
 * <p>
 * In a pod of Kubernetes the kubelet sets the permissions of volumes: everybody may write to the root of one, and a
 * group that only the pod's containers have may read and write its content. Both are accepted there.
 */
public final class PathCheck
{
    private static final int ROOT = 0;
    private static final int MAX_LINKS = 40; // as Linux
    private static final int TYPE = 0170000;
    private static final int DIRECTORY = 0040000;
    private static final int LINK = 0120000;
    private static final int STICKY = 0001000;
    static final int WRITE_BY_OTHERS = 0022;
    static final int ANY_BY_OTHERS = 0077;
    static final int ON_THE_WAY = WRITE_BY_OTHERS | STICKY;
    private static final PathCheck PROCESS =
        new PathCheck(isUnix(Path.of("")) ? userId() : ROOT, System.getenv("KUBERNETES_SERVICE_HOST") != null);

    private final int userId;
    private final boolean isPod;

    PathCheck(final int userId, final boolean isPod)
    {
        this.userId = userId;
        this.isPod = isPod;
    }

    /** The check for the user that runs this process. */
    public static PathCheck ofProcess()
    {
        return PROCESS;
    }

    private static int userId()
    {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"), ISO_8859_1))
        {
            final String ids = lines.filter(line -> line.startsWith("Uid:")).findFirst().orElseThrow();
            return Integer.parseUnsignedInt(ids.split("\\s+")[2]);
        }
        catch (final IOException ignore)
        {
            // not used on Linux, since it reports a user without a name as root
            return (int)new UnixSystem().getUid();
        }
    }

    private static boolean isUnix(final Path path)
    {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    /** Name of the user in a form for file names, or the user id if it has none. */
    public String userName()
    {
        final String name = System.getProperty("user.name", "user");
        return name.equals("?") ? Integer.toUnsignedString(userId) : name.replaceAll("[^A-Za-z0-9._-]", "_");
    }

    /**
     * Attributes that restrict a new file or directory to its owner, where the file system has permissions. These are
     * written as by {@code ls -l}.
     */
    public static FileAttribute<?>[] ownerOnly(final Path path, final String permissions)
    {
        return isUnix(path) ?
            new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))} :
            new FileAttribute<?>[0];
    }

    /**
     * Checks a directory. If it or its parents are missing, creates them for this user only.
     *
     * @throws IOException saying who can change which part of the path and what to do, or why it cannot be created.
     */
    public void createDirectory(final Path directory) throws IOException
    {
        if (isUnix(directory))
        {
            requireDirectory(directory, true);
        }
        else
        {
            Files.createDirectories(directory);
        }
    }

    /**
     * Checks a directory.
     *
     * @throws IOException saying who can change which part of the path and what to do.
     */
    public void requireDirectory(final Path directory) throws IOException
    {
        if (isUnix(directory))
        {
            requireDirectory(directory, false);
        }
    }

    private void requireDirectory(final Path directory, final boolean isCreated) throws IOException
    {
        if (!Files.isDirectory(walk(directory, WRITE_BY_OTHERS, isCreated), NOFOLLOW_LINKS))
        {
            throw new NotDirectoryException(directory.toString());
        }
    }

    /**
     * Checks a file in a directory that was checked.
     *
     * @throws IOException saying who can change it and what to do.
     */
    public void requireFile(final Path file) throws IOException
    {
        if (isUnix(file))
        {
            check(file, WRITE_BY_OTHERS);
        }
    }

    /**
     * Checks a file and all that leads to it.
     *
     * @throws IOException saying who can change which part of the path and what to do.
     */
    public void requireOwn(final Path file) throws IOException
    {
        if (isUnix(file))
        {
            walk(file, WRITE_BY_OTHERS, false);
        }
    }

    /**
     * Checks a file that others must not even read.
     *
     * @throws IOException saying who can read or change which part of the path and what to do.
     */
    void requireSecret(final Path file) throws IOException
    {
        if (isUnix(file))
        {
            walk(file, ANY_BY_OTHERS, false);
            if (!Files.isReadable(file))
            {
                throw refusal(file, "cannot be read by this user", isPod ?
                    "set fsGroup in the pod's securityContext" : "run chown " + userName() + " " + file);
            }
        }
    }

    /** Returns the path without links. */
    private Path walk(final Path path, final int forbidden, final boolean isCreated) throws IOException
    {
        final Deque<Path> rest = new ArrayDeque<>();
        path.toAbsolutePath().forEach(rest::add);
        Path reached = path.toAbsolutePath().getRoot();
        int linkCount = 0;
        while (!rest.isEmpty())
        {
            final Path next = reached.resolve(rest.pop()).normalize();
            if (isCreated && Files.notExists(next, NOFOLLOW_LINKS))
            {
                create(next);
            }
            if ((check(next, rest.isEmpty() ? forbidden : ON_THE_WAY) & TYPE) != LINK)
            {
                reached = next;
                continue;
            }

            if (++linkCount > MAX_LINKS)
            {
                throw new FileSystemLoopException(path.toString());
            }
            final Path target = Files.readSymbolicLink(next);
            for (int i = target.getNameCount() - 1; i >= 0; i--)
            {
                rest.push(target.getName(i));
            }
            reached = target.isAbsolute() ? target.getRoot() : reached;
        }

        return reached;
    }

    private void create(final Path directory) throws IOException
    {
        try
        {
            Files.createDirectory(directory, ownerOnly(directory, "rwx------"));
        }
        catch (final FileAlreadyExistsException ignore)
        {
            // created meanwhile; its owner is checked next
        }
        catch (final FileSystemException ex)
        {
            throw refusal(
                directory,
                "cannot be created: " + (ex.getReason() == null ? "permission denied" : ex.getReason()),
                isPod ? "mount a volume on " + directory.getParent() : "choose another directory");
        }
    }

    /** Returns the mode. */
    private int check(final Path path, final int forbidden) throws IOException
    {
        final Map<String, Object> attributes = Files.readAttributes(path, "unix:uid,mode", NOFOLLOW_LINKS);
        final int owner = (int)attributes.get("uid");
        final int mode = (int)attributes.get("mode");
        if (owner != userId && owner != ROOT)
        {
            final String name = Files.getOwner(path, NOFOLLOW_LINKS).getName();
            throw refusal(path, "belongs to " + name + ", who can change it", isPod ?
                "set runAsUser: " + Integer.toUnsignedString(owner) + " in the container's securityContext" :
                "choose another place" + (userId == ROOT ? ", or run this as " + name :
                forbidden == ON_THE_WAY ? "" : ", or let root run chown -h " + userName() + " " + path));
        }

        if (excess(owner, mode, forbidden) != 0)
        {
            final String permissions = " (mode " + Integer.toOctalString(mode & 07777) + ")";
            throw forbidden == ANY_BY_OTHERS ?
                refusal(path, "can be read or changed by others than its owner" + permissions,
                    isPod ? "set defaultMode: 0440 for the Secret's volume" : "run chmod 600 " + path) :
                refusal(path, "can be changed by others" + permissions, (mode & TYPE) == DIRECTORY ?
                    "choose another place, or run chmod " + (forbidden == ON_THE_WAY ? "+t " : "go-w ") + path :
                    "remove it, or run chmod go-w " + path + " if you trust what is in it");
        }

        return mode;
    }

    /**
     * Returns the forbidden bits of a mode that others have. If {@link #STICKY} is forbidden and set, there are none.
     */
    int excess(final int owner, final int mode, final int forbidden)
    {
        final boolean isVolume = isPod && owner == ROOT && (mode & TYPE) == DIRECTORY;
        if ((mode & TYPE) == LINK || (mode & forbidden & STICKY) != 0 || isVolume)
        {
            return 0;
        }

        // root shares a secret with a group for a reason
        final int shared = isPod ? 0070 : owner == ROOT && userId != ROOT ? 0040 : 0;
        return mode & forbidden & ~shared;
    }

    private static FileSystemException refusal(final Path path, final String fault, final String remedy)
    {
        return new FileSystemException(path.toString(), null, fault + ": " + remedy);
    }
}
