package io.hearsay.internal.core.clients;

import java.util.List;

import io.hearsay.internal.core.membership.EndpointRegistry;
import io.hearsay.internal.core.membership.MemberChange;
import io.hearsay.internal.core.membership.MemberSource;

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
