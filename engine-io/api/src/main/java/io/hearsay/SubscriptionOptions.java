package io.hearsay;

import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * The options of a {@linkplain Topic#subscribe(Consumer, SubscriptionOptions) subscription to a topic}. Immutable, so
 * each option returns a modified copy:
 * <pre>{@code
 * orders.subscribe(book::add, SubscriptionOptions.defaults().onGap(gap -> book.reload()));
 * }</pre>
 */
public final class SubscriptionOptions
{
    private static final SubscriptionOptions DEFAULTS = new SubscriptionOptions(null, null, false, null);

    private final @Nullable Executor executor;
    private final @Nullable Consumer<? super Gap> gapListener;
    private final boolean skipsWhenSlow;
    private final @Nullable Instant replayStart;

    private SubscriptionOptions(
        final @Nullable Executor executor,
        final @Nullable Consumer<? super Gap> gapListener,
        final boolean skipsWhenSlow,
        final @Nullable Instant replayStart)
    {
        this.executor = executor;
        this.gapListener = gapListener;
        this.skipsWhenSlow = skipsWhenSlow;
        this.replayStart = replayStart;
    }

    /**
     * Returns the options of a listener that runs on the node's threads, and slows the publishers down if it is slow.
     *
     * @return the default options.
     */
    public static SubscriptionOptions defaults()
    {
        return DEFAULTS;
    }

    /**
     * Runs the codec and the listeners on an executor. The calls are still made in order and one at a time.
     *
     * @param newExecutor the executor, which the node does not shut down.
     * @return the modified options.
     * @see Hearsay#directExecutor()
     */
    public SubscriptionOptions executor(final Executor newExecutor)
    {
        return new SubscriptionOptions(
            Objects.requireNonNull(newExecutor, "executor"), gapListener, skipsWhenSlow, replayStart);
    }

    /**
     * Sets a listener for the gaps that may affect this subscription. It is called in place of the lost messages, and
     * never concurrently with the subscription's message listener.
     *
     * @param listener typically clears or reloads the state that the application derives from the messages.
     * @return the modified options.
     */
    public SubscriptionOptions onGap(final Consumer<? super Gap> listener)
    {
        return new SubscriptionOptions(
            executor, Objects.requireNonNull(listener, "listener"), skipsWhenSlow, replayStart);
    }

    /**
     * Makes a slow listener skip its backlog with a {@link GapCause#SLOW_CONSUMER} gap whenever its mailbox is full,
     * instead of slowing the topic's publishers down. Such gaps are not reported to the error handler.
     *
     * @param isEnabled true to skip. The default is false.
     * @return the modified options.
     */
    public SubscriptionOptions skipWhenSlow(final boolean isEnabled)
    {
        return new SubscriptionOptions(executor, gapListener, isEnabled, replayStart);
    }

    /**
     * Delivers the topic's messages from the node's journal before the new ones, without a gap or a duplicate in
     * between. Such a subscription always begins at the given time, so it is not durable. If the node has no journal,
     * subscribing or starting the node throws an {@link IllegalStateException}.
     *
     * @param time the earliest time at which this node received a message, accurate to a millisecond. If the journal
     *     does not reach back that far, the replay begins with its oldest message.
     * @return the modified options.
     */
    public SubscriptionOptions replaySince(final Instant time)
    {
        return new SubscriptionOptions(executor, gapListener, skipsWhenSlow, Objects.requireNonNull(time, "time"));
    }

    /**
     * Returns the value of the {@link #replaySince(Instant)} option.
     *
     * @return the time, or null if the subscription replays nothing.
     */
    public @Nullable Instant replayStart()
    {
        return replayStart;
    }

    /**
     * Returns the value of the {@link #executor(Executor)} option.
     *
     * @return the executor, or null for the node's threads.
     */
    public @Nullable Executor executor()
    {
        return executor;
    }

    /**
     * Returns the value of the {@link #onGap(Consumer)} option.
     *
     * @return the listener, or null if there is none.
     */
    public @Nullable Consumer<? super Gap> gapListener()
    {
        return gapListener;
    }

    /**
     * Returns the value of the {@link #skipWhenSlow(boolean)} option.
     *
     * @return true if a slow listener skips messages.
     */
    public boolean skipsWhenSlow()
    {
        return skipsWhenSlow;
    }
}
