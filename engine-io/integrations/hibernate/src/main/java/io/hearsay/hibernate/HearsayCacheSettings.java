package io.hearsay.hibernate;

import io.hearsay.internal.cache.CacheSettings;

/** The names and values for configuring the second-level cache in code, through Hibernate's properties. */
public final class HearsayCacheSettings
{
    /** The value of <code>hibernate.cache.region.factory_class</code> that selects this cache. */
    public static final String REGION_FACTORY = "hearsay";

    /** The property with the size limit and expiry of every region, as a Caffeine specification. */
    public static final String SPEC = CacheSettings.SPEC;

    /** The start of the property with the specification of one region. The region's name follows it. */
    public static final String SPEC_PREFIX = CacheSettings.SPECS + '.';

    /** The property with the longest time for which a commit waits for the other members, such as <code>1s</code>. */
    public static final String AWAIT = CacheSettings.AWAIT;

    private HearsayCacheSettings()
    {
    }
}
