package io.hearsay.internal.node.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.BackPressureException;
import io.hearsay.ClearCause;
import io.hearsay.HearsayException;
import io.hearsay.Member;
import io.hearsay.NodeClosedException;
import io.hearsay.NotAuthorizedException;
import io.hearsay.Receipt;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.launch.OwnerView;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import io.hearsay.internal.node.send.Operations;
import org.agrona.DirectBuffer;

import static io.hearsay.internal.node.cache.CacheLease.ANY_IDENTITY;

/**
 * Carries the invalidations of a node's caches, and decides when the caches may have missed one. That is the case after
 * a gap, while a member seems to have failed, and while a discovery address has never been reached. A member that joins
 * or leaves normally causes none of these, but an open cache of a closed node causes {@link DepartureClears}.
 * Thread-safe.
 * <p>
 * The conductor passes each invalidation to its cache directly, and never waits for a callback. Any response to a later
 * request therefore proves that the member has the invalidation in its cache.
 */
public final class Invalidations implements Component
{
    private static final long FIRST_REPEAT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_FAILED = 4_096;
    private static final Comparator<Member> BY_RECENCY =
        Comparator.comparing(Member::isPresent).thenComparing(Member::startedAt).thenComparingLong(Member::nodeId);

    /** The key of the failure that stands for any members at the unreached discovery addresses. */
    private static final long UNREACHED_SEEDS_ID = -1;

    /** Runs the work of the caches that involves application code. It may start only at the conductor's next cycle. */
    public final Executor executor;
    private final CacheLease lease;

    private final Host host;
    private final NodeClient client;
    private final Operations operations;
    private final BooleanSupplier isReceiving;
    private final Lifecycle lifecycle;
    private final Runnable abandonedHandler;
    private final Conditions conditions;
    private final Function<Duration, Map<Member, CompletableFuture<?>>> pinger;

    /** The caches by topic number. The lists are immutable, and can contain caches of different names. */
    private final Map<Integer, List<Receiver>> caches = new ConcurrentHashMap<>();

    /** The members that may still be writing on the other side of a partition, by node ID. */
    private final Map<Long, Failure> failed = new HashMap<>();

    /** Makes {@link #latestReceipt} that of the last invalidation in the ring. */
    private final Object publishing = new Object();
    private final DepartureClears departures = new DepartureClears();

    /** The caches that were open when this node stopped accepting operations, until the members have been notified. */
    private final List<Receiver> unannounced = new ArrayList<>();
    private final LongAdder awaitCount = new LongAdder();
    private Member self;
    private long unreachedSeedsVersion;
    private long usableSinceNs;

    /** The time of the next search for failures that have caused no event. The intervals double. */
    private long searchDueNs;
    private volatile boolean hasContactedMember;
    private boolean hasReportedClosed;
    private volatile Usability usability = Usability.NEW;
    private volatile CompletableFuture<Receipt> latestReceipt = CompletableFuture.completedFuture(null);

    /** A node that has been usable alternates between the last two states. */
    private enum Usability
    {
        NEW, USED_BEFORE_START, USABLE, SUSPENDED
    }

    /** A later failure restarts the schedule of this failure only if it has cleared the same caches. */
    private record Failure(String address, String identity, long clearedNs, long intervalNs)
    {
        boolean isDue(final long nowNs)
        {
            return nowNs - clearedNs >= intervalNs;
        }

        Failure cleared(final long nowNs, final long nextIntervalNs)
        {
            return new Failure(address, identity, nowNs, nextIntervalNs);
        }
    }

    /** A cache. The methods that the conductor calls must neither block nor run application code. */
    public interface Receiver
    {
        TopicName topic();

        OwnerView.CacheCounts counts();

        /** Returns the number that identifies how the cache computes the fingerprints of its keys. */
        int scheme();

        boolean isClosed();

        /** Handles the payload of a message, without the topic's name. */
        void onInvalidation(DirectBuffer buffer, int offset, int length);

        void onMissed(ClearCause cause);

        /** Applies the queued invalidations on an application's thread. */
        void applyReceived();

        /** Retries the invalidations that the node has refused. Returns true if none remains. */
        boolean flush();
    }

