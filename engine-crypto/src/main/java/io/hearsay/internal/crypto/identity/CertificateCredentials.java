package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

import io.hearsay.internal.core.spi.AuthorizationRules;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.crypto.certificate.Revocations;
import io.hearsay.internal.crypto.certificate.TrustPolicy;
import io.hearsay.internal.crypto.certificate.UnknownCaException;
import io.hearsay.internal.crypto.certificate.X509;
import io.hearsay.internal.crypto.protection.Sessions;

/**
 * Implements {@link Credentials} for the agent. Each operation that needs public-key cryptography or a file runs on the
 * handshake thread, and queues a completion that {@link #poll} runs on the agent thread. The agent decides on admission
 * in that completion, so a handshake cannot overtake a revocation.
 */
public final class CertificateCredentials implements Credentials
{
    private static final long EXPIRY_CHECK_INTERVAL_MS = 500;

    /** The number of node IDs whose messages can still be signed after the ID has changed. */
    private static final int MAX_SIGNERS = 8;
    private static final int POLL_LIMIT = 16;
    private static final String CA_REPLACEMENT = " If the CA has been replaced without an overlap, the cluster is " +
        "split until all nodes trust both CAs. Complete each of these steps on all nodes before the next: (1) put " +
        "both CAs in ca.crt, (2) install certificates from the new CA, (3) remove the old CA. If the old CA is " +
        "compromised, install the new CA and certificates on the remaining nodes instead.";
    private static final Outcome FAILED = new Outcome(0, null, null);

    private final CertificateContext context;
    private final Sessions sessions;
    private final CredentialStore store;
    private final Workers workers;
    private final Queue<Consumer<Listener>> completions = new ConcurrentLinkedQueue<>();
    private final List<LocalCredential> signers = new ArrayList<>();
    private LocalCredential local;
    private int pendingCount;
    private long checkedMs;
    private volatile AuthorizationRules rules;

    // Only the handshake thread uses the following fields.
    private final TrustManager trust;
    private final Handshakes handshakes;
    private TrustPolicy publishedPolicy;
    private LocalCredential publishedLocal;

    /** The background threads of a node. After they have been closed, they ignore new tasks. */
    public interface Workers extends AutoCloseable
    {
        /** Runs a task on the handshake thread, in the order of the calls. */
        void handshake(Runnable task);

        /** Runs a task on the signature thread without allocating, and then wakes the agent. */
        void signature(Runnable task);

        void wakeAgent();

        @Override
        void close();
    }

    /** Creates the credentials, which take ownership of the trust manager and the workers. */
    public CertificateCredentials(final TrustManager trust, final Sessions sessions, final Workers workers)
    {
        this.trust = trust;
        this.sessions = sessions;
        this.workers = workers;
        context = trust.context();
        handshakes = new Handshakes(trust);
        publishedPolicy = trust.policy();
        publishedLocal = trust.local();
        store = new CredentialStore(sessions, trust.policy(), CredentialStore.DEFAULT_CAPACITY);
        switchTo(trust.local());
    }

    /** Archives this node's credential. Call this once before the agent starts, when the journal has been locked. */
    public void start()
    {
        trust.archiveAll();
    }

    /** Reloads the certificate, the key and the CAs. Only the handshake thread may call this method. */
    public void reloadCertificates() throws IOException
    {
        trust.reloadCertificates();
        publish(true);
    }

    /** Reloads the CRL file, and applies the CRLs of the other files. Only the handshake thread may call this. */
    public void reloadCrls() throws IOException
    {
        try
        {
            trust.addFileCrls();
        }
        finally
        {
            publish(true);
        }
    }

    /**
     * Drops obsolete CRLs, and retries failed writes to the archive. Only the handshake thread may call this method.
     *
     * @return the {@linkplain TrustManager#problems() problems} that remain.
     */
    public List<Warning> check()
    {
        trust.dropObsoleteCrls();
        publish(false);
        trust.archive().flush();
        return trust.problems();
    }

    @Override
    public long nodeId()
    {
        return local.nodeId();
    }

    @Override
    public void renewId(final LongConsumer callback)
    {
        submit(() ->
        {
            trust.renewKeys();
            final LocalCredential renewed = trust.local();
            publishedLocal = renewed;
            trust.archive().save(renewed.credential());
            return () ->
            {
                switchTo(renewed);
                callback.accept(renewed.nodeId());
            };
        }, reason -> context.report(
            "Cannot certify a new node ID. Restart the node." + Warning.KEEP_TABLES, "The reason is: " + reason));
    }

    @Override
    public void initiate(final Consumer<Initiation> callback)
    {
        submit(() ->
        {
            final Initiation initiation = new PendingRequest(handshakes.initiate());
            return () -> callback.accept(initiation);
        }, reason -> context.report(
            "Cannot start a handshake. Restart the node." + Warning.KEEP_TABLES, "The reason is: " + reason));
    }

