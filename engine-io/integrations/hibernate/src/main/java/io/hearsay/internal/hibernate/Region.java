package io.hearsay.internal.hibernate;

import io.hearsay.internal.cache.CacheSettings;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.cfg.spi.CollectionDataCachingConfig;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.cfg.spi.EntityDataCachingConfig;
import org.hibernate.cache.cfg.spi.NaturalIdDataCachingConfig;
import org.hibernate.cache.spi.CacheKeysFactory;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.NaturalIdDataAccess;
import org.hibernate.cache.spi.support.CollectionNonStrictReadWriteAccess;
import org.hibernate.cache.spi.support.DomainDataRegionTemplate;

/**
 * A region whose changes only invalidate. Hibernate's <code>READ_WRITE</code> strategy stores locks in the cache, which
 * other members would not see. That strategy is therefore served by invalidations for which each commit waits.
 */
final class Region extends DomainDataRegionTemplate
{
    Region(
        final DomainDataRegionConfig config,
        final RegionFactory factory,
        final RegionStorage storage,
        final CacheKeysFactory keys,
        final DomainDataRegionBuildingContext context)
    {
        super(config, factory, storage, keys, context);
    }

    @Override
    protected EntityDataAccess generateReadWriteEntityAccess(final EntityDataCachingConfig config)
    {
        requireAwait();
        return generateNonStrictReadWriteEntityAccess(config);
    }

    @Override
    protected NaturalIdDataAccess generateReadWriteNaturalIdAccess(final NaturalIdDataCachingConfig config)
    {
        requireAwait();
        return generateNonStrictReadWriteNaturalIdAccess(config);
    }

    @Override
    public CollectionDataAccess generateCollectionAccess(final CollectionDataCachingConfig config)
    {
        if (config.getAccessType() != AccessType.READ_WRITE)
        {
            return super.generateCollectionAccess(config);
        }
        requireAwait();
        return new CollectionNonStrictReadWriteAccess(this, getEffectiveKeysFactory(), getCacheStorageAccess(), config);
    }

    private void requireAwait()
    {
        if (!((RegionStorage)getCacheStorageAccess()).awaits())
        {
            throw new CacheException("The cache region " + getName() + " uses READ_WRITE, but a commit does not wait " +
                "for the other members. Set " + CacheSettings.AWAIT + "=1s, or use NONSTRICT_READ_WRITE.");
        }
    }
}
