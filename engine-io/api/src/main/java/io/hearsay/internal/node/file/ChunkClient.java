package io.hearsay.internal.node.file;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of all downloads of a store, and limits the data in flight. That limit bounds both the heap and
 * the queues in which a small message of the application could wait. Only the agent's thread uses this class.
 */
@NullMarked
final class ChunkClient
{
    static final int MAX_IN_FLIGHT_PER_HOLDER = 2;

    private static final int MAX_IN_FLIGHT = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** After this time, a request holds up only its own holder, and its chunk may be requested from another. */
    private static final long OVERDUE_NS = TimeUnit.SECONDS.toNanos(2);

    private final Hearsay node;
    private final String store;
    private final Executor agent;
    private final List<InFlight> inFlight = new ArrayList<>();

    private record InFlight(long holderId, ChunkRequest request, long sentNs)
    {
        boolean isOverdue(final long nowNs)
        {
            return nowNs - sentNs >= OVERDUE_NS;
        }
    }

    ChunkClient(final Hearsay node, final String store, final Executor agent)
    {
        this.node = node;
        this.store = store;
        this.agent = agent;
    }

    /** Returns true if a request for data may be sent to a holder that may have a number of such requests. */
    boolean hasCapacity(final long holderId, final int holderLimit, final long nowNs)
    {
        int totalCount = 0;
        int holderCount = 0;
        for (final InFlight each : inFlight)
        {
            totalCount += each.isOverdue(nowNs) ? 0 : 1;
            if (each.holderId == holderId)
            {
                holderCount += each.isOverdue(nowNs) ? holderLimit : 1;
            }
        }
        return totalCount < MAX_IN_FLIGHT && holderCount < holderLimit;
    }

    boolean isOverdue(final long holderId, final long nowNs)
    {
        return inFlight.stream().anyMatch(each -> each.holderId == holderId && each.isOverdue(nowNs));
    }

    boolean isAwaitingData(final String version)
    {
        return inFlight.stream().anyMatch(each -> each.request.version().equals(version));
    }

    /** Returns the chunks that are in flight, with or without the overdue requests. */
    BitSet requested(final String version, final boolean includesOverdue, final long nowNs)
    {
        final BitSet indices = new BitSet();
        for (final InFlight each : inFlight)
        {
            final boolean isMatch =
                each.request.kind() == ChunkRequest.CHUNK && each.request.version().equals(version);
            if (isMatch && (includesOverdue || !each.isOverdue(nowNs)))
            {
                indices.set(each.request.index());
            }
        }
        return indices;
    }

    /** Sends a request. The handler later receives either the response or the failure, on the agent's thread. */
    void send(
        final long holderId,
        final Member member,
        final ChunkRequest request,
        final long nowNs,
        final BiConsumer<byte @Nullable [], @Nullable Throwable> handler)
    {
        final CompletableFuture<byte[]> future =
            node.endpoint(ChunkRequest.endpointName(store, holderId), Codec.bytes(), Codec.bytes())
            .request(member, request.encode(), TIMEOUT);
        final InFlight entry = new InFlight(holderId, request, nowNs);
        if (request.kind() == ChunkRequest.CHUNK || request.kind() == ChunkRequest.HASHES)
        {
            inFlight.add(entry);
        }
        future.whenComplete((response, failure) -> agent.execute(() ->
        {
            inFlight.remove(entry);
            handler.accept(response, failure);
        }));
    }
}
