package io.hearsay.internal.node;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.hearsay.Codec;
import io.hearsay.Member;
import io.hearsay.TableFullException;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.Host;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records which members serve which endpoints, as ephemeral entries of a reserved table. The key is the node ID in 16
 * hexadecimal digits followed by the endpoint's name, and the value is the ID of the client that serves it.
 * <p>
 * Nodes that share an engine all receive its requests. If several of them serve an endpoint, the client in the entry
 * executes the requests. The others are on <em>standby</em>, and take over once that client has gone.
 * <p>
 * The conductor periodically compares the table with the endpoints that this node serves. This restores an entry after
 * a rejected write, a change of the node ID, a restart of the engine, or its removal by another node that shares the
 * engine. An obsolete entry is harmless, because its member declines requests. Thread-safe.
 */
final class EndpointDirectory
{
    private static final String TABLE_NAME = TableLimits.RESERVED_PREFIX + "endpoints";
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Codec<Long> CLIENT_ID = Codec.of(
        id -> ByteBuffer.allocate(Long.BYTES).putLong(id).array(),
        bytes -> bytes.length == Long.BYTES ? ByteBuffer.wrap(bytes).getLong() : 0);

    private final Host host;
    private final EngineClient client;
    private final Operations operations;
    private final CallbackPool completions;
    private final TableReads<Long> reads;
    private final Map<String, Advertisement> served = new LinkedHashMap<>();
    private final Set<String> obsoleteKeys = new LinkedHashSet<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private SharedTable table;
    private long checkDeadlineNs;
    private boolean isClosed;
    private volatile boolean isChanged;

    private static final class Advertisement
    {
        /** Receives null or the failure once the first write has been settled. Null after that write. */
        private Consumer<Throwable> onSettled;
        private String key;
        private boolean isStandby;
    }

    private record Waiter(long deadlineNs, CompletableFuture<Void> future)
    {
    }

    EndpointDirectory(
        final Host host,
        final EngineClient client,
        final Operations operations,
        final CallbackPool completions)
    {
        this.host = host;
        this.client = client;
        this.operations = operations;
        this.completions = completions;
        reads = new TableReads<>(TABLE_NAME, new Encoding<>(CLIENT_ID, () -> "an advertisement"), client);
        checkDeadlineNs = host.nanoTime();
    }

    synchronized void add(final String name, final Consumer<Throwable> onSettled)
    {
        final Advertisement advertisement = new Advertisement();
        advertisement.onSettled = onSettled;
        served.put(name, advertisement);
        isChanged = true;
    }

    synchronized void remove(final String name)
    {
        final Advertisement advertisement = served.remove(name);
        if (advertisement != null && advertisement.key != null && !advertisement.isStandby)
        {
            obsoleteKeys.add(advertisement.key);
            isChanged = true;
        }
    }

    /** Removes all advertisements, which would otherwise last as long as an engine that this node does not own. */
    synchronized void removeAll()
    {
        List.copyOf(served.keySet()).forEach(this::remove);
        update(false);
    }

    /** Returns true if another node that shares the engine executes the requests to an endpoint of this node. */
    synchronized boolean isStandby(final String name)
    {
        final Advertisement advertisement = served.get(name);
        if (advertisement == null)
        {
            return false;
        }
        advertisement.isStandby |= advertisement.key != null && isServedByOther(reads.get(advertisement.key));
        return advertisement.isStandby;
    }

    private boolean isServedByOther(final Long clientId)
    {
        return clientId != null && clientId != client.id() && client.isAttached(clientId);
    }

    /** Returns true if a member advertises an endpoint. The local member does so as soon as it has a handler. */
    boolean isServedBy(final String name, final Member member)
    {
        return member.nodeId() == client.nodeId() && isServedLocally(name) ||
            reads.contains(key(member.nodeId(), name));
    }

    private synchronized boolean isServedLocally(final String name)
    {
        return served.containsKey(name);
    }

    synchronized boolean isSynced()
    {
        return table().awaitInitialSync(0);
    }

