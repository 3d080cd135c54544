package io.hearsay;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.table.TableLimits;
import org.agrona.DirectBuffer;

/**
 * A cluster node with a high-level API: text messages, callbacks and futures. All methods are thread-safe and may be
 * called from callbacks.
 * <pre>{@code
 * try (Hearsay node = Hearsay.join(new GossipEngine.Context()
 *     .nodeName("pricing-3").passphrase(secret).discovery("10.0.0.5:7400")))
 * {
 *     node.onGap(gap -> reloadLimits());
 *     node.subscribe("limits.changed", message -> apply(message.text()));
 *     node.publish("limits.changed", "EURUSD=1000000").thenRun(() -> log.info("every node has it"));
 * }
 * }</pre>
 * Listeners and responders run on one thread in arrival order, so a slow callback delays the others and eventually
 * applies back pressure to publishers. Anything that a callback throws goes to the error handler. If a callback blocks
 * for more than a second, the node becomes {@linkplain #health() unhealthy} and another thread continues with the other
 * listeners. Each registered listener is always called in order and never concurrently with itself, but state that
 * several listeners share must be thread-safe.
 * <p>
 * Futures are completed on other threads, so a callback or dependent stage can wait for a future without causing a
 * deadlock. The error handler also has a separate thread. Latency-critical applications use {@link #engine()} and a
 * {@link GossipClient} instead.
 */
public final class Hearsay implements AutoCloseable
{
    private final Conductor conductor;
    private final GossipClient client;
    private final TopicNames topics;

    private Hearsay(final Conductor conductor)
    {
        this.conductor = conductor;
        client = conductor.client;
        topics = conductor.topics;
    }

    /**
     * Starts a node and joins the cluster. The node receives messages published after it joins, and the current
     * contents of all replicated tables.
     *
     * @param context the options, which can be used for only one node.
     * @return the running node, which the caller must close.
     * @throws IllegalArgumentException if the options are invalid or set {@link GossipEngine.Context#externalAgent}.
     * @throws RuntimeException if the engine cannot start, as described for {@link GossipEngine#launch}.
     */
    public static Hearsay join(final GossipEngine.Context context)
    {
        if (context.inputs().isExternalAgent)
        {
            throw new IllegalArgumentException("Hearsay.join does not support externalAgent(true): " +
                "use GossipEngine.launch to run the engine on an application thread.");
        }

        final Conductor conductor = new Conductor(context);
        conductor.start();
        return new Hearsay(conductor);
    }

    /**
     * Adds a listener for the messages on a topic, from any node including this node.
     *
     * @param topic   the topic name.
     * @param handler receives each message once, in publisher order, unless a {@linkplain #onGap gap} is reported.
     * @throws IllegalArgumentException if the name has the same hash as another topic name on this node.
     */
    public void subscribe(final String topic, final Consumer<Message> handler)
    {
        conductor.subscriptions.subscribe(topic, topics.numberOf(topic), Objects.requireNonNull(handler, "handler"));
    }

    /**
     * Adds a listener that is notified of gaps, which are ranges of lost messages. The listener is called before any
     * message after the gap is delivered, unless the listener is still blocked in an earlier call. The error handler
     * also receives a summary of the gaps, at most once per second for each {@link GapCause}.
     *
     * @param handler typically clears or reloads the state that the application derives from messages.
     */
    public void onGap(final Consumer<Gap> handler)
    {
        conductor.gaps.add(Objects.requireNonNull(handler, "handler"));
    }

    /**
     * Publishes a message to all nodes. Blocks for at most a second during back pressure.
     *
     * @param topic the topic name.
     * @param text  the message.
     * @return a stage that completes with a receipt when every live member has the message (see
     *     {@link GossipClient#awaitConfirmed}). If delivery is not confirmed, or if fewer than
     *     <code>hearsay.minMembers</code> members have the message, the stage fails with an
     *     {@link IllegalStateException}, at the latest after <code>hearsay.deliveryTimeout</code> +
     *     <code>hearsay.gapTimeout</code> + 10 s (30 s in total by default). The message may be delivered despite a
     *     failure.
     * @throws IllegalArgumentException if the name has the same hash as another topic name on this node.
     */
    public CompletionStage<Receipt> publish(final String topic, final String text)
    {
        final DirectBuffer bytes = Message.encode(text);
        final int number = topics.numberOf(topic);
        return conductor.operations.publish(() -> client.offer(bytes, 0, bytes.capacity(), number));
    }

