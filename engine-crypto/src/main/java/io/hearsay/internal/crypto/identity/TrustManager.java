package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.ControlFlyweight;
import io.hearsay.internal.crypto.certificate.AllowedIdentities;
import io.hearsay.internal.crypto.certificate.CertificateFiles;
import io.hearsay.internal.crypto.certificate.Crl;
import io.hearsay.internal.crypto.certificate.Revocations;
import io.hearsay.internal.crypto.certificate.TrustPolicy;
import io.hearsay.internal.crypto.certificate.UnknownCaException;
import io.hearsay.internal.crypto.certificate.ValidatedChain;

/**
 * Owns this node's certificate, the trusted CAs and the CRLs, and validates everything against them. After its
 * construction, only the handshake thread uses it.
 */
public final class TrustManager
{
    private static final long MAX_WARNING_MS = TimeUnit.DAYS.toMillis(14);

    /** The warning starts in the last sixth of a lifetime. By default, cert-manager renews before the last third. */
    private static final int WARNING_DIVISOR = 6;

    private final CertificateContext context;
    private final CredentialArchive archive;
    private final AllowedIdentities allowed;
    private final byte[] clusterHash;
    private CertificateFiles.Contents files;
    private LocalCredential local;
    private TrustPolicy policy;

    /** Describes a valid CRL from a peer that exceeded the limit since the CAs were loaded, or is null. */
    private String overflow;

    /** The CRLs in the files that a CRL with a higher number has superseded without listing all their certificates. */
    private final List<FileCrl> ignoredCrls = new ArrayList<>();

    private record FileCrl(Path file, Crl crl)
    {
    }

    /**
     * Reads the files, and creates this node's keys and credential.
     *
     * @throws IOException if a file is unusable. The message names the file and the remedy.
     */
    public TrustManager(final CertificateContext context) throws IOException
    {
        this.context = context;
        archive = new CredentialArchive(context);
        clusterHash = context.clusterHash();
        files = context.files().read();
        policy = new TrustPolicy(files.bundle(), Revocations.NONE);
        try
        {
            allowed = AllowedIdentities.of(context.allowedIdentities(), files.chain().get(0));
            final byte[] archived = archive.findCrls();
            addCrls(archived == null ? new byte[0] : archived);
            addFileCrls();
            local = certifyNewKeys(allowed.select(files.chain().get(0)).get(0));
            requireTrusted(local.credential(), policy);
        }
        catch (final GeneralSecurityException ex)
        {
            throw CertificateFiles.invalid(context.files().chainFile(), ex.getMessage(), ex);
        }
    }

    /** Writes this node's credential and the CRLs to the archive, whose directory this node must have locked. */
    void archiveAll()
    {
        archive.save(local.credential());
        archive.saveCrls(policy.revocations().encoded());
    }

    /** Returns this node's identity, which never changes. */
    public String identity()
    {
        return local.credential().identity();
    }

    /** Returns the IDs of the trusted CAs. */
    public Set<String> caIds()
    {
        return policy.bundle().keyIds();
    }

    CertificateContext context()
    {
        return context;
    }

    CredentialArchive archive()
    {
        return archive;
    }

    LocalCredential local()
    {
        return local;
    }

    TrustPolicy policy()
    {
        return policy;
    }

    Credential validate(final byte[] encoded) throws CertificateException
    {
        return Credential.validate(encoded, policy.bundle(), allowed, clusterHash, context.latestStartMs());
    }

    void renewKeys() throws GeneralSecurityException
    {
        final LocalCredential previous = local;
        local = certifyNewKeys(previous.credential().identity());
        previous.handshakeKey().close();
    }

    /** Reads the certificate, the key and the CAs again. Nothing changes unless they are valid together. */
    void reloadCertificates() throws IOException
    {
        final CertificateFiles.Contents read = context.files().read();
        final TrustPolicy next = new TrustPolicy(read.bundle(), policy.revocations());
        final Credential current = local.credential();
        try
        {
            if (!allowed.select(read.chain().get(0)).contains(current.identity()))
            {
                throw new CertificateException(
                    "the certificate is not for " + current.identity() + ". Restart the node to change its identity." +
                    Warning.KEEP_TABLES);
            }

            final boolean isSame = read.chain().equals(files.chain()) && next.trustedUntilMs(current.chain()) > 0;
            final LocalCredential certified = isSame ? local :
                certify(local.signingKey(), local.handshakeKey(), current.generation() + 1, current.identity(), read);
            requireTrusted(certified.credential(), next);
            files = read;
            local = certified;
            policy = next;
            overflow = null;
        }
        catch (final GeneralSecurityException ex)
        {
            throw CertificateFiles.invalid(context.files().chainFile(), ex.getMessage(), ex);
        }
    }

    /** Adopts the valid, newer CRLs in all files, and then throws if any other one was invalid. */
    void addFileCrls() throws IOException
    {
        final List<CertificateFiles.PublicParts> parts = new ArrayList<>(files.parts());
        IOException failure = null;
        ignoredCrls.clear();
        try
        {
            parts.add(context.files().readCrls());
        }
        catch (final IOException ex)
        {
            failure = ex;
        }
        final List<X509Certificate> issuers = parts.stream().flatMap(part -> part.certificates().stream()).toList();
        for (final CertificateFiles.PublicParts part : parts)
        {
            for (final X509CRL unverified : part.crls())
            {
                try
                {
                    final Crl crl = Crl.verify(unverified, issuers, policy.bundle(), context.latestStartMs());
                    adopt(crl);
                    if (!policy.revocations().covers(crl)) // An older file is otherwise normal after a restart.
                    {
                        ignoredCrls.add(new FileCrl(part.file(), crl));
                    }
                }
                catch (final CertificateException ex)
                {
                    failure = CertificateFiles.invalid(part.file(), ex.getMessage(), ex);
                }
            }
        }
        if (failure != null)
        {
            throw failure;
        }
    }

