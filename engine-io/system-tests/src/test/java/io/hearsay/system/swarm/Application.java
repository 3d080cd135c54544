package io.hearsay.system.swarm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.BackPressureException;
import io.hearsay.Change;
import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Member;
import io.hearsay.MemberUnreachableException;
import io.hearsay.Message;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.launch.EmbeddedEngine;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.check.Fault;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.OneWayMessage;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;
import io.hearsay.system.workload.ClientObserver;
import io.hearsay.system.workload.Reads;
import org.agrona.LangUtil;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** The service on each simulated node. It uses only the public API and records everything that it observes. */
final class Application
{
    static final String TABLE = "values";

    /** The places where Hearsay calls application code. */
    enum Callback
    {
        LISTENER, SECOND_LISTENER, RESPONDER, WATCHER, MEMBER_LISTENER, DEPENDENT_STAGE, ERROR_HANDLER;

        /** Returns the topic or endpoint that this callback reads, or else its name. */
        private String target()
        {
            if (this == LISTENER || this == SECOND_LISTENER)
            {
                return Subscriber.EVENTS;
            }
            return this == RESPONDER ? Responder.ECHO.name() : name();
        }

        private boolean isReader()
        {
            return this != DEPENDENT_STAGE && this != ERROR_HANDLER;
        }
    }

    /** The key of a cache entry that is never invalidated, so that only a clear can remove it. */
    private static final String SENTINEL = "sentinel";
    private static final String RESTRICTED = "restricted";
    private static final Pattern NODE_ID = Pattern.compile("\\((\\p{XDigit}{16})\\b");
    private static final int TASKS_PER_CYCLE = 256;
    /** The time that a repair can take on the worst simulated link. */
    private static final long MAX_BYPASS_NS = Fault.lossDelayNs(0.2);
    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final History history;
    private final NodeHistory node;
    private final SimulatedHost host;
    private final LongSupplier clock;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    /** Bulk messages have a separate thread, so that their back pressure does not block the other operations. */
    private final Queue<Runnable> bulkTasks = new ArrayDeque<>();
    private final Map<String, Fault> slowListeners = new HashMap<>();
    private final Map<Callback, Runnable> injected = new EnumMap<>(Callback.class);
    private final Map<String, String> watchedTable = new TreeMap<>();
    private final Map<String, String> watchedPrefix = new TreeMap<>();
    private final Set<Long> addressedIds = new HashSet<>();
    /** The keys that have had a value with a time to live since they were last read without one. */
    private final Set<String> expiringKeys = new TreeSet<>();
    private final Hearsay hearsay;
    private final ClientObserver clientObserver;
    private final Table<String> table;
    private final NearCache<String, String> cache;
    private final StreamRecorder stream;
    private SlowWatcher slowWatcher;
    private String ephemeralKey;
    private long sampleNs;
    /** The latest time at which the cache had the sentinel. */
    private long cachedNs = History.NEVER;
    private long blockedUntilNs;
    private boolean isClosed;

    /** Starts a node. The values are those that its seed has now. The directory is null in a run without clients. */
    Application(
        final History history, final NodeHistory node, final SimulatedHost host, final LongSupplier clock,
        final Map<String, String> seedValues, final Path sharedDirectory, final Consumer<Application> beforeStart)
    {
        this.history = history;
        this.node = node;
        this.host = host;
        this.clock = clock;
        final HearsayBuilder builder = Hearsay.builder().errorHandler(this::onError);
        hearsay = (sharedDirectory == null ? builder : builder.directory(sharedDirectory)).build();
        clientObserver = sharedDirectory == null ? null : new ClientObserver(hearsay, node.clientTraces::add);
        table = hearsay.table(TABLE);
        cache = NearCache.create(hearsay, "cache", Caffeine.newBuilder().executor(Runnable::run));
        hearsay.onState(state -> onState(state, seedValues));
        registerListeners(node.listener());
        registerResponders();
        beforeStart.accept(this);
        hearsay.start();
        stream = new StreamRecorder(history, node, hearsay);
        node.addNodeId(GossipEngine.of(hearsay).nodeId());
        host.start(this::doWork, () -> tasks.isEmpty() && !isClosed ? sampleNs - nowNs() : 0, tasks::clear);
        host.start(
            () -> run(bulkTasks), () -> bulkTasks.isEmpty() && !isClosed ? Long.MAX_VALUE : 0, bulkTasks::clear);
    }

