package io.hearsay.internal.core.security.admission;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.wire.MemberEntry;
import org.agrona.DirectBuffer;

/** Trusts every node that has the cluster key. There are no sessions, identities or revocations. */
public final class SharedKeyPolicy implements SecurityPolicy
{
    @Override
    public boolean usesSessions()
    {
        return false;
    }

    @Override
    public boolean canSendTo(final Peer peer)
    {
        return true;
    }

    @Override
    public void connect(final int address)
    {
    }

    @Override
    public void onHandshake(final int address, final DirectBuffer buffer, final int body)
    {
    }

    @Override
    public boolean intercept(final int address, final DirectBuffer buffer, final int packet)
    {
        return false;
    }

    @Override
    public boolean isAdmitting()
    {
        return false;
    }

    @Override
    public void onAdmitted(final Peer peer)
    {
    }

    @Override
    public void onUnauthorizedServer(final long nodeId, final String endpoint)
    {
    }

    @Override
    public String serial(final long nodeId)
    {
        return null;
    }

    @Override
    public void onCredentials(final Peer peer, final DirectBuffer buffer, final int body)
    {
    }

    @Override
    public void requestCredential(final Peer peer, final long nodeId)
    {
    }

    @Override
    public String pollCloneAddress()
    {
        return null;
    }

    @Override
    public long pollNewId(final LongSupplier randomIds)
    {
        return randomIds.getAsLong();
    }

    @Override
    public void onIdRenewed()
    {
    }

    @Override
    public String identity(final long nodeId)
    {
        return null;
    }

    @Override
    public boolean isRevoked(final long nodeId)
    {
        return false;
    }

    @Override
    public byte[] describe(final long id, final long version, final MemberEntry entry)
    {
        return entry.value();
    }

    @Override
    public void verify(
        final long source,
        final long id,
        final long version,
        final byte[] description,
        final Consumer<Boolean> callback)
    {
        callback.accept(SignedDescription.identityIn(description).isEmpty()); // Only a certificate proves an identity.
    }
}
