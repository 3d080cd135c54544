package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.FuzzBytes;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.CommandDescriptor;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Corrupts a running engine's command ring, and a client file before and after the client
 * attaches. The engine must keep running, keep serving its other client, and accept a new client. Each input encodes a
 * sequence of operations, which {@link #step} executes.
 */
class SharedMemoryFuzzer
{
    private static final int MAX_STEPS = 200;
    private static final int PUBLICATION = ClientFileDescriptor.PUBLICATION_RING_OFFSET;
    private static final int PADDED_RING = FuzzedEngine.RING_LENGTH + 4_096;
    private static final int[] SECTIONS = {
        0,
        ClientFileDescriptor.STATE_OFFSET,
        ClientFileDescriptor.TOPICS_OFFSET,
        PUBLICATION,
        PUBLICATION + FuzzedEngine.RING_LENGTH,
        PUBLICATION + PADDED_RING,
        PUBLICATION + PADDED_RING + FuzzedEngine.RING_LENGTH};
    private static final UnsafeBuffer MESSAGE = new UnsafeBuffer(new byte[8_192]);
    private static FuzzedEngine engine;

    private FuzzBytes bytes;
    private ClientFile client;
    private boolean isAttachRequested;

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldSurviveCorruptSharedMemory(final byte[] input) throws IOException
    {
        if (engine == null)
        {
            engine = new FuzzedEngine();
        }
        bytes = new FuzzBytes(input);
        client = null;
        isAttachRequested = false;
        for (int i = 0; i < MAX_STEPS && !bytes.isEmpty(); i++)
        {
            step(bytes.nextByte());
        }
        engine.step(1);
        leave();
        engine.checkServes();
    }

    private void step(final int choice) throws IOException
    {
        if (client == null)
        {
            createClient(choice);
        }

        switch (choice & 15)
        {
            case 1, 2 -> attach();
            case 3, 4, 5 -> corrupt(SECTIONS[(choice >> 4) % SECTIONS.length]);
            case 6, 7 -> command(choice >> 4);
            case 8 -> corruptCommands(choice >> 4);
            case 9, 10 -> publish(choice >> 4);
            case 11 -> truncate();
            case 12 -> client.detach();
            case 14 -> leave();
            default -> engine.step(1L << 2 * (choice >> 4));
        }
    }

    private void createClient(final int choice) throws IOException
    {
        final int[] topics = (choice & 0x30) == 0 ? null : new int[choice >> 4 & 3];
        client = ClientFile.create(
            engine.directory, FuzzedEngine.clientInfo(engine.newClientId(), choice & 7, topics));
        isAttachRequested = false;
    }

    private void attach()
    {
        isAttachRequested = true;
        engine.command(CommandDescriptor.ATTACH_TYPE_ID, client.id());
    }

    private void corrupt(final int section) throws IOException
    {
        final int offset = bytes.nextByte() * 8;
        final byte[] data = bytes.next(1 + bytes.below(32));
        try (FileChannel channel = channel())
        {
            if (channel != null && section + offset + data.length <= channel.size())
            {
                channel.write(ByteBuffer.wrap(data), section + offset);
            }
        }
    }

    /**
     * Truncates the client file only if the engine has not mapped it, because truncating a mapped file causes a SIGBUS.
     */
    private void truncate() throws IOException
    {
        final int length = bytes.nextShort() * 4;
        try (FileChannel channel = channel())
        {
            if (!isAttachRequested && channel != null)
            {
                client.close(); // Windows cannot truncate a mapped file.
                channel.truncate(Math.min(length, channel.size() - 1));
                attach();
                engine.step(1);
                client = null;
            }
        }
    }

    private FileChannel channel() throws IOException
    {
        final Path path = engine.directory.resolve(ClientFileDescriptor.fileName(client.id()));
        return path.toFile().exists() ? FileChannel.open(path, StandardOpenOption.WRITE) : null;
    }

    private void publish(final int choice)
    {
        try
        {
            if ((choice & 8) != 0)
            {
                client.publication().tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, 8 << (choice & 7));
                return;
            }
            client.publication().write(
                PublicationDescriptor.MESSAGE_TYPE_ID, MESSAGE, 0,
                PublicationDescriptor.PAYLOAD_OFFSET + (4 << choice));
        }
        catch (final IndexOutOfBoundsException | IllegalArgumentException | IllegalStateException ignore)
        {
            // The hostile client has corrupted its publication ring.
        }
    }

    private void command(final int choice)
    {
        engine.command(choice == 0 ? 1 + bytes.nextByte() : 1 + choice % 3, bytes.next(bytes.below(40)), choice * 2);
    }

    private void corruptCommands(final int choice)
    {
        final var buffer = engine.file.commands().buffer();
        final int capacity = engine.file.commands().capacity();
        final int head = (int)engine.file.commands().consumerPosition() & capacity - 8;
        switch (choice & 3)
        {
            case 0 -> buffer.putInt(head, number(capacity));
            case 1 -> buffer.putInt(head + 4, number(capacity));
            case 2 -> buffer.putLong(capacity + RingBufferDescriptor.TAIL_POSITION_OFFSET, position());
            default -> buffer.putLong(capacity + RingBufferDescriptor.HEAD_POSITION_OFFSET, position());
        }
    }

    private int number(final int capacity)
    {
        final int choice = bytes.nextByte();
        if (choice < 128)
        {
            return choice - 64;
        }
        return choice < 160 ? capacity - (choice & 31) : bytes.nextInt();
    }

    private long position()
    {
        final int choice = bytes.nextByte();
        return choice < 128 ? engine.file.commands().consumerPosition() + 8 * (choice - 64) : bytes.nextLong();
    }

    private void leave() throws IOException
    {
        if (client != null)
        {
            client.detach();
            engine.step(1);
            engine.step(1);
            client.delete();
            client.close();
            client = null;
        }
    }

    static List<byte[]> seeds()
    {
        final List<byte[]> seeds = new ArrayList<>();
        seeds.add(new byte[0]);
        for (int kind = 3; kind < 15; kind++)
        {
            for (int i = 0; i < 7; i += 2)
            {
                final byte change = (byte)(kind | i << 4);
                seeds.add(new byte[]{0x19, change, 2, 4, 1, 2, 3, 4, 1, 0x20, 0x39, 0x50, 0x41, 0x20});
                seeds.add(new byte[]{
                    1, 0x20, 0x39, change, 2, 4, 1, 2, 3, 4, 0x20, 0x49, 0x50, change, 1, 2, 3, 4, 5, 0x30});
            }
        }
        for (int operation = 1; operation <= 10; operation++)
        {
            seeds.add(new byte[]{
                7, (byte)operation, 11, 'A', 'E', 'S', '-', '2', '5', '6', '-', 'G', 'C', 'M', 0x20, 0x20});
            seeds.add(new byte[]{7, (byte)operation, 4, '/', 'a', '/', 'b', 0x20, 0x20});
        }
        return seeds;
    }
}
