package io.hearsay.internal.node.role;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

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

    private static final Claim NO_CLAIM = new Claim(0, 0, false);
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
        private Claim claim = NO_CLAIM;
        private boolean isReachable;
        private boolean hasEnded;
        private boolean isLive;
        private boolean isRemoved;

        Claimant(final String id)
        {
            this.id = id;
        }

        void update(final long nowNs)
        {
            final TableEntry<String> entry = read(table, RoleTable.claimKey(id, role));
            if (entry != null && !entry.writtenAt().equals(heartbeat))
            {
                heartbeat = entry.writtenAt();
                nodeId = entry.nodeId();
                claim = Objects.requireNonNullElse(Claim.parse(entry.value()), NO_CLAIM);
                expiryNs = nowNs + timeoutNs() * 14 / 10;
                hasEnded = false;
                isRemoved = false;
            }
            isRemoved |= entry == null;
            if (entry == null || claim == NO_CLAIM)
            {
                isLive = false;
                return;
            }

            isReachable = hasOffer(id);
            if (isReachable)
            {
                // Back pressure can delay the heartbeats of a holder whose lease is still being renewed.
                expiryNs = nowNs + Math.max(expiryNs - nowNs, timeoutNs() / 2);
                isLive = true;
                return;
            }

            // The offer of a live member disappears only when its engine has closed the candidate's client.
            final boolean isWithdrawn = view.isPresent(nodeId);
            hasEnded |= claim.noticesExit() && view.hasEnded(nodeId);
            isLive = !isWithdrawn && !hasEnded && nowNs - expiryNs < 0;
        }

        private long timeoutNs()
        {
            return TimeUnit.MILLISECONDS.toNanos(claim.timeoutMs());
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
        first = null;
        for (final Map.Entry<String, Offer> offer : offers.entrySet())
        {
            final boolean precedes = first == null || PRECEDENCE.compare(offer, first) < 0;
            if (offer.getValue().isReady() && precedes && hasOffer(offer.getKey()))
            {
                first = Map.Entry.copyOf(offer);
            }
        }
    }

    /** An offer that is not ephemeral would outlive its writer, and keep the role vacant forever. */
    private boolean hasOffer(final String id)
    {
        final TableEntry<String> entry = read(table, RoleTable.offerKey(id, role));
        return entry != null && entry.isEphemeral();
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
        return !others(id, true).isEmpty();
    }

    /** Returns true if a claim must give way. Candidates that cannot see each other's offers compare their IDs. */
    boolean isOutranked(final String id)
    {
        for (final Claimant rival : others(id, true))
        {
            if (rival.claim.term() > 0 || !rival.isReachable && rival.id.compareTo(id) < 0)
            {
                return true;
            }
        }
        return false;
    }

    /** Returns the state of a candidate that does not hold the role. */
    Role.State stateFor(final String id)
    {
        Role.State result = VACANT;
        for (final Claimant rival : others(id, true))
        {
            if (rival.claim.term() > result.term())
            {
                result = state(false, rival.nodeId, rival.claim.term());
            }
        }
        return result;
    }

    Role.State state(final boolean isHeld, final long nodeId, final long term)
    {
        final Member holder = view.member(nodeId).orElseGet(() -> MemberSnapshot.unknown(nodeId, Member.State.FAILED));
        return new Role.State(isHeld, Optional.of(holder), term);
    }

    /** Removes the claims that other candidates have left behind. */
    void removeAbandonedClaims(final String id)
    {
        for (final Claimant claimant : others(id, false))
        {
            if (!claimant.isRemoved)
            {
                claimant.isRemoved = true;
                table.remove(RoleTable.claimKey(claimant.id, role));
            }
        }
    }

    /** Does without streams, because a failover usually runs this code before the JVM has linked or compiled it. */
    private List<Claimant> others(final String id, final boolean areLive)
    {
        final List<Claimant> result = new ArrayList<>();
        for (final Claimant claimant : claimants.values())
        {
            if (claimant.isLive == areLive && !claimant.id.equals(id))
            {
                result.add(claimant);
            }
        }
        return result;
    }
}
