package io.hearsay.internal.client.connection;

import java.nio.ByteBuffer;

import io.hearsay.engine.CloseReason;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.core.clients.DeliveryRingWriter;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.shm.ClientFileDescriptor;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/**
 * Stress tests that close a client connection while another thread uses it. The files are really mapped, so an access
 * after unmapping crashes the JVM and fails the test. The engine must receive every accepted message, and the client
 * must detach.
 */
public final class ConnectionLifecycleStress
{
    private static final int SMALL = 64;

    private ConnectionLifecycleStress()
    {
    }

    /** A client connection and the number of messages that it has accepted. */
    static class Connected
    {
        final StressedConnection stressed = new StressedConnection();
        final ClientConnection connection = stressed.connection;
        int accepted;

        void report(final II_Result result)
        {
            result.r1 = accepted - stressed.publish();
            result.r2 = stressed.detaches();
            stressed.release();
        }
    }

    /** One thread offers messages while another thread closes the connection. */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "all accepted messages published")
    @Outcome(expect = Expect.FORBIDDEN, desc = "lost message, or not detached")
    @State
    public static class OfferAndClose extends Connected
    {
        private final UnsafeBuffer message = new UnsafeBuffer(ByteBuffer.allocateDirect(SMALL));

        @Actor
        public void publisher()
        {
            long result = 0;
            while (result != GossipClient.CLOSED)
            {
                result = stressed.offer(message);
                accepted += result > 0 ? 1 : 0;
            }
        }

        @Actor
        public void closer()
        {
            connection.close();
        }

        @Arbiter
        public void engine(final II_Result result)
        {
            report(result);
        }
    }

    /** One thread alternately commits and aborts claims while another thread closes the connection. */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "all committed messages published")
    @Outcome(expect = Expect.FORBIDDEN, desc = "lost message, or not detached")
    @State
    public static class ClaimAndClose extends Connected
    {
        private final RingClaim claim = new RingClaim();
        /** A commit that races with the close returns false, and its message may still be published. */
        private boolean isLastUnknown;

        @Actor
        public void publisher()
        {
            boolean isPublished = false;
            while (connection.enter())
            {
                final long index = connection.main.claim(SMALL, 0, GossipClient.RELIABLE);
                if (index < 0)
                {
                    connection.exit();
                    continue;
                }

                claim.open(connection, (int)index, SMALL);
                claim.buffer().setMemory(0, SMALL, (byte)1);
                isPublished = !isPublished;
                if (isPublished)
                {
                    isLastUnknown = !claim.commit();
                    accepted += isLastUnknown ? 0 : 1;
                }
                else
                {
                    claim.abort();
                }
            }
        }

        @Actor
        public void closer()
        {
            connection.close();
        }

        @Arbiter
        public void engine(final II_Result result)
        {
            report(result);
            if (isLastUnknown && result.r1 == -1)
            {
                result.r1 = 0;
            }
        }
    }

    /** The connection closes while another thread is polling a batch of messages. */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "messages intact and in order")
    @Outcome(expect = Expect.FORBIDDEN, desc = "corrupt message, or not detached")
    @State
    public static class PollAndClose extends Connected
    {
        private long received;
        private int corrupt;

        public PollAndClose()
        {
            final DeliveryRingWriter engine = new DeliveryRingWriter(stressed.delivery());
            long written = 0;
            int count = 1;
            while (count > 0)
            {
                count = engine.writeBatch(1, written + 1, 0, 3);
                written += count;
            }
        }

        @Actor
        public void poller()
        {
            while (connection.state() != ClientFileDescriptor.STATE_CLOSED)
            {
                connection.poll(
                    (buffer, offset, length, header) ->
                    {
                        received++;
                        final boolean isIntact = header.sequence() == received && buffer.getLong(offset) == received;
                        corrupt += isIntact ? 0 : 1;
                        return ControlledMessageHandler.Action.CONTINUE;
                    },
                    2);
            }
        }

        @Actor
        public void closer()
        {
            connection.close();
        }

        @Arbiter
        public void engine(final II_Result result)
        {
            report(result);
            result.r1 = corrupt;
        }
    }

    /** The connection closes while the heartbeat thread uses it. The heartbeat thread then closes it again. */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "closed once")
    @Outcome(expect = Expect.FORBIDDEN, desc = "not detached")
    @State
    public static class HeartbeatAndClose extends Connected
    {
        @Actor
        public void heartbeat()
        {
            long nowNs = 0;
            while (connection.state() != ClientFileDescriptor.STATE_CLOSED)
            {
                connection.heartbeat(nowNs++);
                accepted += connection.isLost() && connection.closeReason() != CloseReason.NONE ? 1 : 0;
            }
            connection.close();
        }

        @Actor
        public void closer()
        {
            connection.close();
        }

        @Arbiter
        public void engine(final II_Result result)
        {
            report(result);
        }
    }

    /** The engine closes the client and deletes its file while the client closes itself. */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "detached, and with a reason if the engine was first")
    @Outcome(expect = Expect.FORBIDDEN, desc = "closed without a reason, or not detached")
    @State
    public static class CloseByBoth extends Connected
    {
        private int closedWithoutReason;

        @Actor
        public void engine()
        {
            stressed.engineEnd.state(ClientFileDescriptor.STATE_CLOSED, ClientPort.CLOSED_BY_ENGINE);
            stressed.deleteFile();
        }

        @Actor
        public void client()
        {
            final boolean isClosed = connection.state() == ClientFileDescriptor.STATE_CLOSED;
            closedWithoutReason += isClosed && connection.reason() != ClientPort.CLOSED_BY_ENGINE ? 1 : 0;
            connection.close();
            final int reason = connection.reason();
            closedWithoutReason += reason == ClientPort.CLOSED_BY_ENGINE || !isClosed && reason == 0 ? 0 : 1;
        }

        @Arbiter
        public void check(final II_Result result)
        {
            result.r1 = closedWithoutReason;
            result.r2 = stressed.detaches();
            stressed.engineEnd.close();
        }
    }

    /** The engine times out a client and skips its open claim while the client commits that claim. */
    @JCStressTest
    @Outcome(id = "1, 1", expect = Expect.ACCEPTABLE, desc = "published, and the commit succeeded")
    @Outcome(id = "0, 0", expect = Expect.ACCEPTABLE, desc = "skipped, and the commit failed")
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "published, although the commit reported failure")
    @Outcome(expect = Expect.FORBIDDEN, desc = "not published, although the commit succeeded")
    @State
    public static class CommitAndTimeout extends Connected
    {
        private final RingClaim claim = new RingClaim();
        private final int index = (int)connection.main.claim(SMALL, 0, GossipClient.RELIABLE);
        private int published;

        @Actor
        public void client()
        {
            // Only the thread that opens a claim may commit it.
            if (connection.enter())
            {
                claim.open(connection, index, SMALL);
                accepted = claim.commit() ? 1 : 0;
            }
        }

        @Actor
        public void engine()
        {
            stressed.engineEnd.state(ClientFileDescriptor.STATE_CLOSED, ClientPort.CLOSED_TIMED_OUT);
            stressed.skipClaim();
            published = stressed.publish();
        }

        @Arbiter
        public void check(final II_Result result)
        {
            connection.close();
            stressed.release();
            result.r1 = accepted;
            result.r2 = published;
        }
    }
}
