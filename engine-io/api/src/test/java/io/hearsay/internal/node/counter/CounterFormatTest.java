package io.hearsay.internal.node.counter;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Pins the counters of COORDINATION-FORMAT.md. The next release must read these entries, so never change them. */
class CounterFormatTest
{
    private static final Window.Id ID = new Window.Id("hits", 60_000, 1_767_225_660_000L);
    private static final String KEY = "0123456789abcdef/0/1767225660000/60000/hits";
    private static final byte[] VALUE = HexFormat.of().parseHex(
        "0000000000000005" + "0005" + "616c696365" + "fffffffffffffffe" + "0002" + "c3bc");

    private final Window writer = new Window(ID, 0x0123456789abcdefL);
    private final Window reader = new Window(ID, 2);

    @Test
    void shouldWriteTheGoldenPage()
    {
        add("alice", 5);
        add("ü", -2);

        assertEquals(KEY, writer.ownPages().getFirst().entryKey);
        assertArrayEquals(VALUE, writer.ownPages().getFirst().encode());
    }

    @Test
    void shouldReadTheGoldenPage()
    {
        reader.merge(KEY, VALUE);

        assertEquals(ID, Window.Id.ofEntry(KEY));
        assertEquals(5, reader.find("alice").total());
        assertEquals(-2, reader.find("ü").total());
    }

    @Test
    void shouldRoundTripPagesAsTheyGrow()
    {
        final Random random = new Random(1);
        final Map<String, Long> shares = new HashMap<>();
        for (int length = 0; length <= Page.MAX_KEY_LENGTH; length++)
        {
            final String key = "x".repeat(length);
            shares.put(key, random.nextLong());
            add(key, shares.get(key));
            reader.merge(writer.ownPages().getLast().entryKey, writer.ownPages().getLast().encode());
        }

        shares.forEach((key, share) -> assertEquals(share, reader.find(key).total()));
        assertEquals(writer.storedLength(), reader.storedLength());
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "", "0/60000/60000", "0/60000/60000/", "x/60000/60000/hits", "0/-60000/60000/hits", "0/60000/0/hits",
        "0/999/999/hits", "0/86400001/86400001/hits", "0/60001/60000/hits", "0/9223372036854775808/1000/hits"})
    void shouldIgnoreAMalformedKey(final String suffix)
    {
        assertNull(Window.Id.ofEntry("0123456789abcdef/" + suffix));
    }

    @Test
    void shouldKeepTheRecordsBeforeAMalformedRecord()
    {
        final List<Page.Share> first = List.of(new Page.Share("alice", 5));
        for (int length = 0; length < VALUE.length; length++)
        {
            assertEquals(length < 15 ? List.of() : first, Page.decode(Arrays.copyOf(VALUE, length)));
        }

        final byte[] overlongKey = Arrays.copyOf(VALUE, 1_000);
        overlongKey[23] = 1;
        assertEquals(first, Page.decode(overlongKey));
    }

    @Test
    void shouldIgnoreAVersionThatDropsOrReplacesAKey()
    {
        final byte[] replaced = VALUE.clone();
        replaced[7] = 9;
        replaced[10] = 'A';
        reader.merge(KEY, VALUE);

        reader.merge(KEY, replaced);
        reader.merge(KEY, new byte[0]);
        reader.merge(KEY, VALUE);

        assertNull(reader.find("Alice"));
        assertEquals(5, reader.find("alice").total());
    }

    @Test
    void shouldRecoverTheTotalsAfterDamagedVersions()
    {
        final Random random = new Random(1);
        reader.merge(KEY, VALUE);
        for (int i = 0; i < 10_000; i++)
        {
            final byte[] damaged = Arrays.copyOf(VALUE, VALUE.length - random.nextInt(2) * random.nextInt(20));
            damaged[random.nextInt(damaged.length)] = (byte)random.nextInt();
            reader.merge(KEY, damaged);
        }

        reader.merge(KEY, VALUE);

        assertEquals(5, reader.find("alice").total());
        assertEquals(-2, reader.find("ü").total());
    }

    private void add(final String key, final long delta)
    {
        writer.admit(key, key.getBytes(StandardCharsets.UTF_8)).add(delta);
    }
}
