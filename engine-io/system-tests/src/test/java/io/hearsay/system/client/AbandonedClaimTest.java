package io.hearsay.system.client;

import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageClaim;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.system.fixture.PollingFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AbandonedClaimTest extends PollingFixture
{
    private GossipEngine engine;
    private Client sender;
    private Client receiver;
    private MessageClaim claim;

    @BeforeEach
    void start()
    {
        final Hearsay node = join("a");
        engine = GossipEngine.of(node);
        sender = attach(node, new ClientContext().reattach(true));
        receiver = attach(join("b"));
        claim = sender.api.newClaim();
    }

    @Test
    void shouldAbortAClaimWhoseObjectIsReused()
    {
        open(-1);
        sender.offer(TOPIC);
        open(1);

        assertTrue(claim.commit());
        awaitReceived(0, 1);
        awaitError("its MessageClaim was reused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAbortAClaimWhoseThreadHasEnded(final boolean isReusedFirst) throws Exception
    {
        onOtherThread(() -> open(-1));
        assertThrows(IllegalStateException.class, claim::commit);
        sender.offer(TOPIC);
        if (!isReusedFirst)
        {
            awaitReceived(0);
        }
        open(1);

        assertTrue(claim.commit());
        awaitReceived(0, 1);
        assertEquals(1, errors.size());
        assertTrue(hasWarning(Warning.Code.CLAIM_ABANDONED));
    }

    @Test
    void shouldLetOnlyTheClaimingThreadUseAClaim() throws Exception
    {
        open(7);

        onOtherThread(() -> Stream.<Executable>of(claim::buffer, claim::commit, claim::abort, () -> open(-1))
            .forEach(use -> assertThrows(IllegalStateException.class, use)));

        assertTrue(claim.commit());
        awaitReceived(7);
    }

    @Test
    void shouldCloseTheClientIfAClaimStaysOpen()
    {
        open(-1);
        sender.offer(TOPIC);

        awaitReceived(0);
        simulation.run(ofSeconds(1));

        assertEquals(CloseReason.CLAIM_TIMEOUT, sender.api.closeReason());
        assertEquals(GossipClient.CLOSED, sender.api.offer(TestEngines.bytes("late"), 0, 4));
        assertEquals(1, errors.size());
        assertTrue(hasWarning(Warning.Code.CLAIM_ABANDONED));
        assertFalse(claim.commit());
    }

    @Test
    void shouldNotCountAPauseOrEarlierClaims()
    {
        for (int i = 0; i < 3; i++)
        {
            open(i);
            simulation.run(ofSeconds(5));
            host("a").suspend(ofSeconds(30));
            simulation.run(ofSeconds(31));
            assertTrue(claim.commit());
        }
        assertFalse(hasWarning(Warning.Code.CLAIM_ABANDONED));
    }

    @Test
    void shouldPublishLaterMessagesWhenTheClientCloses()
    {
        open(-1);
        sender.offer(TOPIC);

        sender.api.close();

        assertEquals(0, time(() -> awaitReceived(0)).toSeconds());
        await(() -> engine.counter("clients") == 1, "the client to be removed");
        claim.buffer().putInt(0, -2);
        assertFalse(claim.commit());
    }

    private void open(final int number)
    {
        assertTrue(sender.api.tryClaim(Integer.BYTES, TOPIC, GossipClient.RELIABLE, claim) > 0);
        claim.buffer().putInt(0, number);
    }

    private void awaitReceived(final Integer... numbers)
    {
        await(() -> receiver.received.size() >= numbers.length, "the messages");
        assertEquals(List.of(numbers), receiver.received);
    }

    private static void onOtherThread(final Runnable action) throws Exception
    {
        final FutureTask<Void> task = new FutureTask<>(action, null);
        final Thread thread = new Thread(task);
        thread.start();
        thread.join();
        task.get();
    }
}
