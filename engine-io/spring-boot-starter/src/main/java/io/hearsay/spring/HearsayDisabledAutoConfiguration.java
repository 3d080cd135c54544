package io.hearsay.spring;

import io.hearsay.internal.spring.HearsayOptions;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.Bean;

/**
 * Lets an application that relies on Hearsay for its caches start with {@code hearsay.enabled=false}. Unless the
 * application chooses a provider, nothing is cached, because a purely local cache would become stale.
 */
@AutoConfiguration(beforeName = {
    "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
    "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"})
@ConditionalOnProperty(name = HearsayOptions.ENABLED, havingValue = "false")
@ConditionalOnBean(CacheAspectSupport.class)
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
@ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
final class HearsayDisabledAutoConfiguration
{
    @Bean
    CacheManager cacheManager()
    {
        return new NoOpCacheManager();
    }
}
