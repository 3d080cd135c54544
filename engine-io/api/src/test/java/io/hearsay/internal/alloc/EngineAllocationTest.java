package io.hearsay.internal.alloc;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.ManualHost;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.engine.EngineAgent;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that the path from <code>offer</code> on one node to <code>poll</code> on the other nodes does not allocate.
 * All nodes run on the test thread, so its allocation counter covers the rings, the log, encryption, real sockets, ACKs
 * and delivery.
 * <p>
 * Time is virtual, so the result does not depend on the speed of the machine. Each measurement spans more than two
 * minutes, so a timer that allocates at a shorter interval fails every measurement.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "An unconnected channel allocates when the sender changes.")
class EngineAllocationTest
{
    private static final int NODES = 3;
    private static final int MESSAGES = Seeded.count(20_000, 100_000);
    /** A test with small batches needs many of them, until the pools have grown and the code is compiled. */
    private static final int MAX_BATCHES = 40;
    private static final long MAX_IDLE_CYCLES = 1_000_000L;
    private static final long BUSY_CYCLE_NS = 20_000;
    private static final long IDLE_CYCLE_NS = 10_000_000;
    private static final int IDLE_SECONDS = 125;

    /** A member entry that precedes the start position arrives by anti-entropy, which takes a random time. */
    private static final int START_SECONDS = 10;

