package io.hearsay.aeron;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.hearsay.engine.ClientContext;
import io.hearsay.internal.aeron.StreamAddress;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.aeron.BridgeFixture.IPC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the bridge's configuration validation, startup and shutdown.
 */
@Tag("ci")
@Timeout(120)
class AeronBridgeLifecycleTest
{
    @TempDir
    Path directory;

    private static void assertRejected(final String reason, final AeronBridge.Context context)
    {
        final IllegalArgumentException error =
            assertThrows(IllegalArgumentException.class, () -> AeronBridge.connect(context));
        assertTrue(error.getMessage().contains(reason), error.getMessage());
    }

    private AeronBridge.Context context()
    {
        return new AeronBridge.Context().engine(directory);
    }

    @Test
    void shouldRejectStreamUsedAsInputAndOutput()
    {
        final String udp = "aeron:udp?endpoint=127.0.0.1:40123";
        final String multicast = "aeron:udp?control=127.0.0.1:40124|control-mode=dynamic";
        assertRejected("aeron:ipc stream 5 is both", context().republish(1, "aeron:ipc", 5).subscribe(IPC, 5, 2));
        assertRejected("is both", context().republish(1, udp + "|mtu=8k", 5).subscribe(udp, 5, 2));
        assertRejected("is both", context().republish(1, udp, 5).subscribe("aeron-spy:" + udp, 5, 2));
        assertRejected("is both", context()
            .republish(1, multicast, 5).subscribe(multicast + "|endpoint=127.0.0.1:0", 5, 2));
    }

    @Test
    void shouldRejectInvalidConfiguration()
    {
        assertRejected("has no streams", context());
        assertRejected("engine directory is not set", new AeronBridge.Context().republish(1, IPC, 5));
        assertThrows(IllegalArgumentException.class, () -> context().republish(1, IPC, 5).republish(1, IPC, 6));
        assertThrows(IllegalArgumentException.class, () -> context().republish(1, "ipc", 5));
        assertThrows(IllegalArgumentException.class, () -> context().subscribe("aeron:", 5, 1));
        assertThrows(IllegalArgumentException.class, () -> context().limit(0));
        assertThrows(IllegalArgumentException.class, () -> context().retryIntervalNs(0));
        assertThrows(IllegalStateException.class, () -> AeronBridge.connect(context().republish(1, IPC, 5)));
    }

    @Test
    void shouldDistinguishStreamsByChannelAndId()
    {
        final StreamAddress udp = new StreamAddress("aeron:udp?endpoint=127.0.0.1:40123", 5);
        assertFalse(udp.isSameStream(new StreamAddress("aeron:udp?endpoint=127.0.0.1:40124", 5)));
        assertFalse(udp.isSameStream(new StreamAddress("aeron:ipc", 5)));
        assertFalse(udp.isSameStream(new StreamAddress("aeron:udp?endpoint=127.0.0.1:40123", 6)));
        final StreamAddress manual = new StreamAddress("aeron:udp?control-mode=manual", 5);
        assertFalse(manual.isSameStream(manual));
    }

    @Test
    void shouldCloseIdempotentlyAndDetach()
    {
        try (BridgeFixture fixture = new BridgeFixture(directory))
        {
            fixture.startDriver();
            fixture.startEngines(1);
            final AeronBridge bridge = fixture.bridge(fixture.context(0).republish(1, IPC, 5).subscribe(IPC, 6, 1));
            fixture.awaitBridges();
            assertEquals(1, fixture.engines.get(0).counter("clients"));

            bridge.close();
            bridge.close();
            bridge.onClose();
            assertEquals(0, bridge.doWork());
            assertFalse(bridge.isConnected());
            fixture.await(() -> fixture.engines.get(0).counter("clients") == 0, "the client to detach");
        }
    }

    @Test
    void shouldCloseWithinAnErrorHandler()
    {
        try (BridgeFixture fixture = new BridgeFixture(directory))
        {
            fixture.startDriver();
            fixture.startEngines(1);
            final List<AeronBridge> bridges = new ArrayList<>();
            bridges.add(fixture.bridge(fixture.context(0, new ClientContext())
                .subscribe("aeron:udp?endpoint=nowhere.invalid:1|term-length=100", 6, 1)
                .errorHandler((error) -> bridges.get(0).close())));
            fixture.await(
                () -> fixture.engines.get(0).counter("clients") == 0,
                "the error handler to close the bridge");
            assertEquals(0, bridges.get(0).doWork());
            fixture.driverErrors.clear();
        }
    }

