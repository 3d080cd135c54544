package io.hearsay.perf.defaults;

import io.hearsay.perf.baselines.Product;
import org.jspecify.annotations.NullMarked;

import java.io.IOException;

/** Performs the operations of a {@link JournalRig} in a {@link NodeProcess}. */
@NullMarked
final class JournalOperations
{
    private JournalOperations()
    {
    }

    /** Executes a command, and returns the nanoseconds per message. */
    static double serve(final Product product, final String[] words) throws IOException
    {
        final int count = Integer.parseInt(words[2]);
        final int length = Integer.parseInt(words[3]);
        if (words[1].equals("receipt"))
        {
            return Timing.nanosPerOperation(Contest.SLICE_MS, () ->
            {
                product.publishWithReceipt(new byte[length]).join();
                return 1;
            });
        }
        if (words[1].equals("durable"))
        {
            product.replay(0, true);
            append(product, count, length);
        }

        final long startNs = System.nanoTime();
        switch (words[1])
        {
            case "append" -> append(product, count, length);
            case "replay", "durable" -> product.replay(count, words[1].equals("durable"));
            default -> throw new IllegalArgumentException("Unknown journal command " + words[1] + ".");
        }
        return (double)(System.nanoTime() - startNs) / count;
    }

    private static void append(final Product product, final int count, final int length) throws IOException
    {
        for (int i = 1; i < count; i++)
        {
            product.publish(new byte[length]);
        }
        product.publishWithReceipt(new byte[length]).join();
    }
}
