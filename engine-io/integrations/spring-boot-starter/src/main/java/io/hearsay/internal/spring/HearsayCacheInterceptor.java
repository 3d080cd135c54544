package io.hearsay.internal.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

import io.hearsay.internal.spring.HearsayCache.Use;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.AbstractCacheResolver;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

/**
 * Tells each {@link HearsayCache} which annotation an invocation serves, whichever resolver or manager has supplied the
 * cache. Without it, the caches stay correct, but every load invalidates its key on the other members.
 */
@SuppressWarnings("serial")
public final class HearsayCacheInterceptor extends CacheInterceptor
{
    private static final boolean HAS_REACTOR =
        ClassUtils.isPresent("reactor.core.publisher.Mono", HearsayCacheInterceptor.class.getClassLoader());

    /** The scope of the innermost invocation on this thread, or null if its method is not reactive. */
    private static final ThreadLocal<InvocationScope> SCOPE = new ThreadLocal<>();

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Replaces Spring's interceptor. It has priority, because other post-processors can create that bean early. */
    public record Installer(BeanFactory beans) implements BeanPostProcessor, PriorityOrdered
    {
        @Override
        public Object postProcessBeforeInitialization(final Object bean, final String beanName)
        {
            if (bean.getClass() != CacheInterceptor.class)
            {
                return bean;
            }

            final CacheInterceptor original = (CacheInterceptor)bean;
            final CacheInterceptor replacement = new HearsayCacheInterceptor();
            replacement.configure(
                original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
            replacement.setCacheOperationSource(original.getCacheOperationSource());
            replacement.setBeanFactory(beans);
            return replacement;
        }

        @Override
        public int getOrder()
        {
            return Ordered.HIGHEST_PRECEDENCE;
        }
    }

    @Override
    public Object invoke(final MethodInvocation invocation) throws Throwable
    {
        if (HAS_REACTOR && invocation instanceof ProxyMethodInvocation repeatable &&
            ReactiveInvocation.isReactive(invocation.getMethod()))
        {
            return new ReactiveInvocation(invocation.getMethod(), scope -> invoke(repeatable.invocableClone(), scope))
                .invoke();
        }
        return SCOPE.get() == null ? super.invoke(invocation) : invoke(invocation, null);
    }

    private Object invoke(final MethodInvocation invocation, final InvocationScope scope) throws Throwable
    {
        final InvocationScope outer = SCOPE.get();
        SCOPE.set(scope);
        try
        {
            return super.invoke(invocation);
        }
        finally
        {
            SCOPE.set(outer);
        }
    }

    @Override
    protected Collection<? extends Cache> getCaches(
        final CacheOperationInvocationContext<CacheOperation> context, final CacheResolver resolver)
    {
        final Collection<? extends Cache> caches = super.getCaches(context, resolver);
        final Use use;
        if (context.getOperation() instanceof CacheableOperation)
        {
            use = Use.CACHEABLE;
        }
        else if (SCOPE.get() != null || isAsync(context.getMethod().getReturnType()))
        {
            use = Use.ASYNC_CACHE_PUT;
        }
        else
        {
            use = Use.CACHE_PUT;
        }
        final List<Cache> adapted = new ArrayList<>(caches.size());
        for (final Cache cache : caches)
        {
            // A HearsayCache follows transactions itself, and must receive a put before the commit.
            final Cache target = cache instanceof TransactionAwareCacheDecorator aware ? aware.getTargetCache() : cache;
            adapted.add(target instanceof HearsayCache shared ? new HearsayCache(shared, use, SCOPE.get()) : cache);
            // Other resolvers do not expose their manager, so they cannot be checked at startup.
            if (!(resolver instanceof AbstractCacheResolver) && !hasWarned.get() && CacheWiring.isLocalCache(target) &&
                hasWarned.compareAndSet(false, true))
            {
                CacheWiring.warn("Hearsay does not invalidate the cache " + cache.getName() + " from the resolver " +
                    resolver.getClass().getName() + ", so other instances may keep stale values. Resolve the " +
                    "caches from a HearsayCacheManager instead.");
            }
        }
        return adapted;
    }

    private static boolean isAsync(final Class<?> type)
    {
        return CompletionStage.class.isAssignableFrom(type) ||
            ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }
}