    @Test
    void shouldCloseWhileAnotherThreadRunsIt()
    {
        try (BridgeFixture fixture = new BridgeFixture(directory))
        {
            fixture.startDriver();
            fixture.startEngines(1);
            for (int i = 0; i < 20; i++)
            {
                final AeronBridge bridge = AeronBridge.connect(
                    fixture.context(0, new ClientContext()).republish(1, IPC, 5).subscribe(IPC, 6, 1));
                final AtomicBoolean isStopped = new AtomicBoolean();
                final Thread thread = new Thread(() ->
                {
                    while (!isStopped.get())
                    {
                        bridge.doWork();
                    }
                });
                thread.start();
                final boolean isConnectedFirst = i % 2 == 0;
                fixture.await(() -> !isConnectedFirst || bridge.isConnected(), "the streams");
                bridge.close();
                fixture.await(() -> fixture.engines.get(0).counter("clients") == 0, "the bridge to detach");
                isStopped.set(true);
                fixture.await(() -> !thread.isAlive(), "the thread");
            }
        }
    }

    @Test
    void shouldRunWithinACompositeAgentOnAThread()
    {
        try (BridgeFixture fixture = new BridgeFixture(directory))
        {
            fixture.startDriver();
            fixture.startEngines(1);
            final AeronBridge first = AeronBridge.connect(fixture.context(0).republish(1, IPC, 5));
            final AeronBridge second =
                AeronBridge.connect(fixture.context(0, new ClientContext()).subscribe(IPC, 6, 1));
            try (AgentRunner runner = new AgentRunner(
                YieldingIdleStrategy.INSTANCE, Throwable::printStackTrace, null, new CompositeAgent(first, second)))
            {
                assertEquals("hearsay-aeron-bridge", first.roleName());
                AgentRunner.startOnThread(runner);
                fixture.await(() -> first.isConnected() && second.isConnected(), "the bridges");
            }
            fixture.await(() -> fixture.engines.get(0).counter("clients") == 0, "both bridges to detach");
        }
    }

    @Test
    void shouldNameNullArguments()
    {
        assertNamed("context", () -> AeronBridge.connect(null));
        assertNamed("channel", () -> context().republish(1, null, 5));
        assertNamed("channel", () -> context().subscribe(null, 5, 1));
        assertNamed("filter", () -> context().origins(null));
    }

    private static void assertNamed(final String name, final Executable call)
    {
        assertEquals(name, assertThrows(NullPointerException.class, call).getMessage());
    }

    @Test
    void shouldWaitForDriverWhenCncFileIsCorrupt()
    {
        try (BridgeFixture fixture = new BridgeFixture(directory))
        {
            fixture.startEngines(1);
            final File aeron = new File(fixture.aeronDirectory());
            assertTrue(aeron.mkdirs());
            final AeronBridge bridge = fixture.bridge(fixture.context(0).republish(1, IPC, 5));
            final long[] cycles = new long[1];
            for (int length = 0; length < 10_000; length += 999)
            {
                writeCnc(aeron, new byte[length]);
                final long end = cycles[0] + 100;
                fixture.await(() -> cycles[0]++ > end, "some cycles");
            }
            assertEquals(0, BridgeFixture.count(bridge, AeronBridgeCounter.ERRORS));
            Seeded.run(50, (random) ->
            {
                final byte[] bytes = new byte[random.nextInt(10_000)];
                random.nextBytes(bytes);
                writeCnc(aeron, bytes);
                final long end = cycles[0] + 100;
                fixture.await(() -> cycles[0]++ > end, "some cycles");
            });
            fixture.errors.clear();
            fixture.startDriver();
            fixture.awaitBridges();
            assertTrue(bridge.isConnected());
        }
    }

    private static void writeCnc(final File aeron, final byte[] bytes)
    {
        try
        {
            // Replace the file instead of truncating it, because the bridge may still have it mapped.
            final Path path = aeron.toPath().resolve("cnc.dat");
            Files.deleteIfExists(path);
            Files.write(path, bytes);
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
