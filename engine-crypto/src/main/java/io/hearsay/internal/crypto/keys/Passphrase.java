package io.hearsay.internal.crypto.keys;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;

import io.hearsay.internal.crypto.cipher.Sha256;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Derives a {@link ClusterKey} from a passphrase with Argon2id (RFC 9106), version 1.3: 64 MiB, 3 passes, 1 lane; the
 * salt is the first 16 bytes of SHA-256("hearsay salt" ‖ cluster name). This takes some hundred milliseconds and 64 MiB
 * of heap, to make guessing expensive: never call it on an agent's thread.
 */
public final class Passphrase
{
    private static final String SALT_PURPOSE = "hearsay salt";
    private static final int SALT_LENGTH = 16;
    private static final int MEMORY_KIB = 64 * 1024;
    private static final int PASSES = 3;
    private static final int LANES = 1;
    private static final int MIB = 1024 * 1024;

    /** Heap to add if it is too small: the memory of Argon2id, its headers, and some for the collector. */
    private static final int MISSING_HEAP_MIB = 80;

    private Passphrase()
    {
    }

    /**
     * Derives the key of a cluster. Clusters with the same passphrase get different keys if their names differ. The
     * caller overwrites the passphrase.
     *
     * @throws IllegalArgumentException if the passphrase is empty, weak or invalid text.
     * @throws IllegalStateException    if there is not enough heap.
     */
    public static ClusterKey deriveKey(final char[] passphrase, final String clusterName)
    {
        final String objection = PassphraseStrength.objection(passphrase, clusterName);
        if (objection != null)
        {
            throw new IllegalArgumentException(objection);
        }

        final byte[] salt = Arrays.copyOf(Sha256.digest(SALT_PURPOSE, clusterName.getBytes(UTF_8)), SALT_LENGTH);
        final byte[] secret = encode(passphrase);
        try
        {
            return new ClusterKey(argon2(parameters(salt), secret, ClusterKey.LENGTH), true);
        }
        catch (final NoClassDefFoundError ex)
        {
            throw new IllegalStateException(
                "a passphrase needs org.bouncycastle:bcprov-jdk18on on the class path, hearsay-bom has its version; " +
                    "or give all nodes a key file, which needs nothing ('keygen FILE' makes one)",
                ex);
        }
        catch (final OutOfMemoryError ex)
        {
            throw new IllegalStateException(
                "it takes 64 MiB of free heap to turn a passphrase into a key, and this JVM, with at most " +
                    Runtime.getRuntime().maxMemory() / MIB + " MiB in all, does not have them: raise -Xmx by " +
                    MISSING_HEAP_MIB + " MiB, or give all nodes a key file instead ('keygen FILE' makes one)",
                ex);
        }
        finally
        {
            Arrays.fill(secret, (byte)0);
        }
    }

    private static Argon2Parameters parameters(final byte[] salt)
    {
        return new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withVersion(Argon2Parameters.ARGON2_VERSION_13)
            .withMemoryAsKB(MEMORY_KIB)
            .withIterations(PASSES)
            .withParallelism(LANES)
            .withSalt(salt)
            .build();
    }

    static byte[] argon2(final Argon2Parameters parameters, final byte[] secret, final int length)
    {
        final Argon2BytesGenerator generator = new Argon2BytesGenerator();
        generator.init(parameters);
        final byte[] result = new byte[length];
        generator.generateBytes(secret, result);
        return result;
    }

    private static byte[] encode(final char[] passphrase)
    {
        try
        {
            final ByteBuffer encoded = UTF_8.newEncoder().encode(CharBuffer.wrap(passphrase));
            final byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            Arrays.fill(encoded.array(), (byte)0);
            return bytes;
        }
        catch (final CharacterCodingException ignore)
        {
            throw new IllegalArgumentException("the passphrase is not valid Unicode text");
        }
    }
}
