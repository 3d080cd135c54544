package io.hearsay.internal.cli;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.counters.LatencyHistogramDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.EngineInfo;
import io.hearsay.internal.status.EngineHeadline;
import io.hearsay.internal.status.EngineState;
import io.hearsay.internal.status.ErrorEntry;
import io.hearsay.internal.status.LatencySnapshot;
import io.hearsay.internal.status.MemberReadiness;
import io.hearsay.internal.status.MemberStatus;
import io.hearsay.internal.status.StatusRow;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks the text and JSON output of the status commands for fixed input data.
 */
class StatusReportsTest
{
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final Function<MemberStatus, MemberReadiness> SYNCING = member -> MemberReadiness.SYNCING;
    private static final StatReport.Selection ALL = new StatReport.Selection(List.of(), false, false);

    private final Map<CounterDescriptor, Long> values = new EnumMap<>(CounterDescriptor.class);

    private StatReport stat(final long nowMs, final StatReport before)
    {
        return new StatReport(nowMs, descriptor -> values.getOrDefault(descriptor, 0L), before);
    }

    private static String text(final List<String> lines)
    {
        assertTrue(lines.stream().allMatch(line -> line.length() <= 80), String.join("\n", lines));
        return String.join("\n", lines) + "\n";
    }

    private static StatusRow row(final long key, final String label, final Object... values)
    {
        final Map<CounterDescriptor, Long> map = new EnumMap<>(CounterDescriptor.class);
        for (int i = 0; i < values.length; i += 2)
        {
            map.put((CounterDescriptor)values[i], ((Number)values[i + 1]).longValue());
        }
        return new StatusRow(key, label, map);
    }

    @Test
    void shouldShowCountersInGroupsAndTheirRates()
    {
        values.put(CounterDescriptor.PACKETS_SENT, 1_000L);
        values.put(CounterDescriptor.PUSHES_SENT, 3L);
        values.put(CounterDescriptor.CLIENTS, 2L);
        final StatReport before = stat(NOW_MS, null);
        values.put(CounterDescriptor.PACKETS_SENT, 1_234_567L);
        values.put(CounterDescriptor.BYTES_SENT, 199_999_999_998L);

        assertEquals(
            """

            node
              clients                                      2 clients

            datagrams
              packets-sent                         1,234,567 datagrams         616,784/s
              bytes-sent                     199,999,999,998 bytes      99,999,999,999/s

            push
              pushes-sent                                  3 datagrams               0/s
            """,
            text(stat(NOW_MS + 2_000, before).text(ALL)));
        values.remove(CounterDescriptor.BYTES_SENT);
        assertEquals(
            """

            datagrams
              packets-sent                         1,234,567 datagrams         616,784/s
            """,
            text(stat(NOW_MS + 2_000, before).text(new StatReport.Selection(List.of(), false, true))));
        assertEquals(
            """

            datagrams dropped
              rejected-replayed                            0 datagrams
                Datagrams dropped as duplicates or replays.
            """,
            text(stat(NOW_MS, null).text(new StatReport.Selection(List.of("replay"), false, false))));
        assertEquals(List.of("", "No counters changed."),
            stat(NOW_MS, stat(NOW_MS, null)).text(new StatReport.Selection(List.of(), true, true)));
        values.clear();
        assertEquals(List.of("", "All counters are zero."), stat(NOW_MS, null).text(ALL));
    }

    @Test
    void shouldShowEachCounterOnceWithZeroAndInJson()
    {
        final int count = CounterDescriptor.of(CounterScope.ENGINE).size();
        final List<String> lines = stat(NOW_MS, null).text(new StatReport.Selection(List.of(), true, false));

        assertEquals(count, lines.stream().filter(line -> line.startsWith("  ")).count());
        assertEquals(count, stat(NOW_MS, null).json(ALL).size());
        text(lines);
    }

    @Test
    void shouldPrintCountersAsJson()
    {
        final StatReport before = stat(NOW_MS, null);
        values.put(CounterDescriptor.PUSHES_SENT, 5L);

        assertEquals(
            List.of("{\"ms\":1700000000500,\"counter\":\"pushes-sent\",\"value\":5,\"unit\":\"datagrams\"," +
                "\"kind\":\"total\",\"perSecond\":10.0}"),
            stat(NOW_MS + 500, before).json(new StatReport.Selection(List.of(), false, true)));
        assertEquals(
            List.of("{\"ms\":1700000000000,\"counter\":\"log-used\",\"value\":0,\"unit\":\"bytes\"," +
                "\"kind\":\"gauge\"}"),
            stat(NOW_MS, null).json(new StatReport.Selection(List.of("log-used"), false, false)));
    }

