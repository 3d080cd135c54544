package io.hearsay;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.hearsay.internal.node.NodeBuilder;
import io.hearsay.internal.node.callback.DirectCallbacks;

/**
 * A cluster node. Build it, register its listeners, and then start it:
 * <pre>{@code
 * Hearsay node = Hearsay.builder().nodeName("pricing-3").discovery("10.0.0.5:7400").keyFile(path).build();
 * Topic<Order> orders = node.topic("orders", Codec.json(Order.class));
 * orders.subscribe(message -> book.add(message.value()));
 * node.start();
 * orders.publish(order).thenRun(() -> log.info("Every member has the order."));
 * }</pre>
 * All methods are thread-safe and may be called from callbacks. Invalid arguments cause an exception immediately, and
 * all other failures of an asynchronous operation complete its future.
 * <p>
 * Each listener and request handler is called in order and one event at a time, on a pool of threads or on its own
 * executor. Different listeners run concurrently, so state that they share must be thread-safe. A slow or blocked
 * callback delays no other callback, and may wait for a future. If it blocks for more than a second, the node's
 * {@linkplain #health() health} has a notice. The node becomes {@linkplain State#DEGRADED degraded} only if the
 * callback keeps requesters or publishers waiting, or loses messages. Anything that a callback throws goes to the
 * {@linkplain HearsayBuilder#errorHandler error handler}. A callback can trade this isolation for lower latency with
 * {@link #directExecutor()}.
 */
public interface Hearsay extends AutoCloseable
{
    /** The stage of a node's lifecycle. */
    enum State
    {
        /** The node has been built, but not started. */
        CREATED,

        /** The node delivers messages, but has not yet received the existing tables, for example from a seed. */
        SYNCING,

        /** The node has finished its initial sync and is healthy. */
        RUNNING,

        /** The node has a {@linkplain Hearsay#health() problem} from which it can recover. */
        DEGRADED,

        /** The node is closing or has closed, because {@link Hearsay#close()} was called. */
        CLOSED,

        /** The node could not start, or has stopped permanently because of an error. */
        FAILED
    }

    /**
     * Creates a builder that starts from the <code>hearsay.*</code> system properties and the default options.
     *
     * @return a new builder.
     * @throws IllegalArgumentException if a system property is unknown or invalid.
     * @throws IllegalStateException if a required JVM flag is missing.
     */
    static HearsayBuilder builder()
    {
        return new NodeBuilder();
    }

    /**
     * Returns the executor that makes a topic listener, table listener or request handler <em>direct</em>: the callback
     * and its codec run on the engine thread, which saves the handoffs to another thread and back.
     * <pre>{@code
     * pings.subscribe(ping -> pongs.publish(ping.value()), Hearsay.directExecutor());
     * }</pre>
     * <b>A direct callback must be short and must not block</b>, because the node neither sends nor receives while it
     * runs. A call that takes 100 ms or more is reported to the error handler. Hearsay does not wait in such a call:
     * <ul>
     * <li>Back pressure rejects an operation immediately, as if {@link HearsayBuilder#maxBlockTime} were zero.</li>
     * <li>{@link #close()} begins the shutdown and returns.</li>
     * <li>Any other method that would wait throws an {@link IllegalStateException}. This includes {@link #start()}, and
     * <code>join</code> and <code>get</code> on Hearsay's incomplete futures and their dependent stages.</li>
     * </ul>
     * Ordering, gaps, exceptions and unsubscribing work as for any other callback, and futures still complete on their
     * own threads. The node's pool makes the calls, under the same rules, for messages that are read from the journal,
     * and if the node is attached to another engine or its engine has stopped.
     *
     * @return a thread-safe executor that nodes recognize by its identity, so it must not be wrapped. Its
     *     <code>execute</code> method runs a task on the calling thread.
     */
    static Executor directExecutor()
    {
        return DirectCallbacks.EXECUTOR;
    }

