package io.hearsay.examples;

import java.io.IOException;
import java.util.function.Consumer;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Table;

/** Distributes feature flags through a table, also to a service that starts later. */
public final class FeatureFlags
{
    /** A feature that is enabled for a percentage of the users. */
    public record Flag(int percent)
    {
        boolean isEnabledFor(final long userId)
        {
            return userId % 100 < percent;
        }
    }

    private FeatureFlags()
    {
    }

    /** Runs the example. */
    public static void main(final String[] args) throws Exception
    {
        run(System.out::println);
    }

    static void run(final Consumer<String> out) throws IOException
    {
        try (ExampleCluster cluster = new ExampleCluster())
        {
            final Table<Flag> console = cluster.build("console").start().table("flags", Codec.json(Flag.class));
            console.put("new-checkout", new Flag(10)).join();

            final Hearsay shop = cluster.build("shop").start();
            final Table<Flag> flags = shop.table("flags", Codec.json(Flag.class));
            shop.awaitInitialSync(ExampleCluster.TIMEOUT);
            out.accept("User 42 sees the new checkout: " + flags.get("new-checkout").isEnabledFor(42));

            console.put("new-checkout", new Flag(50)).join(); // Every live member now has the new value.
            out.accept("User 42 sees the new checkout: " + flags.get("new-checkout").isEnabledFor(42));
        }
    }
}
