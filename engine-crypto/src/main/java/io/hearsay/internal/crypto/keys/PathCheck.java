package io.hearsay.internal.crypto.keys;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

import io.hearsay.internal.platform.Platform;
import io.hearsay.internal.platform.PlatformFiles;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Verifies that only the current user and root can modify a path. No component of the path may belong to another user
 * or be writable by other users. Components are checked from the root down, so a checked component cannot be replaced
 * before it is opened. File systems without Unix permissions are not checked.
 * <p>
 * A writable parent directory is allowed if its sticky bit is set, because that bit stops other users from replacing
 * entries.
 * <p>
 * In a Kubernetes pod, a volume's root may be world-writable, and the pod's group may have access to the volume's
 * contents. These permissions are allowed because the kubelet sets them.
 */
public final class PathCheck
{
    private static final int ROOT = 0;
    // The maximum number of symbolic links to follow when resolving one path. Linux uses the same limit.
    private static final int MAX_LINKS = 40;
    private static final int TYPE = 0170000;
    private static final int DIRECTORY = 0040000;
    private static final int LINK = 0120000;
    private static final int STICKY = 0001000;
    static final int WRITE_BY_OTHERS = 0022;
    static final int ANY_BY_OTHERS = 0077;
    static final int PARENT_DIRECTORY = WRITE_BY_OTHERS | STICKY;
    private static final PathCheck PROCESS = new PathCheck(
        PlatformFiles.isUnix(Path.of("")) ? Platform.userId() : ROOT, System.getenv("KUBERNETES_SERVICE_HOST") != null);

    private final int userId;
    private final boolean isPod;

    PathCheck(final int userId, final boolean isPod)
    {
        this.userId = userId;
        this.isPod = isPod;
    }

    /** Returns a checker that validates file ownership and permissions for the user who runs this process. */
    public static PathCheck ofProcess()
    {
        return PROCESS;
    }

    /** Returns the user name, sanitized for use in file names, or the numeric user ID if the user has no name. */
    public String userName()
    {
        final String name = System.getProperty("user.name", "user");
        return name.equals("?") ? Integer.toUnsignedString(userId) : name.replaceAll("[^A-Za-z0-9._-]", "_");
    }

