package io.hearsay.perf.defaults;

import org.jspecify.annotations.NullMarked;

import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;

/** The shapes of the keys in a table. A key consists of the prefix of its group, and a part that makes it unique. */
@NullMarked
enum KeyPattern
{
    /** <code>room-7/user-1007</code> */
    SHORT,

    /** Two random UUIDs. */
    UUIDS,

    /** About 80 characters, of which the first 55 are the same in all keys. */
    URLS,

    /** Characters that take three bytes in UTF-8. */
    UNICODE;

    static KeyPattern of(final String name)
    {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    String prefix(final int group)
    {
        return switch (this)
        {
            case SHORT -> "room-" + group + '/';
            case UUIDS -> uuid(~group) + '/';
            case URLS -> "https://storage.example.com/v2/regions/europe/accounts/" + group + '/';
            case UNICODE -> "部屋-" + group + '/';
        };
    }

    String key(final int group, final int index)
    {
        return prefix(group) + switch (this)
        {
            case SHORT -> "user-" + index;
            case UUIDS -> uuid(index);
            case URLS -> "objects/" + index + ".json";
            case UNICODE -> "利用者-" + index;
        };
    }

    private static String uuid(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }
}
