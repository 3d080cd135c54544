package io.hearsay.internal.core.security.admission;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.handshake.CredentialExchange;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.OriginAuthenticator;

/**
 * Verifies the member records that one node passes on for another. A record waits until the member's credential has
 * been fetched and the signature has been verified in the background. Each source has a separate queue, so that the
 * forgeries of one peer do not delay the records from another.
 */
public final class RecordVerifier
{
    private static final int MAX_QUEUED_LENGTH = 8 * 1024 * 1024;
    private static final int MAX_ACTIVE_PER_SOURCE = 16;
    private static final int MAX_VERIFYING = 256;
    private static final long CREDENTIAL_TIMEOUT_NS = 2_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final Credentials credentials;
    private final CredentialExchange exchange;
    private final Map<Long, ArrayDeque<Pending>> queueBySource = new LinkedHashMap<>();
    private int queuedLength;
    private int verifyingCount;

    private static final class Pending implements Runnable
    {
        private long id;
        private long timeMs;
        private SignedDescription description;
        private Consumer<Boolean> callback;
        private long startedNs;
        private OriginAuthenticator.Verifier verifier;
        private boolean isValid;
        private volatile boolean isDone;

        @Override
        public void run()
        {
            try
            {
                isValid = verifier.verify(description.signed(), description.signature());
            }
            finally
            {
                isDone = true;
            }
        }

        /** Estimates the heap use. The callback retains another copy of the description. */
        private int length()
        {
            return 2 * description.signed().length + 512;
        }
    }

    public RecordVerifier(
        final Env env, final PeerTable peers, final Credentials credentials, final CredentialExchange exchange)
    {
        clock = env.clock();
        timer = env.timer(TimerId.RECORD_VERIFICATION).handler(this::onCycle);
        this.peers = peers;
        this.credentials = credentials;
        this.exchange = exchange;
    }

    /**
     * Passes true to the callback if a member wrote a description. The call is immediate for a malformed record, and
     * for a record that the member itself has published.
     *
     * @param source the authenticated publisher of the message that contains the record.
     */
    void verify(
        final long source, final long id, final long version, final byte[] bytes, final Consumer<Boolean> callback)
    {
        final Pending pending = new Pending();
        pending.description = SignedDescription.decode(id, version, bytes);
        if (pending.description == null || source == id || queuedLength + pending.length() > MAX_QUEUED_LENGTH)
        {
            callback.accept(source == id && hasIdentity(id, pending.description));
            return;
        }

        pending.id = id;
        pending.timeMs = version / 1_000;
        pending.callback = callback;
        queuedLength += pending.length();
        queueBySource.computeIfAbsent(source, key -> new ArrayDeque<>()).add(pending);
        timer.wake();
    }

    private int onCycle()
    {
        if (queueBySource.isEmpty())
        {
            return 0;
        }

        timer.retry();
        final int lengthBefore = queuedLength;
        queueBySource.forEach(this::advance);
        queueBySource.values().removeIf(ArrayDeque::isEmpty);

        return queuedLength < lengthBefore ? 1 : 0;
    }

    private void advance(final long source, final ArrayDeque<Pending> queue)
    {
        final Peer peer = peers.find(source);
        final Iterator<Pending> iterator = queue.iterator();
        for (int i = 0; i < MAX_ACTIVE_PER_SOURCE && iterator.hasNext(); i++)
        {
            final Pending pending = iterator.next();
            if (pending.verifier == null && !start(pending, peer) || pending.isDone)
            {
                iterator.remove();
                queuedLength -= pending.length();
                verifyingCount -= pending.verifier == null ? 0 : 1;
                pending.callback.accept(pending.isValid && hasIdentity(pending.id, pending.description));
            }
        }
    }

    /** Starts the verification or requests the credential for it. Returns false if the record must be dropped. */
    private boolean start(final Pending pending, final Peer source)
    {
        final OriginAuthenticator.Verifier verifier = credentials.verifier(pending.id, pending.timeMs);
        if (verifier != null && verifyingCount < MAX_VERIFYING)
        {
            pending.verifier = verifier;
            verifyingCount++;
            credentials.execute(pending);
        }
        if (verifier != null || source == null)
        {
            return verifier != null;
        }

        // A member that is known as revoked may have renewed its certificate, so its credential is requested too.
        exchange.requestCredential(source, pending.id);
        if (pending.startedNs == 0)
        {
            pending.startedNs = clock.nowNs();
        }
        return !credentials.isRevoked(pending.id) && clock.nowNs() - pending.startedNs < CREDENTIAL_TIMEOUT_NS;
    }

    private boolean hasIdentity(final long id, final SignedDescription description)
    {
        return description != null && description.identity().equals(credentials.identity(id));
    }
}
