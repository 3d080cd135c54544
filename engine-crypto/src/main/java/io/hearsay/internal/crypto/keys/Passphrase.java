package io.hearsay.internal.crypto.keys;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.regex.Pattern;

import io.hearsay.internal.crypto.cipher.Sha256;
import io.hearsay.internal.platform.JdkModules;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Derives a {@link ClusterKey} from a passphrase with Argon2id version 1.3 (RFC 9106), using 64 MiB, 3 passes and 1
 * lane. The salt is the first 16 bytes of SHA-256("hearsay salt" ‖ cluster name). Derivation deliberately takes several
 * hundred milliseconds, so it must not run on an agent thread.
 */
public final class Passphrase
{
    /**
     * The minimum number of characters. Twelve random letters have 56 bits of entropy. Guessing them by brute force
     * takes about 200 million core-years at 0.1 s per Argon2id guess.
     */
    static final int MIN_LENGTH = 12;

    /** Matches the variable references that shells, Spring, Kubernetes, Maven and template engines leave unresolved. */
    private static final Pattern PLACEHOLDER = Pattern.compile(
        "\\s*+([$#%]\\{.*}|\\$\\([\\w./ -]+\\)|\\{\\{.*}}|<%.*%>|\\$[A-Z_]+|%[A-Z_]+%|@[a-z._-]+@)\\s*+");

    private static final String SALT_PURPOSE = "hearsay salt";
    private static final int SALT_LENGTH = 16;
    private static final int MEMORY_KIB = 64 * 1024;
    private static final int PASSES = 3;
    private static final int LANES = 1;
    private static final int MIB = 1024 * 1024;

    /**
     * The heap increase in MiB that the error message recommends if key derivation runs out of memory. It covers the 64
     * MiB that Argon2id uses, plus object and GC overhead.
     */
    private static final int MISSING_HEAP_MIB = 80;

    private Passphrase()
    {
    }

    /**
     * Derives a cluster key. The same passphrase yields different keys for different cluster names. The caller must
     * zero the passphrase.
     *
     * @throws IllegalArgumentException if the passphrase is too short, a placeholder or not valid Unicode.
     * @throws IllegalStateException if the heap is too small or BouncyCastle is missing.
     */
    public static ClusterKey deriveKey(final char[] passphrase, final String clusterName)
    {
        validate(passphrase);
        JdkModules.require("Bouncy Castle, which derives the key from a passphrase,", "java.logging");

        final byte[] salt = Arrays.copyOf(Sha256.digest(SALT_PURPOSE, clusterName.getBytes(UTF_8)), SALT_LENGTH);
        final byte[] secret = encode(passphrase);
        try
        {
            return new ClusterKey(argon2(parameters(salt), secret, ClusterKey.LENGTH), true);
        }
        catch (final NoClassDefFoundError ex)
        {
            throw new IllegalStateException(
                "A passphrase needs org.bouncycastle:bcprov-jdk18on on the class path. Add the dependency " +
                "(hearsay-bom manages its version), or use a key file from 'hearsay keygen FILE' on all nodes.",
                ex);
        }
        catch (final OutOfMemoryError ex)
        {
            throw new IllegalStateException(
                "Cannot derive a key from the passphrase: 64 MiB of free heap is required, and the total heap is " +
                Runtime.getRuntime().maxMemory() / MIB + " MiB. Either raise -Xmx by " + MISSING_HEAP_MIB +
                " MiB, or use a key file from 'hearsay keygen FILE' on all nodes.",
                ex);
        }
        finally
        {
            Arrays.fill(secret, (byte)0);
        }
    }

    /** Throws an {@link IllegalArgumentException} if the passphrase is too short, blank or a placeholder. */
    public static void validate(final char[] passphrase)
    {
        if (passphrase.length < MIN_LENGTH)
        {
            throw new IllegalArgumentException(
                "The passphrase is " + (passphrase.length == 0 ? "empty" : "weak: it has fewer than " + MIN_LENGTH +
                " characters") + ". Use several unrelated words or a key file.");
        }
        if (CharBuffer.wrap(passphrase).chars().allMatch(Character::isWhitespace))
        {
            throw new IllegalArgumentException("The passphrase is blank. Use several unrelated words or a key file.");
        }
        if (PLACEHOLDER.matcher(CharBuffer.wrap(passphrase)).matches())
        {
            throw new IllegalArgumentException(
                "The passphrase is an unresolved placeholder. Define the variable to which it refers.");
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
            throw new IllegalArgumentException(
                "The passphrase is not valid Unicode text. Remove any unpaired surrogate characters.");
        }
    }
}
