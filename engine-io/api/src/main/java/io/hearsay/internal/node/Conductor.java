package io.hearsay.internal.node;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.hearsay.ClearCause;
import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.NodeClosedException;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHandler;
import io.hearsay.internal.client.Attachment;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.client.MemberMap;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.engine.EngineResources;
import io.hearsay.internal.host.HeapExhaustion;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.launch.EmbeddedEngine;
import io.hearsay.internal.launch.EngineLauncher;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.node.callback.GapListeners;
import io.hearsay.internal.node.callback.Mailboxes;
import io.hearsay.internal.node.callback.MemberListeners;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.node.callback.Registrations;
import io.hearsay.internal.node.callback.Reporter;
import io.hearsay.internal.node.callback.StateListeners;
import io.hearsay.internal.node.request.EndpointDirectory;
import io.hearsay.internal.node.request.Requester;
import io.hearsay.internal.node.request.Responders;
import io.hearsay.internal.node.send.Diagnosis;
import io.hearsay.internal.node.send.FutureLimit;
import io.hearsay.internal.node.send.Operations;
import io.hearsay.internal.node.send.TopicRates;
import io.hearsay.internal.node.table.TableCache;
import io.hearsay.internal.node.table.Watchers;
import io.hearsay.internal.node.topic.DurableTopics;
import io.hearsay.internal.node.topic.Subscriptions;
import io.hearsay.internal.node.topic.TopicSubscription;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.status.Amounts;
import org.agrona.CloseHelper;

/**
 * Assembles a {@link Hearsay} node and runs its background work, such as polling, timeouts, heartbeats and shutdown.
 * Application code cannot block this work, because the background thread never runs a callback and never takes a lock
 * that is held during a callback. The {@link ConductorLoop} lets the engine's thread stand in for this thread, except
 * for the timers.
 */
final class Conductor implements ConductorLoop.Work
{
    private static final int POLL_LIMIT = 256;
    private static final int CALLBACK_PARALLELISM = 4;

    /** The budget of the mailboxes as a multiple of <code>hearsay.deliveryRingLength</code>. */
    private static final int BUDGET_FACTOR = 8;
    private static final long TIMER_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The interval of the timers while no callback or problem needs watching. */
    private static final long QUIET_TIMER_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The time allowed for the engine to start. The time allowed for it to stop is this value plus
     * <code>hearsay.closeTimeout</code>.
     */
    private static final long ENGINE_GRACE_NS = TimeUnit.SECONDS.toNanos(5);

    /** The maximum time that each shutdown step waits for application callbacks. */
    private static final long CALLBACK_GRACE_NS = TimeUnit.SECONDS.toNanos(1);

    final EngineClient client = new EngineClient();
    final Operations operations;
    final Registrations registrations;
    final Subscriptions subscriptions;
    final Watchers watchers;
    final TableCache tableCache;
    final Responders responders;
    final Requester requester;
    final MemberListeners members;
    final GapListeners gaps;
    final StateListeners states;
    final HealthMonitor monitor;
    final Invalidations invalidations;

    private final NodeOptions options;
    private final MemberMap memberMap = new MemberMap(this::onMember);
    private final Host host;
    private final CallbackPool callbacks;

    /** Completes futures on one thread while no stage blocks, so that they usually complete in order. */
    private final CallbackPool completions;
    private final Reporter errors;
    private final Mailboxes mailboxes;
    private final TopicRates rates;
    private final DurableTopics durableTopics;
    private final Diagnosis diagnosis;
    private final EndpointDirectory directory;
    private final MessageHandler messageHandler;
    private final long closeTimeoutNs;
    private volatile Thread thread;

    /** The thread that has called {@link #close()} last. It may be a listener's. */
    private volatile Thread closer;

    /** The engine that the node owns, or null if the node has not started or is attached to another engine. */
    private volatile EmbeddedEngine engine;

