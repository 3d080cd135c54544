package io.hearsay.internal.core.table;

/**
 * Decides from successive summaries of a peer whether two replicas have diverged, without reading any entry.
 * <p>
 * A write in flight, or a value that one replica expires first, makes a bucket differ only briefly. A divergence makes
 * it differ in every round. The replicas therefore agree once each bucket has been equal in some round, and each vector
 * covers what the other one had in the first round. Concurrent writes can delay that verdict, but cannot cause it.
 */
public final class ReplicaComparison
{
    /** A small table needs enough buckets that the writes in flight leave most of them equal. */
    private static final int MIN_BITS = 8;

    /** The result of the rounds so far. */
    public enum Verdict
    {
        UNDECIDED, AGREED, DIVERGED
    }

    private final TableReplica replica;
    private final TableSummary firstLocal = new TableSummary();
    private final TableSummary firstRemote = new TableSummary();
    private final TableSummary laterLocal = new TableSummary();
    private final TableSummary laterRemote = new TableSummary();

    /** The latest difference of each bucket's digests. It stays 0 once the bucket has been equal. */
    private long[] differences = new long[0];
    private int bits;
    private boolean isFirstRound;

    public ReplicaComparison(final TableReplica replica)
    {
        this.replica = replica;
    }

    public void begin()
    {
        bits = Math.max(MIN_BITS, replica.preferredBits());
        if (differences.length < 1 << bits)
        {
            differences = new long[1 << bits];
        }
        isFirstRound = true;
        firstRemote.clear();
    }

    /** Returns the number of bucket bits that the peer's summaries must have. */
    public int bits()
    {
        return bits;
    }

    /** Returns the peer's summary for the current round, which the caller must fill before it ends the round. */
    public TableSummary remote()
    {
        return isFirstRound ? firstRemote : laterRemote;
    }

    /** Compares the peer's summary with the replica. A malformed summary counts as a divergence. */
    public Verdict endRound()
    {
        final TableSummary remote = remote();
        if (!remote.isValid(replica.clock().wallUs()) || remote.bits() != bits)
        {
            return Verdict.DIVERGED;
        }

        final TableSummary local = isFirstRound ? firstLocal : laterLocal;
        replica.summarize(local, bits);
        boolean isAgreed = local.covers(firstRemote) && remote.covers(firstLocal);
        boolean isDiverged = !isAgreed && !isFirstRound;
        for (int bucket = 0; bucket < 1 << bits; bucket++)
        {
            if (isFirstRound || differences[bucket] != 0)
            {
                final long difference = remote.bucketDigest(bucket) - local.bucketDigest(bucket);
                isAgreed &= difference == 0;
                isDiverged |= !isFirstRound && difference == differences[bucket];
                differences[bucket] = difference;
            }
        }
        isFirstRound = false;
        laterRemote.clear();
        if (isAgreed)
        {
            return Verdict.AGREED;
        }
        return isDiverged ? Verdict.DIVERGED : Verdict.UNDECIDED;
    }
}
