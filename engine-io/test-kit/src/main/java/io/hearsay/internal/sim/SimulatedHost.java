package io.hearsay.internal.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.hearsay.Endpoint;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Memory;
import io.hearsay.internal.host.Service;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.simnet.SimulatedClock;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.SimulatedTransport;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * A simulated process on a simulated machine. Each of its threads is simulated by repeatedly running one iteration of
 * the thread's work loop.
 * <p>
 * A thread that reports its deadline runs only while it has work, when it is woken and at that deadline, so a missing
 * wake-up or deadline has an effect. Any other thread polls: it runs after every duty cycle of the process that has
 * done work, and at the {@linkplain Simulation#maxIdleNs(long) maximum idle time}. The intervals between duty cycles
 * are randomized, so each random seed interleaves the threads differently.
 */
public final class SimulatedHost implements Host
{
    static final long MIN_IDLE_NS = 10_000;
    private static final int POLLS_PER_WAIT = 8;
    /**
     * The limit, in simulated time, for a blocking call that specifies no timeout. The call fails when it reaches this
     * limit, which is far longer than Hearsay's default timeouts.
     */
    private static final long MAX_WAIT_NS = TimeUnit.MINUTES.toNanos(10);
    /** The capacity of the default socket receive buffer, in datagrams of the default length. */
    private static final int SOCKET_DATAGRAMS = (int)(EngineOption.SOCKET_BUFFER_LENGTH.defaultValue() / 1_408);
    private static final long MIN_SLEEP_NS = 50_000;
    private static final int MAX_FUTILE_CYCLES = 1_000;
    /** The CPU time of a duty cycle that has done work, and of each received datagram, under a CPU limit. */
    private static final long CYCLE_COST_NS = 20_000;
    private static final long DATAGRAM_COST_NS = 50_000;
    private static final List<EngineProperty> OVERRIDDEN = List.of(
        EngineProperty.DISCOVERY, EngineProperty.ADVERTISE, EngineProperty.KEY_FILE, EngineProperty.ALGORITHM,
        EngineProperty.ACCEPTED_ALGORITHMS, EngineProperty.CERTIFICATES, EngineProperty.ALLOWED_IDENTITIES,
        EngineProperty.AUTHORIZATION_FILE);

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final Map<String, String> properties;
    private final SplittableRandom random;
    private final SimulatedClock clock;
    private final List<DutyCycle> threads = new ArrayList<>();
    /** Interrupts each thread that is blocked in a system call, in the order in which they blocked. */
    private final List<Runnable> blockedCalls = new ArrayList<>();
    private final Timer inputCheck = new InputCheck();
    private String address;
    private SimulatedTransport transport;
    /** The thread that most recently started or resumed a duty cycle. */
    private DutyCycle currentThread;
    /** The thread that polls the socket, or null until it has received a datagram. */
    private DutyCycle receiver;
    /** The thread that writes the journal, or null. */
    private DutyCycle journalThread;
    private long resumeNs;
    private SimulatedDisk.Mount mount;
    private CpuLimit cpuLimit = CpuLimit.NONE;
    /** The time until which earlier duty cycles occupy the processor. */
    private long busyUntilNs;
    private long datagramCount;
    private int spinCount;
    private boolean isDead;

    SimulatedHost(
        final Simulation simulation,
        final String address,
        final Map<String, String> properties,
        final SplittableRandom random)
    {
        this.simulation = simulation;
        this.address = address;
        this.properties = properties;
        this.random = random;
        network = simulation.network();
        clock = new SimulatedClock(network, random.nextLong());
    }

    /**
     * Runs an action and returns its result. Any engine or client created by the action will run on this simulated
     * host.
     */
    public <T> T call(final Supplier<T> action)
    {
        final Host previous = CURRENT.get();
        CURRENT.set(this);
        try
        {
            return action.get();
        }
        finally
        {
            CURRENT.set(previous);
        }
    }

    /** Returns the bind address of the node that runs on this simulated host. */
    public String address()
    {
        return address;
    }

    /** Replaces the machine's address with an unused address, as a new DHCP lease does. */
    public void changeAddress(final String newAddress)
    {
        address = newAddress;
        if (isBound())
        {
            transport.move(newAddress);
        }
    }

    /** Returns this host's clocks. */
    public SimulatedClock clock()
    {
        return clock;
    }

    /** Returns the node's socket, or null before the node is launched. */
    public SimulatedTransport transport()
    {
        return transport;
    }

    /** Returns true from the launch of the node until it is closed or killed. */
    public boolean isBound()
    {
        return transport != null && !transport.isClosed();
    }

    /** Stops all threads for a time, like SIGSTOP. The clocks advance, and datagrams wait in the socket buffer. */
    public void suspend(final Duration duration)
    {
        resumeNs = Math.max(resumeNs, network.nowNs() + duration.toNanos());
    }

    /** Returns true while the threads are stopped by {@link #suspend}. */
    public boolean isSuspended()
    {
        return network.nowNs() < resumeNs;
    }

    /**
     * Starves the process for a time. It runs on one processor, and only for the first part of each period. Its work
     * then takes virtual time, so that it receives at most 20 datagrams per millisecond of run time.
     *
     * @param runTime the time for which the process runs in each period, at least 100 microseconds.
     */
    public void limitCpu(final Duration runTime, final Duration period, final Duration duration)
    {
        if (runTime.toNanos() < 2 * DATAGRAM_COST_NS || runTime.compareTo(period) > 0)
        {
            throw new IllegalArgumentException(
                "Invalid run time " + runTime + ": expected a value from 100 microseconds to " + period + ".");
        }

        final long nowNs = network.nowNs();
        cpuLimit = new CpuLimit(nowNs, nowNs + duration.toNanos(), runTime.toNanos(), period.toNanos());
    }

    /** Makes the engine's thread run some further cycles before each sleep, as a backoff idle strategy does. */
    public void spinBeforeSleeping(final int cycleCount)
    {
        spinCount = cycleCount;
    }

    /**
     * Gives this host a disk. Call this method before building the node.
     *
     * @throws IllegalStateException if another node is using the disk.
     */
    public void mount(final SimulatedDisk disk)
    {
        mount = disk.mount(this);
    }

    /** Ends the process and its machine without any sign to the peers, like a power failure. Idempotent. */
    public void vanish()
    {
        if (transport != null)
        {
            transport.vanish();
        }
        kill();
        network.refuse(address, false);
    }

    /** Ends the process like SIGKILL, after which the machine closes its sockets. Idempotent. */
    public void kill()
    {
        if (!isDead)
        {
            isDead = true;
            CloseHelper.close(transport);
            // The calls must end first, because their threads use resources that the aborts release.
            List.copyOf(blockedCalls).forEach(Runnable::run);
            final List<AutoCloseable> aborts = new ArrayList<>();
            // Abort the threads from newest to oldest, because newer threads depend on older threads.
            threads.forEach(thread -> aborts.add(0, thread.abort::run));
            threads.clear();
            CloseHelper.closeAll(aborts);
        }
    }

    /** Returns true after {@link #kill()}. */
    public boolean isDead()
    {
        return isDead;
    }

    /** Returns the number of threads that have not ended. */
    public int threadCount()
    {
        return threads.size();
    }

    /** Makes all of this host's sleeping threads check for input. */
    @Override
    public void wake()
    {
        inputCheck.scheduleAfter(0);
    }

    /** Runs the threads that have no other means of noticing a change. */
    void wakePollingThreads()
    {
        for (int i = 0; i < threads.size(); i++)
        {
            if (threads.get(i).sleepNs == null)
            {
                threads.get(i).wake();
            }
        }
    }

    /** Starts a thread whose deadlines are exact, because they are the timers of an executor. */
    void runExecutor(final IntSupplier cycle, final LongSupplier idleNs, final Runnable abort)
    {
        start(new DutyCycle(cycle, idleNs, true, abort));
    }

    /** Blocks the calling thread in a system call until a time has passed and it can run, or the host is killed. */
    void blockInCall(final long durationNs)
    {
        final Runnable interrupter = simulation.interrupter();
        blockedCalls.add(interrupter);
        for (long ns = durationNs; ns > 0 && !isDead; ns = runnableNs() - network.nowNs())
        {
            simulation.sleep(ns);
        }
        blockedCalls.remove(interrupter);
    }

    void await(final BooleanSupplier condition)
    {
        for (long startNs = network.nowNs(); !await(condition, MAX_WAIT_NS); startNs = network.nowNs())
        {
            if (resumeNs <= startNs) // The limit starts again if the process was suspended during the wait.
            {
                throw new IllegalStateException("The wait did not end within ten minutes of virtual time. " +
                    "Check whether a task waits for another task on the same executor.");
            }
        }
    }

    boolean await(final BooleanSupplier condition, final long timeoutNs)
    {
        final long startNs = nanoTime();
        long elapsedNs = 0;
        while (!condition.getAsBoolean() && elapsedNs < timeoutNs)
        {
            pause(Math.min(simulation.maxIdleNs(), elapsedNs / POLLS_PER_WAIT));
            elapsedNs = nanoTime() - startNs;
        }

        return condition.getAsBoolean();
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
    public Map<EngineProperty, String> overrides()
    {
        final Map<EngineProperty, String> values = new EnumMap<>(EngineProperty.class);
        OVERRIDDEN.forEach(option -> values.put(option, properties.getOrDefault(option.key(), option.defaultValue())));
        if (properties.containsKey(EngineProperty.PASSPHRASE_FILE.key()))
        {
            values.remove(EngineProperty.KEY_FILE);
        }
        return values;
    }

    @Override
    public void pause(final long durationNs)
    {
        // The caller may be waiting for work that it has just submitted. A zero duration marks the start of a wait.
        if (durationNs == 0)
        {
            wakePollingThreads();
        }

        final DutyCycle caller = currentThread;
        long remainingNs = Math.max(MIN_IDLE_NS, durationNs);
        while (remainingNs > 0 && !isDead)
        {
            simulation.sleep(remainingNs);
            remainingNs = runnableNs() - network.nowNs();
        }
        currentThread = caller;
        if (isDead)
        {
            throw new IllegalStateException("Cannot wait on the node at " + address + ": it was killed.");
        }
    }

    @Override
    public Thread start(final Service service)
    {
        final DutyCycle thread = new DutyCycle(service::doWork, service::idleNs, false, service::abort);
        if (service.getClass().getNestHost() == Journal.class)
        {
            journalThread = thread;
        }
        start(thread);
        return null;
    }

    /** Starts an application thread that polls. The arguments correspond to the methods of a {@link Service}. */
    public void start(final IntSupplier cycle, final Runnable abort)
    {
        start(cycle, null, abort);
    }

    /** Runs the cycle only on input or at its deadline, so that a missing deadline or wake-up has an effect. */
    public void start(final IntSupplier cycle, final LongSupplier idleNs, final Runnable abort)
    {
        start(new DutyCycle(cycle, idleNs, false, abort));
    }

    @Override
    public ScheduledExecutorService newScheduler(final String threadName)
    {
        return new SimulatedExecutor(this, () -> {});
    }

    @Override
    public ExecutorService newExecutor(final String threadName, final int capacity, final Runnable afterTask)
    {
        return new SimulatedExecutor(this, afterTask);
    }

    @Override
    public RandomGenerator secureRandom()
    {
        return random.split();
    }

    @Override
    public ErrorHandler errorHandler()
    {
        return this::onFailure;
    }

    @Override
    public <T> CompletableFuture<T> newFuture()
    {
        return new SimulatedFuture<>(this::runOnce, this::await, this::await);
    }

    @Override
    public Disk disk(final Path directory)
    {
        return mount != null && mount.contains(directory) ? mount : SimulatedDisk.FAULTLESS;
    }

    /** Maps a sparse file, so that the unused rings of hundreds of nodes need no memory. */
    @Override
    public Memory allocate(final int length)
    {
        try (FileChannel channel = FileChannel.open(Files.createTempFile("hearsay-", null),
            StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE))
        {
            return Memory.of(channel.map(FileChannel.MapMode.PRIVATE, 0, length));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public Endpoint open(final String bind)
    {
        transport = network.open(address).receiveCapacity(SOCKET_DATAGRAMS);
        transport.onArrival(this::onArrival);
        transport.pollObserver(this::onPolled);
        if (properties.containsKey(EngineProperty.MULTICAST.key()))
        {
            transport.multicast(SimulatedNetwork.MAX_DATAGRAM_LENGTH);
        }
        return new Endpoint(transport, address, other -> address);
    }

    private void start(final DutyCycle thread)
    {
        threads.add(thread);
        thread.wake();
    }

    private void runOnce(final Runnable task)
    {
        start(() ->
        {
            task.run();
            return TERMINATED;
        }, () -> {});
    }

    private void onPolled(final byte[] packet)
    {
        receiver = currentThread;
        datagramCount++;
    }

    /** Returns the earliest time at which a thread can run. */
    private long runnableNs()
    {
        return cpuLimit.finishNs(Math.max(network.nowNs(), Math.max(resumeNs, busyUntilNs)), 0);
    }

    private void afterCycle(final int work)
    {
        if (work != 0 && cpuLimit.isActive(network.nowNs()))
        {
            busyUntilNs = cpuLimit.finishNs(network.nowNs(), CYCLE_COST_NS + datagramCount * DATAGRAM_COST_NS);
        }
        datagramCount = 0;
    }

    private void onArrival()
    {
        if (receiver == null)
        {
            threads.forEach(DutyCycle::wake);
        }
        else
        {
            receiver.wake();
        }
    }

    private void onFailure(final Throwable ex)
    {
        if (!isDead) // Ignore exceptions from a killed process, because killing it makes its blocked threads throw.
        {
            simulation.onFailure(ex);
        }
    }

    /** A simulation event that can be moved to an earlier time. */
    private abstract class Timer implements Runnable
    {
        private static final long NOT_SCHEDULED = Long.MAX_VALUE;

        private long dueNs = NOT_SCHEDULED;

        abstract void onExpiry();

        final void scheduleWithin(final long intervalNs)
        {
            final long startNs = runnableNs();
            if (dueNs > startNs + intervalNs)
            {
                dueNs = startNs + random.nextLong(intervalNs / 2, intervalNs);
                network.schedule(dueNs - network.nowNs(), this);
            }
        }

        final void scheduleAfter(final long delayNs)
        {
            if (dueNs > network.nowNs() + delayNs)
            {
                dueNs = network.nowNs() + delayNs;
                network.schedule(delayNs, this);
            }
        }

        @Override
        public final void run()
        {
            // The event is obsolete if the host was killed, or if the timer has been moved to a different time.
            if (isDead || network.nowNs() != dueNs)
            {
                return;
            }

            dueNs = NOT_SCHEDULED;
            if (runnableNs() > network.nowNs())
            {
                scheduleWithin(MIN_IDLE_NS);
            }
            else if (this == journalThread && mount != null && mount.isDiskHung())
            {
                simulation.runBlocking(this::expire);
            }
            else
            {
                expire();
            }
        }

        private void expire()
        {
            final Host previous = CURRENT.get();
            CURRENT.set(SimulatedHost.this);
            try
            {
                onExpiry();
            }
            finally
            {
                CURRENT.set(previous);
            }
        }
    }

    /** Asks each sleeping thread whether a wake-up was meant for it, which is much cheaper than a duty cycle. */
    private final class InputCheck extends Timer
    {
        @Override
        void onExpiry()
        {
            for (int i = 0; i < threads.size(); i++)
            {
                final DutyCycle thread = threads.get(i);
                if (thread.isAsleep && (thread.sleepNs == null || !thread.trySleep()))
                {
                    thread.wake();
                }
            }
        }
    }

    private final class DutyCycle extends Timer
    {
        private final IntSupplier cycle;
        /** Returns the time until the thread's deadline, or is null if the thread polls. */
        private final LongSupplier sleepNs;
        private final boolean isExact;
        private final Runnable abort;
        private boolean isRunning;
        private boolean isAsleep;
        private int futileCount;
        private int remainingSpinCount;

        DutyCycle(final IntSupplier cycle, final LongSupplier sleepNs, final boolean isExact, final Runnable abort)
        {
            this.cycle = cycle;
            this.sleepNs = sleepNs;
            this.isExact = isExact;
            this.abort = abort;
        }

        void wake()
        {
            if (!isRunning)
            {
                isAsleep = false;
                scheduleWithin(simulation.cycleNs());
            }
        }

        @Override
        void onExpiry()
        {
            isAsleep = false;
            final int work = doWork();
            afterCycle(work);
            futileCount = work == 0 ? futileCount + 1 : 0;
            if (work == TERMINATED)
            {
                threads.remove(this);
            }
            else if (work == 0 && sleepNs == null)
            {
                isAsleep = true;
                scheduleWithin(simulation.maxIdleNs());
            }
            else if (continuesAfter(work) || isDead || isSuspended() || !trySleep())
            {
                wake();
            }
            if (work != 0)
            {
                wakePollingThreads();
            }
        }

        private boolean continuesAfter(final int work)
        {
            if (receiver != this)
            {
                return work > 0;
            }
            if (work > 0)
            {
                remainingSpinCount = spinCount;
            }
            remainingSpinCount = Math.max(-1, remainingSpinCount - 1);
            return remainingSpinCount >= 0;
        }

        /** Schedules the thread for its deadline. Returns false if it has to run now. */
        private boolean trySleep()
        {
            final long durationNs = receiver == this && transport.isReadable() ? 0 : sleepNs.getAsLong();
            if (durationNs > 0)
            {
                isAsleep = true;
                futileCount = 0;
                // A selector's timeout has whole milliseconds. A test can also request fewer wake-ups.
                final long minNs;
                if (simulation.maxIdleNs() > Simulation.DEFAULT_MAX_IDLE_NS)
                {
                    minNs = simulation.maxIdleNs();
                }
                else if (durationNs < MIN_SLEEP_NS)
                {
                    minNs = 0;
                }
                else
                {
                    minNs = TimeUnit.MILLISECONDS.toNanos(1);
                }
                scheduleAfter(Math.max(isExact ? 0 : minNs, Math.min(durationNs, MAX_WAIT_NS)));
            }
            else if (futileCount == MAX_FUTILE_CYCLES)
            {
                onFailure(new AssertionError("A thread keeps reporting a deadline that has passed, but does no work."));
            }
            return durationNs > 0;
        }

        private int doWork()
        {
            isRunning = true;
            currentThread = this;
            try
            {
                return cycle.getAsInt();
            }
            catch (final Throwable ex)
            {
                onFailure(ex);
                return 0;
            }
            finally
            {
                isRunning = false;
            }
        }
    }
}
