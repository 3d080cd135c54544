package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Checks that the first messages of an engine that the application runs do not wait for the kernel's pages. */
class PageFaultTest
{
    private static final Path STAT = Path.of("/proc/thread-self/stat");
    private static final int MINOR_FAULTS_FIELD = 7;
    private static final int PAGE_COUNT = 3_000;

    private final DirectBuffer page = new UnsafeBuffer(new byte[4_096]);

    @Test
    void shouldNotFaultInTheFirstLapOfTheLogAndOfAnAttachedClientsRings(@TempDir final Path parent) throws Exception
    {
        assumeTrue(Files.exists(STAT), "This test requires the /proc file system.");
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a")).externalAgent(true));
            GossipClient client = attach(engine))
        {
            send(engine, client, 10); // This loads the classes.
            final long before = faultCount();
            send(engine, client, PAGE_COUNT);
            final long count = faultCount() - before;

            assertTrue(count < PAGE_COUNT / 10, count + " page faults");
        }
    }

    private static GossipClient attach(final GossipEngine engine) throws Exception
    {
        final CompletableFuture<GossipClient> client = CompletableFuture.supplyAsync(
            () -> GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true)));
        while (!client.isDone())
        {
            engine.agent().doWork();
        }
        return client.join();
    }

    private void send(final GossipEngine engine, final GossipClient client, final int count) throws Exception
    {
        for (int i = 0; i < count; i++)
        {
            assertTrue(client.offer(page, 0, page.capacity()) > 0);
            while (client.poll((buffer, offset, length, header) -> {}, 1) == 0)
            {
                engine.agent().doWork();
            }
        }
    }

    private static long faultCount() throws IOException
    {
        final String stat = Files.readString(STAT);
        return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[MINOR_FAULTS_FIELD]);
    }
}
