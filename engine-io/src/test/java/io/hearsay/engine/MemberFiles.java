package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;

import io.hearsay.internal.crypto.identity.Identity;
import io.hearsay.internal.crypto.identity.OperatorKey;
import io.hearsay.internal.crypto.identity.TrustFile;
import io.hearsay.internal.crypto.identity.TrustList;

/**
 * Creates an identity file and a copy of the signed trust list for each test node. The keys are deterministic and
 * therefore not secret.
 */
public final class MemberFiles
{
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private final Path directory;
    private final OperatorKey operator;
    private TrustList list;

    public MemberFiles(final Path directory, final int count)
    {
        this.directory = directory;
        try
        {
            operator = OperatorKey.read(keyFile("operator.key"));
            list = TrustList.create(operator);
            for (int i = 0; i < count; i++)
            {
                try (Identity identity = Identity.read(identity(i)))
                {
                    list = list.add("node-" + i, identity.publicKey(), operator);
                }
            }
            for (int i = 0; i < count; i++)
            {
                TrustFile.write(trust(i), list);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    public GossipEngine.Context addTo(final GossipEngine.Context context, final int number)
    {
        return context.keyFile(keyFile("cluster.key")).identity(identity(number), trust(number));
    }

    private Path keyFile(final String name)
    {
        final Path file = directory.resolve(name);
        try
        {
            if (!Files.exists(file))
            {
                final byte[] key = new byte[Identity.KEY_LENGTH];
                new Random(name.hashCode()).nextBytes(key);
                Files.createFile(file, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
                Files.writeString(file, HexFormat.of().formatHex(key));
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        return file;
    }

    private Path identity(final int number)
    {
        return keyFile("identity-" + number);
    }

    Path trust(final int number)
    {
        return directory.resolve("trust-" + number);
    }

    /** Removes a member from one node's trust list file, and returns the serial number of the new list. */
    long remove(final int number, final int fileOwner) throws IOException
    {
        list = list.remove("node-" + number, operator);
        TrustFile.write(trust(fileOwner), list);
        return list.serial();
    }
}