    @Override
    public void respond(final byte[] request, final Consumer<Outcome> callback)
    {
        submitHandshake(() -> handshakes.respond(request), callback);
    }

    @Override
    public boolean hasSession(final long nodeId)
    {
        return sessions.canSendTo(nodeId);
    }

    @Override
    public boolean isAdmitted(final long nodeId)
    {
        return store.isAdmitted(nodeId);
    }

    @Override
    public boolean isRevoked(final long nodeId)
    {
        return store.isRevoked(nodeId);
    }

    @Override
    public String identity(final long nodeId)
    {
        final Credential credential = store.get(nodeId);
        if (credential != null)
        {
            return credential.identity();
        }
        return signsBroadcasts() ? null : local.credential().identity();
    }

    @Override
    public String serial(final long nodeId)
    {
        final Credential credential = store.get(nodeId);
        return credential == null ? null : credential.serial();
    }

    @Override
    public boolean signsBroadcasts()
    {
        return local.credential().signsBroadcasts();
    }

    @Override
    public AuthorizationRules rules()
    {
        return rules;
    }

    /** Replaces the authorization rules. Any thread may call this method. */
    public void rules(final AuthorizationRules newRules)
    {
        rules = newRules;
    }

    @Override
    public long expiryMs()
    {
        return store.policy().bundle().expiryMs(local.credential().chain());
    }

    @Override
    public void findCredential(final long nodeId, final Consumer<byte[]> callback)
    {
        final Credential credential = store.get(nodeId);
        if (credential != null)
        {
            callback.accept(credential.encoded());
        }
        else if (context.archive() != null)
        {
            submit(() ->
            {
                final byte[] archived = trust.archive().find(nodeId);
                return () -> Optional.ofNullable(archived).ifPresent(callback);
            }, reason -> {});
        }
    }

    @Override
    public void addCredential(final byte[] encoded, final Consumer<Boolean> callback)
    {
        final Credential known = store.get(SigningKey.nodeId(Arrays.copyOf(encoded, SigningKey.KEY_LENGTH)));
        if (known != null && Arrays.equals(known.encoded(), encoded) && store.isAdmitted(known.nodeId()))
        {
            callback.accept(true);
            return;
        }

        submit(() ->
        {
            final Credential credential = trust.validate(encoded);
            return () -> callback.accept(add(credential));
        }, reason -> callback.accept(false));
    }

    @Override
    public byte[] crlStatus()
    {
        return store.policy().revocations().status();
    }

    @Override
    public String crlNumbers()
    {
        return store.policy().revocations().all().stream().limit(Revocations.MAX_INTERMEDIATES)
            .map(crl -> crl.number().toString()).collect(Collectors.joining(","));
    }

    @Override
    public boolean hasNewerCrl(final byte[] status, final byte[] otherStatus)
    {
        return Revocations.hasNewer(status, otherStatus);
    }

    @Override
    public byte[] crls()
    {
        return store.policy().revocations().encoded();
    }

    @Override
    public void addCrls(final byte[] crls, final Consumer<Boolean> callback)
    {
        submit(() ->
        {
            final boolean isValid = trust.addCrls(crls);
            publish(false);
            return () -> callback.accept(isValid);
        }, reason -> callback.accept(false));
    }

    @Override
    public int pendingCount()
    {
        return pendingCount;
    }

    @Override
    public boolean hasResults()
    {
        return !completions.isEmpty() || sessions.isRekeyDue();
    }

    @Override
    public int poll(final Listener listener, final long nowMs)
    {
        if (Math.abs(nowMs - checkedMs) >= EXPIRY_CHECK_INTERVAL_MS)
        {
            checkedMs = nowMs;
            store.checkExpiry(nowMs);
        }

        int work = 0;
        for (; work < POLL_LIMIT && !completions.isEmpty(); work++)
        {
            completions.poll().accept(listener);
        }
        while (sessions.isRekeyDue())
        {
            listener.onRekeyDue(sessions.pollRekeyDue());
        }
        if (store.pollAdmissionChanged())
        {
            listener.onAdmissionChanged();
        }

        return work;
    }

    @Override
    public Signer signer(final long nodeId)
    {
        for (int i = signers.size() - 1; i >= 0; i--)
        {
            if (signers.get(i).nodeId() == nodeId)
            {
                return signers.get(i).signingKey();
            }
        }

        return null;
    }

    @Override
    public Verifier verifier(final long nodeId, final long timeMs)
    {
        return store.verifier(nodeId, timeMs);
    }

    @Override
    public void execute(final Runnable task)
    {
        workers.signature(task);
    }

    @Override
    public void close()
    {
        workers.close();
        local.handshakeKey().close();
        signers.forEach(signer -> signer.signingKey().close());
    }

