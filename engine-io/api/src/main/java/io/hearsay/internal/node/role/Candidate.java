package io.hearsay.internal.node.role;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.HearsayException;
import io.hearsay.Member;
import io.hearsay.Receipt;
import io.hearsay.Role;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.TableEntry;
import io.hearsay.internal.node.role.ClusterView.Incarnation;
import io.hearsay.internal.status.RoleTable;
import io.hearsay.internal.status.RoleTable.Claim;
import io.hearsay.internal.status.RoleTable.Offer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Implements {@link Role}. Application threads only set flags, and the conductor does the rest in {@link #step}. */
@NullMarked
final class Candidate implements Role
{
    /** The fence keeps the terms growing for this long, even if the next holder's clock is behind. */
    private static final Duration FENCE_TTL = Duration.ofDays(1);

    /** The expiry only cleans up. It depends on the clocks, so it must come long after the claim has lapsed. */
    private static final Duration CLAIM_TTL_MARGIN = Duration.ofMinutes(5);

    /** Exceeds any error of a clock, but keeps another offer from pushing a rank beyond the limit of its field. */
    private static final long MAX_RANK_LEAD_MS = TimeUnit.DAYS.toMillis(100 * 365);

    private enum Stage
    {
        /** The candidate has no claim, or is about to remove it. */
        WAITING,
        /** The candidate waits for the receipt of its claim, and for other claims to end. */
        CLAIMING,
        /** The candidate waits for the receipt of the fence. */
        FENCING,
        HOLDING
    }

    /** One term of this candidate. Any thread can end it, and it never resumes. */
    private static final class Tenure
    {
        private final long term;
        private final Incarnation incarnation;
        private volatile long leaseEndNs;
        private volatile boolean isEnded;
        private volatile boolean isResigned;

        Tenure(final long term, final Incarnation incarnation, final long leaseEndNs)
        {
            this.term = term;
            this.incarnation = incarnation;
            this.leaseEndNs = leaseEndNs;
        }
    }

    private final String name;
    private final String id;
    private final String offerKey;
    private final String claimKey;
    private final String fenceKey;
    private final Table<String> table;
    private final ClusterView view;
    private final RoleListeners listeners;
    private final Runnable requestStep;
    private final long createdMs;
    private volatile @Nullable Tenure tenure;
    private volatile boolean isClosed;

    private Stage stage = Stage.WAITING;
    /** The receipt of the write that has begun the stage. While waiting, it is that of the latest offer. */
    private CompletableFuture<Receipt> receipt = new CompletableFuture<>();
    private long stageNs;
    /** The latest time at which the receipt was still missing. */
    private long unconfirmedNs;
    private long heartbeatDueNs;
    private long retryNs;
    private long resignedRankMs;

    Candidate(
        final String name,
        final String id,
        final Table<String> table,
        final ClusterView view,
        final RoleListeners listeners,
        final Runnable requestStep)
    {
        this.name = name;
        this.id = id;
        this.table = table;
        this.view = view;
        this.listeners = listeners;
        this.requestStep = requestStep;
        offerKey = RoleTable.offerKey(id, name);
        claimKey = RoleTable.claimKey(id, name);
        fenceKey = RoleTable.fenceKey(name);
        createdMs = view.timeMs();
        retryNs = view.nanoTime();
    }

    @Override
    public String name()
    {
        return name;
    }

    @Override
    public boolean isHeld()
    {
        final Tenure current = tenure;
        if (current == null || current.isEnded || isClosed)
        {
            return false;
        }
        if (view.isHealthy(current.incarnation) && !isFencedOut() && view.nanoTime() - current.leaseEndNs < 0)
        {
            return true;
        }

        current.isEnded = true;
        requestStep.run();
        return false;
    }

    private boolean isFencedOut()
    {
        try
        {
            final String fence = table.get(fenceKey);
            return fence != null && !fence.equals(id);
        }
        catch (final HearsayException ignore) // The node has just closed, or is missing entries.
        {
            return true;
        }
    }

    @Override
    public Optional<Member> holder()
    {
        return state().holder();
    }

    @Override
    public long term()
    {
        final Tenure latest = tenure;
        return latest == null ? 0 : latest.term;
    }

    @Override
    public State state()
    {
        final State published = listeners.state();
        return isClosed || published.isHeld() && !isHeld() ? Election.VACANT : published;
    }

    @Override
    public Subscription onChange(final Consumer<? super State> listener)
    {
        final Subscription subscription = listeners.add(Objects.requireNonNull(listener, "listener"), isClosed);
        requestStep.run();
        return subscription;
    }

    @Override
    public void resign()
    {
        final Tenure current = tenure;
        if (current != null && !current.isEnded)
        {
            current.isResigned = true;
            current.isEnded = true;
            requestStep.run();
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        requestStep.run();
    }

    @Override
    public String toString()
    {
        return "role " + name;
    }

    /** Ends the listeners of a closed candidate, which needs no engine. Returns true if the candidate is closed. */
    boolean notifyIfClosed()
    {
        final boolean result = isClosed;
        if (result)
        {
            listeners.close();
        }
        return result;
    }

    /** Advances the candidate without blocking. Returns false once it is closed and has removed its entries. */
    boolean step(final Election election, final long nowNs)
    {
        final boolean isLeaving = notifyIfClosed();
        if (stage == Stage.HOLDING)
        {
            renewOrRelease(election, nowNs);
        }

        final Incarnation incarnation = view.incarnation();
        if (incarnation == null || isLeaving)
        {
            stage = Stage.WAITING;
            listeners.publish(Election.VACANT);
            return incarnation == null || !removeClaim(nowNs) || !withdrawOffer(nowNs);
        }

        final Offer offer = new Offer(view.isReady(), Math.max(incarnation.startedMs(), resignedRankMs), createdMs);
        final boolean isFirst = election.isFirst(id, offer);
        if (stage == Stage.CLAIMING || stage == Stage.FENCING)
        {
            continueClaim(election, incarnation, isFirst, nowNs);
            if (stage == Stage.HOLDING)
            {
                requestStep.run(); // The listeners need not wait for the announcement of the term.
                return true;
            }
        }
        if (stage != Stage.HOLDING)
        {
            listeners.publish(election.stateFor(id));
        }

        if (nowNs - retryNs >= 0)
        {
            write(offer, isFirst && !election.hasRival(id), incarnation, nowNs);
        }
        return true;
    }

    private void renewOrRelease(final Election election, final long nowNs)
    {
        final Tenure current = Objects.requireNonNull(tenure);
        final long leaseEndNs = view.leaseEndNs();
        if (isHeld())
        {
            if (leaseEndNs - current.leaseEndNs > 0)
            {
                current.leaseEndNs = leaseEndNs;
            }
            listeners.publish(election.state(true, current.incarnation.nodeId(), current.term));
            election.removeAbandonedClaims(id);
            return;
        }

        stage = Stage.WAITING;
        retryNs = nowNs;
        if (current.isResigned)
        {
            final long nowMs = view.timeMs();
            resignedRankMs = Math.clamp(election.highestRankMs() + 1, nowMs, nowMs + MAX_RANK_LEAD_MS);
        }
        if (nowNs - current.leaseEndNs >= 0)
        {
            view.onInterrupted(nowNs);
        }
    }

    private void continueClaim(
        final Election election, final Incarnation incarnation, final boolean isFirst, final long nowNs)
    {
        if (!isFirst || election.isOutranked(id))
        {
            stage = Stage.WAITING;
        }
        else if (!receipt.isDone())
        {
            unconfirmedNs = nowNs;
        }
        else if (receipt.isCompletedExceptionally())
        {
            stage = Stage.WAITING;
        }
        else if (stage == Stage.CLAIMING && !election.hasRival(id) && hasSeenAllClaims(nowNs))
        {
            enter(Stage.FENCING, table.put(fenceKey, id, FENCE_TTL), nowNs);
        }
        else if (stage == Stage.FENCING && !election.hasRival(id))
        {
            take(election, incarnation, nowNs);
        }
    }

    private boolean hasSeenAllClaims(final long nowNs)
    {
        return nowNs - unconfirmedNs >= view.timeoutNs() || view.includesAllMembers(receipt.resultNow().memberCount());
    }

    private void take(final Election election, final Incarnation incarnation, final long nowNs)
    {
        // The receipt shows a contact with half of the members after the fence was written.
        final long leaseEndNs = nowNs + Math.max(stageNs + view.leaseNs() - nowNs, view.leaseEndNs() - nowNs);
        final TableEntry<String> fence = Election.read(table, fenceKey);
        if (fence == null || !fence.value().equals(id) || nowNs - leaseEndNs >= 0)
        {
            stage = Stage.WAITING;
            return;
        }

        final long term = ChronoUnit.MICROS.between(Instant.EPOCH, fence.writtenAt());
        tenure = new Tenure(term, incarnation, leaseEndNs);
        stage = Stage.HOLDING;
        heartbeatDueNs = nowNs;
        listeners.publish(election.state(true, incarnation.nodeId(), term));
    }

    /** Makes the entries match the stage. The offer goes first, so that a resigned holder is not elected again. */
    private void write(final Offer offer, final boolean mayClaim, final Incarnation incarnation, final long nowNs)
    {
        final TableEntry<String> written = Election.read(table, offerKey);
        if (written == null || !written.isEphemeral() || !written.value().equals(offer.format()))
        {
            final CompletableFuture<Receipt> offered = table.putEphemeral(offerKey, offer.format());
            if (!isAccepted(offered, nowNs))
            {
                return;
            }
            if (stage == Stage.WAITING)
            {
                enter(Stage.WAITING, offered, nowNs);
            }
        }

        final Duration ttl = CLAIM_TTL_MARGIN.plusNanos(2 * view.timeoutNs());
        if (stage == Stage.WAITING)
        {
            if (removeClaim(nowNs) && mayClaim && receipt.isDone())
            {
                heartbeatDueNs = nowNs + view.heartbeatIntervalNs();
                enter(Stage.CLAIMING, table.put(claimKey, claim(incarnation), ttl), nowNs);
            }
        }
        else if (nowNs - heartbeatDueNs >= 0 && table.tryPut(claimKey, claim(incarnation), ttl))
        {
            heartbeatDueNs = nowNs + view.heartbeatIntervalNs();
        }
    }

    private String claim(final Incarnation incarnation)
    {
        final long timeoutMs = TimeUnit.NANOSECONDS.toMillis(view.timeoutNs());
        final boolean noticesExit = incarnation.connection().noticesEngineEnd();
        return new Claim(stage == Stage.HOLDING ? term() : 0, timeoutMs, noticesExit).format();
    }

    private boolean removeClaim(final long nowNs)
    {
        return Election.read(table, claimKey) == null || isAccepted(table.remove(claimKey), nowNs);
    }

    private boolean withdrawOffer(final long nowNs)
    {
        return Election.read(table, offerKey) == null || isAccepted(table.withdraw(offerKey), nowNs);
    }

    private void enter(final Stage next, final CompletableFuture<Receipt> written, final long nowNs)
    {
        stage = isAccepted(written, nowNs) ? next : Stage.WAITING;
        stageNs = nowNs;
        unconfirmedNs = nowNs;
        receipt = written;
        written.whenComplete((ignore, failure) -> requestStep.run());
    }

    /** Postpones further writes if the node has rejected one, which it has also reported to the error handler. */
    private boolean isAccepted(final CompletableFuture<Receipt> written, final long nowNs)
    {
        if (written.isCompletedExceptionally())
        {
            retryNs = nowNs + view.heartbeatIntervalNs();
            return false;
        }
        return true;
    }
}
