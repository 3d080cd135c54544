package io.hearsay.internal.node.file;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state of one file on one holder.
 *
 * @param complete       the version that the holder has on disk, or null.
 * @param pending        the version or removal on which the holder is working, or null.
 * @param receivedLength the bytes of the pending version that the holder has.
 * @param problem        the reason why the pending version makes no progress, or an empty string.
 */
@NullMarked
record Holding(@Nullable Manifest complete, @Nullable Manifest pending, long receivedLength, String problem)
{
    static final Holding NONE = new Holding(null, null, 0, "");

    private static final int HAS_COMPLETE = 1;
    private static final int HAS_PENDING = 2;
    private static final int MAX_PROBLEM_LENGTH = 400;

    /** Reads a holding, and throws a runtime exception if it is malformed. */
    static Holding decode(final String name, final ByteBuffer buffer)
    {
        final int flags = buffer.get();
        final Manifest complete = (flags & HAS_COMPLETE) == 0 ? null : Manifest.decode(name, buffer);
        if (complete != null && complete.isRemoval())
        {
            throw new IllegalArgumentException("Invalid holding whose complete version is a removal");
        }
        if ((flags & HAS_PENDING) == 0)
        {
            return new Holding(complete, null, 0, "");
        }
        final Manifest pending = Manifest.decode(name, buffer);
        final long receivedLength = buffer.getLong();
        final byte[] problem = new byte[Short.toUnsignedInt(buffer.getShort())];
        buffer.get(problem);
        return new Holding(complete, pending, receivedLength, new String(problem, StandardCharsets.UTF_8));
    }

    byte[] encode()
    {
        final byte[] text =
            problem.substring(0, Math.min(problem.length(), MAX_PROBLEM_LENGTH)).getBytes(StandardCharsets.UTF_8);
        final ByteBuffer buffer = ByteBuffer.allocate(1 + 2 * Manifest.LENGTH + Long.BYTES + Short.BYTES + text.length);
        buffer.put((byte)((complete == null ? 0 : HAS_COMPLETE) | (pending == null ? 0 : HAS_PENDING)));
        if (complete != null)
        {
            buffer.put(complete.encode());
        }
        if (pending != null)
        {
            buffer.put(pending.encode()).putLong(receivedLength).putShort((short)text.length).put(text);
        }
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    /** Returns true if the holder has a version or a higher one, or has nothing left that a removal covers. */
    boolean hasApplied(final Manifest manifest)
    {
        if (complete != null)
        {
            return !manifest.isAfter(complete);
        }
        return manifest.isRemoval() && (pending == null || pending.isAfter(manifest));
    }

    /** Returns the problem if it concerns a version or a higher one, and otherwise an empty string. */
    String problemWith(final Manifest manifest)
    {
        return manifest.isAfter(pending) ? "" : problem;
    }

    long receivedLengthOf(final Manifest manifest)
    {
        return manifest.equals(pending) ? receivedLength : 0;
    }

    Holding withReceivedLength(final long length)
    {
        return new Holding(complete, pending, length, problem);
    }
}