    /** Adopts the valid, newer CRLs from a peer, and returns false if any other one was invalid. */
    boolean addCrls(final byte[] encoded)
    {
        final ByteBuffer source = ByteBuffer.wrap(encoded);
        // A CA that only the peer trusts fails once, so that its partitions do not hide the CRLs of other CAs.
        final Set<List<X509Certificate>> unknownCas = new HashSet<>();
        int failuresLeft = Revocations.MAX_INTERMEDIATES;
        while (source.hasRemaining() && failuresLeft > 0)
        {
            try
            {
                addPeerCrl(Crl.Unverified.read(source), unknownCas);
            }
            catch (final CertificateException ignore)
            {
                failuresLeft--;
            }
        }

        return failuresLeft == Revocations.MAX_INTERMEDIATES;
    }

    private void addPeerCrl(final Crl.Unverified unverified, final Set<List<X509Certificate>> unknownCas)
        throws CertificateException
    {
        if (unknownCas.contains(unverified.chain()))
        {
            return;
        }

        final Crl crl;
        try
        {
            crl = Crl.verify(unverified, policy.bundle(), context.latestStartMs());
        }
        catch (final UnknownCaException ex)
        {
            unknownCas.add(unverified.chain());
            throw ex;
        }

        try
        {
            adopt(crl);
        }
        catch (final CertificateException ex)
        {
            overflow = "A CRL from another node is not in force, because " + ex.getMessage();
        }
    }

    void dropObsoleteCrls()
    {
        final long nowMs = context.clock().time();
        final Revocations revocations = policy.revocations().retain(policy.bundle(), nowMs);
        if (revocations != policy.revocations())
        {
            policy = new TrustPolicy(policy.bundle(), revocations);
        }
        ignoredCrls.removeIf(each -> revocations.sameScope(each.crl) == null || revocations.covers(each.crl));
    }

    /** Returns the conditions that currently need an operator. */
    List<Warning> problems()
    {
        final long nowMs = context.clock().time();
        final Revocations revocations = policy.revocations();
        final List<Warning> problems = new ArrayList<>();
        final List<String> current = new ArrayList<>();
        final ValidatedChain chain = local.credential().chain();
        final String rejection = policy.rejection(chain, nowMs);
        final long expiryMs = policy.bundle().expiryMs(chain);
        final long lifetimeMs = chain.expiryMs() - files.chain().get(0).getNotBefore().getTime();
        if (rejection != null)
        {
            problems.add(new Warning(Warning.Code.CERTIFICATE_INVALID,
                "Other nodes no longer accept " + context.files().chainFile() + ": " + rejection));
        }
        else if (expiryMs - nowMs < Math.min(MAX_WARNING_MS, lifetimeMs / WARNING_DIVISOR))
        {
            current.add("The certificate in " +
                (expiryMs < chain.expiryMs() ? context.files().bundleFile() : context.files().chainFile()) +
                " expires at " + Instant.ofEpochMilli(expiryMs) + ". Renew it, or this node will be disconnected.");
        }
        for (final Crl crl : revocations.all())
        {
            if (crl.nextUpdateMs() < nowMs)
            {
                current.add(crl + " was due to be replaced at " + Instant.ofEpochMilli(crl.nextUpdateMs()) +
                    ". It remains in use. Install a newer CRL as " + context.files().crlFile() + ".");
            }
            if (!revocations.isShared(crl))
            {
                current.add(crl + " cannot be sent to other nodes, because the CRLs exceed " +
                    ControlFlyweight.MAX_CRLS_LENGTH / 1024 + " KiB or " + Revocations.MAX_SHARED +
                    " partitions. Install it on every node.");
            }
        }
        if (overflow != null)
        {
            current.add(overflow);
        }
        ignoredCrls.forEach(each -> current.add(each.crl + " in " + each.file + " is ignored, because CRL " +
            revocations.sameScope(each.crl).number() + " is in use, which does not list all of its certificates. " +
            "Unless these have expired, issue a CRL with a higher number."));
        current.forEach(text -> problems.add(CertificateContext.problem(text)));
        archive.writeFailure().ifPresent(problems::add);

        return problems;
    }

    private void adopt(final Crl crl) throws CertificateException
    {
        final Revocations revocations = policy.revocations().with(crl);
        if (revocations != policy.revocations())
        {
            policy = new TrustPolicy(policy.bundle(), revocations);
        }
    }

    private LocalCredential certifyNewKeys(final String identity) throws GeneralSecurityException
    {
        final KeyGenerator keys = context.keys();
        return certify(new SigningKey(keys.next()), new DhKeyPair(keys.next()), 0, identity, files);
    }

    private LocalCredential certify(
        final SigningKey signingKey,
        final DhKeyPair handshakeKey,
        final int generation,
        final String identity,
        final CertificateFiles.Contents contents) throws GeneralSecurityException
    {
        final byte[] encoded = Credential.encode(
            signingKey, handshakeKey, generation, !allowed.isSingle(), identity, contents, clusterHash);
        return new LocalCredential(signingKey, handshakeKey,
            Credential.validate(encoded, contents.bundle(), allowed, clusterHash, context.latestStartMs()));
    }

    private void requireTrusted(final Credential credential, final TrustPolicy trust) throws CertificateException
    {
        final String rejection = trust.rejection(credential.chain(), context.clock().time());
        if (rejection != null)
        {
            throw new CertificateException(rejection);
        }
    }
}
