package io.hearsay.internal.aeron;

import io.aeron.Aeron;
import io.aeron.status.ChannelEndpointStatus;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * Registers an Aeron publication or subscription without blocking, and retries periodically after a failure.
 */
final class Registration<T extends AutoCloseable>
{
    interface Kind<T>
    {
        /**
         * Starts registering a publication or subscription with the Aeron media driver. Returns the registration ID
         * without waiting for the driver.
         */
        long add(Aeron aeron);

        /** Returns the registered publication or subscription, or null if the media driver has not responded yet. */
        T find(Aeron aeron, long registrationId);

        /** Returns the {@link ChannelEndpointStatus} of the publication or subscription. */
        long channelStatus(T resource);
    }

    private final Kind<T> kind;
    private final ErrorHandler errorHandler;
    private final long intervalNs;
    private long registrationId = Aeron.NULL_VALUE;
    private long checkDeadlineNs;
    private boolean isWaiting;
    private boolean isOpening;
    private T resource;

    Registration(final Kind<T> kind, final ErrorHandler errorHandler, final long intervalNs)
    {
        this.kind = kind;
        this.errorHandler = errorHandler;
        this.intervalNs = intervalNs;
    }

    T resource()
    {
        return resource;
    }

    /**
     * Returns true while the media driver is registering the Aeron publication, and for one retry interval afterwards.
     * Its subscribers may still be connecting.
     */
    boolean isOpening()
    {
        return isOpening;
    }

    /**
     * Takes the next step in registering the Aeron publication or subscription. After registration, periodically checks
     * the channel for errors. Returns 1 if any work was done, otherwise 0.
     */
    int step(final Aeron aeron, final long nowNs)
    {
        if (resource != null || isWaiting)
        {
            if (checkDeadlineNs - nowNs > 0)
            {
                return 0;
            }

            checkDeadlineNs = nowNs + intervalNs;
            isWaiting = false;
            if (resource != null)
            {
                return check();
            }
        }

        try
        {
            if (registrationId == Aeron.NULL_VALUE)
            {
                registrationId = kind.add(aeron);
                isOpening = true;
                return 1;
            }

            resource = kind.find(aeron, registrationId);
            checkDeadlineNs = nowNs + intervalNs;
        }
        catch (final RuntimeException ex)
        {
            registrationId = Aeron.NULL_VALUE;
            checkDeadlineNs = nowNs + intervalNs;
            isWaiting = true;
            isOpening = false;
            errorHandler.onError(ex);
        }

        return resource == null ? 0 : 1;
    }

    private int check()
    {
        isOpening = false;
        if (kind.channelStatus(resource) != ChannelEndpointStatus.ERRORED)
        {
            return 0;
        }

        closeResource();
        isWaiting = true; // Otherwise a channel that keeps failing would always be opening, and block the bridge.
        return 1;
    }

    void reopen()
    {
        closeResource();
        isOpening = true;
    }

    private void closeResource()
    {
        CloseHelper.close(errorHandler, resource);
        drop();
    }

    /**
     * Clears the reference to the Aeron publication or subscription. Called when that resource has been closed or the
     * connection to the media driver has been lost.
     */
    void drop()
    {
        resource = null;
        registrationId = Aeron.NULL_VALUE;
        isWaiting = false;
        isOpening = false;
    }
}
