package io.hearsay;

import io.hearsay.internal.discovery.AddressSource;
import org.agrona.ErrorHandler;

/** Addresses from the application's own discovery. */
final class RegistryAddresses implements AddressSource
{
    private final Discovery registry;

    RegistryAddresses(final Discovery registry)
    {
        this.registry = registry;
    }

    @Override
    public String[] addresses(final ErrorHandler errorHandler)
    {
        try
        {
            return registry.addresses().toArray(new String[0]);
        }
        catch (final RuntimeException ex)
        {
            throw ex;
        }
        catch (final Exception ex)
        {
            throw new IllegalStateException("the discovery failed, its last answer stands: " + ex, ex);
        }
    }

    @Override
    public long refreshIntervalNs()
    {
        return registry.refreshIntervalNs();
    }

    @Override
    public String toString()
    {
        return "the custom Discovery";
    }
}