    private ManualHost host;
    private final List<Throwable> errors = new ArrayList<>();
    private final List<GossipEngine> engines = new ArrayList<>();
    private final List<AgentInvoker> invokers = new ArrayList<>();
    private final List<GossipClient> clients = new ArrayList<>();
    private UnsafeBuffer message = new UnsafeBuffer(ByteBuffer.allocateDirect(64));
    private int batchCount = MESSAGES;
    private final long[] received = new long[NODES];
    private long sent;
    private long lastPosition;
    private final MessageHandler[] handlers = new MessageHandler[NODES];

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(clients);
        // A graceful close would wait for the virtual clock, which no longer advances.
        engines.forEach(engine -> ((EngineAgent)engine.agent()).abort());
        CloseHelper.closeAll(engines);
    }

    @Test
    void shouldAllocateNothingFromOfferToPoll(@TempDir final Path directory)
    {
        start(directory);

        assertNoAllocation(this::exchange);

        for (int i = 1; i < NODES; i++)
        {
            assertEquals(sent, received[i]);
        }
    }

    @Tag("long")
    @Test
    void shouldAllocateNothingForFragmentedMessages(@TempDir final Path directory)
    {
        start(directory);
        message = new UnsafeBuffer(ByteBuffer.allocateDirect(20_000));
        batchCount = MESSAGES / 50;

        assertNoAllocation(this::exchange);
    }

    /** One node puts short and long values, and another node reads them with both get and poll. */
    @Test
    void shouldAllocateNothingForTheTable(@TempDir final Path directory)
    {
        start(directory);
        final SharedTable writer = clients.get(0).table("limits");
        final SharedTable reader = clients.get(1).table("limits");
        final UnsafeBuffer key = new UnsafeBuffer(new byte[8]);
        final UnsafeBuffer value = new UnsafeBuffer(new byte[2_000]);
        final UnsafeBuffer read = new UnsafeBuffer(new byte[SharedTable.MAX_VALUE_LENGTH]);
        final long[] changes = {0};
        final ChangeHandler handler = (buffer, keyOffset, keyLength, valueOffset, valueLength) -> changes[0]++;

        assertNoAllocation(() ->
        {
            for (int i = 0; i < MESSAGES / 10; i++)
            {
                key.putLong(0, i % 100);
                value.putLong(0, ++sent);
                final long position = writer.put(key, 0, 8, value, 0, i % 10 == 0 ? 2_000 : 64);
                assertTrue(position > 0);
                long cycles = 0;
                while (reader.get(key, 0, 8, read, 0) < 0 || read.getLong(0) != sent ||
                    !clients.get(0).isConfirmed(position) || clients.get(0).memberCount(position) == 0)
                {
                    assertTrue(cycles++ < MAX_IDLE_CYCLES, "The cluster stopped making progress.");
                    cycle();
                }
                reader.poll(handler, 10);
            }
        });

        assertTrue(changes[0] >= sent);
    }

    @Tag("ci")
    @Test
    void shouldAllocateNothingForWithdrawalsAndKeyPrefixes(@TempDir final Path directory)
    {
        start(directory);
        final SharedTable writer = clients.get(0).table("online");
        final SharedTable reader = clients.get(1).table("online");
        final UnsafeBuffer key = new UnsafeBuffer(new byte[8]);
        final long[] changes = {0};
        final ChangeHandler handler = (buffer, keyOffset, keyLength, valueOffset, valueLength) -> changes[0]++;
        assertNoAllocation(() ->
        {
            for (int i = 0; i < MESSAGES / 10; i++)
            {
                key.putLong(0, i / 2 % 50);
                final boolean isPut = i % 2 == 0;
                final long position = isPut ? writer.putEphemeral(key, 0, 8, key, 0, 8) : writer.withdraw(key, 0, 8);
                assertTrue(position > 0);
                for (long cycles = 0; !clients.get(0).isConfirmed(position); cycles++)
                {
                    assertTrue(cycles < MAX_IDLE_CYCLES, "The cluster stopped making progress.");
                    cycle();
                }
                assertEquals(isPut ? 1 : 0, reader.forEach(key, 0, 8, handler));
                reader.watchPrefix(key, 0, 8);
                assertEquals(isPut ? 1 : 0, reader.poll(handler, 10));
            }
        });
        assertTrue(changes[0] > 0);
    }

    @Tag("long")
    @Test
    void shouldAllocateNothingWhenPausesCauseRetransmissions(@TempDir final Path directory)
    {
        start(directory);
        batchCount = 100;

        assertNoAllocation(() ->
        {
            for (int i = 0; i < 50; i++)
            {
                assertTrue(clients.get(0).offer(message, 0, message.capacity()) > 0);
                sent++;
                for (int j = 0; j < 50; j++)
                {
                    host.advance(IDLE_CYCLE_NS);
                    invokers.get(0).invoke();
                }
                exchange();
                // A receipt that spans two pauses would raise a notice, which allocates.
                for (long cycles = 0; !clients.get(0).isConfirmed(lastPosition); cycles++)
                {
                    assertTrue(cycles < MAX_IDLE_CYCLES, "The cluster stopped making progress.");
                    cycle();
                }
            }
        });

        assertTrue(engines.get(0).counter("pushes-without-majority") > 0);
    }

    private void assertNoAllocation(final Runnable traffic)
    {
        Allocation.assertMeasurementEndsAt(0, MAX_BATCHES, () ->
        {
            long allocated = Allocation.of(traffic);
            for (int i = 0; i < IDLE_SECONDS; i++)
            {
                // Discovery may allocate on its background thread, but applying its result must not allocate.
                host.runServices();
                allocated += Allocation.of(this::idleForOneSecond);
            }
            return allocated;
        });
        assertEquals(List.of(), errors);
    }

    private void idleForOneSecond()
    {
        for (long ns = 0; ns < 1_000_000_000L; ns += IDLE_CYCLE_NS)
        {
            host.advance(IDLE_CYCLE_NS);
            cycle();
        }
    }

    private void exchange()
    {
        final long to = sent + batchCount;
        long offered = sent;
        long idleCycles = 0;
        while (received[1] < to || received[2] < to)
        {
            final long before = received[1] + received[2] + offered;
            for (int i = 0; i < 64 && offered < to; i++)
            {
                message.putLong(0, offered);
                final long position = clients.get(0).offer(message, 0, message.capacity());
                if (position < 0)
                {
                    break;
                }
                lastPosition = position;
                offered++;
            }
            cycle();
            idleCycles = before == received[1] + received[2] + offered ? idleCycles + 1 : 0;
            assertTrue(idleCycles < MAX_IDLE_CYCLES, "The cluster stopped making progress.");
        }
        sent = to;
    }

    private void cycle()
    {
        host.advance(BUSY_CYCLE_NS);
        for (int i = 0; i < NODES; i++)
        {
            if (invokers.get(i).invoke() == 0)
            {
                ((EngineAgent)engines.get(i).agent()).idleNs();
            }
            clients.get(i).keepAlive();
            clients.get(i).poll(handlers[i], 1_024);
        }
    }

    private void start(final Path directory)
    {
        host = new ManualHost(TestEngines.keyFile(directory, "key"));
        for (int i = 0; i < NODES; i++)
        {
            final int node = i;
            handlers[i] = (payload, offset, length, header) -> received[node]++;
            final GossipEngine engine = host.create(() -> GossipEngine.launch(new GossipEngine.Context()
                .bind("127.0.0.1:0")
                .directory(directory.resolve("node-" + node))
                .option("hearsay.logLength", "1m") // Use a small log, because its index grows until the log is full.
                .discovery(() -> List.of(addresses()))
                .errorHandler(errors::add)
                .externalAgent(true)));
            engines.add(engine);
            final AgentInvoker invoker = new AgentInvoker(errors::add, null, engine.agent());
            invokers.add(invoker);
            invoker.start();
            clients.add(engine.newClient(new ClientContext().engineInvoker(invoker).manualKeepAlive(true)));
        }

        for (final GossipEngine engine : engines)
        {
            engine.discover();
        }
        for (int i = 0; i < START_SECONDS; i++)
        {
            idleForOneSecond();
        }
        engines.forEach(engine -> assertEquals(NODES, engine.counter("members")));
    }

    private String[] addresses()
    {
        return engines.stream().map(GossipEngine::localAddress).toArray(String[]::new);
    }
}
