package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.nio.CharBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.internal.crypto.keys.SecretFile;
import io.hearsay.internal.crypto.keys.SecretLines;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** The bearer tokens, which are read from files with one token on each line. Any thread may check a token. */
@NullMarked
final class Tokens
{
    private static final int MAX_FILE_LENGTH = 16 * 1_024;

    /** The syntax of RFC 6750, and a minimum length. */
    private static final Pattern TOKEN = Pattern.compile("\\h*+([A-Za-z0-9._~+/-]{16,}+=*+)\\h*+");

    /** A token never starts with a number sign, so that commenting it out cannot be misread. */
    private static final Pattern COMMENT = Pattern.compile("\\h*+#");

    private final TokenFile writeFile;
    private final @Nullable TokenFile readFile;

    /** The operations that a token allows. */
    enum Access
    {
        NONE, READ, WRITE
    }

    /** Reads the files, each of which must contain a token. */
    Tokens(final Path writePath, final @Nullable Path readPath) throws IOException
    {
        writeFile = new TokenFile(writePath);
        readFile = readPath == null ? null : new TokenFile(readPath);
    }

    /** A token that is in both files is read-only. */
    Access access(final String token)
    {
        final byte[] bytes = token.getBytes(ISO_8859_1);
        if (readFile != null && readFile.contains(bytes))
        {
            return Access.READ;
        }
        return writeFile.contains(bytes) ? Access.WRITE : Access.NONE;
    }

    /** Applies the changes of the files. Only one thread may call this method. */
    void poll(final Consumer<Throwable> errorHandler)
    {
        writeFile.poll(errorHandler);
        if (readFile != null)
        {
            readFile.poll(errorHandler);
        }
    }

    /**
     * A change applies once two polls have read the same tokens, so that rewriting the file locks no client out. A file
     * that stays empty or unusable has no tokens, because its owner may mean to revoke them.
     */
    private static final class TokenFile
    {
        private final Path path;
        private List<String> lastRead;
        private volatile List<byte[]> accepted;

        TokenFile(final Path path) throws IOException
        {
            this.path = path;
            lastRead = read();
            accepted = encode(lastRead);
        }

        boolean contains(final byte[] token)
        {
            boolean isFound = false;
            for (final byte[] candidate : accepted)
            {
                isFound |= MessageDigest.isEqual(token, candidate); // The time depends only on the first argument.
            }
            return isFound;
        }

        void poll(final Consumer<Throwable> errorHandler)
        {
            List<String> tokens = List.of();
            try
            {
                tokens = read();
            }
            catch (final IOException ex)
            {
                if (lastRead.isEmpty() && !accepted.isEmpty())
                {
                    errorHandler.accept(new IOException(
                        "The gateway accepts no token from this file until it is repaired: " + ex.getMessage(), ex));
                }
            }
            if (tokens.equals(lastRead))
            {
                accepted = encode(tokens);
            }
            lastRead = tokens;
        }

        private List<String> read() throws IOException
        {
            final List<String> tokens = new ArrayList<>();
            try (SecretLines lines = new SecretLines(path, SecretFile.read(path, MAX_FILE_LENGTH, "token file")))
            {
                for (CharBuffer line = lines.next(); line != null; line = lines.next())
                {
                    final Matcher matcher = TOKEN.matcher(line);
                    if (matcher.matches())
                    {
                        tokens.add(matcher.group(1));
                    }
                    else if (!COMMENT.matcher(line).lookingAt())
                    {
                        throw lines.error("is not a token, which has at least 16 letters, digits or the characters " +
                            "._~+/- and no spaces or quotation marks. Create one with 'openssl rand -hex 32'.");
                    }
                }
            }
            if (tokens.isEmpty())
            {
                throw new FileSystemException(
                    path.toString(), null, "The token file has no token. Create one with 'openssl rand -hex 32'.");
            }
            return tokens;
        }

        private static List<byte[]> encode(final List<String> tokens)
        {
            return tokens.stream().map(token -> token.getBytes(ISO_8859_1)).toList();
        }
    }
}
