package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.crypto.cipher.Algorithm;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Sends invalid datagrams to a node over a real socket. Each datagram must increment exactly one rejection counter and
 * must not trigger a response.
 */
@Timeout(120)
class HostileDatagramTest
{
    private static final long SEED = 20_261_120L;
    private static final String KEY = "key";
    private static final int HEADER_END = 38;

    @TempDir
    Path parent;

    private final List<AutoCloseable> open = new ArrayList<>();
    private DatagramChannel attacker;
    private GossipEngine victim;
    private AgentInvoker victimAgent;

    @BeforeEach
    void start() throws IOException
    {
        attacker = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
        attacker.configureBlocking(false);
        open.add(attacker);
        victim = launch("victim", KEY, new String[0]);
        victimAgent = invoker(victim);
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(open);
    }

    @Test
    void shouldRejectTruncatedAndOversizedDatagrams() throws IOException
    {
        final byte[] genuine = capture(KEY, Algorithm.AES_256_OCB);
        expect(new byte[0], CounterDescriptor.REJECTED_MALFORMED);
        for (int length = 1; length < genuine.length; length++)
        {
            final byte[] truncated = Arrays.copyOf(genuine, length);
            expect(truncated, CounterDescriptor.REJECTED_MALFORMED);
        }
        expect(Arrays.copyOf(genuine, genuine.length + 1), CounterDescriptor.REJECTED_MALFORMED);
        expect(new byte[9_000], CounterDescriptor.REJECTED_MALFORMED);
    }

    @Test
    void shouldRejectDatagramWithAnyBitFlipped() throws IOException
    {
        final byte[] genuine = capture(KEY, Algorithm.AES_256_OCB);
        for (int bit = 0; bit < genuine.length * Byte.SIZE; bit++)
        {
            final byte[] flipped = genuine.clone();
            flipped[bit / Byte.SIZE] ^= (byte)(1 << bit % Byte.SIZE);
            final Map<CounterDescriptor, Long> before = counters();
            send(flipped);
            assertEquals(1, rejections(before), "bit " + bit);
            assertNoResponse();
        }
    }

    @Test
    void shouldAcceptDatagramOnceAndRejectReplays() throws IOException
    {
        final byte[] genuine = capture(KEY, Algorithm.AES_256_OCB);
        final Map<CounterDescriptor, Long> before = counters();
        send(genuine);
        assertEquals(0, rejections(before));
        drainResponses();

        expect(genuine, CounterDescriptor.REJECTED_REPLAYED);
        expect(genuine, CounterDescriptor.REJECTED_REPLAYED);
    }

    @Test
    void shouldRejectUnknownKeyAndAlgorithm() throws IOException
    {
        expect(capture("the passphrase of another cluster", Algorithm.AES_256_OCB),
            CounterDescriptor.REJECTED_UNKNOWN_KEY);
        expect(capture(null, Algorithm.NONE), CounterDescriptor.REJECTED_UNKNOWN_KEY);

        final byte[] relabeled = capture(KEY, Algorithm.AES_256_OCB);
        relabeled[1] = 2;
        expect(relabeled, CounterDescriptor.REJECTED_UNKNOWN_KEY);
    }

    @Test
    void shouldRejectRandomBytes() throws IOException
    {
        final SplittableRandom random = new SplittableRandom(SEED);
        final byte[] genuine = capture(KEY, Algorithm.AES_256_OCB);
        for (int i = 0; i < Seeded.count(200, 2_000); i++)
        {
            final byte[] noise = new byte[random.nextInt(1, 1_400)];
            random.nextBytes(noise);
            if (random.nextBoolean() && noise.length > HEADER_END)
            {
                System.arraycopy(genuine, 0, noise, 0, HEADER_END);
                ByteBuffer.wrap(noise).putInt(2, noise.length - 6);
            }
            final Map<CounterDescriptor, Long> before = counters();
            send(noise);
            assertEquals(1, rejections(before), "seed " + SEED + ", datagram " + i);
        }
        assertNoResponse();
    }

    private void expect(final byte[] datagram, final CounterDescriptor cause) throws IOException
    {
        final Map<CounterDescriptor, Long> before = counters();
        send(datagram);
        assertEquals(before.get(cause) + 1, victim.counter(cause.label()), cause.label());
        assertEquals(1, rejections(before));
        assertNoResponse();
    }

