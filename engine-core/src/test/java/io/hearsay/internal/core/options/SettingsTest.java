package io.hearsay.internal.core.options;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SettingsTest
{
    @ParameterizedTest
    @EnumSource(EngineOption.class)
    void shouldHaveDefaultsWithinRange(final EngineOption option)
    {
        assertEquals(option.defaultValue(), new Settings().conclude().get(option));
        assertTrue(option.min() <= option.defaultValue());
        assertTrue(option.defaultValue() <= option.max());
    }

    @ParameterizedTest
    @EnumSource(EngineOption.class)
    void shouldEnforceInclusiveRange(final EngineOption option)
    {
        final Settings settings = new Settings();
        assertEquals(option.min(), settings.set(option, option.min()).get(option));
        assertEquals(option.max(), settings.set(option, option.max()).get(option));
        assertThrows(IllegalArgumentException.class, () -> settings.set(option, option.min() - 1));
        assertThrows(IllegalArgumentException.class, () -> settings.set(option, option.max() + 1));
        assertEquals(option.max(), settings.get(option));
    }

    @ParameterizedTest
    @EnumSource(EngineOption.class)
    void shouldHaveKeyAndDescriptionForEveryOption(final EngineOption option)
    {
        assertTrue(option.key().matches("hearsay\\.[a-z][a-zA-Z]+"), option.key());
        assertFalse(option.explanation().isBlank());
        assertTrue(option.range().contains(" to "));
    }

    @Test
    void shouldHaveUniqueKeys()
    {
        final Set<String> keys = new HashSet<>();
        for (final EngineOption option : EngineOption.values())
        {
            assertTrue(keys.add(option.key()), option.key());
        }
    }

    @Test
    void shouldKeepDefaultsForUnsetProperties()
    {
        final Settings settings = new Settings()
            .load(Map.of("hearsay.maxClients", "5", "hearsay.probeInterval", "20ms", "hearsay.logLength", "1m")::get);
        assertEquals(5, settings.getInt(EngineOption.MAX_CLIENTS));
        assertEquals(20_000_000L, settings.get(EngineOption.PROBE_INTERVAL));
        assertEquals(1 << 20, settings.getInt(EngineOption.LOG_LENGTH));
        assertEquals(EngineOption.PEER_TIMEOUT.defaultValue(), settings.get(EngineOption.PEER_TIMEOUT));
    }

    @Test
    void shouldReportKeyValueAndRangeOfInvalidOption()
    {
        final String tooLarge = assertThrows(
            IllegalArgumentException.class,
            () -> new Settings().load(Map.of("hearsay.maxClients", "1025")::get)).getMessage();
        assertEquals(
            "hearsay.maxClients=1025 is invalid: expected 1 to 1024. " + EngineOption.MAX_CLIENTS.explanation(),
            tooLarge);

        final String noTime = assertThrows(
            IllegalArgumentException.class,
            () -> new Settings().load(Map.of("hearsay.probeInterval", "300")::get)).getMessage();
        assertEquals(
            "hearsay.probeInterval=300 is invalid: expected an integer with a unit (ns, us, ms, s, m, h or d). " +
            "The range is 10ms to 1h. " + EngineOption.PROBE_INTERVAL.explanation(),
            noTime);
    }

    @Test
    void shouldAcceptZeroDurationWithoutUnit()
    {
        assertEquals(0, new Settings().load(Map.of("hearsay.maxLag", "0")::get).conclude().get(EngineOption.MAX_LAG));
    }

    @Test
    void shouldBeImmutableAfterConclude()
    {
        final Settings settings = new Settings();
        assertSame(settings, settings.conclude());
        assertSame(settings, settings.conclude());
        final IllegalStateException exception =
            assertThrows(IllegalStateException.class, () -> settings.set(EngineOption.MAX_CLIENTS, 4));
        assertTrue(exception.getMessage().contains("hearsay.maxClients"), exception.getMessage());
        assertEquals(64, settings.getInt(EngineOption.MAX_CLIENTS));
    }

    @ParameterizedTest
    @EnumSource(
        value = EngineOption.class,
        names = {"LOG_LENGTH", "PUBLICATION_RING_LENGTH", "DELIVERY_RING_LENGTH"})
    void shouldRequirePowerOfTwoLengths(final EngineOption option)
    {
        final Settings settings = new Settings().set(option, option.min() * 3);
        final IllegalArgumentException exception =
            assertThrows(IllegalArgumentException.class, settings::conclude);
        assertTrue(exception.getMessage().startsWith(option.key() + "="), exception.getMessage());
        settings.set(option, option.min() * 2).conclude();
    }

    @Test
    void shouldRejectDatagramLengthBelowMinimum()
    {
        final Settings settings = new Settings().set(EngineOption.MAX_DATAGRAM_LENGTH, 1_151);

        final String message = assertThrows(IllegalArgumentException.class, settings::conclude).getMessage();
        assertTrue(message.contains("expected 0, or 1152 to 8k."), message);
        settings.set(EngineOption.MAX_DATAGRAM_LENGTH, 1_152).conclude();
        assertEquals(1_152, settings.getInt(EngineOption.MAX_DATAGRAM_LENGTH));
    }
}
