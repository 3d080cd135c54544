package io.hearsay.internal.hibernate;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.cache.InvalidatedCache;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Unit;
import io.hearsay.internal.node.Invalidations;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.NodeBuilder;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.CacheTransactionSynchronization;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.support.RegionFactoryTemplate;
import org.hibernate.cache.spi.support.StorageAccess;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.beans.container.spi.BeanContainer;
import org.hibernate.resource.beans.spi.BeanInstanceProducer;

/**
 * Creates one near cache for each region. It uses the node and the cache settings among the application's beans, as the
 * Spring Boot starter provides them. Without such beans, it starts a node from Hibernate's properties.
 */
@SuppressWarnings("serial")
public final class HearsayRegionFactory extends RegionFactoryTemplate
{
    private static final String BEAN_CONTAINER = "hibernate.resource.beans.container";
    private static final Duration SYNC_WAIT = Duration.ofSeconds(2);

    private Hearsay node;
    private Invalidations invalidations;
    private CacheSettings settings;
    private boolean ownsNode;

    /** Looks up an existing bean. A container that has none asks this object to produce one. */
    private static final class Lookup implements BeanContainer.LifecycleOptions, BeanInstanceProducer
    {
        static <T> T find(final Map<String, Object> properties, final Class<T> type)
        {
            final Lookup lookup = new Lookup();
            return properties.get(BEAN_CONTAINER) instanceof BeanContainer beans ?
                beans.getBean(type, lookup, lookup).getBeanInstance() : null;
        }

        @Override
        public boolean canUseCachedReferences()
        {
            return false;
        }

        @Override
        public boolean useJpaCompliantCreation()
        {
            return false;
        }

        @Override
        public <B> B produceBeanInstance(final Class<B> type)
        {
            return null;
        }

        @Override
        public <B> B produceBeanInstance(final String name, final Class<B> type)
        {
            return null;
        }
    }

    @Override
    protected void prepareForUse(final SessionFactoryOptions options, final Map<String, Object> properties)
    {
        if (options.isQueryCacheEnabled())
        {
            throw noQueryCache();
        }

        final Map<String, String> own = new HashMap<>();
        properties.forEach((key, value) -> own.put(key, String.valueOf(value)));
        own.keySet().removeIf(key -> !key.startsWith(EngineOption.PREFIX));
        node = Lookup.find(properties, Hearsay.class);
        ownsNode = node == null;
        settings = ownsNode ? settingsOf(own) : Lookup.find(properties, CacheSettings.class);
        settings = settings == null ? settingsOf(own) : settings;
        if (ownsNode)
        {
            final HearsayBuilder builder = Hearsay.builder();
            // Hibernate's properties include the system properties, which the builder reads itself.
            own.keySet().removeIf(
                key -> key.startsWith("hearsay.cache.") || own.get(key).equals(System.getProperty(key)));
            own.forEach(builder::option);
            NodeBuilder.of(builder).defaultDatabase(() -> dataSourceOf(options));
            node = builder.build().start();
            node.awaitInitialSync(SYNC_WAIT);
        }
        invalidations = Node.of(node).invalidations();
    }

    private static CacheSettings settingsOf(final Map<String, String> properties)
    {
        final String prefix = CacheSettings.SPECS + '.';
        final Map<String, String> specs = new HashMap<>();
        properties.keySet().stream().filter(key -> key.startsWith(prefix))
            .forEach(key -> specs.put(key.substring(prefix.length()), properties.get(key)));
        return new CacheSettings(
            properties.getOrDefault(CacheSettings.SPEC, CacheSettings.DEFAULT_SPEC),
            specs,
            Duration.ofNanos(Unit.TIME.parse(properties.getOrDefault(CacheSettings.AWAIT, "0s"))));
    }

    private static DataSource dataSourceOf(final SessionFactoryOptions options)
    {
        final ConnectionProvider provider = options.getServiceRegistry().getService(ConnectionProvider.class);
        if (provider == null || !provider.isUnwrappableAs(DataSource.class))
        {
            throw new CacheException("Property hearsay.discovery=jdbc needs a DataSource, but Hibernate has none. " +
                "Set jakarta.persistence.nonJtaDataSource, or list seed addresses instead.");
        }
        return provider.unwrap(DataSource.class);
    }

    Hearsay node()
    {
        return node;
    }

    @Override
    protected void releaseFromUse()
    {
        if (ownsNode && node != null)
        {
            node.close();
        }
    }

    @Override
    public AccessType getDefaultAccessType()
    {
        return AccessType.NONSTRICT_READ_WRITE;
    }

    @Override
    public CacheTransactionSynchronization createTransactionContext(final SharedSessionContractImplementor session)
    {
        return new TransactionContext(session, this::nextTimestamp, () -> InvalidatedCache.stamp(invalidations));
    }

    @Override
    public DomainDataRegion buildDomainDataRegion(
        final DomainDataRegionConfig config, final DomainDataRegionBuildingContext context)
    {
        verifyStarted();
        final String name = config.getRegionName();
        final RegionStorage storage = new RegionStorage(node, name, settings);
        return new Region(config, this, storage, getImplicitCacheKeysFactory(), context);
    }

    @Override
    protected StorageAccess createQueryResultsRegionStorageAccess(
        final String name, final SessionFactoryImplementor sessions)
    {
        throw noQueryCache();
    }

    @Override
    protected StorageAccess createTimestampsRegionStorageAccess(
        final String name, final SessionFactoryImplementor sessions)
    {
        throw noQueryCache();
    }

    private static CacheException noQueryCache()
    {
        return new CacheException("Hearsay does not support the query cache, because the members do not share its " +
            "timestamps. Set hibernate.cache.use_query_cache=false.");
    }
}
