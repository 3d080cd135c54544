package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.launch.TestInputs;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;
import org.openjdk.jcstress.infra.results.II_Result;

/**
 * Stress tests that close a complete engine and its clients concurrently, while their background threads are running.
 */
public final class CloseEngineStress
{
    private static final int SMALLEST = 64 * 1024;
    private static final int MESSAGE_LENGTH = 40;

    /** The length of a message in the publication ring, including the message and record headers. */
    private static final int RECORD_LENGTH = 56;

    private CloseEngineStress()
    {
    }

    /** A running engine in a temporary directory. */
    static class Launched
    {
        final Path parent = newParent();
        final GossipEngine engine;
        volatile int errorCount;

        Launched()
        {
            engine = GossipEngine.launch(TestInputs.seed(TestEngines.emptyContext(), 1)
                .bind("127.0.0.1:0").directory(parent.resolve("node")).nodeName("node").insecure(true)
                .option(EngineOption.LOG_LENGTH.key(), String.valueOf(SMALLEST))
                .option(EngineOption.PUBLICATION_RING_LENGTH.key(), String.valueOf(SMALLEST))
                .option(EngineOption.DELIVERY_RING_LENGTH.key(), String.valueOf(SMALLEST))
                .discovery().errorHandler(this::onError));
        }

        private static Path newParent()
        {
            try
            {
                final Path memory = Path.of("/dev/shm");
                return Files.isWritable(memory) ?
                    Files.createTempDirectory(memory, "hearsay-stress-") : Files.createTempDirectory("hearsay-stress-");
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }

        private synchronized void onError(final Throwable ex)
        {
            ex.printStackTrace();
            errorCount++;
        }

        long count(final CounterDescriptor counter)
        {
            return engine.counter(counter.label());
        }

        /** Counts the files that the engine and its clients did not delete, and then removes the directory. */
        int filesLeft()
        {
            try (Stream<Path> left = Files.walk(parent))
            {
                return (int)left.filter(Files::isRegularFile).filter(path -> !path.endsWith("lock")).count();
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
            finally
            {
                IoUtil.delete(parent.toFile(), true);
            }
        }
    }

    /** A running engine with one attached client. */
    static class WithClient extends Launched
    {
        final GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true));
        private final UnsafeBuffer message = new UnsafeBuffer(ByteBuffer.allocateDirect(MESSAGE_LENGTH));
        private long accepted;
        private long received;
        private long lastSequence;
        private int corrupt;

        final void publishUntilClosed()
        {
            long result = 0;
            while (result != GossipClient.CLOSED && result != GossipClient.NOT_CONNECTED)
            {
                message.putLong(0, accepted + 1);
                result = client.offer(message, 0, MESSAGE_LENGTH);
                accepted += result > 0 ? 1 : 0;
                client.poll(this::onMessage, 10);
            }
        }

        private void onMessage(
            final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
        {
            received++;
            // Member entries also use sequences, so a counter in the payload detects losses and duplicates.
            final boolean isNext = length == MESSAGE_LENGTH && buffer.getLong(offset) == received;
            corrupt += isNext && header.sequence() > lastSequence ? 0 : 1;
            lastSequence = header.sequence();
        }

        /** Returns the number of accepted messages that were neither published nor counted as abandoned. */
        final int unaccounted()
        {
            final long abandoned = count(CounterDescriptor.PUBLICATIONS_ABANDONED) / RECORD_LENGTH;
            final long published =
                Math.max(0, count(CounterDescriptor.MESSAGES_PUBLISHED) - TestEngines.STARTUP_MESSAGES);
            return (int)Math.max(0, accepted - published - abandoned);
        }

        final int corrupt()
        {
            return corrupt + errorCount;
        }
    }

    /** The engine closes while a client publishes and polls. */
    @JCStressTest
    @Outcome(id = "0, 0, 0", expect = Expect.ACCEPTABLE, desc = "all messages published or counted as abandoned")
    @Outcome(expect = Expect.FORBIDDEN, desc = "uncounted loss, corrupt message or leaked file")
    @State
    public static class OfferAndEngineClose extends WithClient
    {
        @Actor
        public void application()
        {
            publishUntilClosed();
        }

        @Actor
        public void closer()
        {
            engine.close();
        }

        @Arbiter
        public void check(final III_Result result)
        {
            // The application stops polling once its offers fail, so it may leave a backlog unread.
            final boolean isNotified =
                client.closeReason() == CloseReason.ENGINE_CLOSED || client.closeReason() == CloseReason.SLOW_CONSUMER;
            client.close();
            result.r1 = unaccounted();
            result.r2 = corrupt() + (isNotified ? 0 : 100);
            result.r3 = filesLeft();
        }
    }

    /** A client is closed while it publishes. Every accepted message must still be published. */
    @JCStressTest
    @Outcome(id = "0, 0, 0", expect = Expect.ACCEPTABLE, desc = "all accepted messages published")
    @Outcome(expect = Expect.FORBIDDEN, desc = "lost message, corrupt message or leaked file")
    @State
    public static class OfferAndClientClose extends WithClient
    {
        @Actor
        public void application()
        {
            publishUntilClosed();
        }

        @Actor
        public void closer()
        {
            client.close();
        }

        @Arbiter
        public void check(final III_Result result)
        {
            Await.until(() -> unaccounted() == 0, "the engine to read the accepted messages");
            result.r1 = (int)count(CounterDescriptor.PUBLICATIONS_ABANDONED);
            engine.close();
            result.r2 = corrupt();
            result.r3 = filesLeft();
        }
    }

    /** Two threads close both the engine and the client, in opposite orders. */
    @JCStressTest
    @Outcome(id = "0, 0", expect = Expect.ACCEPTABLE, desc = "closed without leaking files")
    @Outcome(expect = Expect.FORBIDDEN, desc = "error, incomplete close or leaked file")
    @State
    public static class CloseAndClose extends WithClient
    {
        @Actor
        public void application()
        {
            engine.close();
            client.close();
        }

        @Actor
        public void closer()
        {
            client.close();
            engine.close();
        }

        @Arbiter
        public void check(final II_Result result)
        {
            result.r1 = corrupt() + (client.isClosed() && engine.isClosed() ? 0 : 1);
            result.r2 = filesLeft();
        }
    }

    /** Clients connect and disconnect while the engine closes. */
    @JCStressTest
    @Outcome(id = "0, 0", expect = Expect.ACCEPTABLE, desc = "clients attached or rejected, no leaked files")
    @Outcome(expect = Expect.FORBIDDEN, desc = "error or leaked file")
    @State
    public static class AttachAndEngineClose extends Launched
    {
        private boolean isStopped;

        @Actor
        public void application()
        {
            final ClientContext context = new ClientContext().attachTimeoutNs(TimeUnit.MILLISECONDS.toNanos(1));
            while (!isStopped)
            {
                try (GossipClient client = GossipClient.attach(engine.directory(), context))
                {
                    client.isConnected();
                }
                catch (final IllegalStateException ex)
                {
                    isStopped = true;
                }
            }
        }

        @Actor
        public void closer()
        {
            engine.close();
        }

        @Arbiter
        public void check(final II_Result result)
        {
            result.r1 = errorCount;
            result.r2 = filesLeft();
        }
    }
}
