package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.crypto.certificate.Revocations;
import io.hearsay.internal.crypto.certificate.TrustPolicy;
import io.hearsay.internal.crypto.certificate.ValidatedChain;
import io.hearsay.internal.crypto.protection.Sessions;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The credentials of all known nodes, including nodes that have died but whose messages may still need repair. Only the
 * agent thread uses this class. A node has sessions only while it is admitted.
 * <p>
 * When the store is full, it evicts from the identity with the most credentials, so that one certificate cannot
 * displace the nodes of another.
 */
final class CredentialStore
{
    static final int DEFAULT_CAPACITY = 16 * 1024 * 1024;

    /** The approximate heap use of an entry in addition to its encoding. */
    private static final int ENTRY_OVERHEAD = 1_024;

    private final Long2ObjectHashMap<Entry> entries = new Long2ObjectHashMap<>();
    private final Sessions sessions;
    private final int capacity;
    private TrustPolicy policy;
    private long localId;
    private long nextOrder;
    private int length;
    private boolean hasAdmissionChanged;

    private static final class Entry
    {
        private Credential credential;
        private long order;
        private long trustedUntilMs;
        private boolean isRevoked;
        private boolean isAdmitted;
    }

    /** The result of {@link #add}. */
    enum Result
    {
        ADDED,

        /** The store already has this credential or a better one for the same node. */
        KNOWN,

        /** The node ID belongs to another key or identity. */
        CONFLICT
    }

    CredentialStore(final Sessions sessions, final TrustPolicy policy, final int capacity)
    {
        this.sessions = sessions;
        this.policy = policy;
        this.capacity = capacity;
    }

    TrustPolicy policy()
    {
        return policy;
    }

    /** Adds this node's credential, which is never evicted. */
    void addLocal(final Credential credential, final long nowMs)
    {
        localId = credential.nodeId();
        put(credential, nowMs);
    }

    Result add(final Credential credential, final long nowMs)
    {
        final Entry known = entries.get(credential.nodeId());
        if (known != null && !known.credential.isOfSameNode(credential))
        {
            return Result.CONFLICT;
        }
        if (known != null && (credential.nodeId() == localId || !isBetter(credential, known, nowMs)))
        {
            return Result.KNOWN;
        }

        put(credential, nowMs);
        return Result.ADDED;
    }

    /** Returns a node's credential, or null. */
    Credential get(final long nodeId)
    {
        final Entry entry = entries.get(nodeId);
        return entry == null ? null : entry.credential;
    }

    OriginAuthenticator.Verifier verifier(final long nodeId, final long timeMs)
    {
        final Entry entry = entries.get(nodeId);
        return entry == null || entry.trustedUntilMs == Long.MIN_VALUE || timeMs > entry.trustedUntilMs ?
            null : entry.credential.verifier();
    }

    boolean isAdmitted(final long nodeId)
    {
        final Entry entry = entries.get(nodeId);
        return entry != null && entry.isAdmitted;
    }

    boolean isRevoked(final long nodeId)
    {
        final Entry entry = entries.get(nodeId);
        return entry != null && entry.isRevoked;
    }

    /** Applies new CAs or CRLs, and returns the identities that are revoked although the new CRLs omit them. */
    Set<String> update(final TrustPolicy next, final long nowMs)
    {
        final Revocations previous = policy.revocations();
        policy = next;
        final Set<String> omitted = new TreeSet<>();
        for (final Entry entry : entries.values())
        {
            evaluate(entry, nowMs);
            final ValidatedChain chain = entry.credential.chain();
            if (entry.isRevoked && previous.isListed(chain) && !next.revocations().isListed(chain) &&
                nowMs <= next.bundle().expiryMs(chain))
            {
                omitted.add(entry.credential.identity());
            }
        }

        return omitted;
    }

    /** Ends the admission of the nodes whose certificates have expired. */
    void checkExpiry(final long nowMs)
    {
        for (final Entry entry : entries.values())
        {
            admit(entry, nowMs <= entry.trustedUntilMs);
        }
    }

    /** Returns true once after the admission or revocation of any known node has changed. */
    boolean pollAdmissionChanged()
    {
        final boolean hasChanged = hasAdmissionChanged;
        hasAdmissionChanged = false;
        return hasChanged;
    }

    /** A trusted credential is better than an untrusted one. Otherwise, the later generation is better. */
    private boolean isBetter(final Credential credential, final Entry known, final long nowMs)
    {
        final long trustedUntilMs = policy.trustedUntilMs(credential.chain());
        return nowMs <= Math.min(trustedUntilMs, known.trustedUntilMs) ?
            credential.generation() > known.credential.generation() : trustedUntilMs > known.trustedUntilMs;
    }

    private void put(final Credential credential, final long nowMs)
    {
        Entry entry = entries.get(credential.nodeId());
        if (entry == null)
        {
            entry = new Entry();
            entry.order = nextOrder++;
            entry.isAdmitted = nowMs <= policy.trustedUntilMs(credential.chain());
            entries.put(credential.nodeId(), entry);
        }
        length += lengthOf(credential) - (entry.credential == null ? 0 : lengthOf(entry.credential));
        entry.credential = credential;
        evaluate(entry, nowMs);
        while (length > capacity && entries.size() > 2)
        {
            evictOtherThan(entry);
        }
    }

    private void evaluate(final Entry entry, final long nowMs)
    {
        final boolean isRevoked = policy.revocations().isRevoked(entry.credential.chain());
        hasAdmissionChanged |= isRevoked != entry.isRevoked;
        entry.isRevoked = isRevoked;
        entry.trustedUntilMs = policy.trustedUntilMs(entry.credential.chain());
        admit(entry, nowMs <= entry.trustedUntilMs);
    }

    private void admit(final Entry entry, final boolean isAdmitted)
    {
        if (entry.isAdmitted != isAdmitted)
        {
            entry.isAdmitted = isAdmitted;
            hasAdmissionChanged = true;
            sessions.remove(entry.credential.nodeId());
        }
    }

    private void evictOtherThan(final Entry added)
    {
        final Map<String, Integer> counts = new HashMap<>();
        entries.values().forEach(entry -> counts.merge(entry.credential.identity(), 1, Integer::sum));
        final Entry victim = entries.values().stream()
            .filter(entry -> entry != added && entry.credential.nodeId() != localId)
            .max(Comparator.comparingInt((Entry entry) -> counts.get(entry.credential.identity()))
            .thenComparingLong(entry -> sessions.silentNs(entry.credential.nodeId()))
            .thenComparingLong(entry -> -entry.order)).orElseThrow();

        entries.remove(victim.credential.nodeId());
        length -= lengthOf(victim.credential);
        admit(victim, false);
    }

    private static int lengthOf(final Credential credential)
    {
        return credential.encoded().length + ENTRY_OVERHEAD;
    }
}
