package io.hearsay.internal.core.table;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TableStoreTest
{
    private static final int LENGTH = 128 * 1024;
    private static final int KEYS = 100;
    private static final byte[] NAME = "limits".getBytes(StandardCharsets.UTF_8);

    private final List<Throwable> errors = new ArrayList<>();
    private final EngineCounters counters = TestCounters.create(1);
    private final UnsafeBuffer memory = new UnsafeBuffer(new byte[TableStore.memoryLength(LENGTH)]);
    private final TableStore store = new TableStore(LENGTH, memory, counters, errors::add);
    private final TableReader reader = new TableReader(memory, LENGTH);
    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[EntryFlyweight.MAX_LENGTH]);

    @Test
    void shouldKeepTheNewestValueOfAKey()
    {
        assertTrue(put("a", "1", 5, 1, 0));
        assertFalse(put("a", "0", 4, 9, 0));
        assertTrue(put("a", "2", 5, 2, 0));
        assertFalse(put("a", "2", 5, 2, 0));
        assertTrue(put("b", "3", 1, 1, 0));

        assertEquals("2", get("a"));
        assertEquals("3", get("b"));
        assertEquals(null, get("c"));
    }

    @Test
    void shouldExpireTombstonesAfter24Hours()
    {
        put("a", "1", 5, 1, 0);
        assertTrue(remove("a", 6, 6));
        assertEquals(null, get("a"));
        assertFalse(put("a", "1", 5, 1, 6));
        assertEquals(0, store.digest(0, TableStore.BUCKET_COUNT - 1));

        for (int i = 0; i < 3_000; i++)
        {
            assertTrue(put("b", "x".repeat(100), 10 + i, 1, Versions.TOMBSTONE_LIFETIME_US + 7));
        }

        assertFalse(remove("a", 6, Versions.TOMBSTONE_LIFETIME_US + 7));
        assertTrue(put("a", "1", 5, 1, Versions.TOMBSTONE_LIFETIME_US + 7));
    }

    @Test
    void shouldComputeSameDigestInAnyInsertionOrder()
    {
        final TableStore other = new TableStore(2 * LENGTH, null, counters, errors::add);
        for (int i = 0; i < 300; i++)
        {
            put("key " + i, "value " + i, i + 1, 7, 0);
        }
        for (int i = 299; i >= 0; i--)
        {
            final int length = write("key " + i, "old", 0, 7, 0);
            other.apply(entry, 0, length, 0);
            other.apply(entry, 0, write("key " + i, "value " + i, i + 1, 7, 0), 0);
        }

        for (int i = 0; i < TableStore.BUCKET_COUNT; i++)
        {
            assertEquals(store.digest(i, i), other.digest(i, i));
        }
        put("key 7", "new", 1_000, 7, 0);
        assertTrue(store.digest(0, TableStore.BUCKET_COUNT - 1) != other.digest(0, TableStore.BUCKET_COUNT - 1));
    }

    /** Compares the table with a HashMap while the log wraps many times. */
    @Test
    void shouldBehaveLikeAMapUnderRandomOperations()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final Map<String, String> model = new HashMap<>();
        final Map<String, String> seen = new HashMap<>();
        for (int i = 1; i < 30_000; i++)
        {
            final String key = "key " + random.nextInt(400);
            if (random.nextInt(8) == 0)
            {
                assertTrue(remove(key, i, i));
                model.remove(key);
            }
            else
            {
                final String value = "v".repeat(random.nextInt(100)) + i;
                assertTrue(put(key, value, i, 1, i));
                model.put(key, value);
            }
            if (random.nextInt(i / 3_000 % 2 == 0 ? 3 : 3_000) == 0)
            {
                read(seen, random.nextInt(20));
            }
            if (i % 1_000 == 0)
            {
                model.forEach((k, value) -> assertEquals(value, get(k)));
            }
        }

        while (!reader.isAtEnd())
        {
            read(seen, 100);
        }
        assertEquals(model, seen);
        assertEquals(List.of(), errors);
    }

    /** Restores from memory snapshots taken at many points, as if the node had crashed there. */
    @Test
    void shouldRestoreATable()
    {
        final SplittableRandom random = new SplittableRandom(2);
        for (int i = 1; i < 20_000; i++)
        {
            final String key = "key " + random.nextInt(300);
            put(key, "v".repeat(random.nextInt(100)), i, 1, i);
            if (i % 10 == 0)
            {
                remove(key, i + 1, i);
            }
            if (i % 500 == 0)
            {
                final UnsafeBuffer copy = new UnsafeBuffer(new byte[memory.capacity()]);
                copy.putBytes(0, memory, 0, memory.capacity());
                final TableStore restored = new TableStore(LENGTH, copy, TestCounters.create(1), errors::add);
                for (int bucket = 0; bucket < TableStore.BUCKET_COUNT; bucket++)
                {
                    assertEquals(store.digest(bucket, bucket), restored.digest(bucket, bucket));
                }
                assertEquals(reader.usedLength(), new TableReader(copy, LENGTH).usedLength());
            }
        }
        assertEquals(List.of(), errors);
    }

    /** Simulates a power failure, after which some pages on disk contain older data. */
    @Test
    void shouldRecoverIntactEntriesFromDamagedMemory()
    {
        final SplittableRandom random = new SplittableRandom(6);
        final UnsafeBuffer before = new UnsafeBuffer(new byte[memory.capacity()]);
        for (int i = 1; i <= 20_000; i++)
        {
            put("key " + random.nextInt(300), "v".repeat(random.nextInt(100)) + i, i, 1, i);
            if (i == 19_000)
            {
                before.putBytes(0, memory, 0, memory.capacity());
            }
        }
        final UnsafeBuffer mixed = new UnsafeBuffer(new byte[memory.capacity()]);
        for (int page = 0; page < memory.capacity(); page += 4_096)
        {
            final int length = Math.min(4_096, memory.capacity() - page);
            mixed.putBytes(page, random.nextInt(10) == 0 ? before : memory, page, length);
        }

        new TableStore(LENGTH, mixed, TestCounters.create(1), errors::add);

        assertEquals(1, errors.size());
        final TableReader restored = new TableReader(mixed, LENGTH);
        int sameCount = 0;
        for (int i = 0; i < 300; i++)
        {
            final String value = get(restored, "key " + i);
            assertTrue(value == null || value.matches("v*[0-9]+"), value);
            sameCount += get("key " + i).equals(value) ? 1 : 0;
        }
        assertTrue(sameCount > 200, "only " + sameCount);
    }

    @Test
    void shouldAcceptWritesAfterRestoringCorruptMemory()
    {
        final SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 300; i++)
        {
            put("key " + i, "value", 1, 1, 0);
        }
        for (int i = 0; i < 2_000; i++)
        {
            final UnsafeBuffer copy = new UnsafeBuffer(new byte[memory.capacity()]);
            copy.putBytes(0, memory, 0, memory.capacity());
            copy.putInt(random.nextInt(i % 2 == 0 ? 1_000 : copy.capacity() - 4), random.nextInt());
            final TableStore restored = new TableStore(LENGTH, copy, TestCounters.create(1), errors::add);
            assertTrue(restored.apply(entry, 0, write("new", "value", 1, 1, 0), 0));
        }
        assertFalse(errors.isEmpty());
    }

    /** The bucket hash is public, so users who control the keys can place any number of keys in one bucket. */
    @Test
    void shouldKeepHashChainsShortForCollidingKeys()
    {
        final int length = 4 * 1024 * 1024;
        final UnsafeBuffer large = new UnsafeBuffer(new byte[TableStore.memoryLength(length)]);
        final TableStore hostile = new TableStore(length, large, counters, errors::add);
        final int entryLength = writeRepeated(0, 1, 1);
        int count = 0;
        for (int i = 0; count < 10_000; i++)
        {
            entry.putInt(entryLength - Long.BYTES - Integer.BYTES, i); // Try the next key.
            if (EntryFlyweight.hash(entry, 0) >>> 52 == 7)
            {
                assertTrue(hostile.apply(entry, 0, entryLength, 0));
                count++;
            }
        }

        int longest = 0;
        for (int slot = TableDescriptor.index(length); slot < TableDescriptor.length(length); slot += Integer.BYTES)
        {
            int steps = 0;
            for (int next = large.getInt(slot); next != 0; next = large.getInt(next - 1 + TableDescriptor.NEXT_OFFSET))
            {
                steps++;
            }
            longest = Math.max(longest, steps);
        }
        assertTrue(longest < 16, "a key is found after " + longest + " steps");
    }

    /** Concurrent readers must never see a torn value, or a value older than the previous value of the same key. */
    @Test
    void shouldReadConsistentValuesDuringWrites() throws InterruptedException
    {
        final UnsafeBuffer shared = new UnsafeBuffer(BufferUtil.allocateDirectAligned(memory.capacity(), 64));
        final TableStore changing = new TableStore(LENGTH, shared, counters, errors::add);
        final AtomicBoolean isDone = new AtomicBoolean();
        final AtomicReference<Throwable> failure = new AtomicReference<>();
        final long[] readCount = new long[2];
        final Thread[] readers = new Thread[2];
        for (int i = 0; i < readers.length; i++)
        {
            final int number = i;
            readers[i] = new Thread(
                () -> readCount[number] = read(new TableReader(shared, LENGTH), number == 0, isDone));
            readers[i].setUncaughtExceptionHandler((thread, error) -> failure.set(error));
            readers[i].start();
        }

        final SplittableRandom random = new SplittableRandom(5);
        for (int i = 1; i < 1_000_000 && failure.get() == null; i++)
        {
            changing.apply(entry, 0, writeRepeated(random.nextInt(KEYS), i, random.nextInt(1, 60)), 0);
        }
        isDone.set(true);
        for (final Thread thread : readers)
        {
            thread.join();
        }

        assertEquals(null, failure.get());
        assertTrue(readCount[0] > 0 && readCount[1] > 0);
        assertEquals(List.of(), errors);
    }

    private static long read(final TableReader reader, final boolean isByKey, final AtomicBoolean isDone)
    {
        final long[] newest = new long[KEYS];
        final UnsafeBuffer image = new UnsafeBuffer(new byte[600]);
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Integer.BYTES]);
        final UnsafeBuffer value = new UnsafeBuffer(new byte[60 * Long.BYTES]);
        final long[] count = {0};
        while (!isDone.get())
        {
            for (int i = 0; i < KEYS && isByKey; i++)
            {
                key.putInt(0, i);
                EntryFlyweight.put(image, 0, 0, NAME, key, 0, Integer.BYTES);
                final int length = reader.get(image, 0, value, 0);
                if (length != TableReader.NO_VALUE)
                {
                    newest[i] = assertNotTorn(value, 0, length, newest[i]);
                    count[0]++;
                }
            }
            count[0] += isByKey ? 0 : reader.poll((buffer, offset, length) ->
            {
                final int keyEnd = EntryFlyweight.keyEnd(buffer, offset);
                final int number = buffer.getInt(offset + keyEnd - Integer.BYTES);
                newest[number] = assertNotTorn(buffer, offset + keyEnd, length - keyEnd, newest[number]);
            }, 100);
        }

        return count[0];
    }

    private static long assertNotTorn(final DirectBuffer buffer, final int at, final int length, final long known)
    {
        final long first = buffer.getLong(at);
        for (int i = 0; i < length; i += Long.BYTES)
        {
            assertEquals(first, buffer.getLong(at + i));
        }
        assertTrue(first >= known, () -> first + " after " + known);
        return first;
    }

    private int writeRepeated(final int number, final long version, final int count)
    {
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Integer.BYTES]);
        key.putInt(0, number);
        final int valueAt = EntryFlyweight.put(entry, 0, 0, NAME, key, 0, Integer.BYTES);
        EntryFlyweight.stamp(entry, 0, version, 1);
        for (int i = 0; i < count; i++)
        {
            entry.putLong(valueAt + i * Long.BYTES, version);
        }

        return valueAt + count * Long.BYTES;
    }

    /** Any node with the cluster key can send arbitrary payloads on the table topic. */
    @Test
    void shouldTolerateArbitraryPayloads()
    {
        final SplittableRandom random = new SplittableRandom(7);
        final byte[] bytes = new byte[1_100];
        final TableWriter writer = new TableWriter(store, 0);
        final EntryReceiver receiver = new EntryReceiver(store, counters, errors::add);
        int keptCount = 0;
        for (int i = 0; i < 200_000; i++)
        {
            random.nextBytes(bytes);
            final UnsafeBuffer message = new UnsafeBuffer(bytes);
            final int length = random.nextInt(random.nextBoolean() ? 60 : BatchFlyweight.MAX_PAYLOAD_LENGTH);
            BatchFlyweight.entryLength(message, 0, length);
            if (random.nextInt(4) == 0)
            {
                FragmentFlyweight.putHeader(
                    message, 2, random.nextInt(3), random.nextInt(3) * 100, random.nextInt(1, 70_000));
                BatchFlyweight.markFragment(message, 0);
            }
            else if (random.nextBoolean() && length > EntryFlyweight.HEADER_LENGTH)
            {
                message.putByte(2 + EntryFlyweight.FLAGS_OFFSET, (byte)random.nextInt(16));
                message.putByte(2 + EntryFlyweight.NAME_LENGTH_OFFSET, (byte)random.nextInt(4));
                message.putShort(2 + EntryFlyweight.KEY_LENGTH_OFFSET, (short)(random.nextInt(4) << 8));
            }
            writer.write(message, 0, i + 1, 1, 1);
            receiver.onMessages(random.nextInt(3), random.nextInt(1, 100), 1, message, 0, random.nextBoolean(), i);
            keptCount += store.head() == 0 ? 0 : 1;
        }
        assertTrue(keptCount > 0);
        assertTrue(reader.usedLength() <= LENGTH / 8 * 5, "uses " + reader.usedLength());
    }

    /** The reader cannot trust table memory, because another process writes it. */
    @Test
    void shouldStayWithinBoundsOfCorruptMemory()
    {
        final SplittableRandom random = new SplittableRandom(4);
        for (int i = 0; i < 2_000; i++)
        {
            put("key " + random.nextInt(300), "v".repeat(random.nextInt(300)), i + 1, 1, 0);
        }
        final UnsafeBuffer original = new UnsafeBuffer(new byte[memory.capacity()]);
        original.putBytes(0, memory, 0, memory.capacity());

        int corruptCount = 0;
        for (int i = 0; i < 2_000; i++)
        {
            memory.putBytes(0, original, 0, memory.capacity());
            for (int j = 0; j < 50; j++)
            {
                // The sequence lock is reset below, because an odd value would make the reader retry.
                final int at = random.nextInt(i % 2 == 0 ? LENGTH : memory.capacity() - 4);
                memory.putInt(at, random.nextInt() >>> random.nextInt(32));
            }
            memory.putLong(TableDescriptor.metadataOffset(LENGTH), 0);
            get("key " + i % 300);
            try
            {
                new TableReader(memory, LENGTH).poll((buffer, offset, length) ->
                    assertTrue(length >= EntryFlyweight.keyEnd(buffer, offset)), 10_000);
            }
            catch (final IllegalStateException ex)
            {
                corruptCount++;
            }
        }
        assertTrue(corruptCount > 100, "corruptions detected: " + corruptCount);
    }

    @Test
    void shouldRejectNewKeysAndKeepExistingKeysWhenFull()
    {
        int count = 0;
        while (put("fill " + count, "x".repeat(100), 100, 1, 0))
        {
            count++;
        }

        assertTrue(count > LENGTH / 2 / 200, "kept " + count);
        assertEquals(1, errors.size());
        assertTrue(counters.get(CounterDescriptor.TABLE_ENTRIES_REJECTED) > 0);
        for (int i = 0; i < count; i++)
        {
            assertEquals("x".repeat(100), get("fill " + i));
        }
        for (int i = 0; i < 1_000; i++)
        {
            assertTrue(put("fill 0", "y".repeat(i % 100), 100_000 + i, 1, 0));
        }
    }

    @Test
    void shouldRejectMalformedEntries()
    {
        final int length = write("key", "value", 1, 1, 0);
        for (int i = 0; i < EntryFlyweight.HEADER_LENGTH + NAME.length + 3; i++)
        {
            assertFalse(store.apply(entry, 0, i, 0));
        }
        entry.putByte(EntryFlyweight.FLAGS_OFFSET, EntryFlyweight.REMOVED);
        assertFalse(store.apply(entry, 0, length, 0)); // A tombstone must not have a value.
        entry.putByte(EntryFlyweight.FLAGS_OFFSET, (byte)0x10);
        assertFalse(store.apply(entry, 0, length, 0));
        write("key", "value", EntryFlyweight.VERSION_LIMIT, 1, 0);
        assertFalse(store.apply(entry, 0, length, 0));
        write("key", "value", 0, 1, 0);
        assertFalse(store.apply(entry, 0, length, 0));
        assertEquals(0, store.head());
    }

    private int read(final Map<String, String> seen, final int limit)
    {
        return reader.poll((buffer, offset, length) ->
        {
            final int keyAt = offset + EntryFlyweight.HEADER_LENGTH + EntryFlyweight.nameLength(buffer, offset);
            final String key = buffer.getStringWithoutLengthUtf8(keyAt, EntryFlyweight.keyLength(buffer, offset));
            final int valueAt = EntryFlyweight.keyEnd(buffer, offset);
            if (EntryFlyweight.isRemoved(buffer, offset))
            {
                seen.remove(key);
            }
            else
            {
                seen.put(key, buffer.getStringWithoutLengthUtf8(offset + valueAt, length - valueAt));
            }
        }, limit);
    }

    private boolean put(
        final String key, final String value, final long version, final long writer, final long timeUs)
    {
        return store.apply(entry, 0, write(key, value, version, writer, 0), timeUs);
    }

    private boolean remove(final String key, final long version, final long timeUs)
    {
        return store.apply(entry, 0, write(key, "", version, 1, EntryFlyweight.REMOVED), timeUs);
    }

    private int write(
        final String key, final String value, final long version, final long writer, final int flags)
    {
        final UnsafeBuffer keyBuffer = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        final int valueAt = EntryFlyweight.put(entry, 0, flags, NAME, keyBuffer, 0, keyBuffer.capacity());
        EntryFlyweight.stamp(entry, 0, version, writer);
        return valueAt + entry.putStringWithoutLengthUtf8(valueAt, value);
    }

    private String get(final String key)
    {
        return get(reader, key);
    }

    private static String get(final TableReader reader, final String key)
    {
        final UnsafeBuffer keyBuffer = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        final UnsafeBuffer image = new UnsafeBuffer(new byte[600]);
        EntryFlyweight.put(image, 0, 0, NAME, keyBuffer, 0, keyBuffer.capacity());
        final UnsafeBuffer value = new UnsafeBuffer(new byte[EntryFlyweight.MAX_VALUE_LENGTH]);
        final int length = reader.get(image, 0, value, 0);
        return length == TableReader.NO_VALUE ? null : value.getStringWithoutLengthUtf8(0, length);
    }
}
