package io.hearsay.internal.sim.check;

/** A period of time that includes both ends. */
public record Interval(long startNs, long endNs)
{
    public boolean covers(final long fromNs, final long toNs)
    {
        return startNs <= fromNs && toNs <= endNs;
    }

    boolean overlaps(final long fromNs, final long toNs)
    {
        return startNs <= toNs && fromNs <= endNs;
    }

    @Override
    public String toString()
    {
        return "from " + History.format(startNs) + " until " + History.format(endNs);
    }
}
