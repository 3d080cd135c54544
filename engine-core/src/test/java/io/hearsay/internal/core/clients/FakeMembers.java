package io.hearsay.internal.core.clients;

import java.util.Set;
import java.util.TreeSet;

import io.hearsay.internal.core.table.MemberEntry;

/** A membership that a test controls. Every node that is not present has left. */
final class FakeMembers implements MemberSource
{
    final Set<Long> present = new TreeSet<>();

    @Override
    public long[] presentIds()
    {
        return present.stream().mapToLong(Long::longValue).toArray();
    }

    @Override
    public boolean isPresent(final long nodeId)
    {
        return present.contains(nodeId);
    }

    @Override
    public boolean hasLeft(final long nodeId)
    {
        return !isPresent(nodeId);
    }

    @Override
    public MemberEntry entryOf(final long nodeId)
    {
        return MemberEntry.UNKNOWN;
    }

    @Override
    public MemberChange newChange(final long nodeId, final int event)
    {
        return new MemberChange(nodeId, event, entryOf(nodeId), 0, 0);
    }

    @Override
    public void requestEntry(final long nodeId, final int address)
    {
    }
}
