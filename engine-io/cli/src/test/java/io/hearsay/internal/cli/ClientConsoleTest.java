package io.hearsay.internal.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.member.MemberSnapshot;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the client side of the publish, tail and node commands against in-process engines.
 */
@Tag("ci")
@Timeout(60)
class ClientConsoleTest
{
    private static final TopicArgument TOPIC = new TopicArgument(5, null);

    @TempDir
    Path directory;

    private final StringWriter errors = new StringWriter();
    private final PrintWriter err = new LineFeedWriter(errors);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private GossipEngine.Context context(final String name, final String... peers)
    {
        return TestEngines.context(directory.resolve(name)).discovery(peers);
    }

    private LinePublisher publisher(final GossipClient client, final String text, final boolean isBestEffort)
    {
        return new LinePublisher(
            new ByteArrayInputStream(text.getBytes(UTF_8)),
            client,
            new LinePublisher.Options(
                TOPIC, isBestEffort ? GossipClient.BEST_EFFORT : GossipClient.RELIABLE, false, false),
            err);
    }

    private LinePublisher wholePublisher(final GossipClient client, final String text)
    {
        return new LinePublisher(
            new ByteArrayInputStream(text.getBytes(UTF_8)),
            client,
            new LinePublisher.Options(TopicArgument.DEFAULT, GossipClient.RELIABLE, false, true),
            err);
    }

    /** Prints the given number of messages. This method has no timeout and blocks if fewer messages arrive. */
    private int tail(final GossipClient client, final boolean isJson, final long count)
    {
        final PrintStream stream = new PrintStream(out);
        final MessagePrinter printer = new MessagePrinter(stream, err, isJson, false);
        return new ClientConsole(stream, err).print(client, printer, count);
    }

    private static void publish(final GossipClient client, final String... texts)
    {
        for (final String text : texts)
        {
            final UnsafeBuffer message = new UnsafeBuffer(text.getBytes(UTF_8));
            Await.until(() -> client.offer(message, 0, message.capacity(), 5) > 0, "the end of back pressure");
        }
    }

    @Test
    void shouldDeliverMessagesReceivedBeforeAttach()
    {
        try (GossipEngine a = GossipEngine.launch(context("a"));
            GossipEngine b = GossipEngine.launch(context("b", a.localAddress()));
            GossipClient publisher = GossipClient.attach(b.directory()))
        {
            publish(publisher, "early");
            Await.until(() -> a.counter("messages-by-push") +
                a.counter("messages-by-pull") > 0, "the message");
            try (GossipClient client = NodeCommand.attach(a, (origin, first, last, cause) -> {}, (event, member) -> {}))
            {
                publish(publisher, "late");
                final MessagePrinter printer = new MessagePrinter(new PrintStream(out), err, false, false);
                Await.until(() -> client.poll(printer, 1) > 0, "a message");
                assertEquals("early\n", out.toString(UTF_8));
            }
        }
    }

    @Test
    void shouldNotBlockPublishersWhenOutputIsUnread()
    {
        final int logLength = 64 * 1024;
        try (GossipEngine a = GossipEngine.launch(context("a").logLength(logLength));
            GossipEngine b = GossipEngine.launch(context("b", a.localAddress()).logLength(logLength));
            GossipClient publisher = GossipClient.attach(b.directory());
            GossipClient client = NodeCommand.attach(a, (origin, first, last, cause) -> {}, (event, member) -> {}))
        {
            assertTrue(b.awaitMembers(2, 30, TimeUnit.SECONDS));
            for (int i = 0; i < 6_000; i++) // The total size exceeds the delivery ring and the log.
            {
                publish(publisher, "x".repeat(1_000));
            }
            assertTrue(client.isConnected());
        }
    }

