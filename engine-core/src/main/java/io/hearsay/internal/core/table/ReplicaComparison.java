package io.hearsay.internal.core.table;

import java.util.function.LongPredicate;

/**
 * Decides from successive summaries of a peer whether two replicas have diverged, without reading any entry.
 * <p>
 * Writes in flight make both the vectors and the buckets differ, for as long as their backlog lasts. One round is
 * therefore the <em>baseline</em>, and the comparison waits until each replica has all the writes that the other had in
 * that round. Writes that stop arriving have been lost. Once all have arrived, a bucket that still has the difference
 * of the baseline contains a divergence. If there is no such bucket, that round becomes the next baseline.
 * <p>
 * The replicas agree once the first baseline is covered and each bucket has been equal in some round. Concurrent writes
 * can delay either verdict, but cannot cause it.
 */
public final class ReplicaComparison
{
    /** A small table needs enough buckets that the writes in flight leave most of them equal. */
    private static final int MIN_BITS = 8;

    /** The writes of a live member count as lost if none has arrived for this long, and for this many rounds. */
    private static final long STALL_US = 1_000_000;
    private static final int STALL_ROUNDS = 3;

    /** The result of the rounds so far. */
    public enum Verdict
    {
        UNDECIDED, AGREED, DIVERGED,

        /** The comparison has ended without evidence of a divergence. */
        ABANDONED
    }

    private final TableReplica replica;
    private final LongPredicate isArriving;
    private TableSummary baseLocal = new TableSummary();
    private TableSummary baseRemote = new TableSummary();
    private TableSummary local = new TableSummary();
    private TableSummary remote = new TableSummary();

    /** The difference of each bucket's digests in the baseline. It stays 0 once the bucket has been equal. */
    private long[] differences = new long[0];
    private int bits;
    private int baselineCount;

    /** The number of buckets that have never been equal, now and in the baseline. */
    private int openCount;
    private int baseOpenCount;

    /** The number of the baseline's writes that have yet to arrive, and when that number last fell. */
    private long backlog;
    private long progressUs;
    private int stalledRounds;

    /** @param isArriving returns true for a writer whose stream may still deliver the writes that are missing. */
    public ReplicaComparison(final TableReplica replica, final LongPredicate isArriving)
    {
        this.replica = replica;
        this.isArriving = isArriving;
    }

    public void begin()
    {
        bits = Math.max(MIN_BITS, replica.preferredBits());
        if (differences.length < 1 << bits)
        {
            differences = new long[1 << bits];
        }
        baselineCount = 0;
        backlog = 0;
        remote.clear();
    }

    /** Returns the number of bucket bits that the peer's summaries must have. */
    public int bits()
    {
        return bits;
    }

    /** Returns the peer's summary for the current round, which the caller must fill before it ends the round. */
    public TableSummary remote()
    {
        return remote;
    }

    /** Returns true if the latest round has found writes of the first baseline that had not arrived. */
    public boolean awaitsFirstBaseline()
    {
        return baselineCount == 1 && backlog > 0;
    }

    /** Compares the peer's summary with the replica. A malformed summary counts as a divergence. */
    public Verdict endRound()
    {
        if (!remote.isValid(replica.clock().wallUs()) || remote.bits() != bits)
        {
            return Verdict.DIVERGED;
        }

        replica.summarize(local, bits);
        final Verdict verdict = baselineCount == 0 ? startBaseline() : compareWithBaseline();
        remote.clear();
        return verdict;
    }

    private Verdict startBaseline()
    {
        openCount = 0;
        for (int bucket = 0; bucket < 1 << bits; bucket++)
        {
            if (baselineCount == 0 || differences[bucket] != 0)
            {
                differences[bucket] = difference(bucket);
                openCount += differences[bucket] == 0 ? 0 : 1;
            }
        }
        baseOpenCount = openCount;
        baselineCount++;
        onProgress(missingCount(local, remote, false) + missingCount(remote, local, false));

        final TableSummary spareLocal = baseLocal;
        final TableSummary spareRemote = baseRemote;
        baseLocal = local;
        baseRemote = remote;
        local = spareLocal;
        remote = spareRemote;
        return openCount == 0 && backlog == 0 ? Verdict.AGREED : Verdict.UNDECIDED;
    }

    private Verdict compareWithBaseline()
    {
        boolean hasUnchangedBucket = false;
        for (int bucket = 0; bucket < 1 << bits; bucket++)
        {
            if (differences[bucket] != 0 && difference(bucket) == 0)
            {
                differences[bucket] = 0;
                openCount--;
            }
            hasUnchangedBucket |= differences[bucket] != 0 && differences[bucket] == difference(bucket);
        }

        final long missing = missingCount(local, baseRemote, false) + missingCount(remote, baseLocal, false);
        if (openCount == 0 && (missing == 0 || baselineCount > 1))
        {
            return Verdict.AGREED;
        }
        if (missing > 0)
        {
            return awaitWrites(missing);
        }
        // While other buckets are still becoming equal, one replica may be behind in expiring its values.
        return hasUnchangedBucket && openCount == baseOpenCount ? Verdict.DIVERGED : startBaseline();
    }

    private Verdict awaitWrites(final long missing)
    {
        if (missing < backlog)
        {
            onProgress(missing);
            return Verdict.UNDECIDED;
        }

        stalledRounds++;
        final boolean hasNoSender = missingCount(local, baseRemote, true) + missingCount(remote, baseLocal, true) > 0;
        final boolean hasStalled = stalledRounds >= STALL_ROUNDS && replica.clock().nowUs() - progressUs >= STALL_US;
        return hasNoSender || hasStalled ? Verdict.DIVERGED : Verdict.UNDECIDED;
    }

    private void onProgress(final long missing)
    {
        backlog = missing;
        progressUs = replica.clock().nowUs();
        stalledRounds = 0;
    }

    private long difference(final int bucket)
    {
        return remote.bucketDigest(bucket) - local.bucketDigest(bucket);
    }

    /** Counts the writes of a baseline that a summary does not cover, or only those that are no longer arriving. */
    private long missingCount(final TableSummary summary, final TableSummary baseline, final boolean omitsArriving)
    {
        long count = 0;
        for (int i = 0; i < baseline.rangeCount(); i++)
        {
            final long missing = summary.missingCount(baseline, i);
            if (missing > 0 && !(omitsArriving && isArriving.test(baseline.writer(i))))
            {
                count += Math.min(missing, Integer.MAX_VALUE); // A peer's counters must not overflow the sum.
            }
        }
        return count;
    }
}
