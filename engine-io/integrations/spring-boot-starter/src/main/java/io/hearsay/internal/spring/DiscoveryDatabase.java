package io.hearsay.internal.spring;

import javax.sql.DataSource;

import io.hearsay.Hearsay;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;

/**
 * Finds the application's database for JDBC discovery. This lazy bean depends on the schema's initializers, and is
 * requested only when the node starts. The node's bean cannot depend on it, because Hibernate needs the node, and
 * deferred initializers need Hibernate.
 */
public final class DiscoveryDatabase
{
    private final ConfigurableListableBeanFactory beans;

    public DiscoveryDatabase(final ConfigurableListableBeanFactory beans)
    {
        this.beans = beans;
    }

    /** Returns the primary data source, and keeps it open until the node has deleted its row. */
    public DataSource dataSource()
    {
        try
        {
            final NamedBeanHolder<DataSource> source = beans.resolveNamedBean(DataSource.class);
            for (final String node : beans.getBeanNamesForType(Hearsay.class, false, false))
            {
                beans.registerDependentBean(source.getBeanName(), node);
            }
            return source.getBeanInstance();
        }
        catch (final NoSuchBeanDefinitionException ex)
        {
            throw new IllegalStateException("Property hearsay.discovery=jdbc needs one DataSource bean (" +
                ex.getMessage() + "). Set spring.datasource.url, mark one DataSource as @Primary, or call " +
                "jdbcDiscovery() on a HearsayBuilder bean.");
        }
    }
}
