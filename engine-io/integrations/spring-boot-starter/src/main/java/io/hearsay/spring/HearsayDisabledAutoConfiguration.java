package io.hearsay.spring;

import io.hearsay.internal.spring.HearsayOptions;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Lets an application that relies on Hearsay for its caches start with {@code hearsay.enabled=false}. Unless the
 * application chooses a provider, nothing is cached, because a purely local cache would become stale.
 */
@AutoConfiguration(beforeName = {
    "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
    "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"})
@Conditional(HearsayOptions.Disabled.class)
final class HearsayDisabledAutoConfiguration
{
    @Bean
    @ConditionalOnBean(CacheAspectSupport.class)
    @ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
    @ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
    CacheManager cacheManager()
    {
        return new NoOpCacheManager();
    }

    /** Hibernate's cache would otherwise find no node among the beans, and start one. */
    @Bean
    static BeanFactoryPostProcessor hearsayHibernateCacheDisabler(final ConfigurableEnvironment environment)
    {
        return beans -> HearsayOptions.disableHibernateCache(environment);
    }
}