    /** Is set by the first call to {@link #start()} or {@link #close()}. */
    private final AtomicBoolean isClaimed = new AtomicBoolean();
    private long timerDeadlineNs;
    private boolean hasJoined;
    private boolean hasFailedSinceTimer;
    private boolean isCaughtUp;
    private boolean isQueueFull;
    private boolean isSynced;
    private long polledNs;

    /** Is true if the timers had nothing to watch when they last ran, and there has been no work since. */
    private boolean isQuiet;
    private long signalCount;
    private String lastFailure;
    /**
     * The out-of-memory error that interrupted delivery, or null. The node shuts down once this field is set, because a
     * message or notification may have been lost.
     */
    private volatile OutOfMemoryError fatalError;
    private volatile boolean hasSynced;
    private volatile boolean isStarted;
    private volatile boolean hasFailed;
    private volatile boolean isCloseRequested;
    private volatile boolean areFuturesDone;
    private volatile boolean isTerminated;

    Conductor(final NodeOptions options)
    {
        this.options = options;
        host = options.host();
        closeTimeoutNs = options.settings().get(EngineOption.CLOSE_TIMEOUT) + ENGINE_GRACE_NS;
        final long nowNs = host.nanoTime();
        final long budget = BUDGET_FACTOR * options.settings().get(EngineOption.DELIVERY_RING_LENGTH);

        timerDeadlineNs = nowNs;
        final BooleanSupplier isEngineThread = () -> engine != null && engine.isEngineThread();
        callbacks =
            new CallbackPool("hearsay-callbacks", CALLBACK_PARALLELISM, host, isEngineThread, client::wakePoller);
        completions = new CallbackPool("hearsay-futures", 1, host, isEngineThread, client::wakePoller);
        errors = new Reporter(options.errorHandler(), host, callbacks);
        mailboxes = new Mailboxes(callbacks, budget, errors::onCallbackError);
        registrations = new Registrations(host, mailboxes, completions, client::wakePoller);
        members = new MemberListeners(registrations, memberMap);
        gaps = new GapListeners(registrations, this::onGap, members::isPresent, errors, nowNs);
        states = new StateListeners(registrations);
        rates = new TopicRates(host, client);
        durableTopics = new DurableTopics(host, client, members, gaps, errors);
        subscriptions = new Subscriptions(
            registrations, new TopicSubscription.Context(mailboxes, rates, gaps, errors), durableTopics);
        watchers = new Watchers(registrations);
        tableCache = new TableCache(client, options.settings().get(EngineOption.TABLE_LENGTH), nowNs);
        diagnosis = new Diagnosis(client, memberMap, rates);
        operations = new Operations(
            host, options.maxBlockNs(), options.settings().get(EngineOption.DELIVERY_TIMEOUT), client, completions,
            new FutureLimit(completions, this::isCallbackThread), rates, diagnosis, errors);
        directory = new EndpointDirectory(host, client, operations, completions, memberMap);
        responders = new Responders(host, client, operations, registrations, directory, mailboxes);
        requester = new Requester(host, client, operations, completions, directory, members);
        monitor = new HealthMonitor(client, () -> engine, mailboxes, completions, errors, nowNs);
        invalidations = new Invalidations(
            host, client, operations, callbacks::submit, this::isReceiving, requester::pingAll);
        messageHandler = (buffer, offset, length, header) ->
        {
            invalidations.onMessage(header.topic(), buffer, offset, length);
            subscriptions.onMessage(buffer, offset, length, header);
        };
    }

