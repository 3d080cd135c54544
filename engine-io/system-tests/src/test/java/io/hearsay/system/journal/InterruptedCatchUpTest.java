package io.hearsay.system.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.Gap;
import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests a node with a journal that loses its only source for longer than the gap timeout while it catches up. */
@Tag("ci")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class InterruptedCatchUpTest extends SimulatedFixture
{
    private static final String TOPIC = "orders";
    private static final int COUNT = 500;
    private static final String CATCHING_UP = "[CATCHING_UP]";

    private final Machine source = new Machine("source");
    private final Machine reader = new Machine("reader");
    private final List<Integer> received = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private Hearsay publisher;

    /** An address and a disk, and the latest process that has used them. */
    private final class Machine
    {
        private final String name;
        private final String address = simulation.newAddress();
        private SimulatedDisk disk;
        private Map<String, String> options = Map.of();
        private SimulatedHost process;
        private Hearsay node;

        Machine(final String name)
        {
            this.name = name;
            disk = simulation.newDisk(name);
        }

        Hearsay build()
        {
            return build(source.address);
        }

        Hearsay build(final String seed)
        {
            process = simulation.newHost(name, address, seed, options);
            process.mount(disk);
            node = process.call(() -> Hearsay.builder().journal(disk.directory()).errorHandler(errors::add).build());
            return node;
        }
    }

    @BeforeEach
    void start()
    {
        publisher = source.build().start();
        startReader();
        await(() -> reader.node.state() == Hearsay.State.RUNNING, "the reader to be ready");
    }

    private void beginCatchingUp()
    {
        beginCatchingUp(() -> {});
    }

    private void beginCatchingUp(final Runnable beforeLastMessage)
    {
        publish(0);
        await(() -> received.size() == 1, "the first message");
        reader.node.close();
        IntStream.range(1, COUNT - 1).forEach(this::publish);

        simulation.network().limitHost(reader.address, new LinkRate(500_000, 10_000));
        startReader();
        await(() -> received.size() > 10, "the catch-up to begin");
        beforeLastMessage.run();
        publish(COUNT - 1);
        simulation.run(ofSeconds(1));
    }

    @Test
    void shouldResumeWhenTheSourceRestartsAfterACrash()
    {
        beginCatchingUp();
        source.process.kill();
        assertWaits();
        source.build().start();
        assertCatchesUp();
    }

    @Test
    void shouldResumeWhenTheSourceRestartsAfterExceedingItsCloseTimeout()
    {
        beginCatchingUp();
        source.node.close();
        assertWaits();
        source.build().start();
        assertCatchesUp();
    }

    @Test
    void shouldResumeAfterAPartition()
    {
        beginCatchingUp();
        simulation.network().partition(List.of(source.address), List.of(reader.address));
        assertWaits();
        simulation.network().heal();
        assertCatchesUp();
    }

    @Test
    void shouldNotBecomeReadyDuringAShortPartition()
    {
        beginCatchingUp();
        simulation.network().partition(List.of(source.address), List.of(reader.address));
        simulation.run(ofSeconds(9));
        assertEquals(Hearsay.State.SYNCING, reader.node.state());
    }

    @Test
    void shouldResumeFromAnotherJournalAfterAPartition()
    {
        final SimulatedHost process = simulation.newHost(
            "publisher", simulation.newAddress(), source.address, Map.of("hearsay.logLength", "1m"));
        publisher = process.call(() -> Hearsay.builder().errorHandler(errors::add).build()).start();
        assertTrue(publisher.awaitMembers(3, LONG));
        beginCatchingUp();

        simulation.network().partition(List.of(source.address, process.address()), List.of(reader.address));
        assertWaits();
        simulation.network().heal();
        assertCatchesUp();
    }

    @Test
    void shouldRepairALossThatPrecededAPartition()
    {
        IntStream.range(0, COUNT - 2).forEach(this::publish);
        simulation.network().partition(List.of(source.address), List.of(reader.address));
        publisher.topic(TOPIC).publish(String.valueOf(COUNT - 2));
        simulation.run(ofMillis(20));
        simulation.network().unblock(source.address, reader.address);
        publisher.topic(TOPIC).publish(String.valueOf(COUNT - 1));
        simulation.run(ofMillis(20));
        simulation.network().block(source.address, reader.address);

        assertWaits();
        simulation.network().heal();
        assertCatchesUp();
    }

    @Test
    void shouldNotDelayTheReceiptsOfTheRestartedSource()
    {
        beginCatchingUp();
        source.process.kill();
        simulation.network().partition(List.of(source.address), List.of(reader.address));
        publisher = source.build().start();
        simulation.run(ofSeconds(35));
        IntStream.range(COUNT, 2 * COUNT).forEach(this::publish);
        simulation.network().heal();
        await(() -> received.contains(COUNT), "the first message of the restarted source");

        assertEquals(1, get(publisher.topic("other").publish("")).memberCount());
    }

    @Test
    void shouldResumeAfterAPauseOfTheSource()
    {
        beginCatchingUp();
        source.process.suspend(ofSeconds(21));
        assertWaits();
        assertCatchesUp();
    }

    @Test
    void shouldResumeIfTheReaderRestartsInTheMeantime()
    {
        beginCatchingUp();
        source.process.kill();
        assertWaits();
        reader.node.close();
        startReader();
        simulation.run(ofSeconds(20));
        source.build().start();
        assertCatchesUp();
    }

    @Test
    void shouldReportAGapIfTheSourceReturnsWithoutItsJournal()
    {
        beginCatchingUp();
        source.process.kill();
        assertWaits();
        source.disk = simulation.newDisk("replacement");
        source.build().start();
        assertTrue(reader.node.awaitMembers(2, LONG));
        simulation.run(ofSeconds(2));
        assertTrue(isCatchingUp(), reader.node.health()::toString);

        await(() -> !gaps.isEmpty() && reader.node.health().notices().isEmpty(), "the gap");
        assertEquals(GapCause.LOST, gaps.get(0).cause());
    }

    @Test
    void shouldReportAGapIfTheReplacedSourceSendsFromAnotherAddress()
    {
        beginCatchingUp();
        source.process.kill();
        assertWaits();
        source.disk = simulation.newDisk("replacement");
        source.build().start();
        assertTrue(reader.node.awaitMembers(2, LONG));
        source.process.transport().move(simulation.newAddress());

        await(() -> !gaps.isEmpty() && reader.node.health().notices().isEmpty(), "the gap");
        assertEquals(GapCause.LOST, gaps.get(0).cause());
    }

    @Test
    void shouldNameTheAbsentSourceUntilTheGap()
    {
        beginCatchingUp();
        final long sourceId = source.node.self().nodeId();
        source.process.kill();
        new Machine("replacement").build(reader.address).start();
        simulation.run(ofSeconds(8));
        assertFalse(hasWarning(Warning.Code.SOURCE_ABSENT));

        simulation.run(ofSeconds(280));
        assertEquals(List.of(), gaps);
        assertTrue(reader.node.health().notices().toString().contains("[SOURCE_ABSENT]"));
        assertEquals(List.of(sourceId), errors.stream()
            .filter(error -> error instanceof Warning warning && warning.code() == Warning.Code.SOURCE_ABSENT)
            .map(error -> ((Warning)error).memberId()).toList());
        simulation.run(ofSeconds(30));
        assertEquals(GapCause.LOST, gaps.get(0).cause());
    }

    @Test
    void shouldResumeAfterAPauseOfTheSourceBesideAnotherMember()
    {
        beginCatchingUp();
        startBystander();
        source.process.suspend(ofSeconds(21));
        assertWaits();
        assertCatchesUp();
    }

    @Test
    void shouldResumeAfterRepeatedCrashesOfTheSourceBesideAnotherMember()
    {
        beginCatchingUp();
        startBystander();
        source.process.kill();
        simulation.run(ofSeconds(20));
        final int count = received.size();
        source.build().start();
        await(() -> received.size() > count, "the catch-up to resume");

        source.process.kill();
        assertWaits();
        source.build().start();
        assertCatchesUp();
    }

    @Test
    void shouldResumeIfAnotherNodeJoinsAfterTheSourceWasEvicted()
    {
        // A peer is evicted promptly only if it has left and is not a seed.
        final Machine late = new Machine("late");
        source.node.close();
        publisher = late.build(reader.address).start();
        assertTrue(publisher.awaitMembers(2, LONG));
        simulation.network().link(late.address, reader.address, SimulatedLink.LAN.withMaxLength(900));
        IntStream.range(0, COUNT).forEach(i -> publisher.topic(TOPIC).publish(i + " ".repeat(1_000)));
        simulation.run(ofSeconds(3));
        late.node.close();
        simulation.run(ofSeconds(20));

        new Machine("joiner").build(reader.address).start();
        simulation.run(ofSeconds(10));
        assertWaits();
        simulation.network().link(late.address, reader.address, SimulatedLink.LAN);
        late.build(reader.address).start();
        assertCatchesUp();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldResumeIfTheReaderRestartsBesideAMemberWithLaterMessages(final boolean crashes)
    {
        beginCatchingUp(this::startBystander);
        source.process.kill();
        simulation.run(ofSeconds(3));
        for (int i = 0; i < 2; i++)
        {
            final Runnable stop = crashes ? reader.process::kill : reader.node::close;
            stop.run();
            startReader();
            assertWaits();
        }
        source.build().start();
        assertCatchesUp();
    }

    @Test
    void shouldReportAGapOnceIfOnlyAnEarlierProcessKnewOfTheBacklog()
    {
        beginCatchingUp();
        source.process.kill();
        simulation.run(ofSeconds(3));
        reader.node.close();
        source.disk = simulation.newDisk("replacement");
        source.build().start();
        startReader();
        await(() -> !gaps.isEmpty() && reader.node.health().notices().isEmpty(), "the gap");

        reader.node.close();
        startReader();
        simulation.run(ofSeconds(20));
        assertEquals(List.of(GapCause.LOST), gaps.stream().map(Gap::cause).toList());
    }

    /** The listener may have reloaded its state at the first gap, and has since applied older messages to it. */
    @Test
    void shouldReportAnotherGapIfOnlySomeOfTheReportedMessagesArriveAfterAll()
    {
        beginCatchingUp();
        final SimulatedDisk original = source.disk;
        source.process.kill();
        simulation.run(ofSeconds(3));
        reader.node.close();
        source.disk = simulation.newDisk("replacement");
        source.build().start();
        startReader();
        await(() -> gaps.size() == 1, "the first gap");

        final int count = received.size();
        restartSourceWith(original);
        await(() -> received.size() > count + 10, "the late messages");
        restartSourceWith(simulation.newDisk("second replacement"));

        await(() -> gaps.size() > 1, "the second gap");
        assertTrue(received.size() < COUNT, "The catch-up was not interrupted");
    }

    @Test
    void shouldResumeWhenThePathCarriesLongDatagramsAgain()
    {
        simulation.network().link(source.address, reader.address, SimulatedLink.LAN.withMaxLength(900));
        IntStream.range(0, COUNT).forEach(i -> publisher.topic(TOPIC).publish(i + " ".repeat(1_000)));
        assertWaits();
        simulation.network().link(source.address, reader.address, SimulatedLink.LAN);
        assertCatchesUp();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAGapPromptlyIfTheJournalOfTheLivePublisherIsDamaged(final boolean isDeleted) throws IOException
    {
        final Machine damaged = new Machine("damaged");
        source.node.close();
        damaged.options = Map.of("hearsay.logLength", "1m");
        publisher = damaged.build(reader.address).start();
        assertTrue(publisher.awaitMembers(2, LONG));
        publish(0);
        await(() -> received.size() == 1, "the first message");
        reader.node.close();
        IntStream.range(1, 2 * COUNT).forEach(this::publish);
        simulation.run(ofSeconds(3));
        final Path segment = damaged.disk.directory().resolve("0000000000100000.journal");
        if (isDeleted)
        {
            Files.delete(segment);
        }
        else
        {
            final byte[] bytes = Files.readAllBytes(segment);
            bytes[100_000] ^= 1;
            Files.write(segment, bytes);
        }

        startReader();

        await(() -> received.contains(2 * COUNT - 1), "the messages after the damage");
        assertEquals(Set.of(GapCause.LOST), gaps.stream().map(Gap::cause).collect(Collectors.toSet()));
        assertTrue(received.size() >= (isDeleted ? COUNT : 2 * COUNT - 2), "Received " + received.size());
        awaitError(segment + " is damaged or missing");
    }

    @Tag("long")
    @Test
    void shouldReportAGapIfTheSourceDoesNotReturnWithinFiveMinutes()
    {
        beginCatchingUp();
        startBystander();
        source.process.kill();
        simulation.run(ofSeconds(275));
        assertWaits();

        await(() -> !gaps.isEmpty() && !isCatchingUp(), "the gap");
        assertEquals(GapCause.LOST, gaps.get(0).cause());
    }

    private void restartSourceWith(final SimulatedDisk disk)
    {
        source.process.kill();
        source.disk = disk;
        source.build().start();
    }

    private void startBystander()
    {
        final SimulatedHost process =
            simulation.newHost("bystander", simulation.newAddress(), source.address, Map.of());
        assertTrue(process.call(() -> Hearsay.builder().errorHandler(errors::add).build()).start()
            .awaitMembers(3, LONG));
    }

    private void assertWaits()
    {
        simulation.run(ofSeconds(20));
        assertTrue(received.size() < COUNT, "The catch-up was not interrupted");
        assertEquals(List.of(), gaps);
        assertEquals(Hearsay.State.RUNNING, reader.node.state());
        assertTrue(isCatchingUp(), reader.node.health()::toString);
        simulation.network().limitHost(reader.address, new LinkRate(100_000_000, 1_000_000));
    }

    private void assertCatchesUp()
    {
        await(() -> received.contains(COUNT - 1) && !isCatchingUp(), "the catch-up");
        assertEquals(IntStream.range(0, COUNT).boxed().toList(), received);
        assertEquals(List.of(), gaps);
    }

    private void startReader()
    {
        reader.build().onGap(gaps::add);
        reader.node.topic(TOPIC).subscribe(
            message -> received.add(Integer.valueOf(message.value().strip())),
            SubscriptionOptions.defaults().durable("billing"));
        reader.node.start();
    }

    private void publish(final int number)
    {
        get(publisher.topic(TOPIC).publish(number + " ".repeat(3_000)));
    }

    private boolean isCatchingUp()
    {
        return reader.node.health().notices().toString().contains(CATCHING_UP);
    }
}
