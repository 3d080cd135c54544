package io.hearsay.internal.client.request;

import io.hearsay.internal.core.hash.SecretHash;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Records the highest request ID that a client has received from each node, for as long as that node may be waiting for
 * a response. A closing client reports it, like the last stream ID in the GOAWAY frame of HTTP/2 (RFC 9113, 6.8). Only
 * the polling thread may use this class.
 */
final class RequestWatermarks
{
    private static final int MIN_PRUNED_SIZE = 64;
    private static final int MAX_SIZE = 65_536;

    private final Long2ObjectHashMap<Watermark> byNode = new Long2ObjectHashMap<>();
    private int prunedSize = MIN_PRUNED_SIZE;

    /** The time until which a node that has no entry may be waiting for a request that did not fit. */
    private long overflowDeadlineNs;

    private static final class Watermark
    {
        private long id;
        private long deadlineNs;
    }

    /** Records a request. The times must not be negative. */
    void onRequest(final long nodeId, final long id, final long deadlineNs, final long nowNs)
    {
        Watermark watermark = byNode.get(SecretHash.mix(nodeId));
        if (watermark == null)
        {
            if (byNode.size() >= prunedSize)
            {
                byNode.values().removeIf(entry -> entry.deadlineNs < nowNs);
                prunedSize = Math.max(MIN_PRUNED_SIZE, 2 * byNode.size());
            }
            if (byNode.size() >= MAX_SIZE)
            {
                overflowDeadlineNs = Math.max(overflowDeadlineNs, deadlineNs);
                return;
            }
            watermark = new Watermark();
            watermark.id = id;
            byNode.put(SecretHash.mix(nodeId), watermark);
        }
        watermark.id = Math.max(watermark.id, id);
        watermark.deadlineNs = Math.max(watermark.deadlineNs, deadlineNs);
    }

    /** Returns an ID above which no request that a node is still waiting for has been received. */
    long of(final long nodeId, final long nowNs)
    {
        final Watermark watermark = byNode.get(SecretHash.mix(nodeId));
        if (nowNs < overflowDeadlineNs)
        {
            return Long.MAX_VALUE;
        }
        return watermark == null ? Long.MIN_VALUE : watermark.id;
    }
}
