package io.hearsay.system.topic;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import io.hearsay.BackPressureException;
import io.hearsay.Hearsay;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests which member a limited publisher names, and what naming that member costs. */
@Tag("ci")
class LimitDiagnosisTest extends SimulatedFixture
{
    private static final String MESSAGE = "x".repeat(1_000);
    private static final LinkRate THIN = new LinkRate(2_000_000, 20_000);

    private Topic<String> start(final int size)
    {
        final Hearsay publisher = create("n0", builder -> builder.maxBlockTime(Duration.ZERO).errorHandler(errors::add)
            .option("hearsay.publicationRingLength", "64k")).start();
        IntStream.range(1, size).forEach(i -> join("n" + i, SimulatedFixture::smallQueue));
        return publisher.topic("bulk");
    }

    @ParameterizedTest
    @CsvSource({"3, 1, false", "3, 1, true", "4, 2, false", "5, 2, false", "16, 1, false", "16, 2, false"})
    void shouldNameAMemberWithASlowLink(final int size, final int slowCount, final boolean isPublisherBusy)
    {
        final Topic<String> topic = start(size);
        IntStream.rangeClosed(1, slowCount).forEach(i -> simulation.network().limitHost(host("n" + i).address(), THIN));
        if (isPublisherBusy)
        {
            host("n0").limitCpu(ofMillis(15), ofMillis(30), LONG);
        }

        final Set<Long> named = saturate(topic);
        assertFalse(named.isEmpty());
        IntStream.rangeClosed(1, slowCount).forEach(i -> named.remove(GossipEngine.of(nodes.get(i)).nodeId()));
        assertEquals(Set.of(), named, errors::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldNameItselfForItsOwnLink(final int size)
    {
        final Topic<String> topic = start(size);
        simulation.network().limitUplink(host("n0").address(), new LinkRate(5_000_000, 50_000));

        assertEquals(Set.of(GossipEngine.of(nodes.get(0)).nodeId()), saturate(topic), errors::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRejectWithoutCopyingTheStatusTables(final boolean isListener)
    {
        final Topic<String> topic = start(8);
        if (isListener)
        {
            nodes.get(1).topic("bulk").subscribe(message -> host("n1").pause(ofMillis(20).toNanos()));
        }
        else
        {
            simulation.network().limitHost(host("n1").address(), THIN);
        }
        saturate(topic);
        IntStream.range(0, 10_000).forEach(i -> topic.tryPublish(""));
        assertFails("slowed down by member n1", topic.publish(""));

        final long length = allocatedBy(() -> topic.publish("")) - allocatedBy(() -> new BackPressureException(""));
        assertTrue(length < 5_000, () -> "A rejection allocates " + length + " bytes besides its exception.");
    }

    private static long allocatedBy(final Supplier<?> action)
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final long before = threads.getCurrentThreadAllocatedBytes();
        IntStream.range(0, 100).forEach(i -> action.get());
        return (threads.getCurrentThreadAllocatedBytes() - before) / 100;
    }

    /** Publishes more than the slow member can receive, and returns the node IDs that the publisher has named. */
    private Set<Long> saturate(final Topic<String> topic)
    {
        final Set<Long> named = new HashSet<>();
        for (int step = 0; step < 800; step++)
        {
            IntStream.range(0, 10).forEach(i -> topic.tryPublish(MESSAGE));
            simulation.run(ofMillis(10));
            named.add(GossipEngine.of(nodes.get(0)).counter("limit-member"));
        }
        named.remove(0L);
        return named;
    }
}
