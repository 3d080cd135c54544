package io.hearsay.system.support;

/**
 * The properties of a bottleneck link.
 *
 * @param mbps the rate in Mbit/s, including IP headers.
 * @param rttMs the round-trip time when the queue is empty.
 * @param queueKb the capacity of the drop-tail queue, in units of 1,000 bytes.
 */
public record Link(int mbps, int rttMs, int queueKb)
{
    /** Parses <code>RATE/RTT/QUEUE</code>. */
    public static Link parse(final String text)
    {
        if (!text.matches("[1-9]\\d{0,3}/[1-9]\\d{0,3}/[1-9]\\d{0,5}"))
        {
            throw new IllegalArgumentException(
                "Invalid link \"" + text + "\". Use the rate in Mbit/s, the RTT in ms and the queue in kB: 10/40/50.");
        }

        final String[] fields = text.split("/");
        return new Link(Integer.parseInt(fields[0]), Integer.parseInt(fields[1]), Integer.parseInt(fields[2]));
    }

    @Override
    public String toString()
    {
        return mbps + " Mbit/s, " + rttMs + " ms, " + queueKb + " kB";
    }
}
