package io.hearsay.internal.node.counter;

import java.time.Duration;
import java.util.Objects;

import io.hearsay.Counters;
import io.hearsay.internal.host.Host;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Implements {@link Counters}. It only caches its current window, so instances are cheap and need not be closed. */
@NullMarked
final class NodeCounters implements Counters
{
    private final String name;
    private final long lengthMs;
    private final Host host;
    private final Ledger ledger;
    private volatile @Nullable Window cached;

    NodeCounters(final String name, final long lengthMs, final Host host, final Ledger ledger)
    {
        this.name = name;
        this.lengthMs = lengthMs;
        this.host = host;
        this.ledger = ledger;
    }

    @Override
    public String name()
    {
        return name;
    }

    @Override
    public Duration window()
    {
        return Duration.ofMillis(lengthMs);
    }

    @Override
    public long add(final String key, final long delta)
    {
        Tally tally = find(key);
        if (tally == null || tally.page() == null)
        {
            tally = ledger.admit(name, lengthMs, key);
        }

        final long total = tally.add(delta);
        final Page page = Objects.requireNonNull(tally.page());
        if (!page.isQueued())
        {
            ledger.queue(page);
        }
        return total;
    }

    @Override
    public long get(final String key)
    {
        final Tally tally = find(key);
        return tally == null ? 0 : tally.total();
    }

    private @Nullable Tally find(final String key)
    {
        Objects.requireNonNull(key, "key");
        final long nowMs = host.time();
        Window window = cached;
        if (window == null || !window.id.contains(nowMs) || window.isDiscarded() || !ledger.isLoaded())
        {
            window = ledger.find(Window.Id.at(name, lengthMs, nowMs));
            cached = window;
        }
        return window == null ? null : window.find(key);
    }

    @Override
    public String toString()
    {
        return "counters " + name + " per " + window();
    }
}
