package io.hearsay.internal.node.send;

import java.util.concurrent.CompletableFuture;

import io.hearsay.Receipt;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests receipts whose outcomes are scripted. */
class ReceiptsTest
{
    private final int[] outcomes = {
        0, ReceiptOutcome.of(true, 5), ReceiptOutcome.of(false, 2), ReceiptOutcome.PENDING, ReceiptOutcome.PENDING};
    private final CallbackPool pool = new CallbackPool("futures", 1, Host.REAL, () -> false, () -> {});
    private final FutureLimit limit = new FutureLimit(pool, () -> false);
    private final Receipts receipts = new Receipts(
        position -> outcomes[(int)position], outcome -> outcome == ReceiptOutcome.PENDING ? "timeout" : "unconfirmed",
        pool, limit, () -> {});

    @Test
    void shouldCompleteEachFutureEvenIfPositionsAndDeadlinesAreOutOfOrder()
    {
        final CompletableFuture<Receipt> overdue = track(4, 10);
        final CompletableFuture<Receipt> unconfirmed = track(2, 1_000);
        final CompletableFuture<Receipt> confirmed = track(1, 1_000);
        final CompletableFuture<Receipt> pending = track(3, 1_000);

        receipts.poll(10);
        receipts.close();
        pool.flush();
        pool.close();

        assertEquals(5, confirmed.join().memberCount());
        assertEquals("unconfirmed", failureOf(unconfirmed));
        assertEquals("timeout", failureOf(overdue));
        assertTrue(failureOf(pending).contains("closed"));
    }

    private CompletableFuture<Receipt> track(final long position, final long deadlineNs)
    {
        final CompletableFuture<Receipt> future = new CompletableFuture<>();
        receipts.create(future, deadlineNs, limit.acquire(1)).onWritten(position);
        return future;
    }

    private static String failureOf(final CompletableFuture<?> future)
    {
        return future.handle((receipt, failure) -> failure.getMessage()).join();
    }
}
