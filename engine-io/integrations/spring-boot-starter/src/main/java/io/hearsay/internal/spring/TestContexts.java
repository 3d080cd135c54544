package io.hearsay.internal.spring;

import java.util.List;
import java.util.Map;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Adapts every context of Spring's test framework, which finds this class through {@code spring.factories}. */
public final class TestContexts implements ContextCustomizerFactory
{
    /** All instances are equal, so that tests still share their cached contexts. */
    private record Customizer() implements ContextCustomizer
    {
        @Override
        public void customizeContext(
            final ConfigurableApplicationContext context, final MergedContextConfiguration configuration)
        {
            context.getEnvironment().getPropertySources().addLast(new MapPropertySource(TestNodes.MARKER, Map.of()));
            context.getBeanFactory().registerSingleton(SliceBeans.NAME, new SliceBeans(context));
        }
    }

    @Override
    public ContextCustomizer createContextCustomizer(
        final Class<?> testClass, final List<ContextConfigurationAttributes> attributes)
    {
        return new Customizer();
    }
}
