package io.hearsay.internal.tcp;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import com.code_intelligence.jazzer.junit.FuzzTest;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.provider.MethodSource;

import static io.hearsay.internal.tcp.TcpFixture.data;
import static io.hearsay.internal.tcp.TcpFixture.frames;
import static io.hearsay.internal.tcp.TcpFixture.preamble;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Decodes arbitrary bytes in reads of random lengths, and compares the frames with those of a simple parser. The frames
 * of a valid connection are then queued and written in random pieces, which must reproduce the bytes.
 */
class FramingFuzzer
{
    private static final ByteBuffer INVALID = ByteBuffer.allocate(0);

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldFindTheSameFramesHoweverTheBytesAreSplit(final byte[] input) throws IOException
    {
        final SplittableRandom random = new SplittableRandom(Arrays.hashCode(input));
        final List<ByteBuffer> frames = parse(input);

        assertEquals(frames, decode(new SplittingChannel(input, random), random));

        frames.remove(INVALID);
        final InetSocketAddress sender =
            frames.isEmpty() ? null : Framing.preambleAddress(new UnsafeBuffer(frames.get(0).array()), 0);
        if (sender != null)
        {
            assertArrayEquals(
                frames(frames.stream().map(ByteBuffer::array).toArray(byte[][]::new)),
                encode(sender, frames.subList(1, frames.size()), new SplittingChannel(input, random)));
        }
    }

    static List<byte[]> seeds()
    {
        final byte[] preamble = preamble("10.0.0.5:7400");
        final List<byte[]> seeds = new ArrayList<>(List.of(
            new byte[0], "GET / HTTP/1.1".getBytes(), frames(preamble), frames(data(1, 38)), frames(preamble, preamble),
            frames(preamble, data(1, 8_193)), frames(preamble("[fd00::5]:1"), data(1, 38), data(2, 37))));
        for (int i = 0; i < 20; i++)
        {
            final byte[] stream = frames(preamble, data(i, 38 + i), data(2, 8_192), data(3, 8_192 - i), data(4, 1_400));
            seeds.add(Arrays.copyOf(stream, stream.length - i / 2));
        }
        return seeds;
    }

    private static List<ByteBuffer> parse(final byte[] input)
    {
        final List<ByteBuffer> frames = new ArrayList<>();
        for (final ByteBuffer bytes = ByteBuffer.wrap(input); bytes.remaining() >= 2;)
        {
            final byte[] content = new byte[bytes.getChar()];
            if (frames.isEmpty() ? content.length != 26 : content.length < 38 || content.length > 8_192)
            {
                frames.add(INVALID);
                break;
            }
            if (bytes.remaining() < content.length)
            {
                break;
            }
            bytes.get(content);
            frames.add(ByteBuffer.wrap(content));
        }
        return frames;
    }

    private static List<ByteBuffer> decode(final ByteChannel channel, final SplittableRandom random) throws IOException
    {
        final UnsafeBuffer shared = new UnsafeBuffer(ByteBuffer.allocate(Framing.MAX_FRAME_LENGTH + 100));
        final FrameDecoder decoder = new FrameDecoder(shared);
        final List<ByteBuffer> frames = new ArrayList<>();
        for (int count = decoder.read(channel); count >= 0; count = decoder.read(channel))
        {
            int length = count == 0 ? FrameDecoder.INCOMPLETE : decoder.next();
            for (; length >= 0; length = decoder.next())
            {
                final byte[] content = new byte[length];
                shared.getBytes(decoder.position() - length, content);
                frames.add(ByteBuffer.wrap(content));
            }
            if (length == FrameDecoder.INVALID)
            {
                frames.add(INVALID);
                break;
            }
            shared.setMemory(0, shared.capacity(), (byte)random.nextInt()); // Another connection uses the buffer.
        }
        return frames;
    }

    private static byte[] encode(
        final InetSocketAddress sender, final List<ByteBuffer> packets, final SplittingChannel channel)
        throws IOException
    {
        final FrameQueue queue = new FrameQueue(Framing.MAX_FRAME_LENGTH + 2_000);
        queue.preamble(sender);
        for (final ByteBuffer packet : packets)
        {
            while (!queue.hasSpaceFor(packet.capacity()))
            {
                queue.write(channel);
            }
            queue.add(new UnsafeBuffer(packet), 0, packet.capacity());
        }
        while (!queue.isEmpty())
        {
            queue.write(channel);
        }
        assertEquals(0, queue.discard());
        return channel.written.toByteArray();
    }

    /** Transfers a random number of bytes per call, which is often small and can be 0. */
    private static final class SplittingChannel implements ByteChannel
    {
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();
        private final ByteBuffer unread;
        private final SplittableRandom random;

        SplittingChannel(final byte[] input, final SplittableRandom random)
        {
            unread = ByteBuffer.wrap(input);
            this.random = random;
        }

        @Override
        public int read(final ByteBuffer target)
        {
            if (!unread.hasRemaining())
            {
                return -1;
            }
            final byte[] bytes = take(unread, target.remaining());
            target.put(bytes);
            return bytes.length;
        }

        @Override
        public int write(final ByteBuffer source)
        {
            final byte[] bytes = take(source, source.remaining());
            written.writeBytes(bytes);
            return bytes.length;
        }

        @Override
        public boolean isOpen()
        {
            return true;
        }

        @Override
        public void close()
        {
        }

        private byte[] take(final ByteBuffer source, final int limit)
        {
            final int length = random.nextInt(2 << random.nextInt(14));
            final byte[] bytes = new byte[Math.min(length, Math.min(limit, source.remaining()))];
            source.get(bytes);
            return bytes;
        }
    }
}
