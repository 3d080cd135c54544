package io.hearsay;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.engine.EngineResources;
import io.hearsay.internal.host.HeapExhaustion;
import io.hearsay.internal.host.Host;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Assembles a {@link Hearsay} node and runs its background work, such as polling, timeouts, heartbeats and shutdown.
 * Application code cannot block this work, because the background thread never runs a callback and never takes a lock
 * that is held during a callback.
 */
final class Conductor
{
    private static final int POLL_LIMIT = 256;
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TIMER_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The time allowed for the engine to start. The time allowed for it to stop is this value plus
     * <code>hearsay.closeTimeout</code>.
     */
    private static final long ENGINE_GRACE_NS = TimeUnit.SECONDS.toNanos(5);

    /** The maximum time that each shutdown step waits for application callbacks. */
    private static final long CALLBACK_GRACE_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The multiplier that derives two larger limits from the normal capacity of the callback queue:
     * <ul>
     * <li>The capacity of the queue while the application awaits a response or a delivery confirmation.</li>
     * <li>The space for callbacks that are set aside because their listeners are blocked.</li>
     * </ul>
     */
    private static final int BACKLOG_FACTOR = 8;

    final GossipEngine engine;
    final GossipClient client;
    final Operations operations;
    final Subscriptions subscriptions;
    final Responders responders;
    final MemberListeners members;
    final GapListeners gaps;
    final TopicNames topics;

    private final Host host;
    private final Workers workers;
    private final ErrorQueue errors;
    private final Dispatcher dispatcher;
    private final FutureCompleter completer;
    private final HealthMonitor monitor;
    private final long queueCapacity;
    private final long closeTimeoutNs;
    private final Thread thread = new Thread(this::run, "hearsay-conductor");
    private long queueLimit;
    private long polledLength;
    private long timerDeadlineNs;
    private boolean hasFailedSinceTimer;
    private String lastFailure;
    /**
     * The out-of-memory error that interrupted delivery, or null. The node shuts down once this field is set, because a
     * message or notification may have been lost.
     */
    private volatile OutOfMemoryError fatalError;
    private volatile boolean isCloseRequested;
    private volatile boolean areFuturesDone;
    private volatile boolean isTerminated;

    Conductor(final GossipEngine.Context context)
    {
        final EngineInputs inputs = context.conclude().inputs();
        host = inputs.host;
        queueCapacity = inputs.settings.get(EngineOption.DELIVERY_RING_LENGTH);
        closeTimeoutNs = inputs.settings.get(EngineOption.CLOSE_TIMEOUT) + ENGINE_GRACE_NS;
        timerDeadlineNs = host.nanoTime();
        workers = new Workers(host);
        errors = new ErrorQueue(inputs.errorHandler, host, workers);
        dispatcher =
            new Dispatcher("hearsay-callbacks", workers, BACKLOG_FACTOR * queueCapacity, errors::onCallbackError);
        completer = new FutureCompleter(workers, host.nanoTime());
        members = new MemberListeners(dispatcher);
        gaps = new GapListeners(dispatcher, errors, host.nanoTime());
        subscriptions = new Subscriptions(dispatcher, gaps);

        inputs.errorQueue = errors;
        final GossipClient[] attached = new GossipClient[1];
        try
        {
            engine = new EngineLauncher(context, resources -> attached[0] = attach(resources)).launch();
        }
        catch (final RuntimeException | Error ex)
        {
            CloseHelper.quietClose(attached[0]);
            stopWorkers();
            throw ex;
        }
        finally
        {
            inputs.errorQueue = null;
        }

        client = attached[0];
        operations = new Operations(host, client, completer, inputs.settings);
        topics = new TopicNames(client, errors);
        responders = new Responders(host, client, operations, dispatcher);
        monitor = new HealthMonitor(engine.counters, client, dispatcher, errors, host.nanoTime());
    }