    /**
     * Joins the cluster without waiting for other members. Listeners that were added earlier receive every message that
     * this node receives, including the messages that a node with a journal fetches after a restart.
     *
     * @return this node.
     * @throws IllegalArgumentException if a key or certificate file is invalid.
     * @throws IllegalStateException if the node was started before, its directory is in use, or there is no engine to
     *     attach to, or if the caller is a {@linkplain #directExecutor() direct callback}.
     * @throws java.io.UncheckedIOException if a socket or file cannot be opened, such as a port that is in use.
     * @throws NodeClosedException if the node is closed.
     */
    Hearsay start();

    /**
     * Returns the current stage of this node's lifecycle.
     *
     * @return the state.
     */
    State state();

    /**
     * Adds a listener for this node's state. A state that lasts less than 50 ms may not be reported.
     *
     * @param listener receives the first state after the node has started, and then each change.
     * @return the subscription.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription onState(Consumer<? super State> listener);

    /**
     * Lists the problems that prevent this node from delivering or storing data, such as a blocked request handler, a
     * stuck engine, a failed journal or a full table. The reachability of other members is not considered.
     *
     * @return the current health.
     */
    Health health();

    /**
     * Lists this node's {@linkplain SubscriptionOptions#durable(String) durable subscriptions}, including the stored
     * positions that have no listener.
     *
     * @return an immutable list in the order of topic and name, which is empty before the node has started.
     */
    List<DurableSubscriptionStatus> durableSubscriptions();

    /**
     * Returns a topic for text messages.
     *
     * @param name the name, 1 to 200 bytes in UTF-8. It is not a pattern, so <code>*</code> has no special meaning.
     * @return the topic.
     * @throws IllegalArgumentException if the name is empty or too long.
     * @see #topicsWithPrefix(String, Codec)
     */
    default Topic<String> topic(final String name)
    {
        return topic(name, Codec.text());
    }

    /**
     * Returns a topic.
     *
     * @param <T>   the type of the values.
     * @param name  the name, 1 to 200 bytes in UTF-8. It is not a pattern, so <code>*</code> has no special meaning.
     * @param codec converts the values.
     * @return the topic.
     * @throws IllegalArgumentException if the name is empty or too long.
     * @see #topicsWithPrefix(String, Codec)
     */
    <T> Topic<T> topic(String name, Codec<T> codec);

    /**
     * Works like {@link #topicsWithPrefix(String, Codec)} for text messages.
     *
     * @param prefix the start of the names.
     * @return the topics.
     * @throws IllegalArgumentException if the prefix is too long, or starts with <code>hearsay.</code>.
     */
    default TopicSet<String> topicsWithPrefix(final String prefix)
    {
        return topicsWithPrefix(prefix, Codec.text());
    }

    /**
     * Returns all topics whose names start with a prefix, so that one listener can subscribe to them.
     *
     * @param <T>    the type of the values.
     * @param prefix the start of the names, up to 200 bytes in UTF-8. It is compared literally, so <code>book.</code>
     *     matches <code>book.eur.usd</code>, and <code>*</code> has no special meaning. An empty prefix selects all
     *     topics of the application.
     * @param codec  converts the values of all these topics.
     * @return the topics.
     * @throws IllegalArgumentException if the prefix is too long, or starts with <code>hearsay.</code>.
     */
    <T> TopicSet<T> topicsWithPrefix(String prefix, Codec<T> codec);

    /**
     * Returns a replicated table of text values.
     *
     * @param name the name, 1 to 255 bytes in UTF-8.
     * @return the table.
     * @throws IllegalArgumentException if the name is empty or too long, or starts with <code>hearsay.</code>.
     */
    default Table<String> table(final String name)
    {
        return table(name, Codec.text());
    }

