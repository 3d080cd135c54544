package io.hearsay.internal.crypto.identity;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.ControlFlyweight;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Stores credentials and CRLs beside the journal. After a restart, the journal has messages of node IDs that no running
 * node remembers, and a peer can only accept them together with their credentials. The caller must validate a file
 * again before using it. Only the handshake thread uses this class.
 */
final class CredentialArchive
{
    /** When there are more credentials, the oldest quarter is deleted. */
    static final int MAX_FILES = 16_384;

    /** When more files cannot be written, the oldest is abandoned. The failure has been reported by then. */
    private static final int MAX_UNWRITTEN = 1_024;

    private static final String SUFFIX = ".credential";
    private static final String CRLS = "crls";

    private final CertificateContext context;

    /** The contents of the files that could not be written yet, by name, from oldest to newest. */
    private final Map<String, byte[]> unwritten = new LinkedHashMap<>();
    private int savedCount;
    /** Is null unless the latest write has failed. */
    private Warning writeFailure;

    CredentialArchive(final CertificateContext context)
    {
        this.context = context;
    }

    boolean isEnabled()
    {
        return context.archive() != null;
    }

    void save(final Credential credential)
    {
        write(nameOf(credential.nodeId()), credential.encoded());
    }

    /** Returns the encoded credential of a node, or null. */
    byte[] find(final long nodeId)
    {
        return read(nameOf(nodeId), Credential.MAX_LENGTH);
    }

    void saveCrls(final byte[] encoded)
    {
        write(CRLS, encoded);
    }

    /** Returns the encoded CRLs, or null. */
    byte[] findCrls()
    {
        return read(CRLS, ControlFlyweight.MAX_CRLS_LENGTH);
    }

    /** Writes the files that an I/O error, such as a full disk, has held back. */
    void flush()
    {
        try
        {
            for (final String name : List.copyOf(unwritten.keySet()))
            {
                writeFile(name, unwritten.get(name));
                unwritten.remove(name);
                writeFailure = null;
            }
        }
        catch (final IOException ex)
        {
            writeFailure = describe(ex);
        }
    }

    private static String nameOf(final long nodeId)
    {
        return HexFormat.of().toHexDigits(nodeId) + SUFFIX;
    }

    private byte[] read(final String name, final int maxLength)
    {
        if (!isEnabled() || !Files.isRegularFile(context.archive().resolve(name)))
        {
            return null;
        }

        try (InputStream in = Files.newInputStream(context.archive().resolve(name)))
        {
            return in.readNBytes(maxLength);
        }
        catch (final IOException ex)
        {
            context.errorHandler().onError(describe(ex).about("read"));
            return null;
        }
    }

    private void write(final String name, final byte[] bytes)
    {
        if (isEnabled())
        {
            unwritten.put(name, bytes);
            flush();
            if (unwritten.size() > MAX_UNWRITTEN)
            {
                unwritten.remove(unwritten.keySet().iterator().next());
            }
        }
    }

    private void writeFile(final String name, final byte[] bytes) throws IOException
    {
        Files.createDirectories(context.archive());
        if (savedCount++ % (MAX_FILES / 16) == 0)
        {
            prune();
        }
        final Path temporary = context.archive().resolve("next.tmp");
        Files.write(temporary, bytes, CREATE, TRUNCATE_EXISTING, WRITE, DSYNC);
        Files.move(temporary, context.archive().resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private void prune() throws IOException
    {
        final File[] files = context.archive().toFile().listFiles((directory, name) -> name.endsWith(SUFFIX));
        if (files != null && files.length > MAX_FILES)
        {
            final Map<File, Long> times =
                Arrays.stream(files).collect(Collectors.toMap(file -> file, File::lastModified));
            Arrays.sort(files, Comparator.comparing(times::get));
            for (int i = 0; i < files.length / 4; i++)
            {
                Files.deleteIfExists(files[i].toPath());
            }
        }
    }

    Optional<Warning> writeFailure()
    {
        return Optional.ofNullable(writeFailure);
    }

    private Warning describe(final IOException ex)
    {
        return CertificateContext.problem("Cannot use " + context.archive() + " (" + ex.getClass().getName() +
            "). After a restart, peers may be unable to verify the messages in this node's journal.")
            .withDetail("The reason is: " + ex.getMessage());
    }
}