    /** Starts this conductor's work loop, and waits until the local node appears in its own member list. */
    void start()
    {
        try
        {
            if (!host.tryRun(this::doWork, this::abort))
            {
                thread.setDaemon(true);
                thread.start();
            }
        }
        catch (final RuntimeException | Error ex)
        {
            abort();
            engine.close();
            throw ex;
        }
        engine.awaitMembers(1, ENGINE_GRACE_NS);
    }

    boolean isClosing()
    {
        return isCloseRequested || fatalError != null || engine.isClosed();
    }

    Health health()
    {
        return isClosing() ?
            new Health(List.of(isCloseRequested ? "the node is closed" : "the engine has stopped")) : monitor.health();
    }

    /** Requests the node's shutdown and waits for it to finish. Any thread may call this method. */
    void close()
    {
        operations.stopAccepting();
        isCloseRequested = true;
        // A callback thread that calls close() cannot wait for all threads to end, because it would wait for itself. It
        // waits only until the node's pending futures are complete.
        final BooleanSupplier isDone =
            workers.isCurrentThread() ? () -> areFuturesDone : () -> isTerminated && !thread.isAlive();
        await(isDone, 2 * closeTimeoutNs);
    }

    /**
     * Creates the node's internal client. The engine attaches this client before receiving any packet, so the client
     * misses no message.
     */
    private GossipClient attach(final EngineResources resources)
    {
        final ClientContext options = new ClientContext()
            .connectTimeoutNs(0)
            .reattach(true)
            .deliverLocal(true)
            .errorHandler(errors)
            .gapHandler(gaps)
            .memberHandler(members)
            .requestHandler((buffer, offset, length, header) -> responders.onMessage(buffer, offset, length, header));
        options.followsEngineRestarts = false;
        return new GossipClient(new Connector(resources.directory().path(), options, host));
    }

    private void run()
    {
        final IdleStrategy idleStrategy = new BackoffIdleStrategy(10, 10, 1_000, MAX_PARK_NS);
        for (int work = doWork(); work != Host.TERMINATED; work = doWork())
        {
            Thread.interrupted();
            idleStrategy.idle(work);
        }
    }

    private int doWork()
    {
        try
        {
            if (!isClosing())
            {
                return poll();
            }

            if (!isTerminated)
            {
                shutDown();
            }
            return Host.TERMINATED;
        }
        catch (final OutOfMemoryError ex)
        {
            fatalError = ex;
            HeapExhaustion.awaitRecovery(ex);
            return 1;
        }
    }

    /**
     * Polls messages, completes futures and runs timers. Each of these steps catches its exceptions, so that a step
     * that keeps failing cannot stop the other steps.
     */
    private int poll()
    {
        final long nowNs = host.nanoTime();
        int work = 0;
        try
        {
            lowerQueueLimit();
            // If the callback queue is full, poll the client with a message limit of 0. The poll is still needed,
            // because it also detects requests that have timed out.
            final int limit = fatalError == null && hasQueueCapacity() ? POLL_LIMIT : 0;
            work += client.poll(subscriptions, limit);
            polledLength = dispatcher.queuedLength();
            queueLimit = operations.hasPending() ? Math.max(queueLimit, polledLength) : queueLimit;
            work += responders.sendFailures();
            work += subscriptions.pollTables(limit);
        }
        catch (final Throwable ex)
        {
            onDeliveryFailure(ex);
        }

        try
        {
            work += operations.pollReceipts(nowNs);
            completer.doWork(nowNs);
            dispatcher.flush();
        }
        catch (final Throwable ex)
        {
            onDeliveryFailure(ex);
        }

        try
        {
            runTimers(nowNs);
        }
        catch (final Throwable ex)
        {
            onFailure(ex);
        }

        return work;
    }

    /**
     * Returns true if the callback queue can accept more messages.
     * <p>
     * The queue's limit is raised while the application awaits a response or a delivery confirmation. A response can be
     * read only after all earlier messages have been queued. With a full queue, a callback that blocks waiting for a
     * response could therefore not receive it.
     */
    private boolean hasQueueCapacity()
    {
        final long length = dispatcher.queuedLength();
        return length < BACKLOG_FACTOR * queueCapacity && (length < queueLimit || operations.hasPending());
    }

