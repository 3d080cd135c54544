package io.hearsay.internal.node.role;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.hearsay.Member;
import io.hearsay.NotSyncedException;
import io.hearsay.Role;
import io.hearsay.Table;
import io.hearsay.TableEntry;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.status.RoleTable;
import io.hearsay.internal.status.RoleTable.Claim;
import io.hearsay.internal.status.RoleTable.Offer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Follows the offers and claims for one role, and decides which claims are live. Only the conductor uses it. */
@NullMarked
final class Election
{
    static final Role.State VACANT = new Role.State(false, Optional.empty(), 0);

    private static final Comparator<Map.Entry<String, Offer>> PRECEDENCE =
        Map.Entry.<String, Offer>comparingByValue(
        Comparator.comparingLong(Offer::rankMs).thenComparingLong(Offer::createdMs))
        .thenComparing(Map.Entry.comparingByKey());

    private final String role;
    private final Table<String> table;
    private final ClusterView view;
    private final Map<String, Offer> offers = new HashMap<>();
    private final Map<String, Claimant> claimants = new TreeMap<>();
    private Map.@Nullable Entry<String, Offer> first;

    /** A candidate with a claim. Its entries are read from the table, because a table listener can trail. */
    private final class Claimant
    {
        private final String id;
        private @Nullable Instant heartbeat;
        private long expiryNs;
        private long nodeId;
        private long term;
        private boolean isReachable;
        private boolean hasEnded;
        private boolean isLive;

        Claimant(final String id)
        {
            this.id = id;
        }

        void update(final long nowNs)
        {
            final TableEntry<String> entry = read(table, RoleTable.claimKey(id, role));
            final Claim claim = entry == null ? null : Claim.parse(entry.value());
            if (entry == null || claim == null)
            {
                isLive = false;
                return;
            }

            final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(claim.timeoutMs());
            if (!entry.writtenAt().equals(heartbeat))
            {
                heartbeat = entry.writtenAt();
                expiryNs = nowNs + timeoutNs * 14 / 10;
                nodeId = entry.nodeId();
                term = claim.term();
                hasEnded = false;
            }

            isReachable = read(table, RoleTable.offerKey(id, role)) != null;
            if (isReachable)
            {
                // Back pressure can delay the heartbeats of a holder whose lease is still being renewed.
                expiryNs = nowNs + Math.max(expiryNs - nowNs, timeoutNs / 2);
                isLive = true;
                return;
            }

            // The offer of a live member disappears only when its engine has closed the candidate's client.
            final boolean isWithdrawn = view.member(nodeId).filter(Member::isPresent).isPresent();
            hasEnded |= claim.noticesExit() && view.hasEnded(nodeId);
            isLive = !isWithdrawn && !hasEnded && nowNs - expiryNs < 0;
        }
    }

    Election(final String role, final Table<String> table, final ClusterView view)
    {
        this.role = role;
        this.table = table;
        this.view = view;
    }

    /** Returns null for an entry that this node does not have. If it may be missing entries, it is not ready. */
    static @Nullable TableEntry<String> read(final Table<String> table, final String key)
    {
        try
        {
            return table.entry(key);
        }
        catch (final NotSyncedException ignore)
        {
            return null;
        }
    }

    /** Records the new value of an offer or a claim, which is null after a removal. */
    void onChange(final RoleTable.Key key, final @Nullable String value)
    {
        if (key.isClaim())
        {
            claimants.compute(key.candidateId(), (id, known) -> value == null ? null : orNew(known, id));
        }
        else
        {
            offers.compute(key.candidateId(), (id, known) -> Offer.parse(value));
        }
    }

    private Claimant orNew(final @Nullable Claimant known, final String id)
    {
        return known == null ? new Claimant(id) : known;
    }

    boolean isEmpty()
    {
        return offers.isEmpty() && claimants.isEmpty();
    }

    /** Brings the results of the following queries up to date. */
    void update(final long nowNs)
    {
        claimants.values().forEach(claimant -> claimant.update(nowNs));
        first = offers.entrySet().stream().filter(entry -> entry.getValue().isReady()).min(PRECEDENCE)
            .map(Map.Entry::copyOf).orElse(null);
    }

    /** Returns true if a candidate's current offer precedes those of all other ready candidates. */
    boolean isFirst(final String id, final Offer offer)
    {
        return first != null && first.getKey().equals(id) && first.getValue().equals(offer);
    }

    long highestRankMs()
    {
        return offers.values().stream().mapToLong(Offer::rankMs).max().orElse(0);
    }

    boolean hasRival(final String id)
    {
        return rivals(id).findAny().isPresent();
    }

    /** Returns true if a claim must give way. Candidates that cannot see each other's offers compare their IDs. */
    boolean isOutranked(final String id)
    {
        return rivals(id).anyMatch(rival -> rival.term > 0 || !rival.isReachable && rival.id.compareTo(id) < 0);
    }

    /** Returns the state of a candidate that does not hold the role. */
    Role.State stateFor(final String id)
    {
        return rivals(id).filter(rival -> rival.term > 0).max(Comparator.comparingLong(rival -> rival.term))
            .map(holder -> state(false, holder.nodeId, holder.term)).orElse(VACANT);
    }

    Role.State state(final boolean isHeld, final long nodeId, final long term)
    {
        final Member holder = view.member(nodeId).orElseGet(() -> MemberSnapshot.unknown(nodeId, Member.State.FAILED));
        return new Role.State(isHeld, Optional.of(holder), term);
    }

    /** Returns the keys of the claims that other candidates have left behind. */
    List<String> abandonedKeys(final String id)
    {
        return claimants.values().stream().filter(claimant -> !claimant.isLive && !claimant.id.equals(id))
            .map(claimant -> RoleTable.claimKey(claimant.id, role)).toList();
    }

    private Stream<Claimant> rivals(final String id)
    {
        return claimants.values().stream().filter(claimant -> claimant.isLive && !claimant.id.equals(id));
    }
}
