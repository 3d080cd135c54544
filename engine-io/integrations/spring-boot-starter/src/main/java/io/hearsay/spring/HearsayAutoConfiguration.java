package io.hearsay.spring;

import java.lang.reflect.Method;
import java.util.List;

import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.launch.OwnerView;
import io.hearsay.internal.metrics.StatusPage;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.NodeBuilder;
import io.hearsay.internal.spring.Boot3HealthIndicator;
import io.hearsay.internal.spring.CacheWiring;
import io.hearsay.internal.spring.DiscoveryDatabase;
import io.hearsay.internal.spring.HearsayCacheInterceptor;
import io.hearsay.internal.spring.HearsayEndpoint;
import io.hearsay.internal.spring.HearsayLifecycle;
import io.hearsay.internal.spring.HearsayListeners;
import io.hearsay.internal.spring.HearsayOptions;
import io.hearsay.internal.spring.ListenerAnnotations;
import io.hearsay.internal.spring.NearCacheMetrics;
import io.hearsay.internal.spring.NodeHealth;
import io.hearsay.internal.spring.ObservingInterceptor;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates a {@link Hearsay} bean from the application's {@code hearsay.*} properties, unless {@code hearsay.enabled} is
 * false. The node starts after the application's singletons have been created and its listeners have been registered.
 * Define a {@link HearsayBuilder} bean for settings that have no property, such as a custom discovery.
 */
@AutoConfiguration(beforeName = {
    "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
    "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"})
@Conditional(HearsayOptions.Enabled.class)
public final class HearsayAutoConfiguration
{
    private static final ListenerAnnotations ANNOTATIONS =
        new ListenerAnnotations(HearsayListener.class, HearsayGapListener.class);

    /** Creates the configuration. Spring Boot calls this constructor. */
    public HearsayAutoConfiguration()
    {
    }

    @Bean
    @ConditionalOnMissingBean
    Hearsay hearsay(final ConfigurableApplicationContext context, final ObjectProvider<DiscoveryDatabase> database)
    {
        final HearsayBuilder builder = HearsayOptions.builder(context);
        if (builder instanceof NodeBuilder real)
        {
            real.defaultDatabase(() -> database.getObject().dataSource());
        }
        return builder.build();
    }

    @Bean
    @Lazy
    @DependsOnDatabaseInitialization
    DiscoveryDatabase hearsayDiscoveryDatabase(final ConfigurableApplicationContext context)
    {
        return new DiscoveryDatabase(context.getBeanFactory());
    }

    @Bean
    static HearsayListeners hearsayListeners(
        final ObjectProvider<Hearsay> node, final BeanFactory beans, final Environment environment)
    {
        return new HearsayListeners(node, beans, environment, ANNOTATIONS);
    }

    /** Creates the beans that have listeners at startup, even with lazy initialization, so that they miss nothing. */
    @Bean
    static LazyInitializationExcludeFilter hearsayEagerListeners()
    {
        return (name, definition, type) -> ANNOTATIONS.hasListeners(type);
    }

    @Bean
    HearsayLifecycle hearsayLifecycle(
        final ConfigurableApplicationContext context, final Hearsay node, final HearsayListeners listeners)
    {
        return new HearsayLifecycle(context, node, listeners);
    }

    /** Hibernate's cache finds its settings and the node among the beans. */
    @Bean
    CacheSettings hearsayCacheSettings(final CacheWiring wiring)
    {
        return wiring.settings();
    }

    @Bean
    static CacheWiring hearsayCacheWiring()
    {
        return new CacheWiring();
    }

    @Bean
    static HearsayCacheInterceptor.Installer hearsayCacheInterceptorInstaller(final BeanFactory beans)
    {
        return new HearsayCacheInterceptor.Installer(beans);
    }

    /** Provides the caches of an application that has enabled caching and has not chosen another provider. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(CacheAspectSupport.class)
    @ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
    @ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
    static class CacheConfiguration
    {
        /** The customizer interface of Spring Boot 3 and 4. */
        private static final List<String> CUSTOMIZERS = List.of(
            "org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer",
            "org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer");