    /** Connects to the engine, starts the work loop, and waits until the local node appears in its member list. */
    void start()
    {
        if (!isClaimed.compareAndSet(false, true))
        {
            throw isCloseRequested ? new NodeClosedException("Cannot start the node, because it is closed.") :
                new IllegalStateException("The node has already been started. A node can start only once.");
        }

        try
        {
            connect();
            responders.requireAuthorized();
            final ConductorLoop loop = new ConductorLoop(client, host, this);
            if (engine != null)
            {
                client.wakeUpHandler(loop::onEngineEvent);
                errors.onEvent("Started node " + Amounts.nodeId(engine.nodeId()) + " at " + engine.localAddress() +
                    " with directory " + engine.directory() + ".");
            }
            if (!host.tryRun(loop::cycle, loop::sleepNs, this::abort))
            {
                thread = new Thread(() -> run(loop), "hearsay-conductor");
                thread.setDaemon(true);
                thread.start();
            }
        }
        catch (final RuntimeException | Error ex)
        {
            hasFailed = true;
            abandon();
            throw ex;
        }

        if (engine == null)
        {
            errors.onEvent("Attached to the engine of node " + Amounts.nodeId(client.nodeId()) + ".");
        }
        else if (engine.awaitMembers(1, ENGINE_GRACE_NS))
        {
            client.awaitMembers(1, ENGINE_GRACE_NS);
        }
        if (options.warmUp() != null)
        {
            options.warmUp().startOnce(errors::onEvent);
        }
        isStarted = true;
        client.wakePoller();
    }

    /** Starts the client. An embedded engine is launched first, and attaches the client before it receives a packet. */
    private void connect()
    {
        if (options.engine() == null)
        {
            client.start(
                new Attachment(options.attachedDirectory(), clientOptions(), memberMap, host, true, true), null);
            durableTopics.start(null, host.time());
            return;
        }

        final Attachment[] attachment = new Attachment[1];
        final EngineResources[] launched = new EngineResources[1];
        try
        {
            engine = new EngineLauncher(options.engine(), errors, resources ->
            {
                attachment[0] = new Attachment(
                    resources.directory().path(), clientOptions().connectTimeoutNs(0), memberMap, host, false, true);
                launched[0] = resources;
            }).launch();
        }
        catch (final RuntimeException | Error ex)
        {
            CloseHelper.quietClose(attachment[0]);
            throw ex;
        }
        client.start(attachment[0], launched[0].table().generation());
        durableTopics.start(launched[0].journal(), host.time());
    }

    /** Returns the engine that the started node owns, or null if the node is attached to another engine. */
    GossipEngine engine()
    {
        client.requireStarted();
        return engine;
    }

    private void run(final ConductorLoop loop)
    {
        while (!isTerminated)
        {
            try
            {
                loop.run();
            }
            catch (final OutOfMemoryError ex) // The loop can also fail between two cycles, while it prepares to sleep.
            {
                onOutOfMemory(ex);
            }
        }
    }

    Hearsay.State state()
    {
        if (isClosing())
        {
            return hasFailed || !isShutdownIntended() ? Hearsay.State.FAILED : Hearsay.State.CLOSED;
        }
        if (!client.isStarted())
        {
            return Hearsay.State.CREATED;
        }
        if (!isStarted)
        {
            return Hearsay.State.SYNCING; // The engine may not have attached the client yet, which is not a problem.
        }
        if (!monitor.health().isHealthy())
        {
            return Hearsay.State.DEGRADED;
        }
        return directory.isSynced() && !durableTopics.isResuming() ? Hearsay.State.RUNNING : Hearsay.State.SYNCING;
    }

    Health health()
    {
        if (isClosing())
        {
            return new HealthReport(List.of(isCloseRequested ? "the node is closed" :
                client.isStarted() ? "the engine has stopped" : "the node has failed to start"));
        }
        return client.isStarted() ? monitor.health() : new HealthReport(List.of("the node has not been started"));
    }

    boolean isClosing()
    {
        return isCloseRequested || hasFailed || fatalError != null || engine != null && engine.isClosed();
    }

    /** Requests the node's shutdown and waits for it to finish. Any thread may call this method. */
    void close()
    {
        responders.onCloseCalled();
        closer = Thread.currentThread();
        isCloseRequested = true;
        client.wakePoller();
        if (isClaimed.compareAndSet(false, true))
        {
            abandon();
            return;
        }
        // A callback thread that calls close() cannot wait for all threads to end, because it would wait for itself. It
        // waits only until the node's pending futures are complete.
        final BooleanSupplier isDone = isCallbackThread() ?
            () -> areFuturesDone : () -> isTerminated && (thread == null || !thread.isAlive());
        await(isDone, 2 * closeTimeoutNs);
    }