    @Test
    void shouldWrapCounterDescriptions()
    {
        final String lines = text(stat(NOW_MS, null).text(new StatReport.Selection(List.of(""), false, false)));
        assertTrue(
            lines.contains(
                """
                  publications-abandoned                       0 bytes
                    Unpublished bytes discarded from the publication rings of clients that died
                    or were disconnected.
                """),
            lines);
    }

    @Test
    void shouldRedrawTerminalInPlace()
    {
        final List<String> lines = List.of("one", "two", "three");
        assertEquals(
            "\u001b[Hone\u001b[K\ntwo\u001b[K\nthree\u001b[K\n\u001b[J",
            StatusView.screen(lines, new Terminal.Size(4, 80)));
        assertEquals(
            "\u001b[Hone\u001b[K\n... and 2 more lines\u001b[K\u001b[J",
            StatusView.screen(lines, new Terminal.Size(3, 80)));
        assertTrue(StatusView.screen(lines, new Terminal.Size(4, 4)).contains("and 1 more"));
    }

    @Test
    void shouldAbbreviateFreeText()
    {
        final List<String> lines = new ReportTable<String>()
            .freeText("text", text -> text).text("rest", text -> "16 characters...").number("n", String::length)
            .lines(List.of("a" + "-".repeat(100) + "z", "short"));
        assertEquals("a" + "-".repeat(27) + ".." + "-".repeat(26) + "z  16 characters...  102", lines.get(1));
        text(lines);
    }

    @Test
    void shouldNotInterpretUntrustedText()
    {
        for (final String text : List.of("@|red x|@", "@|nostyle x|@", "@|@", "@||@", "100%n ${x}", "\u6771".repeat(9)))
        {
            assertEquals(List.of(text), TextLayout.wrap(text, 0));
            assertEquals(
                text + "  1",
                new ReportTable<String>().text("t", row -> row).number("n", row -> 1).lines(List.of(text)).get(1));
        }
        assertEquals("{\"a\":\"\\u001b\\u009b\\u202e\\u007f\"}", JsonLines.object("a", "\u001b\u009b\u202e\u007f"));
    }

    @Test
    void shouldWrapAtWordBoundaries()
    {
        final String line = "delivery ".repeat(8);
        assertEquals(List.of("  " + line.strip(), "  " + line.strip()), TextLayout.wrap(line + line.strip(), 2));
    }

    @Test
    void shouldNotWrapInsideWords()
    {
        for (final String word : List.of("a.b:c/".repeat(30), "\u6771".repeat(200), "\ud83d\ude00".repeat(100)))
        {
            assertEquals(List.of("  see", "  " + word), TextLayout.wrap("see " + word, 2));
        }
    }

    @Test
    void shouldRejectUnknownCounterName()
    {
        final StatReport.Selection unknown = new StatReport.Selection(List.of("pushes", "fish"), false, false);
        assertTrue(assertThrows(IllegalArgumentException.class, unknown::validate).getMessage().contains("'fish'"));
    }

    @Test
    void shouldGroupDiscoveryWithPeerCounters()
    {
        values.put(CounterDescriptor.PEERS_LIVE, 2L);
        values.put(CounterDescriptor.DISCOVERY_FAILURES, 1L);
        assertEquals(
            """

            peers and discovery
              peers-live                                   2 peers
              discovery-failures                           1 events
            """,
            text(stat(NOW_MS, null).text(ALL)));
    }

    @Test
    void shouldHaveAGroupForEachCounter()
    {
        for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
        {
            assertNotEquals(StatGroup.OTHER, StatGroup.of(descriptor), descriptor.label());
        }
    }

    @Test
    void shouldShowPeers()
    {
        final List<StatusRow> rows = List.of(
            row(0xAB, "255.255.255.254:65535",
                CounterDescriptor.PEER_LIVE, 1, CounterDescriptor.PEER_RTT, 412_900,
                CounterDescriptor.PEER_PATH_MTU, 1_372, CounterDescriptor.PEER_LAG, 17),
            row(0, "10.0.0.2:7400", CounterDescriptor.PEER_LIVE, 0));

        assertEquals(
            """

            node              name  address                live     rtt   mtu  lag
            (unknown)               10.0.0.2:7400          no         -     -    0
            00000000000000ab  west  255.255.255.254:65535  yes   412 us  1372   17
            """,
            text(RowCommand.lines(CounterScope.PEER, rows, Map.of(0xABL, "west"), false)));
        assertEquals(
            "{\"peer\":\"0000000000000000\",\"label\":\"10.0.0.2:7400\",\"live\":false}",
            RowCommand.lines(CounterScope.PEER, rows, Map.of(), true).get(1));
    }