    /** Sends one datagram, and runs the target engine until it has counted the datagram. */
    private void send(final byte[] datagram) throws IOException
    {
        final long before = seen();
        attacker.send(ByteBuffer.wrap(datagram), address(victim.localAddress()));
        Await.until(
            () ->
            {
                victimAgent.invoke();
                return seen() > before;
            },
            "the datagram is received");
        victimAgent.invoke();
    }

    private long seen()
    {
        return victim.counter("packets-received");
    }

    private void assertNoResponse() throws IOException
    {
        for (int i = 0; i < 10; i++)
        {
            victimAgent.invoke();
        }
        assertNull(attacker.receive(ByteBuffer.allocate(9_000)), "The node responded to an invalid datagram");
        assertEquals(0, victim.counter("messages-by-push"));
    }

    private void drainResponses() throws IOException
    {
        final ByteBuffer response = ByteBuffer.allocate(9_000);
        Await.until(
            () ->
            {
                victimAgent.invoke();
                try
                {
                    return attacker.receive(response.clear()) != null;
                }
                catch (final IOException ex)
                {
                    throw new UncheckedIOException(ex);
                }
            },
            "a response to the valid datagram");
        while (attacker.receive(response.clear()) != null)
        {
            victimAgent.invoke();
        }
    }

    private Map<CounterDescriptor, Long> counters()
    {
        final Map<CounterDescriptor, Long> values = new EnumMap<>(CounterDescriptor.class);
        for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
        {
            values.put(descriptor, victim.counter(descriptor.label()));
        }

        return values;
    }

    private long rejections(final Map<CounterDescriptor, Long> before)
    {
        long rejections = 0;
        for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
        {
            if (descriptor.label().startsWith("rejected-"))
            {
                rejections += victim.counter(descriptor.label()) - before.get(descriptor);
            }
        }

        return rejections;
    }

    /** Starts another node and captures a valid probe datagram from it. */
    private byte[] capture(final String key, final Algorithm algorithm) throws IOException
    {
        final DatagramChannel tap = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
        tap.configureBlocking(false);
        open.add(tap);
        final String tapAddress = "127.0.0.1:" + ((InetSocketAddress)tap.getLocalAddress()).getPort();
        final GossipEngine sender =
            launch("sender-" + open.size(), algorithm == Algorithm.NONE ? null : key, new String[]{tapAddress});
        final AgentInvoker invoker = invoker(sender);
        final ByteBuffer packet = ByteBuffer.allocate(9_000);
        Await.until(
            () ->
            {
                invoker.invoke();
                try
                {
                    return tap.receive(packet) != null;
                }
                catch (final IOException ex)
                {
                    throw new UncheckedIOException(ex);
                }
            },
            "a probe from the sender");
        packet.flip();
        assertTrue(packet.remaining() >= HEADER_END);
        final byte[] datagram = new byte[packet.remaining()];
        packet.get(datagram);
        return datagram;
    }

    private GossipEngine launch(final String name, final String key, final String[] peers)
    {
        final GossipEngine.Context context = new GossipEngine.Context()
            .bind("127.0.0.1:0")
            .directory(parent.resolve(name))
            .discovery(peers)
            .externalAgent(true);
        if (key == null)
        {
            context.insecure(true).option("hearsay.algorithm", "NONE");
        }
        else
        {
            context.keyFile(TestEngines.keyFile(parent, key));
        }
        final GossipEngine engine = GossipEngine.launch(context);
        open.add(engine);
        return engine;
    }

    private AgentInvoker invoker(final GossipEngine engine)
    {
        final AgentInvoker invoker = new AgentInvoker(
            (error) ->
            {
                throw new AssertionError(error);
            },
            null,
            engine.agent());
        open.add(0, invoker);
        invoker.start();
        return invoker;
    }

    private static InetSocketAddress address(final String hostAndPort)
    {
        final int colon = hostAndPort.lastIndexOf(':');
        final int port = Integer.parseInt(hostAndPort.substring(colon + 1));
        return new InetSocketAddress(hostAndPort.substring(0, colon), port);
    }
}