    private void onState(final Hearsay.State state, final Map<String, String> seedValues)
    {
        if (state == Hearsay.State.RUNNING && node.readyNs() == History.NEVER && node.isRunning())
        {
            node.onReady(nowNs());
            seedValues.forEach((key, value) ->
            {
                if (!value.equals(table.get(key)))
                {
                    node.writesMissingWhenReady.add(history.find(value));
                }
            });
        }
    }

    private void registerListeners(final Subscriber subscriber)
    {
        hearsay.onMember((event, member) ->
        {
            final boolean isSelf = member.name().equals(node.toString());
            if (isSelf)
            {
                node.addNodeId(member.nodeId());
            }
            subscriber.add(
                new Subscriber.MemberChange(nowNs(), event, member.nodeId(), isSelf ? "" : member.address()));
            if (isAddressKnown(member))
            {
                addressedIds.add(member.nodeId());
            }
        });
        hearsay.topic(Subscriber.EVENTS).subscribe(
            message -> onMessage(message, () -> enter(Callback.LISTENER)), recordingGaps(Subscriber.EVENTS));
        hearsay.topic(Subscriber.BULK)
            .subscribe(message -> onMessage(message, () -> {}), recordingGaps(Subscriber.BULK));
        for (final String topic : List.of(OneWayMessage.SHORT_TOPIC, OneWayMessage.LONG_TOPIC))
        {
            hearsay.topic(topic).subscribe(message -> node.oneWayArrivals.add(new OneWayMessage.Arrival(
                history.oneWayMessages.get(Integer.parseInt(message.value().strip())), message.sender().nodeId())),
                named("listener"));
        }
        table.watch(change ->
        {
            watchedTable.compute(change.key(), (ignore, previous) -> change.newValue());
            onSeen(NodeHistory.Sighting.Kind.WATCHED_AS_NEW, change.newValue());
            onSeen(
                NodeHistory.Sighting.Kind.WATCHED_AS_EXPIRED,
                change.cause() == Change.Cause.EXPIRED ? change.oldValue() : null);
            enter(Callback.WATCHER);
        });
        table.watch(
            NodeHistory.KEY_PREFIX, change -> watchedPrefix.compute(change.key(), (ignore, old) -> change.newValue()));
        hearsay.topic(Subscriber.EVENTS).subscribe(message -> enter(Callback.SECOND_LISTENER), named("second"));
        hearsay.onMember((event, member) -> enter(Callback.MEMBER_LISTENER));
        if (host.property(EngineProperty.AUTHORIZATION_FILE.key()) != null)
        {
            hearsay.topic(RESTRICTED).subscribe(message -> node.unauthorizedDeliveries.add(nowNs()));
        }
    }

    private void onSeen(final NodeHistory.Sighting.Kind kind, final String value)
    {
        final Operation put = value == null || host.isDead() ? null : history.find(value);
        if (put != null && put.type() == Operation.Type.PUT_EXPIRING)
        {
            node.sightings.add(new NodeHistory.Sighting(kind, put, nowNs()));
            expiringKeys.add(put.key());
        }
    }

    /** Publishes a message that only this node's missing rules allow. */
    void publishRestricted(final int length)
    {
        submit(() -> hearsay.topic(RESTRICTED).tryPublish("x".repeat(length)));
    }

    private SubscriptionOptions named(final String name)
    {
        return node.hasJournal() ? SubscriptionOptions.defaults().durable(name) : SubscriptionOptions.defaults();
    }

    private SubscriptionOptions recordingGaps(final String topic)
    {
        return named("listener").gapHandler(gap ->
            node.listener().add(new Subscriber.GapNotice(nowNs(), gap.nodeId(), gap.count(), gap.cause(), topic)));
    }

    private void onMessage(final Message<String> message, final Runnable work)
    {
        if (host.isDead())
        {
            return;
        }

        final Operation operation = history.find(message.value());
        node.listener().add(
            new Subscriber.Delivery(nowNs(), operation, message.sender().nodeId(), isKnown(message.sender())));
        if (message.isRedelivered())
        {
            node.listener().markAsRedelivered(operation);
        }
        node.listener().process(operation, () ->
        {
            work.run();
            takeTime(message.topic());
        }, () -> !host.isDead());
    }

