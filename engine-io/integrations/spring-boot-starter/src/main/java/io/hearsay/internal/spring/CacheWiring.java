package io.hearsay.internal.spring;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.cache.KeyFunction;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.node.Node;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the cache managers of a node the application's settings and transactions, and reports the configuration that
 * has no effect. A manager inside a proxy or a resolver is not a bean, so it finds its application through the node.
 */
public final class CacheWiring implements BeanPostProcessor, PriorityOrdered, ApplicationContextAware,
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
    private ApplicationContext context;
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
        settings = settings == null ? HearsayOptions.cacheSettings(context.getEnvironment()) : settings;
        return settings;
    }

    @Override
    public void setApplicationContext(final ApplicationContext applicationContext)
    {
        context = applicationContext;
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

    /** Describes the cache managers that stay local, and the cache settings that nothing uses. */
    public List<String> warnings()
    {
        final Map<CacheManager, String> managers = new HashMap<>();
        context.getBeanProvider(Hearsay.class).stream().map(NODES::get).filter(Objects::nonNull)
            .forEach(shared -> managers.putAll(shared.managers));
        final List<String> warnings = new ArrayList<>();
        context.getBeansOfType(CacheManager.class).forEach((name, manager) ->
        {
            final boolean isLocal = manager instanceof CaffeineCacheManager ||
                manager instanceof ConcurrentMapCacheManager;
            final boolean canBeLocal = !(manager instanceof NoOpCacheManager) &&
                manager.getClass().getName().startsWith("org.springframework.cache.");
            if (isLocal ? !managers.containsKey(manager) : canBeLocal && managers.isEmpty())
            {
                warnings.add("Hearsay does not invalidate the caches of the bean " + name + " (" +
                    manager.getClass().getName() + "), so other instances may keep stale values. Remove that bean " +
                    "and spring.cache.type, or create a HearsayCacheManager instead.");
            }
        });

        final boolean hasRegions = !properties().usedNames().isEmpty();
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

    private Set<String> annotatedCacheNames()
    {
        final Set<String> names = new HashSet<>();
        context.getBeanProvider(CacheOperationSource.class).forEach(source ->
            Stream.of(context.getBeanDefinitionNames()).map(name -> context.getType(name, false))
                .filter(Objects::nonNull).map(ClassUtils::getUserClass)
                .flatMap(type -> methodsOf(type).map(method -> source.getCacheOperations(method, type)))
                .filter(Objects::nonNull).flatMap(Collection::stream)
                .forEach(operation -> names.addAll(operation.getCacheNames())));
        return names;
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
