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
 * orders.subscribe(book::add, SubscriptionOptions.defaults().gapHandler(gap -> book.reload()));
 * }</pre>
 */
public final class SubscriptionOptions
{
    private static final int MAX_NAME_LENGTH = 200;
    private static final SubscriptionOptions DEFAULTS =
        new SubscriptionOptions(null, null, false, null, null, Integer.MAX_VALUE);

    private final @Nullable Executor executor;
    private final @Nullable Consumer<? super Gap> gapHandler;
    private final boolean skipsWhenSlow;
    private final @Nullable Instant historyStart;
    private final @Nullable String durableName;
    private final int maxAttempts;

    private SubscriptionOptions(
        final @Nullable Executor executor,
        final @Nullable Consumer<? super Gap> gapHandler,
        final boolean skipsWhenSlow,
        final @Nullable Instant historyStart,
        final @Nullable String durableName,
        final int maxAttempts)
    {
        this.executor = executor;
        this.gapHandler = gapHandler;
        this.skipsWhenSlow = skipsWhenSlow;
        this.historyStart = historyStart;
        this.durableName = durableName;
        this.maxAttempts = maxAttempts;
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
        Objects.requireNonNull(newExecutor, "executor");
        return new SubscriptionOptions(newExecutor, gapHandler, skipsWhenSlow, historyStart, durableName, maxAttempts);
    }

    /**
     * Sets the handler for the gaps that may affect this subscription. It is called in place of the lost messages, and
     * never concurrently with the subscription's message listener.
     *
     * @param handler typically clears or reloads the state that the application derives from the messages.
     * @return the modified options.
     */
    public SubscriptionOptions gapHandler(final Consumer<? super Gap> handler)
    {
        Objects.requireNonNull(handler, "handler");
        return new SubscriptionOptions(executor, handler, skipsWhenSlow, historyStart, durableName, maxAttempts);
    }

    /**
     * Makes a slow listener skip its backlog with a {@link GapCause#SLOW_CONSUMER} gap whenever its mailbox is full,
     * instead of slowing the topic's publishers down. Such gaps are not reported to the error handler, and the
     * listener does not make its node unhealthy, however long it blocks.
     *
     * @param isEnabled true to skip. The default is false.
     * @return the modified options.
     */
    public SubscriptionOptions skipWhenSlow(final boolean isEnabled)
    {
        return new SubscriptionOptions(executor, gapHandler, isEnabled, historyStart, durableName, maxAttempts);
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
    public SubscriptionOptions historySince(final Instant time)
    {
        Objects.requireNonNull(time, "time");
        return new SubscriptionOptions(executor, gapHandler, skipsWhenSlow, time, durableName, maxAttempts);
    }

    /**
     * Makes the subscription durable. The node keeps one position for the topic and the name in its journal, until the
     * application {@linkplain Topic#deleteDurableSubscription deletes} it. A new name begins with new messages, and a
     * known name resumes at its position, or with a gap if the journal's retention has passed that position.
     * <p>
     * The position passes a broadcast only when the listener has succeeded. If the listener or the codec throws, the
     * message is retried immediately, and then with a delay that doubles from 50 ms to 10 s. Later messages wait in the
     * journal. One-way messages are not retried. A listener that returns a future must use
     * {@link Topic#subscribeAsync}, because any other listener has succeeded when it returns.
     * <p>
     * Subscribing, or starting the node, throws an {@link IllegalStateException} if the node has no journal, is
     * attached to another engine, or already has a listener with this topic and name.
     *
     * @param name identifies the subscription among those of its topic on this node, with 1 to 200 characters.
     * @return the modified options.
     * @throws IllegalArgumentException if the name is blank or too long.
     */
    public SubscriptionOptions durable(final String name)
    {
        if (Objects.requireNonNull(name, "name").isBlank() || name.length() > MAX_NAME_LENGTH)
        {
            throw new IllegalArgumentException("Invalid name \"" + name + "\" for a durable subscription. Use 1 to " +
                MAX_NAME_LENGTH + " characters that are not all white space.");
        }
        return new SubscriptionOptions(executor, gapHandler, skipsWhenSlow, historyStart, name, maxAttempts);
    }

    /**
     * Limits the calls of a {@linkplain #durable(String) durable} listener for one message. When the last has failed,
     * the subscription skips the message with a {@link GapCause#LISTENER_FAILED} gap. A restart resets the count.
     *
     * @param count the number of calls, including the first. The default, {@link Integer#MAX_VALUE}, is unlimited.
     * @return the modified options.
     * @throws IllegalArgumentException if the count is not positive.
     */
    public SubscriptionOptions maxAttempts(final int count)
    {
        if (count < 1)
        {
            throw new IllegalArgumentException("Invalid maxAttempts " + count + ". Use 1 to disable retries.");
        }
        return new SubscriptionOptions(executor, gapHandler, skipsWhenSlow, historyStart, durableName, count);
    }

    /**
     * Returns the value of the {@link #maxAttempts(int)} option.
     *
     * @return the number of calls, or {@link Integer#MAX_VALUE} if it is unlimited.
     */
    public int maxAttempts()
    {
        return maxAttempts;
    }

    /**
     * Returns the value of the {@link #durable(String)} option.
     *
     * @return the name, or null if the subscription is not durable.
     */
    public @Nullable String durable()
    {
        return durableName;
    }

    /**
     * Returns the value of the {@link #historySince(Instant)} option.
     *
     * @return the time, or null if the subscription replays nothing.
     */
    public @Nullable Instant historySince()
    {
        return historyStart;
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
     * Returns the value of the {@link #gapHandler(Consumer)} option.
     *
     * @return the handler, or null if there is none.
     */
    public @Nullable Consumer<? super Gap> gapHandler()
    {
        return gapHandler;
    }

    /**
     * Returns the value of the {@link #skipWhenSlow(boolean)} option.
     *
     * @return true if a slow listener skips messages.
     */
    public boolean skipWhenSlow()
    {
        return skipsWhenSlow;
    }
}
