package io.hearsay.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Gap;
import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.MemberHandler;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.node.message.Interceptor;
import io.hearsay.internal.node.request.NodeEndpoint;
import io.hearsay.internal.node.table.NodeTable;
import io.hearsay.internal.node.topic.NodeTopic;

/** Implements {@link Hearsay}. */
public final class Node implements Hearsay
{
    private final Host host;
    private final Conductor conductor;
    private final EngineClient client;
    private volatile Interceptor interceptor;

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
            TopicName.of(name), codec, conductor.operations, conductor.subscriptions, conductor.gaps,
            () -> interceptor);
    }

    @Override
    public <V> Table<V> table(final String name, final Codec<V> codec)
    {
        return new NodeTable<>(
            name, codec, client, conductor.operations, conductor.watchers, conductor.tableCache);
    }

    @Override
    public <Q, R> Endpoint<Q, R> endpoint(final String name, final Codec<Q> requestCodec, final Codec<R> responseCodec)
    {
        return new NodeEndpoint<>(
            TopicName.of(name), requestCodec, responseCodec, conductor.requester, conductor.responders,
            () -> interceptor);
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

    public GossipEngine engine()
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

    /** Returns the component through which caches use this node. Throws an exception if the node is closed. */
    public Invalidations invalidations()
    {
        client.requireNotClosed();
        return conductor.invalidations;
    }

    /** Wraps the messages that are sent and processed from now on, on all topics and endpoints. */
    public void intercept(final Interceptor newInterceptor)
    {
        interceptor = newInterceptor;
    }

    /** Returns the implementation of a node, or throws an {@link IllegalArgumentException}. */
    public static Node of(final Hearsay hearsay)
    {
        if (hearsay instanceof Node node)
        {
            return node;
        }
        throw new IllegalArgumentException("This needs a node from Hearsay.builder(), not a proxy or a mock.");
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
