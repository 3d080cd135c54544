package io.hearsay.internal.spring;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;

import io.hearsay.Hearsay;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;

/**
 * Registers the health indicator for Spring Boot 3. Version 4 has moved the health types to another package and
 * artifact, and a module cannot be compiled against both versions, so the indicator is a proxy.
 */
public final class Boot3HealthIndicator
    implements BeanDefinitionRegistryPostProcessor, BeanClassLoaderAware, BeanFactoryAware
{
    public static final String INTERFACE = "org.springframework.boot.actuate.health.HealthIndicator";
    private static final String HEALTH = "org.springframework.boot.actuate.health.Health";

    private ClassLoader loader;
    private BeanFactory beans;

    @Override
    public void setBeanClassLoader(final ClassLoader classLoader)
    {
        loader = classLoader;
    }

    @Override
    public void setBeanFactory(final BeanFactory beanFactory)
    {
        beans = beanFactory;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(final BeanDefinitionRegistry registry)
    {
        registry.registerBeanDefinition(
            "hearsayHealthIndicator", definition(ClassUtils.resolveClassName(INTERFACE, loader)));
    }

    private <T> RootBeanDefinition definition(final Class<T> type)
    {
        return new RootBeanDefinition(type, () -> type.cast(Proxy.newProxyInstance(
            loader, new Class<?>[]{type}, (proxy, method, arguments) -> switch (method.getName())
            {
                case "health" -> health();
                case "equals" -> proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                case "toString" -> "Hearsay health indicator";
                default -> InvocationHandler.invokeDefault(proxy, method, arguments);
            })));
    }

    private Object health() throws ReflectiveOperationException
    {
        final NodeHealth health = NodeHealth.of(beans.getBean(Hearsay.class));
        final Object builder =
            ClassUtils.resolveClassName(HEALTH, loader).getMethod(health.isUp() ? "up" : "down").invoke(null);
        builder.getClass().getMethod("withDetails", Map.class).invoke(builder, health.details());
        return builder.getClass().getMethod("build").invoke(builder);
    }
}
