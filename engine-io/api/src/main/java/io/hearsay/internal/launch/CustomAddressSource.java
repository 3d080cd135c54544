package io.hearsay.internal.launch;

import java.io.IOException;
import java.io.UncheckedIOException;

import io.hearsay.Discovery;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.discovery.AddressSource;
import org.agrona.ErrorHandler;

/**
 * Adapts an application's {@link Discovery} to the internal {@link AddressSource} interface.
 */
final class CustomAddressSource implements AddressSource
{
    private final Discovery registry;

    CustomAddressSource(final Discovery registry)
    {
        this.registry = registry;
    }

    @Override
    public SeedList lookUp(final ErrorHandler errorHandler)
    {
        try
        {
            return SeedList.of(registry.addresses().toArray(new String[0]));
        }
        catch (final RuntimeException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        catch (final Exception ex)
        {
            throw new IllegalStateException(ex);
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
