package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.crypto.identity.Handshakes;
import io.hearsay.internal.crypto.identity.Identity;
import io.hearsay.internal.crypto.identity.MacVector;
import io.hearsay.internal.crypto.identity.TrustFile;
import io.hearsay.internal.crypto.identity.TrustList;
import io.hearsay.internal.crypto.protection.NodeKeys;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * This node as a member of its cluster: its identity, the file with the trust list, and the thread that computes
 * handshakes. A newer list in the file is used at once, and one from another node is written there.
 */
public final class NodeCredentials implements Handshakes.Worker
{
    private static final long LOOK_INTERVAL_MS = 100;

    private final Identity identity;
    private final Path file;
    private final ScheduledExecutorService thread;
    private volatile ErrorHandler errorHandler = ErrorLogger.INSTANCE;
    private Handshakes handshakes;
    /** Null if members trust each other. */
    private MacVector proof;

    // of the thread, once it runs
    private TrustList list;
    private TrustList inFile;
    private long readMs;
    private long seenMs;

    private NodeCredentials(
        final Identity identity, final Path file, final TrustList list, final long readMs, final Host host)
    {
        this.identity = identity;
        this.file = file;
        this.list = list;
        this.inFile = list;
        this.readMs = readMs;
        thread = host.newScheduler("hearsay-handshakes");
    }

    public static NodeCredentials open(final Path identityFile, final Path trustFile, final Host host)
        throws IOException
    {
        final long readMs = trustFile.toFile().lastModified();
        try
        {
            final Identity identity = Identity.read(identityFile);
            return new NodeCredentials(identity, trustFile, TrustFile.read(trustFile), readMs, host);
        }
        catch (final NoClassDefFoundError ex)
        {
            throw new IllegalStateException(
                "an identity needs org.bouncycastle:bcprov-jdk18on on the class path, hearsay-bom has its version", ex);
        }
    }

    /** Makes what exchanges keys with other members. Called once. */
    public SenderKeys senderKeys(final NodeKeys nodeKeys)
    {
        handshakes = new Handshakes(nodeKeys, identity, list, new SecureRandom(), this);
        return handshakes;
    }

    /** Makes what proves where messages come from. Called once, before the list can change. */
    public OriginAuthenticator originAuthentication(final String clusterName)
    {
        proof = new MacVector(identity, list, clusterName);
        return proof;
    }

    @Override
    public void onAdopted(final TrustList adopted)
    {
        if (proof != null)
        {
            proof.update(adopted);
        }
        execute(() -> write(adopted));
    }

    /** Watches the file from now on. */
    public void start(final ErrorHandler engineErrors)
    {
        errorHandler = engineErrors;
        thread.scheduleWithFixedDelay(
            () -> run(this::look), LOOK_INTERVAL_MS, LOOK_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void execute(final Runnable step)
    {
        try
        {
            thread.execute(() -> run(step));
        }
        catch (final RejectedExecutionException ignore)
        {
            // the engine closes
        }
    }

    private void run(final Runnable step)
    {
        try
        {
            step.run();
        }
        catch (final Throwable ex)
        {
            if (!thread.isShutdown())
            {
                errorHandler.onError(ex);
            }
        }
    }

    /** A file that still changes is left alone until the next look. */
    private void look()
    {
        final long modifiedMs = file.toFile().lastModified();
        final boolean isStill = modifiedMs == seenMs;
        seenMs = modifiedMs;
        if (isStill && modifiedMs != 0 && modifiedMs != readMs)
        {
            readMs = modifiedMs;
            try
            {
                onFile(TrustFile.read(file));
            }
            catch (final IOException ex)
            {
                report("the list in use stays: " + KeySource.describe(ex), ex);
            }
        }
    }

    private void onFile(final TrustList read)
    {
        inFile = read;
        if (read.isNewerThan(list))
        {
            handshakes.offer(read);
        }
        else if (list.isNewerThan(read))
        {
            write(list); // an old list never comes back
        }
        else if (!Arrays.equals(read.operator(), list.operator()))
        {
            report("another operator signed it: restart this node if that is right", null);
        }
    }

    private void write(final TrustList adopted)
    {
        list = adopted;
        if (inFile.isNewerThan(adopted) || adopted.isNewerThan(inFile))
        {
            try
            {
                TrustFile.write(file, adopted);
                inFile = adopted;
                readMs = file.toFile().lastModified();
            }
            catch (final IOException ex)
            {
                report("the list that is in use cannot be written there: " + KeySource.describe(ex), ex);
            }
        }
    }

    private void report(final String what, final Exception cause)
    {
        errorHandler.onError(new IllegalStateException("trust list " + file + ": " + what, cause));
    }

    @Override
    public void close()
    {
        thread.shutdownNow();
        CloseHelper.close(proof);
        identity.close();
    }
}