    /**
     * Returns a raised limit to normal more slowly than the callbacks drain the queue. The client would otherwise stop
     * reading for so long that the engine disconnects it.
     */
    private void lowerQueueLimit()
    {
        final long drained = Math.max(0, polledLength - dispatcher.queuedLength());
        queueLimit = Math.max(queueCapacity, queueLimit - drained / BACKLOG_FACTOR);
    }

    private void runTimers(final long nowNs)
    {
        client.attachment.doWork();
        if (nowNs - timerDeadlineNs >= 0)
        {
            timerDeadlineNs = nowNs + TIMER_INTERVAL_NS;
            dispatcher.checkProgress(nowNs);
            errors.checkProgress(nowNs);
            subscriptions.onTimer();
            topics.announce();
            members.reconcile();
            gaps.onTimer(nowNs);
            if (!isClosing())
            {
                monitor.update(nowNs, gaps.count(), hasFailedSinceTimer);
            }
            lastFailure = hasFailedSinceTimer ? lastFailure : null;
            hasFailedSinceTimer = false;
        }
    }

    private void onDeliveryFailure(final Throwable failure)
    {
        if (failure instanceof OutOfMemoryError error)
        {
            throw error;
        }
        onFailure(failure);
    }

    private void onFailure(final Throwable failure)
    {
        hasFailedSinceTimer = true;
        try
        {
            if (!failure.toString().equals(lastFailure))
            {
                errors.onError(failure);
                lastFailure = failure.toString();
            }
        }
        catch (final OutOfMemoryError ignore)
        {
            // There is not enough memory to pass the failure to the error handler. The failure has already been
            // recorded, so health checks still report the node as unhealthy.
        }
    }

    /** Shuts the node down. Each step is idempotent, because the shutdown is retried if it runs out of memory. */
    private void shutDown()
    {
        operations.stopAccepting();
        if (!isCloseRequested && !engine.isCloseRequested())
        {
            errors.onError(new IllegalStateException(
                "The engine stopped because a thread failed or was interrupted. Start a new node.", fatalError));
        }
        engine.requestClose();
        pollUntil(engine::isClosed, closeTimeoutNs);
        pollUntil(client.attachment.polled()::isDrained, CALLBACK_GRACE_NS);
        CloseHelper.close(errors, operations::close);
        pollUntil(completer::areAllDone, closeTimeoutNs);
        areFuturesDone = true;
        pollUntil(() -> dispatcher.isIdle() && completer.isIdle(), CALLBACK_GRACE_NS);

        subscriptions.clear();
        responders.clear();
        members.clear();
        gaps.close();
        stopWorkers();
        engine.close();
        isTerminated = true;
    }

    private void stopWorkers()
    {
        dispatcher.close();
        completer.close();
        await(errors::isIdle, CALLBACK_GRACE_NS);
        errors.close();
        await(workers::interruptAll, CALLBACK_GRACE_NS);
    }

    /** Closes the node's client abruptly, as if the process had died. No application callbacks run. */
    private void abort()
    {
        isTerminated = true;
        operations.stopAccepting();
        dispatcher.close();
        errors.close();
        client.close();
    }

    private void pollUntil(final BooleanSupplier condition, final long timeoutNs)
    {
        final ShutdownTimer timer = new ShutdownTimer(host, timeoutNs);
        while (!condition.getAsBoolean() && !timer.hasExpired())
        {
            Thread.interrupted();
            if (poll() == 0)
            {
                timer.pause();
            }
        }
    }

    /** Waits without reacting to interrupts, and preserves the interrupt flag. */
    private void await(final BooleanSupplier condition, final long timeoutNs)
    {
        final ShutdownTimer timer = new ShutdownTimer(host, timeoutNs);
        boolean isInterrupted = false;
        while (!condition.getAsBoolean() && !timer.hasExpired())
        {
            isInterrupted |= Thread.interrupted();
            timer.pause();
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }
}
