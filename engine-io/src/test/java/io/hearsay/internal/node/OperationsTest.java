package io.hearsay.internal.node;

import java.util.concurrent.CompletableFuture;

import io.hearsay.HearsayFixture;
import io.hearsay.Receipt;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests receipts whose outcomes are scripted. */
class OperationsTest extends HearsayFixture
{
    @Test
    void shouldCompleteEachFutureWithItsOutcomeEvenIfAddedOutOfOrder()
    {
        final EngineClient client =
            (EngineClient)GossipEngine.of(join("a", context -> context.minMembers(3))).newClient();
        final int[] outcomes = {
            0, ReceiptOutcome.of(true, 5), ReceiptOutcome.of(false, 2), ReceiptOutcome.of(false, 4),
            ReceiptOutcome.PENDING};
        final Workers workers = new Workers(Host.REAL);
        final FutureCompleter completer = new FutureCompleter(workers, 0);
        final Operations operations = new Operations(
            new NodeOptions(Host.REAL, new Settings(), null, 0, false, null, null, null),
            client,
            position -> outcomes[(int)position],
            completer,
            new FutureLimit(client, completer, workers),
            errors::add);

        final CompletableFuture<Receipt> pending = operations.track(4);
        final CompletableFuture<Receipt> tooFew = operations.track(2);
        final CompletableFuture<Receipt> confirmed = operations.track(1);
        final CompletableFuture<Receipt> unacknowledged = operations.track(3);
        operations.pollReceipts(Host.REAL.nanoTime());
        operations.close();
        completer.doWork(0);
        completer.close();

        assertEquals(5, get(confirmed).memberCount());
        assertFails("(2 including this node, but hearsay.minMembers is 3)", tooFew);
        assertFails("did not acknowledge", unacknowledged);
        assertFails("closed", pending);
    }
}
