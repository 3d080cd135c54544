package io.hearsay.internal.node.request;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.hearsay.Member;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.delivery.MemberMap;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.MemberEndpoints;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.node.send.Operations;
import org.agrona.DirectBuffer;

import static io.hearsay.internal.shm.ClientFileDescriptor.MAIN_RING;

/**
 * Advertises this node's endpoints and readiness in its member record, and reads those of other members. A node is
 * ready while it is <code>RUNNING</code>, which implies that no handler is blocked. See {@link MemberEndpoints}.
 * <p>
 * An outdated advertisement is harmless, because its member declines requests. Thread-safe.
 */
public final class EndpointDirectory
{
    /** The time after this node's recovery in which the engine's other nodes may still restore their advertisements. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Host host;
    private final NodeClient client;
    private final Operations operations;
    private final CallbackPool completions;
    private final MemberMap members;
    private final Set<TopicName> served = new LinkedHashSet<>();

    /** Each receives null or the failure once the next advertisement has been settled. */
    private final List<Consumer<Throwable>> unsettled = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private SharedTable table;
    private boolean isClosed;
    private boolean isWithdrawn;

    /** The connection through which the engine has received the current advertisement, or null. */
    private volatile Object advertisedConnection;
    private volatile boolean isOutdated;
    private volatile boolean hasWaiters;
    private volatile boolean isReady;
    private volatile long settledNs;

    private record Waiter(long retryNs, long deadlineNs, CompletableFuture<Void> future)
    {
    }

    public EndpointDirectory(
        final Host host,
        final NodeClient client,
        final Operations operations,
        final CallbackPool completions,
        final MemberMap members)
    {
        this.host = host;
        this.client = client;
        this.operations = operations;
        this.completions = completions;
        this.members = members;
        settledNs = host.nanoTime();
    }

    synchronized void requireCapacity(final TopicName name)
    {
        if (served.size() >= MemberEndpoints.MAX_COUNT)
        {
            throw new IllegalStateException("Cannot serve endpoint \"" + name + "\", because this node already " +
                "serves " + served.size() + " endpoints. Select the operation by a field of the request instead.");
        }
    }

    synchronized void add(final TopicName name, final Consumer<Throwable> onSettled)
    {
        served.add(name);
        unsettled.add(onSettled);
        isOutdated = true;
    }

    synchronized void remove(final TopicName name)
    {
        isOutdated |= served.remove(name);
    }

    /** Stops or resumes advertising the endpoints. */
    public synchronized void withdraw(final boolean value)
    {
        isOutdated |= value != isWithdrawn && !served.isEmpty();
        isWithdrawn = value;
    }

    /**
     * Returns true if another node that shares the engine executes the requests to an endpoint. All these nodes agree,
     * because they read the changes of the member record and the requests in the same order. Only the
     * {@code Conductor} thread may call this method.
     */
    boolean isStandby(final TopicName name)
    {
        return MemberEndpoints.lists(members.entryOf(client.connection().nodeId()), name.number()) && !isServer(name);
    }

    /** Returns true if the member record lists this node for an endpoint, with the conditions of {@link #isStandby}. */
    boolean isServer(final TopicName name)
    {
        return MemberEndpoints.lists(members.entryOf(client.connection().nodeId()), name.number(), client.api().id());
    }

    /** Returns true if a member advertises an endpoint. The local member does so as soon as it has a handler. */
    boolean isServedBy(final TopicName name, final Member member)
    {
        return member.nodeId() == client.connection().nodeId() && isServedLocally(name) ||
            MemberEndpoints.lists(entryOf(member), name.number());
    }

    /** Removes the members that may be this node's previous engine, which cannot execute a request anymore. */
    List<Member> withoutFormerEngine(final List<Member> present)
    {
        final boolean isConnected = client.connection().isConnected();
        final long nodeId = client.connection().nodeId();
        for (int i = 0; i < present.size(); i++)
        {
            if (present.get(i).nodeId() == nodeId)
            {
                if (!isConnected)
                {
                    present.remove(i);
                }
                return present;
            }
        }

        present.clear(); // The list predates the current engine.
        return present;
    }

