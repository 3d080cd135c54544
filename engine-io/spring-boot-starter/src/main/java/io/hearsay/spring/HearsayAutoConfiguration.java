package io.hearsay.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.GossipEngine;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.internal.metrics.StatusPage;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Creates a {@link Hearsay} bean from the application's {@code hearsay.*} properties. Define a
 * {@link GossipEngine.Context} bean for settings that have no property, such as a custom discovery.
 */
@AutoConfiguration
public final class HearsayAutoConfiguration
{
    @Bean
    @ConditionalOnMissingBean
    Hearsay hearsay(final ConfigurableEnvironment environment, final ObjectProvider<GossipEngine.Context> contexts)
    {
        final GossipEngine.Context context = contexts.getIfAvailable(GossipEngine.Context::new);
        HearsayOptions.apply(environment, context);
        return Hearsay.join(context);
    }

    @Bean
    static HearsayListeners hearsayListeners(final ObjectProvider<Hearsay> node)
    {
        return new HearsayListeners(node);
    }

    /** Adds a health indicator if Spring Boot's health module is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class HealthConfiguration
    {
        @Bean
        @ConditionalOnEnabledHealthIndicator("hearsay")
        HealthIndicator hearsayHealthIndicator(final Hearsay node)
        {
            return () -> health(
                node.members(), node.engine().nodeId(), node.awaitInitialSync(Duration.ZERO), node.health().problems());
        }

        /**
         * Reports UP if the node has no problems, the initial table sync has finished, and either another member is
         * alive or there are no other members.
         */
        static Health health(
            final List<Member> members, final long localId, final boolean isSynced, final List<String> problems)
        {
            final Map<String, Member.State> others = new TreeMap<>();
            members.stream().filter(member -> member.nodeId() != localId && member.state() != Member.State.LEFT)
                .forEach(member -> others.merge(member.name(), member.state(), (one, other) ->
                    // A node that has restarted can have several entries with the same name. Report the healthiest
                    // state among those entries.
                    one.compareTo(other) < 0 ? one : other));
            final boolean isConnected = others.isEmpty() || others.containsValue(Member.State.ALIVE);
            return (isConnected && isSynced && problems.isEmpty() ? Health.up() : Health.down())
                .withDetail("members", others).withDetail("tablesComplete", isSynced)
                .withDetail("problems", problems).build();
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
            return new HearsayMetrics(node.engine());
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
            return new HearsayEndpoint(new StatusPage(node.engine().directory(), System::currentTimeMillis));
        }
    }
}