    @Test
    void shouldPublishAcceptedLinesAfterClientCloses()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a").externalAgent(true)))
        {
            final AgentInvoker invoker = new AgentInvoker(Throwable::printStackTrace, null, engine.agent());
            invoker.start();
            try (GossipClient client =
                GossipClient.attach(engine.directory(), new ClientContext().engineInvoker(invoker)))
            {
                final LinePublisher publisher = publisher(client, "one\ntwo", false);
                publisher.run();

                assertEquals(0, new ClientConsole(new PrintStream(out), err).publish(client, publisher));
                assertEquals(2, publisher.accepted());
                assertTrue(engine.counter("messages-published") <= TestEngines.STARTUP_MESSAGES);
            }
            invoker.close();
            assertEquals(2 + TestEngines.STARTUP_MESSAGES, engine.counter("messages-published"));
        }
    }

    @Test
    void shouldWaitForBackgroundPublisher()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a"));
            GossipClient client = GossipClient.attach(engine.directory()))
        {
            final LinePublisher publisher = publisher(client, "x\n".repeat(10_000), false);
            new Thread(publisher).start();

            assertEquals(0, new ClientConsole(new PrintStream(out), err).publish(client, publisher));
            Await.until(
                () -> engine.counter("messages-published") == 10_000 + TestEngines.STARTUP_MESSAGES,
                "publication of all accepted lines");
            assertEquals("", errors.toString());
        }
    }

    @Test
    void shouldWaitForConfirmationOfAllLines()
    {
        final GossipEngine a = GossipEngine.launch(context("a"));
        try (GossipEngine b = GossipEngine.launch(context("b", a.localAddress()));
            GossipClient client = GossipClient.attach(b.directory(), new ClientContext().publishOnly(true)))
        {
            final LinePublisher publisher = publisher(client, "x\n".repeat(1_000), false);
            publisher.run();

            assertEquals(0, new ClientConsole(new PrintStream(out), err).awaitConfirmed(client, publisher.position()));
            assertTrue(a.counter("messages-by-push") + a.counter("messages-by-pull") >= 1_000);

            final LinePublisher whole = wholePublisher(client, "x\n".repeat(100_000));
            whole.run();
            assertEquals(1, whole.accepted());
            assertEquals(0, new ClientConsole(new PrintStream(out), err).awaitConfirmed(client, whole.position()));

            a.close();
            final LinePublisher isolated = publisher(client, "after the peer left", false);
            isolated.run();
            assertEquals(0, new ClientConsole(new PrintStream(out), err).awaitConfirmed(client, isolated.position()));
        }
    }

    @Test
    void shouldPrintMemberCountUnlessInputIsEmpty()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a"));
            GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().publishOnly(true)))
        {
            for (final String input : List.of("", "one\ntwo\n"))
            {
                final LinePublisher publisher = publisher(client, input, false);
                publisher.run();
                assertEquals(
                    0, new ClientConsole(new PrintStream(out), err).awaitConfirmed(client, publisher.position()));
            }

            assertEquals(List.of("Confirmed by 1 member, including this node."), out.toString().lines().toList());
        }
    }

    @Test
    void shouldReportBothNumbersWhenTooFewMembersAcknowledge()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a").minMembers(2).errorHandler(error -> {}));
            GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().publishOnly(true)))
        {
            final LinePublisher publisher = publisher(client, "x", false);
            publisher.run();

            assertEquals(1, new ClientConsole(new PrintStream(out), err).awaitConfirmed(client, publisher.position()));
            assertTrue(
                errors.toString().contains("(1 including this node, but hearsay.minMembers is 2)"), errors.toString());
        }
    }

    @Test
    void shouldWaitForConfirmationWhileTheEngineCloses() throws Exception
    {
        try (GossipEngine a = GossipEngine.launch(context("a").externalAgent(true));
            GossipEngine b = GossipEngine.launch(context("b", a.localAddress()).externalAgent(true)
                .option(EngineOption.PEER_TIMEOUT.key(), "30s").option(EngineOption.CLOSE_TIMEOUT.key(), "30s"));
            AgentInvoker both =
                new AgentInvoker(Throwable::printStackTrace, null, new CompositeAgent(b.agent(), a.agent())))
        {
            both.start();
            try (GossipClient client = b.newClient(new ClientContext().publishOnly(true).engineInvoker(both)))
            {
                assertTrue(client.awaitMembers(2, 30, TimeUnit.SECONDS));
                final LinePublisher publisher = publisher(client, "last", false);
                publisher.run();
                b.requestClose();
                while (!client.isClosed())
                {
                    b.agent().doWork();
                }

                assertEquals(
                    0, new ClientConsole(new PrintStream(out), err).awaitConfirmed(client, publisher.position()));
            }
        }
    }

    @Test
    void shouldNotConfirmWhenNoSeedResponds()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a", "127.0.0.1:9")
            .option(EngineOption.DELIVERY_TIMEOUT.key(), EngineOption.DELIVERY_TIMEOUT.min() + "ns")
            .errorHandler(error -> {}));
            GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().publishOnly(true)))
        {
            final LinePublisher isolated = publisher(client, "lost", false);
            isolated.run();
            assertEquals(1, new ClientConsole(new PrintStream(out), err).awaitConfirmed(client, isolated.position()));
            assertEquals(
                "hearsay: Delivery was not confirmed: no other node is reachable, or a node did not acknowledge all " +
                "lines within hearsay.deliveryTimeout.\n", errors.toString());
        }
    }

    @Test
    void shouldRemoveACarriageReturnOnlyBeforeALineFeed()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a"));
            GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true)))
        {
            publisher(client, "a\r\nb\r", false).run();

            final PrintStream stream = new PrintStream(out);
            assertEquals(0, new ClientConsole(stream, err).print(client, MessagePrinter.raw(stream, err), 2));
            assertEquals("ab\r", out.toString(UTF_8));
        }
    }

    @Test
    void shouldPublishAllOfTheInputAsOneMessage()
    {
        final String text = "first line\r\n" + "x".repeat(100_000) + "\n";
        try (GossipEngine engine = GossipEngine.launch(context("a"));
            GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true)))
        {
            for (final String input : List.of(text, ""))
            {
                final LinePublisher publisher = wholePublisher(client, input);
                publisher.run();
                assertEquals(1, publisher.accepted());
            }
            final PrintStream stream = new PrintStream(out);
            assertEquals(0, new ClientConsole(stream, err).print(client, MessagePrinter.raw(stream, err), 2));
            assertEquals(text, out.toString(UTF_8));
        }
    }

    @Test
    void shouldPublishTheSameLinesHoweverTheInputArrives()
    {
        final String longLine = "x".repeat(70_000);
        final byte[] text = ("a\r\n\n" + longLine + "\r\nlast").getBytes(UTF_8);
        try (GossipEngine engine = GossipEngine.launch(context("a"));
            GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true)))
        {
            for (final int maxReadLength : List.of(1, 2, 1_000, text.length))
            {
                final ByteArrayInputStream input = new ByteArrayInputStream(text)
                {
                    @Override
                    public int read(final byte[] bytes, final int offset, final int length)
                    {
                        return super.read(bytes, offset, Math.min(length, maxReadLength));
                    }
                };
                final LinePublisher.Options options =
                    new LinePublisher.Options(TOPIC, GossipClient.RELIABLE, false, false);
                new LinePublisher(input, client, options, err).run();
                final PrintStream stream = new PrintStream(out);
                out.reset();

                assertEquals(0, new ClientConsole(stream, err).print(client, MessagePrinter.raw(stream, err), 4));
                assertEquals("a" + longLine + "last", out.toString(UTF_8));
            }
        }
    }

    @Test
    void shouldFailForALineThatIsTooLong()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a"));
            GossipClient client = GossipClient.attach(engine.directory()))
        {
            final LinePublisher publisher =
                publisher(client, "x".repeat(1 << 20) + "\r\n" + "x".repeat((1 << 20) + 1) + "\nshort", false);
            publisher.run();

            assertEquals(1, new ClientConsole(new PrintStream(out), err).publish(client, publisher));
            assertEquals(2, publisher.accepted());
            assertEquals(
                "hearsay: Skipped line 2: 1048577 bytes exceed the maximum message length of 1048576. Split the " +
                "input into shorter messages.\n",
                errors.toString());
        }
    }

    @Test
    void shouldFailWhenInputThreadTerminates()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a"));
            GossipClient client = GossipClient.attach(engine.directory()))
        {
            final InputStream in = new InputStream()
            {
                @Override
                public int read()
                {
                    throw new OutOfMemoryError("Java heap space");
                }
            };
            final LinePublisher publisher = new LinePublisher(
                in, client, new LinePublisher.Options(TOPIC, GossipClient.RELIABLE, false, false), err);
            publisher.start();

            assertEquals(1, new ClientConsole(new PrintStream(out), err).publish(client, publisher));
            Await.until(() -> errors.toString().endsWith(
                "Java heap space: standard input is no longer published.\n"), "the error report");
        }
    }

    @Test
    void shouldDropBestEffortLinesUnderBackPressure()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a").externalAgent(true)))
        {
            final AgentInvoker invoker = new AgentInvoker(Throwable::printStackTrace, null, engine.agent());
            invoker.start();
            try (GossipClient client =
                GossipClient.attach(engine.directory(),
                    new ClientContext().engineInvoker(invoker).publicationRingLength(64 * 1024)))
            {
                final LinePublisher publisher = publisher(client, ("y".repeat(8_000) + "\n").repeat(20), true);
                publisher.run();
                assertEquals(20, publisher.accepted() + publisher.dropped());
                assertTrue(publisher.dropped() > 0, "No line was dropped");
                assertFalse(publisher.hasFailed());

                assertEquals(0, new ClientConsole(new PrintStream(out), err).publish(client, publisher));
                assertEquals("hearsay: " + publisher.dropped() +
                    " lines were dropped because of back pressure (--best-effort).\n", errors.toString());
            }
            invoker.close();
        }
    }

    @Test
    void shouldReportClosedEngine()
    {
        final GossipEngine engine = GossipEngine.launch(context("a"));
        try (GossipClient client = GossipClient.attach(engine.directory()))
        {
            final LinePublisher complete = publisher(client, "in time\n", false);
            complete.run();
            engine.close();
            assertEquals(0, new ClientConsole(new PrintStream(out), err).publish(client, complete));
            assertEquals("", errors.toString());

            final LinePublisher late = publisher(client, "too late\n", false);
            late.run();
            assertEquals(1, new ClientConsole(new PrintStream(out), err).publish(client, late));
            assertEquals(
                "hearsay: Disconnected: the engine was closed. 0 lines were accepted.\n", errors.toString());
        }
    }

    @Test
    void shouldPrintMessagesDeliveredBeforeEngineClosed()
    {
        final GossipEngine engine = GossipEngine.launch(context("a"));
        try (GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true)))
        {
            publish(client, "last", "words");
            Await.until(() -> engine.counter("messages-delivered") == 2, "the delivery");
            engine.close();

            assertEquals(1, tail(client, false, ClientConsole.UNLIMITED));
            assertEquals("last\nwords\n", out.toString(UTF_8));
            assertEquals("hearsay: Disconnected: the engine was closed.\n", errors.toString());
        }
    }

    @Test
    void shouldStopAtCountOrBrokenPipe()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a"));
            GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().deliverLocal(true)))
        {
            publish(client, "one", "two", "three");
            assertEquals(0, tail(client, true, 2));
            assertEquals(2, out.toString(UTF_8).lines().count(), out.toString(UTF_8));

            final OutputStream closed = new OutputStream()
            {
                @Override
                public void write(final int value) throws IOException
                {
                    throw new IOException("Broken pipe");
                }
            };
            final PrintStream stream = new PrintStream(closed);
            final MessagePrinter printer = new MessagePrinter(stream, err, false, false);
            assertEquals(0, new ClientConsole(stream, err).print(client, printer, ClientConsole.UNLIMITED));
            assertEquals("", errors.toString());
        }
    }

    @Test
    void shouldReportMembershipChanges()
    {
        final MessagePrinter printer = new MessagePrinter(new PrintStream(out), err, false, false);
        final MemberEntry entry =
            MemberEntry.UNKNOWN.with(MemberEntry.NAME, "b\u001b").with(MemberEntry.ADDRESS, "10.0.0.6:7400");
        final Member member = MemberSnapshot.of(0xAB, entry, Member.State.ALIVE, 0);
        for (final Member.Event event : Member.Event.values())
        {
            printer.onMember(event, member);
        }

        assertEquals(
            """
            hearsay: b\\u001b joined at 10.0.0.6:7400
            hearsay: b\\u001b left
            hearsay: b\\u001b failed (unreachable)
            """,
            errors.toString());
    }

    @Test
    void shouldReportGaps()
    {
        final PrintStream stream = new PrintStream(out, true);
        new MessagePrinter(stream, err, true, false).onGap(0xAB, 3, 9, GapCause.LOST);
        new MessagePrinter(stream, err, false, false).onGap(0xAB, 3, 9, GapCause.LOST);

        assertEquals(
            """
            {"origin":"00000000000000ab","gap":"lost","first":3,"last":9}
            """,
            out.toString(UTF_8));
        assertEquals(
            """
            hearsay: Lost messages 3 to 9 from 00000000000000ab: no reachable node has a copy.
            """,
            errors.toString());
    }

    @Test
    void shouldReportJournalGaps()
    {
        final PrintStream stream = new PrintStream(out, true);
        for (final boolean isJson : new boolean[]{true, false})
        {
            final MessagePrinter printer = new MessagePrinter(stream, err, isJson, false);
            printer.onGap(0, 1, 17, GapCause.NOT_IN_JOURNAL);
            printer.onGap(0, 1, 1, GapCause.NOT_IN_JOURNAL);
            printer.onGap(0, 1, 0, GapCause.NOT_IN_JOURNAL);
            printer.onGap(0, 1, 17, GapCause.SLOW_CONSUMER);
        }

        assertEquals(
            """
            {"gap":"not-in-journal","count":17}
            {"gap":"not-in-journal","count":1}
            {"gap":"not-in-journal","count":0}
            {"gap":"slow-consumer","count":17}
            """,
            out.toString(UTF_8));
        assertEquals(
            """
            hearsay: The journal skipped 17 messages while it was blocked.
            hearsay: The journal skipped 1 message while it was blocked.
            hearsay: Part of the journal has been deleted or cannot be read.
            hearsay: Missed 17 messages: evicted from the log during slow output or catch-up.
            """,
            errors.toString());
    }

    @Test
    void shouldReportReplayPosition()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a").journal(directory.resolve("j")));
            GossipClient client = GossipClient.attach(engine.directory()))
        {
            publish(client, "one", "two");
            TestEngines.awaitWritten(directory.resolve("j"), 2 + TestEngines.STARTUP_MESSAGES);
            try (GossipClient reader = GossipClient.attach(
                engine.directory(), new ClientContext().history(HistoryParser.parse("beginning"))))
            {
                assertEquals(0, tail(reader, false, 1));
                assertTrue(errors.toString().matches(
                    "hearsay: Stopped at journal position [0-9]+. To resume, use --from [0-9]+\n"),
                    errors.toString());
                errors.getBuffer().setLength(0);
                new Thread(() ->
                {
                    Await.until(() -> errors.toString().contains("live"), "the end of the journal");
                    publish(client, "three");
                }).start();
                assertEquals(0, tail(reader, false, 2));
                assertEquals("one\ntwo\nthree\n", out.toString(UTF_8));
                assertTrue(errors.toString().matches(
                    "hearsay: Journal replay finished at position [0-9]+. Now printing live messages.\n" +
                    "hearsay: Stopped at journal position " + reader.replayedPosition() + ". To resume, .*\n"),
                    errors.toString());
            }
        }
    }
}
