package io.hearsay.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests fragmented messages of up to 16 MiB over sockets and in journal replays.
 */
@Timeout(120)
class FragmentationTest
{
    private static final int MIB = 1024 * 1024;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final List<Long> offered = new ArrayList<>();
    private final List<Long> received = new ArrayList<>();
    private long position;

    @TempDir
    private Path directory;

    @AfterEach
    void close()
    {
        TestEngines.closeAll(open);
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldDeliverMessagesUpToMaximumLength()
    {
        final GossipEngine first = launch(context("a"));
        final GossipEngine second =
            launch(context("b").discovery(first.localAddress()));
        assertTrue(second.awaitMembers(2, 10_000_000_000L, TimeUnit.NANOSECONDS));
        assertTrue(first.awaitMembers(2, 10_000_000_000L, TimeUnit.NANOSECONDS));
        final GossipClient from = connect(first, new ClientContext().publicationRingLength(32 * MIB).publishOnly(true));
        final GossipClient to = connect(second, new ClientContext());

        assertEquals(16 * MIB, from.maxMessageLength());
        for (final int length : new int[]{0, 1_050, 1_051, 1_280, 1_281, 100_000, MIB, 3, 16 * MIB, 640, MIB})
        {
            offer(from, length, to);
        }

        Await.until(() -> poll(to) == offered.size(), "all messages");
        assertEquals(offered, received);
        assertTrue(from.awaitConfirmed(position, 10_000_000_000L, TimeUnit.NANOSECONDS));
        assertEquals(position, from.confirmedPosition());
    }

    /** Covers a replay that reaches the end of the journal in the middle of a fragmented message. */
    @Test
    void shouldReplayFragmentedMessages()
    {
        final GossipEngine engine = launch(context("a").journal(directory.resolve("journal")));
        final GossipClient publisher = connect(engine, new ClientContext().publishOnly(true));
        for (int i = 0; i < Seeded.count(4, 20); i++)
        {
            offer(publisher, i % 2 == 0 ? 10 + i : MIB - i, publisher);
        }
        for (int i = 0; i < Seeded.count(4, 20); i++)
        {
            received.clear();
            final GossipClient client =
                connect(engine, new ClientContext().history(History.inJournal()));
            offer(publisher, MIB, publisher);
            Await.until(() -> poll(client) == offered.size(), "all messages");
            assertEquals(offered, received);
            client.close();
        }
    }

    @Test
    void shouldResumeReplayWithinPartiallyReadMessage()
    {
        final GossipEngine engine = launch(context("a").journal(directory.resolve("journal")));
        final GossipClient publisher = connect(engine, new ClientContext().publishOnly(true));
        for (int i = 0; i < 10; i++)
        {
            offer(publisher, MIB / 2, publisher);
        }
        TestEngines.awaitWritten(directory.resolve("journal"), 10 * MIB / 2 / 640);

        long position = 0;
        for (int i = 0; i < 100 && received.size() < 10; i++)
        {
            try (GossipClient client = GossipClient.attach(engine.directory(), new ClientContext()
                .history(History.inJournalFrom(position))))
            {
                for (int polls = 0; polls < 10 + i && client.poll(this::onMessage, 1) == 0; polls++)
                {
                    // Each poll reads only a few journal records, so the client can stop in the middle of a message.
                }
                position = client.replayedPosition();
            }
        }
        assertEquals(offered, received);
    }

    private GossipEngine.Context context(final String name)
    {
        return TestEngines.context(directory.resolve(name)).errorHandler(errors::add)
            .option(EngineOption.DELIVERY_RING_LENGTH.key(), "1m");
    }

    private GossipEngine launch(final GossipEngine.Context context)
    {
        final GossipEngine engine = GossipEngine.launch(context);
        open.add(engine);
        return engine;
    }

    private GossipClient connect(final GossipEngine engine, final ClientContext context)
    {
        final GossipClient client = GossipClient.attach(engine.directory(), context);
        open.add(client);
        return client;
    }

    private void offer(final GossipClient client, final int length, final GossipClient polled)
    {
        final byte[] message = new byte[length];
        new SplittableRandom(offered.size()).nextBytes(message);
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        Await.until(() ->
        {
            poll(polled);
            position = client.offer(buffer, 0, length);
            return position > 0;
        }, "capacity for " + length + " bytes");
        offered.add(checksum(buffer, 0, length));
    }

    private int poll(final GossipClient client)
    {
        client.poll(this::onMessage, 10);
        return received.size();
    }

    private void onMessage(final DirectBuffer payload, final int offset, final int length, final MessageHeader header)
    {
        received.add(checksum(payload, offset, length));
    }

    private static long checksum(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        final CRC32 crc = new CRC32();
        crc.update(bytes);
        return crc.getValue() << 32 | length;
    }
}
