package io.hearsay.perf.rig;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.Placement;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class DutyThreadsTest
{
    private final List<Agent> applications = List.of(new Named("a0"), new Named("a1"), new Named("a2"));
    private final List<Agent> engines = Arrays.asList(new Named("e0"), null, new Named("e2"));

    private record Named(String roleName) implements Agent
    {
        @Override
        public int doWork()
        {
            throw new IllegalStateException(roleName);
        }
    }

    private List<List<String>> placed(final Placement placement)
    {
        return DutyThreads.groups(placement, applications, engines, 1).stream()
            .map((group) -> group.stream().filter(Objects::nonNull).map(Agent::roleName).toList())
            .toList();
    }

    @Test
    void shouldPlaceEachAgentOnce()
    {
        assertEquals(List.of(List.of("a0", "a1", "a2"), List.of("e0", "e2")), placed(Placement.APP_ENGINES));
        assertEquals(List.of(List.of("a0", "a1", "a2", "e0", "e2")), placed(Placement.ALL));
        assertEquals(List.of(List.of("a0", "e0"), List.of("a1", "a2", "e2")), placed(Placement.PUBLISHER_OTHERS));
        assertEquals(List.of(List.of("a0", "a1", "a2", "e0", "e2")), placed(Placement.ATTACHED));
    }

    @Test
    void shouldReportThreadFailure()
    {
        final AtomicInteger cycles = new AtomicInteger();
        final Agent second = new Agent()
        {
            @Override
            public int doWork()
            {
                return cycles.incrementAndGet();
            }

            @Override
            public String roleName()
            {
                return "second";
            }
        };
        try (DutyThreads threads = new DutyThreads(List.of(engines, List.of(second)), IdleMode.BACKOFF))
        {
            Await.until(() -> hasFailed(threads), "the failure to be reported");
            assertEquals(
                "e0", assertThrows(IllegalStateException.class, threads::rethrowFailure).getCause().getMessage());
            final int before = cycles.get();
            Await.until(() -> cycles.get() > before, "the other thread to continue");
        }
    }

    private static boolean hasFailed(final DutyThreads threads)
    {
        try
        {
            threads.rethrowFailure();
            return false;
        }
        catch (final IllegalStateException ignore)
        {
            return true;
        }
    }
}