    /**
     * Returns a replicated table.
     *
     * @param <V>   the type of the values.
     * @param name  the name, 1 to 255 bytes in UTF-8.
     * @param codec converts the values.
     * @return the table.
     * @throws IllegalArgumentException if the name is empty or too long, or starts with <code>hearsay.</code>.
     */
    <V> Table<V> table(String name, Codec<V> codec);

    /**
     * Returns an endpoint whose requests and responses are text.
     *
     * @param name the name, 1 to 200 bytes in UTF-8.
     * @return the endpoint.
     * @throws IllegalArgumentException if the name is empty or too long.
     */
    default Endpoint<String, String> endpoint(final String name)
    {
        return endpoint(name, Codec.text(), Codec.text());
    }

    /**
     * Returns an endpoint. Endpoints and topics have separate names.
     *
     * @param <Q>           the type of the requests.
     * @param <R>           the type of the responses.
     * @param name          the name, 1 to 200 bytes in UTF-8.
     * @param requestCodec  converts the requests.
     * @param responseCodec converts the responses.
     * @return the endpoint.
     * @throws IllegalArgumentException if the name is empty or too long.
     */
    <Q, R> Endpoint<Q, R> endpoint(String name, Codec<Q> requestCodec, Codec<R> responseCodec);

    /**
     * Opens a file store, of which this node keeps a complete copy in a directory. The node offers the files that the
     * directory already has, and fetches the others once it has started.
     *
     * @param name      the name that identifies the store on all nodes: 1 to 100 ASCII letters, digits, dots,
     *     underscores or hyphens.
     * @param directory a directory for only this store and this node. It is created if necessary.
     * @return the store, which is the same object for repeated calls until it is closed.
     * @throws IllegalArgumentException if the name is invalid.
     * @throws IllegalStateException if the directory is in use or belongs to another store or a later release, or if
     *     this node has the store open in another directory.
     * @throws java.io.UncheckedIOException if the directory cannot be created or read.
     * @throws NodeClosedException if the node is closed.
     */
    FileStore files(String name, Path directory);

    /**
     * Creates a candidate for a role, which one candidate in the cluster holds at a time. The candidacy begins once the
     * node is running, and lasts until the candidate or the node is closed.
     *
     * @param name the name, 1 to 200 bytes in UTF-8.
     * @return a new candidate, even if this node already has one for the role.
     * @throws IllegalArgumentException if the name is empty or too long.
     * @throws NodeClosedException if the node is closed.
     * @throws NotAuthorizedException if the node has started, and may not write tables.
     */
    Role role(String name);

    /**
     * Returns counters whose totals cover the whole cluster. All calls with the same name and window share the totals.
     *
     * @param name   the name, 1 to 200 bytes in UTF-8.
     * @param window the time after which the totals restart from 0, from a second to a day in whole milliseconds.
     * @return the counters.
     * @throws IllegalArgumentException if the name or the window is invalid.
     */
    Counters counters(String name, Duration window);

    /**
     * Adds a listener for the gaps of all topics, which are ranges of lost messages. It is not ordered relative to the
     * topics' listeners, so use {@link SubscriptionOptions#gapHandler} to reload state. The error handler also receives
     * a {@link GapException}, at most once per second for each {@link GapCause}.
     *
     * @param listener typically logs or counts the gaps.
     * @return the subscription.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription onGap(Consumer<? super Gap> listener);

    /**
     * Returns the member that this node represents.
     *
     * @return a snapshot of the local member.
     * @throws IllegalStateException if the node has not been started.
     */
    Member self();

    /**
     * Lists the live members, including this one.
     *
     * @return a snapshot with the oldest member first, which is empty if this node is closed or detached.
     * @throws IllegalStateException if the node has not been started.
     */
    List<Member> members();

    /**
     * Lists the members that have left or failed within the last hour.
     *
     * @return a snapshot with the oldest member first.
     * @throws IllegalStateException if the node has not been started.
     */
    List<Member> formerMembers();

