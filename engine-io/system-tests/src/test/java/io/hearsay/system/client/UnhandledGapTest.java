package io.hearsay.system.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.system.fixture.PollingFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a polling client without a gap handler reports its gaps as errors. */
class UnhandledGapTest extends PollingFixture
{
    private final Hearsay a = join("a", PollingFixture::smallLog);
    private final Hearsay b = join("b", PollingFixture::smallLog);
    private final List<String> reports = new ArrayList<>();
    private final GossipClient client =
        GossipEngine.of(b).newClient(new ClientContext().errorHandler(error -> reports.add(error.getMessage())));
    private int receivedCount;

    @Test
    void shouldAccountForEachMessageThatWasLostDuringAPause()
    {
        final Client publisher = attach(a);
        publisher.publish(TOPIC, 1).awaitConfirmed();
        host("b").suspend(ofSeconds(10));
        publisher.publish(TOPIC, BACKLOG - 1);

        await(() -> poll() + reportedCount("from " + a.self() + " (LOST") >= BACKLOG, "each message or its report");
        assertTrue(receivedCount < BACKLOG);
    }

    @Test
    void shouldReportTheLastGapsOfASeriesLaterOrAtClose()
    {
        final long nodeId = a.self().nodeId();
        close(a);
        simulation.run(ofSeconds(2));

        sendTo(nodeId);
        sendTo(nodeId);
        assertEquals(1, reportedCount("to "));
        await(() -> reportedCount("to ") == 2, "the summary");

        sendTo(nodeId);
        client.close();
        assertEquals(3, reportedCount("to "));
    }

    private void sendTo(final long nodeId)
    {
        poll();
        client.offerTo(nodeId, new UnsafeBuffer(new byte[1]), 0, 1);
        assertTrue(client.awaitDelivery(ofSeconds(30).toNanos(), TimeUnit.NANOSECONDS));
        poll();
    }

    private int poll()
    {
        client.poll((buffer, offset, length, header) -> receivedCount++, BACKLOG);
        return receivedCount;
    }

    private int reportedCount(final String subject)
    {
        return Pattern.compile("lost up to (\\d+) messages? " + Pattern.quote(subject)).matcher(reports.toString())
            .results().mapToInt(match -> Integer.parseInt(match.group(1))).sum();
    }
}
