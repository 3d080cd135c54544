package io.hearsay.internal.crypto.keys;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires POSIX permissions.")
class PathCheckTest
{
    private static final int ALICE = 5001;
    private static final int MALLORY = 5002;
    private static final PathCheck HOST = new PathCheck(ALICE, false);
    private static final PathCheck POD = new PathCheck(ALICE, true);

    @TempDir
    Path parent;

    private Path directory;

    @BeforeEach
    void setUp() throws IOException
    {
        directory = Files.createDirectory(parent.resolve("directory"));
        chmod(directory, "rwx------");
    }

    @ParameterizedTest
    @CsvSource({
        // The columns are owner, mode, forbidden bits, and the expected violations on a host and in a pod.
        "5001, 040700, 0022,  0,   0",  // A directory owned by the current user.
        "5001, 040755, 0022,  0,   0",
        "5001, 042770, 0022, 20,   0",  // A volume after the kubelet has applied fsGroup.
        "5001, 040777, 0022, 22,   2",
        "   0, 040777, 0022, 22,   0",  // A world-writable directory, such as a pod's emptyDir volume.
        "   0, 041777, 0022, 22,   0",  // Any user can add files to a sticky directory.
        "   0, 041777, 1022,  0,   0",  // A sticky parent directory, such as /tmp or /dev/shm.
        "   0, 040777, 1022, 22,   0",
        "5001, 120777, 1022,  0,   0",  // The permissions of a symbolic link are ignored.
        "5001, 100600, 0077,  0,   0",  // Secret files must not be accessible to other users.
        "5001, 100640, 0077, 40,   0",
        "5001, 100644, 0077, 44,   4",
        "   0, 100440, 0077,  0,   0",  // A root-owned secret that is shared with the node's group.
        "   0, 100460, 0077, 20,   0",
        "   0, 100444, 0077,  4,   4",  // A Kubernetes Secret is world-readable by default.
        "5001, 100644, 0022,  0,   0",  // Other users may read journal segments, but not write them.
        "5001, 100666, 0022, 22,   2"})
    void shouldDetectForbiddenPermissions(
        final String owner, final String mode, final String forbidden, final String onHost, final String inPod)
    {
        final int[] numbers = {Integer.parseInt(owner), Integer.parseInt(mode, 8), Integer.parseInt(forbidden, 8)};
        assertEquals(onHost, Integer.toOctalString(HOST.violations(numbers[0], numbers[1], numbers[2])));
        assertEquals(inPod, Integer.toOctalString(POD.violations(numbers[0], numbers[1], numbers[2])));
    }

    @Test
    void shouldRejectGroupReadableSecretWhenRunningAsRoot()
    {
        assertEquals(0040, new PathCheck(0, false).violations(0, 0100640, PathCheck.ANY_BY_OTHERS));
        assertEquals(0, new PathCheck(0, true).violations(0, 0100440, PathCheck.ANY_BY_OTHERS));
    }

    @Test
    void shouldFallBackToNumericUserId()
    {
        final String name = System.getProperty("user.name");
        try
        {
            System.setProperty("user.name", "?");
            assertEquals("5001", HOST.userName());
            assertEquals("4294967294", new PathCheck(-2, false).userName());
        }
        finally
        {
            System.setProperty("user.name", name);
        }
    }

