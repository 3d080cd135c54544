package io.hearsay.system.topic;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.Topic;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Sends enough messages to fill the queues, with a codec that returns the same array for every value. */
class ReusedArrayTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final List<Integer> VALUES = IntStream.range(0, 120).boxed().toList();

    private final Codec<Integer> codec = new Codec<>()
    {
        private final ByteBuffer reused = ByteBuffer.allocate(30_000);

        @Override
        public byte[] encode(final Integer value)
        {
            return reused.putInt(0, value).array();
        }

        @Override
        public Integer decode(final byte[] bytes)
        {
            return ByteBuffer.wrap(bytes).getInt();
        }
    };

    @Test
    void shouldDeliverTheValueOfEachMessage()
    {
        TestCluster.test(1, cluster ->
        {
            final Topic<Integer> topic = cluster.join("a").topic("t", codec);
            final Hearsay b = cluster.join("b");
            final List<Integer> received = new ArrayList<>();
            b.topic("t", codec).subscribe(message -> received.add(message.value()));
            cluster.run(TIMEOUT);

            VALUES.forEach(topic::publish);
            cluster.run(TIMEOUT);
            assertEquals(VALUES, received);

            received.clear();
            VALUES.forEach(value -> topic.send(b.self(), value));
            cluster.run(TIMEOUT);
            assertEquals(VALUES, received);
        });
    }

    /** The server's handler overwrites the array while the requester is blocked. */
    @Test
    void shouldDeliverTheValueOfEachRequestAndResponse()
    {
        TestCluster.test(1, cluster ->
        {
            final Endpoint<Integer, Integer> negate = cluster.join("a").endpoint("negate", codec, codec);
            final Hearsay b = cluster.join("b");
            b.endpoint("negate", codec, codec).serveSync(request -> -request.value());
            cluster.run(TIMEOUT);

            final List<CompletableFuture<Integer>> responses =
                VALUES.stream().map(value -> negate.request(b.self(), value, TIMEOUT)).toList();

            assertEquals(VALUES, responses.stream().map(response -> -response.join()).toList());
        });
    }
}