    @Test
    void shouldShowOrigins()
    {
        final List<StatusRow> rows = List.of(
            row(-1, "", CounterDescriptor.ORIGIN_CONTIGUOUS, 123_456_789_012L, CounterDescriptor.ORIGIN_MISSING, 9_999,
                CounterDescriptor.ORIGIN_LOST, 999_999),
            row(0xCD, "local", CounterDescriptor.ORIGIN_CONTIGUOUS, 0));

        assertEquals(
            """

            origin            stream    contiguous  missing    lost
            00000000000000cd  local              0        0       0
            ffffffffffffffff  remote  123456789012     9999  999999
            """,
            text(RowCommand.lines(CounterScope.ORIGIN, rows, Map.of(), false)));
    }

    @Test
    void shouldShowClients()
    {
        final List<StatusRow> rows = List.of(row(
            12, "pid 4194304",
            CounterDescriptor.CLIENT_DELIVERED, 1_500_000_000,
            CounterDescriptor.CLIENT_LAG, 16_000_000, CounterDescriptor.CLIENT_STALLED, 2_500_000_000L));

        assertEquals(
            """

            id  process       delivered       lag  stalled
            12  pid 4194304  1500000000  16000000    2.5 s
            """,
            String.join("\n", RowCommand.lines(CounterScope.CLIENT, rows, Map.of(), false)) + "\n");
        assertTrue(RowCommand.lines(CounterScope.CLIENT, rows, Map.of(), true).get(0)
            .startsWith("{\"client\":12,\"label\":\"pid 4194304\",\"delivered\":1500000000,"));
    }

