package io.hearsay.internal.core.config;

import java.util.function.Function;

import io.hearsay.internal.core.wire.PacketFlyweight;

/** The value of each {@link EngineOption}. Filled by one thread; once concluded, immutable and safe for any. */
public final class Settings
{
    private static final EngineOption[] OPTIONS = EngineOption.values();

    private final long[] values = new long[OPTIONS.length];
    private boolean isConcluded;

    public Settings()
    {
        for (final EngineOption option : OPTIONS)
        {
            values[option.ordinal()] = option.defaultValue();
        }
    }

    /**
     * Sets an option, in its base unit (nanoseconds for a time).
     *
     * @throws IllegalArgumentException naming the property, the value and the allowed range.
     */
    public Settings set(final EngineOption option, final long value)
    {
        if (isConcluded)
        {
            throw new IllegalStateException("settings are concluded, " + option.key() + " cannot be changed");
        }
        if (value < option.min() || value > option.max())
        {
            throw outOfRange(option, option.unit().format(value));
        }

        values[option.ordinal()] = value;
        return this;
    }

    /**
     * Sets all options for which a source of properties has a value: {@code settings.load(System::getProperty)}.
     *
     * @throws IllegalArgumentException naming the property, the value and the allowed range.
     */
    public Settings load(final Function<String, String> properties)
    {
        for (final EngineOption option : OPTIONS)
        {
            final String text = properties.apply(option.key());
            if (text != null)
            {
                final long value;
                try
                {
                    value = option.unit().parse(text);
                }
                catch (final NumberFormatException ignore)
                {
                    throw outOfRange(option, text);
                }
                set(option, value);
            }
        }

        return this;
    }

    /**
     * Checks what the range of an option does not cover, and allows no change from now on. May be called again.
     *
     * @throws IllegalArgumentException naming the property, the value and what is allowed.
     */
    public Settings conclude()
    {
        requirePowerOfTwo(EngineOption.LOG_LENGTH);
        requirePowerOfTwo(EngineOption.TABLE_LENGTH);
        requirePowerOfTwo(EngineOption.REPLAY_WINDOW);
        requirePowerOfTwo(EngineOption.PUBLICATION_RING_LENGTH);
        requirePowerOfTwo(EngineOption.DELIVERY_RING_LENGTH);
        final long maxDatagramLength = get(EngineOption.MAX_DATAGRAM_LENGTH);
        if (maxDatagramLength != 0 && maxDatagramLength < PacketFlyweight.BASE_PACKET_LENGTH)
        {
            throw outOfRange(EngineOption.MAX_DATAGRAM_LENGTH, Long.toString(maxDatagramLength));
        }

        isConcluded = true;
        return this;
    }

    public long get(final EngineOption option)
    {
        return values[option.ordinal()];
    }

    public int getInt(final EngineOption option)
    {
        return Math.toIntExact(get(option));
    }

    private void requirePowerOfTwo(final EngineOption option)
    {
        final long value = get(option);
        if (Long.bitCount(value) != 1)
        {
            throw new IllegalArgumentException(
                option.key() + "=" + option.unit().format(value) + " is not a power of two in " + option.range());
        }
    }

    private static IllegalArgumentException outOfRange(final EngineOption option, final String text)
    {
        return new IllegalArgumentException(
            option.key() + "=" + text + " is not in " + option.range() + " (" + option.explanation() + ")");
    }
}