    /** Returns false if a member's latest record asks requesters to prefer other servers. */
    boolean isReady(final Member member)
    {
        final String ready = entryOf(member).get(MemberEntry.READY);
        return ready.isEmpty() ? isReady : Boolean.parseBoolean(ready);
    }

    private static MemberEntry entryOf(final Member member)
    {
        return ((MemberSnapshot)member).entry();
    }

    /** Sets whether this node is ready. */
    public synchronized void ready(final boolean value)
    {
        isOutdated |= value != isReady && !served.isEmpty() && !isWithdrawn;
        isReady = value;
    }

    private synchronized boolean isServedLocally(final TopicName name)
    {
        return served.contains(name) && !isWithdrawn;
    }

    public synchronized boolean isSynced()
    {
        if (table == null)
        {
            table = client.tables().open(TableLimits.RESERVED_PREFIX);
        }
        return table.awaitInitialSync(0, TimeUnit.NANOSECONDS);
    }

    /** Returns false while a server may be missing because the engine is syncing or restarting. */
    boolean isComplete()
    {
        return isCurrent() && !isSettling();
    }

    private boolean isCurrent()
    {
        return !client.engine().isClosing() && client.connection().isConnected() && isSynced();
    }

    private boolean isSettling()
    {
        return host.nanoTime() - settledNs < 0;
    }

    /** Returns a future that completes once more servers may be known, at the deadline, or when the node closes. */
    synchronized CompletableFuture<Void> whenRetryIsDue(final long deadlineNs)
    {
        final CompletableFuture<Void> future = host.newFuture();
        if (isClosed)
        {
            future.complete(null);
        }
        else
        {
            waiters.add(new Waiter(host.nanoTime() + (isSettling() ? RETRY_INTERVAL_NS : 0), deadlineNs, future));
            hasWaiters = true;
            client.wakePoller();
        }
        return future;
    }

    /** Replaces an outdated advertisement, and releases the waiters that are due. Never blocks. */
    public void doWork(final long nowNs)
    {
        if (client.tables().isRecovering())
        {
            settledNs = nowNs + SETTLE_NS;
        }
        if (advertisedConnection != null && advertisedConnection != client.connection())
        {
            isOutdated = true;
        }
        if (isChanged())
        {
            synchronized (this)
            {
                if (isOutdated && !isClosed && client.connection().isConnected() && !client.tables().isRecovering())
                {
                    advertise();
                }
                final boolean isCurrent = hasWaiters && isCurrent();
                releaseIf(waiter -> isCurrent && nowNs - waiter.retryNs >= 0 || nowNs - waiter.deadlineNs >= 0);
            }
        }
    }

    /** Returns true if {@link #doWork} has something to do. */
    public boolean isChanged()
    {
        return isOutdated && !client.tables().isRecovering() || hasWaiters;
    }

    public synchronized void close()
    {
        isClosed = true;
        served.clear();
        releaseIf(waiter -> true);
    }

    private void releaseIf(final Predicate<Waiter> condition)
    {
        waiters.stream().filter(condition).forEach(waiter -> completions.submit(() -> waiter.future.complete(null)));
        waiters.removeIf(condition);
        hasWaiters = !waiters.isEmpty();
    }

    private void advertise()
    {
        final Object connection = client.connection();
        final List<Integer> topics = isWithdrawn ? List.of() : served.stream().map(TopicName::number).toList();
        final DirectBuffer payload = MemberEndpoints.encode(isReady, topics);
        final long result = client.attachment().offer(
            MAIN_RING, payload, 0, payload.capacity(), BatchFlyweight.MEMBER_TOPIC, GossipClient.RELIABLE);
        if (result < 0)
        {
            return;
        }

        isOutdated = false;
        advertisedConnection = topics.isEmpty() ? null : connection;
        if (!unsettled.isEmpty())
        {
            final List<Consumer<Throwable>> handlers = List.copyOf(unsettled);
            unsettled.clear();
            operations.track(result)
                .whenComplete((receipt, failure) -> handlers.forEach(handler -> handler.accept(failure)));
        }
    }
}