        /** Takes its settings from the same sources as Spring Boot's Caffeine manager, after Hearsay's own. */
        @Bean
        HearsayCacheManager cacheManager(
            final Hearsay node,
            final Environment environment,
            final ListableBeanFactory beans,
            final CacheSettings settings,
            final ObjectProvider<CaffeineSpec> specs,
            final ObjectProvider<Caffeine<Object, Object>> builders,
            final ObjectProvider<CacheLoader<Object, Object>> loaders)
        {
            CacheWiring.checkOtherProviders(environment, beans);
            final HearsayCacheManager manager = new HearsayCacheManager(node, settings.spec());
            if (HearsayOptions.cacheSpec(environment) == null)
            {
                builders.ifAvailable(manager::setCaffeine);
                specs.ifAvailable(manager::setCaffeineSpec);
            }
            loaders.ifAvailable(manager::setCacheLoader);
            Binder.get(environment).bind("spring.cache.cache-names", Bindable.listOf(String.class))
                .ifBound(names -> manager.setCacheNames(names.isEmpty() ? null : names));
            CUSTOMIZERS.stream().filter(name -> ClassUtils.isPresent(name, null))
                .forEach(name -> customize(manager, beans, ClassUtils.resolveClassName(name, null)));
            return manager;
        }

        private static void customize(final CacheManager manager, final BeanFactory beans, final Class<?> type)
        {
            final Method customize = ClassUtils.getMethod(type, "customize", CacheManager.class);
            beans.getBeanProvider(ResolvableType.forClassWithGenerics(type, CaffeineCacheManager.class)).orderedStream()
                .forEach(customizer -> ReflectionUtils.invokeMethod(customize, customizer, manager));
        }
    }

    /** Propagates traces if the application uses Micrometer Tracing. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.tracing.Tracer")
    static class TracingConfiguration
    {
        @Bean
        SmartInitializingSingleton hearsayTracing(
            final Hearsay node, final ObjectProvider<ObservationRegistry> registries)
        {
            return () -> registries.ifUnique(registry ->
            {
                if (node instanceof Node real) // A test may have replaced the node with a mock.
                {
                    real.intercept(new ObservingInterceptor(registry));
                }
            });
        }
    }

    /** Adds a health indicator for Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class HealthConfiguration
    {
        @Bean
        @ConditionalOnEnabledHealthIndicator("hearsay")
        HealthIndicator hearsayHealthIndicator(final Hearsay node)
        {
            return () ->
            {
                final NodeHealth health = NodeHealth.of(node);
                return (health.isUp() ? Health.up() : Health.down()).withDetails(health.details()).build();
            };
        }
    }

    /** Adds a health indicator for Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = Boot3HealthIndicator.INTERFACE)
    @ConditionalOnExpression("${management.health.hearsay.enabled:${management.health.defaults.enabled:true}}")
    static class Boot3HealthConfiguration
    {
        @Bean
        static Boot3HealthIndicator hearsayBoot3HealthRegistrar()
        {
            return new Boot3HealthIndicator();
        }
    }

    /** Adds metrics if Micrometer is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration
    {
        @Bean
        HearsayMetrics hearsayMetrics(final Hearsay node)
        {
            return new HearsayMetrics(node);
        }

        /** Uses the tags of Spring Boot's cache metrics, which do not cover the caches that are created later. */
        @Bean
        MeterBinder hearsayCacheMetrics(final ListableBeanFactory beans)
        {
            return registry -> beans.getBeansOfType(HearsayCacheManager.class).forEach((beanName, manager) ->
            {
                final Tags tags = Tags.of("cache.manager", beanName.replaceFirst("(?i)(?<=.)cacheManager$", ""));
                manager.observe(
                    (name, cache) -> new NearCacheMetrics(cache, name, tags.and("name", name)).rebind(registry));
            });
        }
    }

    /** Adds the status endpoint if Actuator and Micrometer's Prometheus registry are on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
        value = WebEndpoint.class, name = "io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter")
    static class EndpointConfiguration
    {
        @Bean
        HearsayEndpoint hearsayEndpoint(final Hearsay node)
        {
            return new HearsayEndpoint(SingletonSupplier.of(() ->
            {
                final OwnerView owner = Node.of(node).ownerView();
                return new StatusPage(GossipEngine.of(node).directory(), System::currentTimeMillis, owner);
            }));
        }
    }
}