    /**
     * Creates an instance without caches.
     *
     * @param isReceiving returns true if the node has synchronized, and reads its messages without delay.
     * @param pinger sends every in-sync member a request with a timeout, and returns the futures of the responses.
     * @param abandonedHandler gives the other members a gap if the node closes with unsent invalidations.
     */
    public Invalidations(
        final Host host,
        final NodeClient client,
        final Operations operations,
        final Executor executor,
        final BooleanSupplier isReceiving,
        final Function<Duration, Map<Member, CompletableFuture<?>>> pinger,
        final Lifecycle lifecycle,
        final Runnable abandonedHandler,
        final Conditions conditions)
    {
        this.host = host;
        this.client = client;
        this.operations = operations;
        this.executor = executor;
        this.isReceiving = isReceiving;
        this.pinger = pinger;
        this.lifecycle = lifecycle;
        this.abandonedHandler = abandonedHandler;
        lease = new CacheLease(host, client);
        this.conditions = conditions;
    }

    public synchronized void add(final Receiver cache)
    {
        update();
        caches.merge(cache.topic().number(), List.of(cache),
            (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
    }

    public void remove(final Receiver cache)
    {
        caches.computeIfPresent(cache.topic().number(), (number, old) ->
            old.equals(List.of(cache)) ? null : old.stream().filter(other -> other != cache).toList());
    }

    /**
     * Returns true if the node will receive every invalidation that is sent from now on, or will notice its loss. That
     * includes the time before its start, whose values are cleared if it then finds other members.
     */
    public boolean isUsable()
    {
        final boolean hasValidLease = lease.isValid() && !ANY_IDENTITY.equals(lease.awaitedIdentity());
        return hasValidLease && (usability == Usability.USABLE || update() || isUsableBeforeStart());
    }

    /** Returns true if the node is usable, and is not catching up on a member that may invalidate the given cache. */
    public boolean isUsable(final Receiver cache)
    {
        if (!isUsable())
        {
            return false;
        }

        final String awaited = lease.awaitedIdentity();
        return awaited == null || !mayInvalidate(awaited, cache);
    }

    /** Applies the queued invalidations of all caches. The conductor must not call this method. */
    public void applyReceived()
    {
        caches.values().forEach(list -> list.forEach(Receiver::applyReceived));
    }

    private synchronized boolean isUsableBeforeStart()
    {
        final boolean isNew = client.isNew();
        if (isNew && usability == Usability.NEW)
        {
            usability = Usability.USED_BEFORE_START;
        }
        return isNew;
    }

    /**
     * Publishes a payload in the flow of the table writes. Never blocks.
     *
     * @param onFailure is called before the future fails, and must not block.
     */
    public CompletableFuture<Void> publish(
        final TopicName topic, final DirectBuffer payload, final Consumer<Throwable> onFailure)
    {
        final LongSupplier offer = () -> client.api().offer(payload, 0, payload.capacity(), topic.number());
        CompletableFuture<Receipt> receipt;
        synchronized (publishing)
        {
            try
            {
                receipt = client.isStarted() ?
                    operations.write(offer, 0, () -> "The invalidation is too long.") :
                    operations.failed(new BackPressureException("The node has not been started."));
            }
            catch (final NodeClosedException ex)
            {
                // The other members clear their caches only much later, so the engine takes what it still can.
                if (offer.getAsLong() > 0)
                {
                    return operations.failed(ex);
                }
                reportClosed(topic);
                receipt = operations.failed(ex);
            }
            catch (final HearsayException ex)
            {
                receipt = operations.failed(ex);
            }
            latestReceipt = receipt;
        }
        return operations.onFailure(receipt, onFailure);
    }

    /** Returns true if the node has ever had another member. */
    public boolean isClustered()
    {
        return hasContactedMember;
    }

    /** Reports an event that concerns a cache or a class. Thread-safe. */
    public void warn(final Warning.Code code, final String subject, final Supplier<String> message)
    {
        if (!conditions.tryRepeat(code, subject.hashCode()))
        {
            conditions.onError(new Warning(code, message.get()).about(subject));
        }
    }

    public List<OwnerView.CacheCounts> counts()
    {
        return allCaches().map(Receiver::counts).toList();
    }

    /** Spring and Hibernate ignore the future, and a closed node no longer calls its error handler. */
    private void reportClosed(final TopicName topic)
    {
        if (!hasReportedClosed)
        {
            hasReportedClosed = true;
            ErrorLogger.BLOCKING.onError(new NodeClosedException("Cannot send an invalidation of " + topic +
                ", because the node is closed. Other members may keep the old value until it expires. Stop " +
                "changing cached data before closing the node."));
        }
    }

    /** Waits until the members have applied the invalidations so far. Returns false and reports it if they have not. */
    public boolean await(final Duration timeout)
    {
        awaitCount.increment();
        if (client.isNew() || client.isStarted() && (isAlone() || client.engine().isInMinority()))
        {
            return false; // The invalidations are sent once there are enough members, whose absence has its own report.
        }

        final long deadlineNs = host.nanoTime() + Math.min(Long.MAX_VALUE / 4, TimeUnit.NANOSECONDS.convert(timeout));
        flush();
        String awaited = "all members had received it";
        BooleanSupplier haveLeasesEnded = () -> false;
        try
        {
            latestReceipt.get(deadlineNs - host.nanoTime(), TimeUnit.NANOSECONDS);

            // A member that has not read the invalidations by the end of its lease bypasses its caches.
            final long confirmedNs = host.nanoTime();
            final long remainingNs = deadlineNs - confirmedNs;
            final long leaseNs = lease.durationNs();
            final long waitNs = Math.min(remainingNs, 2 * leaseNs);
            haveLeasesEnded = () -> leaseNs > 0 && host.nanoTime() - confirmedNs > leaseNs;
            for (final Map.Entry<Member, CompletableFuture<?>> ping : pinger.apply(Duration.ofNanos(waitNs)).entrySet())
            {
                awaited = ping.getKey() + " had applied it";
                ping.getValue().get(confirmedNs + waitNs - host.nanoTime(), TimeUnit.NANOSECONDS);
            }
            return !client.engine().isInMinority();
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
            return false;
        }
        catch (final ExecutionException | TimeoutException ex)
        {
            if (haveLeasesEnded.getAsBoolean())
            {
                return !client.engine().isInMinority();
            }
            operations.report(new Warning(Warning.Code.INVALIDATION_UNCONFIRMED,
                "Stopped waiting for a cache invalidation before " + awaited +
                ", so the old value may still be read. Check the members' health, or wait longer." +
                (ex.getCause() == null ? "" : " The failure was: " + ex.getCause())));
            return false;
        }
    }

    /** Returns the number of calls of {@link #await}, so that tests need not measure their time. */
    public long awaitCount()
    {
        return awaitCount.sum();
    }

    public void onMessage(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final TopicName abandoned = DepartureClears.read(topic, buffer, offset, length);
        if (abandoned != null)
        {
            departures.onDeparture(abandoned, host.nanoTime());
            return;
        }

        final List<Receiver> candidates = caches.isEmpty() ? List.of() : caches.getOrDefault(topic, List.of());
        for (int i = 0; i < candidates.size(); i++)
        {
            final TopicName name = candidates.get(i).topic();
            if (name.matches(topic, buffer, offset, length))
            {
                final int value = name.valueOffset(buffer, offset, length);
                candidates.get(i).onInvalidation(buffer, value, offset + length - value);
            }
        }
    }

    /** Handles a gap in the messages of a node, or of any node if the ID is 0. */
    public void onGap(final long nodeId)
    {
        onMissed(ClearCause.GAP, List.of(client.attachment().members().identityOrEmpty(nodeId)));
    }

    private void onMissed(final ClearCause cause)
    {
        onMissed(cause, List.of(ANY_IDENTITY));
    }

    /** Clears the caches that at least one of the identities may invalidate. */
    private void onMissed(final ClearCause cause, final List<String> identities)
    {
        allCaches().filter(cache -> identities.stream().anyMatch(identity -> mayInvalidate(identity, cache)))
            .forEach(cache -> cache.onMissed(cause));
    }

    private boolean mayInvalidate(final String identity, final Receiver cache)
    {
        return identity.equals(ANY_IDENTITY) || client.connection().mayPublish(identity, cache.topic());
    }

    /** Returns true if an identity may invalidate every cache that another identity may invalidate. */
    private boolean covers(final String identity, final String other)
    {
        return allCaches().allMatch(cache -> mayInvalidate(identity, cache) || !mayInvalidate(other, cache));
    }

    public synchronized void onMember(final Member.Event event, final Member member)
    {
        if (member.nodeId() == client.connection().nodeId())
        {
            self = member;
            removeReplaced(member); // The node's former ID or engine may have been reported as failed.
        }
        else if (event == Member.Event.FAILED)
        {
            if (failed.size() < MAX_FAILED)
            {
                onFailed(member.nodeId(), member.address(), member.identity());
            }
            else
            {
                onFailed(0, "", ANY_IDENTITY); // One entry that is never removed stands for the rest.
            }
        }
        else if (event != Member.Event.LEFT)
        {
            onPresent(member);
        }
        else if (isVersionOne(member))
        {
            allCaches().filter(cache -> mayInvalidate(member.identity(), cache))
                .forEach(cache -> departures.onDeparture(cache.topic(), host.nanoTime()));
        }
    }

    /** A member of version 1.0 does not announce its open caches. Its record lacks an attribute of later versions. */
    private static boolean isVersionOne(final Member member)
    {
        final MemberEntry entry = ((MemberSnapshot)member).entry();
        return entry.startedMs() != 0 && entry.get(MemberEntry.MINORITY).isEmpty();
    }

    private Stream<Receiver> allCaches()
    {
        return caches.values().stream().flatMap(List::stream);
    }

    /** Clears the caches that an identity may invalidate, and starts repeating that. */
    private void onFailed(final long nodeId, final String address, final String identity)
    {
        final long nowNs = host.nanoTime();
        failed.replaceAll((id, other) ->
            covers(identity, other.identity) ? other.cleared(nowNs, FIRST_REPEAT_NS) : other);
        final Failure failure = new Failure(address, identity, nowNs, FIRST_REPEAT_NS);
        failed.put(nodeId, failure);
        onFailures(List.of(failure));
    }

    /** Treats the unreached discovery addresses as one failed member, which is replaced once there are none. */
    private void checkUnreachedSeeds()
    {
        final long version = client.engine().field(EngineField.UNREACHED_SEEDS);
        if (version == unreachedSeedsVersion)
        {
            return;
        }

        unreachedSeedsVersion = version;
        if (version == 0)
        {
            onFailures(List.of(failed.remove(UNREACHED_SEEDS_ID)));
        }
        else
        {
            onFailed(UNREACHED_SEEDS_ID, "", ANY_IDENTITY);
        }
    }

    /**
     * Adds the members that have failed without being listed for this node, such as before it started or attached.
     * Their first interval is as long as their absence, which is about the interval that older nodes have reached.
     */
    private void addEarlierFailures(final long nowNs)
    {
        if (!hasBeenUsable() || nowNs - searchDueNs < 0)
        {
            return;
        }

        final long ageNs = nowNs - usableSinceNs;
        searchDueNs = nowNs + ageNs + FIRST_REPEAT_NS;
        final List<Member> members = client.engine().allMembers();
        final Map<String, Member> lastByAddress = members.stream()
            .collect(Collectors.toMap(Member::address, Function.identity(), BinaryOperator.maxBy(BY_RECENCY)));
        lastByAddress.values().stream()
            .filter(member -> member.state() == Member.State.FAILED && member.lastSeenAt().isPresent())
            .filter(member -> !failed.containsKey(member.nodeId()))
            .sorted(Comparator.comparing((Member member) -> member.lastSeenAt().orElseThrow()).reversed())
            .forEachOrdered(member -> addEarlierFailure(member, ageNs));
    }

    /** Shares the schedule of a later failure if that clears the same caches. */
    private void addEarlierFailure(final Member member, final long ageNs)
    {
        final long absenceMs = host.time() - member.lastSeenAt().orElseThrow().toEpochMilli();
        final long intervalNs = Math.max(FIRST_REPEAT_NS, TimeUnit.MILLISECONDS.toNanos(absenceMs) - ageNs);
        final Failure own = new Failure(member.address(), member.identity(), usableSinceNs, intervalNs);
        failed.put(member.nodeId(), failed.values().stream().filter(other -> covers(other.identity, own.identity))
            .findAny().map(other -> own.cleared(other.clearedNs, other.intervalNs)).orElse(own));
    }

    private void removeReplaced(final Member successor)
    {
        final List<Failure> replaced =
            failed.values().stream().filter(failure -> failure.address.equals(successor.address())).toList();
        if (!successor.address().isEmpty() && failed.values().removeAll(replaced))
        {
            onFailures(replaced);
        }
    }

    private void onFailures(final List<Failure> failures)
    {
        onMissed(ClearCause.MEMBER_FAILURE, failures.stream().map(Failure::identity).distinct().toList());
    }

    private void onPresent(final Member member)
    {
        // A member that returns delivers what it has sent meanwhile, or a gap. One that was replaced never will.
        failed.remove(member.nodeId());
        removeReplaced(member);

        // The members that have left an older cluster before this node reached it cause no gap.
        if (!hasContactedMember && hasBeenUsable() && (self == null || !member.startedAt().isAfter(self.startedAt())))
        {
            onMissed(ClearCause.LATE_CONTACT);
        }
        hasContactedMember = true;
    }

    @Override
    public int doWork(final long nowNs)
    {
        if (usability == Usability.USABLE || !caches.isEmpty())
        {
            update();
        }
        return 0;
    }

    @Override
    public synchronized boolean onTimer(final long nowNs)
    {
        doWork(nowNs);
        if (operations.isAccepting() && client.connection().isConnected())
        {
            checkUnreachedSeeds();
            addEarlierFailures(nowNs);
        }
        if (!failed.isEmpty() && operations.isAccepting())
        {
            onFailures(failed.values().stream().filter(failure -> failure.isDue(nowNs)).toList());
            failed.replaceAll((id, failure) ->
                failure.isDue(nowNs) ? failure.cleared(nowNs, 2 * failure.intervalNs) : failure);
        }
        for (final TopicName topic : departures.pollDue(nowNs))
        {
            allCaches().filter(cache -> topic.equals(cache.topic()) || topic.equals(DepartureClears.ALL_CACHES))
                .forEach(cache -> cache.onMissed(ClearCause.DEPARTURE));
        }
        if (operations.isAccepting())
        {
            flush();
        }
        return false;
    }

    @Override
    public void onPhase(final Phase phase)
    {
        // The members that a node does not reach treat it as failed, and clear their caches anyway.
        if (phase == Phase.FLUSHING && !isAlone() && !client.engine().isInMinority())
        {
            allCaches().filter(cache -> !cache.isClosed()).forEach(unannounced::add);
        }
        else if (phase == Phase.LEAVING && (!flush() || !unannounced.isEmpty()))
        {
            abandonedHandler.run(); // The gap clears the caches of the other members.
        }
    }

    public CacheLease lease()
    {
        return lease;
    }

    @Override
    public boolean drain(final Phase phase)
    {
        final boolean isDone = switch (phase)
        {
            case DRAINING -> flush();
            case FLUSHING -> announceOpenCaches();
            default -> true;
        };
        return isDone || !client.connection().isConnected() || lifecycle.isCloseTimeoutExpired() ||
            lifecycle.elapsedNs() >= Lifecycle.GRACE_NS;
    }

    /** Returns false if back pressure has delayed a notice. */
    private boolean announceOpenCaches()
    {
        unannounced.removeIf(cache ->
        {
            final DirectBuffer notice = DepartureClears.notice(cache.topic(), cache.scheme());
            try
            {
                return client.api().offer(notice, 0, notice.capacity(), cache.topic().number()) !=
                    GossipClient.BACK_PRESSURED;
            }
            catch (final NotAuthorizedException ignore) // This node only reads the cache.
            {
                return true;
            }
        });
        return unannounced.isEmpty();
    }

    /** Returns true if the node has never had contact with a member, although discovery lists other nodes. */
    private boolean isAlone()
    {
        return client.engine().field(EngineField.ALONE) != 0;
    }

    /** Returns true if no cache has an invalidation that it still has to send to a member. */
    private boolean flush()
    {
        if (caches.isEmpty() || isAlone())
        {
            return true;
        }

        boolean isFlushed = true;
        for (final List<Receiver> list : caches.values())
        {
            for (final Receiver cache : list)
            {
                isFlushed &= cache.flush();
            }
        }
        return isFlushed;
    }

    private synchronized boolean update()
    {
        final boolean isNowUsable =
            client.isStarted() && isReceiving.getAsBoolean() && !isAlone() && !client.engine().isInMinority();
        if (isNowUsable && !hasBeenUsable())
        {
            // The events of the members that have synchronized this node may not have been read yet.
            hasContactedMember |= client.engine().field(EngineField.PEERS_LIVE) > 0;
            usableSinceNs = host.nanoTime();
            searchDueNs = usableSinceNs + FIRST_REPEAT_NS;
            final boolean wasUsedBeforeStart = usability == Usability.USED_BEFORE_START;
            usability = Usability.SUSPENDED; // No thread may read a cache before it has been cleared.
            if (hasContactedMember && wasUsedBeforeStart)
            {
                onMissed(ClearCause.LATE_CONTACT);
            }
        }
        if (hasBeenUsable())
        {
            usability = isNowUsable ? Usability.USABLE : Usability.SUSPENDED;
        }
        return isNowUsable;
    }

    private boolean hasBeenUsable()
    {
        return usability.compareTo(Usability.USABLE) >= 0;
    }
}
