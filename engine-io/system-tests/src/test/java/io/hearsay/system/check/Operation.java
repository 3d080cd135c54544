package io.hearsay.system.check;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionException;

import io.hearsay.BackPressureException;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** One call that returned a future, and the outcome of that future. */
public final class Operation
{
    public enum Type
    {
        PUBLISH,
        PUT,
        /** A put whose time to live ends before the history does. */
        PUT_EXPIRING,
        PUT_EPHEMERAL,
        REMOVE,

        /** The withdrawal of the ephemeral values that the same node has put earlier. */
        WITHDRAW,
        /** The invalidation of one key of a cache. */
        INVALIDATE,
        REQUEST
    }

    static final String TABLE_FLOW = "tables";

    private final int id;
    private final NodeHistory node;
    private final Type type;
    private final String key;
    private final int length;
    private final long startNs;
    private final List<Operation> withdrawals = new ArrayList<>(0);
    private long endNs = History.NEVER;
    private long nodeId;

    /** The ID of the first operation that began after this call had returned. */
    private int firstLaterId = Integer.MAX_VALUE;
    private Throwable failure;
    private String response;
    private NodeHistory server;
    private boolean isForAnyServer;
    private int executionCount;
    private long deadlineNs = History.NEVER;

    Operation(
        final int id, final NodeHistory node, final Type type, final String key, final int length, final long startNs)
    {
        this.id = id;
        this.node = node;
        this.type = type;
        this.key = key;
        this.length = length;
        this.startNs = startNs;
    }

    /** Records that the call has returned its future. */
    public void onReturned(final History history)
    {
        firstLaterId = history.operations.size();
    }

    /** Returns true if this call is known to have returned before another call began. */
    boolean hasReturnedBefore(final Operation other)
    {
        return firstLaterId <= other.id;
    }

    public void succeed(final long nowNs, final String result)
    {
        endNs = nowNs;
        response = result;
    }

    public void fail(final long nowNs, final Throwable error)
    {
        endNs = nowNs;
        failure = error instanceof CompletionException ? error.getCause() : error;
    }

    /** Records the member to which this request is addressed, or null if it may be sent to any server. */
    public void onAddressed(final NodeHistory member)
    {
        server = member;
        isForAnyServer = member == null;
    }

    /** Records the member that the failure of this request names. */
    public void onFailedAt(final NodeHistory member)
    {
        server = member;
    }

    /** Records that a member's handler has started to execute this request. */
    public void onExecuted(final NodeHistory member)
    {
        server = member;
        executionCount++;
    }

    /** Returns the member to which this request was addressed or that executed it, or null. */
    NodeHistory server()
    {
        return server;
    }

    boolean isForAnyServer()
    {
        return isForAnyServer;
    }

    /** Returns the name of the flow: a topic, the tables and invalidations, or the traffic to one member. */
    String flow()
    {
        if (type == Type.PUBLISH)
        {
            return key;
        }
        return type == Type.REQUEST ? "to " + server : TABLE_FLOW;
    }

    /** Returns the period from the call until the outcome or the end of the process. */
    public Interval period()
    {
        return new Interval(startNs, Math.max(startNs, Math.min(endNs, node.endNs())));
    }

    int executionCount()
    {
        return executionCount;
    }

    /**
     * Returns the payload of this operation: the operation ID followed by pseudorandom text. The text does not repeat,
     * so misplaced fragments are detected.
     */
    public String payload()
    {
        final byte[] prefix = (id + ":").getBytes(US_ASCII);
        final byte[] text = Arrays.copyOf(prefix, Math.max(length, prefix.length) + Long.BYTES);
        final ByteBuffer words = ByteBuffer.wrap(text);
        for (int i = prefix.length; i < length; i += Long.BYTES)
        {
            // Each byte keeps five pseudorandom bits and becomes a character from '@' to '_'.
            final long bits = (id * 1_000_003L + i) * 0x9E37_79B9_7F4A_7C15L;
            words.putLong(i, (bits ^ bits >>> 29) & 0x1F1F_1F1F_1F1F_1F1FL | 0x4040_4040_4040_4040L);
        }
        return new String(text, 0, text.length - Long.BYTES, US_ASCII);
    }

    /** Returns a number that increases with each operation in the cluster. */
    public int id()
    {
        return id;
    }

    public NodeHistory node()
    {
        return node;
    }

    /**
     * Returns the publisher's node ID as seen by subscribers, or 0 if the message was not delivered. A process that
     * changes its node ID starts a separate message stream.
     */
    public long nodeId()
    {
        return nodeId;
    }

    void onDelivered(final long senderId)
    {
        nodeId = senderId;
        node.addNodeId(senderId);
    }

    public Type type()
    {
        return type;
    }

    /** Returns the table key, or the topic. */
    public String key()
    {
        return key;
    }

    /** Returns the payload length in bytes. A payload is longer only if the operation ID does not fit. */
    public int length()
    {
        return length;
    }

    public long startNs()
    {
        return startNs;
    }

    public long endNs()
    {
        return endNs;
    }

    public boolean isDone()
    {
        return endNs != History.NEVER;
    }

    public boolean isConfirmed()
    {
        return isDone() && failure == null;
    }

    /** Returns true if the operation was not accepted because of back pressure. */
    boolean isRejected()
    {
        return failure instanceof BackPressureException;
    }

    boolean isWrite()
    {
        return type != Type.PUBLISH && type != Type.REQUEST && type != Type.INVALIDATE;
    }

    /** Returns true if this write leaves its key without a value at the end of the history. */
    boolean isRemoval()
    {
        if (type == Type.PUT_EPHEMERAL)
        {
            return !node.isRunning() || withdrawals.stream().anyMatch(withdrawal -> !withdrawal.isRejected());
        }

        return type == Type.REMOVE || type == Type.PUT_EXPIRING;
    }

    void onWithdrawn(final Operation withdrawal)
    {
        withdrawals.add(withdrawal);
    }

    /** Records the time to live of this put. */
    public void expireAfter(final Duration ttl)
    {
        deadlineNs = startNs + ttl.toNanos();
    }

    /** Returns the time at which this put expires, or {@link History#NEVER}. */
    public long deadlineNs()
    {
        return deadlineNs;
    }

    /** Returns the exception with which the future failed, or null. */
    public Throwable failure()
    {
        return failure;
    }

    String response()
    {
        return response;
    }

    @Override
    public String toString()
    {
        final Object outcome = failure == null ? "confirmed" : failure;
        return "[" + type + " " + id + " " + key + ", " + length + " bytes, by " + node +
            (server == null ? "" : " to " + server) + " at " +
            History.format(startNs) + ", " + (!isDone() ? "pending" : outcome + " at " + History.format(endNs)) + "]";
    }
}
