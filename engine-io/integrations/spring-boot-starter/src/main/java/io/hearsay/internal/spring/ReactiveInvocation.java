package io.hearsay.internal.spring;

import java.lang.reflect.Method;
import java.util.function.Function;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;

/**
 * Runs a cached method with a reactive result, and binds its caches to the transaction of each subscriber. As without
 * Hearsay, the method runs when it is called. It is repeated only if a transaction requires that. Requires Reactor.
 */
@NullMarked
final class ReactiveInvocation
{
    /** Without this library, Spring does not convert a suspending function to a publisher. */
    private static final boolean HAS_COROUTINES =
        ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", ReactiveInvocation.class.getClassLoader());

    private final Method method;
    private final Execution execution;
    private final InvocationScope scope = new InvocationScope();

    /** Runs the cache operations of the method, and the method unless its result is cached. */
    interface Execution
    {
        @Nullable Object run(InvocationScope scope) throws Throwable;
    }

    ReactiveInvocation(final Method method, final Execution execution)
    {
        this.method = method;
        this.execution = execution;
    }

    static boolean isReactive(final Method method)
    {
        final ReactiveAdapter adapter = adapterOf(method);
        if (adapter != null)
        {
            return adapter.getDescriptor().isDeferred();
        }
        return HAS_COROUTINES && KotlinDetector.isSuspendingFunction(method);
    }

    private static @Nullable ReactiveAdapter adapterOf(final Method method)
    {
        return ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType());
    }

    @Nullable Object invoke() throws Throwable
    {
        final Object result = execution.run(scope);
        final ReactiveAdapter adapter = adapterOf(method);
        if (!scope.hasCaches() || adapter != null && result == null)
        {
            return result;
        }

        final Mono<Publisher<Object>> source = TransactionSynchronizationManager.forCurrentTransaction()
            .filter(manager -> manager.isActualTransactionActive() && manager.isSynchronizationActive())
            .onErrorResume(NoTransactionException.class, ignore -> Mono.empty())
            .map(manager -> bind(result, owner -> ReactiveSynchronization.join(manager, owner)))
            .switchIfEmpty(Mono.fromSupplier(() -> bind(result, null)));
        final boolean isMultiValue =
            adapter == null ? result instanceof Publisher && !(result instanceof Mono) : adapter.isMultiValue();
        final Publisher<Object> bound = isMultiValue ? source.flatMapMany(each -> each) : source.flatMap(Mono::from);
        if (adapter == null)
        {
            return bound;
        }

        final Object adapted = adapter.fromPublisher(bound);
        return method.getReturnType().isInstance(adapted) ? adapted : result;
    }

    private Publisher<Object> bind(
        final @Nullable Object result, final @Nullable Function<CacheTransactions, CacheTransaction> joiner)
    {
        if (scope.tryBind(joiner))
        {
            return toPublisher(result);
        }

        final InvocationScope repeated = new InvocationScope();
        repeated.tryBind(joiner);
        try
        {
            return toPublisher(execution.run(repeated));
        }
        catch (final Throwable ex)
        {
            throw Exceptions.propagate(ex);
        }
    }

    /** For a suspending function, Spring passes on a publisher after a miss, and the value itself after a hit. */
    @SuppressWarnings("unchecked")
    private Publisher<Object> toPublisher(final @Nullable Object result)
    {
        final ReactiveAdapter adapter = adapterOf(method);
        if (adapter != null)
        {
            return adapter.toPublisher(result);
        }
        return result instanceof Publisher<?> publisher ? (Publisher<Object>)publisher : Mono.justOrEmpty(result);
    }
}
