package io.hearsay.internal.core.clients;

import java.util.List;

/** An empty member list. */
final class FakeMembers implements MemberSource
{
    @Override
    public List<MemberChange> snapshot()
    {
        return List.of();
    }

    @Override
    public EndpointRegistry endpoints()
    {
        return null;
    }

    @Override
    public MemberChange completeJoin(final long nodeId)
    {
        return null;
    }
}
