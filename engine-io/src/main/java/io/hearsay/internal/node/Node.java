package io.hearsay.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

import io.hearsay.BackPressureException;
import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Gap;
import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.MemberHandler;
import io.hearsay.Receipt;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;

/** Implements {@link Hearsay}. */
public final class Node implements Hearsay
{
    private final Host host;
    private final Conductor conductor;
    private final EngineClient client;

    Node(final NodeOptions options)
    {
        host = options.host();
        conductor = new Conductor(options);
        client = conductor.client;
    }

    @Override
    public Hearsay start()
    {
        conductor.start();
        return this;
    }

    @Override
    public State state()
    {
        return conductor.state();
    }

    @Override
    public Subscription onState(final Consumer<? super State> listener)
    {
        return conductor.states.add(Objects.requireNonNull(listener, "listener"));
    }

    @Override
    public Health health()
    {
        return conductor.health();
    }

    @Override
    public <T> Topic<T> topic(final String name, final Codec<T> codec)
    {
        return new NodeTopic<>(
            TopicName.of(name), codec, client, conductor.operations, conductor.subscriptions, conductor.gaps);
    }

    @Override
    public <V> Table<V> table(final String name, final Codec<V> codec)
    {
        return new NodeTable<>(
            name, codec, client, conductor.operations, conductor.subscriptions, conductor.tableCache);
    }

    @Override
    public <Q, R> Endpoint<Q, R> endpoint(final String name, final Codec<Q> requestCodec, final Codec<R> responseCodec)
    {
        return new NodeEndpoint<>(
            TopicName.of(name), requestCodec, responseCodec, conductor.requester, conductor.responders);
    }

    @Override
    public Subscription onGap(final Consumer<? super Gap> listener)
    {
        return conductor.gaps.add(Objects.requireNonNull(listener, "listener"));
    }

    @Override
    public Member self()
    {
        final GossipEngine engine = conductor.engine();
        final long nodeId = engine == null ? client.nodeId() : engine.nodeId();
        return Stream.concat(allMembers().stream(), conductor.members.present().stream())
            .filter(member -> member.nodeId() == nodeId).findFirst()
            .orElseGet(() -> MemberSnapshot.unknown(nodeId, Member.State.ALIVE));
    }

    @Override
    public List<Member> members()
    {
        return allMembers().stream().filter(Member::isPresent).sorted(MemberSnapshot.OLDEST_FIRST).toList();
    }

    @Override
    public List<Member> formerMembers()
    {
        return allMembers().stream().filter(member -> !member.isPresent()).sorted(MemberSnapshot.OLDEST_FIRST).toList();
    }

    @Override
    public Optional<Member> member(final String name)
    {
        return MemberSnapshot.find(name, allMembers());
    }

    @Override
    public Member oldest()
    {
        return members().stream().findFirst().orElseGet(this::self);
    }

    @Override
    public Subscription onMember(final MemberHandler listener)
    {
        return conductor.members.add(Objects.requireNonNull(listener, "listener"));
    }

    @Override
    public void updateTags(final Map<String, String> tags)
    {
        engine().tags(tags);
    }

    @Override
    public boolean awaitMembers(final int count, final Duration timeout)
    {
        final GossipEngine engine = conductor.engine();
        final long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        return engine == null ?
            client.awaitMembers(count, timeoutNs) : engine.awaitMembers(count, timeoutNs);
    }

    @Override
    public boolean awaitInitialSync(final Duration timeout)
    {
        return client.reservedTable(TableLimits.RESERVED_PREFIX)
            .awaitInitialSync(TimeUnit.NANOSECONDS.convert(timeout));
    }

    GossipEngine engine()
    {
        final GossipEngine engine = conductor.engine();
        if (engine == null)
        {
            throw new IllegalStateException(
                "This node is attached to an engine that it does not own. Use the process that runs the engine.");
        }
        return engine;
    }

    @Override
    public void close()
    {
        conductor.close();
    }

    /** Returns the machine on which this node runs. */
    public Host host()
    {
        return host;
    }

    /** Returns true if the node is running and reads its messages without delay. Does not block. */
    public boolean isReceiving()
    {
        return client.isStarted() && conductor.monitor.isReceiving() && conductor.operations.isAccepting();
    }

    /**
     * Publishes on a topic of this node, in the flow of the table writes. Never blocks. The future fails if the node is
     * not running or applies back pressure.
     *
     * @param onFailure is called before the future fails, and must not block.
     */
    public <T> CompletableFuture<Void> publishInvalidation(
        final Topic<T> topic, final T value, final Consumer<Throwable> onFailure)
    {
        final CompletableFuture<Receipt> receipt = client.isStarted() ?
            ((NodeTopic<T>)topic).publishInvalidation(value) :
            conductor.operations.failed(new BackPressureException("The node has not been started."));
        return conductor.operations.onFailure(receipt, onFailure);
    }

    /** Runs a task with the current time every 50 ms to 1 s, until it returns true. It must not block. */
    public void addTimerTask(final LongPredicate task)
    {
        conductor.timerTasks.add(task);
    }

    /**
     * Returns the members in the engine's status table, which is empty while there is no engine. That table has a fixed
     * size, so the membership events supply any live members that do not fit.
     */
    private List<Member> allMembers()
    {
        final GossipEngine engine = conductor.engine();
        final List<Member> listed = engine == null ? client.members() : engine.members();
        return listed.isEmpty() ?
            listed : Stream.concat(listed.stream(), conductor.members.present().stream()).distinct().toList();
    }
}
