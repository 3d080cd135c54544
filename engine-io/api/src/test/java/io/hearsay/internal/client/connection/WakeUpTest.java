package io.hearsay.internal.client.connection;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.History;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests that sleeping engines and clients wake each other. A lost wake-up only delays a thread by up to 1 s, so the
 * tests exchange so many messages that they would time out if wake-ups did not work. Rare races are left to jcstress.
 */
@Tag("ci")
@Timeout(120)
class WakeUpTest
{
    private static final int ROUND_TRIPS = Seeded.count(200, 1_500);
    private static final long NEVER_NS = TimeUnit.DAYS.toNanos(1);

    @TempDir
    Path parent;

    @TempDir
    Path journal;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[8]);
    private final MessageHandler ignore = (buffer, offset, length, header) -> {};

    /** Republishes each message of topic 1 on topic 2, and sleeps in between. */
    public static void main(final String[] args)
    {
        ChildJvm.endWithParent();
        final GossipClient client =
            GossipClient.attach(Path.of(args[0]), new ClientContext().deliverLocal(true).topics(1));
        System.out.println("ready");
        while (client.awaitDelivery(NEVER_NS, TimeUnit.NANOSECONDS))
        {
            client.poll((buffer, offset, length, header) -> client.offer(buffer, offset, length, 2), 10);
        }
    }

    @AfterEach
    void close()
    {
        TestEngines.closeAll(open);
        TestEngines.assertNoLeaks(parent);
    }

    private <T extends AutoCloseable> T open(final T resource)
    {
        open.add(resource);
        return resource;
    }

    private GossipEngine launch(final String name)
    {
        return open(GossipEngine.launch(TestEngines.context(parent.resolve(name))));
    }

    private void exchange(final GossipClient client, final int topic, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final long position = client.offer(message, 0, message.capacity(), topic);
            while (client.poll(ignore, 1) == 0)
            {
                assertTrue(client.awaitDelivery(NEVER_NS, TimeUnit.NANOSECONDS));
            }
            assertTrue(client.awaitConfirmed(position, NEVER_NS, TimeUnit.NANOSECONDS));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWakeAClientInAnotherProcessEvenWithoutASocket(final boolean hasSocket) throws IOException
    {
        Posix.assumeDomainSockets();
        final GossipEngine engine = launch("e");
        if (!hasSocket)
        {
            Files.delete(engine.directory().resolve(EngineFileDescriptor.SOCKET_NAME));
        }
        final GossipClient client = open(engine.newClient(new ClientContext().deliverLocal(true).topics(2)));
        try (ChildJvm echo = ChildJvm.start(WakeUpTest.class, engine.directory().toString()))
        {
            assertEquals("ready", echo.line());

            exchange(client, 1, ROUND_TRIPS);
        }
        assertEquals(hasSocket, Files.exists(engine.directory().resolve(EngineFileDescriptor.SOCKET_NAME)));
    }

    @Test
    void shouldSleepAndWakeWithoutAllocating()
    {
        final GossipEngine engine = launch("a");
        final GossipClient client = open(engine.newClient(new ClientContext().deliverLocal(true)));

        Allocation.assertEndsAtZero(12, () -> exchange(client, 1, ROUND_TRIPS));
    }

    @Test
    void shouldWakeAnEngineThatAnAgentRunnerRuns()
    {
        final GossipEngine engine =
            open(GossipEngine.launch(TestEngines.context(parent.resolve("a")).externalAgent(true)));
        AgentRunner.startOnThread(
            open(new AgentRunner(engine.blockingIdleStrategy(), Throwable::printStackTrace, null, engine.agent())));

        exchange(open(engine.newClient(new ClientContext().deliverLocal(true))), 1, ROUND_TRIPS);
    }

    @Test
    void shouldAwaitDeliveriesUntilAClosingEngineHasDeliveredItsJournaledMessages()
    {
        final GossipEngine engine = open(GossipEngine.launch(
            TestEngines.context(parent.resolve("a")).journal(journal).externalAgent(true)));
        final AgentInvoker invoker = open(new AgentInvoker(Throwable::printStackTrace, null, engine.agent()));
        invoker.start();
        final GossipClient client =
            open(engine.newClient(new ClientContext().deliverLocal(true).engineInvoker(invoker)));
        final UnsafeBuffer large = new UnsafeBuffer(new byte[client.maxMessageLength()]);
        assertTrue(client.offer(large, 0, large.capacity()) > 0);

        engine.close();
        int count = 0;
        while (client.awaitDelivery(NEVER_NS, TimeUnit.NANOSECONDS))
        {
            count += client.poll(ignore, 1);
        }

        assertEquals(1, count);
    }

    @Test
    void shouldWakeATableReader()
    {
        final GossipEngine engine = launch("a");
        final SharedTable writer = open(engine.newClient()).table("t");
        final SharedTable reader = open(engine.newClient()).table("t");
        final ChangeHandler handler = (buffer, keyOffset, keyLength, valueOffset, valueLength) -> {};
        for (int i = 0; i < ROUND_TRIPS; i++)
        {
            assertTrue(writer.put("key", "" + i) > 0);
            while (reader.poll(handler, 10) == 0)
            {
                assertTrue(reader.awaitChange(NEVER_NS, TimeUnit.NANOSECONDS));
            }
        }
        assertEquals("" + (ROUND_TRIPS - 1), reader.get("key"));
    }

    @Test
    void shouldWakeAPublisherThatWaitsForSpace()
    {
        final GossipClient client = open(launch("a").newClient(new ClientContext().publishOnly(true)));
        final UnsafeBuffer large = new UnsafeBuffer(new byte[client.maxMessageLength()]);

        for (int i = 0; i < 100; i++)
        {
            long result = client.offer(large, 0, large.capacity());
            while (result == GossipClient.BACK_PRESSURED)
            {
                assertTrue(client.awaitSpace(NEVER_NS, TimeUnit.NANOSECONDS));
                result = client.offer(large, 0, large.capacity());
            }
            assertTrue(result > 0);
        }
        client.close();
        assertFalse(client.awaitSpace(NEVER_NS, TimeUnit.NANOSECONDS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWakeAnEngineThatWaitsForSpaceInTheDeliveryRing(final boolean handlerThrows)
    {
        final GossipEngine engine = open(GossipEngine.launch(
            TestEngines.context(parent.resolve("a")).option("hearsay.deliveryRingLength", "64k")));
        final GossipClient client = open(engine.newClient(new ClientContext().deliverLocal(true)));
        final UnsafeBuffer large = new UnsafeBuffer(new byte[1_000]);
        for (int round = 0; round < ROUND_TRIPS; round++)
        {
            long position = 0;
            for (int i = 0; i < 80; i++)
            {
                position = client.offer(large, 0, large.capacity());
            }
            assertTrue(client.awaitConfirmed(position, NEVER_NS, TimeUnit.NANOSECONDS));
            Await.until(((EngineClient)client).attachment().current().link.engine()::isAsleep, "the engine to sleep");
            for (int count = 0; count < 80; count += handlerThrows ? pollAndThrow(client) : client.poll(ignore, 80))
            {
                assertTrue(client.awaitDelivery(NEVER_NS, TimeUnit.NANOSECONDS));
            }
        }
    }

    /** Polls with a handler that throws, and returns the number of messages that were consumed. */
    private static int pollAndThrow(final GossipClient client)
    {
        try
        {
            return client.poll((buffer, offset, length, header) ->
            {
                throw new ArithmeticException();
            }, 1);
        }
        catch (final ArithmeticException expected)
        {
            return 1;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWakeAClientThatReadsTheJournal(final boolean follows)
    {
        final GossipEngine engine =
            open(GossipEngine.launch(TestEngines.context(parent.resolve("a")).journal(journal)));

        // A heartbeat would also wake the client, but the exchange would then exceed the timeout of this test.
        exchange(open(engine.newClient(new ClientContext().deliverLocal(true).reattach(follows)
            .history(History.inJournal()))), 1, ROUND_TRIPS);
    }

    @Test
    void shouldEndAWaitOnTimeoutInterruptAndClose()
    {
        final GossipClient client = open(launch("a").newClient());
        client.poll(ignore, 10);
        while (client.awaitDelivery(20, TimeUnit.MILLISECONDS))
        {
            client.poll(ignore, 10); // The join event of the local member may still be in flight.
        }

        Thread.currentThread().interrupt();
        assertFalse(client.awaitDelivery(NEVER_NS, TimeUnit.NANOSECONDS) && client.poll(ignore, 10) == 0 &&
            client.awaitDelivery(NEVER_NS, TimeUnit.NANOSECONDS));
        assertTrue(Thread.interrupted());

        final CompletableFuture<Void> closing = CompletableFuture.runAsync(client::close);
        while (client.awaitDelivery(NEVER_NS, TimeUnit.NANOSECONDS))
        {
            client.poll(ignore, 10);
        }
        assertTrue(client.isClosed());
        closing.join();
    }

    @Test
    void shouldSurviveGarbageOnTheSocket() throws IOException
    {
        Posix.assumeDomainSockets();
        final GossipEngine engine = launch("a");
        final GossipClient client = open(engine.newClient(new ClientContext().deliverLocal(true)));
        final Path socket = engine.directory().resolve(EngineFileDescriptor.SOCKET_NAME);
        for (final int length : new int[]{0, 3, 8, 10_000})
        {
            // These peers claim the client's ID, and never read.
            final SocketChannel channel = open(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
            channel.write(ByteBuffer.allocate(10_000).putLong(0, client.id()).limit(length));
        }

        exchange(client, 1, ROUND_TRIPS);
    }
}
