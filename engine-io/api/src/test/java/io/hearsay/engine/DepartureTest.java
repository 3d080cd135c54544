package io.hearsay.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.launch.TestInputs;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies over real sockets that messages accepted just before a shutdown are delivered, for each way of closing an
 * engine. The timeouts are set to one hour so that a shutdown cannot finish by timing out.
 */
@Timeout(60)
class DepartureTest
{
    private static final int ROUNDS = 3;
    private static final int MESSAGES = 10_000;

    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<GossipEngine> engines = new ArrayList<>();

    enum CloseMode
    {
        CLIENT_FIRST, ENGINE_FIRST, RUNNER, INTERRUPTED_RUNNER
    }

    @AfterEach
    void close()
    {
        engines.forEach(GossipEngine::close);
        assertEquals(List.of(), errors);
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource
    void shouldDeliverMessagesAcceptedJustBeforeClose(final CloseMode mode)
    {
        final GossipEngine b = launch("b");
        final GossipEngine c = launch("c");
        try (GossipClient atB = GossipClient.attach(b.directory());
            GossipClient atC = GossipClient.attach(c.directory()))
        {
            for (int round = 0; round < ROUNDS; round++)
            {
                final int count = round == 0 ? 1 : MESSAGES;
                final GossipEngine a = offerAndClose(mode, count);

                assertTrue(a.isClosed());
                assertEquals(0, a.counter("close-abandoned"));
                Await.until(() -> b.counter("peers-live") == 1, "the peer to detect the departure");
                awaitMessages(atB, count);
                awaitMessages(atC, count);
            }
        }
    }

    @Test
    void shouldCloseWithoutWaitingIfThereAreNoPeers()
    {
        final GossipEngine a = offerAndClose(CloseMode.ENGINE_FIRST, MESSAGES);

        assertEquals(MESSAGES + TestEngines.STARTUP_MESSAGES, a.counter("messages-published"));
    }

    private GossipEngine offerAndClose(final CloseMode mode, final int count)
    {
        final boolean hasRunner = mode == CloseMode.RUNNER || mode == CloseMode.INTERRUPTED_RUNNER;
        final GossipEngine engine = GossipEngine.launch(context("a").externalAgent(hasRunner).minMembers(1));
        final AgentRunner runner = !hasRunner ? null :
            new AgentRunner(new BackoffIdleStrategy(), errors::add, null, engine.agent());
        final Thread thread = hasRunner ? AgentRunner.startOnThread(runner) : null;
        final GossipClient client = GossipClient.attach(engine.directory());
        final UnsafeBuffer message = new UnsafeBuffer(new byte[32]);
        for (int i = 0; i < count; i++)
        {
            Await.until(() -> client.offer(message, 0, message.capacity()) > 0, "free capacity");
        }

        if (mode == CloseMode.CLIENT_FIRST)
        {
            client.close();
        }
        if (mode == CloseMode.INTERRUPTED_RUNNER)
        {
            thread.interrupt();
        }
        if (hasRunner)
        {
            runner.close();
        }
        engine.close();
        client.close();
        return engine;
    }

    private GossipEngine launch(final String name)
    {
        final GossipEngine engine = GossipEngine.launch(context(name));
        engines.add(engine);
        engines.forEach(GossipEngine::discover);
        return engine;
    }

    private GossipEngine.Context context(final String name)
    {
        return TestInputs.seed(TestEngines.context(parent.resolve(name)), 1).nodeName(name)
            .option(EngineOption.CLOSE_TIMEOUT.key(), "1h")
            .option(EngineOption.PEER_TIMEOUT.key(), "1h")
            .discovery(() -> engines.stream().map(GossipEngine::localAddress).toList())
            .errorHandler(errors::add);
    }

    private static void awaitMessages(final GossipClient client, final int count)
    {
        final int[] received = new int[1];
        Await.until(
            () -> client.poll((payload, at, length, header) -> received[0]++, 256) == 0 &&
                received[0] >= count,
            count + " messages");
        assertEquals(count, received[0]);
    }
}
