package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

import io.hearsay.engine.ClientProcess.Mode;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Kills client processes in various states, and verifies that the engine publishes each accepted message once.
 */
@Tag("ci")
@Timeout(120)
class ClientDeathTest
{
    private static final int LOCAL_TAG = 0;

    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<ChildJvm> children = new ArrayList<>();
    private final List<ClientLedger> ledgers = new ArrayList<>();
    private final Map<String, Long> last = new HashMap<>();
    private final List<String> orderViolations = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[ClientProcess.MESSAGE_LENGTH]);
    private GossipEngine engine;
    private GossipClient observer;
    private GossipClient publisher;
    private long offered;
    private int lastTag;
    private ClientLedger pollerLedger;

    @BeforeEach
    void start(final TestInfo test)
    {
        // The engine must notice a killed client without a timeout.
        final String timeout = test.getTags().contains("timeout") ? "1500ms" : "600s";
        engine = GossipEngine.launch(TestEngines.context(parent.resolve("engine"))
            .option(EngineOption.CLIENT_LIVENESS_TIMEOUT.key(), timeout)
            .errorHandler(errors::add));
        observer = GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true));
        publisher = GossipClient.attach(engine.directory(), new ClientContext().publishOnly(true));
    }

    @AfterEach
    void stop()
    {
        children.forEach(ChildJvm::close);
        ledgers.forEach(ClientLedger::close);
        observer.close();
        publisher.close();
        engine.close();
        assertEquals(List.of(), errors);
        TestEngines.assertNoLeaks(parent);
    }

    private ChildJvm start(final Mode mode, final int tag, final long number)
    {
        final Path ledger = parent.resolve("ledger-" + tag);
        final ChildJvm child = ChildJvm.start(
            ClientProcess.class,
            engine.directory().toString(), ledger.toString(), mode.name(), Integer.toString(tag),
            Long.toString(number));
        children.add(child);
        return child;
    }

    private void step()
    {
        message.putInt(ClientProcess.TAG_OFFSET, LOCAL_TAG);
        message.putLong(ClientProcess.INDEX_OFFSET, offered + 1);
        // Stop sending to the polling child once its handler blocks, so that it is not disconnected as a slow client.
        final boolean isForPoller = pollerLedger != null && offered % 64 == 0 && !pollerLedger.isReady();
        if (publisher.offer(message, 0, message.capacity(), isForPoller ? ClientProcess.POLL_TOPIC : 0) > 0)
        {
            offered++;
        }
        poll();
    }

    private int poll()
    {
        return observer.poll(
            (payload, at, length, header) ->
            {
                final String source = payload.getInt(at + ClientProcess.TAG_OFFSET) + "/" +
                    payload.getInt(at + ClientProcess.THREAD_OFFSET);
                final long index = payload.getLong(at + ClientProcess.INDEX_OFFSET);
                final long expected = last.getOrDefault(source, 0L) + 1;
                if (index != expected)
                {
                    orderViolations.add(source + ": " + index + " arrived instead of " + expected);
                }
                last.put(source, index);
            },
            10_000);
    }

    private void await(final BooleanSupplier condition, final String description)
    {
        Await.until(
            () ->
            {
                step();
                assertFalse(observer.isClosed(), () -> "observer closed: reason " + observer.closeReason());
                assertFalse(publisher.isClosed(), () -> "publisher closed: reason " + publisher.closeReason());
                return condition.getAsBoolean();
            },
            description);
    }

    private long counter(final CounterDescriptor descriptor)
    {
        return engine.counter(descriptor.label());
    }

    private long clientFiles()
    {
        try (var files = Files.list(engine.directory()))
        {
            return files.filter(file -> file.getFileName().toString().startsWith("client-")).count();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void awaitRemoved(final long timeoutsBefore, final int count)
    {
        await(
            () -> counter(CounterDescriptor.CLIENTS) == 2,
            "the dead clients to be removed");
        await(() -> clientFiles() == 0, "the files of the dead clients to be deleted");
        assertEquals(timeoutsBefore + count, counter(CounterDescriptor.CLIENT_TIMEOUTS));
    }

    private ClientLedger ledger(final int tag)
    {
        final ClientLedger ledger = new ClientLedger(parent.resolve("ledger-" + tag));
        ledgers.add(ledger);
        return ledger;
    }

    @Test
    void shouldPublishAcceptedMessagesOfKilledClientsOnce()
    {
        Posix.assumeDomainSockets();
        Seeded.run(Seeded.count(1, 3), this::killClientInEachMode);
    }

    private void killClientInEachMode(final SplittableRandom random)
    {
        final long timeoutsBefore = counter(CounterDescriptor.CLIENT_TIMEOUTS);
        final long abandonedBefore = counter(CounterDescriptor.PUBLICATIONS_ABANDONED);
        final Mode[] modes = {Mode.IDLE, Mode.CLAIM, Mode.POLL, Mode.TRAFFIC};
        final int firstTag = lastTag + 1;
        lastTag += modes.length;
        for (int i = 0; i < modes.length; i++)
        {
            start(modes[i], firstTag + i, random.nextLong(1, 1 << random.nextInt(1, 12)));
        }
        final List<ClientLedger> roundLedgers = new ArrayList<>();
        for (int i = 0; i < modes.length; i++)
        {
            final ClientLedger ledger = ledger(firstTag + i);
            roundLedgers.add(ledger);
            if (modes[i] == Mode.POLL)
            {
                pollerLedger = ledger;
            }
            await(ledger::isReady, modes[i] + " to be ready");
        }
        for (int i = random.nextInt(1_000); i >= 0; i--)
        {
            step();
        }
        final List<ChildJvm> dying = children.subList(children.size() - modes.length, children.size());
        dying.forEach(ChildJvm::beginKill);
        // Keep polling during the wait, so that the observer is not disconnected as a slow client.
        await(() -> dying.stream().noneMatch(ChildJvm::isAlive), "the killed processes to exit");
        awaitRemoved(timeoutsBefore, modes.length);
        pollerLedger = null;
        step();
        checkPublished(firstTag, roundLedgers);
        assertTrue(
            counter(CounterDescriptor.PUBLICATIONS_ABANDONED) > abandonedBefore,
            "The engine did not skip the abandoned claim");
    }

    private void checkPublished(final int firstTag, final List<ClientLedger> roundLedgers)
    {
        final long offeredNow = offered;
        await(() -> last.getOrDefault(LOCAL_TAG + "/0", 0L) >= offeredNow, "the surviving client's messages");
        for (int i = 0; i < roundLedgers.size(); i++)
        {
            for (int thread = 0; thread < ClientLedger.THREADS; thread++)
            {
                final long accepted = roundLedgers.get(i).accepted(thread);
                final long published = last.getOrDefault(firstTag + i + "/" + thread, 0L);
                assertTrue(published == accepted || published == accepted + 1,
                    "accepted " + accepted + ", published " + published + " of tag " + (firstTag + i) + "/" + thread);
            }
            assertFalse(
                last.containsKey(firstTag + i + "/" + ClientProcess.CLAIM_THREAD),
                "An uncommitted claim was published");
        }
        assertEquals(List.of(), orderViolations);
    }

    @Tag("timeout")
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires signals.")
    void shouldClosePausedClientWithHeartbeatTimeout()
    {
        final ChildJvm child = start(Mode.REPORT, 1, 0);
        final ClientLedger ledger = ledger(1);
        await(ledger::isReady, "the client to be ready");
        child.signal("STOP");
        awaitRemoved(0, 1);
        child.signal("CONT");

        assertEquals("closed " + CloseReason.HEARTBEAT_TIMEOUT + " true", child.line());
        assertEquals(0, child.exitCode());
        assertEquals(List.of(), orderViolations);
    }
}