    /**
     * Sends a request to a member's {@linkplain #onRequest responder}. Blocks for at most a second during back
     * pressure.
     *
     * @param node    the member's name, address, or ID in 16 hexadecimal digits; see {@link Member#find}.
     * @param topic   the topic name, which selects the responder.
     * @param text    the request.
     * @param timeout the maximum time from this call to the response.
     * @return a stage that completes with the response, or fails with an {@link IllegalStateException} that states the
     *     reason. The request fails immediately if the responder is missing, throws, returns null or returns a response
     *     that is too long.
     * @throws IllegalArgumentException if <code>node</code> matches no current member, or if the topic name has the
     *     same hash as another topic name.
     */
    public CompletionStage<String> request(
        final String node, final String topic, final String text, final Duration timeout)
    {
        // Read the member list before checking isClosing(), because closing the node empties the list. If the list were
        // read second, a concurrent close could be misreported as an unknown destination.
        final List<Member> members = members();
        if (members.isEmpty() || conductor.isClosing())
        {
            return conductor.operations.rejected(GossipClient.CLOSED);
        }

        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        return conductor.operations.request(
            Member.find(node, members), topic, topics.numberOf(topic), Message.encode(text), timeoutNs);
    }

    /**
     * Sets the responder for a topic, replacing any previous responder.
     *
     * @param topic     the topic name.
     * @param responder returns the response. If it throws, the requester receives the exception's class and message.
     * @throws IllegalArgumentException if the name has the same hash as another topic name on this node.
     */
    public void onRequest(final String topic, final Function<Message, String> responder)
    {
        conductor.responders.set(topic, topics.numberOf(topic), Objects.requireNonNull(responder, "responder"));
    }

    /**
     * Returns a table that is replicated to every node, including nodes that join later.
     *
     * @param name the table name, 1 to 255 bytes in UTF-8.
     * @return a thread-safe view of the table.
     * @throws IllegalArgumentException if the name is empty or too long, or starts with <code>hearsay.</code>.
     */
    public Table table(final String name)
    {
        return new Table(name);
    }

    /**
     * Lists the cluster members, including this node and members that departed within the last hour.
     *
     * @return a snapshot of the member list, or an empty list if this node is closed.
     */
    public List<Member> members()
    {
        return engine().members();
    }

    /**
     * Adds a listener for membership changes.
     *
     * @param handler receives JOINED for each present member, and then each change.
     */
    public void onMember(final MemberHandler handler)
    {
        conductor.members.add(Objects.requireNonNull(handler, "handler"));
    }

    /**
     * Waits until the cluster has at least the given number of members.
     *
     * @param count   the minimum number of members, including this node.
     * @param timeout the maximum time to wait.
     * @return false on timeout, close or interrupt.
     */
    public boolean awaitMembers(final int count, final Duration timeout)
    {
        return engine().awaitMembers(count, timeout.toNanos());
    }

    /**
     * Waits until this node has received the existing contents of all replicated tables from its peers. See
     * {@link SharedTable#awaitInitialSync}.
     *
     * @param timeout the maximum time to wait.
     * @return false on timeout, close or interrupt.
     */
    public boolean awaitInitialSync(final Duration timeout)
    {
        return client.reservedTable(TopicNames.TABLE_NAME).awaitInitialSync(timeout.toNanos());
    }

    /**
     * Checks whether this node can deliver and store data. The node is unhealthy while a callback is blocked, callbacks
     * lag by more than five seconds, its client is detached, the engine has stopped or is stuck, the journal cannot be
     * written, the table has no space for replicated entries, or the engine directory is missing. The reachability of
     * other members is not considered.
     *
     * @return the current state.
     */
    public Health health()
    {
        return conductor.health();
    }

    /**
     * Returns the underlying engine, for counters, key management and allocation-free clients.
     *
     * @return the engine. Closing it also closes this node.
     */
    public GossipEngine engine()
    {
        return conductor.engine;
    }

    /**
     * Leaves the cluster and closes this node. First waits up to <code>hearsay.closeTimeout</code> for peers to
     * acknowledge the messages that this node published. When this method returns, all futures from this node are
     * complete, and further operations fail. Repeated calls have no effect.
     * <p>
     * While closing, the node waits about one second for queued application callbacks to finish. It then discards the
     * callbacks that have not started, and interrupts the running callbacks. If a callback ignores the interrupt, its
     * thread stays alive until the callback returns.
     */
    @Override
    public void close()
    {
        conductor.close();
    }

    /**
     * A thread-safe replicated table whose keys and values are strings. See {@link SharedTable} for how tables behave.
     */
    public final class Table
    {
        private final SharedTable table;
        private final String name;

        /** Idle views for readers, so that concurrent readers do not wait for each other or for a writer. */
        private final Queue<SharedTable> readers = new ConcurrentLinkedQueue<>();

        private Table(final String name)
        {
            this.name = name;
            table = client.table(name);
        }

        /**
         * Sets the value of a key on all nodes.
         *
         * @param key   at most {@link SharedTable#MAX_KEY_LENGTH} bytes in UTF-8.
         * @param value at most {@link SharedTable#MAX_VALUE_LENGTH} bytes in UTF-8.
         * @return a stage that completes when every live member has the write, or fails as described for
         *     {@link Hearsay#publish}.
         */
        public CompletionStage<Receipt> put(final String key, final String value)
        {
            return write(key, value, () -> table.put(key, value));
        }

