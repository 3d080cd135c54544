package io.hearsay.internal.node.callback;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

import io.hearsay.NodeClosedException;
import io.hearsay.Subscription;
import io.hearsay.internal.host.Host;

/** Creates a node's subscriptions, and fails those that are not ready when the node closes. Thread-safe. */
public final class Registrations
{
    private final Host host;
    private final Mailboxes mailboxes;
    private final DirectCallbacks direct;
    private final CallbackPool completions;
    private final Runnable wakePoller;
    private final Set<CompletableFuture<Void>> unready = new LinkedHashSet<>();
    private volatile boolean isClosed;

    /** The state that all kinds of subscriptions share. */
    public final class Registration implements Subscription
    {
        private final Mailbox mailbox;
        private final AtomicBoolean isEnded = new AtomicBoolean();
        private CompletableFuture<Void> ready;
        private volatile Runnable remover;

        private Registration(final Mailbox mailbox)
        {
            this.mailbox = mailbox;
        }

        public Mailbox mailbox()
        {
            return mailbox;
        }

        public boolean isEnded()
        {
            return isEnded.get();
        }

        /** Sets the action that removes this subscription from its owner, and returns this subscription. */
        public Registration onClose(final Runnable action)
        {
            remover = action;
            wakePoller();
            return this;
        }

        /** Makes this subscription ready only once {@link #completeReady} is called. */
        public Registration deferReady()
        {
            ready = host.newFuture();
            synchronized (unready)
            {
                requireOpen();
                unready.add(ready);
            }
            return this;
        }

        /** Completes the future of {@link #ready()} on another thread, with a failure unless the argument is null. */
        public void completeReady(final Throwable failure)
        {
            synchronized (unready)
            {
                if (unready.remove(ready))
                {
                    completions.submit(failure == null ?
                        () -> ready.complete(null) : () -> ready.completeExceptionally(failure));
                }
            }
            wakePoller();
        }

        public void wakePoller()
        {
            wakePoller.run();
        }

        /** Queues a call that is skipped if the subscription ends first. */
        public void submit(final int length, final Runnable callback)
        {
            mailbox.submit(length, () ->
            {
                if (!isEnded.get())
                {
                    callback.run();
                }
            });
        }

        @Override
        public CompletableFuture<Void> ready()
        {
            return ready == null ? CompletableFuture.completedFuture(null) : ready;
        }

        @Override
        public void close()
        {
            if (isEnded.compareAndSet(false, true))
            {
                remover.run();
                remover = null;
                mailbox.end();
                synchronized (unready)
                {
                    unready.remove(ready);
                }
                wakePoller();
                ready().cancel(false);
            }
        }
    }

    public Registrations(
        final Host host,
        final Mailboxes mailboxes,
        final DirectCallbacks direct,
        final CallbackPool completions,
        final Runnable wakePoller)
    {
        this.wakePoller = wakePoller;
        this.host = host;
        this.mailboxes = mailboxes;
        this.direct = direct;
        this.completions = completions;
    }

    /**
     * Creates a subscription, for which the caller must set {@link Registration#onClose}.
     *
     * @param description names the listener in health reports.
     * @param executor    the listener's executor, or null for the shared pool.
     */
    public Registration create(final String description, final Executor executor)
    {
        requireOpen();
        return new Registration(executor == DirectCallbacks.EXECUTOR ?
            new Mailbox(mailboxes, description, null, null, direct) : mailboxes.create(description, executor));
    }

    /** Rejects further subscriptions, and uses the function to fail those that are not ready. */
    public void close(final BiConsumer<CompletableFuture<Void>, Throwable> fail)
    {
        final List<CompletableFuture<Void>> futures;
        synchronized (unready)
        {
            isClosed = true;
            futures = List.copyOf(unready);
            unready.clear();
        }
        futures.forEach(future ->
            fail.accept(future, new NodeClosedException("The node closed before the subscription was ready.")));
    }

    private void requireOpen()
    {
        if (isClosed)
        {
            throw new NodeClosedException("Cannot add a subscription, because the node is closed.");
        }
    }
}
