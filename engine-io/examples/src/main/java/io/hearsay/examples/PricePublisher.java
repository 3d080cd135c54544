package io.hearsay.examples;

import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageClaim;

/** The attached process of the {@link PriceFeed}. It writes prices directly into shared memory until it is killed. */
public final class PricePublisher
{
    static final int SEQUENCE_OFFSET = 0;
    static final int PRICE_OFFSET = SEQUENCE_OFFSET + Long.BYTES;
    static final int TIME_OFFSET = PRICE_OFFSET + Long.BYTES;

    /** An initial burst warms up the JVMs, and fills the engines' logs so that their indexes stop growing. */
    static final int BURST_COUNT = 1_000_000;

    private static final int LENGTH = TIME_OFFSET + Long.BYTES;
    private static final long INTERVAL_NS = 50_000;

    private PricePublisher()
    {
    }

    /** Attaches to the engine in the directory that the argument names. */
    public static void main(final String[] args)
    {
        final Path directory = Path.of(args[0]);
        // begin
        try (GossipClient client = GossipClient.attach(directory, new ClientContext().publishOnly(true)))
        {
            final MessageClaim claim = client.newClaim();
            long sequence = 0;
            while (client.isConnected())
            {
                if (client.tryClaim(LENGTH, claim) > 0) // After back pressure, the next iteration retries.
                {
                    claim.buffer().putLong(SEQUENCE_OFFSET, ++sequence);
                    claim.buffer().putLong(PRICE_OFFSET, 10_900 + sequence % 100);
                    claim.buffer().putLong(TIME_OFFSET, System.nanoTime());
                    claim.commit();
                }
                LockSupport.parkNanos(sequence < BURST_COUNT ? 0 : INTERVAL_NS);
            }
        }
        // end
    }
}
