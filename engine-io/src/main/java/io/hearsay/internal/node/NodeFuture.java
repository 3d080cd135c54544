package io.hearsay.internal.node;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.hearsay.internal.host.Host;

/**
 * A future that can complete without running its dependent stages. Thread-safe.
 * <p>
 * A {@link CompletableFuture} runs its stages on the thread that completes it, so enough blocked stages would exhaust
 * any bounded thread pool and leave unrelated futures incomplete. When the {@link FutureCompleter} has no thread left,
 * it calls {@link #completeWithoutStages()}. Waiters and queries then see the outcome, while the superclass stays
 * incomplete until a thread becomes available for {@link #completeWithStages()}.
 */
final class NodeFuture<T> extends CompletableFuture<T>
{
    private static final VarHandle OUTCOME = field("outcome");
    private static final VarHandle DONE = field("done");

    private final Host host;
    private Supplier<? extends T> value;
    private Supplier<Throwable> failure;

    /**
     * The future that holds the outcome: null while it is undecided, this future after an ordinary completion, or a
     * private future if the stages were deferred. It is set only once, so all threads observe the same outcome.
     */
    private volatile CompletableFuture<T> outcome;

    /** Completes with the failure or null once this future is done. It is created for the first waiter. */
    private volatile CompletableFuture<Throwable> done;

    NodeFuture(final Host host)
    {
        this.host = host;
    }

    /** Stores the arguments of {@link FutureCompleter#submit}, which must happen before either kind of completion. */
    void prepare(final Supplier<? extends T> newValue, final Supplier<Throwable> newFailure)
    {
        value = newValue;
        failure = newFailure;
    }

    /** Completes this future with the prepared outcome, and runs no application code. */
    void completeWithoutStages()
    {
        if (OUTCOME.compareAndSet(this, null, new CompletableFuture<T>()) && done != null)
        {
            done.complete(deferredFailure());
        }
    }

    /** Completes this future with the prepared outcome if necessary, and runs its stages on the calling thread. */
    void completeWithStages()
    {
        if (isDeferred())
        {
            deferredOutcome().handle(
                (result, error) -> error == null ? super.complete(result) : super.completeExceptionally(error));
            return;
        }

        if (done != null && getNumberOfDependents() > 1)
        {
            addWakeUpStage(); // The latest stage runs first, so a blocked stage does not delay the waiters.
        }
        evaluateInto(this);
        if (outcome == this)
        {
            prepare(null, null); // The application may retain this future, but does not need the encoded result.
        }
    }

    /**
     * Runs an internal action with the failure or null once this future is done, even if the stages are deferred. The
     * action must use {@link FutureCompleter#complete} for other futures, and observe {@link FutureCompleter#mayBlock}.
     */
    void whenDone(final Consumer<Throwable> action)
    {
        done().thenAccept(action);
    }

    @Override
    public boolean complete(final T result)
    {
        return tryClaim() && super.complete(result);
    }

    @Override
    public boolean completeExceptionally(final Throwable error)
    {
        Objects.requireNonNull(error, "error");
        return tryClaim() && super.completeExceptionally(error);
    }

    @Override
    public boolean cancel(final boolean mayInterruptIfRunning)
    {
        return tryClaim() && super.cancel(mayInterruptIfRunning);
    }

    @Override
    public boolean isDone()
    {
        return isDeferred() || super.isDone();
    }

    @Override
    public boolean isCompletedExceptionally()
    {
        return isDeferred() ? deferredOutcome().isCompletedExceptionally() : super.isCompletedExceptionally();
    }

    @Override
    public T getNow(final T valueIfAbsent)
    {
        return isDone() ? join() : valueIfAbsent;
    }

    @Override
    public T join()
    {
        if (!isDone())
        {
            done().join();
        }
        return isDeferred() ? deferredOutcome().join() : super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException
    {
        if (!isDone())
        {
            done().get();
        }
        return isDeferred() ? deferredOutcome().get() : super.get();
    }

    @Override
    public T get(final long timeout, final TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        if (!isDone())
        {
            done().get(timeout, unit);
        }
        return get();
    }

    /** Returns the result without waiting. This overrides a method of JDK 19 and later. */
    public T resultNow()
    {
        if (!isDone() || isCompletedExceptionally())
        {
            throw new IllegalStateException("The future has not completed successfully.");
        }
        return join();
    }

    /** Returns the failure without waiting. This overrides a method of JDK 19 and later. */
    public Throwable exceptionNow()
    {
        if (!isCompletedExceptionally() || isCancelled())
        {
            throw new IllegalStateException("The future has not failed.");
        }
        final Throwable error = failureOf(isDeferred() ? deferredOutcome() : this);
        return error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture()
    {
        return host.newFuture();
    }

    @Override
    public Executor defaultExecutor()
    {
        return host.newFuture().defaultExecutor();
    }

    private boolean tryClaim()
    {
        return OUTCOME.compareAndSet(this, null, this) || outcome == this;
    }

    private boolean isDeferred()
    {
        final CompletableFuture<T> holder = outcome;
        return holder != null && holder != this && !super.isDone();
    }

    /** Returns the deferred outcome. The first caller computes it, because that can run an application's codec. */
    private CompletableFuture<T> deferredOutcome()
    {
        if (!outcome.isDone())
        {
            evaluateInto(outcome);
        }
        return outcome;
    }

    private Throwable deferredFailure()
    {
        return failure == null ? null : failureOf(deferredOutcome());
    }

    private void evaluateInto(final CompletableFuture<T> target)
    {
        try
        {
            if (failure == null)
            {
                target.complete(value == null ? null : value.get());
            }
            else
            {
                target.completeExceptionally(failure.get());
            }
        }
        catch (final Throwable ex)
        {
            // The exception is usually from a codec. One can also escape from a dependent stage, for example if its
            // toString() throws.
            target.completeExceptionally(ex);
        }
    }

    private CompletableFuture<Throwable> done()
    {
        if (done == null && DONE.compareAndSet(this, null, host.newFuture()))
        {
            // This thread writes "done" and then reads "outcome". completeWithoutStages() does the opposite, so at
            // least one of them sees both.
            if (isDeferred())
            {
                done.complete(deferredFailure());
            }
            else
            {
                addWakeUpStage();
            }
        }
        return done;
    }

    private void addWakeUpStage()
    {
        handle((result, error) -> done.complete(error));
    }

    private static Throwable failureOf(final CompletableFuture<?> completed)
    {
        return completed.handle((result, error) -> error).getNow(null);
    }

    private static VarHandle field(final String name)
    {
        try
        {
            return MethodHandles.lookup().findVarHandle(NodeFuture.class, name, CompletableFuture.class);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new ExceptionInInitializerError(ex);
        }
    }
}