    private void takeTime(final String topic)
    {
        final Fault slowness = slowListeners.get(topic);
        if (slowness != null && nowNs() < slowness.period().endNs())
        {
            host.pause(slowness.amountNs());
        }
    }

    private void registerResponders()
    {
        hearsay.endpoint(Responder.ECHO.name()).serveSync(request ->
        {
            final Operation operation = history.find(request.value());
            operation.onExecuted(node);
            node.executions.add(new NodeHistory.Execution(operation, request.sender().nodeId()));
            enter(Callback.RESPONDER);
            takeTime(Responder.ECHO.name());
            return request.value();
        });
        hearsay.endpoint(Responder.RETURNING_NOTHING.name()).serveSync(request -> null);
        hearsay.endpoint(Responder.THROWING.name()).serveSync(request ->
        {
            throw Responder.inject(IllegalStateException::new);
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

    void onBlocked(final long untilNs)
    {
        blockedUntilNs = Math.max(blockedUntilNs, untilNs);
    }

    boolean hasMoved()
    {
        return node.addresses.size() > 1;
    }

    /** Returns true if this running process has a record with the address at which another process receives. */
    boolean hasCurrentAddressOf(final Application other)
    {
        return ((EmbeddedEngine)GossipEngine.of(hearsay)).allMembers().stream().anyMatch(member ->
            other.node.hasNodeId(member.nodeId()) && member.address().equals(other.host.transport().address()));
    }

    /** Returns true if this process has learned the address of another one from its member entry. */
    boolean hasAddressOf(final Application other)
    {
        return addressedIds.stream().anyMatch(other.node::hasNodeId) || node.isRunning() &&
            ((EmbeddedEngine)GossipEngine.of(hearsay)).allMembers().stream().filter(Application::isAddressKnown)
            .map(Member::nodeId).anyMatch(other.node::hasNodeId);
    }

    /** A member without a record has no name. Its address is only the source of a packet, which is not probed. */
    private static boolean isAddressKnown(final Member member)
    {
        final boolean hasRecord = !member.name().equals(HexFormat.of().toHexDigits(member.nodeId()));
        return hasRecord && (!member.address().isEmpty() || member.lastSeenAt().isPresent());
    }

    /** With certificates, each message must come with the identity of its sender. */
    private boolean isKnown(final Member sender)
    {
        return sender != null &&
            (host.property(EngineProperty.CERTIFICATES.key()) == null || !sender.identity().isEmpty());
    }

    boolean isIdle()
    {
        return tasks.isEmpty() && bulkTasks.isEmpty();
    }

    void publish(final int count, final int length)
    {
        publish(tasks, Subscriber.EVENTS, count, length);
    }

    void publishBulk(final int count, final int length)
    {
        publish(bulkTasks, Subscriber.BULK, count, length);
    }

    private void publish(final Queue<Runnable> queue, final String topic, final int count, final int length)
    {
        for (int i = 0; i < count; i++)
        {
            submit(queue, () ->
            {
                final Operation operation = begin(Operation.Type.PUBLISH, topic, length);
                track(operation, hearsay.topic(topic).publish(operation.payload()));
            });
        }
    }

    void invalidate(final String key)
    {
        history.invalidatedKeys.add(key);
        submit(() -> track(begin(Operation.Type.INVALIDATE, key, 0), cache.invalidate(key)));
    }

    void put(final String key, final int length)
    {
        write(Operation.Type.PUT, key, length, value -> table.put(key, value));
    }

    /** Puts a value with a time to live, which must be either shorter than 20 s or longer than the scenario. */
    void put(final String key, final int length, final Duration ttl)
    {
        final Operation.Type type = ttl.toSeconds() < 20 ? Operation.Type.PUT_EXPIRING : Operation.Type.PUT;
        write(type, key, length, value ->
        {
            history.find(value).expireAfter(ttl);
            return table.put(key, value, ttl);
        });
    }

    void putEphemeral(final String key, final int length)
    {
        ephemeralKey = key;
        write(Operation.Type.PUT_EPHEMERAL, key, length, value -> table.putEphemeral(key, value));
    }

    /** Withdraws the latest ephemeral value if it has not been withdrawn yet, and otherwise the given key. */
    void withdraw(final String otherKey)
    {
        final String key = ephemeralKey == null ? otherKey : ephemeralKey;
        ephemeralKey = null;
        write(Operation.Type.WITHDRAW, key, 0, value -> table.withdraw(key));
    }

    /** Becomes an owner of many keys. */
    void putEphemeral(final List<String> keys, final int length)
    {
        keys.forEach(key -> write(Operation.Type.PUT_EPHEMERAL, key, length, value -> table.putEphemeral(key, value)));
    }

    void withdraw(final List<String> keys)
    {
        keys.forEach(key -> write(Operation.Type.WITHDRAW, key, 0, value -> table.withdraw(key)));
    }

    /** Adds a {@link SlowWatcher}, unless this process has one. */
    void watchSlowly(final Cluster cluster, final boolean choosesKeys)
    {
        if (slowWatcher == null)
        {
            cluster.log(this + " watches the busy keys slowly");
            slowWatcher = new SlowWatcher(cluster, this, choosesKeys);
        }
    }

    void putConstantForClients()
    {
        submit(clientObserver::putConstant);
    }

    void remove(final String key)
    {
        write(Operation.Type.REMOVE, key, 0, value -> table.remove(key));
    }

    /** Puts and removes distinct keys, which are long so that their tombstones are soon purged. */
    void churnKeys(final int count)
    {
        final String prefix = "churn-" + history.operations.size() + "-" + node + "-".repeat(200);
        for (int i = 0; i < count; i++)
        {
            put(prefix + i, 10);
            remove(prefix + i);
        }
    }

    /** Returns the entries of this node's replica, which only its watcher reveals before the initial copy. */
    Map<String, String> values()
    {
        return new TreeMap<>(Reads.withoutWaiting(() -> table.entries(""), watchedTable));
    }

    private String peek(final String key)
    {
        return Reads.withoutWaiting(() -> table.get(key), null);
    }

    /** Returns the entries that this node has now, or has reported to its watcher if it is closing. */
    Map<String, String> latestValues()
    {
        return node.isRunning() ? values() : new TreeMap<>(watchedTable);
    }

    boolean isDegraded()
    {
        return GossipEngine.of(hearsay).counter("table-degraded") != 0;
    }

    private void write(
        final Operation.Type type, final String key, final int length,
        final Function<String, CompletableFuture<?>> action)
    {
        submit(() ->
        {
            final Operation operation = begin(type, key, length);
            final String before = peek(key);
            stream.onWrite(operation);
            track(operation, action.apply(operation.payload()));
            if (type == Operation.Type.PUT)
            {
                node.ownReads.add(new NodeHistory.OwnRead(operation, before, peek(key)));
            }
        });
    }

    void request(final Application target, final Responder responder, final int length)
    {
        submit(() -> sendRequest(target, responder, length));
    }

    /** Sends a one-way message, unless this node does not list the target as a member. */
    void send(final Application target, final int length)
    {
        submit(() -> memberOf(target).ifPresent(member ->
        {
            final OneWayMessage message = new OneWayMessage(
                history.oneWayMessages.size(), OneWayMessage.topicFor(length), node, target.node, nowNs());
            history.oneWayMessages.add(message);
            try
            {
                hearsay.topic(message.topic()).send(member, message.id() + " ".repeat(length));
            }
            catch (final BackPressureException ex)
            {
                node.oneWayLossReports.add(new OneWayMessage.LossReport(target.node, nowNs()));
            }
        }));
    }

    /** Returns true if the latest event about another process has listed it as a member. */
    boolean lists(final Application other)
    {
        return node.presenceOf(other.node).stream().anyMatch(period -> period.endNs() >= nowNs());
    }

    private Optional<Member> memberOf(final Application target)
    {
        return hearsay.member(HexFormat.of().toHexDigits(GossipEngine.of(target.hearsay).nodeId()));
    }

    /** Returns the process whose node ID appears in an exception. */
    private static Optional<NodeHistory> memberNamedIn(final History history, final Throwable error)
    {
        return NODE_ID.matcher(error.toString()).results().findFirst()
            .flatMap(match -> history.nodeOf(HexFormat.fromHexDigitsToLong(match.group(1))));
    }

    /** Records an error that a node has logged or passed to its error handler. */
    static void recordError(final History history, final NodeHistory node, final long nowNs, final Throwable error)
    {
        if (error instanceof MemberUnreachableException)
        {
            node.oneWayLossReports.add(
                new OneWayMessage.LossReport(memberNamedIn(history, error).orElseThrow(), nowNs));
        }
        else
        {
            node.errors.add(new NodeHistory.ErrorReport(nowNs, error));
        }
    }

    void requestInBulk(final Application target, final int count, final int length)
    {
        IntStream.range(0, count).forEach(i -> submit(bulkTasks, () -> sendRequest(target, Responder.ECHO, length)));
    }

    void requestAny(final int length)
    {
        submit(() ->
        {
            final Operation operation = begin(Operation.Type.REQUEST, Responder.ECHO.name(), length);
            operation.onAddressed(null);
            track(
                operation, hearsay.endpoint(operation.key()).requestAny(operation.payload(), History.REQUEST_TIMEOUT));
        });
    }

    /** Makes the listener of a topic or endpoint take a fixed time for each message during a period. */
    void slowDown(final String topic, final Duration perMessage, final Interval period)
    {
        final Fault fault = new Fault(Fault.Kind.SLOW_LISTENER, Set.of(node), period, perMessage.toNanos(), topic);
        slowListeners.put(topic, fault);
        history.faults.add(fault);
    }

    /** Makes the next call of a callback block. */
    void block(final Callback callback, final Duration duration)
    {
        injected.put(callback, () ->
        {
            final Interval period = new Interval(nowNs(), nowNs() + duration.toNanos());
            onBlocked(period.endNs());
            addFault(callback.isReader() ? Fault.Kind.BLOCKED_READER : Fault.Kind.BLOCKED_STAGE, period, callback);
            host.pause(duration.toNanos());
        });
    }

    /** Makes the next call of a callback throw, even a checked exception or an error. */
    void fail(final Callback callback, final Function<String, Throwable> factory)
    {
        injected.put(callback, () ->
        {
            addFault(Fault.Kind.THROWING_CALLBACK, Interval.at(nowNs()), callback);
            LangUtil.rethrowUnchecked(Responder.inject(factory));
        });
    }

    /** Makes the next call of a callback send a request and wait for its outcome. */
    void joinIn(final Callback callback, final Application target)
    {
        injected.put(callback, () ->
        {
            final long startNs = nowNs();
            try
            {
                sendRequest(target, Responder.ECHO, 16).handle((result, error) -> result).join();
            }
            finally
            {
                addFault(
                    callback.isReader() ? Fault.Kind.WAITING_CALLBACK : Fault.Kind.BLOCKED_STAGE,
                    new Interval(startNs, nowNs()), callback);
            }
        });
    }

    private void addFault(final Fault.Kind kind, final Interval period, final Callback callback)
    {
        history.faults.add(new Fault(kind, Set.of(node), period, 0, callback.target()));
    }

    /** Discards the injected faults and the operations that have not begun. */
    void cancelPending()
    {
        injected.clear();
        tasks.clear();
        bulkTasks.clear();
    }

    void close()
    {
        cancelPending();
        submit(() ->
        {
            cache.close();
            hearsay.close();
            isClosed = true;
            host.wake();
            node.onClosed(nowNs());
        });
        node.onClosing(nowNs());
    }

    void kill(final boolean takesHost)
    {
        node.addNodeId(GossipEngine.of(hearsay).nodeId());
        node.onKilled(nowNs());
        cancelPending();
        if (takesHost)
        {
            node.onVanished();
            host.vanish();
        }
        else
        {
            host.kill();
        }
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
                findings()));
            node.prefixViews.add(watchedPrefix);
            node.prefixViews.add(Reads.withoutWaiting(() -> table.entries(NodeHistory.KEY_PREFIX), watchedPrefix));
            if (clientObserver != null)
            {
                clientObserver.recordOwnership(history.clients.stream().map(Object::toString).toList());
            }
        }
        else if (isClosed && blockedUntilNs < nowNs())
        {
            node.onThreadsAfterClose(host.threadCount());
        }
    }

