package io.hearsay.internal.core.testing;

import io.hearsay.internal.core.wire.MemberEntry;

/** Member entries for nodes in tests. */
public final class TestMembers
{
    /** The member entry of a node that has only scripted peers, so its address is never contacted. */
    public static final MemberEntry LOCAL = entry("local", "local:1");

    private TestMembers()
    {
    }

    public static MemberEntry entry(final String name, final String address)
    {
        return MemberEntry.UNKNOWN.with(MemberEntry.NAME, name).with(MemberEntry.ADDRESS, address);
    }
}
