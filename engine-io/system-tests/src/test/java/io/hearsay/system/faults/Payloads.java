package io.hearsay.system.faults;

import java.util.SplittableRandom;

/** Creates payloads that a receiver can verify: the name of the operation, a colon, and text derived from the name. */
final class Payloads
{
    static final String ABSENT = "absent";
    static final String CORRUPT = "corrupt";

    private Payloads()
    {
    }

    static String create(final String name, final int length)
    {
        final String prefix = name + ':' + length + ':';
        final StringBuilder text = new StringBuilder(length).append(prefix);
        final SplittableRandom random = new SplittableRandom(name.hashCode());
        while (text.length() < length)
        {
            text.append((char)('a' + random.nextInt(16)));
        }
        return text.toString();
    }

    /** Returns the name of the operation that created a payload, {@link #ABSENT} for null, or {@link #CORRUPT}. */
    static String nameOf(final String payload)
    {
        if (payload == null)
        {
            return ABSENT;
        }
        final String[] parts = payload.split(":", 3);
        final boolean isIntact = parts.length == 3 && parts[1].matches("\\d{1,7}") &&
            payload.equals(create(parts[0], Integer.parseInt(parts[1])));
        return isIntact ? parts[0] : CORRUPT;
    }
}
