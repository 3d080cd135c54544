package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.internal.crypto.cipher.Sha256;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.Passphrase;
import io.hearsay.internal.crypto.keys.PassphraseStrength;
import io.hearsay.internal.crypto.keys.SecretFile;
import io.hearsay.internal.crypto.keys.SecretLines;
import io.hearsay.internal.crypto.protection.Keyring;

/**
 * The passphrases of a file that only its owner can access. Exceptions never include the contents.
 * <p>
 * Any text could be a passphrase, so no list of comment styles can identify the lines that a tool has added. A bare
 * passphrase must therefore be the only one of the file's {@link SecretLines}. Otherwise each line needs the explicit
 * form {@code passphrase="..."}.
 * <p>
 * A guessable passphrase is accepted only beside a strong one, so that a running cluster can rotate away from it.
 */
final class PassphraseFile implements AutoCloseable
{
    private static final int MAX_LENGTH = 4_096;
    private static final String REMEDY =
        " Write each passphrase as passphrase=\"...\", and each comment on a separate line that starts with '# '.";

    private static final Pattern EXPLICIT =
        Pattern.compile("\\h*+passphrase\\h*+=\\h*+\"((?:[^\"]|\"\")*+)\"\\h*+");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?i)(export )?[\\w.-]*passphrase\\h*+[=:\"']");

    /** Base64 is the exception to the first character, because 1 in 32 random values starts with a symbol. */
    private static final Pattern BARE_START =
        Pattern.compile("(?!REM\\h|dnl\\h)[\\p{L}\\p{N}]|[+/]++[A-Za-z0-9+/]{15,}+=*+$");
    private static final Pattern TRAILING_COMMENT = Pattern.compile("\\h(#|;|//|/\\*|--|<!--)");
    private static final Pattern INVISIBLE = Pattern.compile("^\\h|\\h$|[\\p{Cc}\\p{Cf}\\v]");

    private final List<char[]> passphrases = new ArrayList<>();

    /** Reads and validates the whole file, without deriving a key. */
    PassphraseFile(final Path file) throws IOException
    {
        try (SecretLines lines = new SecretLines(file, SecretFile.read(file, MAX_LENGTH, "passphrase file")))
        {
            parse(lines);
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }
        if (passphrases.isEmpty())
        {
            throw new FileSystemException(
                file.toString(), null, "The passphrase file is empty or has only comments." + REMEDY);
        }
        if (passphrases.stream().allMatch(PassphraseStrength::isGuessable))
        {
            close();
            throw new FileSystemException(file.toString(), null, PassphraseStrength.GUESSABLE);
        }
    }

    boolean hasGuessable()
    {
        return passphrases.stream().anyMatch(PassphraseStrength::isGuessable);
    }

    List<char[]> passphrases()
    {
        return passphrases;
    }

    /** Returns a hash of the passphrases and their order. It is as sensitive as a key, and must stay in memory. */
    byte[] digest(final String clusterName)
    {
        final byte[] bytes = new byte[(MAX_LENGTH + 1) * Character.BYTES];
        final CharBuffer text = ByteBuffer.wrap(bytes).asCharBuffer();
        passphrases.forEach(passphrase -> text.put(passphrase).put('\n'));
        final byte[] digest = Sha256.digest("hearsay passphrases" + clusterName, bytes);
        Arrays.fill(bytes, (byte)0);
        return digest;
    }

    /** Derives the cluster keys, which the caller must close. This is slow and must not run on an agent thread. */
    List<ClusterKey> deriveKeys(final String clusterName)
    {
        final List<ClusterKey> keys = new ArrayList<>();
        try
        {
            passphrases.forEach(passphrase -> keys.add(Passphrase.deriveKey(passphrase, clusterName)));
            return keys;
        }
        catch (final RuntimeException ex)
        {
            keys.forEach(ClusterKey::close);
            throw ex;
        }
    }

    /** Zeroes the passphrases. */
    @Override
    public void close()
    {
        passphrases.forEach(passphrase -> Arrays.fill(passphrase, '\0'));
    }

    private void parse(final SecretLines lines) throws IOException
    {
        int bareNumber = 0;
        for (CharBuffer line = lines.next(); line != null; line = lines.next())
        {
            if (line.chars().anyMatch(character -> character == '\ufffd'))
            {
                throw lines.error("is not valid UTF-8. Save the file as UTF-8 text.");
            }
            if (bareNumber != 0)
            {
                throw lines.error("is ambiguous, because line " + bareNumber + " could be a passphrase or a comment." +
                    REMEDY);
            }

            final Matcher explicit = EXPLICIT.matcher(line);
            if (explicit.matches())
            {
                add(unquote(line.subSequence(explicit.start(1), explicit.end(1))), lines);
            }
            else
            {
                requireUnambiguous(line, lines);
                bareNumber = lines.number();
                final char[] passphrase = new char[line.length()];
                line.get(passphrase);
                add(passphrase, lines);
            }
        }
    }

    private void requireUnambiguous(final CharBuffer bare, final SecretLines lines) throws IOException
    {
        if (ASSIGNMENT.matcher(bare).lookingAt())
        {
            throw lines.error("is a malformed assignment." + REMEDY + " Double each quotation mark in a passphrase.");
        }
        if (INVISIBLE.matcher(bare).find())
        {
            throw lines.error(
                "is ambiguous, because it has surrounding whitespace or invisible characters. Remove them, or write " +
                "the line as passphrase=\"...\".");
        }
        if (!passphrases.isEmpty() || !BARE_START.matcher(bare).lookingAt() || TRAILING_COMMENT.matcher(bare).find())
        {
            throw lines.error("is ambiguous, because it could contain a comment or other markup." + REMEDY);
        }
    }

    private void add(final char[] passphrase, final SecretLines lines) throws IOException
    {
        passphrases.add(passphrase);
        if (passphrases.size() > Keyring.MAX_KEYS)
        {
            throw lines.error("exceeds the limit of " + Keyring.MAX_KEYS + " passphrases. Remove unused passphrases.");
        }
        try
        {
            Passphrase.validate(passphrase);
        }
        catch (final IllegalArgumentException ex)
        {
            throw lines.error("is invalid. " + ex.getMessage());
        }
    }

    private static char[] unquote(final CharBuffer quoted)
    {
        final int quoteCount = (int)quoted.chars().filter(character -> character == '"').count();
        final char[] passphrase = new char[quoted.length() - quoteCount / 2];
        for (int i = 0; i < passphrase.length; i++)
        {
            passphrase[i] = quoted.get();
            if (passphrase[i] == '"')
            {
                quoted.get();
            }
        }

        return passphrase;
    }
}