    @Test
    void shouldCreateOwnerOnlyDirectories() throws IOException
    {
        final Path path = directory.resolve("a").resolve("b");
        PathCheck.ofProcess().createDirectory(path);
        PathCheck.ofProcess().createDirectory(path);

        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path.getParent())));
    }

    @Test
    void shouldNotCreateDirectoryInWorldWritableParent() throws IOException
    {
        chmod(directory, "rwxrwxrwx");

        assertRejected(
            "is writable by other users (mode 777). Choose another location, or run 'chmod +t " + directory,
            () -> PathCheck.ofProcess().createDirectory(directory.resolve("a").resolve("b")));
        assertTrue(Files.notExists(directory.resolve("a")));
    }

    @Test
    void shouldFollowLinksAsTheSystemDoes() throws IOException
    {
        final Path inner = Files.createDirectory(directory.resolve("inner"));
        Files.createSymbolicLink(parent.resolve("relative"), Path.of("directory/../directory/./inner"));
        Files.createSymbolicLink(inner.resolve("absolute"), directory);
        Files.createSymbolicLink(parent.resolve("loop"), parent.resolve("loop"));
        final PathCheck check = PathCheck.ofProcess();
        check.requireDirectory(parent.resolve("relative/absolute/inner"));
        assertThrows(FileSystemLoopException.class, () -> check.requireDirectory(parent.resolve("loop")));
        assertThrows(
            NotDirectoryException.class, () -> check.requireDirectory(Files.createFile(directory.resolve("file"))));

        chmod(directory, "rwxrwx---");
        assertRejected("mode 770", () -> check.requireDirectory(parent.resolve("relative")));
    }

    @Tag("ci")
    @Test
    void shouldRejectPathComponentOwnedByAnotherUser() throws IOException
    {
        assumeRoot();
        final PathCheck root = new PathCheck(0, false);
        final Path link = Files.createSymbolicLink(parent.resolve("link"), directory);
        final Path inner = Files.createDirectory(directory.resolve("inner"));
        root.requireDirectory(link.resolve("inner"));

        chown(link, MALLORY);
        assertRejected(
            "belongs to 5002, who could modify it. Choose another location, or run the command as 5002",
            () -> root.requireDirectory(link.resolve("inner")));
        assertRejected("Choose another location, or run 'chown", () -> HOST.requireDirectory(link));
        assertRejected("Set runAsUser: 5002", () -> POD.requireDirectory(link));

        chown(directory, MALLORY);
        assertRejected("belongs to 5002", () -> root.requireDirectory(inner));
        assertRejected("belongs to 5002", () -> root.createDirectory(directory.resolve("new")));
        assertTrue(Files.notExists(directory.resolve("new")));
    }

    @Tag("ci")
    @Test
    void shouldAcceptKubernetesSecret() throws IOException
    {
        assumeRoot();
        final Path version = Files.createDirectory(directory.resolve("..2026_12_21"));
        final Path secret = Files.writeString(version.resolve("cluster.key"), "secret");
        Files.createSymbolicLink(directory.resolve("..data"), version.getFileName());
        final Path file = Files.createSymbolicLink(directory.resolve("cluster.key"), Path.of("..data/cluster.key"));
        Files.setAttribute(directory, "unix:mode", 03777);

        chmod(secret, "r--r-----");
        POD.requireSecret(file);
        HOST.requireSecret(file);

        chmod(secret, "r--r--r--");
        assertRejected("(mode 444). Set defaultMode: 0440", () -> POD.requireSecret(file));
        assertRejected("(mode 444). Run 'chmod 600 " + secret, () -> HOST.requireSecret(file));
    }

    @Tag("ci")
    @Test
    void shouldAcceptWorldWritablePodVolume() throws IOException
    {
        assumeRoot();
        chmod(directory, "rwxrwxrwx");

        POD.createDirectory(directory);
        POD.createDirectory(directory.resolve("below"));
        assertRejected("mode 777", () -> HOST.createDirectory(directory));
        assertRejected("mode 777", () -> HOST.createDirectory(directory.resolve("below")));
    }

    private void assumeRoot() throws IOException
    {
        assumeTrue(Files.getAttribute(parent, "unix:uid").equals(0), "only root can change file ownership");
    }

    private static void assertRejected(final String message, final Executable check)
    {
        final Exception ex = assertThrows(FileSystemException.class, check);
        assertTrue(ex.getMessage().contains(message), ex.getMessage());
    }

    private static void chmod(final Path path, final String permissions) throws IOException
    {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    private static void chown(final Path path, final int user) throws IOException
    {
        Files.setAttribute(path, "unix:uid", user, LinkOption.NOFOLLOW_LINKS);
    }
}
