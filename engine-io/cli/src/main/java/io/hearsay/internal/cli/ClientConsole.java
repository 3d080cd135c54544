package io.hearsay.internal.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.CloseReason;
import io.hearsay.GossipClient;
import io.hearsay.MessageHandler;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** Polls the client of a command until the work is done, nobody reads, or engine or command are stopped. */
final class ClientConsole
{
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final int POLL_LIMIT = 256;
    private static final long LOOK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PrintStream out;
    private final PrintWriter err;
    private final IdleStrategy idleStrategy =
        new BackoffIdleStrategy(10, 5, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(1));
    private volatile boolean isStopped;

    ClientConsole(final PrintStream out, final PrintWriter err)
    {
        this.out = out;
        this.err = err;
    }

    void stop()
    {
        isStopped = true;
    }

    /** Print on standard error, after what was printed before. */
    void report(final String text)
    {
        out.flush();
        Terminal.report(err, text);
    }

    /** Publish and print, for a node: a stalled engine of this process is no reason to end. Returns the exit code. */
    int runNode(final GossipClient client, final MessageHandler printer, final LinePublisher publisher)
    {
        publisher.start();
        final boolean isServed = poll(client, printer, UNLIMITED, () -> false, true);
        publisher.stop();
        return isServed ? 0 : fail(reasonOfEnd(client));
    }

    /** Print a number of messages, or {@link #UNLIMITED}. Returns the exit code. */
    int print(final GossipClient client, final MessageHandler printer, final long count)
    {
        final boolean isReplay = client.isReplaying();
        final boolean isServed = poll(client, printer, count, () -> false, false);
        if (!isServed)
        {
            report(reasonOfEnd(client));
        }
        if (isReplay && client.isReplaying())
        {
            report("ended at position " + client.replayedPosition() + " of the journal: continue with --from " +
                client.replayedPosition());
        }

        return isServed ? 0 : 1;
    }

    /** Wait until the engine has accepted all lines, which it publishes even while it closes. Returns the exit code. */
    int publish(final GossipClient client, final LinePublisher publisher)
    {
        final MessageHandler noHandler = (payload, offset, length, header) -> {};
        poll(client, noHandler, UNLIMITED, () -> publisher.isDone, false);
        final boolean isComplete = publisher.isDone && !publisher.hasFailed;
        publisher.stop();
        if (publisher.dropped > 0)
        {
            report(lines(publisher.dropped) + " dropped: best effort, and there was no room");
        }
        if (isComplete && client.closeReason() == CloseReason.ENGINE_CLOSED)
        {
            return 0;
        }
        if (client.isClosed() || !client.isConnected())
        {
            return fail(reasonOfEnd(client) + "; " + lines(publisher.accepted) + " accepted" +
                (client.isClosed() ? "" : ", the last of them may be lost"));
        }

        return publisher.hasFailed ? 1 : 0;
    }

    /** Wait until every live node has all messages up to a position. Returns the exit code. */
    int awaitConfirmed(final GossipClient client, final long position)
    {
        while (!isStopped && client.isConnected() && client.unconfirmedPosition() == 0 &&
            !client.awaitConfirmed(position, LOOK_INTERVAL_NS))
        {
            // look again whether there is a reason to end
        }
        if (client.confirmedPosition() >= position && client.unconfirmedPosition() == 0)
        {
            return 0;
        }

        return fail(client.unconfirmedPosition() > 0 ?
            "not confirmed: no other node is there, or one that is did not confirm all lines within deliveryTimeout" :
            "not confirmed: " + (client.isConnected() ? "interrupted" : reasonOfEnd(client)));
    }

    /** Poll to the end. False if the engine is gone. */
    private boolean poll(
        final GossipClient client,
        final MessageHandler handler,
        final long count,
        final BooleanSupplier isDone,
        final boolean isPatient)
    {
        long left = count;
        boolean isReplaying = client.isReplaying();
        while (left > 0 && !isStopped && !isDone.getAsBoolean())
        {
            // Read before the poll, so that what was delivered before the engine closed this client is printed.
            final boolean isClosed = client.isClosed();
            final int polled = client.poll(handler, (int)Math.min(POLL_LIMIT, left));
            left -= polled;
            if (isReplaying && !client.isReplaying())
            {
                isReplaying = false;
                report("the journal is printed up to position " + client.replayedPosition() + ", what follows is live");
            }
            if (out.checkError())
            {
                return true;
            }
            if (polled == 0 && !isStopped &&
                (isClosed || !isPatient && !client.isClosed() && !client.isConnected()))
            {
                return false;
            }
            idleStrategy.idle(polled);
        }

        out.flush();
        return true;
    }

    private int fail(final String reason)
    {
        report(reason);
        return 1;
    }

    private static String lines(final long count)
    {
        return count == 1 ? "1 line was" : count + " lines were";
    }

    static String reasonOfEnd(final GossipClient client)
    {
        return client.isClosed() ? client.closeReason().explanation() : "the engine no longer responds";
    }
}
