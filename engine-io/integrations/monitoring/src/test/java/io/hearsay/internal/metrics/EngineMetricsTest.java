package io.hearsay.internal.metrics;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.hearsay.ClearCause;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterKind;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.counters.StatusDescriptor;
import io.hearsay.internal.launch.OwnerView;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.status.EngineStatus;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EngineMetricsTest
{
    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\S+) (\\S+)$");

    @TempDir
    Path directory;

    private EngineFileFixture engine;

    @BeforeEach
    void create() throws IOException
    {
        engine = new EngineFileFixture(directory, EngineFileFixture.NODE_ID);
    }

    @AfterEach
    void close()
    {
        engine.close();
    }

    private MetricSnapshots snapshots(final long nowMs) throws IOException
    {
        try (EngineStatus status = EngineStatus.open(directory))
        {
            return EngineMetrics.of(status, nowMs);
        }
    }

    private static String text(final MetricSnapshots snapshots) throws IOException
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(out, snapshots);
        return out.toString(StandardCharsets.UTF_8);
    }

    /** Returns the lines of the exposition text that belong to the given metric families. */
    private static String family(final String text, final String... names)
    {
        final String any = String.join("|", names);
        final Pattern line = Pattern.compile("(# (HELP|TYPE) )?(" + any + ")(_bucket|_count|_sum)?[ {].*");
        return text.lines().filter(each -> line.matcher(each).matches()).collect(Collectors.joining("\n", "", "\n"));
    }

    @Test
    void shouldExportEngineMetrics() throws IOException
    {
        engine.counters.add(CounterDescriptor.PACKETS_RECEIVED, 12);
        engine.counters.add(CounterDescriptor.BYTES_RECEIVED, 3_456);
        engine.counters.set(CounterDescriptor.PEERS_LIVE, 2);
        engine.counters.set(CounterDescriptor.LOG_LENGTH, 65_536);

        assertEquals("""
            # HELP hearsay_info Current node ID and bind address.
            # TYPE hearsay_info gauge
            hearsay_info{address="10.0.0.1:7400",node="00abcdef01234567"} 1
            # HELP hearsay_log_length_bytes Capacity of the message log.
            # TYPE hearsay_log_length_bytes gauge
            hearsay_log_length_bytes 65536.0
            # HELP hearsay_packets_received_total Datagrams received, including invalid datagrams.
            # TYPE hearsay_packets_received_total counter
            hearsay_packets_received_total 12.0
            # HELP hearsay_peers_live Peers that the failure detector considers live.
            # TYPE hearsay_peers_live gauge
            hearsay_peers_live 2.0
            # HELP hearsay_received_bytes_total Bytes received, without the headers of the transport.
            # TYPE hearsay_received_bytes_total counter
            hearsay_received_bytes_total 3456.0
            # HELP hearsay_start_timestamp_seconds Unix time at which the engine started.
            # TYPE hearsay_start_timestamp_seconds gauge
            hearsay_start_timestamp_seconds 1.7E9
            # HELP hearsay_up 1 if the engine is running, otherwise 0.
            # TYPE hearsay_up gauge
            hearsay_up 1.0
            """,
            family(
                text(snapshots(EngineFileFixture.START_MS + 1_000)),
                "hearsay_info", "hearsay_up", "hearsay_start_timestamp_seconds", "hearsay_packets_received_total",
                "hearsay_received_bytes_total", "hearsay_peers_live", "hearsay_log_length_bytes"));
    }

    @Test
    void shouldExportPeerOriginAndClientMetrics() throws IOException
    {
        engine.row(CounterScope.PEER, 0, 0x11, "10.0.0.2:7400", Map.of(
            CounterDescriptor.PEER_LIVE, 1L,
            CounterDescriptor.PEER_RTT, 250_000L));
        engine.row(CounterScope.PEER, 2, 0, "[fe80::1%eth0]:7400", Map.of());
        engine.row(CounterScope.ORIGIN, 1, -1, "local", Map.of(CounterDescriptor.ORIGIN_LOST, 3L));
        engine.row(
            CounterScope.CLIENT, 0, 7, "4711 \"a\\b\"", Map.of(CounterDescriptor.CLIENT_STALLED, 1_500_000_000L));

        assertEquals("""
            # HELP hearsay_client_stalled_seconds Time for which the client has been blocking the message log.
            # TYPE hearsay_client_stalled_seconds gauge
            hearsay_client_stalled_seconds{client="7",process="4711 \\"a\\\\b\\""} 1.5
            # HELP hearsay_origin_lost_total Messages from the origin that were declared lost.
            # TYPE hearsay_origin_lost_total counter
            hearsay_origin_lost_total{origin="ffffffffffffffff"} 3.0
            # HELP hearsay_peer_live 1 if the peer is considered live, otherwise 0.
            # TYPE hearsay_peer_live gauge
            hearsay_peer_live{id="0000000000000000",peer="[fe80::1%eth0]:7400"} 0.0
            hearsay_peer_live{id="0000000000000011",peer="10.0.0.2:7400"} 1.0
            # HELP hearsay_peer_rtt_seconds Minimum RTT to the peer in the last 5 to 10 seconds of traffic, or 0 if \
            unknown.
            # TYPE hearsay_peer_rtt_seconds gauge
            hearsay_peer_rtt_seconds{id="0000000000000000",peer="[fe80::1%eth0]:7400"} 0.0
            hearsay_peer_rtt_seconds{id="0000000000000011",peer="10.0.0.2:7400"} 2.5E-4
            """,
            family(
                text(snapshots(EngineFileFixture.START_MS)),
                "hearsay_peer_live", "hearsay_peer_rtt_seconds",
                "hearsay_origin_lost_total", "hearsay_client_stalled_seconds"));
    }

    @Test
    void shouldExportCumulativeLatencyBuckets() throws IOException
    {
        for (final long us : new long[]{0, 15, 16, 1_000, 8_388_607, 8_388_608, 3_600_000_000L, -1_001, -60_000_000})
        {
            engine.counters.histogram(LatencyDescriptor.HOP).record(us);
        }

        assertEquals("""
            # HELP hearsay_hop_latency_negative_total Samples below -1 ms, caused by clock skew or a slow duty cycle.
            # TYPE hearsay_hop_latency_negative_total counter
            hearsay_hop_latency_negative_total 2.0
            # HELP hearsay_hop_latency_seconds One-way network latency of all received packets.
            # TYPE hearsay_hop_latency_seconds histogram
            hearsay_hop_latency_seconds_bucket{le="1.6E-5"} 2
            hearsay_hop_latency_seconds_bucket{le="3.2E-5"} 3
            hearsay_hop_latency_seconds_bucket{le="6.4E-5"} 3
            hearsay_hop_latency_seconds_bucket{le="1.28E-4"} 3
            hearsay_hop_latency_seconds_bucket{le="2.56E-4"} 3
            hearsay_hop_latency_seconds_bucket{le="5.12E-4"} 3
            hearsay_hop_latency_seconds_bucket{le="0.001024"} 4
            hearsay_hop_latency_seconds_bucket{le="0.002048"} 4
            hearsay_hop_latency_seconds_bucket{le="0.004096"} 4
            hearsay_hop_latency_seconds_bucket{le="0.008192"} 4
            hearsay_hop_latency_seconds_bucket{le="0.016384"} 4
            hearsay_hop_latency_seconds_bucket{le="0.032768"} 4
            hearsay_hop_latency_seconds_bucket{le="0.065536"} 4
            hearsay_hop_latency_seconds_bucket{le="0.131072"} 4
            hearsay_hop_latency_seconds_bucket{le="0.262144"} 4
            hearsay_hop_latency_seconds_bucket{le="0.524288"} 4
            hearsay_hop_latency_seconds_bucket{le="1.048576"} 4
            hearsay_hop_latency_seconds_bucket{le="2.097152"} 4
            hearsay_hop_latency_seconds_bucket{le="4.194304"} 4
            hearsay_hop_latency_seconds_bucket{le="8.388608"} 5
            hearsay_hop_latency_seconds_bucket{le="+Inf"} 7
            hearsay_hop_latency_seconds_count 7
            """,
            family(
                text(snapshots(EngineFileFixture.START_MS)),
                "hearsay_hop_latency_seconds", "hearsay_hop_latency_negative_total"));
    }

    @Test
    void shouldHaveUniqueMetricNames() throws IOException
    {
        for (final CounterScope scope : StatusDescriptor.TABLES)
        {
            engine.row(scope, 0, 1, "x", Map.of());
        }
        final Map<String, String> types = new HashMap<>();
        final String text = text(snapshots(EngineFileFixture.START_MS));
        TYPE.matcher(text).results().forEach(each ->
        {
            assertEquals(null, types.put(each.group(1), each.group(2)), each.group(1) + " is duplicated");
            assertTrue(each.group(1).matches("hearsay_[a-z]+(_[a-z]+)*"), each.group(1));
            assertEquals("counter".equals(each.group(2)), each.group(1).endsWith("_total"), each.group(1));
        });

        final int others = 3 + 2 * LatencyDescriptor.values().length;
        assertEquals(CounterDescriptor.values().length + others, types.size(), "Number of metric families");
        final Set<String> samples = new HashSet<>();
        text.lines().filter(line -> !line.startsWith("#")).forEach(
            line -> assertTrue(samples.add(line.substring(0, line.lastIndexOf(' '))), line + " is duplicated"));
        for (final CounterDescriptor descriptor : CounterDescriptor.values())
        {
            final String suffix = descriptor.kind() == CounterKind.TOTAL ? "_total" : "";
            final String name = new CounterFamily(descriptor).snapshot(Map.of()).getMetadata().getName() + suffix;
            assertEquals(suffix.isEmpty() ? "gauge" : "counter", types.get(name), name);
            assertEquals(MetricName.prometheusName(descriptor), name);
            assertFalse(name.contains("bytes_bytes"), name);
        }
    }

    @Test
    void shouldExportEveryMetricThatStatusPageReads() throws IOException
    {
        StatusDescriptor.TABLES.forEach(scope -> engine.row(scope, 0, 1, "x", Map.of()));
        final OwnerView.CacheCounts cache = new OwnerView.CacheCounts("c", 1, 1, 1, Map.of(ClearCause.GAP, 1L));
        final String text = text(snapshots(EngineFileFixture.START_MS)) +
            text(OwnerMetrics.of(new OwnerView(List::of, () -> List.of(cache))));
        final List<String> names = Pattern.compile("(?<=\\ball\\.|')[a-z]+(_[a-z]+)+").matcher(StatusPage.html())
            .results().map(match -> match.group()).toList();

        assertFalse(names.isEmpty());
        names.forEach(name -> assertTrue(text.contains("\nhearsay_" + name), name));
    }

    @Test
    void shouldSupportOpenMetricsFormat() throws IOException
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        OpenMetricsTextFormatWriter.create().write(out, snapshots(EngineFileFixture.START_MS));
        final String text = out.toString(StandardCharsets.UTF_8);

        assertTrue(text.contains("# TYPE hearsay_received_bytes counter\n# UNIT hearsay_received_bytes bytes\n"), text);
        assertTrue(text.contains("\nhearsay_received_bytes_total 0.0\n"), text);
        assertFalse(text.contains("_sum"), text);
        assertTrue(text.endsWith("# EOF\n"), text);
    }

    @Test
    void shouldReportUpOnlyWhileEngineIsRunning() throws IOException
    {
        engine.counters.increment(CounterDescriptor.PACKETS_SENT);
        final String dead = text(snapshots(EngineFileFixture.START_MS + 3_001));
        assertTrue(dead.contains("\nhearsay_up 0.0\n"), dead);
        assertTrue(dead.contains("\nhearsay_packets_sent_total 1.0\n"), "The last values remain available");

        engine.file.activityMs(EngineFileDescriptor.ACTIVITY_CLOSED);
        assertTrue(text(snapshots(EngineFileFixture.START_MS)).contains("\nhearsay_up 0.0\n"));
        assertEquals(
            "# HELP hearsay_up 1 if the engine is running, otherwise 0.\n" +
                "# TYPE hearsay_up gauge\nhearsay_up 0.0\n",
            text(EngineMetrics.none()));
    }

    @Test
    void shouldDeduplicateRowsWithSameLabels() throws IOException
    {
        engine.row(CounterScope.PEER, 0, 5, "10.0.0.2:7400", Map.of());
        engine.row(CounterScope.PEER, 1, 5, "10.0.0.2:7400", Map.of(CounterDescriptor.PEER_LIVE, 1L));

        assertEquals(
            List.of("hearsay_peer_live{id=\"0000000000000005\",peer=\"10.0.0.2:7400\"} 1.0"),
            text(snapshots(EngineFileFixture.START_MS)).lines()
                .filter(line -> line.startsWith("hearsay_peer_live{")).toList());
    }

    @Test
    void shouldTolerateCorruptFile() throws IOException
    {
        final SplittableRandom random = new SplittableRandom(9100);
        for (int i = 0; i < 200; i++)
        {
            for (int at = 0; at < engine.file.status().capacity(); at += Long.BYTES)
            {
                engine.file.status().putLong(at, random.nextInt(4) == 0 ? random.nextInt(100) : random.nextLong());
            }
            for (int at = 0; at < engine.file.values().capacity(); at += Long.BYTES)
            {
                engine.file.values().putLong(at, random.nextLong());
            }
            for (int j = 0; j < i; j++)
            {
                final int at = random.nextInt(engine.file.metadata().capacity() / Integer.BYTES) * Integer.BYTES;
                engine.file.metadata().putInt(at, random.nextInt());
            }

            assertTrue(text(snapshots(random.nextLong())).contains("\nhearsay_up "));
        }
    }
}