    /** Sends a request, unless this node does not list the target as a member. */
    private CompletableFuture<String> sendRequest(final Application target, final Responder responder, final int length)
    {
        return memberOf(target).map(member ->
        {
            final Operation operation = begin(Operation.Type.REQUEST, responder.name(), length);
            operation.onAddressed(target.node);
            final CompletableFuture<String> response =
                hearsay.endpoint(responder.name()).request(member, operation.payload(), History.REQUEST_TIMEOUT);
            track(operation, response);
            return response;
        }).orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private Operation begin(final Operation.Type type, final String key, final int length)
    {
        return history.begin(node, type, key, length, nowNs());
    }

    private void track(final Operation operation, final CompletableFuture<?> future)
    {
        operation.onReturned(history);
        future.whenComplete((result, error) ->
        {
            recordOutcome(operation, result, error);
            enter(Callback.DEPENDENT_STAGE);
        });
    }

    void recordOutcome(final Operation operation, final Object result, final Throwable error)
    {
        if (error == null)
        {
            operation.succeed(nowNs(), result instanceof String response ? response : null);
            return;
        }
        operation.fail(nowNs(), error);
        if (operation.type() == Operation.Type.REQUEST)
        {
            memberNamedIn(history, error).ifPresent(operation::onFailedAt);
        }
    }

    private void submit(final Runnable task)
    {
        submit(tasks, task);
    }

    private void submit(final Queue<Runnable> queue, final Runnable task)
    {
        if (node.isRunning())
        {
            queue.add(task);
            host.wake();
        }
    }

    private int doWork()
    {
        if (nowNs() >= sampleNs)
        {
            sampleNs = nowNs() + SAMPLE_INTERVAL_NS;
            if (node.isRunning())
            {
                sample();
            }
        }
        return run(tasks);
    }

    /** Returns the health problems, and the notices about durable subscriptions and blocked or slow listeners. */
    private List<String> findings()
    {
        final Health health = hearsay.health();
        final Predicate<String> isDurable = finding -> finding.contains("[DURABLE_");
        assertTrue(health.problems().stream().noneMatch(isDurable), health::toString);
        final Predicate<String> isListener = finding -> finding.matches(".*: a (\\w+ )?listener .*_DELAYED]");
        return Stream.concat(health.problems().stream(), health.notices().stream().filter(isDurable.or(isListener)))
            .toList();
    }

    private void sample()
    {
        stream.poll();
        node.addNodeId(GossipEngine.of(hearsay).nodeId());
        if (nowNs() < blockedUntilNs)
        {
            node.health.add(new NodeHistory.HealthSample(nowNs(), findings()));
        }

        if (slowWatcher != null)
        {
            slowWatcher.sample();
        }
        for (final String key : List.copyOf(expiringKeys))
        {
            expiringKeys.remove(key);
            onSeen(NodeHistory.Sighting.Kind.READ, peek(key));
        }
        if (cache.getIfPresent(SENTINEL) == null && cachedNs != History.NEVER)
        {
            // A node briefly bypasses its caches at its next contact with a publisher that it does not monitor.
            if (cache.stats().size() > 0 && nowNs() - cachedNs < MAX_BYPASS_NS &&
                hearsay.members().size() > MemberRing.NEIGHBOR_COUNT + 1)
            {
                return;
            }
            node.cacheClears.add(new Interval(cachedNs, nowNs()));
        }
        cache.get(SENTINEL, key -> key);
        cachedNs = cache.getIfPresent(SENTINEL) == null ? History.NEVER : nowNs();
        if (history.maxLagNs() > 0)
        {
            for (final String key : history.invalidatedKeys)
            {
                final long loadedNs = Long.parseLong(cache.get(key, ignore -> Long.toString(nowNs())));
                if (loadedNs < nowNs())
                {
                    node.onCacheHit(key, loadedNs, nowNs());
                }
            }
        }
    }

    private int run(final Queue<Runnable> queue)
    {
        int work = 0;
        while (work < TASKS_PER_CYCLE && !queue.isEmpty())
        {
            queue.remove().run();
            work++;
        }
        return isClosed ? Host.TERMINATED : work;
    }

    private void onError(final Throwable error)
    {
        if (!host.isDead())
        {
            recordError(history, node, nowNs(), error);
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
