package io.hearsay.internal.metrics;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.testing.FuzzBytes;
import io.hearsay.internal.shm.FuzzedFile;
import io.hearsay.internal.shm.FuzzedStatus;
import io.hearsay.internal.shm.InvalidFileException;
import io.hearsay.internal.status.EngineStatus;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that a corrupt <code>engine.dat</code> is either rejected or exported in both Prometheus text formats. The
 * input is a sequence of mutations that {@link FuzzedFile} applies.
 */
class MetricsFuzzer
{
    private static final ExpositionFormats FORMATS = ExpositionFormats.init();

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldExportOrRejectCorruptEngineFile(final byte[] input) throws IOException
    {
        try
        {
            FuzzedStatus.FILE.corrupt(new FuzzBytes(input));
            try (EngineStatus status = EngineStatus.open(FuzzedStatus.FILE.directory()))
            {
                final MetricSnapshots snapshots = EngineMetrics.of(status, FuzzedStatus.NOW_MS);
                final ByteArrayOutputStream text = new ByteArrayOutputStream();
                FORMATS.getPrometheusTextFormatWriter().write(text, snapshots);
                check(text.toString(StandardCharsets.UTF_8));
                text.reset();
                FORMATS.getOpenMetricsTextFormatWriter().write(text, snapshots);
                check(text.toString(StandardCharsets.UTF_8));
            }
        }
        catch (final InvalidFileException ex)
        {
            assertTrue(ex.getMessage().contains("engine.dat"), ex.getMessage());
        }
        finally
        {
            FuzzedStatus.FILE.restore();
        }
    }

    private static void check(final String text)
    {
        text.lines().forEach(line -> assertTrue(
            line.startsWith("#") || line.startsWith("hearsay") && line.indexOf(' ') > 0,
            () -> "Invalid sample: " + line));
    }

    static List<byte[]> seeds()
    {
        final List<byte[]> seeds = new ArrayList<>();
        seeds.add(new byte[0]);
        for (int region = 0; region <= FuzzedStatus.SECTION_COUNT; region++)
        {
            for (int offset = 0; offset < 128; offset += 16)
            {
                seeds.add(new byte[]{(byte)region, 0, (byte)offset, 7, (byte)offset, 2, -1, 0x7F, 0, 0, 0, -128});
            }
        }
        return seeds;
    }
}
