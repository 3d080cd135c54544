package io.hearsay.perf.baselines;

import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import org.jspecify.annotations.NullMarked;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Chronicle Queue as a journal. It serves one host, leaves the syncing of its mapped files to the operating system, and
 * has no listeners, so a replay reads into one buffer. Only one thread may use an instance.
 */
@NullMarked
final class ChronicleProduct implements Product
{
    /** Chronicle documents that it needs these packages. */
    static final List<String> JVM_FLAGS = List.of(
        "-Dchronicle.analytics.disable=true",
        "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
        "--add-opens=java.base/java.io=ALL-UNNAMED",
        "--add-opens=java.base/java.lang=ALL-UNNAMED",
        "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
        "--add-opens=java.base/java.util=ALL-UNNAMED");

    private final ChronicleQueue queue;
    private final ExcerptAppender appender;
    private final Bytes<?> buffer = Bytes.allocateElasticOnHeap();

    ChronicleProduct(final NodeSpec spec)
    {
        queue = ChronicleQueue.singleBuilder(spec.journalDirectory()).build();
        appender = queue.createAppender();
    }

    @Override
    public int memberCount()
    {
        return 1;
    }

    @Override
    public void publish(final byte[] message)
    {
        appender.writeBytes(BytesStore.wrap(message));
    }

    @Override
    public CompletableFuture<?> publishWithReceipt(final byte[] message)
    {
        publish(message);
        return CompletableFuture.completedFuture(message);
    }

    @Override
    public void replay(final int count, final boolean isDurable)
    {
        try (ExcerptTailer tailer = isDurable ? queue.createTailer("reader") : queue.createTailer())
        {
            for (int i = 0; i < count; i++)
            {
                if (!tailer.readBytes(buffer.clear()))
                {
                    throw new IllegalStateException("The queue has " + i + " of " + count + " messages.");
                }
            }
        }
    }

    @Override
    public void close()
    {
        queue.close();
    }
}
