package io.hearsay.internal.sim.swarm;

import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.MemberUnreachableException;
import io.hearsay.Table;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.check.History;
import io.hearsay.internal.sim.check.Interval;
import io.hearsay.internal.sim.check.NodeHistory;
import io.hearsay.internal.sim.check.Operation;
import io.hearsay.internal.sim.check.Responder;
import io.hearsay.internal.sim.check.Subscriber;
import org.agrona.LangUtil;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The service on each simulated node. It uses only the public API and records everything that it observes. */
final class Application
{
    static final String TOPIC = "events";
    static final String TABLE = "values";

    /** The places where Hearsay calls application code. */
    enum Callback
    {
        LISTENER, SECOND_LISTENER, RESPONDER, WATCHER, MEMBER_LISTENER, DEPENDENT_STAGE, ERROR_HANDLER
    }

    private static final int TASKS_PER_CYCLE = 256;
    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final History history;
    private final NodeHistory node;
    private final SimulatedHost host;
    private final LongSupplier clock;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Map<Callback, Runnable> injected = new EnumMap<>(Callback.class);
    private final Map<String, String> watchedTable = new TreeMap<>();
    private final Set<Long> addressedIds = new HashSet<>();
    private final Hearsay hearsay;
    private final Table<String> table;
    private long sampleNs;
    private Application awaitedByResponder;
    private long blockedUntilNs;
    private boolean isClosed;

    Application(final History history, final NodeHistory node, final SimulatedHost host, final LongSupplier clock)
    {
        this.history = history;
        this.node = node;
        this.host = host;
        this.clock = clock;
        hearsay = Hearsay.builder().onError(this::onError).build();
        table = hearsay.table(TABLE);
        registerListeners(node.subscribe("the listener", true, nowNs()));
        registerResponders();
        hearsay.start();
        node.addNodeId(hearsay.engine().nodeId());
        host.tryRun(this::doWork, tasks::clear);
    }

    private void registerListeners(final Subscriber subscriber)
    {
        hearsay.onMember((event, member) ->
        {
            subscriber.add(new Subscriber.MemberChange(nowNs(), event, member.nodeId()));
            if (isAddressKnown(member))
            {
                addressedIds.add(member.nodeId());
            }
        });
        hearsay.onGap(gap -> subscriber.add(new Subscriber.GapNotice(nowNs(), gap.nodeId(), gap.count(), gap.cause())));
        hearsay.topic(TOPIC).subscribe(message ->
        {
            if (!host.isDead())
            {
                subscriber.add(new Subscriber.Delivery(
                    nowNs(), history.find(message.value()), message.sender().nodeId(), isKnown(message.sender())));
                enter(Callback.LISTENER);
            }
        });
        table.watch(change ->
        {
            watchedTable.compute(change.key(), (ignore, previous) -> change.newValue());
            enter(Callback.WATCHER);
        });
        hearsay.topic(TOPIC).subscribe(message -> enter(Callback.SECOND_LISTENER));
        hearsay.onMember((event, member) -> enter(Callback.MEMBER_LISTENER));
    }

    private void registerResponders()
    {
        hearsay.endpoint(Responder.ECHO.name()).serveSync(request ->
        {
            history.find(request.value()).onExecuted();
            enter(Callback.RESPONDER);
            return request.value();
        });
        hearsay.endpoint(Responder.RETURNING_NOTHING.name()).serveSync(request -> null);
        hearsay.endpoint(Responder.THROWING.name()).serveSync(request ->
        {
            throw new IllegalStateException(Responder.THROWING.reason());
        });
    }

    NodeHistory node()
    {
        return node;
    }

    SimulatedHost host()
    {
        return host;
    }

    Hearsay hearsay()
    {
        return hearsay;
    }

    long blockedUntilNs()
    {
        return blockedUntilNs;
    }

    boolean hasMoved()
    {
        return !host.address().equals(host.transport().address());
    }

    /** Returns true if this process has learned the address of another one, directly or from its member entry. */
    boolean hasAddressOf(final Application other)
    {
        return addressedIds.stream().anyMatch(other.node::hasNodeId) || node.isRunning() &&
            hearsay.engine().members().stream().filter(Application::isAddressKnown).map(Member::nodeId)
            .anyMatch(other.node::hasNodeId);
    }

