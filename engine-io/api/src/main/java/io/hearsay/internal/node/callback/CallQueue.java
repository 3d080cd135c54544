package io.hearsay.internal.node.callback;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a listener in their order. They are linked, so that a {@link Mailbox} can take over a run of calls in
 * constant time, and an empty queue retains no memory. Not thread-safe.
 */
@NullMarked
public final class CallQueue
{
    private @Nullable Call first;
    private @Nullable Call last;
    private long length;

    static final class Call
    {
        /** Includes {@link Mailbox#CALL_OVERHEAD}. */
        final int length;
        final long submittedNs;
        Runnable callback;
        private @Nullable Call next;

        Call(final int payloadLength, final long submittedNs, final Runnable callback)
        {
            length = Mailbox.CALL_OVERHEAD + payloadLength;
            this.submittedNs = submittedNs;
            this.callback = callback;
        }
    }

    /**
     * Appends a call.
     *
     * @param nowNs the time of {@link Mailboxes#clockNs()}.
     */
    public void add(final int payloadLength, final long nowNs, final Runnable callback)
    {
        addLast(new Call(payloadLength, nowNs, callback));
    }

    /** Returns the bytes of the calls, including their overhead. */
    public long length()
    {
        return length;
    }

    public boolean isEmpty()
    {
        return first == null;
    }

    /** Removes and returns the matching callbacks. */
    public List<Runnable> removeIf(final Predicate<Runnable> condition)
    {
        final List<Runnable> removed = new ArrayList<>();
        final CallQueue kept = new CallQueue();
        for (Call call = poll(); call != null; call = poll())
        {
            if (condition.test(call.callback))
            {
                removed.add(call.callback);
            }
            else
            {
                kept.addLast(call);
            }
        }
        takeAll(kept);
        return removed;
    }

    /** Removes and returns all callbacks. */
    public List<Runnable> clear()
    {
        return removeIf(callback -> true);
    }

    void addFirst(final Call call)
    {
        if (first == null)
        {
            last = call;
        }
        call.next = first;
        first = call;
        length += call.length;
    }

    void addLast(final Call call)
    {
        append(call, call, call.length);
    }

    /** Moves the calls of another queue to the end of this one. */
    void takeAll(final CallQueue other)
    {
        if (other.first != null)
        {
            append(other.first, other.last, other.length);
            other.first = null;
            other.last = null;
            other.length = 0;
        }
    }

    private void append(final Call start, final @Nullable Call end, final long addedLength)
    {
        if (last == null)
        {
            first = start;
        }
        else
        {
            last.next = start;
        }
        last = end;
        length += addedLength;
    }

    @Nullable Call first()
    {
        return first;
    }

    @Nullable Call last()
    {
        return last;
    }

    @Nullable Call poll()
    {
        final Call call = first;
        if (call != null)
        {
            first = call.next;
            call.next = null; // A dead call in the old generation would otherwise keep all later calls alive.
            length -= call.length;
            if (first == null)
            {
                last = null;
            }
        }
        return call;
    }
}
