package io.hearsay;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.ids.TopicNumber;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.thread.ServiceTask;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node of the cluster for everyday use: text, callbacks and futures. One thread calls all callbacks, one after the
 * other, so a slow one delays the rest; what it throws goes to the error handler. Any thread may call all methods.
 * <pre>{@code
 * try (Hearsay node = Hearsay.join(new GossipEngine.Context()
 *     .nodeName("pricing-3").passphrase(secret).discovery("10.0.0.5:7400")))
 * {
 *     node.subscribe("limits.changed", message -> apply(message.text()));
 *     node.publish("limits.changed", "EURUSD=1000000").thenRun(() -> log.info("every node has it"));
 * }
 * }</pre>
 * Services that count microseconds use {@link #engine()} and a {@link GossipClient}.
 */
public final class Hearsay implements AutoCloseable
{
    /** Time for which a call waits for room, while other nodes are slower than this one. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int POLL_LIMIT = 64;
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Table with the name of each topic, by its number. */
    private static final String TOPICS = "topics";

    private final GossipEngine engine;
    private GossipClient client;
    private final SharedTable topics;
    private final ErrorHandler errorHandler;
    private final Map<String, Integer> numberByTopic = new ConcurrentHashMap<>();
    private final Map<Integer, String> topicByNumber = new ConcurrentHashMap<>();
    private final Map<Integer, List<Consumer<Message>>> subscribers = new ConcurrentHashMap<>();
    private final Map<Integer, Function<Message, String>> responders = new ConcurrentHashMap<>();
    private final List<MemberHandler> memberHandlers = new CopyOnWriteArrayList<>();
    private final Map<Long, Member> members = new ConcurrentHashMap<>();
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
    private final Wait wait;
    /** Null if the host runs the callbacks. */
    private final Thread thread;
    private volatile boolean isClosed;

    private record Receipt(long position, CompletableFuture<Void> future)
    {
    }

    private record Watcher(SharedTable table, ChangeHandler handler)
    {
    }

    private Hearsay(final GossipEngine.Context context, final EngineInputs inputs)
    {
        errorHandler = inputs.errorHandler == null ? inputs.host.errorHandler() : inputs.errorHandler;
        final ClientContext options = new ClientContext()
            .connectTimeoutNs(0)
            .deliverOwn(true)
            .requestHandler(this::onRequest)
            .memberHandler(this::onMember);
        engine = new EngineLauncher(
            context, resources -> client = GossipClient.connect(resources.directory().path(), options, inputs.host))
            .launch();
        client.awaitMembers(1, 5 * PATIENCE_NS);
        topics = client.table(TOPICS);
        wait = new Wait(engine.host, null);
        final Runnable onFailed = () -> isClosed = true;
        thread = engine.host.runs(this::cycle, onFailed) ? null :
            new ServiceTask(this::run, onFailed, "no callbacks come: restart the node", errorHandler)
                .start("hearsay-callbacks");
    }

    /**
     * Start a node and join the cluster. It gets what is published from now on, and all values of tables.
     *
     * @throws RuntimeException as {@link GossipEngine#launch}.
     */
    public static Hearsay join(final GossipEngine.Context context)
    {
        final EngineInputs inputs = context.inputs();
        if (inputs.isExternalAgent)
        {
            throw new IllegalArgumentException("Hearsay.join does not support externalAgent(true): " +
                "use GossipEngine.launch to run the engine on an application thread");
        }
        return new Hearsay(context, inputs);
    }

    /** Call a handler for each message on a topic, from any node, this one included. */
    public void subscribe(final String topic, final Consumer<Message> handler)
    {
        subscribers.computeIfAbsent(number(topic), (number) -> new CopyOnWriteArrayList<>()).add(handler);
    }

    /**
     * Publish a text to all nodes. Waits for room for at most a second.
     *
     * @return completes when every live node has it; with an {@link IllegalStateException} that says why, if it was not
     * accepted or a live node may lack it. See {@link GossipClient#awaitConfirmed}.
     */
    public CompletionStage<Void> publish(final String topic, final String text)
    {
        final DirectBuffer bytes = bytes(text);
        final int number = number(topic);
        return receipt(() -> client.offer(bytes, 0, bytes.capacity(), number, GossipClient.MUST_DELIVER));
    }

    /**
     * Ask another node, whose {@link #onRequest} answers.
     *
     * @param node name of a member, its address or its id in 16 hexadecimal digits.
     * @return the answer, or an {@link IllegalStateException} that says why none came within the timeout.
     */
    public CompletionStage<String> request(
        final String node, final String topic, final String text, final Duration timeout)
    {
        final CompletableFuture<String> answer = engine.host.newFuture();
        final DirectBuffer bytes = bytes(text);
        final int number = number(topic);
        final long nodeId = Member.find(node, members()).nodeId();
        final long result = offer(() -> client.request(
            nodeId, bytes, 0, bytes.capacity(), number, timeout.toNanos(), (outcome, payload, offset, length) ->
            {
                if (outcome == AnswerHandler.Outcome.ANSWERED)
                {
                    answer.complete(payload.getStringWithoutLengthUtf8(offset, length));
                }
                else
                {
                    answer.completeExceptionally(new IllegalStateException(node + " did not answer: " + outcome));
                }
            }));
        if (result < 0)
        {
            answer.completeExceptionally(refusal(result));
        }
        return answer;
    }

    /** Answer requests on a topic. There is one answer, so a second function takes the place of the first. */
    public void onRequest(final String topic, final Function<Message, String> responder)
    {
        responders.put(number(topic), responder);
    }

    /** A table of values that every node has, even one that starts tomorrow. */
    public Table table(final String name)
    {
        return new Table(name);
    }

    /** The nodes of the cluster, this one and those that are gone for less than an hour included. */
    public List<Member> members()
    {
        return engine.members();
    }

    /** Call a handler for each node that is there, then for each that joins, changes or is gone. */
    public void onMember(final MemberHandler handler)
    {
        tasks.add(() ->
        {
            memberHandlers.add(handler);
            members.values().forEach(member -> handler.onMember(Member.Event.JOINED, member));
        });
    }

    /** Wait until the cluster has so many members, this node included. False if that takes longer than the timeout. */
    public boolean awaitMembers(final int count, final Duration timeout)
    {
        return engine.awaitMembers(count, timeout.toNanos());
    }

    /** Wait until this node has the values of all tables, see {@link SharedTable#awaitComplete}. */
    public boolean awaitComplete(final Duration timeout)
    {
        return client.table(TOPICS).awaitComplete(timeout.toNanos());
    }

    /** The engine below, for counters, keys, and clients that allocate nothing. */
    public GossipEngine engine()
    {
        return engine;
    }

    /**
     * Leave the cluster once enough nodes have what was published, or after <code>hearsay.closeTimeout</code>.
     * Idempotent.
     */
    @Override
    public void close()
    {
        engine.close(); // meanwhile callbacks go on
        isClosed = true;
        if (thread == null)
        {
            wait.await(1, PATIENCE_NS, () -> client.isClosed() ? 1 : 0);
        }
        else if (Thread.currentThread() != thread)
        {
            try
            {
                thread.join(TimeUnit.NANOSECONDS.toMillis(PATIENCE_NS)); // for the callbacks that are under way
            }
            catch (final InterruptedException ignore)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Values that every node has, as text: see {@link SharedTable}. */
    public final class Table
    {
        private final SharedTable table;
        private final String name;

        private Table(final String name)
        {
            this.name = name;
            table = client.table(name);
        }

        /** Give a key a value on all nodes. Returns as {@link Hearsay#publish}. */
        public CompletionStage<Void> put(final String key, final String value)
        {
            return receipt(() -> locked(() -> table.put(key, value)));
        }

        /** Remove a key and its value on all nodes. Returns as {@link Hearsay#publish}. */
        public CompletionStage<Void> remove(final String key)
        {
            return receipt(() -> locked(() -> table.remove(key)));
        }

        /** The value of a key, as this node has it; null if there is none. */
        public synchronized String get(final String key)
        {
            return table.get(key);
        }

        private synchronized long locked(final LongSupplier action)
        {
            return action.getAsLong();
        }

        /** Call a handler for all values, then for each change: with key and value, which is null if it is removed. */
        public void onChange(final BiConsumer<String, String> changeHandler)
        {
            watchers.add(new Watcher(client.table(name), (buffer, keyAt, keyLength, valueAt, valueLength) ->
            {
                final String key = buffer.getStringWithoutLengthUtf8(keyAt, keyLength);
                final String value = valueLength == ChangeHandler.REMOVED ?
                    null : buffer.getStringWithoutLengthUtf8(valueAt, valueLength);
                call(() -> changeHandler.accept(key, value));
            }));
        }
    }

    /** Number of a topic: a hash of its name. Two names with the same one are refused, on whatever nodes they are. */
    private int number(final String topic)
    {
        return numberByTopic.computeIfAbsent(topic, (name) ->
        {
            final int number = TopicNumber.of(name);
            final String key = Integer.toString(number);
            synchronized (topics)
            {
                final String known = topics.get(key);
                final String other = known == null ? topicByNumber.get(number) : known;
                if (other != null && !other.equals(name))
                {
                    throw new IllegalArgumentException(
                        "topic " + name + " has the same number as " + other + ": take another name");
                }
                if (known == null)
                {
                    topics.put(key, name);
                }
            }
            topicByNumber.put(number, name);
            return number;
        });
    }

    private static DirectBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }

    private long offer(final LongSupplier action)
    {
        final long startNs = engine.host.nanoTime();
        long result = action.getAsLong();
        while ((result == GossipClient.BACK_PRESSURED || result == GossipClient.NOT_CONNECTED) &&
            wait.pause(startNs, PATIENCE_NS))
        {
            result = action.getAsLong();
        }

        return result;
    }

    private CompletionStage<Void> receipt(final LongSupplier action)
    {
        final CompletableFuture<Void> future = engine.host.newFuture();
        final long result = offer(action);
        if (result < 0)
        {
            future.completeExceptionally(refusal(result));
        }
        else
        {
            receipts.add(new Receipt(result, future));
        }
        return future;
    }

    private static IllegalStateException refusal(final long result)
    {
        return new IllegalStateException("not accepted: " + OfferResult.of(result).explanation());
    }

    private void run()
    {
        final IdleStrategy idleStrategy = new BackoffIdleStrategy(10, 10, 1_000, MAX_PARK_NS);
        for (int work = cycle(); work != Host.ENDED; work = cycle())
        {
            idleStrategy.idle(work);
        }
    }

    private int cycle()
    {
        final boolean isLast = isClosed;
        final int work = poll();
        if (work > 0 || !isLast)
        {
            return work;
        }

        confirm(); // what the engine confirmed last
        receipts.forEach(receipt -> receipt.future.completeExceptionally(
            new IllegalStateException("closed before every node confirmed it")));
        client.close();
        return Host.ENDED;
    }

    private int poll()
    {
        int work = 0;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll())
        {
            call(task);
            work++;
        }
        work += client.poll(this::onMessage, POLL_LIMIT);
        for (final Watcher watcher : watchers)
        {
            work += watcher.table.poll(watcher.handler, POLL_LIMIT);
        }

        return work + confirm();
    }

    private int confirm()
    {
        if (receipts.isEmpty())
        {
            return 0;
        }

        final long confirmed = client.confirmedPosition(); // first, see there
        final long givenUp = client.givenUpPosition();
        int count = 0;
        for (Receipt next = receipts.peek();
            next != null && next.position <= Math.max(confirmed, givenUp);
            next = receipts.peek())
        {
            final CompletableFuture<Void> future = receipts.remove().future;
            if (next.position <= givenUp)
            {
                future.completeExceptionally(new IllegalStateException(
                    "not confirmed: no other node is there, or one did not confirm it in time"));
            }
            else
            {
                future.complete(null);
            }
            count++;
        }

        return count;
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final List<Consumer<Message>> handlers = subscribers.get(header.topic());
        if (handlers != null)
        {
            final Message message = message(buffer, offset, length, header);
            handlers.forEach(handler -> call(() -> handler.accept(message)));
        }
    }

    private void onRequest(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final Function<Message, String> responder = responders.get(header.topic());
        if (responder != null)
        {
            call(() ->
            {
                final DirectBuffer answer = bytes(responder.apply(message(buffer, offset, length, header)));
                final long result = offer(() -> client.answer(header, answer, 0, answer.capacity()));
                if (result < 0)
                {
                    throw refusal(result);
                }
            });
        }
    }

    private Message message(
        final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        return new Message(
            topicByNumber.get(header.topic()),
            buffer.getStringWithoutLengthUtf8(offset, length),
            header.origin(),
            header.member(),
            header.publishedMs());
    }

    private void onMember(final Member.Event event, final Member member)
    {
        if (member.isPresent())
        {
            members.put(member.nodeId(), member);
        }
        else
        {
            members.remove(member.nodeId());
        }
        memberHandlers.forEach(handler -> call(() -> handler.onMember(event, member)));
    }

    private void call(final Runnable callback)
    {
        try
        {
            callback.run();
        }
        catch (final RuntimeException ex)
        {
            errorHandler.onError(ex);
        }
    }
}
