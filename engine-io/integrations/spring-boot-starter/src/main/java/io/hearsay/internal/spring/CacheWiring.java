package io.hearsay.internal.spring;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.cache.KeyFunction;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.node.Node;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.AbstractCacheResolver;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the cache managers of a node the application's settings and transactions, and reports the configuration that
 * has no effect. A manager inside a proxy or a resolver is not a bean, so it finds its application through the node.
 */
public final class CacheWiring implements DestructionAwareBeanPostProcessor, PriorityOrdered, ApplicationContextAware,
    SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent>, DisposableBean
{
    private static final Map<Node, Shared> NODES = new ConcurrentHashMap<>();

    /** The beans from which Spring Boot would have created another cache manager. */
    private static final List<String> PROVIDERS = List.of(
        "org.springframework.data.redis.connection.RedisConnectionFactory",
        "org.springframework.data.couchbase.CouchbaseClientFactory",
        "org.springframework.cache.Cache",
        "com.hazelcast.core.HazelcastInstance",
        "javax.cache.CacheManager");

    private final Map<Node, Shared> nodes = new ConcurrentHashMap<>();
    private ConfigurableApplicationContext context;
    private CacheSettings settings;
    private volatile boolean isStarted;

    /**
     * The state that the managers of one node have in common.
     *
     * @param managers the specification with which each manager was created.
     */
    public record Shared(
        Supplier<CacheSettings> settings, CacheTransactions transactions, Map<CacheManager, String> managers)
    {
        Shared(final Node node, final Duration await, final Supplier<CacheSettings> settings)
        {
            this(settings, new CacheTransactions(node, await), new ConcurrentHashMap<>());
        }
    }

    /** Registers a manager. It gets the default settings if its node is not a bean. */
    public static Shared register(final Node node, final CacheManager manager, final String spec)
    {
        final Shared defaults = new Shared(node, Duration.ZERO, () -> new CacheSettings(spec, Map.of(), Duration.ZERO));
        final Shared shared = NODES.getOrDefault(node, defaults);
        shared.managers.put(manager, spec);
        return shared;
    }

    /** Keeps the starter's manager from replacing another provider unnoticed. */
    public static void checkOtherProviders(final Environment environment, final ListableBeanFactory beans)
    {
        for (final String type : List.of("redis", "jcache", "couchbase", "infinispan"))
        {
            final String prefix = "spring.cache." + type;
            if (Binder.get(environment).bind(prefix, Bindable.mapOf(String.class, String.class)).isBound())
            {
                throw new IllegalStateException("The properties " + prefix + ".* have no effect, because Hearsay " +
                    "provides the caches. Set spring.cache.type=" + type + " to keep that provider, or replace the " +
                    "properties with " + CacheSettings.SPEC + ".");
            }
        }
        for (final String type : PROVIDERS)
        {
            if (HearsayOptions.cacheSpec(environment) == null && ClassUtils.isPresent(type, null) &&
                beans.getBeanNamesForType(ClassUtils.resolveClassName(type, null), true, false).length > 0)
            {
                warn("Hearsay provides the caches, so they do not use the application's " + type + ". Set " +
                    "spring.cache.type to keep that provider, or set " + CacheSettings.SPEC + " to confirm Hearsay.");
            }
        }
    }

    static void warn(final String message)
    {
        System.getLogger("io.hearsay").log(System.Logger.Level.WARNING, message);
    }

    /** Returns the settings with the application's key functions, whose beans may depend on the node. */
    public CacheSettings settings()
    {
        return properties().withKeyFunctions(List.of(
            context.getBeanProvider(KeyFunction.class).stream().toArray(KeyFunction<?>[]::new)));
    }

    /** Reads the settings on first use, because a test can add properties after this bean has been created. */
    private synchronized CacheSettings properties()
    {
        if (settings == null)
        {
            settings = HearsayOptions.cacheSettings(context.getEnvironment());
        }
        return settings;
    }

    @Override
    public void setApplicationContext(final ApplicationContext applicationContext)
    {
        context = (ConfigurableApplicationContext)applicationContext;
    }

    @Override
    public int getOrder()
    {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(final Object bean, final String beanName)
    {
        if (bean instanceof Node node && !NODES.containsKey(node))
        {
            final Shared shared = new Shared(node, properties().await(), this::settings);
            if (!isStarted)
            {
                shared.transactions.expectObservation();
            }
            nodes.put(node, shared);
            NODES.put(node, shared);
        }
        return bean;
    }

    @Override
    public boolean requiresDestruction(final Object bean)
    {
        return bean instanceof Node;
    }

    /** Closes the caches just before their node, so that the other members need not expect a late change. */
    @Override
    public void postProcessBeforeDestruction(final Object bean, final String beanName)
    {
        final Shared shared = nodes.get(bean);
        if (shared != null)
        {
            shared.managers.keySet().forEach(manager -> manager.getCacheNames().stream().map(manager::getCache)
                .filter(HearsayCache.class::isInstance).forEach(cache -> ((HearsayCache)cache).nearCache().close()));
        }
    }

    @Override
    public void afterSingletonsInstantiated()
    {
        context.getBeansOfType(CacheManager.class); // With lazy initialization, the node may not exist yet.
        nodes.values().forEach(shared -> shared.transactions.observe(context));
        isStarted = true;
    }

    @Override
    public void onApplicationEvent(final ContextRefreshedEvent event)
    {
        // A test slice has no lifecycle, and only some of the application's caches.
        if (event.getApplicationContext() == context && context.getBeanNamesForType(HearsayLifecycle.class).length > 0)
        {
            afterSingletonsInstantiated(); // The lifecycle may have created a lazy node.
            warnings().forEach(CacheWiring::warn);
        }
    }

    @Override
    public void destroy()
    {
        nodes.forEach(NODES::remove);
    }

    /**
     * Describes the caches that stay local, and the cache settings that nothing uses.
     *
     * @throws IllegalStateException if the application configures Hearsay's caches, but uses only local managers.
     */
    public List<String> warnings()
    {
        final Map<CacheManager, String> managers = new HashMap<>();
        context.getBeanProvider(Hearsay.class).stream().map(NODES::get).filter(Objects::nonNull)
            .forEach(shared -> managers.putAll(shared.managers));
        final List<String> warnings = new ArrayList<>();
        final Map<CacheManager, String> used = new LinkedHashMap<>();
        context.getBeansOfType(CacheManager.class).forEach((name, manager) ->
        {
            if (managers.containsKey(manager) && isBypassed(name, manager))
            {
                managers.remove(manager);
            }
            else
            {
                used.put(manager, "the bean " + name);
            }
        });
        resolvers().map(CacheWiring::managerOf).filter(Objects::nonNull)
            .forEach(manager -> used.putIfAbsent(manager, "the manager from a CachingConfigurer or CacheResolver"));
        used.forEach((manager, source) ->
        {
            final boolean canBeLocal = !(manager instanceof NoOpCacheManager) &&
                manager.getClass().getName().startsWith("org.springframework.cache.");
            if (isLocal(manager) ? !managers.containsKey(manager) : canBeLocal && managers.isEmpty())
            {
                warnings.add("Hearsay does not invalidate the caches of " + source + " (" +
                    manager.getClass().getName() + "), so other instances may keep stale values. Remove that manager " +
                    "and spring.cache.type, or create a HearsayCacheManager instead.");
            }
        });

        final boolean hasRegions = !properties().usedNames().isEmpty();
        if (!TestNodes.isStandalone(context.getEnvironment()))
        {
            // Hibernate may still be starting in the background.
            if (hasRegions || !managers.isEmpty() || HearsayOptions.providesHibernateCache(context.getEnvironment()))
            {
                if (nodes.keySet().stream().anyMatch(Node::isMissingDiscovery))
                {
                    warnings.add("Property hearsay.discovery is not set, so this instance does not look for other " +
                        "instances, and their changes may leave stale values in its caches. If you run several " +
                        "instances, set it to jdbc or to their addresses.");
                }
            }
            else if (!used.isEmpty() && used.keySet().stream().allMatch(CacheWiring::isLocal) && expectsHearsayCaches())
            {
                throw new IllegalStateException("The properties " + CacheSettings.PREFIX + "* have no effect. " +
                    String.join(" ", warnings) + " To keep local caches, remove the properties.");
            }
        }
        if (!hasRegions && !managers.containsValue(properties().spec()))
        {
            Stream.of(CacheSettings.SPEC, CacheSettings.AWAIT).filter(context.getEnvironment()::containsProperty)
                .filter(key -> managers.isEmpty() || key.equals(CacheSettings.SPEC))
                .forEach(key -> warnings.add("Property " + key + " has no effect, because no cache uses it. Remove " +
                    "it, or add @EnableCaching and let the starter create the cache manager."));
        }
        if (!properties().specs().isEmpty())
        {
            warnings.addAll(properties().unusedSpecs(managers.isEmpty() ? Set.of() : annotatedCacheNames()));
        }
        return warnings;
    }

    /** A profile that sets <code>spring.cache.type</code> has chosen its provider, whatever settings it inherits. */
    private boolean expectsHearsayCaches()
    {
        final Environment environment = context.getEnvironment();
        return !environment.containsProperty("spring.cache.type") && (!properties().specs().isEmpty() ||
            Stream.of(CacheSettings.SPEC, CacheSettings.AWAIT).anyMatch(environment::containsProperty));
    }

    /** Returns true if all resolvers use other managers, and the application neither names nor injects a bean. */
    private boolean isBypassed(final String name, final CacheManager manager)
    {
        return resolvers().findAny().isPresent() &&
            resolvers().map(CacheWiring::managerOf).allMatch(other -> other != null && other != manager) &&
            operations().allMatch(operation -> operation.getCacheManager().isEmpty()) &&
            Stream.of(context.getBeanFactory().getDependentBeans(name))
                .map(dependent -> context.containsBean(dependent) ? context.getType(dependent, false) : null)
                .allMatch(type -> type != null && type.getName().startsWith("org.springframework.boot."));
    }

    private Stream<CacheResolver> resolvers()
    {
        return Stream.concat(
            context.getBeanProvider(CacheAspectSupport.class).stream().map(CacheAspectSupport::getCacheResolver),
            context.getBeansOfType(CacheResolver.class, false, true).values().stream()).filter(Objects::nonNull);
    }

    /** Returns the manager of a resolver, or null if the resolver does not expose it. */
    private static CacheManager managerOf(final CacheResolver resolver)
    {
        return resolver instanceof AbstractCacheResolver known ? known.getCacheManager() : null;
    }

    private static boolean isLocal(final CacheManager manager)
    {
        return manager instanceof CaffeineCacheManager || manager instanceof ConcurrentMapCacheManager ||
            manager instanceof SimpleCacheManager && hasOnlyLocalCaches(manager);
    }

    private static boolean hasOnlyLocalCaches(final CacheManager manager)
    {
        return !manager.getCacheNames().isEmpty() &&
            manager.getCacheNames().stream().map(manager::getCache).allMatch(CacheWiring::isLocalCache);
    }

    static boolean isLocalCache(final Cache cache)
    {
        return !(cache instanceof HearsayCache) &&
            (cache instanceof CaffeineCache || cache instanceof ConcurrentMapCache);
    }

    private Set<String> annotatedCacheNames()
    {
        return operations().flatMap(operation -> operation.getCacheNames().stream()).collect(Collectors.toSet());
    }

    private Stream<CacheOperation> operations()
    {
        return context.getBeanProvider(CacheOperationSource.class).stream().flatMap(source ->
            Stream.of(context.getBeanDefinitionNames()).map(name -> context.getType(name, false))
                .filter(Objects::nonNull).map(ClassUtils::getUserClass)
                .flatMap(type -> methodsOf(type).map(method -> source.getCacheOperations(method, type)))
                .filter(Objects::nonNull).flatMap(Collection::stream));
    }

    private static Stream<Method> methodsOf(final Class<?> type)
    {
        try
        {
            return Stream.of(ReflectionUtils.getAllDeclaredMethods(type));
        }
        catch (final IllegalStateException ignore) // An unused bean can refer to a missing class.
        {
            return Stream.empty();
        }
    }
}
