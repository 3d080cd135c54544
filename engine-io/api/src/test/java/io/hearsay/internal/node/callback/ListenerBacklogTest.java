package io.hearsay.internal.node.callback;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

import io.hearsay.GapCause;
import io.hearsay.GapException;
import io.hearsay.internal.client.delivery.MemberMap;
import io.hearsay.internal.client.delivery.MemberRecords;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_FAILED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_JOINED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests listeners whose mailboxes are full. The test runs the callbacks itself. */
class ListenerBacklogTest
{
    private final List<String> events = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final List<IntSupplier> threads = new ArrayList<>();
    private final Host host = new Host()
    {
        @Override
        public Thread start(final Service service)
        {
            threads.add(service::doWork);
            return null;
        }
    };
    private final CallbackPool pool = new CallbackPool("callbacks", 1, host, () -> false, () -> {});

    /** Each mailbox is full as soon as it holds one call. */
    private final Registrations registrations =
        new Registrations(host, new Mailboxes(pool, 1, (callback, error) -> errors.add(error)), null, pool, () -> {});

    @Test
    void shouldNotMistakeProcessPauseForBlockedListener()
    {
        final Mailboxes mailboxes = new Mailboxes(pool, 1 << 20, (callback, error) -> errors.add(error));
        mailboxes.create("the listener", turn -> {}).submit(0, () -> {});

        mailboxes.advanceClock(0);
        mailboxes.advanceClock(TimeUnit.HOURS.toNanos(1));
        assertEquals(List.of(), mailboxes.describeDelayed(false));

        IntStream.rangeClosed(1, 2).forEach(i -> mailboxes.advanceClock(TimeUnit.HOURS.toNanos(1) + i * 400_000_000L));
        assertTrue(mailboxes.describeDelayed(false).get(0).text().contains("the listener has been blocked"));
    }

    @Test
    void shouldGiveOneListenerAQuarterOfTheBudgetAndLeaveSpaceForMore()
    {
        final Mailboxes mailboxes = new Mailboxes(pool, 1 << 20, (callback, error) -> errors.add(error));
        for (int i = 0; i < 6; i++)
        {
            final Mailbox mailbox = mailboxes.create("listener", null);
            assertFalse(mailbox.isFull());
            while (!mailbox.isFull())
            {
                mailbox.submit(1_000, () -> {});
            }
            assertEquals(-Math.pow(0.75, i + 1), (double)mailboxes.excess() / mailboxes.budget(), 0.01);
        }
    }

    @Test
    void shouldReconcileMemberListener()
    {
        final MemberListeners[] listeners = new MemberListeners[1];
        final MemberMap members = new MemberMap((event, member) -> listeners[0].onMember(event, member));
        final MemberRecords engine = new MemberRecords(members);
        listeners[0] = new MemberListeners(registrations, members);
        engine.apply(MEMBER_JOINED, 1);
        listeners[0].add((event, member) -> events.add(event + " " + member.nodeId()));
        runCallbacks();
        engine.apply(MEMBER_JOINED, 2);

        engine.apply(MEMBER_JOINED, 3);
        engine.apply(MEMBER_FAILED, 3);
        engine.apply(MEMBER_FAILED, 1);
        engine.apply(MEMBER_JOINED, 4);
        engine.apply(MEMBER_JOINED, 4, "renamed");
        engine.apply(MEMBER_JOINED, 2, "updated");
        runCallbacks();
        listeners[0].submitDeferred();
        runCallbacks();

        assertEquals(List.of("JOINED 1", "JOINED 2", "FAILED 1", "UPDATED 2", "JOINED 4"), events);
    }

    @Test
    void shouldMergeGapsForListenerAndErrorHandler()
    {
        final GapListeners gaps = new GapListeners(
            registrations, gap -> {}, id -> true, errors::add, new Conditions(errors::add, host, host), 0);
        gaps.add(gap -> events.add(gap.nodeId() + ":" + gap.count()));
        gaps.onGap(7, 1, 1, GapCause.LOST);
        gaps.onTimer(0);

        gaps.onGap(7, 4, 6, GapCause.LOST);
        gaps.onGap(8, 1, 4, GapCause.LOST);
        gaps.onGap(9, 1, 100, GapCause.MEMBER_UNREACHABLE);
        runCallbacks();
        gaps.onTimer(1);
        runCallbacks();

        assertEquals(List.of("7:1", "0:7"), events);
        assertEquals(1, errors.size());
        gaps.close();
        assertEquals(7, assertInstanceOf(GapException.class, errors.get(1)).gap().count());
        assertEquals(0, errors.get(1).getStackTrace().length);
    }

    @Test
    void shouldCountErrorsThatExceedTheMailbox()
    {
        final Reporter reporter = new Reporter(error -> events.add(error.getMessage()), host, pool);
        IntStream.range(0, 5_000).forEach(i -> reporter.onError(new IllegalStateException("failure")));
        runCallbacks();
        final int discarded = 5_000 - events.size();

        reporter.onTimer();
        runCallbacks();

        assertTrue(events.get(events.size() - 1).startsWith("Discarded " + discarded + " errors"), events::toString);
    }

    private void runCallbacks()
    {
        while (!pool.isIdle())
        {
            pool.flush();
            threads.forEach(IntSupplier::getAsInt);
        }
    }
}
