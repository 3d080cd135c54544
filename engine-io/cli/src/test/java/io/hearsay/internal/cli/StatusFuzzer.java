package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.testing.FuzzBytes;
import io.hearsay.internal.shm.FuzzedFile;
import io.hearsay.internal.shm.FuzzedStatus;
import io.hearsay.internal.shm.InvalidFileException;
import io.hearsay.internal.status.EngineHeadline;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.LatencySnapshot;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that a corrupt <code>engine.dat</code> is either rejected or rendered as printable text and valid JSON by
 * every status report. The first input byte selects the current time. {@link FuzzedFile} applies the remaining bytes as
 * mutations.
 */
class StatusFuzzer
{
    private static final long[] TIMES_MS = {
        FuzzedStatus.NOW_MS, FuzzedStatus.NOW_MS + 5_000, FuzzedStatus.NOW_MS + 1_000_000_000_000L, 0, Long.MAX_VALUE};
    private static final CounterScope[] SCOPES = {CounterScope.PEER, CounterScope.ORIGIN, CounterScope.CLIENT};
    private static final String NAME = "\"[a-zA-Z0-9.-]++\":";
    private static final String NUMBER = "-?[0-9]++(?:\\.[0-9]++)?+";
    private static final Pattern OBJECT = Pattern.compile(
        "\\{(?:" + NAME + "(?:\"(?:[^\"\\\\\\p{Cc}]|\\\\[\"\\\\trnbf]|\\\\u[0-9a-f]{4})*+\"|" + NUMBER +
        "|true|false|\\{(?:" + NAME + NUMBER + ",?)*+}),?)*+}");

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldRenderOrRejectCorruptEngineFile(final byte[] input) throws IOException
    {
        final FuzzBytes bytes = new FuzzBytes(input);
        final long nowMs = TIMES_MS[bytes.below(TIMES_MS.length)];
        try
        {
            FuzzedStatus.FILE.corrupt(bytes);
            try (EngineStatus status = EngineStatus.open(FuzzedStatus.FILE.directory()))
            {
                show(status, nowMs);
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

    private static void show(final EngineStatus status, final long nowMs)
    {
        EngineHeadline.of(status, nowMs).text().lines().forEach(StatusFuzzer::checkText);
        for (final CounterScope scope : SCOPES)
        {
            RowCommand.lines(scope, status.rows(scope), Map.of(), false).forEach(StatusFuzzer::checkText);
            RowCommand.lines(scope, status.rows(scope), Map.of(), true).forEach(StatusFuzzer::checkObject);
        }

        ConditionReport.text(status.conditions(), nowMs).forEach(StatusFuzzer::checkText);
        ConditionReport.json(status.conditions(), nowMs).forEach(StatusFuzzer::checkObject);
        TopicsCommand.lines(status.topics(), nowMs, false).forEach(StatusFuzzer::checkText);
        TopicsCommand.lines(status.topics(), nowMs, true).forEach(StatusFuzzer::checkObject);

        final StatReport before = new StatReport(nowMs - 1, counter -> 7, null);
        final StatReport stat = new StatReport(nowMs, status::get, before);
        final StatReport.Selection selection = new StatReport.Selection(List.of(), true, false);
        stat.text(selection).forEach(StatusFuzzer::checkText);
        stat.json(selection).forEach(StatusFuzzer::checkObject);

        final Map<LatencyDescriptor, LatencySnapshot> all = new EnumMap<>(LatencyDescriptor.class);
        for (final LatencyDescriptor descriptor : LatencyDescriptor.values())
        {
            final LatencySnapshot latency = status.latency(descriptor);
            all.put(descriptor, latency);
            LatencyReport.text(descriptor, latency).forEach(StatusFuzzer::checkText);
            checkObject(LatencyReport.json(descriptor, latency));
            LatencyReport.text(descriptor, latency.since(all.get(LatencyDescriptor.values()[0])))
                .forEach(StatusFuzzer::checkText);
        }

        ErrorsCommand.text(status.errors(), true).forEach(StatusFuzzer::checkText);
        ErrorsCommand.text(status.errors(), false).forEach(StatusFuzzer::checkText);
        ErrorsCommand.json(status.errors()).forEach(StatusFuzzer::checkObject);
    }

    private static void checkText(final String line)
    {
        assertTrue(line.chars().noneMatch(Character::isISOControl), () -> "Unescaped control character: " + line);
    }

    private static void checkObject(final String line)
    {
        assertTrue(OBJECT.matcher(line).matches(), () -> "Invalid JSON object: " + line);
    }

    static List<byte[]> seeds()
    {
        final List<byte[]> seeds = new ArrayList<>();
        seeds.add(new byte[0]);
        for (int region = 0; region <= FuzzedStatus.SECTION_COUNT; region++)
        {
            for (int offset = 0; offset < 160; offset += region == 0 ? 4 : 32)
            {
                seeds.add(new byte[]{1, (byte)region, 0, (byte)offset, 7, (byte)offset, 2, -1, 0x7F, 0, 0, 0, -128});
            }
        }
        return seeds;
    }
}
