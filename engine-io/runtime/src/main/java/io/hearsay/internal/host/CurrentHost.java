package io.hearsay.internal.host;

/**
 * Holds each thread's {@link Host}. The default, {@link Host#REAL}, is stored as null to avoid a class loader leak.
 * Storing the object would keep this library's class loader reachable from every application thread that has ever
 * started a node.
 */
final class CurrentHost extends ThreadLocal<Host>
{
    @Override
    public Host get()
    {
        final Host host = super.get();
        return host == null ? Host.REAL : host;
    }

    @Override
    public void set(final Host host)
    {
        super.set(host == Host.REAL ? null : host);
    }
}
