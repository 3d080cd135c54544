package io.hearsay.internal.core.security.signing;

import java.util.Arrays;

import io.hearsay.internal.core.hash.SecretHash;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.wire.AuthenticatorDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.wire.AuthenticatorDescriptor.HASH_LENGTH;

/**
 * Verifies signed batches. The agent computes the root of a batch's burst, and a background thread verifies the root's
 * signature. Recent results are cached, so a burst needs only one public-key operation.
 */
public final class BurstVerifier
{
    /** The result of {@link #check}. */
    public enum Verdict
    {
        VALID,
        INVALID,

        /** The signature is being verified. Check the batch again when {@link #isBusy} returns false. */
        PENDING,

        /** This node has no usable credential of the publisher. */
        UNKNOWN_ORIGIN
    }

    /** The number of cached results, which is also the limit of unfinished background tasks. */
    public static final int CAPACITY = 1_024;

    private static final int SIGNATURE_LENGTH = OriginAuthenticator.SIGNATURE_LENGTH;

    private final OriginAuthenticator authenticator;
    private final Segments segments = new Segments();
    private final byte[] pair = new byte[2 * HASH_LENGTH];
    private final byte[] node = new byte[HASH_LENGTH];
    private final Task candidate = new Task(0);
    private final Task[] tasks = new Task[CAPACITY];
    private final Long2ObjectHashMap<Task> taskByKey = new Long2ObjectHashMap<>(4 * CAPACITY, 0.5f);
    private int next;
    private int awaited;

    public BurstVerifier(final OriginAuthenticator authenticator)
    {
        this.authenticator = authenticator;
        Arrays.setAll(tasks, Task::new);
    }

    /** Checks a well-formed broadcast batch, and starts verifying its signature if that has not been done yet. */
    public Verdict check(final DirectBuffer buffer, final int batch, final int batchEnd)
    {
        final int entriesEnd = BatchFlyweight.skipEntries(
            buffer, batch + BatchFlyweight.HEADER_LENGTH, BatchFlyweight.count(buffer, batch));
        final boolean isSegment = batchEnd - entriesEnd ==
            BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH + AuthenticatorDescriptor.SEGMENT_LENGTH;
        if (!isSegment && batchEnd - entriesEnd != AuthenticatorDescriptor.OVERHEAD)
        {
            return Verdict.INVALID;
        }

        final OriginAuthenticator.Verifier verifier =
            authenticator.verifier(BatchFlyweight.origin(buffer, batch), BatchFlyweight.publishedMs(buffer, batch));
        if (verifier == null)
        {
            return Verdict.UNKNOWN_ORIGIN;
        }

        return readCandidate(buffer, batch, entriesEnd, isSegment) ? lookUp(verifier) : Verdict.INVALID;
    }

    /** Returns a token for the background task that caused the latest {@link Verdict#PENDING}. */
    public int awaitedToken()
    {
        return awaited;
    }

    public boolean isBusy(final int token)
    {
        return tasks[token].verdict == Verdict.PENDING;
    }

    private boolean readCandidate(
        final DirectBuffer buffer, final int batch, final int entriesEnd, final boolean isSegment)
    {
        final int offset = entriesEnd + BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH;
        final long origin = BatchFlyweight.origin(buffer, batch);
        segments.root(buffer, batch, node, 0);
        // Several segments with the authenticator of one could not be divided again.
        if (isSegment && segments.count() > 1)
        {
            return false;
        }
        if (isSegment &&
            !climb(origin, buffer, offset + AuthenticatorDescriptor.LENGTH, AuthenticatorDescriptor.MAX_SEGMENT_DEPTH))
        {
            return false;
        }
        if (!climb(origin, buffer, offset, AuthenticatorDescriptor.MAX_DEPTH))
        {
            return false;
        }

        MerkleHash.putSigned(candidate.signed, origin, node, 0);
        candidate.signature.putBytes(0, buffer, offset + AuthenticatorDescriptor.SIGNATURE_OFFSET, SIGNATURE_LENGTH);
        return true;
    }

    /** Replaces {@link #node} with the root that a path leads to. Returns false if the path is malformed. */
    private boolean climb(final long origin, final DirectBuffer buffer, final int offset, final int maxDepth)
    {
        final int depth = buffer.getByte(offset + AuthenticatorDescriptor.DEPTH_OFFSET) & 0xFF;
        final int index = buffer.getByte(offset + AuthenticatorDescriptor.INDEX_OFFSET) & 0xFF;
        if (depth > maxDepth || index >= 1 << depth)
        {
            return false;
        }

        for (int level = 0; level < depth; level++)
        {
            final int own = (index >> level & 1) * HASH_LENGTH;
            final int sibling = offset + AuthenticatorDescriptor.PATH_OFFSET + level * HASH_LENGTH;
            System.arraycopy(node, 0, pair, own, HASH_LENGTH);
            buffer.getBytes(sibling, pair, HASH_LENGTH - own, HASH_LENGTH);
            segments.hash.parent(origin, pair, 0, node, 0);
        }
        return true;
    }

    private Verdict lookUp(final OriginAuthenticator.Verifier verifier)
    {
        final long key = candidate.key();
        Task task = taskByKey.get(key);
        if (task == null || !task.matches(candidate))
        {
            task = tasks[next];
            if (task.verdict == Verdict.PENDING)
            {
                awaited = task.index;
                return Verdict.PENDING;
            }

            next = (next + 1) % CAPACITY;
            taskByKey.remove(task.key());
            task.signed.putBytes(0, candidate.signed.byteArray());
            task.signature.putBytes(0, candidate.signature.byteArray());
            task.verifier = verifier;
            task.verdict = Verdict.PENDING;
            taskByKey.put(key, task);
            authenticator.execute(task);
        }

        final Verdict verdict = task.verdict;
        if (verdict == Verdict.PENDING)
        {
            awaited = task.index;
        }
        return verdict;
    }

    /** The verification of one signature. The agent does not modify a task while its verdict is pending. */
    private static final class Task implements Runnable
    {
        private final UnsafeBuffer signed = new UnsafeBuffer(new byte[MerkleHash.SIGNED_LENGTH]);
        private final UnsafeBuffer signature = new UnsafeBuffer(new byte[SIGNATURE_LENGTH]);
        private final int index;
        private OriginAuthenticator.Verifier verifier;
        private volatile Verdict verdict = Verdict.INVALID;

        private Task(final int index)
        {
            this.index = index;
        }

        @Override
        public void run()
        {
            boolean isValid = false;
            try
            {
                isValid = verifier.verify(signed.byteArray(), signature.byteArray());
            }
            finally
            {
                verdict = isValid ? Verdict.VALID : Verdict.INVALID;
            }
        }

        /** The signature is compared too, because a batch with a corrupt signature could not be passed on. */
        private boolean matches(final Task other)
        {
            return Arrays.equals(signed.byteArray(), other.signed.byteArray()) &&
                Arrays.equals(signature.byteArray(), other.signature.byteArray());
        }

        private long key()
        {
            long key = 0;
            for (int at = signed.capacity() - Long.BYTES; at >= 0; at -= Long.BYTES)
            {
                key = SecretHash.mix(key + signed.getLong(at));
            }
            for (int at = 0; at < SIGNATURE_LENGTH; at += Long.BYTES)
            {
                key = SecretHash.mix(key + signature.getLong(at));
            }

            return key;
        }
    }
}
