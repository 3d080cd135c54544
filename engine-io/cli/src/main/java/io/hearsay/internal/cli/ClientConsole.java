package io.hearsay.internal.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageHandler;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.Minority;

/**
 * Runs the polling loop of a command-line tool's {@link GossipClient}. The loop ends when the work is complete,
 * standard output is closed, the engine stops or the command is interrupted.
 */
final class ClientConsole
{
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final int POLL_LIMIT = 256;
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PrintStream out;
    private final PrintWriter err;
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

    /**
     * Prints a diagnostic to standard error. Standard output is flushed first, so that earlier output appears before
     * the diagnostic.
     */
    void report(final String text)
    {
        out.flush();
        Terminal.report(err, text);
    }

    /**
     * Runs the main loop of the <code>node</code> command, which publishes input and prints received messages. The loop
     * keeps running if the embedded engine stalls temporarily. Returns the exit code.
     */
    int runNode(final GossipClient client, final MessageHandler printer, final LinePublisher publisher)
    {
        publisher.start();
        final boolean isConnected = poll(client, printer, UNLIMITED, null, true);
        publisher.stop();
        return isConnected ? 0 : fail(disconnectReason(client));
    }

    /** Prints up to <code>count</code> messages, which may be {@link #UNLIMITED}, and returns the exit code. */
    int print(final GossipClient client, final MessageHandler printer, final long count)
    {
        final boolean isConnected = poll(client, printer, count, null, false);
        if (!isConnected)
        {
            report(disconnectReason(client));
        }
        if (client.replayedPosition() >= 0)
        {
            report("Stopped at journal position " + client.replayedPosition() + ". To resume, use --from " +
                client.replayedPosition());
        }

        return isConnected ? 0 : 1;
    }

    /**
     * Waits until all input lines have been handed to the engine. Returns the command's exit code. If the engine shuts
     * down gracefully after the last line, the command still succeeds, because the engine publishes queued lines before
     * it stops.
     */
    int publish(final GossipClient client, final LinePublisher publisher)
    {
        final MessageHandler noHandler = (payload, offset, length, header) -> {};
        poll(client, noHandler, UNLIMITED, publisher, false);
        final boolean isComplete = publisher.isDone() && !publisher.hasFailed();
        publisher.stop();
        if (publisher.dropped() > 0)
        {
            report(lines(publisher.dropped()) + " dropped because of back pressure (--best-effort).");
        }
        if (isComplete && client.closeReason() == CloseReason.ENGINE_CLOSED)
        {
            return 0;
        }
        if (client.isClosed() || !client.isConnected())
        {
            return fail(disconnectReason(client) + " " + lines(publisher.accepted()) + " accepted." +
                (client.isClosed() ? "" : " The most recent lines may be lost."));
        }

        return publisher.hasFailed() ? 1 : 0;
    }

    /**
     * Waits until every live node has acknowledged the messages that the client published up to the given stream
     * position, and prints the lowest member count of those messages. Returns the command's exit code.
     */
    int awaitConfirmed(final GossipClient client, final long position)
    {
        if (position == 0)
        {
            // The input was empty, so there is no message to confirm.
            return 0;
        }

        while (!isStopped && client.isConnected() && client.unconfirmedPosition() == 0 &&
            !client.awaitConfirmed(position, CHECK_INTERVAL_NS, TimeUnit.NANOSECONDS))
        {
            // Wait in short intervals so that a signal or disconnection is noticed.
        }
        if (!isStopped && client.closeReason() == CloseReason.ENGINE_CLOSED)
        {
            // The engine's closeTimeout limits this wait.
            client.awaitConfirmed(position, Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        }
        if (client.confirmedPosition() >= position && client.unconfirmedPosition() == 0)
        {
            final int memberCount = client.memberCount(1, position);
            out.println(
                "Confirmed by " + memberCount + (memberCount == 1 ? " member" : " members") + ", including this node.");
            out.flush();
            return 0;
        }

        final String shortfall = explainTooFewMembers(client, client.unconfirmedPosition());
        if (shortfall != null)
        {
            return fail("Delivery was not confirmed: " + shortfall);
        }

        if (client.unconfirmedPosition() > 0)
        {
            return fail("Delivery was not confirmed: no other node is reachable, or a node did not acknowledge all " +
                "lines within hearsay.deliveryTimeout.");
        }
        return fail("Delivery was not confirmed. " +
            (client.isConnected() ? "The command was interrupted." : disconnectReason(client)));
    }

    /**
     * Polls the client for messages until the CLI command is finished. Returns false if the connection to the engine
     * was lost.
     *
     * @param awaited the publisher whose end finishes a command that expects no messages, or null.
     */
    private boolean poll(
        final GossipClient client,
        final MessageHandler handler,
        final long count,
        final LinePublisher awaited,
        final boolean waitsForEngine)
    {
        long remaining = count;
        boolean isReplaying = client.isReplaying();
        while (remaining > 0 && !isStopped && (awaited == null || !awaited.isDone()))
        {
            // Check whether the client is closed before polling, not after. This order guarantees a final poll after
            // the client closes, so that its last messages are printed.
            final boolean isClosed = client.isClosed();
            final int polled = client.poll(handler, (int)Math.min(POLL_LIMIT, remaining));
            remaining -= polled;
            if (isReplaying && !client.isReplaying())
            {
                isReplaying = false;
                report(
                    "Journal replay finished at position " + client.replayedPosition() +
                    ". Now printing live messages.");
            }
            if (out.checkError())
            {
                return true;
            }
            final boolean hasLostEngine = !waitsForEngine && !client.isClosed() && !client.isConnected();
            if (polled == 0 && !isStopped && (isClosed || hasLostEngine))
            {
                return false;
            }
            if (polled == 0 && awaited != null)
            {
                awaited.awaitDone(CHECK_INTERVAL_NS);
            }
            else if (polled == 0)
            {
                client.awaitDelivery(CHECK_INTERVAL_NS, TimeUnit.NANOSECONDS);
            }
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

    /** Explains why too few members have a message, or returns null if that is not the case. */
    static String explainTooFewMembers(final GossipClient client, final long position)
    {
        final EngineClient engine = (EngineClient)client;
        if (engine.field(EngineField.MISSING_MEMBERS) > engine.field(EngineField.MEMBERS))
        {
            return Minority.explain(engine::field) + ".";
        }
        final int memberCount = client.memberCount(position);
        if (memberCount == 0 || memberCount >= client.minMembers())
        {
            return null;
        }

        return "too few members acknowledged the message (" + memberCount +
            " including this node, but hearsay.minMembers is " + client.minMembers() + "). See 'hearsay members'.";
    }

    static String disconnectReason(final GossipClient client)
    {
        return client.isClosed() ? "Disconnected: " + client.closeReason().explanation() + "." :
            "The engine is not responding.";
    }

    /** Returns the options of a command's client. Each command reports a lost connection in its own words. */
    static ClientContext context()
    {
        return new ClientContext().errorHandler(ignore -> {});
    }
}
