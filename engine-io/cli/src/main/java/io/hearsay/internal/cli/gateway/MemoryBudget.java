package io.hearsay.internal.cli.gateway;

import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.NullMarked;

/** Limits the heap that the bodies, lists, file transfers and table watchers of all clients occupy. Thread-safe. */
@NullMarked
final class MemoryBudget
{
    /** An exchange may always use this much, so that large requests cannot lock small requests out. */
    static final int FREE_LENGTH = 4_096;

    private final long capacity;
    private final AtomicLong used = new AtomicLong();

    MemoryBudget(final long capacity)
    {
        this.capacity = capacity;
    }

    /** Changes the bytes that one exchange occupies, or throws a {@link Problem} if an increase does not fit. */
    void change(final long oldLength, final long newLength)
    {
        final long increase = Math.max(0, newLength - FREE_LENGTH) - Math.max(0, oldLength - FREE_LENGTH);
        if (increase != 0 && used.addAndGet(increase) > capacity && increase > 0)
        {
            used.addAndGet(-increase);
            throw new Problem(Problem.Type.OVERLOADED, "The open requests have used up the " + (capacity >> 20) +
                " MiB that the gateway has for them. Select fewer keys, try again, or give the gateway a larger heap.");
        }
    }
}
