package io.hearsay.internal.hibernate;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import javax.sql.DataSource;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.cache.InvalidatedCache;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.Unit;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.NodeBuilder;
import io.hearsay.internal.node.cache.Invalidations;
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
    private static final System.Logger LOGGER = System.getLogger("io.hearsay");

    private final OpenTransactions transactions = new OpenTransactions();
    private Hearsay node;
    private Invalidations invalidations;
    private CacheSettings settings;
    private boolean ownsNode;
    private volatile boolean hasUncheckedSpecs;

    /** Looks up an existing bean. A container that has none asks this object to produce one. */
    private static final class Lookup implements BeanContainer.LifecycleOptions, BeanInstanceProducer
    {
        static <T> T find(final Map<String, Object> properties, final Class<T> type)
        {
            final Lookup lookup = new Lookup();
            try
            {
                return properties.get(BEAN_CONTAINER) instanceof BeanContainer beans ?
                    beans.getBean(type, lookup, lookup).getBeanInstance() : null;
            }
            catch (final NoSuchElementException ignore) // Spring reports a broken bean only if the producer throws.
            {
                return null;
            }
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
            throw new NoSuchElementException();
        }

        @Override
        public <B> B produceBeanInstance(final String name, final Class<B> type)
        {
            throw new NoSuchElementException();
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
        EngineProperty.requireKnown(own.keySet().stream().filter(key -> !key.startsWith(EngineOption.PREFIX)).toList());
        own.keySet().removeIf(key -> !key.startsWith(EngineOption.PREFIX));
        node = Lookup.find(properties, Hearsay.class);
        ownsNode = node == null;
        final CacheSettings shared = ownsNode ? null : Lookup.find(properties, CacheSettings.class);
        settings = shared == null ? settingsOf(own) : shared;
        hasUncheckedSpecs = shared == null;
        // Hibernate's properties include the system properties, which the builder reads itself.
        own.keySet().removeIf(key ->
            shared == null && key.startsWith(CacheSettings.PREFIX) || own.get(key).equals(System.getProperty(key)));
        if (ownsNode)
        {
            startNode(options, own);
        }
        else if (!own.isEmpty())
        {
            throw new CacheException("Hibernate's properties " + own.keySet() + " have no effect, because the cache " +
                "uses the application's Hearsay bean. Set them as application properties, without a prefix.");
        }
        invalidations = Node.of(node).invalidations();
    }

    private void startNode(final SessionFactoryOptions options, final Map<String, String> properties)
    {
        try
        {
            final HearsayBuilder builder = Hearsay.builder();
            properties.forEach(builder::option);
            NodeBuilder.of(builder).defaultDatabase(() -> dataSourceOf(options));
            node = builder.build().start();
        }
        catch (final RuntimeException ex)
        {
            // Frameworks display the root cause, which would hide that the application's node was not found.
            final CacheException failure = new CacheException("Hibernate's cache found no Hearsay bean. With Spring, " +
                "add and enable hearsay-spring-boot-starter, and set " + BEAN_CONTAINER + " to a SpringBeanContainer " +
                "if you create the EntityManagerFactory yourself. Starting a separate node from Hibernate's " +
                "properties failed: " + ex.getMessage());
            failure.addSuppressed(ex);
            throw failure;
        }
        LOGGER.log(System.Logger.Level.INFO, "Hibernate's cache found no Hearsay bean, and has started its own node.");
        node.awaitInitialSync(SYNC_WAIT);
    }

    private static CacheSettings settingsOf(final Map<String, String> properties)
    {
        properties.keySet().stream().filter(key -> key.startsWith(CacheSettings.PREFIX))
            .forEach(CacheSettings::requireKnown);
        final String prefix = CacheSettings.SPECS + '.';
        final Map<String, String> specs = new HashMap<>();
        properties.keySet().stream().filter(key -> key.startsWith(prefix))
            .forEach(key -> specs.put(key.substring(prefix.length()), properties.get(key)));
        final String spec = properties.getOrDefault(CacheSettings.SPEC, CacheSettings.DEFAULT_SPEC);
        return new CacheSettings(spec, specs, awaitOf(properties.getOrDefault(CacheSettings.AWAIT, "0s")));
    }

    private static Duration awaitOf(final String text)
    {
        try
        {
            return Duration.ofNanos(Unit.TIME.parse(text));
        }
        catch (final NumberFormatException ex)
        {
            throw new IllegalArgumentException(CacheSettings.AWAIT + ": " + ex.getMessage(), ex);
        }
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
        verifyStarted();
        if (hasUncheckedSpecs) // All regions exist before the first session.
        {
            hasUncheckedSpecs = false;
            settings.unusedSpecs(Set.of()).forEach(warning -> LOGGER.log(System.Logger.Level.WARNING, warning));
        }
        return new TransactionContext(
            session, this::nextTimestamp, () -> InvalidatedCache.stamp(invalidations), transactions);
    }

    @Override
    public DomainDataRegion buildDomainDataRegion(
        final DomainDataRegionConfig config, final DomainDataRegionBuildingContext context)
    {
        verifyStarted();
        final String name = config.getRegionName();
        final RegionStorage storage = new RegionStorage(node, name, settings, transactions);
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
