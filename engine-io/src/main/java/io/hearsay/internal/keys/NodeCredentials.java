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
 * Owns this node's identity key pair, the file that lists the trusted members, and the thread that computes handshakes.
 * When the file is updated with a newer list, this node starts using that list. When a peer sends a newer list, this
 * node saves it to the file.
 */
public final class NodeCredentials implements Handshakes.Worker
{
    private static final long POLL_INTERVAL_MS = 100;

    private final Identity identity;
    private final Path file;
    private final ScheduledExecutorService thread;
    private volatile ErrorHandler errorHandler = ErrorLogger.INSTANCE;
    private Handshakes handshakes;
    /** Authenticates the original publisher of each message. Null if origin authentication is disabled. */
    private MacVector authenticator;

    // After startup, only the handshake thread accesses the following fields.
    private TrustList list;
    private TrustList listOnDisk;
    private long readMs;
    private long seenMs;

    private NodeCredentials(
        final Identity identity, final Path file, final TrustList list, final long readMs, final Host host)
    {
        this.identity = identity;
        this.file = file;
        this.list = list;
        this.listOnDisk = list;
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
                "An identity needs org.bouncycastle:bcprov-jdk18on on the class path. " +
                "Add the dependency; hearsay-bom manages its version.", ex);
        }
    }

    /** Creates the component that exchanges sender keys with other members. Must be called only once. */
    public SenderKeys senderKeys(final NodeKeys nodeKeys)
    {
        handshakes = new Handshakes(nodeKeys, identity, list, new SecureRandom(), this);
        return handshakes;
    }

    /**
     * Creates the authenticator that proves and verifies which node published a message. Must be called only once,
     * before the engine starts.
     */
    public OriginAuthenticator originAuthentication(final String clusterName)
    {
        authenticator = new MacVector(identity, list, clusterName);
        return authenticator;
    }

    @Override
    public void onAdopted(final TrustList adopted)
    {
        if (authenticator != null)
        {
            authenticator.update(adopted);
        }
        execute(() -> write(adopted));
    }

    /** Starts polling the trust list file for changes. */
    public void start(final ErrorHandler engineErrors)
    {
        errorHandler = engineErrors;
        thread.scheduleWithFixedDelay(
            () -> run(this::pollFile), POLL_INTERVAL_MS, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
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
            // The engine is shutting down, so the task can be dropped.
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

    /**
     * Reloads the trust list file if it has changed. To avoid reading a partially written file, waits until two
     * consecutive polls see the same modification time.
     */
    private void pollFile()
    {
        final long modifiedMs = file.toFile().lastModified();
        final boolean isStable = modifiedMs == seenMs;
        seenMs = modifiedMs;
        if (isStable && modifiedMs != 0 && modifiedMs != readMs)
        {
            readMs = modifiedMs;
            try
            {
                onFile(TrustFile.read(file));
            }
            catch (final IOException ex)
            {
                report("could not be reloaded, so the current list remains in use: " + KeySource.describe(ex), ex);
            }
        }
    }

    private void onFile(final TrustList read)
    {
        listOnDisk = read;
        if (read.isNewerThan(list))
        {
            handshakes.offer(read);
        }
        else if (list.isNewerThan(read))
        {
            // Overwrite the outdated trust list file, so that the node cannot revert to the older list after a restart.
            write(list);
        }
        else if (!Arrays.equals(read.operator(), list.operator()))
        {
            report(
                "was ignored because another operator signed it. Restart this node to trust the new operator.", null);
        }
    }

    private void write(final TrustList adopted)
    {
        list = adopted;
        if (listOnDisk.isNewerThan(adopted) || adopted.isNewerThan(listOnDisk))
        {
            try
            {
                TrustFile.write(file, adopted);
                listOnDisk = adopted;
                readMs = file.toFile().lastModified();
            }
            catch (final IOException ex)
            {
                report("could not be updated with the list that is in use: " + KeySource.describe(ex), ex);
            }
        }
    }

    private void report(final String problem, final Exception cause)
    {
        errorHandler.onError(new IllegalStateException("Trust list file " + file + " " + problem, cause));
    }

    @Override
    public void close()
    {
        thread.shutdownNow();
        CloseHelper.close(authenticator);
        identity.close();
    }
}
