package io.hearsay.system.journal;

import java.nio.file.Path;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.History;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.system.fixture.PollingFixture;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Replays a journal that was written while the network lost and reordered messages. */
class ReplayOrderTest extends PollingFixture
{
    private static final int COUNT = 300;
    private static final int SECOND_START = 1_000_000;

    @Test
    void shouldReplayInOrderAfterLossAndCrash()
    {
        final Path journal = simulation.directory().resolve("journal");
        final Client first = attach(join("a"));
        final Client second = attach(join("b")).from(SECOND_START);
        final Hearsay crashing = join("c", context -> context.journal(journal));
        final Client follower = replay(crashing);
        simulation.network().defaultLink(Simulation.DEFAULT_LINK.withLoss(0.2));

        publish(first, second, COUNT / 2 + 1);
        follower.awaitReceived(COUNT + 2);
        publish(first, second, COUNT - COUNT / 2 - 1);
        kill(crashing);
        assertTrue(follower.received.size() < 2 * COUNT, "The node had no missing messages when it crashed");
        assertInOrder(follower);

        final Client replay = replay(join("restarted", context -> context.journal(journal)));
        publish(first, second, COUNT);

        replay.awaitReceived(4 * COUNT);
        assertEquals(4 * COUNT, replay.received.size());
        assertInOrder(replay);
    }

    private Client replay(final Hearsay node)
    {
        return attach(node, new ClientContext().history(History.inJournal()));
    }

    private static void publish(final Client first, final Client second, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            first.publish(TOPIC, 1);
            second.publish(TOPIC, 1);
        }
    }

    private static void assertInOrder(final Client client)
    {
        assertEquals(List.of(), client.gaps);
        for (final int start : List.of(0, SECOND_START))
        {
            final List<Integer> stream =
                client.received.stream().filter(number -> number / SECOND_START * SECOND_START == start).toList();
            assertTrue(stream.size() > COUNT / 2, "Replayed messages: " + stream.size());
            assertEquals(numbers(start, start + stream.size()), stream);
        }
    }
}
