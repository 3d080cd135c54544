package io.hearsay.perf.baselines;

import io.hearsay.Codec;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.OfferResult;
import io.hearsay.engine.SharedTable;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A table of Hearsay's polling API. It encodes the values that it writes, and reads them into a buffer. */
@NullMarked
final class PollingTable<V> implements ProductTable<DirectBuffer, V>
{
    private static final int TIMEOUT_S = 60;

    private final GossipClient client;
    private final SharedTable table;
    private final Codec<V> codec;
    private final UnsafeBuffer readValue = new UnsafeBuffer(new byte[SharedTable.MAX_VALUE_LENGTH]);
    private final UnsafeBuffer writtenValue = new UnsafeBuffer(0, 0);
    private final ChangeHandler counter = (_, _, _, _, _) -> this.deliveredCount++;
    private int deliveredCount;

    PollingTable(final GossipClient client, final String name, final Codec<V> codec)
    {
        this.client = client;
        this.codec = codec;
        table = client.table(name);
        if (!table.awaitInitialSync(TIMEOUT_S, TimeUnit.SECONDS))
        {
            throw new IllegalStateException("The node has not copied the tables within " + TIMEOUT_S + " s.");
        }
    }

    @Override
    public DirectBuffer key(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public @Nullable Object get(final DirectBuffer key)
    {
        return containsKey(key) ? readValue : null;
    }

    @Override
    public boolean containsKey(final DirectBuffer key)
    {
        return table.get(key, 0, key.capacity(), readValue, 0) != SharedTable.NO_VALUE;
    }

    @Override
    public int size()
    {
        return table.size();
    }

    @Override
    public int forEach(final Consumer<Object> consumer)
    {
        return table.forEach((buffer, _, _, _, _) -> consumer.accept(buffer));
    }

    @Override
    public int query(final DirectBuffer prefix)
    {
        return table.forEach(prefix, 0, prefix.capacity(), counter);
    }

    @Override
    public int watch(final DirectBuffer prefix)
    {
        deliveredCount = 0;
        table.watchPrefix(prefix, 0, prefix.capacity());
        int count;
        do
        {
            count = table.poll(counter, HearsayProduct.POLL_LIMIT);
        }
        while (count == HearsayProduct.POLL_LIMIT);
        return deliveredCount;
    }

    @Override
    public void put(final DirectBuffer key, final V value)
    {
        encode(value);
        write(() -> table.put(key, 0, key.capacity(), writtenValue, 0, writtenValue.capacity()));
    }

    @Override
    public void put(final DirectBuffer key, final V value, final Duration ttl)
    {
        encode(value);
        write(() -> table.put(
            key, 0, key.capacity(), writtenValue, 0, writtenValue.capacity(), ttl.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public void remove(final DirectBuffer key)
    {
        write(() -> table.remove(key, 0, key.capacity()));
    }

    private void encode(final V value)
    {
        try
        {
            writtenValue.wrap(codec.encode(value));
        }
        catch (final Exception ex)
        {
            throw new IllegalArgumentException("Cannot encode " + value + ".", ex);
        }
    }

    private void write(final LongSupplier attempt)
    {
        for (long result = attempt.getAsLong(); result < 0; result = attempt.getAsLong())
        {
            if (result != GossipClient.BACK_PRESSURED || !client.awaitSpace(TIMEOUT_S, TimeUnit.SECONDS))
            {
                throw new IllegalStateException("The write failed with " + OfferResult.of(result) + ".");
            }
        }
    }
}