    private boolean isReceiving()
    {
        hasSynced = hasSynced || operations.isAccepting() && directory.isSynced();
        return hasSynced && monitor.isReceiving() && operations.isAccepting();
    }

    private boolean isCallbackThread()
    {
        return callbacks.isCurrentThread() || completions.isCurrentThread();
    }

    private boolean isShutdownIntended()
    {
        return isCloseRequested || engine != null && engine.isCloseRequested();
    }

    private ClientContext clientOptions()
    {
        return new ClientContext()
            .reattach(true)
            .deliverLocal(true)
            .errorHandler(errors)
            .gapHandler(gaps)
            .requestHandler(responders);
    }

    private void onGap(final MessageGap gap)
    {
        invalidations.onMissed(ClearCause.GAP);
        subscriptions.onGap(gap);
    }

    private void onMember(final Member.Event event, final Member member)
    {
        invalidations.onMember(event, member);
        members.onMember(event, member);
        // The node's own join is worth logging only if it follows the departure of its former engine.
        final boolean isOwnStart = member.nodeId() == client.nodeId() && !hasJoined;
        hasJoined |= isOwnStart;
        if (event != Member.Event.UPDATED && !isOwnStart)
        {
            errors.onEvent("Member " + member + " " + event.name().toLowerCase(Locale.ROOT) + ". Live members: " +
                members.present().size() + ".");
        }
    }

    /** Releases a node whose work loop has never run. */
    private void abandon()
    {
        operations.stopAccepting();
        CloseHelper.closeAll(client, engine);
        stopWorkers();
        areFuturesDone = true;
        isTerminated = true;
        // This comes last, because the dependent stages run on this thread and may call close().
        registrations.close(CompletableFuture::completeExceptionally);
    }

    @Override
    public int optionalEvents()
    {
        return (!watchers.isEmpty() || !isSynced ? ClientEvents.TABLE : 0) |
            (operations.hasBacklog() ? ClientEvents.SPACE : 0);
    }

    @Override
    public long idleNs()
    {
        final boolean isBlocked = isQueueFull || directory.isChanged();
        final long retryNs = isBlocked ? Signal.POLL_INTERVAL_NS :
            callbacks.waitingCount() + completions.waitingCount() > 0 ? CallbackPool.CHECK_INTERVAL_NS : Long.MAX_VALUE;
        final long slackNs = isQuiet && signalCount == client.signal().prepare() ?
            QUIET_TIMER_INTERVAL_NS - TIMER_INTERVAL_NS : 0;
        final long nowNs = host.nanoTime();
        return Math.min(
            Math.min(polledNs + Math.min(retryNs, QUIET_TIMER_INTERVAL_NS), timerDeadlineNs + slackNs) - nowNs,
            Math.min(operations.idleNs(nowNs), client.idleNs()));
    }

    @Override
    public int doWork()
    {
        final int work = pollUnlessClosing();
        try
        {
            if (work == Host.TERMINATED && !isTerminated)
            {
                shutDown();
            }
            return work;
        }
        catch (final OutOfMemoryError ex)
        {
            return onOutOfMemory(ex);
        }
    }

    @Override
    public int pollEvents()
    {
        try
        {
            if (!isStarted || !isSynced || isClosing() || !client.isPollingCurrentConnection())
            {
                return UNFINISHED;
            }
            final int work = pollClient(host.nanoTime());
            return work < POLL_LIMIT ? work : UNFINISHED;
        }
        catch (final OutOfMemoryError ex)
        {
            fatalError = ex;
            return UNFINISHED;
        }
    }

    private int pollUnlessClosing()
    {
        try
        {
            return isClosing() ? Host.TERMINATED : poll();
        }
        catch (final OutOfMemoryError ex)
        {
            return onOutOfMemory(ex);
        }
    }

    private int onOutOfMemory(final OutOfMemoryError error)
    {
        fatalError = error;
        HeapExhaustion.awaitRecovery(error);
        return 1;
    }