    private static boolean isAddressKnown(final Member member)
    {
        return !member.address().isEmpty() || member.lastSeenAt().isPresent();
    }

    /** With certificates, each message must come with the identity of its sender. */
    private boolean isKnown(final Member sender)
    {
        return sender != null &&
            (host.property(EngineProperty.CERTIFICATES.key()) == null || !sender.identity().isEmpty());
    }

    boolean isIdle()
    {
        return tasks.isEmpty();
    }

    void publish(final int count, final int length)
    {
        for (int i = 0; i < count; i++)
        {
            submit(() ->
            {
                final Operation operation = begin(Operation.Type.PUBLISH, TOPIC, length);
                track(operation, hearsay.topic(TOPIC).publish(operation.payload()));
            });
        }
    }

    void put(final String key, final int length)
    {
        write(Operation.Type.PUT, key, length, value -> table.put(key, value));
    }

    /** Puts a value with a time to live, which must be either shorter than 20 s or longer than the scenario. */
    void put(final String key, final int length, final Duration ttl)
    {
        final Operation.Type type = ttl.toSeconds() < 20 ? Operation.Type.PUT_EXPIRING : Operation.Type.PUT;
        write(type, key, length, value -> table.put(key, value, ttl));
    }

    void putEphemeral(final String key, final int length)
    {
        write(Operation.Type.PUT_EPHEMERAL, key, length, value -> table.putEphemeral(key, value));
    }

    void remove(final String key)
    {
        write(Operation.Type.REMOVE, key, 0, value -> table.remove(key));
    }

    /** Puts and removes distinct keys, which are long so that their tombstones are soon purged. */
    void churnKeys(final int count)
    {
        history.onKeyChurn();
        final String prefix = "churn-" + history.operations.size() + "-" + node + "-".repeat(200);
        for (int i = 0; i < count; i++)
        {
            put(prefix + i, 10);
            remove(prefix + i);
        }
    }

    /** Returns the entries of this node's replica. */
    Map<String, String> values()
    {
        final Map<String, String> values = new TreeMap<>();
        table.asMap().forEach(values::put);
        return values;
    }

    boolean isDegraded()
    {
        return hearsay.engine().counter("table-degraded") != 0;
    }

    private void write(
        final Operation.Type type, final String key, final int length,
        final Function<String, CompletableFuture<?>> action)
    {
        submit(() ->
        {
            final Operation operation = begin(type, key, length);
            final String before = table.get(key);
            operation.onReplacing(before == null ? null : history.find(before));
            track(operation, action.apply(operation.payload()));
            if (type == Operation.Type.PUT)
            {
                node.ownReads.add(new NodeHistory.OwnRead(operation, before, table.get(key)));
            }
        });
    }

    void request(final Application target, final Responder responder, final int length)
    {
        submit(() -> sendRequest(target, responder, length));
    }

    /** Makes the next call of a callback block. */
    void block(final Callback callback, final Duration duration)
    {
        history.onDisruption(nowNs());
        injected.put(callback, () ->
        {
            final Interval period = new Interval(nowNs(), nowNs() + duration.toNanos());
            blockedUntilNs = Math.max(blockedUntilNs, period.endNs());
            if (callback != Callback.DEPENDENT_STAGE && callback != Callback.ERROR_HANDLER)
            {
                node.blockedListeners.add(period);
            }
            host.pause(duration.toNanos());
        });
    }

    /** Makes the next call of a callback throw, even a checked exception or an error. */
    void fail(final Callback callback, final Function<String, Throwable> factory)
    {
        if (callback == Callback.RESPONDER)
        {
            history.onDisruption(nowNs());
        }
        injected.put(callback, () -> LangUtil.rethrowUnchecked(factory.apply(Responder.THROWING.reason())));
    }

