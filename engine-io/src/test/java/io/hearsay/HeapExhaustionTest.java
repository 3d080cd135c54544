package io.hearsay;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A node whose application exhausts the heap must not lose messages while it reports that it is healthy. */
class HeapExhaustionTest extends HearsayFixture
{
    private static volatile Object[] garbage;

    @Test
    void shouldStopAndReportWhenMessageCannotBeDelivered()
    {
        final Hearsay seed = join("a");
        try (ChildJvm child = ChildJvm.start(
            HeapExhaustionTest.class, parent.resolve("b").toString(), seed.engine().localAddress()))
        {
            assertEquals("subscribed", child.line());
            Await.until(() -> publishTo(seed), "the other node to stop");

            assertEquals("[the engine has stopped]", child.line());
            assertEquals(0, child.exitCode());
        }
    }

    /** Publishes a message and returns true if the other node is gone. */
    private static boolean publishTo(final Hearsay seed)
    {
        get(seed.publish("x", "x".repeat(100_000)).exceptionally(unconfirmed -> null));
        return seed.members().stream().anyMatch(member -> !member.isPresent());
    }

    public static void main(final String[] args)
    {
        ChildJvm.endWithParent();
        final CompletableFuture<Throwable> report = new CompletableFuture<>();
        try (Hearsay node = Hearsay.join(
            TestEngines.context(Path.of(args[0])).discovery(args[1]).errorHandler(report::complete)))
        {
            node.subscribe("x", message -> {});
            System.out.println("subscribed");
            while (!node.health().problems().contains("the engine has stopped"))
            {
                exhaustHeapBriefly();
            }
            Await.until(() -> report.isDone() && node.engine().isClosed(), "the report and the shutdown");
            System.out.println(node.health().problems());
        }
    }

    private static void exhaustHeapBriefly()
    {
        for (int failures = 0; failures < 20;)
        {
            try
            {
                garbage = new Object[]{garbage, new byte[10_000]};
            }
            catch (final OutOfMemoryError ignore)
            {
                failures++;
            }
        }
        garbage = null;
    }
}
