package io.hearsay.internal.spring;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.node.NodeBuilder;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Adds the beans that an application may require to a test slice, which omits the starter's auto-configuration. The
 * node starts only if Hibernate or a bean requests it.
 */
public final class SliceBeans implements BeanDefinitionRegistryPostProcessor
{
    static final String NAME = "hearsaySliceBeans";

    private static final String WIRING = "hearsayCacheWiring";

    private final ConfigurableApplicationContext context;

    SliceBeans(final ConfigurableApplicationContext context)
    {
        this.context = context;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(final BeanDefinitionRegistry registry)
    {
        if (has(CacheAspectSupport.class) && !has(CacheManager.class))
        {
            registry.registerBeanDefinition("hearsayNoCaches", new RootBeanDefinition(NoOpCacheManager.class));
        }
        if (!HearsayOptions.isEnabled(context.getEnvironment()))
        {
            HearsayOptions.disableHibernateCache(context.getEnvironment());
        }
        else if (!has(Hearsay.class))
        {
            registry.registerBeanDefinition(WIRING, new RootBeanDefinition(CacheWiring.class));
            registry.registerBeanDefinition("hearsayCacheSettings", lazy(CacheSettings.class, WIRING, "settings"));
            registry.registerBeanDefinition("hearsay", lazy(Hearsay.class, NAME, "startNode"));
        }
    }

    /** Creates the node's bean. */
    public Hearsay startNode()
    {
        final HearsayBuilder builder = HearsayOptions.builder(context);
        NodeBuilder.of(builder).defaultDatabase(new DiscoveryDatabase(context.getBeanFactory())::dataSource);
        final Hearsay node = builder.build().start();
        node.awaitInitialSync(HearsayLifecycle.SYNC_WAIT);
        return node;
    }

    private boolean has(final Class<?> type)
    {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, type, true, false).length > 0;
    }

    private static RootBeanDefinition lazy(final Class<?> type, final String factory, final String method)
    {
        final RootBeanDefinition definition = new RootBeanDefinition();
        definition.setTargetType(type);
        definition.setFactoryBeanName(factory);
        definition.setFactoryMethodName(method);
        definition.setLazyInit(true);
        return definition;
    }
}