    private int poll()
    {
        final long nowNs = host.nanoTime();
        final int work = pollClient(nowNs);
        try
        {
            client.maintain();
            runTimers(nowNs);
        }
        catch (final Throwable ex)
        {
            onFailure(ex);
        }

        isQuiet &= work == 0;
        return work;
    }

    /**
     * Polls messages, completes futures and follows the cluster's state. Each of these steps catches its exceptions, so
     * that a step that keeps failing cannot stop the other steps.
     */
    private int pollClient(final long nowNs)
    {
        polledNs = nowNs;
        int work = 0;
        try
        {
            mailboxes.advanceClock(nowNs);
            errors.mailboxes.advanceClock(nowNs);
            // Calls beyond the budget close the receive window. Reading continues for a while, because a listener that
            // publishes needs space in the log. A poll without messages still detects requests that have timed out.
            final int limit = fatalError == null && mailboxes.excess() < mailboxes.budget() / 2 ? POLL_LIMIT : 0;
            work += client.poll(messageHandler, limit);
            isCaughtUp = work < limit;
            isQueueFull = limit == 0;
            client.readAheadLength((int)Math.max(0, Math.min(Integer.MAX_VALUE, mailboxes.excess())));
            work += watchers.poll();
        }
        catch (final Throwable ex)
        {
            onDeliveryFailure(ex);
        }

        try
        {
            work += operations.doWork(nowNs);
            work += responders.doWork();
            invalidations.doWork();
            callbacks.doWork(nowNs);
            completions.doWork(nowNs);
        }
        catch (final Throwable ex)
        {
            onDeliveryFailure(ex);
        }

        try
        {
            directory.doWork(nowNs);
            durableTopics.doWork();
            rates.doWork(nowNs);
        }
        catch (final Throwable ex)
        {
            onFailure(ex);
        }
        return work;
    }

