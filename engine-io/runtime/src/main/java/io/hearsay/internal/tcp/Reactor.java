package io.hearsay.internal.tcp;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.internal.core.spi.PacketHandler;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Owns the selector, and gives each {@link Endpoint} its turn. Every ready endpoint has one turn before the selector is
 * asked again, so a busy connection cannot starve another. Every endpoint also gets a tick every 100 ms. One poll does
 * a bounded amount of both, however many connections there are.
 */
final class Reactor implements AutoCloseable
{
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Opening or accepting a connection takes about as long as receiving this many packets. */
    static final int CONNECTION_COST = 16;

    private static final int MAX_TICKS_PER_POLL = 16;

    private final Selector selector = Selector.open();
    private final NanoClock clock;
    private final ArrayDeque<Endpoint> ready = new ArrayDeque<>();
    /** All endpoints, in the order of their next ticks. */
    private final ArrayDeque<Endpoint> ticks = new ArrayDeque<>();
    private final Consumer<SelectionKey> onSelected = this::onSelected;

    Reactor(final NanoClock clock) throws IOException
    {
        this.clock = clock;
    }

    Selector selector()
    {
        return selector;
    }

    long nowNs()
    {
        return clock.nanoTime();
    }

    /** Registers a channel. The attachment is either an {@link Endpoint} or a {@link Runnable} that is run at once. */
    SelectionKey register(final SelectableChannel channel, final int operations, final Object attachment)
        throws ClosedChannelException
    {
        return channel.register(selector, operations, attachment);
    }

    /** Starts an endpoint's ticks. All endpoints tick at the same times, so that an idle engine rarely wakes up. */
    void add(final Endpoint endpoint, final long nowNs)
    {
        endpoint.tickNs = nowNs - Math.floorMod(nowNs, TICK_NS) + TICK_NS;
        ticks.add(endpoint);
    }

    /** Gives an endpoint a turn, as if its socket were ready. */
    void schedule(final Endpoint endpoint)
    {
        if (!endpoint.isScheduled)
        {
            endpoint.isScheduled = true;
            ready.add(endpoint);
        }
    }

    /** Returns the number of steps taken, which is 0 only if no socket was ready and no tick is overdue. */
    int poll(final PacketHandler handler, final int limit) throws IOException
    {
        if (ready.isEmpty())
        {
            selector.selectNow(onSelected);
        }

        final long nowNs = clock.nanoTime();
        int stepCount = 0;
        for (int cost = 0; cost < limit && !ready.isEmpty() && handler.acceptsMore(); stepCount++)
        {
            final Endpoint endpoint = ready.peek();
            cost += endpoint.stepCost();
            if (!endpoint.onReady(handler, nowNs))
            {
                endpoint.isScheduled = false;
                ready.poll();
            }
        }

        for (int i = 0; i < MAX_TICKS_PER_POLL && isTickDue(nowNs); i++)
        {
            final Endpoint endpoint = ticks.poll();
            if (endpoint.onTick(nowNs))
            {
                add(endpoint, nowNs);
            }
        }
        return isTickDue(nowNs) ? stepCount + 1 : stepCount;
    }

    /** Blocks until there is work for {@link #poll}, the reactor is woken up, or the timeout ends. */
    void await(final long timeoutNs) throws IOException
    {
        final long waitNs = ticks.isEmpty() ? timeoutNs : Math.min(timeoutNs, ticks.peek().tickNs - clock.nanoTime());
        if (ready.isEmpty() && waitNs > 0)
        {
            selector.select(onSelected, TimeUnit.NANOSECONDS.toMillis(waitNs - 1) + 1);
        }
    }

    /** Any thread may call this method at any time. */
    void wakeUp()
    {
        selector.wakeup();
    }

    /** Closes the selector, which releases the descriptors of the closed channels. */
    @Override
    public void close()
    {
        ready.clear();
        ticks.clear();
        CloseHelper.quietClose(selector);
    }

    private boolean isTickDue(final long nowNs)
    {
        return !ticks.isEmpty() && nowNs - ticks.peek().tickNs >= 0;
    }

    private void onSelected(final SelectionKey key)
    {
        if (key.attachment() instanceof Endpoint endpoint)
        {
            schedule(endpoint);
        }
        else
        {
            ((Runnable)key.attachment()).run();
        }
    }
}