    /**
     * Returns attributes that create a file with the given permissions, such as {@code rw-------}. The result is empty
     * if the file system has no Unix permissions.
     */
    public static FileAttribute<?>[] ownerOnly(final Path path, final String permissions)
    {
        return PlatformFiles.isUnix(path) ?
            new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))} :
            new FileAttribute<?>[0];
    }

    /**
     * Creates a directory and its parents, if they are missing, with owner-only permissions, and verifies that other
     * users cannot modify the path.
     *
     * @throws IOException if other users can modify the path or the directory cannot be created.
     */
    public void createDirectory(final Path directory) throws IOException
    {
        if (PlatformFiles.isUnix(directory))
        {
            requireDirectory(directory, true);
        }
        else
        {
            Files.createDirectories(directory);
        }
    }

    /**
     * Verifies the ownership and permissions of a directory and its parents.
     *
     * @throws IOException if other users can modify the path.
     */
    public void requireDirectory(final Path directory) throws IOException
    {
        if (PlatformFiles.isUnix(directory))
        {
            requireDirectory(directory, false);
        }
        else if (Files.isRegularFile(directory))
        {
            throw new NotDirectoryException(directory.toString());
        }
    }

    private void requireDirectory(final Path directory, final boolean createsMissing) throws IOException
    {
        // Unlike Files.isDirectory, this reports a directory that has just been deleted as missing.
        final Path resolved = walk(directory, WRITE_BY_OTHERS, createsMissing);
        if (!Files.readAttributes(resolved, BasicFileAttributes.class, NOFOLLOW_LINKS).isDirectory())
        {
            throw new NotDirectoryException(directory.toString());
        }
    }

    /**
     * Verifies the ownership and permissions of a file whose directory has already been verified.
     *
     * @throws IOException if other users can modify the file.
     */
    public void requireFile(final Path file) throws IOException
    {
        if (PlatformFiles.isUnix(file))
        {
            check(file, WRITE_BY_OTHERS);
        }
    }

    /**
     * Verifies that a secret file is readable by the current user and inaccessible to other users.
     *
     * @throws IOException if the file is unreadable, or other users can read it or replace it.
     */
    void requireSecret(final Path file) throws IOException
    {
        if (PlatformFiles.isUnix(file))
        {
            walk(file, ANY_BY_OTHERS, false);
            if (!Files.isReadable(file))
            {
                throw failure(file, "The file cannot be read by this user", isPod ?
                    "Set fsGroup in the pod's securityContext" : "Run 'chown " + userName() + " " + file + "'");
            }
        }
    }

    /**
     * Checks the ownership and permissions of each component of a path, and returns the path with symbolic links
     * resolved.
     */
    private Path walk(final Path path, final int forbidden, final boolean createsMissing) throws IOException
    {
        final Deque<Path> rest = new ArrayDeque<>();
        path.toAbsolutePath().forEach(rest::add);
        Path reached = path.toAbsolutePath().getRoot();
        int linkCount = 0;
        while (!rest.isEmpty())
        {
            final Path next = reached.resolve(rest.pop()).normalize();
            if (createsMissing && Files.notExists(next, NOFOLLOW_LINKS))
            {
                create(next);
            }
            if ((check(next, rest.isEmpty() ? forbidden : PARENT_DIRECTORY) & TYPE) != LINK)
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
            if (target.isAbsolute())
            {
                reached = target.getRoot();
            }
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
            // The directory was created concurrently. The caller verifies its owner next.
        }
        catch (final FileSystemException ex)
        {
            throw failure(
                directory,
                "The directory cannot be created: " + (ex.getReason() == null ? "permission denied" : ex.getReason()),
                isPod ? "Mount a volume on " + directory.getParent() : "Choose another directory");
        }
    }

    /** Verifies the owner and permissions of one path component and returns its Unix mode. */
    private int check(final Path path, final int forbidden) throws IOException
    {
        final Map<String, Object> attributes = Files.readAttributes(path, "unix:uid,mode", NOFOLLOW_LINKS);
        final int owner = (int)attributes.get("uid");
        final int mode = (int)attributes.get("mode");
        if (owner != userId && owner != ROOT)
        {
            final String name = Files.getOwner(path, NOFOLLOW_LINKS).getName();
            throw failure(
                path, "The path belongs to " + name + ", who could modify it",
                    ownerRemedy(path, owner, name, forbidden));
        }

        if (violations(owner, mode, forbidden) != 0)
        {
            final String permissions = " (mode " + Integer.toOctalString(mode & 07777) + ")";
            if (forbidden == ANY_BY_OTHERS)
            {
                throw failure(path, "The file is accessible to other users" + permissions, isPod ?
                    "Set defaultMode: 0440 for the Secret's volume" : "Run 'chmod 600 " + path + "'");
            }
            final String change = forbidden == PARENT_DIRECTORY ? "+t " : "go-w ";
            throw failure(path, "The path is writable by other users" + permissions, (mode & TYPE) == DIRECTORY ?
                "Choose another location, or run 'chmod " + change + path + "'" :
                "Remove the file, or run 'chmod go-w " + path + "' if you trust its contents");
        }

        return mode;
    }

    private String ownerRemedy(final Path path, final int owner, final String ownerName, final int forbidden)
    {
        if (isPod)
        {
            return "Set runAsUser: " + Integer.toUnsignedString(owner) + " in the container's securityContext";
        }
        if (userId == ROOT)
        {
            return "Choose another location, or run the command as " + ownerName;
        }
        if (forbidden == PARENT_DIRECTORY)
        {
            return "Choose another location";
        }
        return "Choose another location, or run 'chown -h " + userName() + " " + path + "' as root";
    }

    /**
     * Checks a Unix file mode against the bit mask {@code forbidden}. Returns the offending permission bits, or 0 if
     * the mode is acceptable. As a special case, including {@link #STICKY} in the mask makes every directory with the
     * sticky bit acceptable.
     */
    int violations(final int owner, final int mode, final int forbidden)
    {
        final boolean isVolume = isPod && owner == ROOT && (mode & TYPE) == DIRECTORY;
        if ((mode & TYPE) == LINK || (mode & forbidden & STICKY) != 0 || isVolume)
        {
            return 0;
        }

        // Decide which group permission bits to tolerate on the file. In a Kubernetes pod, tolerate all of them,
        // because the kubelet sets them. Outside a pod, tolerate only group read, and only if root owns the file and
        // this process runs as another user.
        final int shared;
        if (isPod)
        {
            shared = 0070;
        }
        else if (owner == ROOT && userId != ROOT)
        {
            shared = 0040;
        }
        else
        {
            shared = 0;
        }
        return mode & forbidden & ~shared;
    }

    private static FileSystemException failure(final Path path, final String fault, final String remedy)
    {
        return new FileSystemException(path.toString(), null, fault + ". " + remedy + ".");
    }
}
