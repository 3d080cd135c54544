package io.hearsay.internal.aeron;

import java.util.ArrayList;
import java.util.List;

import io.aeron.Aeron;

/**
 * Keeps all of a bridge's Aeron publications and subscriptions registered with the media driver.
 */
final class Registrations
{
    private final List<Registration<?>> registrations = new ArrayList<>();
    private volatile boolean isConnected;

    void add(final Registration<?> registration)
    {
        registrations.add(registration);
    }

    /**
     * Advances the registration of every Aeron stream. Discards the registrations if {@code aeron} is null, which means
     * that the media driver is disconnected.
     */
    int step(final Aeron aeron, final long nowNs)
    {
        int workCount = 0;
        boolean areAllRegistered = aeron != null;
        for (int i = 0; i < registrations.size(); i++)
        {
            final Registration<?> registration = registrations.get(i);
            if (aeron == null)
            {
                registration.drop();
            }
            else
            {
                workCount += registration.step(aeron, nowNs);
                areAllRegistered &= registration.resource() != null;
            }
        }

        if (areAllRegistered != isConnected)
        {
            isConnected = areAllRegistered;
        }

        return workCount;
    }

    /** Returns true if the media driver has registered every stream. May be called from any thread. */
    boolean isConnected()
    {
        return isConnected;
    }

    void onClosed()
    {
        isConnected = false;
    }
}
