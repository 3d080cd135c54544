package io.hearsay.internal.crypto.identity;

import java.security.InvalidKeyException;
import java.text.ParseException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.spi.SenderKeys;

/**
 * Holds the current trust list (the signed list of cluster members) and replaces it when a newer list arrives. Received
 * lists are parsed on a worker thread and adopted on the agent thread.
 */
final class TrustListUpdates
{
    private final Identity identity;
    private final Executor worker;

    private volatile TrustList list;
    /** A received trust list that the worker has yet to parse, or null. */
    private final AtomicReference<byte[]> pendingList = new AtomicReference<>();
    private final Queue<Optional<TrustList>> lists = new ConcurrentLinkedQueue<>();

    TrustListUpdates(final Identity identity, final TrustList list, final Executor worker)
    {
        this.identity = identity;
        this.list = list;
        this.worker = worker;
    }

    TrustList current()
    {
        return list;
    }

    void onReceived(final byte[] text)
    {
        if (!Arrays.equals(text, list.bytes()) && pendingList.getAndSet(text) == null)
        {
            // Queue at most one parsing task, so that a flood of trust lists cannot overload the worker thread.
            worker.execute(this::readList);
        }
    }

    private void readList()
    {
        try
        {
            offer(TrustList.parse(pendingList.getAndSet(null)));
        }
        catch (final ParseException ex)
        {
            // An empty value signals that the received trust list could not be parsed. This node then republishes its
            // current trust list.
            lists.add(Optional.empty());
        }
    }

    void offer(final TrustList next)
    {
        if (next.isNewerThan(list))
        {
            next.members().forEach(this::cacheSharedSecret);
        }
        lists.add(Optional.of(next));
    }

    /** Precomputes the Diffie-Hellman secret shared with a member, to keep that work off the agent thread. */
    private void cacheSharedSecret(final TrustList.Member member)
    {
        try
        {
            Arrays.fill(identity.agreeWithMember(member.publicKey()), (byte)0);
        }
        catch (final InvalidKeyException ignore)
        {
            // The public key is invalid, so this member can never complete a handshake.
        }
    }

    /**
     * Adopts the next queued trust list if it is newer than the current list. Returns {@link SenderKeys#LIST_ADOPTED},
     * {@link SenderKeys#LIST_REJECTED}, or 0 if the queue is empty.
     */
    int poll()
    {
        final Optional<TrustList> next = lists.poll();
        if (next == null)
        {
            return 0;
        }
        if (next.isEmpty() || !next.get().isNewerThan(list))
        {
            return SenderKeys.LIST_REJECTED;
        }

        list = next.get();
        return SenderKeys.LIST_ADOPTED;
    }
}