    /** Returns a future that completes once the initial sync has finished, at the deadline, or when the node closes. */
    synchronized CompletableFuture<Void> whenSynced(final long deadlineNs)
    {
        final CompletableFuture<Void> future = host.newFuture();
        if (isClosed)
        {
            future.complete(null);
        }
        else
        {
            waiters.add(new Waiter(deadlineNs, future));
            isChanged = true;
            client.wakePoller();
        }
        return future;
    }

    /**
     * Writes the missing advertisements and releases the waiters that are due. Never blocks.
     *
     * @param isCaughtUp true if the node has read all requests so far, some of which another node may have executed.
     */
    void doWork(final long nowNs, final boolean isCaughtUp)
    {
        if (isChanged || nowNs - checkDeadlineNs >= 0)
        {
            synchronized (this)
            {
                isChanged = false;
                checkDeadlineNs = nowNs + CHECK_INTERVAL_NS;
                update(isCaughtUp);
                final boolean isSynced = !waiters.isEmpty() && isSynced();
                releaseIf(waiter -> isSynced || nowNs - waiter.deadlineNs >= 0);
                isChanged |= !waiters.isEmpty();
            }
        }
    }

    /** Returns true if {@link #doWork} has more to do than its periodic check. */
    boolean isChanged()
    {
        return isChanged;
    }

    synchronized void close()
    {
        isClosed = true;
        served.clear();
        releaseIf(waiter -> true);
    }

    private void releaseIf(final Predicate<Waiter> condition)
    {
        waiters.stream().filter(condition).forEach(waiter -> completions.submit(() -> waiter.future.complete(null)));
        waiters.removeIf(condition);
    }

    private void update(final boolean mayTakeOver)
    {
        if (isClosed || !client.isConnected())
        {
            return;
        }

        if (obsoleteKeys.removeIf(key -> isServedByOther(reads.get(key)) || table().remove(key) > 0))
        {
            client.onTableWrite();
        }
        final long nodeId = client.nodeId();
        served.forEach((name, advertisement) ->
        {
            final String key = key(nodeId, name);
            if (advertisement.key != null && !advertisement.key.equals(key))
            {
                obsoleteKeys.add(advertisement.key);
            }
            advertisement.key = key;
            obsoleteKeys.remove(key);
            final Long clientId = reads.get(key);
            advertisement.isStandby = isServedByOther(clientId) || advertisement.isStandby && !mayTakeOver;
            if (advertisement.isStandby && advertisement.onSettled != null)
            {
                advertisement.onSettled.accept(null);
                advertisement.onSettled = null;
            }
            else if (!advertisement.isStandby &&
                (advertisement.onSettled != null || clientId == null || clientId != client.id()))
            {
                advertise(advertisement);
            }
        });
    }

    private void advertise(final Advertisement advertisement)
    {
        final DirectBuffer key = new UnsafeBuffer(advertisement.key.getBytes(StandardCharsets.UTF_8));
        final UnsafeBuffer value = new UnsafeBuffer(new byte[Long.BYTES]);
        value.putLong(0, client.id(), ByteOrder.BIG_ENDIAN);
        final long result = table().putEphemeral(key, 0, key.capacity(), value, 0, Long.BYTES);
        client.onTableWrite();
        final Consumer<Throwable> onSettled = advertisement.onSettled;
        if (onSettled != null && result > 0)
        {
            advertisement.onSettled = null;
            operations.track(result).whenComplete((receipt, failure) -> onSettled.accept(failure));
        }
        else if (onSettled != null && result == GossipClient.TABLE_FULL)
        {
            advertisement.onSettled = null;
            final Throwable failure = new TableFullException("Cannot advertise an endpoint, because the tables are " +
                "full. Only requests that name this member will reach it until entries are removed.");
            operations.report(failure);
            onSettled.accept(failure);
        }
    }

    private SharedTable table()
    {
        table = table == null ? client.reservedTable(TABLE_NAME) : table;
        return table;
    }

    private static String key(final long nodeId, final String name)
    {
        return HexFormat.of().toHexDigits(nodeId) + name;
    }
}
