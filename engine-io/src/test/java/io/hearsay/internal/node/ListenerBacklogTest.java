package io.hearsay.internal.node;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.GapCause;
import io.hearsay.HearsayFixture;
import io.hearsay.internal.client.MemberMap;
import io.hearsay.internal.client.MemberRecords;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_FAILED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_JOINED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests blocked listeners whose backlog is full. Stall detection runs in virtual time.
 */
class ListenerBacklogTest extends HearsayFixture
{
    private final Workers workers = new Workers(Host.REAL);
    private final Dispatcher dispatcher = new Dispatcher("hearsay-callbacks", workers, 1, errors::add);
    private final Registrations registrations = new Registrations(
        Host.REAL, dispatcher, new ExecutorMailboxes(dispatcher, 1, 1), new FutureCompleter(workers, 0), () -> {});
    private long nowNs;

    @AfterEach
    void closeDispatcher()
    {
        dispatcher.close();
    }

    @Test
    void shouldNotMistakeProcessPauseForBlockedListener()
    {
        dispatcher.newListener("listener").submit(0, this::block);
        awaitBlocked();

        dispatcher.checkProgress(0);
        dispatcher.checkProgress(TimeUnit.HOURS.toNanos(1));

        assertEquals(List.of(), dispatcher.stalledListeners());
    }

    @Test
    void shouldShareBacklogCapacityAmongBlockedListeners()
    {
        final int capacity = 1 << 20;
        final Dispatcher shared = new Dispatcher("hearsay-callbacks", workers, capacity, errors::add);
        int accepted = 0;
        for (int i = 0; i < 6; i++)
        {
            final Dispatcher.Listener listener = shared.newListener("listener");
            listener.submit(0, this::block);
            Await.until(() ->
            {
                shared.checkProgress(nowNs += Dispatcher.STALL_TIMEOUT_NS);
                return listener.isStalled();
            }, "the stall");
            while (!listener.isBacklogFull())
            {
                listener.submit(10_000, () -> {});
                accepted += 10_000;
                shared.flush();
                Await.until(shared::isIdle, "the call to reach the backlog");
            }
        }
        shared.close();

        assertEquals(capacity, accepted, capacity / 4.0);
    }

    @Test
    void shouldReconcileMemberListener()
    {
        final MemberListeners[] listeners = new MemberListeners[1];
        final MemberMap members = new MemberMap((event, member) -> listeners[0].onMember(event, member));
        final MemberRecords engine = new MemberRecords(members);
        listeners[0] = new MemberListeners(registrations, members);
        engine.apply(MEMBER_JOINED, 1);
        listeners[0].add((event, member) -> record(event + " " + member.nodeId()));
        engine.apply(MEMBER_JOINED, 2);
        stall();

        engine.apply(MEMBER_JOINED, 3);
        engine.apply(MEMBER_FAILED, 3);
        engine.apply(MEMBER_FAILED, 1);
        engine.apply(MEMBER_JOINED, 4);
        engine.apply(MEMBER_JOINED, 4, "renamed");
        engine.apply(MEMBER_JOINED, 2, "updated");
        resume(listeners[0]::submitDeferred);

        assertEquals(List.of("JOINED 1", "JOINED 2", "FAILED 1", "UPDATED 2", "JOINED 4"), List.copyOf(events));
    }

    @Test
    void shouldMergeGapsForListenerAndErrorHandler()
    {
        final GapListeners gaps = new GapListeners(registrations, errors::add, 0);
        gaps.add(gap -> record(gap.nodeId() + ":" + gap.count()));
        gaps.onGap(7, 1, 1, GapCause.LOST);
        gaps.onGap(7, 2, 3, GapCause.LOST);
        gaps.onTimer(0);
        stall();

        gaps.onGap(7, 4, 6, GapCause.LOST);
        gaps.onGap(8, 1, 4, GapCause.LOST);
        gaps.onGap(9, 1, 100, GapCause.UNDELIVERABLE);
        resume(() -> gaps.onTimer(1));

        assertEquals(List.of("7:1", "7:2", "0:7"), List.copyOf(events));
        assertEquals(1, errors.size());
        gaps.close();
        awaitError("up to 7 messages");
    }

    @Test
    void shouldCountErrorsThatExceedTheQueue()
    {
        final ErrorQueue queue = new ErrorQueue(error -> record(error.getMessage()), Host.REAL, workers);
        IntStream.range(0, 5_000).forEach(i -> queue.onError(new IOException("failure")));
        release.countDown();
        Await.until(queue::isIdle, "the queued errors");
        final int discarded = 5_000 - events.size();

        queue.checkProgress(0);
        Await.until(queue::isIdle, "the summary");
        queue.close();

        assertTrue(
            events.contains(
                "Discarded " + discarded +
                " errors because the error handler was too slow. Avoid blocking in the handler."));
    }

    private void record(final String event)
    {
        block();
        events.add(event);
    }

    private void awaitBlocked()
    {
        dispatcher.flush();
        Await.until(() -> blocked.get() == 1, "the listener to block");
    }

    private void stall()
    {
        awaitBlocked();
        while (dispatcher.stalledListeners().isEmpty())
        {
            nowNs += Dispatcher.STALL_TIMEOUT_NS;
            dispatcher.checkProgress(nowNs);
        }
        Await.until(dispatcher::isIdle, "the backlog to fill");
    }

    private void resume(final Runnable timer)
    {
        release.countDown();
        Await.until(() -> dispatcher.stalledListeners().isEmpty(), "the listener to return");
        timer.run();
        dispatcher.flush();
        Await.until(dispatcher::isIdle, "the backlog to drain");
    }
}