    private static LatencySnapshot snapshot(final long... valuesUs)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(LatencyHistogramDescriptor.LENGTH));
        for (final long valueUs : valuesUs)
        {
            final int offset = valueUs < 0 ? LatencyHistogramDescriptor.NEGATIVE_OFFSET :
                LatencyHistogramDescriptor.COUNTS_OFFSET +
                LatencyHistogramDescriptor.bucketOf(valueUs) * Long.BYTES;
            buffer.putLong(offset, buffer.getLong(offset) + 1);
            buffer.putLong(LatencyHistogramDescriptor.MAX_OFFSET,
                Math.max(valueUs, buffer.getLong(LatencyHistogramDescriptor.MAX_OFFSET)));
        }
        return LatencySnapshot.read(buffer);
    }

    @Test
    void shouldShowLatencies()
    {
        final LatencySnapshot snapshot = snapshot(-1, 20, 20, 20, 31, 100, 2_000_000);
        assertEquals(
            """
            hop
              p50 20 us   p90 2.0 s   p99 2.0 s   p99.9 2.0 s   max 2.0 s
              6 values, and 1 negative (clock skew or a slow duty cycle)
                  16 us |################################################              4
                  32 us |
                  64 us |############                                                  1
                 128 us |
                 256 us |
                 512 us |
                 1.0 ms |
                 2.0 ms |
                 4.1 ms |
                 8.2 ms |
                16.4 ms |
                32.8 ms |
                65.5 ms |
               131.1 ms |
               262.1 ms |
               524.3 ms |
                  1.0 s |############                                                  1
            """,
            text(LatencyReport.text(LatencyDescriptor.HOP, snapshot)));
        assertEquals(
            "{\"latency\":\"hop\",\"count\":6,\"negative\":1,\"p50Us\":20,\"p90Us\":2000000,\"p99Us\":2000000," +
                "\"p99.9Us\":2000000,\"maxUs\":2000000,\"countsFromUs\":{\"16\":4,\"64\":1,\"1048576\":1}}",
            LatencyReport.json(LatencyDescriptor.HOP, snapshot));
        assertEquals(List.of("hop", "  0 values"), LatencyReport.text(LatencyDescriptor.HOP, snapshot()));
        assertEquals(
            List.of("hop", "  p50 0 us   p90 0 us   p99 0 us   p99.9 0 us   max 0 us", "  1 value",
                "       0 us |" + "#".repeat(48) + "              1"),
            LatencyReport.text(LatencyDescriptor.HOP, snapshot(0)));
    }

    @Test
    void shouldTolerateCorruptHistogram()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(LatencyHistogramDescriptor.LENGTH));
        for (int offset = 0; offset < LatencyHistogramDescriptor.LENGTH; offset += Long.BYTES)
        {
            buffer.putLong(offset, Long.MAX_VALUE);
        }
        final LatencySnapshot snapshot = LatencySnapshot.read(buffer);

        assertTrue(snapshot.count() > 0, "count");
        assertEquals(37, LatencyReport.text(LatencyDescriptor.HOP, snapshot).size());
        assertTrue(LatencyReport.json(LatencyDescriptor.HOP, snapshot).endsWith("}}"));
    }

    @Test
    void shouldShowErrors()
    {
        final List<ErrorEntry> errors = List.of(
            new ErrorEntry(1_200, NOW_MS - 5_000, NOW_MS,
                "java.io.IOException: the file /dev/shm/hearsay/client-17.dat is not what it should be: " +
                    "its length\u001b[2J\n\tat A.b(A.java:1)\n"),
            new ErrorEntry(1, NOW_MS - 9_000, NOW_MS - 9_000, "x: y\n\tat A.b(A.java:1)\n"));

        assertEquals(
            """

            once, 2023-11-14T22:13:11Z
                x: y

            1,200 times, first 2023-11-14T22:13:15Z, last 2023-11-14T22:13:20Z
                java.io.IOException: the file /dev/shm/hearsay/client-17.dat is not what it
                should be: its length\\u001b[2J
            """,
            text(ErrorsCommand.text(errors, false)));
        assertEquals("        at A.b(A.java:1)", ErrorsCommand.text(errors, true).get(3));
        assertEquals(
            "{\"count\":1,\"first\":\"2023-11-14T22:13:11Z\",\"last\":\"2023-11-14T22:13:11Z\",\"error\":\"x: y\"," +
                "\"stack\":\"x: y\\n\\tat A.b(A.java:1)\\n\"}",
            ErrorsCommand.json(errors).get(0));
        assertEquals(List.of("No errors."), ErrorsCommand.text(List.of(), true));
    }

    @Test
    void shouldShowTimesOfErrorsInSecondsAndFitTheTerminal()
    {
        assertEquals(
            """

            2,147,483,647 times, first 2023-11-14T22:13:20Z, last 2023-11-14T22:13:20Z
                x
            """,
            text(ErrorsCommand.text(
                List.of(new ErrorEntry(Integer.MAX_VALUE, NOW_MS + 123, NOW_MS + 456, "x\n")), false)));
    }

    private static String headline(final EngineState state, final long activityMs)
    {
        return new EngineHeadline(
            new EngineInfo(1234, NOW_MS - 7_300_000, 0xAB, 10_000_000_000L, 0, 0, 0, 0),
            "10.0.0.1:7400", state, activityMs, NOW_MS).text();
    }

    @Test
    void shouldShowEngineStateInHeadline()
    {
        assertEquals(
            "node 00000000000000ab at 10.0.0.1:7400, pid 1234, up 2 h", headline(EngineState.RUNNING, NOW_MS));
        assertEquals(
            "pid 1234 has not responded for 3.0 s\nnode 00000000000000ab at 10.0.0.1:7400",
            headline(EngineState.STALLED, NOW_MS - 3_000));
        assertEquals(
            "pid 1234 died or is suspended, last heartbeat 2023-11-14T22:12:20Z\n" +
            "node 00000000000000ab at 10.0.0.1:7400",
            headline(EngineState.DEAD, NOW_MS - 60_000));
        assertEquals(
            "pid 1234 closed its engine\nnode 00000000000000ab at 10.0.0.1:7400",
            headline(EngineState.CLOSED, EngineFileDescriptor.ACTIVITY_CLOSED));
    }

    @Test
    void shouldShowVersionAndClusterOfMembers()
    {
        final List<MemberStatus> members = List.of(new MemberStatus(
            row(1, ""), MemberEntry.UNKNOWN.with(MemberEntry.VERSION, "1.2.3").with(MemberEntry.CLUSTER, "shop")));

        final List<String> text = MembersCommand.lines(members, SYNCING, Map.of(), NOW_MS, false);
        assertTrue(text.get(1).contains("version  cluster") && text.get(2).contains("1.2.3    shop"), text::toString);
        final String json = MembersCommand.lines(members, SYNCING, Map.of(), NOW_MS, true).get(0);
        assertTrue(json.contains("\"version\":\"1.2.3\",\"cluster\":\"shop\""), json);
    }

    @Test
    void shouldShowCompleteMemberNamesAndAddresses()
    {
        final String name = "n".repeat(70);
        final String address = "[2001:db8:1:2:3:4:5:6]:23403";
        final List<MemberStatus> members = List.of(new MemberStatus(row(1, ""), MemberEntry.UNKNOWN
            .with(MemberEntry.NAME, name).with(MemberEntry.ADDRESS, address).with(MemberEntry.ZONE, "eu\u001b[2J")
            .with(MemberEntry.UNREACHABLE, "london-1,london-2").with(MemberEntry.TAGS, "m".repeat(100))));

        assertEquals(
            List.of(name, "syncing", "eu\\u001b[2J", address, "never", "london-1 london-2", "mmmmmmm..mmmmmmm"),
            List.of(MembersCommand.lines(members, SYNCING, Map.of(), NOW_MS, false).get(2).split("  +")));
        final String json = MembersCommand.lines(members, SYNCING, Map.of(), NOW_MS, true).get(0);
        assertTrue(json.contains("\"unreachable\":[\"london-1\",\"london-2\"]"), json);
        assertTrue(json.contains("\"state\":\"suspect\"") && json.contains("\"readiness\":\"syncing\""), json);
    }
}