    private void runTimers(final long nowNs)
    {
        if (nowNs - timerDeadlineNs >= 0)
        {
            timerDeadlineNs = nowNs + TIMER_INTERVAL_NS;
            signalCount = client.signal().prepare();
            mailboxes.onTimer();
            errors.onTimer();
            callbacks.shrink(nowNs);
            completions.shrink(nowNs);
            subscriptions.onTimer(mailboxes.excess() >= mailboxes.budget() / 4);
            diagnosis.onTimer(nowNs);
            operations.onTimer(nowNs);
            final boolean isSweeping = tableCache.onTimer(nowNs);
            members.submitDeferred();
            gaps.onTimer(nowNs);
            if (!isClosing())
            {
                monitor.update(nowNs, gaps.count(), hasFailedSinceTimer);
                invalidations.doWork();
                invalidations.onTimer(nowNs);
                durableTopics.onTimer(nowNs, isSynced && isCaughtUp);
                responders.followEngine(nowNs);
                directory.ready(state() == Hearsay.State.RUNNING && !responders.isEngineClosing());
            }
            states.update(this::state);
            lastFailure = hasFailedSinceTimer ? lastFailure : null;
            hasFailedSinceTimer = false;
            callbacks.doWork(nowNs);
            final boolean wasSynced = isSynced;
            isSynced = client.isConnected() && directory.isSynced();
            isQuiet = isSynced && wasSynced && !durableTopics.isResuming() && !monitor.hasDeliveryProblems() &&
                mailboxes.isIdle() && errors.mailboxes.isIdle() && !isSweeping &&
                !subscriptions.hasBacklog() && !responders.hasDeferredRequests() && !responders.isEngineClosing();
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
        if (!isShutdownIntended() && !hasFailed)
        {
            errors.onError(new IllegalStateException(
                "The engine stopped because a thread failed or was interrupted. Start a new node.", fatalError));
            hasFailed = true;
        }
        states.update(this::state);

        final ShutdownTimer timer = new ShutdownTimer(host, closeTimeoutNs - ENGINE_GRACE_NS);
        if (operations.isAccepting() && !hasFailed && fatalError == null)
        {
            drain(timer);
        }
        operations.stopAccepting();
        invalidations.doWork();
        operations.flush();
        if (engine == null)
        {
            poll();
            pollUntil(() -> !operations.hasBacklog() && !operations.hasPendingReceipts(), timer);
        }
        else
        {
            pollUntil(() -> !operations.hasBacklog() || !client.isConnected(), timer);
            // The other members then get a gap, which clears their caches.
            engine.counterReader().set(CounterDescriptor.CLOSE_ABANDONED, invalidations.flush() ? 0 : 1);
            engine.requestClose();
            pollUntil(engine::isClosed, closeTimeoutNs);
            pollUntil(client::isDrained, CALLBACK_GRACE_NS);
        }
        directory.close();
        CloseHelper.close(errors, operations::close);
        registrations.close((future, failure) -> completions.submit(() -> future.completeExceptionally(failure)));
        pollUntil(completions::isIdleOrBlocked, closeTimeoutNs);
        areFuturesDone = true;
        pollUntil(() -> mailboxes.isIdle() && completions.isIdle(), CALLBACK_GRACE_NS);
        if (durableTopics.isJournalUnused() && !mailboxes.isEmpty())
        {
            errors.onError(new Warning(Warning.Code.CLOSED_UNDELIVERED,
                "The node closed before its listeners had received all " +
                "messages. To receive them from the journal after a restart, subscribe before calling start()."));
        }

        CloseHelper.close(options.warmUp());
        errors.onEvent("Closed node " + Amounts.nodeId(client.nodeId()) + ".");
        stopWorkers();
        CloseHelper.close(engine);
        isTerminated = true;
    }

    /** Lets the requests and the calls of durable listeners that are in progress finish. They can use the node. */
    private void drain(final ShutdownTimer timer)
    {
        directory.withdraw(true);
        requester.onDraining();
        responders.drain(engine == null ? null : members.present());
        pollUntil(() -> responders.isDrained() || !client.isConnected(), timer);
        if (durableTopics.hasDurableTopics())
        {
            pollUntil(() -> isCaughtUp && mailboxes.isIdle() || timer.hasExpired(), CALLBACK_GRACE_NS);
            durableTopics.beginStop();
            pollUntil(() -> durableTopics.tryStop(closer), timer);
            durableTopics.stop();
            timer.extendTo(CALLBACK_GRACE_NS); // The last calls and the queued messages still need time.
            pollUntil(() -> !durableTopics.isCalling(closer), timer);
            durableTopics.store();
        }
        final ShutdownTimer grace = new ShutdownTimer(host, CALLBACK_GRACE_NS);
        pollUntil(
            () -> requester.isDrained() && invalidations.flush() || !client.isConnected() || timer.hasExpired(), grace);
        operations.stopAccepting();
        pollUntil(() -> !client.hasPendingRequests() || !client.isConnected() || timer.hasExpired(), grace);
    }

    private void stopWorkers()
    {
        subscriptions.clear();
        watchers.clear();
        tableCache.clear();
        responders.clear();
        members.clear();
        states.clear();
        gaps.close();
        mailboxes.close();
        completions.close();
        await(() ->
        {
            errors.mailboxes.advanceClock(host.nanoTime());
            callbacks.doWork(host.nanoTime());
            completions.doWork(host.nanoTime());
            return errors.mailboxes.isIdle() && callbacks.waitingCount() + completions.waitingCount() == 0;
        }, CALLBACK_GRACE_NS);
        errors.mailboxes.close();
        callbacks.close();
        await(() -> callbacks.interruptAll() & completions.interruptAll(), CALLBACK_GRACE_NS);
    }

    /** Closes the node's client abruptly, as if the process had died. No application callbacks run. */
    private void abort()
    {
        isTerminated = true;
        operations.stopAccepting();
        mailboxes.close();
        errors.mailboxes.close();
        client.close();
    }

    private void pollUntil(final BooleanSupplier condition, final long timeoutNs)
    {
        pollUntil(condition, new ShutdownTimer(host, timeoutNs));
    }

    private void pollUntil(final BooleanSupplier condition, final ShutdownTimer timer)
    {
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