    /**
     * Makes the next call of a callback send a request and wait for its outcome. A request handler serves one request
     * at a time, so handlers that wait for each other are a fault of the application that only a timeout resolves.
     */
    void joinIn(final Callback callback, final Application target)
    {
        injected.put(callback, () ->
        {
            final boolean isResponder = callback == Callback.RESPONDER;
            awaitedByResponder = isResponder ? target : awaitedByResponder;
            if (isResponder && isResponderDeadlocked())
            {
                history.onDisruption(nowNs());
            }
            final long startNs = nowNs();
            sendRequest(target, Responder.ECHO, 16).handle((result, error) -> result).join();
            if (callback != Callback.DEPENDENT_STAGE && callback != Callback.ERROR_HANDLER)
            {
                node.waitingListeners.add(new Interval(startNs, nowNs()));
            }
            awaitedByResponder = isResponder ? null : awaitedByResponder;
        });
    }

    private boolean isResponderDeadlocked()
    {
        return Stream.iterate(awaitedByResponder, Objects::nonNull, other -> other.awaitedByResponder)
            .limit(history.nodes.size()).anyMatch(other -> other == this);
    }

    /** Discards the injected faults and the operations that have not begun. */
    void cancelPending()
    {
        injected.clear();
        tasks.clear();
    }

    void close()
    {
        node.onClosing(nowNs());
        cancelPending();
        submit(() ->
        {
            hearsay.close();
            isClosed = true;
            node.onClosed(nowNs());
        });
    }

    void kill()
    {
        node.addNodeId(hearsay.engine().nodeId());
        node.onKilled(nowNs());
        cancelPending();
        host.kill();
    }

    /** Returns true once the process has released its address and files. */
    boolean hasEnded()
    {
        return isClosed || host.isDead();
    }

    void recordFinalState()
    {
        if (node.isRunning())
        {
            node.onFinished(new NodeHistory.Snapshot(
                hearsay.members().stream().map(Member::nodeId).collect(Collectors.toSet()),
                values(),
                watchedTable,
                hearsay.health().problems()));
        }
        else if (isClosed && blockedUntilNs < nowNs())
        {
            node.onThreadsAfterClose(host.threadCount());
        }
    }

    private CompletableFuture<String> sendRequest(final Application target, final Responder responder, final int length)
    {
        final Operation operation = begin(Operation.Type.REQUEST, responder.name(), length);
        final String id = HexFormat.of().toHexDigits(target.hearsay.engine().nodeId());
        final Endpoint<String, String> endpoint = hearsay.endpoint(responder.name());
        final CompletableFuture<String> response = hearsay.member(id)
            .map(member -> endpoint.request(member, operation.payload(), History.REQUEST_TIMEOUT))
            .orElseGet(() -> CompletableFuture.failedFuture(new MemberUnreachableException("No member matches " + id)));
        track(operation, response);
        return response;
    }

    private Operation begin(final Operation.Type type, final String key, final int length)
    {
        return history.begin(node, type, key, length, nowNs());
    }

    private void track(final Operation operation, final CompletableFuture<?> future)
    {
        future.whenComplete((result, error) ->
        {
            if (error == null)
            {
                operation.succeed(nowNs(), result instanceof String response ? response : null);
            }
            else
            {
                operation.fail(nowNs(), error.toString());
            }
            enter(Callback.DEPENDENT_STAGE);
        });
    }

    private void submit(final Runnable task)
    {
        tasks.add(task);
        host.wake();
    }

    private int doWork()
    {
        if (nowNs() >= sampleNs && node.isRunning())
        {
            sampleNs = nowNs() + SAMPLE_INTERVAL_NS;
            node.addNodeId(hearsay.engine().nodeId());
            if (nowNs() < blockedUntilNs)
            {
                node.health.add(new NodeHistory.HealthSample(nowNs(), hearsay.health().problems()));
            }
        }

        int work = 0;
        while (work < TASKS_PER_CYCLE && !tasks.isEmpty())
        {
            tasks.remove().run();
            work++;
        }
        return isClosed ? Host.TERMINATED : work;
    }

    private void onError(final Throwable error)
    {
        if (!host.isDead())
        {
            node.errors.add(new NodeHistory.ErrorReport(nowNs(), error));
            enter(Callback.ERROR_HANDLER);
        }
    }

    private void enter(final Callback callback)
    {
        final Runnable fault = injected.remove(callback);
        if (fault != null)
        {
            fault.run();
        }
    }

    private long nowNs()
    {
        return clock.getAsLong();
    }

    @Override
    public String toString()
    {
        return node.toString();
    }
}