        /**
         * Sets a value that expires on all nodes, unless a later write replaces it.
         *
         * @param key   at most {@link SharedTable#MAX_KEY_LENGTH} bytes in UTF-8.
         * @param value at most {@link SharedTable#MAX_VALUE_LENGTH} bytes in UTF-8.
         * @param ttl   the time to live. Each node removes the entry within about 50 ms after this time.
         * @return a stage as described for {@link #put(String, String)}.
         * @throws IllegalArgumentException if the time to live is not positive.
         */
        public CompletionStage<Receipt> put(final String key, final String value, final Duration ttl)
        {
            final DirectBuffer keyBytes = Message.encode(key);
            final DirectBuffer bytes = Message.encode(value);
            final long ttlNs = TimeUnit.NANOSECONDS.convert(ttl);
            return write(
                key, value, () -> table.put(keyBytes, 0, keyBytes.capacity(), bytes, 0, bytes.capacity(), ttlNs));
        }

        /**
         * Sets a value that this node owns, for presence and service discovery. The entry disappears on the other nodes
         * when this node leaves or fails, and returns if this node was only unreachable.
         *
         * @param key   at most {@link SharedTable#MAX_KEY_LENGTH} bytes in UTF-8.
         * @param value at most {@link SharedTable#MAX_VALUE_LENGTH} bytes in UTF-8.
         * @return a stage as described for {@link #put(String, String)}.
         */
        public CompletionStage<Receipt> putEphemeral(final String key, final String value)
        {
            final DirectBuffer keyBytes = Message.encode(key);
            final DirectBuffer bytes = Message.encode(value);
            return write(
                key, value, () -> table.putEphemeral(keyBytes, 0, keyBytes.capacity(), bytes, 0, bytes.capacity()));
        }

        /**
         * Sets many values without waiting for each receipt. The operation is not atomic: readers can see some of the
         * entries before the others, and a failure does not undo earlier entries. Blocks during back pressure, and
         * skips the remaining entries once a write has failed.
         *
         * @param entries the keys and values, which are written in iteration order.
         * @return a stage that completes when every live member has all entries, or fails with the first failure.
         */
        public CompletionStage<Void> putAll(final Map<String, String> entries)
        {
            return conductor.operations.all(
                entries.entrySet().iterator(), entry -> put(entry.getKey(), entry.getValue()));
        }

        /**
         * Removes a key on all nodes. A removal needs no free space in the table.
         *
         * @param key the key to remove.
         * @return a stage that completes when every live member has the removal, or fails as described for
         *     {@link Hearsay#publish}.
         */
        public CompletionStage<Receipt> remove(final String key)
        {
            return write(key, "", () -> table.remove(key));
        }

        /**
         * Reads a value from this node's replica. The result reflects every earlier write through this node.
         *
         * @param key the key to read.
         * @return the value, or null if there is none.
         */
        public String get(final String key)
        {
            return read(reader -> reader.get(key));
        }

        /**
         * Counts the keys in this node's replica. The time taken is proportional to the size of all tables.
         *
         * @return the number of entries that {@link #forEach} would visit.
         */
        public int size()
        {
            return read(SharedTable::size);
        }

        /**
         * Visits the entries of this node's replica in no particular order, including every earlier write through this
         * node. A key that exists during the whole call is visited exactly once, and any other key at most once.
         *
         * @param action receives each key and value on the calling thread. It may use this table.
         */
        public void forEach(final BiConsumer<String, String> action)
        {
            read(reader -> reader.forEach((buffer, keyOffset, keyLength, valueOffset, valueLength) -> action.accept(
                buffer.getStringWithoutLengthUtf8(keyOffset, keyLength),
                buffer.getStringWithoutLengthUtf8(valueOffset, valueLength))));
        }

        /**
         * Adds a listener that receives all current values and then each change. The node keeps a copy of the table on
         * the heap for each listener.
         *
         * @param listener receives the changes, the causes of removals, and the end of the initial snapshot.
         */
        public void watch(final TableListener listener)
        {
            conductor.subscriptions.watch(name, client.table(name), Objects.requireNonNull(listener, "listener"));
        }

        /**
         * Works like {@link #watch}, with a single callback.
         *
         * @param changeHandler receives the key and the value, which is null for a removal.
         */
        public void onChange(final BiConsumer<String, String> changeHandler)
        {
            Objects.requireNonNull(changeHandler, "changeHandler");
            watch(new TableListener()
            {
                @Override
                public void onPut(final String key, final String value)
                {
                    changeHandler.accept(key, value);
                }

                @Override
                public void onRemove(final String key, final RemovalCause cause)
                {
                    changeHandler.accept(key, null);
                }
            });
        }

        private <T> T read(final Function<SharedTable, T> query)
        {
            final SharedTable idle = readers.poll();
            final SharedTable reader = idle == null ? client.table(name) : idle;
            final T result = query.apply(reader);
            readers.add(reader);
            return result;
        }

        private CompletionStage<Receipt> write(final String key, final String value, final LongSupplier action)
        {
            final LongSupplier synchronizedAction = () ->
            {
                synchronized (table)
                {
                    return action.getAsLong();
                }
            };
            return conductor.operations.publish(synchronizedAction, () -> TableLimits.explain(key, value));
        }
    }
}