    /**
     * Finds a live member. Names need not be unique, because a restarted node can join before its previous process has
     * timed out. A responsive member takes precedence over a suspect member, and then the member that started last.
     *
     * @param name the member's name, its address, or its node ID as 16 hexadecimal digits. With certificates, its
     *     {@linkplain Member#identity() identity} matches instead of its address.
     * @return the member, or an empty result if no live member matches.
     * @throws IllegalStateException if the node has not been started.
     */
    Optional<Member> member(String name);

    /**
     * Returns whether this node is the healthy member that started first, which selects one member for periodic work:
     * <pre>{@code
     * if (node.isOldest())
     * {
     *     deleteExpiredOrders();
     * }
     * }</pre>
     * A degraded member is skipped while a running one exists. A member that this node cannot reach is not skipped
     * while other members reach it.
     * <p>
     * The result is <strong>unsuitable for mutual exclusion</strong>: during an even split, a pause or a change of
     * membership, several members or none may consider themselves the oldest. Nodes that share an engine are one
     * member, so they all get the same result. This method does not block.
     *
     * @return true if this member is the oldest in this node's current view. The result is false until
     *     {@link #awaitInitialSync} would succeed, while this node reaches fewer than half of the members, while an
     *     attached node has no engine, and after {@link #close()}.
     */
    default boolean isOldest()
    {
        return isOldest(member -> true);
    }

    /**
     * Works like {@link #isOldest()}, but considers only some members, such as the instances of one service:
     * <pre>{@code
     * node.isOldest(member -> "billing".equals(member.tags().get("service")))
     * }</pre>
     *
     * @param candidates selects the members to consider. It is called on the calling thread.
     * @return true if this member matches, and no older healthy member does.
     */
    boolean isOldest(Predicate<? super Member> candidates);

    /**
     * Adds a listener for membership changes.
     *
     * @param listener receives {@link Member.Event#JOINED} for each live member, and then each change.
     * @return the subscription.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription onMember(MemberHandler listener);

    /**
     * Replaces this member's {@linkplain Member#tags() tags} asynchronously. Every member, including this member, then
     * reports {@link Member.Event#UPDATED}.
     *
     * @param tags keys of letters, digits or the characters <code>_./-</code>, and values without commas or control
     *     characters. Written as <code>key=value,key=value</code>, they may have up to 512 bytes in UTF-8.
     * @throws IllegalArgumentException if a tag is invalid or the tags are too long.
     * @throws IllegalStateException if the node has not been started, or is attached to an engine that it does not own.
     * @throws NodeClosedException if the node is closed.
     */
    void updateTags(Map<String, String> tags);

    /**
     * Waits until the cluster has at least the given number of live members.
     *
     * @param count   the number of members, including this one.
     * @param timeout the maximum time to wait.
     * @return false on timeout, close or interrupt.
     * @throws IllegalStateException if the node has not been started.
     */
    boolean awaitMembers(int count, Duration timeout);

    /**
     * Waits until this node has received the existing entries of all tables. The sync cannot finish while all seeds are
     * unreachable. The first node of a cluster takes two seconds to conclude that there is nothing to receive.
     *
     * @param timeout the maximum time to wait.
     * @return false on timeout, close or interrupt.
     * @throws IllegalStateException if the node has not been started.
     */
    boolean awaitInitialSync(Duration timeout);

    /**
     * Leaves the cluster, or detaches from the engine. First waits up to {@link HearsayBuilder#closeTimeout} for other
     * members to acknowledge this node's messages, and for those that depend on this node to finish their initial sync
     * or to catch up. When this method returns, all futures from this node are complete. Repeated calls have no effect.
     * <p>
     * The node waits about one second for queued callbacks. It then discards the callbacks that have not started, and
     * interrupts the callbacks that are running on its threads. In a {@linkplain #directExecutor() direct callback},
     * this method only begins the shutdown.
     */
    @Override
    void close();
}
