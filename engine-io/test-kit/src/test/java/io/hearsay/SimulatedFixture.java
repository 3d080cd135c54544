package io.hearsay;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import org.junit.jupiter.api.AfterEach;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Base class for tests of the {@link Hearsay} API in virtual time. The first node is the only seed. Time advances
 * while the test waits, and any number of callbacks may block.
 */
public abstract class SimulatedFixture
{
    public static final Duration LONG = Duration.ofSeconds(30);

    /** This duration exceeds the limit of a wait, so a request that uses it cannot complete by timing out. */
    public static final Duration NEVER = Duration.ofDays(1);

    private static final long MIN_STEP_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    public final Simulation simulation = Simulation.withCoroutines(1);
    public final List<Hearsay> nodes = new ArrayList<>();
    public final Queue<String> events = new ArrayDeque<>();
    public final Queue<Throwable> errors = new ArrayDeque<>();

    private final Map<String, SimulatedHost> hosts = new HashMap<>();
    private String seed = "";
    private int blockedCount;
    private boolean isReleased;
    private boolean isFrozen;

    @AfterEach
    final void closeSimulation()
    {
        try (simulation)
        {
            release();
            TestEngines.closeAll(nodes);
            simulation.rethrowFailure();
        }
    }

    /** Returns the host with this name, and starts the host if necessary. */
    public final SimulatedHost host(final String name)
    {
        return host(name, Map.of());
    }

    /** Works like {@link #host(String)}, and gives a new host options that a test cannot set on the builder. */
    public final SimulatedHost host(final String name, final Map<String, String> options)
    {
        final SimulatedHost host =
            hosts.computeIfAbsent(name, key -> simulation.newHost(name, simulation.newAddress(), seed, options));
        seed = seed.isEmpty() ? host.address() : seed;
        return host;
    }

    public final Hearsay join(final String name)
    {
        return join(name, context -> context);
    }

    /** Starts a node, and waits until all nodes have found each other and have the tables. */
    public final Hearsay join(final String name, final UnaryOperator<GossipEngine.Context> options)
    {
        final Hearsay node = build(name, options).start();
        nodes.forEach(each -> assertTrue(each.awaitMembers(nodes.size(), LONG) && each.awaitInitialSync(LONG)));
        return node;
    }

    /** Creates a node without starting it. */
    public final Hearsay build(final String name, final UnaryOperator<GossipEngine.Context> options)
    {
        return create(name, builder ->
            GossipEngine.configure(builder, context -> options.apply(context.errorHandler(errors::add))));
    }

    /** Creates a node on the host with this name. The node is closed after the test. */
    public final Hearsay create(final String name, final UnaryOperator<HearsayBuilder> options)
    {
        final Hearsay node = host(name).call(() -> options.apply(Hearsay.builder()).build());
        nodes.add(node);
        return node;
    }

    public static CompletableFuture<String> request(
        final Hearsay node, final String member, final String endpoint, final String text, final Duration timeout)
    {
        return node.endpoint(endpoint).request(node.member(member).orElseThrow(), text, timeout);
    }

    public static GossipEngine.Context smallQueue(final GossipEngine.Context context)
    {
        return context.option("hearsay.deliveryRingLength", "64k");
    }

    /** Makes the engine's thread, but not the other threads of its node, block from {@link #freeze()} onward. */
    public final GossipEngine.Context freezable(final GossipEngine.Context context)
    {
        return TestEngines.onEngineCycle(context, () ->
        {
            if (isFrozen)
            {
                block();
            }
        });
    }

    public final void freeze()
    {
        isFrozen = true;
        awaitBlocked();
    }

    /** Blocks the calling simulated thread until {@link #release()}. */
    public final String block()
    {
        blockedCount++;
        while (!isReleased)
        {
            Host.CURRENT.get().pause(MAX_STEP_NS);
        }
        return "released";
    }

    public final int blockedCount()
    {
        return blockedCount;
    }

    public final void awaitBlocked()
    {
        await(() -> blockedCount > 0, "a thread to block");
    }

    public final void release()
    {
        isReleased = true;
    }

    /** Advances virtual time until a condition holds, and fails if that takes longer than {@link #LONG}. */
    public final void await(final BooleanSupplier condition, final String description)
    {
        final long startNs = simulation.network().nowNs();
        while (!condition.getAsBoolean())
        {
            final long elapsedNs = simulation.network().nowNs() - startNs;
            assertTrue(elapsedNs < LONG.toNanos(), () -> "Timed out waiting for " + description + ". " + errors);
            simulation.run(Duration.ofNanos(Math.min(MAX_STEP_NS, MIN_STEP_NS + elapsedNs / 4)));
        }
    }

    /** Waits for the next element of a queue, and removes it. */
    public final <T> T take(final Queue<T> queue)
    {
        await(() -> !queue.isEmpty(), "the next element");
        return queue.remove();
    }

    public static <T> T get(final CompletionStage<T> stage)
    {
        return stage.toCompletableFuture().join();
    }

    public static void assertFails(final String reason, final CompletionStage<?> stage)
    {
        final String failure = get(stage.handle((value, error) -> "failure: " + error));
        assertTrue(failure.contains(reason), failure);
    }

    public static <E extends Throwable> E assertFails(final Class<E> type, final CompletionStage<?> stage)
    {
        return assertInstanceOf(type, get(stage.handle((value, error) -> error)));
    }

    public final void awaitProblem(final Hearsay node, final String text)
    {
        await(() -> node.health().problems().toString().contains(text), text);
    }

    public final void awaitHealthy(final Hearsay node)
    {
        await(() -> node.health().isHealthy(), "recovery");
    }

    public final void awaitError(final String text)
    {
        await(() -> errors.toString().contains(text), text);
    }
}
