package io.hearsay.internal.node.send;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import io.hearsay.Receipt;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests receipts whose outcomes are scripted. */
class ReceiptsTest
{
    private static final long MS_NS = 1_000_000;

    private final int[] outcomes = {
        0, ReceiptOutcome.of(true, 5), ReceiptOutcome.of(false, 2), ReceiptOutcome.PENDING, ReceiptOutcome.PENDING};
    private long nowNs;
    private final Host host = new Host()
    {
        @Override
        public long nanoTime()
        {
            return nowNs;
        }
    };
    private final CallbackPool pool = new CallbackPool("futures", 1, Host.REAL, () -> false, () -> {});
    private final FutureLimit limit = new FutureLimit(pool, () -> false);
    private final Receipts receipts = new Receipts(
        host, this::combined, outcome -> outcome == ReceiptOutcome.PENDING ? "timeout" : "unconfirmed",
        pool, limit, () -> {});

    @Test
    void shouldCompleteEachFutureEvenIfPositionsAndDeadlinesAreOutOfOrder()
    {
        final CompletableFuture<Receipt> overdue = track(4, 10);
        final CompletableFuture<Receipt> unconfirmed = track(2, 1_000);
        final CompletableFuture<Receipt> confirmed = track(1, 1_000);
        final CompletableFuture<Receipt> pending = track(3, 1_000);

        nowNs = 10;
        finish();

        assertEquals(5, confirmed.join().memberCount());
        assertEquals("unconfirmed", failureOf(unconfirmed));
        assertEquals("timeout", failureOf(overdue));
        assertTrue(failureOf(pending).contains("closed"));
    }

    @Test
    void shouldNotConfirmSharedReceiptBeforeItsLastMessage()
    {
        stall();
        final Receipts.Pending receipt = receipts.tryCreate("flow", 1_000 * MS_NS);
        receipt.onWritten(1);
        assertSame(receipt, receipts.tryCreate("flow", 1_000 * MS_NS));
        receipts.poll(nowNs); // The second message is still queued.
        receipt.onWritten(3);
        receipts.poll(nowNs);
        assertEquals(0, pool.waitingCount());
        nowNs += 100 * MS_NS;
        assertNotSame(receipt, receipts.tryCreate("flow", 1_000 * MS_NS));

        outcomes[2] = ReceiptOutcome.of(true, 5);
        outcomes[3] = ReceiptOutcome.of(true, 4);
        finish();
        assertEquals(4, receipt.future.join().memberCount());
    }

    @Test
    void shouldFailSharedReceiptIfAnyMessageIsUnconfirmed()
    {
        stall();
        outcomes[3] = ReceiptOutcome.of(true, 5);
        final CompletableFuture<Receipt> future = share(3);
        assertSame(future, share(2));
        finish();
        assertEquals("unconfirmed", failureOf(future));
    }

    @Test
    void shouldConfirmSharedReceiptWithoutItsRejectedMessage()
    {
        stall();
        final CompletableFuture<Receipt> future = share(1);
        final Receipts.Pending rejected = receipts.tryCreate("flow", 1_000 * MS_NS);
        receipts.poll(nowNs);
        rejected.onRejected();
        finish();
        assertEquals(5, future.join().memberCount());
    }

    @Test
    void shouldNotLetOneCallerDecideSharedReceipt()
    {
        stall();
        final CompletableFuture<Receipt> future = share(1);
        assertFalse(future.cancel(true) || future.complete(() -> 9) || future.completeExceptionally(new Error()));
        assertEquals(9, future.completeOnTimeout(() -> 9, 0, TimeUnit.SECONDS).join().memberCount());
        assertThrows(CompletionException.class, future.orTimeout(0, TimeUnit.SECONDS)::join);
        final CompletableFuture<Void> all = CompletableFuture.allOf(future);
        finish();
        all.join();
        assertEquals(5, future.join().memberCount());
    }

    /** Simulates many receipts that have been waiting for a silent member. */
    private void stall()
    {
        limit.acquire(128 * 1024);
        nowNs += 100 * MS_NS;
        receipts.create(1_000 * MS_NS).onWritten(4);
        receipts.poll(0);
    }

    private void finish()
    {
        receipts.poll(nowNs);
        receipts.close();
        pool.flush();
        pool.close();
    }

    private CompletableFuture<Receipt> share(final long position)
    {
        final Receipts.Pending receipt = receipts.tryCreate("flow", 1_000 * MS_NS);
        receipt.onWritten(position);
        return receipt.future;
    }

    private CompletableFuture<Receipt> track(final long position, final long deadlineNs)
    {
        final Receipts.Pending receipt = receipts.create(deadlineNs);
        receipt.onWritten(position);
        return receipt.future;
    }

    private int combined(final long first, final long last)
    {
        return Arrays.stream(outcomes, (int)first, (int)last + 1).min().orElseThrow();
    }

    private static String failureOf(final CompletableFuture<?> future)
    {
        return future.handle((receipt, failure) -> failure.getMessage()).join();
    }
}
