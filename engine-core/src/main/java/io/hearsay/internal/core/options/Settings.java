package io.hearsay.internal.core.options;

import java.util.function.Function;

/**
 * Stores the value of each {@link EngineOption}. One thread sets the values. After {@link #conclude()}, the settings
 * are immutable and can be shared between threads.
 */
public final class Settings
{
    private static final EngineOption[] OPTIONS = EngineOption.values();
    private static final int MAX_ACK_WINDOWS = 4_096;
    private static final int LOG_LENGTH_PER_ACK_WINDOW = 2_048;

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
     * Sets a numeric option. A duration must be given in nanoseconds, and a size in bytes.
     *
     * @throws IllegalArgumentException if the value is out of range.
     */
    public Settings set(final EngineOption option, final long value)
    {
        if (isConcluded)
        {
            throw new IllegalStateException(
                "Cannot change " + option.key() +
                " after conclude() has been called. Set it before starting the engine.");
        }
        if (value < option.min() || value > option.max())
        {
            throw outOfRange(option, option.unit().format(value));
        }

        values[option.ordinal()] = value;
        return this;
    }

    /**
     * Sets every option for which the lookup function, such as {@code System::getProperty}, returns a value.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range.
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
                    throw new IllegalArgumentException(
                        option.key() + "=" + text + " is invalid: expected " + option.unit().syntax() +
                        ". The range is " + option.range() + ". " + option.explanation());
                }
                set(option, value);
            }
        }

        return this;
    }

    /**
     * Checks the constraints that {@link #set} does not, such as sizes that must be powers of two. Then makes the
     * settings immutable. This method is idempotent.
     *
     * @throws IllegalArgumentException if a value is invalid.
     */
    public Settings conclude()
    {
        requirePowerOfTwo(EngineOption.LOG_LENGTH);
        requirePowerOfTwo(EngineOption.TABLE_LENGTH);
        requirePowerOfTwo(EngineOption.PUBLICATION_RING_LENGTH);
        requirePowerOfTwo(EngineOption.DELIVERY_RING_LENGTH);
        for (final EngineOption option : OPTIONS)
        {
            if (get(option) != 0 && get(option) < option.minEnabled())
            {
                throw outOfRange(option, option.unit().format(get(option)));
            }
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

    /**
     * Returns the maximum number of pushes that can await ACKs at the same time. Unacknowledged messages can use half
     * of the log, so a small log needs few windows.
     */
    public int ackWindowCount()
    {
        return Math.min(MAX_ACK_WINDOWS, getInt(EngineOption.LOG_LENGTH) / LOG_LENGTH_PER_ACK_WINDOW);
    }

    /**
     * Returns the time that a starting node waits for contact from other nodes. Members that knew its address before a
     * restart probe it once per <code>probeInterval</code>.
     */
    public long contactTimeoutNs()
    {
        return Math.min(2 * get(EngineOption.PROBE_INTERVAL), get(EngineOption.PEER_TIMEOUT));
    }

    private void requirePowerOfTwo(final EngineOption option)
    {
        final long value = get(option);
        if (Long.bitCount(value) != 1)
        {
            throw new IllegalArgumentException(
                option.key() + "=" + option.unit().format(value) + " is invalid: expected a power of two from " +
                option.range() + ".");
        }
    }

    private static IllegalArgumentException outOfRange(final EngineOption option, final String text)
    {
        return new IllegalArgumentException(
            option.key() + "=" + text + " is invalid: expected " + option.range() + ". " + option.explanation());
    }
}