    private void switchTo(final LocalCredential next)
    {
        local = next;
        signers.add(next);
        if (signers.size() > MAX_SIGNERS)
        {
            signers.remove(0).signingKey().close();
        }
        store.addLocal(next.credential(), context.clock().time());
        sessions.reset(next.nodeId());
    }

    /** Passes the trust manager's changes from the handshake thread to the agent. */
    private void publish(final boolean isFromFile)
    {
        final TrustPolicy policy = trust.policy();
        final LocalCredential certified = trust.local();
        if (policy != publishedPolicy || certified != publishedLocal)
        {
            publishedPolicy = policy;
            publishedLocal = certified;
            complete(listener -> apply(policy, certified, isFromFile, listener));
            trust.archiveAll();
        }
    }

    private void apply(
        final TrustPolicy policy, final LocalCredential certified, final boolean isFromFile, final Listener listener)
    {
        final boolean hasNewCrl = policy.revocations() != store.policy().revocations();
        final long expiryMs = expiryMs();
        final Set<String> omitted = store.update(policy, context.clock().time());
        if (!omitted.isEmpty())
        {
            context.errorHandler().onError(CertificateContext.problem(
                "The newest CRL omits revoked certificates of " + X509.printable(omitted) +
                ". They remain revoked on this node, but nodes that start later accept them. Issue a complete CRL."));
        }
        if (certified != local || expiryMs != expiryMs())
        {
            local = certified;
            store.addLocal(certified.credential(), context.clock().time());
            listener.onCertificateChanged();
        }
        if (hasNewCrl)
        {
            listener.onCrlChanged(isFromFile);
        }
    }

    private boolean add(final Credential credential)
    {
        final CredentialStore.Result result = store.add(credential, context.clock().time());
        if (result == CredentialStore.Result.ADDED && context.archive() != null)
        {
            submit(() ->
            {
                trust.archive().save(credential);
                return () -> {};
            }, reason -> {});
        }

        return result != CredentialStore.Result.CONFLICT;
    }

    private void submitHandshake(final Callable<Handshakes.Result> step, final Consumer<Outcome> callback)
    {
        submit(() ->
        {
            try
            {
                final Handshakes.Result result = step.call();
                return () -> callback.accept(admit(result));
            }
            catch (final UnknownCaException ex)
            {
                return () -> callback.accept(new Outcome(0, null, ex.getMessage() + CA_REPLACEMENT, true));
            }
        }, reason -> callback.accept(new Outcome(0, null, reason)));
    }

    private Outcome admit(final Handshakes.Result result)
    {
        final Credential peer = result.peer();
        try (Sessions.Secrets secrets = result.secrets())
        {
            final String rejection = store.policy().rejection(peer.chain(), context.clock().time());
            if (rejection != null)
            {
                return new Outcome(0, null, rejection);
            }
            if (peer.signsBroadcasts() != signsBroadcasts())
            {
                // The response creates no session, but lets the initiator report the mismatch too.
                return new Outcome(0, result.response(), (signsBroadcasts() ?
                    "it admits only one identity and does not sign broadcasts, but this node admits several. " :
                    "it admits several identities and signs broadcasts, but this node admits only one. ") +
                    "Use the same hearsay.allowedIdentities on all nodes.");
            }
            if (result.localId() != nodeId() || !add(peer))
            {
                return FAILED;
            }

            // A clone of this node gets a response, from which it learns to change its ID, but no session.
            if (peer.nodeId() != nodeId())
            {
                sessions.add(peer.nodeId(), secrets, result.isInitiator());
            }

            return new Outcome(peer.nodeId(), result.response(), null);
        }
    }

    /**
     * Runs a task on the handshake thread, and then its result on the agent thread.
     *
     * @param onFailure runs instead of the result. It receives the reason if that is useful to an operator, or null.
     */
    private void submit(final Callable<Runnable> task, final Consumer<String> onFailure)
    {
        pendingCount++;
        workers.handshake(() ->
        {
            Runnable result = () -> onFailure.accept(null);
            try
            {
                result = task.call();
            }
            catch (final CertificateException ex)
            {
                result = () -> onFailure.accept(ex.getMessage());
            }
            catch (final Exception ignore)
            {
                // The input was forged or malformed, which the callback counts.
            }
            finally
            {
                final Runnable completion = result;
                complete(listener ->
                {
                    pendingCount--;
                    completion.run();
                });
            }
        });
    }

    private void complete(final Consumer<Listener> completion)
    {
        completions.add(completion);
        workers.wakeAgent();
    }

    private final class PendingRequest implements Initiation
    {
        private final Handshakes.Request request;

        private PendingRequest(final Handshakes.Request request)
        {
            this.request = request;
        }

        @Override
        public byte[] request()
        {
            return request.message();
        }

        @Override
        public void finish(final byte[] response, final Consumer<Outcome> callback)
        {
            submitHandshake(() -> handshakes.finish(request, response), callback);
        }

        @Override
        public void close()
        {
            workers.handshake(request.ephemeral()::close);
        }
    }
}
