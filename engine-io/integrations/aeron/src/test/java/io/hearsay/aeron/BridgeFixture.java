package io.hearsay.aeron;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.shm.Mappings;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs engines, bridges, a media driver and an Aeron client on the test thread. {@link #cycle()} invokes each once.
 */
final class BridgeFixture implements AutoCloseable
{
    static final String IPC = "aeron:ipc?term-length=64k";
    static final long RETRY_INTERVAL_NS = 1_000_000;

    private static final int TERM_LENGTH = 64 * 1024;
    private static final long TIMER_INTERVAL_NS = 10_000_000;

    final List<Throwable> errors = new ArrayList<>();
    final List<String> drops = new ArrayList<>();
    final List<Throwable> driverErrors = new ArrayList<>();
    final List<GossipEngine> engines = new ArrayList<>();
    final List<AeronBridge> bridges = new ArrayList<>();
    private final Path directory;
    private final List<AgentInvoker> engineInvokers = new ArrayList<>();
    private final List<AgentInvoker> bridgeInvokers = new ArrayList<>();
    private final List<GossipClient> clients = new ArrayList<>();
    private final List<MediaDriver> drivers = new ArrayList<>();
    private MediaDriver driver;
    private long driverTimeoutMs = CommonContext.DRIVER_TIMEOUT_MS;
    private Aeron aeron;
    private boolean areEnginesRunning = true;
    private boolean isJournaled;

    BridgeFixture(final Path directory)
    {
        this.directory = directory;
    }

    String aeronDirectory()
    {
        return directory.resolve("aeron").toString();
    }

    /** Sets the media driver timeout for bridges that connect after this call. */
    void driverTimeoutMs(final long timeoutMs)
    {
        driverTimeoutMs = timeoutMs;
    }

    /** Starts an embedded media driver and connects the test's Aeron client. */
    void startDriver()
    {
        driver = MediaDriver.launch(driverContext(aeronDirectory())
            .threadingMode(ThreadingMode.INVOKER)
            .errorHandler(driverErrors::add));
        drivers.add(driver);
        connect(driver.sharedAgentInvoker());
    }

    static MediaDriver.Context driverContext(final String aeronDirectory)
    {
        return new MediaDriver.Context()
            .aeronDirectoryName(aeronDirectory)
            .dirDeleteOnStart(true)
            .termBufferSparseFile(true)
            .publicationTermBufferLength(TERM_LENGTH)
            .ipcTermBufferLength(TERM_LENGTH)
            .timerIntervalNs(TIMER_INTERVAL_NS);
    }

    /** Starts a media driver in a child process and connects the test's Aeron client. */
    ChildJvm startDriverProcess()
    {
        final ChildJvm process = ChildJvm.start(DriverProcess.class, aeronDirectory());
        assertEquals("ready", process.line());
        connect(null);
        return process;
    }

    private void connect(final AgentInvoker driverInvoker)
    {
        aeron = Aeron.connect(new Aeron.Context()
            .aeronDirectoryName(aeronDirectory())
            .useConductorAgentInvoker(true)
            .driverAgentInvoker(driverInvoker)
            .errorHandler(errors::add));
    }

    void closeDriver()
    {
        CloseHelper.closeAll(aeron, driver);
        aeron = null;
        driver = null;
    }

    /** Simulates a media driver crash by no longer running the driver. */
    void abandonDriver()
    {
        CloseHelper.close(aeron);
        aeron = null;
        driver = null;
    }

    /** Enables a journal for each engine started after this call. The journal survives engine restarts. */
    void journal()
    {
        isJournaled = true;
    }

    /** Starts a cluster and waits until all engines are connected. */
    void startEngines(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            startEngine(Await.TIMEOUT_NS);
        }
        engines.forEach(GossipEngine::discover);
        await(
            () -> engines.stream().allMatch(
                (engine) -> engine.counter("peers-live") == count - 1),
            "the nodes to connect");
    }

    GossipEngine startEngine(final long livenessTimeoutNs)
    {
        final GossipEngine engine = launch(engines.size(), livenessTimeoutNs);
        engines.add(engine);
        engineInvokers.add(new AgentInvoker(errors::add, null, engine.agent()));
        engineInvokers.get(engines.size() - 1).start();
        return engine;
    }

    private GossipEngine launch(final int node, final long livenessTimeoutNs)
    {
        final GossipEngine.Context context = TestEngines.context(engineDirectory(node))
            .option(EngineOption.LOG_LENGTH.key(), "1m")
            .option(EngineOption.CLIENT_LIVENESS_TIMEOUT.key(), livenessTimeoutNs + "ns")
            .discovery(() -> engines.stream().map(GossipEngine::localAddress).toList())
            .errorHandler(errors::add)
            .externalAgent(true);
        return GossipEngine.launch(
            isJournaled ? context.journal(directory.resolve("journal-" + node)) : context);
    }

    /** Closes an engine while the other engines keep running to acknowledge its messages. */
    void closeEngine(final int node)
    {
        engines.get(node).close();
        await(engines.get(node)::isClosed, "the engine to leave");
        engineInvokers.get(node).close();
    }

    /** Starts a new engine in the directory of a closed engine. */
    void restartEngine(final int node)
    {
        engines.set(node, launch(node, Await.TIMEOUT_NS));
        engines.get(node).discover(); // Refresh discovery to drop the previous engine's address.
        engineInvokers.set(node, new AgentInvoker(errors::add, null, engines.get(node).agent()));
        engineInvokers.get(node).start();
    }

    Path engineDirectory(final int node)
    {
        return directory.resolve("node-" + node);
    }

    AgentInvoker engineInvoker(final int node)
    {
        return engineInvokers.get(node);
    }

    /** Pauses or resumes all engines. */
    void runEngines(final boolean areRunning)
    {
        areEnginesRunning = areRunning;
    }

    GossipClient client(final int node, final ClientContext context)
    {
        final GossipClient client =
            GossipClient.attach(engineDirectory(node), context.engineInvoker(engineInvoker(node)));
        clients.add(client);
        return client;
    }

    /** Returns a bridge configuration for the given node. */
    AeronBridge.Context context(final int node)
    {
        return context(node, new ClientContext());
    }

    AeronBridge.Context context(final int node, final ClientContext client)
    {
        return new AeronBridge.Context()
            .engine(engineDirectory(node))
            .client(client.manualKeepAlive(true).engineInvoker(engineInvoker(node)).errorHandler(errors::add))
            .aeronContexts(() -> new Aeron.Context()
                .aeronDirectoryName(aeronDirectory())
                .driverTimeoutMs(driverTimeoutMs))
            .retryIntervalNs(RETRY_INTERVAL_NS)
            .errorHandler(this::onBridgeError);
    }

    private void onBridgeError(final Throwable error)
    {
        if (error instanceof Warning warning && warning.code() == Warning.Code.CLIENT_MESSAGES_LOST)
        {
            drops.add(error.getMessage());
        }
        else
        {
            errors.add(error);
        }
    }

    /** Asserts that the latest report of dropped messages matches a regular expression. */
    void assertDropped(final String pattern)
    {
        assertTrue(!drops.isEmpty() && drops.get(drops.size() - 1).matches(".*" + pattern + ".*"), drops::toString);
    }

    AeronBridge bridge(final AeronBridge.Context context)
    {
        final AeronBridge bridge = AeronBridge.connect(context);
        bridges.add(bridge);
        final AgentInvoker invoker = new AgentInvoker(errors::add, null, bridge);
        bridgeInvokers.add(invoker);
        invoker.start();
        return bridge;
    }

    void awaitBridges()
    {
        await(() -> bridges.stream().allMatch(AeronBridge::isConnected), "the bridges to register their streams");
    }

    ExclusivePublication publication(final String channel, final int streamId)
    {
        final long id = aeron.asyncAddExclusivePublication(channel, streamId);
        await(() -> aeron.getExclusivePublication(id) != null, "a publication");
        return aeron.getExclusivePublication(id);
    }

    Subscription subscription(final String channel, final int streamId)
    {
        final long id = aeron.asyncAddSubscription(channel, streamId);
        await(() -> aeron.getSubscription(id) != null, "a subscription");
        return aeron.getSubscription(id);
    }

    /** Runs one duty cycle of every component. */
    void cycle()
    {
        for (int i = 0; i < engineInvokers.size() && areEnginesRunning; i++)
        {
            engineInvokers.get(i).invoke();
        }
        bridgeInvokers.forEach(AgentInvoker::invoke);
        if (driver != null)
        {
            driver.sharedAgentInvoker().invoke();
        }
        if (aeron != null)
        {
            aeron.conductorAgentInvoker().invoke();
        }
    }

    /** Runs all components until the condition is true. */
    void await(final BooleanSupplier condition, final String description)
    {
        Await.until(
            () ->
            {
                cycle();
                return condition.getAsBoolean();
            },
            description);
    }

    /** Asserts that errors were reported and that all have the expected type, and then clears them. */
    void takeErrors(final Class<? extends Throwable> expected)
    {
        assertTrue(!errors.isEmpty() && errors.stream().allMatch(expected::isInstance), errors::toString);
        errors.clear();
    }

    static long count(final AeronBridge bridge, final AeronBridgeCounter counter)
    {
        return bridge.counter(counter);
    }

    /** Returns a UDP channel URI with a currently unused port. */
    static String udp()
    {
        try (DatagramChannel socket = DatagramChannel.open())
        {
            socket.bind(new InetSocketAddress("127.0.0.1", 0));
            return "aeron:udp?term-length=64k|endpoint=127.0.0.1:" +
                ((InetSocketAddress)socket.getLocalAddress()).getPort();
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Override
    public void close()
    {
        bridgeInvokers.forEach(AgentInvoker::close);
        CloseHelper.closeAll(clients);
        CloseHelper.close(aeron);
        if (driver != null && !driver.sharedAgentInvoker().isClosed())
        {
            // A driver that closes while it is creating a publication does not unmap that publication's log.
            Await.until(() -> driver.sharedAgentInvoker().invoke() == 0, "the driver to finish its commands");
        }
        CloseHelper.closeAll(drivers);
        runEngines(true);
        engines.forEach(GossipEngine::requestClose);
        Await.until(
            () ->
            {
                engineInvokers.forEach(AgentInvoker::invoke);
                return engines.stream().allMatch(GossipEngine::isClosed);
            },
            "the engines to leave");
        engineInvokers.forEach(AgentInvoker::close);
        assertEquals(List.of(), errors);
        assertEquals(List.of(), driverErrors);
        Mappings.assertNoMapping(directory);
    }
}
