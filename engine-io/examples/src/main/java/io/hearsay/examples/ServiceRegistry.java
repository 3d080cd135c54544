package io.hearsay.examples;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

import io.hearsay.Change;
import io.hearsay.Hearsay;
import io.hearsay.Table;

/** Keeps a registry of service instances in ephemeral entries, which disappear with their owners. */
public final class ServiceRegistry
{
    private ServiceRegistry()
    {
    }

    /** Runs the example. */
    public static void main(final String[] args) throws Exception
    {
        run(System.out::println);
    }

    static void run(final Consumer<String> out) throws IOException, InterruptedException
    {
        try (ExampleCluster cluster = new ExampleCluster())
        {
            final BlockingQueue<Change<String>> changes = new LinkedBlockingQueue<>();
            final Hearsay gateway = cluster.build("gateway");
            final Table<String> registry = gateway.table("services");
            registry.watch(changes::add);
            gateway.start();

            final Hearsay first = cluster.build("pricing-1").start();
            first.table("services").putEphemeral("pricing-1", "http://10.0.0.7:8080");
            out.accept(describe(changes.take()));
            cluster.build("pricing-2").start().table("services").putEphemeral("pricing-2", "http://10.0.0.8:8080");
            out.accept(describe(changes.take()));

            first.close(); // A crash has the same effect after the peer timeout.
            out.accept(describe(changes.take()));
            out.accept("Available: " + registry.asMap().values());
        }
    }

    private static String describe(final Change<String> change)
    {
        return change.key() + (change.cause() == Change.Cause.PUT ? " is at " + change.newValue() : " is gone");
    }
}
