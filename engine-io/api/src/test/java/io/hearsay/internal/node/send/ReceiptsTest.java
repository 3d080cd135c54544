package io.hearsay.internal.node.send;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.Receipt;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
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
        host, new ScriptedOutcomes(), outcome -> outcome == ReceiptOutcome.PENDING ? "timeout" : "unconfirmed",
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
    void shouldGiveEachOfManyConsecutiveMessagesItsOwnOutcome()
    {
        outcomes[3] = ReceiptOutcome.of(true, 4);
        final List<CompletableFuture<Receipt>> futures =
            IntStream.range(0, 40).mapToObj(i -> track(1 + i / 10, 1_000)).toList();
        receipts.poll(nowNs);
        outcomes[4] = ReceiptOutcome.of(true, 5);
        finish();

        for (int i = 0; i < 10; i++)
        {
            assertEquals(5, futures.get(i).join().memberCount());
            assertEquals("unconfirmed", failureOf(futures.get(10 + i)));
            assertEquals(4, futures.get(20 + i).join().memberCount());
            assertEquals(5, futures.get(30 + i).join().memberCount());
        }
    }

    @Test
    void shouldNotTimeOutAMessageWithAnEarlierOne()
    {
        final CompletableFuture<Receipt> first = track(3, 10 * MS_NS);
        final CompletableFuture<Receipt> second = track(3, 10 * MS_NS);
        final CompletableFuture<Receipt> later = track(4, 50 * MS_NS);
        nowNs = 10 * MS_NS;
        finish();

        assertEquals("timeout", failureOf(first));
        assertEquals("timeout", failureOf(second));
        assertTrue(failureOf(later).contains("closed"));
    }

    @Test
    @Timeout(60)
    void shouldCompleteConsecutiveFuturesWhileTheStagesOfSomeAreBlocked()
    {
        final CountDownLatch release = new CountDownLatch(1);
        final List<CompletableFuture<Receipt>> futures = Stream.generate(() -> track(1, 1_000)).limit(100).toList();
        receipts.poll(nowNs);
        Stream.of(10, 40, 41).forEach(index -> futures.get(index).thenRun(() -> assertDoesNotThrow(() ->
            release.await())));

        final CompletableFuture<Void> all = CompletableFuture.allOf(futures.get(39), futures.get(42), futures.get(99));
        try
        {
            Await.until(() ->
            {
                pool.doWork(Host.REAL.nanoTime());
                return all.isDone();
            }, "the futures behind the blocked stages");
        }
        finally
        {
            release.countDown();
            pool.close();
        }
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
        assertEquals(4, receipt.future().join().memberCount());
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
        return receipt.future();
    }

    private CompletableFuture<Receipt> track(final long position, final long deadlineNs)
    {
        final Receipts.Pending receipt = receipts.create(deadlineNs);
        receipt.onWritten(position);
        return receipt.future();
    }

    private final class ScriptedOutcomes implements Receipts.Outcomes
    {
        @Override
        public int combined(final long first, final long last)
        {
            return Arrays.stream(outcomes, (int)first, (int)last + 1).min().orElseThrow();
        }

        @Override
        public long lastWithSameOutcome(final long position)
        {
            int last = (int)position;
            while (last + 1 < outcomes.length && outcomes[last + 1] == outcomes[last])
            {
                last++;
            }
            return last;
        }
    }

    private static String failureOf(final CompletableFuture<?> future)
    {
        return future.handle((receipt, failure) -> failure.getMessage()).join();
    }
}
