package io.hearsay.internal.launch;

import java.io.IOException;
import java.io.UncheckedIOException;

import io.hearsay.Discovery;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.discovery.AddressSource;
import io.hearsay.internal.discovery.Discoveries;
import io.hearsay.internal.net.AddressLiteral;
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
            return SeedList.of(registry.addresses().stream().map(CustomAddressSource::withPort).toArray(String[]::new));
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

    /** Leaves anything but an IP address unchanged, because the engine reports it as invalid. */
    private static String withPort(final String address)
    {
        final String seed = address == null ? null : Discoveries.seed(address.strip());
        return AddressLiteral.parse(seed, 1) == null ? address : seed;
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
