package io.hearsay.aeron;

import java.nio.file.Path;
import java.util.List;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.aeron.BridgeFixture.IPC;
import static io.hearsay.aeron.BridgeFixture.count;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests message forwarding, filtering and back pressure in both directions.
 */
@Timeout(120)
class AeronBridgeTest
{
    private static final int OUT_TOPIC = 1;
    private static final int IN_TOPIC = 2;
    private static final int OUT_STREAM = 10;
    private static final int IN_STREAM = 20;
    private static final int LENGTH = 1_000;

    @TempDir
    Path directory;

    private BridgeFixture fixture;

    @BeforeEach
    void start()
    {
        fixture = new BridgeFixture(directory);
        fixture.startDriver();
    }

    @AfterEach
    void stop()
    {
        fixture.close();
    }

    private GossipClient client(final int node)
    {
        return fixture.client(node, new ClientContext().topics(IN_TOPIC));
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldForwardMessagesOfAnyLengthBothWays(final boolean isUdp)
    {
        final int messages = 500;
        final String outChannel = (isUdp ? BridgeFixture.udp() : IPC).replace("=64k", "=1m");
        final String inChannel = (isUdp ? BridgeFixture.udp() : IPC).replace("=64k", "=1m");
        fixture.startEngines(2);
        final AeronBridge bridge = fixture.bridge(fixture.context(0)
            .republish(OUT_TOPIC, outChannel, OUT_STREAM)
            .subscribe(inChannel, IN_STREAM, IN_TOPIC)
            .awaitSubscribers(true));
        fixture.awaitBridges();
        final Subscription out = fixture.subscription(outChannel, OUT_STREAM);
        final ExclusivePublication in = fixture.publication(inChannel, IN_STREAM);
        final GossipClient client = client(1);
        final NumberedMessages outgoing = new NumberedMessages();
        final NumberedMessages incoming = new NumberedMessages();

        final int[] offered = new int[2];
        fixture.await(
            () ->
            {
                if (offered[0] < messages && outgoing.offer(client, OUT_TOPIC, offered[0], length(offered[0])) > 0)
                {
                    offered[0]++;
                }
                if (offered[1] < messages && incoming.offer(in, offered[1], length(offered[1])) > 0)
                {
                    offered[1]++;
                }
                outgoing.poll(out, 10);
                incoming.poll(client);
                return outgoing.numbers.size() >= messages && incoming.numbers.size() >= messages;
            },
            "all messages");

        outgoing.assertOrdered(messages);
        outgoing.assertMarked(fixture.engines.get(1).nodeId());
        incoming.assertOrdered(messages);
        assertEquals(messages, count(bridge, AeronBridgeCounter.REPUBLISHED));
        assertEquals(messages, count(bridge, AeronBridgeCounter.OFFERED));
    }

    private static int length(final int number)
    {
        return number % 50 == 0 ?
            100_000 : NumberedMessages.MIN_LENGTH + number * 37 % (4_000 - NumberedMessages.MIN_LENGTH);
    }

    @Test
    void shouldForwardEmptyMessage()
    {
        fixture.startEngines(1);
        fixture.bridge(fixture.context(0)
            .republish(OUT_TOPIC, IPC, OUT_STREAM)
            .subscribe(IPC, IN_STREAM, IN_TOPIC)
            .awaitSubscribers(true));
        fixture.awaitBridges();
        final Subscription out = fixture.subscription(IPC, OUT_STREAM);
        final ExclusivePublication in = fixture.publication(IPC, IN_STREAM);
        final GossipClient client = fixture.client(0, new ClientContext().deliverLocal(true).topics(IN_TOPIC));
        final UnsafeBuffer nothing = new UnsafeBuffer(new byte[0]);
        final int[] seen = {-1, -1};

        fixture.await(() -> in.offer(nothing, 0, 0) > 0, "the offer to succeed");
        assertTrue(client.offer(nothing, 0, 0, OUT_TOPIC) > 0);
        fixture.await(
            () ->
            {
                out.poll((buffer, offset, length, header) -> seen[0] = length, 1);
                client.poll((payload, offset, length, header) -> seen[1] = length, 1);
                return seen[0] == 0 && seen[1] == 0;
            },
            "an empty message in each direction");
    }

    @Tag("ci")
    @Test
    void shouldNotLoseMessagesUnderAeronBackPressure()
    {
        final int messages = 2_000;
        fixture.startEngines(2);
        final AeronBridge bridge = fixture.bridge(fixture.context(0, new ClientContext().deliveryRingLength(64 * 1024))
            .republish(OUT_TOPIC, IPC, OUT_STREAM)
            .limit(1_000));
        fixture.awaitBridges();
        final Subscription out = fixture.subscription(IPC, OUT_STREAM);
        final GossipClient client = client(1);
        final NumberedMessages outgoing = new NumberedMessages();
        fixture.await(out::isConnected, "the subscriber");

        final int[] offered = new int[1];
        final long[] waited = new long[1];
        fixture.await(
            () ->
            {
                if (offered[0] < messages && outgoing.offer(client, OUT_TOPIC, offered[0], LENGTH) > 0)
                {
                    offered[0]++;
                }
                // Do not poll until the bridge is back pressured, and then poll one fragment at a time.
                waited[0] = count(bridge, AeronBridgeCounter.AERON_BACK_PRESSURED);
                return waited[0] > 0 && outgoing.poll(out, 1) >= 0 && outgoing.numbers.size() >= messages;
            },
            "all messages");

        outgoing.assertOrdered(messages);
        assertEquals(messages, count(bridge, AeronBridgeCounter.REPUBLISHED));
        assertEquals(0, count(bridge, AeronBridgeCounter.NOT_CONNECTED_DROPPED));
    }

    @ParameterizedTest
    @ValueSource(ints = {LENGTH, 3 * LENGTH})
    void shouldNotLoseMessagesUnderEngineBackPressure(final int length)
    {
        final int messages = 2_000_000 / length;
        fixture.startEngines(2);
        final AeronBridge bridge =
            fixture.bridge(fixture.context(0, new ClientContext().publicationRingLength(64 * 1024))
            .subscribe(IPC, IN_STREAM, IN_TOPIC));
        fixture.awaitBridges();
        final ExclusivePublication in = fixture.publication(IPC, IN_STREAM);
        final GossipClient client = client(1);
        final NumberedMessages incoming = new NumberedMessages();

        final int[] offered = new int[1];
        fixture.runEngines(false);
        fixture.await(
            () ->
            {
                while (offered[0] < messages && incoming.offer(in, offered[0], length) > 0)
                {
                    offered[0]++;
                }
                if (count(bridge, AeronBridgeCounter.GOSSIP_BACK_PRESSURED) > offered[0])
                {
                    fixture.runEngines(true);
                }
                incoming.poll(client);
                return incoming.numbers.size() >= messages;
            },
            "all messages");

        incoming.assertOrdered(messages);
        assertEquals(messages, count(bridge, AeronBridgeCounter.OFFERED));
    }

    @Test
    void shouldDropAndCountOversizedMessages()
    {
        fixture.startEngines(1);
        final String channel = "aeron:ipc?term-length=1m";
        final AeronBridge bridge = fixture.bridge(
            fixture.context(0, new ClientContext().publicationRingLength(64 * 1024))
                .subscribe(channel, IN_STREAM, IN_TOPIC));
        fixture.awaitBridges();
        final ExclusivePublication in = fixture.publication(channel, IN_STREAM);
        final GossipClient client = fixture.client(0, new ClientContext().deliverLocal(true));
        final NumberedMessages incoming = new NumberedMessages();
        final int[] lengths = {10, 32 * 1024 + 1, 32 * 1024, 100_000, 20};

        for (int i = 0; i < lengths.length; i++)
        {
            final int number = i;
            fixture.await(() -> incoming.offer(in, number, lengths[number]) > 0, "the offer to succeed");
        }
        fixture.await(() -> incoming.poll(client) >= 0 && incoming.numbers.contains(4), "the last message");

        assertEquals(List.of(0, 2, 4), incoming.numbers);
        assertEquals(2, count(bridge, AeronBridgeCounter.TOO_LONG_DROPPED));
        fixture.assertDropped("from aeron:ipc.* stream 20.*Increase publicationRingLength");
    }

    @Test
    void shouldReportMessageThatIsTooLongForAeron()
    {
        fixture.startEngines(1);
        final Subscription out = fixture.subscription(IPC, OUT_STREAM);
        fixture.bridge(fixture.context(0).republish(OUT_TOPIC, IPC, OUT_STREAM).awaitSubscribers(true));
        final GossipClient client = client(0);
        final NumberedMessages outgoing = new NumberedMessages();

        assertTrue(outgoing.offer(client, OUT_TOPIC, 0, 8 * 1024 + 1) > 0);
        assertTrue(outgoing.offer(client, OUT_TOPIC, 1, 8 * 1024) > 0);
        fixture.await(() -> outgoing.poll(out, 10) >= 0 && !outgoing.numbers.isEmpty(), "the second message");

        assertEquals(List.of(1), outgoing.numbers);
        fixture.assertDropped("1 message for aeron:ipc.* stream 10.*Increase term-length");
    }

    @Test
    void shouldRepublishMessagesThatArriveBeforeFirstCycle()
    {
        final int messages = 100;
        fixture.startEngines(1);
        final Subscription out = fixture.subscription(IPC, OUT_STREAM);
        final GossipClient client = client(0);
        final NumberedMessages outgoing = new NumberedMessages();
        final AeronBridge bridge =
            fixture.bridge(fixture.context(0).republish(OUT_TOPIC, IPC, OUT_STREAM).retryIntervalNs(Await.TIMEOUT_NS));
        for (int i = 0; i < messages; i++)
        {
            assertTrue(outgoing.offer(client, OUT_TOPIC, i, LENGTH) > 0);
            fixture.engineInvoker(0).invoke();
        }

        fixture.await(
            () -> outgoing.poll(out, 10) >= 0 &&
                outgoing.numbers.size() + count(bridge, AeronBridgeCounter.NOT_CONNECTED_DROPPED) == messages,
            "all messages");

        outgoing.assertOrdered(messages);
        assertEquals(List.of(), fixture.drops);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDropOrWaitWithoutSubscriber(final boolean awaitsSubscribers)
    {
        final int messages = 100;
        fixture.startEngines(1);
        final AeronBridge bridge =
            fixture.bridge(
                fixture.context(0).republish(OUT_TOPIC, IPC, OUT_STREAM).awaitSubscribers(awaitsSubscribers));
        fixture.awaitBridges();
        final GossipClient client = client(0);
        final NumberedMessages outgoing = new NumberedMessages();

        for (int i = 0; i < messages; i++)
        {
            assertTrue(outgoing.offer(client, OUT_TOPIC, i, LENGTH) > 0);
        }
        final AeronBridgeCounter reason =
            !awaitsSubscribers ? AeronBridgeCounter.NOT_CONNECTED_DROPPED : AeronBridgeCounter.AERON_NOT_CONNECTED;
        fixture.await(() -> count(bridge, reason) >= messages, "messages to be dropped or delayed");
        final Subscription out = fixture.subscription(IPC, OUT_STREAM);
        fixture.await(out::isConnected, "the subscriber");
        assertTrue(outgoing.offer(client, OUT_TOPIC, messages, LENGTH) > 0);
        fixture.await(() -> outgoing.poll(out, 10) >= 0 && outgoing.numbers.contains(messages), "the last message");

        if (!awaitsSubscribers)
        {
            assertEquals(List.of(messages), outgoing.numbers);
            assertEquals(messages, count(bridge, reason));
            fixture.assertDropped("had no subscriber");
            bridge.close();
            fixture.assertDropped("100 messages for aeron:ipc");
        }
        else
        {
            outgoing.assertOrdered(messages + 1);
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource(Origins.class)
    void shouldFilterByOrigin(final Origins origins)
    {
        fixture.startEngines(2);
        final AeronBridge bridge = fixture.bridge(fixture.context(0)
            .republish(OUT_TOPIC, IPC, OUT_STREAM)
            .subscribe(IPC, IN_STREAM, OUT_TOPIC)
            .origins(origins)
            .awaitSubscribers(true));
        fixture.awaitBridges();
        final Subscription out = fixture.subscription(IPC, OUT_STREAM);
        final ExclusivePublication in = fixture.publication(IPC, IN_STREAM);
        final GossipClient local = fixture.client(0, new ClientContext());
        final GossipClient other = client(1);
        final NumberedMessages outgoing = new NumberedMessages();

        assertTrue(outgoing.offer(local, OUT_TOPIC, 0, LENGTH) > 0);
        fixture.await(() -> outgoing.offer(in, 1, LENGTH) > 0, "the offer to succeed");
        assertTrue(outgoing.offer(other, OUT_TOPIC, 2, LENGTH) > 0);
        final int expected = switch (origins)
        {
            case ALL -> 3;
            case LOCAL -> 2;
            case REMOTE -> 1;
        };
        // Also wait for the filtered messages to arrive, so that their absence from the stream is meaningful.
        final int[] seen = new int[1];
        fixture.await(
            () ->
            {
                outgoing.poll(out, 10);
                seen[0] += local.poll((payload, offset, length, header) -> {}, 10);
                return outgoing.numbers.size() >= expected && seen[0] == 2 &&
                    count(bridge, AeronBridgeCounter.OFFERED) == 1 &&
                    count(bridge, AeronBridgeCounter.FILTERED) >= (origins == Origins.ALL ? 0 : 1);
            },
            "all messages");

        assertEquals(
            switch (origins)
            {
                case ALL -> List.of(0, 1, 2);
                case LOCAL -> List.of(0, 1);
                case REMOTE -> List.of(2);
            },
            outgoing.numbers.stream().sorted().toList());
        assertEquals(origins == Origins.ALL ? 0 : 1, count(bridge, AeronBridgeCounter.FILTERED));
    }

    @Test
    void shouldRouteEachTopicToItsStream()
    {
        fixture.startEngines(1);
        fixture.bridge(fixture.context(0)
            .republish(1, IPC, 11)
            .republish(2, IPC, 12)
            .republish(3, IPC, 12)
            .awaitSubscribers(true));
        fixture.awaitBridges();
        final Subscription first = fixture.subscription(IPC, 11);
        final Subscription second = fixture.subscription(IPC, 12);
        final GossipClient client = client(0);
        final NumberedMessages one = new NumberedMessages();
        final NumberedMessages two = new NumberedMessages();

        for (int topic = 4; topic >= 1; topic--)
        {
            assertTrue(one.offer(client, topic, topic, LENGTH) > 0);
        }
        fixture.await(
            () -> one.poll(first, 10) + two.poll(second, 10) >= 0 && one.numbers.size() + two.numbers.size() >= 3,
            "all messages");

        assertEquals(List.of(1), one.numbers);
        assertEquals(List.of(2, 3), two.numbers.stream().sorted().toList());
    }

    @Test
    void shouldKeepTheOrderOfTopicsThatShareAStream()
    {
        final int messages = 600;
        final int topics = 3;
        fixture.startEngines(1);
        final AeronBridge.Context context = fixture.context(0).awaitSubscribers(true);
        for (int topic = 1; topic <= topics; topic++)
        {
            context.republish(topic, IPC, OUT_STREAM);
        }
        fixture.bridge(context);
        fixture.awaitBridges();
        final Subscription out = fixture.subscription(IPC, OUT_STREAM);
        final GossipClient client = client(0);
        final NumberedMessages outgoing = new NumberedMessages();
        fixture.await(out::isConnected, "the bridge");

        for (int i = 0; i < messages; i++)
        {
            final int number = i;
            fixture.await(() -> outgoing.offer(client, 1 + number % topics, number, 20) > 0, "the offer to succeed");
        }
        fixture.await(() -> outgoing.poll(out, 10) >= 0 && outgoing.numbers.size() >= messages, "all messages");

        outgoing.assertOrdered(messages);
        assertEquals(1, out.imageCount(), "all topics must share one publication");
    }
}
