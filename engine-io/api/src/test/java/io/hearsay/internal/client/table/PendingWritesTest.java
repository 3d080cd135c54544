package io.hearsay.internal.client.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReader;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PendingWritesTest
{
    private final AtomicLong applied = new AtomicLong();
    private final PendingWrites writes = new PendingWrites(applied::get, () -> 0);
    private final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
    private long position;

    @Test
    void shouldReturnNewestWriteUntilEngineHasAppliedIt()
    {
        add("a", 0, "first");
        add("b", EntryFlyweight.REMOVED, "");
        add("a", 0, "second");

        assertEquals(List.of("second", "removed", "not pending"), List.of(get("a"), get("b"), get("c")));
        applied.set(2);
        assertEquals(List.of("second", "not pending"), List.of(get("a"), get("b")));
        applied.set(3);
        assertEquals("not pending", get("a"));
        assertEquals(0, writes.update());
    }

    @Test
    void shouldKeepEveryPendingWriteWhileFullBufferWraps()
    {
        final Random random = new Random(1);
        final List<String> values = new ArrayList<>();
        int rejectedCount = 0;
        while (values.size() < 2_000)
        {
            final String value = Character.toString('a' + values.size() % 26)
                .repeat(random.nextInt(random.nextInt(20) == 0 ? EntryFlyweight.MAX_VALUE_LENGTH : 500));
            while (!add("key" + values.size(), 0, value))
            {
                final int oldest = (int)applied.get();
                assertEquals(values.get(oldest), get("key" + oldest));
                applied.incrementAndGet();
                rejectedCount++;
            }
            values.add(value);
        }

        assertTrue(rejectedCount > 1_000, "Rejected writes: " + rejectedCount);
    }

    @Test
    @Timeout(60)
    void shouldNeverReturnOverwrittenBytesToConcurrentReader()
    {
        final AtomicBoolean isDone = new AtomicBoolean();
        add("key", 0, "a");
        final CompletableFuture<Void> writer = CompletableFuture.runAsync(() ->
        {
            for (int i = 0; !isDone.get(); i++)
            {
                applied.set(position - 1);
                add("key", 0, Character.toString('a' + i % 26).repeat(60_000));
            }
        });
        try
        {
            for (int count = 0; count < 2_000;)
            {
                final String value = get("key");
                if (!value.equals("not pending"))
                {
                    assertEquals(value.substring(0, 1).repeat(value.length()), value);
                    count++;
                }
            }
        }
        finally
        {
            isDone.set(true);
            writer.join();
        }
    }

    private boolean add(final String key, final int flags, final String value)
    {
        final int valueOffset = putKey(entry, key, flags);
        entry.putBytes(valueOffset, value.getBytes(US_ASCII));
        final int length = valueOffset + value.length();
        writes.update();
        if (!writes.hasCapacity(length))
        {
            return false;
        }

        writes.add(entry, length, ++position);
        return true;
    }

    private String get(final String key)
    {
        final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
        final ExpandableArrayBuffer value = new ExpandableArrayBuffer();
        putKey(request, key, 0);
        final int length = writes.get(request, value);
        if (length == PendingWrites.NOT_PENDING)
        {
            return "not pending";
        }
        return length == TableReader.NO_VALUE ?
            "removed" : new String(value.byteArray(), EntryFlyweight.valueOffset(value, 0), length, US_ASCII);
    }

    private static int putKey(final MutableDirectBuffer buffer, final String key, final int flags)
    {
        return EntryFlyweight.put(
            buffer, 0, flags, new byte[]{'t'}, new UnsafeBuffer(key.getBytes(US_ASCII)), 0, key.length());
    }
}
