package io.hearsay.internal.client;

import java.nio.charset.StandardCharsets;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.core.rings.SelectionDescriptor;
import io.hearsay.internal.pacing.TopicSelector;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells the engine which broadcasts a node wants, as {@link SelectionDescriptor} describes. An addition is in effect
 * when its method returns. Only one connection has the selection, and all others receive every topic. Thread-safe.
 */
@NullMarked
public final class TopicSelection
{
    /** The number of topics and prefixes that need each bit. */
    @GuardedBy("this")
    private final Int2IntCounterMap countsByBit = new Int2IntCounterMap(0);

    /** Writing these fields requires the lock. */
    private volatile long version = SelectionDescriptor.ALL_TOPICS + 1;
    private volatile @Nullable ClientConnection connection;

    public void add(final TopicSelector selector)
    {
        count(selector, 1);
    }

    /** Reverts one call of {@link #add}. */
    public void remove(final TopicSelector selector)
    {
        count(selector, -1);
    }

    /** Selects the topics that start with a prefix for good. Unlike that of a selector, it may be reserved. */
    public synchronized void addPrefix(final String prefix)
    {
        countPrefix(prefix, 1);
    }

    /** Returns a version of the selection that includes all additions so far. */
    public long version()
    {
        return version;
    }

    /** Moves the selection to a connection, unless it is there already. */
    public void follow(final ClientConnection current)
    {
        if (current != connection)
        {
            moveTo(current);
        }
    }

    private synchronized void moveTo(final ClientConnection next)
    {
        publishVersion(SelectionDescriptor.ALL_TOPICS);
        connection = next;
        countsByBit.forEach((bit, count) -> next.select(bit, true));
        publishVersion(version);
    }

    private synchronized void count(final TopicSelector selector, final int delta)
    {
        final TopicName name = selector.name();
        if (name == null)
        {
            countPrefix(selector.text(), delta);
        }
        else
        {
            countBit(SelectionDescriptor.topicBit(name.number()), delta);
        }
    }

    @GuardedBy("this")
    private void countPrefix(final String prefix, final int delta)
    {
        final byte[] bytes = prefix.getBytes(StandardCharsets.UTF_8);
        countBit(SelectionDescriptor.prefixLengthBit(bytes.length), delta);
        countBit(SelectionDescriptor.prefixBit(new UnsafeBuffer(bytes), 0, bytes.length), delta);
    }

    @GuardedBy("this")
    private void countBit(final int bit, final int delta)
    {
        final boolean wasSet = countsByBit.get(bit) > 0;
        final boolean isSet = countsByBit.addAndGet(bit, delta) > 0;
        final ClientConnection target = connection;
        if (target != null && isSet != wasSet)
        {
            target.select(bit, isSet);
        }
        if (!wasSet)
        {
            publishVersion(++version);
        }
    }

    @GuardedBy("this")
    private void publishVersion(final long value)
    {
        final ClientConnection target = connection;
        if (target != null)
        {
            target.selectionVersion(value);
        }
    }
}
