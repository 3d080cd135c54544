package io.hearsay.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.ZoneId;
import java.time.ZoneOffset;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryParserTest
{
    private static final ZoneId ZONE = ZoneOffset.ofHours(2);
    private static final long NOON_MS = 1_767_268_800_000L; // 2026-01-01T12:00:00Z

    @ParameterizedTest
    @CsvSource({
        "2026-01-01T12:00:00Z, 0", "2026-01-01t12:00:00.250z, 250", "2026-01-01 12:00:00Z, 0",
        "2026-01-01T13:00:00+01:00, 0", "2026-01-01T07:00:00-05:00, 0",
        "2026-01-01T14:00, 0", "2026-01-01 14:00:01, 1000", "2026-01-01T14:00:00.5, 500", "2026-01-01, -50400000"
    })
    void shouldParseTimesWithAndWithoutOffset(final String text, final long offsetMs)
    {
        assertEquals(NOON_MS + offsetMs, HistoryParser.time(text, ZONE).toEpochMilli());
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "", "noon", "2026-13-01", "2026-01-01T25:00", "2026-01-01T12:00Zulu", "12:00", "-5",
        "+1000000000-01-01T00:00:00Z"
    })
    void shouldRejectInvalidTimes(final String text)
    {
        final String message =
            assertThrows(IllegalArgumentException.class, () -> HistoryParser.time(text, ZONE)).getMessage();
        assertTrue(message.startsWith("'" + text + "' is not a valid time. Examples: 2026-"), message);
        assertTrue(assertThrows(IllegalArgumentException.class, () -> HistoryParser.parse(text)).getMessage()
            .startsWith("'" + text + "' is not a valid starting point. Use 'memory', 'beginning', a journal"));
    }

    @Test
    void shouldParseStartingPoints()
    {
        assertNotNull(HistoryParser.parse("memory"));
        assertNotNull(HistoryParser.parse("beginning"));
        assertNotNull(HistoryParser.parse("0"));
        assertNotNull(HistoryParser.parse("67108864"));
        assertNotNull(HistoryParser.parse("2026-01-01"));
        assertThrows(IllegalArgumentException.class, () -> HistoryParser.parse("Beginning"));
        assertTrue(assertThrows(
            IllegalArgumentException.class, () -> HistoryParser.parse("9223372036854775808")).getMessage()
            .contains("9223372036854775808 is too large"));
    }
}
