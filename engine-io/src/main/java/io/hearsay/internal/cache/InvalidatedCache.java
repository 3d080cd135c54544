package io.hearsay.internal.cache;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.NotAuthorizedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Topic;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.Node;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Implements {@link NearCache}.
 * <p>
 * Every invalidation takes the next number of a local sequence, and records that number in the stripe of its key before
 * it removes the entry. A value is stored only if its stamp is not below the stripe's number, which is checked under
 * Caffeine's lock for the key. A racing value is therefore either not stored or removed. Clearing cannot lock all keys,
 * so readers compare each entry's stamp with the number of the latest clear.
 * <p>
 * An invalidation message has the sending cache's random ID (8 bytes), followed by a kind (1 byte) and, for a single
 * key, its {@linkplain KeyText text} in UTF-8.
 */
final class InvalidatedCache<K, V> implements NearCache<K, V>
{
    private static final String TOPIC_PREFIX = TopicPrefix.CACHE_PREFIX;
    private static final int STRIPES = 1_024;
    private static final int HEADER_LENGTH = Long.BYTES + 1;
    private static final byte ALL_KEYS = 0;
    private static final byte ONE_KEY = 1;

    /** Longer texts are truncated, which keeps messages small. Keys with a common prefix then evict each other. */
    private static final int MAX_TEXT_LENGTH = 8_192;
    private static final long FIRST_REPEAT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long NEVER = Long.MAX_VALUE;

    private final Node node;
    private final Host host;
    private final long id;
    private final Topic<byte[]> topic;
    private final Cache<String, Entry<K, V>> entries;
    private final Map<K, Load<V>> loads = new ConcurrentHashMap<>();
    private final AtomicLong sequence = new AtomicLong();
    private final AtomicLong cleared = new AtomicLong();
    private final AtomicLongArray invalidated = new AtomicLongArray(STRIPES);

    /** The members that were present when this cache was created, and whose join event it has yet to receive. */
    private final Set<Member> initialMembers = new HashSet<>();
    private final List<Subscription> subscriptions;
    private final AtomicBoolean isClearPending = new AtomicBoolean();
    private long repeatIntervalNs = NEVER;
    private long intervalStartNs;
    private volatile boolean isClosed;

    private record Entry<K, V>(K key, V value, long stamp) implements Map.Entry<K, V>
    {
        @Override
        public K getKey()
        {
            return key;
        }

        @Override
        public V getValue()
        {
            return value;
        }

        @Override
        public V setValue(final V newValue)
        {
            throw new UnsupportedOperationException("Use the cache to change a value.");
        }
    }

    /** A running call of a loader, whose result is null if the loader throws. */
    private record Load<V>(long stamp, Thread thread, CompletableFuture<Optional<V>> result)
    {
    }

    InvalidatedCache(final Hearsay hearsay, final String name, final Caffeine<Object, Object> builder)
    {
        if (!(hearsay instanceof Node))
        {
            throw new IllegalArgumentException("A cache needs a node from Hearsay.builder(), not a proxy or a mock.");
        }

        if (name.getBytes(UTF_8).length > TopicName.MAX_LENGTH - TOPIC_PREFIX.length())
        {
            throw new IllegalArgumentException("The cache name " + name + " is too long: the limit is " +
                (TopicName.MAX_LENGTH - TOPIC_PREFIX.length()) + " bytes in UTF-8.");
        }

        node = (Node)hearsay;
        host = node.host();
        id = host.random();
        topic = node.topic(TOPIC_PREFIX + name, Codec.bytes());
        entries = builder.build();
        if (node.state() != Hearsay.State.CREATED)
        {
            initialMembers.addAll(node.members());
            if (node.formerMembers().stream().anyMatch(member -> member.state() == Member.State.FAILED))
            {
                scheduleRepeats();
            }
        }
        subscriptions = List.of(
            node.onMember(this::onMember),
            topic.subscribe(this::onInvalidation, SubscriptionOptions.defaults().onGap(gap -> clear())));
        node.addTimerTask(this::onTimer);
    }

    @Override
    public V getIfPresent(final K key)
    {
        final Entry<K, V> entry = entries.getIfPresent(text(key));
        return entry != null && entry.stamp >= cleared.get() && Objects.deepEquals(entry.key, key) && isUsable() ?
            entry.value : null;
    }

    @Override
    public V get(final K key, final Function<? super K, ? extends V> loader)
    {
        final V cached = getIfPresent(key);
        if (cached != null)
        {
            return cached;
        }

        final String text = text(key);
        final Load<V> load = new Load<>(stamp(), Thread.currentThread(), host.newFuture());
        final Load<V> running = loads.compute(key, (ignore, other) ->
            other != null && other.thread != load.thread && isCurrent(text, other.stamp) && isUsable() ? other : load);
        if (running != load)
        {
            // If the other thread's loader has failed, this thread gets its own result or exception.
            final Optional<V> shared = running.result.join();
            return shared == null ? loader.apply(key) : shared.orElse(null);
        }

        Optional<V> outcome = null;
        try
        {
            V value = getIfPresent(key);
            if (value == null)
            {
                value = loader.apply(key);
                if (value != null)
                {
                    putLoaded(key, value, load.stamp);
                }
            }
            outcome = Optional.ofNullable(value);
            return value;
        }
        finally
        {
            loads.remove(key, load);
            load.result.complete(outcome);
        }
    }

