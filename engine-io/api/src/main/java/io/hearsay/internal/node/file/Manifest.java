package io.hearsay.internal.node.file;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;

import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One version of a file, or its removal. The manifest has only the hash of the file's <em>hash list</em>, which has the
 * SHA-256 of each chunk, so its length does not depend on the file's. Immutable.
 * <pre>
 *  +----------------+--------------------------------+--------------------------------+
 *  | time in ms (8) | length, or -1 if removed (8)   | SHA-256 of the hash list (32)  |
 *  +----------------+--------------------------------+--------------------------------+
 * </pre>
 */
@NullMarked
final class Manifest implements FileInfo
{
    static final int CHUNK_LENGTH = 256 * 1024;
    static final int HASH_LENGTH = 32;
    static final int LENGTH = 2 * Long.BYTES + HASH_LENGTH;
    static final int MAX_NAME_LENGTH = 200;

    private static final long REMOVED = -1;
    private static final int VERSION_HASH_LENGTH = 16;

    private final String name;
    private final long timeMs;
    private final long length;
    private final byte[] root;
    private final String version;

    private Manifest(final String name, final long timeMs, final long length, final byte[] root)
    {
        if (timeMs < 0 || timeMs > Long.MAX_VALUE / 2 || length < REMOVED || length > FileStore.MAX_LENGTH)
        {
            throw new IllegalArgumentException("Invalid manifest with the time " + timeMs + " and length " + length);
        }
        this.name = name;
        this.timeMs = timeMs;
        this.length = length;
        this.root = root;
        final byte[] named = encodeWithName();
        version = HexFormat.of().toHexDigits(timeMs) + "-" +
            HexFormat.of().formatHex(hash(named, 0, named.length), 0, VERSION_HASH_LENGTH);
    }

    static Manifest of(final String name, final long timeMs, final long length, final byte[] hashes)
    {
        return new Manifest(name, timeMs, length, hash(hashes, 0, hashes.length));
    }

    static Manifest removal(final String name, final long timeMs)
    {
        return of(name, timeMs, REMOVED, new byte[0]);
    }

    /** Reads a manifest, and throws a runtime exception if it is malformed. */
    static Manifest decode(final String name, final ByteBuffer buffer)
    {
        final long timeMs = buffer.getLong();
        final long length = buffer.getLong();
        final byte[] root = new byte[HASH_LENGTH];
        buffer.get(root);
        return new Manifest(requireValidName(name), timeMs, length, root);
    }

    byte[] encode()
    {
        return ByteBuffer.allocate(LENGTH).putLong(timeMs).putLong(length).put(root).array();
    }

    /** Appends the length of the name in one byte, and the name. */
    byte[] encodeWithName()
    {
        final byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(LENGTH + 1 + text.length).put(encode()).put((byte)text.length).put(text).array();
    }

    static String requireValidName(final String name)
    {
        Objects.requireNonNull(name, "name");
        final int length = name.getBytes(StandardCharsets.UTF_8).length;
        if (length == 0 || length > MAX_NAME_LENGTH)
        {
            throw new IllegalArgumentException(
                "A file name must have 1 to " + MAX_NAME_LENGTH + " bytes in UTF-8, but has " + length + ".");
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(name))
        {
            throw new IllegalArgumentException("The file name \"" + name + "\" contains an unpaired surrogate.");
        }
        return name;
    }

    static byte[] hash(final byte[] bytes, final int offset, final int length)
    {
        try
        {
            final MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes, offset, length);
            return digest.digest();
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new AssertionError("Every Java runtime has SHA-256.", ex);
        }
    }

    /** Returns true if this version is higher than another. Null is lower than all versions. */
    boolean isAfter(final @Nullable Manifest other)
    {
        return other == null || version.compareTo(other.version) > 0;
    }

    boolean isRemoval()
    {
        return length == REMOVED;
    }

    boolean matches(final byte[] hashes)
    {
        return hashes.length == chunkCount() * HASH_LENGTH && Arrays.equals(root, hash(hashes, 0, hashes.length));
    }

    int chunkCount()
    {
        return (int)Math.ceilDiv(length, CHUNK_LENGTH);
    }

    int chunkLength(final int index)
    {
        return (int)Math.min(CHUNK_LENGTH, length - (long)index * CHUNK_LENGTH);
    }

    long timeMs()
    {
        return timeMs;
    }

    @Override
    public String name()
    {
        return name;
    }

    @Override
    public String version()
    {
        return version;
    }

    @Override
    public long length()
    {
        return length;
    }

    @Override
    public Instant writtenAt()
    {
        return Instant.ofEpochMilli(timeMs);
    }

    @Override
    public boolean equals(final @Nullable Object other)
    {
        return other instanceof Manifest that && version.equals(that.version);
    }

    @Override
    public int hashCode()
    {
        return version.hashCode();
    }

    @Override
    public String toString()
    {
        return name + " (" + version + ")";
    }
}
