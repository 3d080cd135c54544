package io.hearsay;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import org.agrona.ErrorHandler;

/**
 * Reports gaps (ranges of lost messages) to the application. Listeners are notified of every gap. The error handler
 * receives a summary for each cause of loss, at most once per second.
 * <p>
 * Any thread may add listeners. Only the {@link Conductor} thread may call the other methods.
 */
final class GapListeners implements GapHandler
{
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Dispatcher dispatcher;
    private final ErrorHandler errors;
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();
    private final Map<GapCause, Gap> unreported = new EnumMap<>(GapCause.class);
    private long reportDeadlineNs;
    private long count;

    private final class Registration
    {
        private final Dispatcher.Listener listener = dispatcher.newListener("a gap listener");
        private final Consumer<Gap> handler;
        /**
         * The gap notification that could not be queued because this listener's backlog is full, or null. Further gaps
         * are merged into this notification.
         */
        private Gap pending;

        Registration(final Consumer<Gap> handler)
        {
            this.handler = handler;
        }

        void flush()
        {
            final Gap gap = pending;
            if (gap != null && !listener.isBacklogFull())
            {
                pending = null;
                listener.submit(0, () -> handler.accept(gap));
            }
        }
    }

    GapListeners(final Dispatcher dispatcher, final ErrorHandler errors, final long nowNs)
    {
        this.dispatcher = dispatcher;
        this.errors = errors;
        reportDeadlineNs = nowNs;
    }

    void add(final Consumer<Gap> handler)
    {
        registrations.add(new Registration(handler));
    }

    @Override
    public void onGap(final long origin, final long first, final long last, final GapCause cause)
    {
        // Do not notify listeners of UNDELIVERABLE gaps, which concern outgoing requests and responses. The requester
        // already learns of such a loss when its request fails.
        if (cause != GapCause.UNDELIVERABLE)
        {
            onGap(new Gap(origin, origin == 0 ? 0 : Math.max(0, last - first + 1), cause));
        }
    }

    void onGap(final Gap gap)
    {
        count++;
        unreported.merge(gap.cause(), gap, Gap::merge);
        for (final Registration registration : registrations)
        {
            registration.pending = registration.pending == null ? gap : registration.pending.merge(gap);
            registration.flush();
        }
    }

    long count()
    {
        return count;
    }

    void onTimer(final long nowNs)
    {
        registrations.forEach(Registration::flush);
        if (!unreported.isEmpty() && nowNs - reportDeadlineNs >= 0)
        {
            reportDeadlineNs = nowNs + REPORT_INTERVAL_NS;
            report();
        }
    }

    void close()
    {
        report();
        registrations.clear();
    }

    private void report()
    {
        unreported.values().forEach(gap -> errors.onError(new IllegalStateException(
            "Delivery gap: this node missed " + gap +
            ". Use Hearsay.onGap to reload state that depends on the missed messages.")));
        unreported.clear();
    }
}