    @Override
    public long stamp()
    {
        // The node may never receive an invalidation that is published while it is not running.
        return isUsable() ? sequence.get() : -1;
    }

    @Override
    public void putLoaded(final K key, final V value, final long stamp)
    {
        final Entry<K, V> entry = new Entry<>(key, Objects.requireNonNull(value, "value"), stamp);
        entries.asMap().compute(text(key), (text, old) -> isCurrent(text, stamp) ? entry : old);
    }

    @Override
    public CompletableFuture<Void> putWritten(final K key, final V value, final long stamp)
    {
        Objects.requireNonNull(value, "value");
        final String text = text(key);
        entries.asMap().compute(text, (ignore, old) ->
        {
            final long number = sequence.incrementAndGet();
            final long previous = invalidated.getAndAccumulate(stripe(text), number, Math::max);
            return stamp >= previous && stamp >= cleared.get() ? new Entry<>(key, value, stamp) : null;
        });
        return broadcast(ONE_KEY, text);
    }

    @Override
    public CompletableFuture<Void> invalidate(final K key)
    {
        final String text = text(key);
        remove(text);
        return broadcast(ONE_KEY, text);
    }

    @Override
    public CompletableFuture<Void> invalidateAll()
    {
        clear();
        return broadcast(ALL_KEYS, "");
    }

    @Override
    public void close()
    {
        isClosed = true;
        subscriptions.forEach(Subscription::close);
        clear();
    }

    /** Returns the text of a key as it survives the conversion to UTF-8, which replaces unpaired surrogates. */
    private static String text(final Object key)
    {
        final String whole = KeyText.of(Objects.requireNonNull(key, "key"));
        final String text = whole.length() > MAX_TEXT_LENGTH ? whole.substring(0, MAX_TEXT_LENGTH) : whole;
        for (int i = 0; i < text.length(); i++)
        {
            if (Character.isSurrogate(text.charAt(i)))
            {
                return new String(text.getBytes(UTF_8), UTF_8);
            }
        }
        return text;
    }

    private static int stripe(final String text)
    {
        final int hash = text.hashCode();
        return (hash ^ hash >>> 16) & STRIPES - 1;
    }

    private boolean isUsable()
    {
        return !isClosed && node.isReceiving();
    }

    private boolean isCurrent(final String text, final long stamp)
    {
        return stamp >= invalidated.get(stripe(text)) && stamp >= cleared.get();
    }

    private void remove(final String text)
    {
        invalidated.accumulateAndGet(stripe(text), sequence.incrementAndGet(), Math::max);
        // Unlike invalidate(), compute() always waits for a concurrent computation of the same key.
        entries.asMap().compute(text, (ignore, old) -> null);
    }

    private void clear()
    {
        cleared.accumulateAndGet(sequence.incrementAndGet(), Math::max);
        entries.invalidateAll();
    }

    private byte[] encode(final byte kind, final String text)
    {
        final byte[] bytes = text.getBytes(UTF_8);
        return ByteBuffer.allocate(HEADER_LENGTH + bytes.length).putLong(id).put(kind).put(bytes).array();
    }

    private CompletableFuture<Void> broadcast(final byte kind, final String text)
    {
        return node.publishInvalidation(topic, encode(kind, text), failure ->
        {
            // An accepted message is delivered or reported as a gap, even if its receipt fails.
            // Without the permission, the clear would be refused too.
            if (!(failure instanceof NotAuthorizedException) &&
                (!(failure instanceof NotConfirmedException) || !node.isReceiving()))
            {
                isClearPending.set(true);
            }
        });
    }

    private void onInvalidation(final Message<byte[]> message)
    {
        final byte[] bytes = message.value();
        final boolean hasHeader = bytes.length >= HEADER_LENGTH;
        if (hasHeader && ByteBuffer.wrap(bytes).getLong() == id)
        {
            return;
        }

        if (hasHeader && bytes[Long.BYTES] == ONE_KEY)
        {
            remove(new String(bytes, HEADER_LENGTH, bytes.length - HEADER_LENGTH, UTF_8));
        }
        else
        {
            clear();
        }
    }

    private void onMember(final Member.Event event, final Member member)
    {
        if (event == Member.Event.UPDATED || event == Member.Event.JOINED && initialMembers.remove(member))
        {
            return;
        }

        final Member self = node.self();
        if (member.equals(self))
        {
            return;
        }
        // A node receives an older member's messages only from the time at which that member has learned of the node,
        // which can be after the join event.
        if (event == Member.Event.FAILED ||
            event == Member.Event.JOINED && !member.startedAt().isAfter(self.startedAt()))
        {
            scheduleRepeats();
        }
        clear();
    }

    private synchronized void scheduleRepeats()
    {
        intervalStartNs = host.nanoTime();
        repeatIntervalNs = FIRST_REPEAT_NS;
    }

    /** Returns true once the cache is closed and has no pending clear to broadcast. */
    private synchronized boolean onTimer(final long nowNs)
    {
        if (nowNs - intervalStartNs >= repeatIntervalNs && repeatIntervalNs != NEVER)
        {
            intervalStartNs = nowNs;
            repeatIntervalNs *= 2;
            // Removing the entries could take too long for the node's thread. Readers ignore them from now on.
            cleared.accumulateAndGet(sequence.incrementAndGet(), Math::max);
        }
        if (node.isReceiving() && isClearPending.getAndSet(false))
        {
            broadcast(ALL_KEYS, "");
        }
        return isClosed && !isClearPending.get();
    }
}
