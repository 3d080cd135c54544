package io.hearsay.test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.core.sim.SimulatedClock;
import io.hearsay.internal.core.sim.SimulatedTransport;
import io.hearsay.internal.host.Host;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.LangUtil;

/**
 * One life of one machine with a node. Its services run one after the other: soon again while any of them has work,
 * else in growing pauses. The seed decides how long these are, and so which service is first.
 */
final class SimulatedHost implements Host
{
    static final long START_MS = SimulatedClock.START_US / 1_000;

    private static final int PORT = 7400;
    /** The default takes most of the time that a short test needs. */
    private static final String LOG_LENGTH = Integer.toString(1 << 22);
    private static final long MIN_PAUSE_NS = 10_000;
    private static final long MAX_PAUSE_NS = 10_000_000;
    private static final int PAUSES_PER_WAIT = 8;
    /** All that Hearsay promises ends much sooner. */
    private static final long MAX_WAIT_NS = TimeUnit.MINUTES.toNanos(10);

    final TestCluster cluster;
    private final String address;
    private final SplittableRandom random;
    private final SimulatedClock clock;
    private final Map<String, String> properties;
    private final List<Service> services = new ArrayList<>();
    private SimulatedTransport transport;
    private boolean isDead;

    SimulatedHost(final TestCluster cluster, final String name, final Path directory, final SplittableRandom random)
    {
        this.cluster = cluster;
        this.random = random;
        address = name + ":" + PORT;
        clock = new SimulatedClock(cluster.network, random.nextLong());
        properties = Map.of(
            EngineProperty.NODE_NAME.key(), name,
            EngineProperty.DIRECTORY.key(), directory.toString(),
            EngineProperty.INSECURE.key(), "true",
            EngineOption.LOG_LENGTH.key(), LOG_LENGTH);
    }

    /** The duty cycles of one of the threads that a real machine would have. */
    private final class Service
    {
        private final IntSupplier cycle;
        private final Runnable abort;
        private long pauseNs = MIN_PAUSE_NS;
        private long dueNs;
        private boolean isBusy;

        Service(final IntSupplier cycle, final Runnable abort)
        {
            this.cycle = cycle;
            this.abort = abort;
        }

        void hurry()
        {
            if (pauseNs > MIN_PAUSE_NS) // else it runs soon anyway
            {
                pauseNs = MIN_PAUSE_NS;
                schedule();
            }
        }

        private void schedule()
        {
            final long delayNs = random.nextLong(pauseNs / 2, pauseNs);
            final long timeNs = cluster.network.nowNs() + delayNs;
            dueNs = timeNs;
            cluster.network.schedule(delayNs, () -> onTime(timeNs));
        }

        private void onTime(final long timeNs)
        {
            if (timeNs != dueNs || isDead || isBusy) // one that waits within its cycle goes on after that
            {
                return;
            }

            isBusy = true;
            int work = 0;
            try
            {
                work = call(cycle::getAsInt);
            }
            catch (final Throwable ex)
            {
                cluster.onFailure(ex);
                throw ex;
            }
            finally
            {
                isBusy = false;
                if (work == ENDED)
                {
                    services.remove(this);
                }
                else
                {
                    pauseNs = Math.min(MAX_PAUSE_NS, 2 * pauseNs);
                    schedule();
                }
                if (work > 0)
                {
                    wake();
                }
            }
        }
    }

    /** Call something that may create engines and clients here. */
    <T> T call(final Supplier<T> action)
    {
        final Host before = CURRENT.get();
        CURRENT.set(this);
        try
        {
            return action.get();
        }
        finally
        {
            CURRENT.set(before);
        }
    }

    /** Let time pass until something is done. */
    void await(final BooleanSupplier isDone)
    {
        if (!await(isDone, MAX_WAIT_NS))
        {
            throw new IllegalStateException("this did not end within ten minutes of virtual time: does a callback " +
                "wait for what only another callback of its node can do?");
        }
    }

    /** Let time pass until something is done, or the timeout is over. */
    boolean await(final BooleanSupplier isDone, final long timeoutNs)
    {
        final long startNs = nanoTime();
        long elapsedNs = 0;
        while (!isDone.getAsBoolean() && elapsedNs < timeoutNs)
        {
            pause(Math.min(MAX_PAUSE_NS, elapsedNs / PAUSES_PER_WAIT));
            elapsedNs = nanoTime() - startNs;
        }

        return isDone.getAsBoolean();
    }

    /** There may be work for the services. */
    void wake()
    {
        services.forEach(Service::hurry);
    }

    void wakeAfter(final long delayNs)
    {
        cluster.network.schedule(Math.max(0, delayNs), this::wake);
    }

    String address()
    {
        return address;
    }

    boolean isDead()
    {
        return isDead;
    }

    void kill()
    {
        if (!isDead)
        {
            isDead = true;
            if (transport != null)
            {
                transport.close();
            }
            CloseHelper.closeAll(services.stream().map(service -> (AutoCloseable)service.abort::run).toList());
        }
    }

    @Override
    public long nanoTime()
    {
        return clock.nanoTime();
    }

    @Override
    public long time()
    {
        return clock.microTime() / 1_000;
    }

    @Override
    public long random()
    {
        return random.nextLong() | 1;
    }

    @Override
    public String property(final String key)
    {
        return properties.get(key);
    }

    @Override
    public void pause(final long durationNs)
    {
        if (durationNs == 0) // the wait begins, so that the caller may just have asked for something
        {
            wake();
        }
        cluster.pass(Math.max(MIN_PAUSE_NS, durationNs));
    }

    @Override
    public boolean runs(final IntSupplier cycle, final Runnable abort)
    {
        final Service service = new Service(cycle, abort);
        services.add(service);
        service.schedule();
        return true;
    }

    @Override
    public ErrorHandler errorHandler()
    {
        return error ->
        {
            cluster.onFailure(error);
            cluster.network.schedule(0, () -> LangUtil.rethrowUnchecked(error)); // the node would catch it here
        };
    }

    @Override
    public <T> CompletableFuture<T> newFuture()
    {
        return new SimulatedFuture<>(this);
    }

    @Override
    public Port open(final String bind)
    {
        transport = cluster.network.open(address);
        transport.onArrival(this::wake);
        return new Port(transport, address, other -> address, errorHandler -> cluster.addresses());
    }
}
