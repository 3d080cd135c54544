package io.hearsay.perf.defaults;

import io.hearsay.perf.baselines.Product;
import org.jspecify.annotations.NullMarked;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Performs the floods of a {@link NodeProcess}. Every message is a new object, as in an application. */
@NullMarked
final class Flooder implements AutoCloseable
{
    private static final int THREADS = 8;
    private static final int VIRTUAL_THREADS = 1_000;
    private static final int TOPICS = 1_000;
    private static final int OPEN_OPERATIONS = 256;

    private final Product product;
    private final Runnable onReceived;
    private final Map<Workload, Operation> operations = new EnumMap<>(Workload.class);
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "flooder"));
    private final ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<Long>> counts = new ArrayList<>();
    private volatile boolean isFlooding;

    /** The value of the JSON flood, whose encoding has about 110 bytes. */
    public record Order(long id, String customer, String product, int quantity, double price, boolean express)
    {
    }

    private interface Operation
    {
        void perform(long sequence) throws IOException, InterruptedException;
    }

    private interface Start
    {
        CompletableFuture<?> start() throws IOException;
    }

    /** The callback runs for each message or response that reaches this node on the topics and requests of a flood. */
    Flooder(final Product product, final Runnable onReceived)
    {
        this.product = product;
        this.onReceived = onReceived;
    }

    /** Opens the topics of a flood, unless they are open. Every node must do so before the flood starts. */
    void prepare(final Workload workload)
    {
        operations.computeIfAbsent(workload, key -> switch (workload)
        {
            case JSON -> publishJson();
            case TOPICS -> publishOnTopics(workload.length());
            case OPEN_REQUESTS -> keepOpen(() -> product.request(new byte[workload.length()]));
            case OPEN_RECEIPTS -> keepOpen(() -> product.publishWithReceipt(new byte[workload.length()]));
            case UNSUBSCRIBED -> publishUnsubscribed(workload.length());
            case VIRTUAL_THREADS -> publishAndYield(workload.length());
            default -> sequence -> product.publish(new byte[workload.length()]);
        });
    }

    void start(final Workload workload)
    {
        final Operation operation = operations.getOrDefault(workload, sequence ->
        {
            throw new IllegalStateException("The flood " + workload + " has not been prepared.");
        });
        isFlooding = true;
        final int threadCount = switch (workload)
        {
            case THREADS -> THREADS;
            case VIRTUAL_THREADS -> VIRTUAL_THREADS;
            default -> 1;
        };
        final ExecutorService executor = workload == Workload.VIRTUAL_THREADS ? virtualThreads : threads;
        for (int i = 0; i < threadCount; i++)
        {
            counts.add(executor.submit(() -> flood(operation)));
        }
    }

    /** Ends the flood, and returns the number of its operations. */
    long stop() throws InterruptedException, ExecutionException, TimeoutException
    {
        isFlooding = false;
        long total = 0;
        for (final Future<Long> count : counts)
        {
            total += count.get(1, TimeUnit.MINUTES);
        }
        counts.clear();
        return total;
    }

    @Override
    public void close()
    {
        isFlooding = false;
        threads.shutdownNow();
        virtualThreads.shutdownNow();
    }

    private long flood(final Operation operation) throws IOException, InterruptedException
    {
        long count = 0;
        while (isFlooding)
        {
            operation.perform(count++);
        }
        return count;
    }

    private Operation publishJson()
    {
        final Consumer<Order> topic = product.openJsonTopic("orders", Order.class, order -> onReceived.run());
        return sequence -> topic.accept(new Order(sequence, "customer-4711", "product-0815", 3, 19.99, true));
    }

    private Operation publishOnTopics(final int length)
    {
        final List<Consumer<byte[]>> topics = new ArrayList<>();
        for (int i = 0; i < TOPICS; i++)
        {
            topics.add(product.openTopic("topic-" + i, message -> onReceived.run()));
        }
        return sequence -> topics.get((int)(sequence % TOPICS)).accept(new byte[length]);
    }

    /** A virtual thread is not preempted, so it yields as one that serves requests would block between them. */
    private Operation publishAndYield(final int length)
    {
        return sequence ->
        {
            product.publish(new byte[length]);
            Thread.yield();
        };
    }

    /** Only the sender opens the topic, and it counts its own messages. */
    private Operation publishUnsubscribed(final int length)
    {
        final List<Consumer<byte[]>> topic = new ArrayList<>();
        return sequence ->
        {
            if (topic.isEmpty())
            {
                topic.add(product.openTopic("unsubscribed", message -> {}));
            }
            topic.getFirst().accept(new byte[length]);
            onReceived.run();
        };
    }

    /** A failed operation is not counted, so the cluster reports it as missing. */
    private Operation keepOpen(final Start start)
    {
        final Semaphore permits = new Semaphore(OPEN_OPERATIONS);
        return sequence ->
        {
            permits.acquire();
            start.start().whenComplete((response, failure) ->
            {
                if (failure == null)
                {
                    onReceived.run();
                }
                permits.release();
            });
        };
    }
}
