package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.formats.GoldenFiles;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.EngineInfo;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Compares the shared-memory formats with golden files: the engine file, a new client file, and the client's
 * publication and delivery rings after a few messages.
 */
class SharedMemoryGoldenTest
{
    private static final String FORMAT = "shared-memory";
    private static final String CLIENT_FILE = "client-7.dat";
    private static final String PUBLICATION = "publication";
    private static final String DELIVERY = "delivery";
    private static final int RING_LENGTH = 64 * 1024;
    private static final int[] TOPICS = {7, 8};
    private static final EngineInfo ENGINE =
        new EngineInfo(1, 1_700_000_000_000L, 42, 10_000_000_000L, RING_LENGTH, RING_LENGTH, 0, 0);

    @TempDir
    Path directory;

    @BeforeEach
    void requireByteOrder()
    {
        assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN, "The expected bytes are little-endian.");
    }

    @Test
    void shouldWriteGoldenFiles() throws IOException
    {
        try (EngineFile file = EngineFile.create(directory, ENGINE))
        {
            for (final EngineField field : EngineField.values())
            {
                file.fields().putLong(field.offset(), field.name().hashCode());
            }
        }
        final Map<String, byte[]> files;
        try (ClientFile file = ClientFile.create(
            directory, new ClientInfo(7, 1, RING_LENGTH, RING_LENGTH, ClientFileDescriptor.FLAG_LOCAL, TOPICS)))
        {
            files = GoldenFiles.filesOf(directory);
            offer(file);
            deliver(file.delivery());
            files.put(PUBLICATION, bytes(file.publication().buffer()));
            files.put(DELIVERY, bytes(file.delivery().buffer()));
        }

        GoldenFiles.check(FORMAT, files);
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, -1})
    void shouldServeGoldenClientFileWithAnyReservedBytes(final byte reserved) throws IOException
    {
        final Map<String, byte[]> files = GoldenFiles.read(FORMAT);
        final Path path = directory.resolve("engine");
        final FakeEngine engine = new FakeEngine(path);
        final ClientRegistry registry = engine.newRegistry(engine.protocol);
        final byte[] bytes = files.get(CLIENT_FILE);
        bytes[ClientFileDescriptor.FLAGS_OFFSET + 1] = reserved;
        Arrays.fill(
            bytes, ClientFileDescriptor.TOPIC_COUNT_OFFSET + Integer.BYTES, ClientFileDescriptor.STATE_OFFSET,
            reserved);
        Files.write(path.resolve(CLIENT_FILE), bytes);
        final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandDescriptor.LENGTH]);
        command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, 7);
        registry.onMessage(CommandDescriptor.ATTACH_TYPE_ID, command, 0, CommandDescriptor.LENGTH);

        assertEquals(1, engine.ports.size(), engine.errors.toString());
        final ClientPort client = engine.ports.get(0);
        assertTrue(client.deliversLocal());
        assertArrayEquals(TOPICS, client.topics());
        client.publications().get(0).publication().buffer().putBytes(0, files.get(PUBLICATION));
        engine.doWork();
        assertEquals("hello", new String(engine.published.get(0), StandardCharsets.US_ASCII));
        assertEquals(4, engine.published.size(), "Expected one unfragmented message and three fragments.");

        registry.close();
        engine.agent.onClose();
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, -1})
    void shouldOpenGoldenEngineFileWithAnyReservedBytes(final byte reserved) throws IOException
    {
        final byte[] bytes = GoldenFiles.read(FORMAT).get("engine.dat");
        Arrays.fill(
            bytes, EngineFileDescriptor.CONDITIONS_LENGTH_OFFSET + Integer.BYTES, EngineFileDescriptor.ACTIVITY_OFFSET,
            reserved);
        Files.write(directory.resolve("engine.dat"), bytes);
        try (EngineFile file = EngineFile.open(directory))
        {
            assertEquals(ENGINE, file.info());
            for (final EngineField field : EngineField.values())
            {
                assertEquals(field.name().hashCode(), file.get(field), field.name());
            }
        }
    }

    private static void offer(final ClientFile file)
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[PublicationDescriptor.PAYLOAD_OFFSET + 5]);
        message.putInt(PublicationDescriptor.TOPIC_OFFSET, 7);
        message.putInt(PublicationDescriptor.FLAGS_OFFSET, PublicationDescriptor.RELIABLE);
        message.putStringWithoutLengthAscii(PublicationDescriptor.PAYLOAD_OFFSET, "hello");
        assertTrue(file.publication().write(PublicationDescriptor.MESSAGE_TYPE_ID, message, 0, message.capacity()));
        final UnsafeBuffer fragmented = new UnsafeBuffer(new byte[1_900]);
        assertTrue(Fragmenter.write(
            file.publication(), 8, PublicationDescriptor.RELIABLE, fragmented, 0, fragmented.capacity()) > 0);
    }

    private static void deliver(final RingBuffer ring)
    {
        final UnsafeBuffer record = new UnsafeBuffer(new byte[100]);
        BatchFlyweight.putHeader(record, 0, 42, 1, 7, 1, 1);
        BatchFlyweight.publishedMs(record, 0, 1_700_000_000_000L);
        BatchFlyweight.entryLength(record, BatchFlyweight.HEADER_LENGTH, 2);
        record.putStringWithoutLengthAscii(BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH, "hi");
        final int length = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH + 2;
        assertTrue(ring.write(DeliveryDescriptor.BATCH_TYPE_ID, record, 0, length));
        assertTrue(ring.write(DeliveryDescriptor.BATCH_TYPE_ID | DeliveryDescriptor.LOCAL, record, 0, length));
        record.putLong(DeliveryDescriptor.GAP_ORIGIN_OFFSET, 42);
        record.putLong(DeliveryDescriptor.GAP_FIRST_OFFSET, 2);
        record.putLong(DeliveryDescriptor.GAP_LAST_OFFSET, 3);
        record.putInt(DeliveryDescriptor.GAP_CAUSE_OFFSET, DeliveryDescriptor.GAP_CAUSE_LOST);
        assertTrue(ring.write(DeliveryDescriptor.GAP_TYPE_ID, record, 0, DeliveryDescriptor.GAP_LENGTH));
        final byte[] entry = TestMembers.entry("a", "10.0.0.1:7400").value();
        record.putLong(DeliveryDescriptor.MEMBER_ID_OFFSET, 42);
        record.putLong(DeliveryDescriptor.MEMBER_LAST_SEEN_OFFSET, 1_700_000_000_000L);
        record.putInt(DeliveryDescriptor.MEMBER_EVENT_OFFSET, DeliveryDescriptor.MEMBER_LEFT);
        record.putBytes(DeliveryDescriptor.MEMBER_ENTRY_OFFSET, entry);
        assertTrue(ring.write(
            DeliveryDescriptor.MEMBER_TYPE_ID, record, 0, DeliveryDescriptor.MEMBER_ENTRY_OFFSET + entry.length));
    }

    private static byte[] bytes(final DirectBuffer buffer)
    {
        final byte[] bytes = new byte[buffer.capacity()];
        buffer.getBytes(0, bytes);
        return bytes;
    }
}
