package io.hearsay.internal.hibernate;

import java.util.List;

import io.hearsay.hibernate.HearsayCacheSettings;
import org.hibernate.boot.registry.selector.SimpleStrategyRegistrationImpl;
import org.hibernate.boot.registry.selector.StrategyRegistration;
import org.hibernate.boot.registry.selector.StrategyRegistrationProvider;
import org.hibernate.cache.internal.NoCachingRegionFactory;
import org.hibernate.cache.spi.RegionFactory;

/** Gives the region factory its short name. */
public final class Registration implements StrategyRegistrationProvider
{
    @Override
    public Iterable<StrategyRegistration<?>> getStrategyRegistrations()
    {
        // Hibernate enables a factory without being asked if it is the only one that is registered.
        return List.of(
            new SimpleStrategyRegistrationImpl<>(
                RegionFactory.class, HearsayRegionFactory.class, HearsayCacheSettings.REGION_FACTORY),
            new SimpleStrategyRegistrationImpl<>(RegionFactory.class, NoCachingRegionFactory.class, "hearsay-none"));
    }
}
