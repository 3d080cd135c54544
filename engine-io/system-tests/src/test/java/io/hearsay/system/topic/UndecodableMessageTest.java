package io.hearsay.system.topic;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;

import io.hearsay.Codec;
import io.hearsay.CodecException;
import io.hearsay.Gap;
import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that a gap takes the place of a message that a subscription cannot decode. */
class UndecodableMessageTest extends SimulatedFixture
{
    private static final Codec<Integer> NUMBERS =
        Codec.of(number -> number.toString().getBytes(UTF_8), bytes -> Integer.valueOf(new String(bytes, UTF_8)));

    private final SubscriptionOptions options =
        SubscriptionOptions.defaults().gapHandler(gap -> events.add(gap.cause().name()));

    enum Route
    {
        BROADCAST, ONE_WAY, DIRECT_CALLBACK, ATTACHED
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportAGapInPlaceOfTheMessage(final Route route)
    {
        final Hearsay publisher = join("publisher");
        final Path directory = simulation.directory().resolve("subscriber");
        final Hearsay owner = join("subscriber", context -> context.directory(directory));
        final Hearsay subscriber = route != Route.ATTACHED ? owner :
            create("attached", builder -> builder.attach(directory).errorHandler(errors::add)).start();
        final Queue<Gap> gaps = new ArrayDeque<>();
        subscriber.onGap(gaps::add);
        subscriber.topic("sizes", NUMBERS).subscribe(
            message -> events.add(message.value().toString()),
            route == Route.DIRECT_CALLBACK ? options.executor(Hearsay.directExecutor()) : options);
        final Queue<String> texts = new ArrayDeque<>();
        subscriber.topic("sizes").subscribe(message -> texts.add(message.value()), options);

        for (final String text : List.of("1", "many", "3"))
        {
            if (route == Route.ONE_WAY)
            {
                publisher.topic("sizes").send(owner.self(), text);
            }
            else
            {
                publisher.topic("sizes").publish(text);
            }
        }
        simulation.run(ofSeconds(2));

        assertEquals(List.of("1", "UNDECODABLE", "3"), List.copyOf(events));
        assertEquals(List.of("1", "many", "3"), List.copyOf(texts));
        assertEquals(
            List.of(List.of(publisher.self().nodeId(), 1L, GapCause.UNDECODABLE, Set.of("sizes"))),
            gaps.stream().map(gap -> List.of(gap.nodeId(), gap.count(), gap.cause(), gap.topics())).toList());
        assertEquals(List.of(CodecException.class), errors.stream().map(Object::getClass).toList());
    }

    @Test
    void shouldReportNoGapIfTheListenerItselfThrowsACodecException()
    {
        final Hearsay node = join("node");
        node.topic("sizes", NUMBERS).subscribe(message ->
        {
            throw new CodecException("The listener has read an invalid table entry.", null);
        }, options);

        node.topic("sizes").publish("1");
        awaitError("invalid table entry");
        simulation.run(ofSeconds(1));

        assertTrue(events.isEmpty(), events::toString);
    }
}
