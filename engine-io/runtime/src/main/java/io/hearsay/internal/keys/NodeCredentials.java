package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

import io.hearsay.internal.core.counters.ConditionGroup;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.crypto.certificate.CertificateFiles;
import io.hearsay.internal.crypto.identity.CertificateContext;
import io.hearsay.internal.crypto.identity.CertificateCredentials;
import io.hearsay.internal.crypto.identity.TrustManager;
import io.hearsay.internal.crypto.protection.Sessions;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.platform.JdkModules;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.ErrorHandler;

import static io.hearsay.internal.core.options.ProtocolParameters.MAX_CLOCK_SKEW_NS;

/**
 * Runs the background threads of a node that uses certificates. The handshake thread also watches the certificate
 * files and the authorization file. Signatures of messages have a separate thread, so that a flood of handshakes cannot
 * delay them.
 */
public final class NodeCredentials implements CertificateCredentials.Workers
{
    private static final long POLL_INTERVAL_MS = 200;

    /** The callers limit their unfinished tasks to fewer than this. */
    private static final int SIGNATURE_QUEUE_CAPACITY = 2_048;

    private final CertificateFiles files;
    private final TrustManager trust;
    private final Host host;
    private final Queue<Throwable> earlyErrors = new ConcurrentLinkedQueue<>();
    private final Map<WatchedFiles, Warning> reloadFailures = new LinkedHashMap<>();
    private final WatchedFiles certificateFiles;
    private final WatchedFiles crlFile;

    /** Both are null without authorization. */
    private final Path rulesPath;
    private final WatchedFiles rulesFile;
    private volatile ErrorHandler errorHandler = earlyErrors::add;
    private volatile Runnable agentWaker = () -> {};
    private Consumer<Set<String>> caListener = ids -> {};
    private ScheduledExecutorService handshakeThread;
    private ExecutorService signatureThread;
    private CertificateCredentials credentials;
    private ObjLongConsumer<CounterDescriptor> gauges;
    private ObjLongConsumer<EngineField> fields;
    private EngineDirectory engineDirectory;
    private ConditionGroup problems;
    private RulesFile rules;
    private long rulesVersion;

    /**
     * Reads the certificates, and creates this node's keys.
     *
     * @param rulesPath the authorization file, or null.
     * @param archive the directory in which credentials and CRLs outlive the process, or null.
     * @throws IllegalArgumentException if a file is unusable. The message names the file and the remedy.
     */
    public NodeCredentials(
        final Path directory,
        final List<String> allowedIdentities,
        final Path rulesPath,
        final String clusterName,
        final Path archive,
        final Host host)
    {
        JdkModules.require("Bouncy Castle, which certificates use,", "java.logging");
        this.host = host;
        files = new CertificateFiles(directory);
        // A CA bundle that is still being written could disconnect nodes, but a CRL is safe to read at any time.
        certificateFiles = new WatchedFiles(List.of(files.chainFile(), files.keyFile(), files.bundleFile()), true);
        crlFile = new WatchedFiles(List.of(files.crlFile()), false);
        this.rulesPath = rulesPath;
        rulesFile = rulesPath == null ? null : new WatchedFiles(List.of(rulesPath), true);
        try
        {
            rules = rulesPath == null ? null : RulesFile.read(rulesPath);
            trust = new TrustManager(new CertificateContext(
                files, allowedIdentities, clusterName, TimeUnit.NANOSECONDS.toMillis(MAX_CLOCK_SKEW_NS), archive,
                host.secureRandom(), host, error -> errorHandler.onError(error)));
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException(describe(ex), ex);
        }
    }

    /** Creates the credentials, whose owner must close them. This method must be called only once. */
    public Credentials newCredentials(final Sessions sessions)
    {
        credentials = new CertificateCredentials(trust, sessions, this);
        return credentials;
    }

    /**
     * Starts the threads. The journal, if there is one, must have been opened.
     *
     * @param newGauges sets a gauge from any thread.
     * @param newFields sets a field of the engine file from any thread.
     * @param directory the engine directory, through which clients receive the authorization rules.
     */
    public void start(
        final Conditions conditions,
        final ObjLongConsumer<CounterDescriptor> newGauges,
        final ObjLongConsumer<EngineField> newFields,
        final EngineDirectory directory) throws IOException
    {
        gauges = newGauges;
        fields = newFields;
        engineDirectory = directory;
        if (rules != null)
        {
            apply(rules);
        }
        problems = new ConditionGroup(conditions);
        errorHandler = conditions;
        earlyErrors.forEach(conditions::onError);
        credentials.start();
        handshakeThread = host.newScheduler("hearsay-handshakes");
        signatureThread = host.newExecutor("hearsay-signatures", SIGNATURE_QUEUE_CAPACITY, this::wakeAgent);
        handshakeThread.scheduleWithFixedDelay(() -> run(this::poll), 0, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** Returns the IDs of the trusted CAs. Call this method before {@link #start}. */
    public Set<String> caIds()
    {
        return trust.caIds();
    }

    /** Sets the receiver of the {@link #caIds()} after each reload. Call this method before {@link #start}. */
    public void caListener(final Consumer<Set<String>> listener)
    {
        caListener = listener;
    }

    /** Sets the action that wakes the agent when a background task has finished. */
    public void agentWaker(final Runnable waker)
    {
        agentWaker = waker;
    }

    @Override
    public void handshake(final Runnable task)
    {
        execute(handshakeThread, () -> run(task));
    }

    @Override
    public void signature(final Runnable task)
    {
        execute(signatureThread, task);
    }

    @Override
    public void wakeAgent()
    {
        agentWaker.run();
    }

    @Override
    public void close()
    {
        if (signatureThread != null)
        {
            handshakeThread.shutdownNow();
            signatureThread.shutdownNow();
        }
    }

    private static void execute(final ExecutorService thread, final Runnable task)
    {
        if (!thread.isShutdown())
        {
            thread.execute(task);
        }
    }

    private void run(final Runnable task)
    {
        try
        {
            task.run();
        }
        catch (final Throwable ex)
        {
            if (!handshakeThread.isShutdown())
            {
                errorHandler.onError(ex);
            }
        }
    }

    private void poll()
    {
        if (reload(certificateFiles, "the certificates in " + files.directory(), credentials::reloadCertificates))
        {
            crlFile.invalidate(); // The new files may have a CRL, or the issuer of a CRL that was rejected.
            caListener.accept(trust.caIds());
        }
        reload(crlFile, "the CRLs in " + files.directory(), credentials::reloadCrls);
        if (rulesFile != null)
        {
            reload(rulesFile, "the rules in " + rulesPath, this::reloadRules);
        }

        final List<Warning> current = new ArrayList<>(credentials.check());
        current.addAll(reloadFailures.values());
        if (!handshakeThread.isShutdown()) // Closing interrupts the access to a file.
        {
            final boolean isInvalid =
                current.stream().anyMatch(each -> each.code() == Warning.Code.CERTIFICATE_INVALID);
            gauges.accept(CounterDescriptor.CERTIFICATE_INVALID, isInvalid ? 1 : 0);
            problems.replace(current);
        }
    }

    /** Returns true if the files were loaded. Only the log has the reason for a failure, which can quote a file. */
    private boolean reload(final WatchedFiles watched, final String content, final WatchedFiles.Loader loader)
    {
        final boolean isLoaded = watched.poll(host.nanoTime(), loader, ex -> reloadFailures.put(watched, new Warning(
            Warning.Code.CERTIFICATE_PROBLEM,
            "Cannot reload " + content + ". The previous content remains in use. Correct the cause in the log.")
            .withDetail(describe(ex)).about(describe(ex))));
        if (isLoaded)
        {
            reloadFailures.remove(watched);
        }

        return isLoaded;
    }

    private void reloadRules() throws IOException
    {
        final RulesFile read = RulesFile.read(rulesPath);
        if (!read.text().equals(rules.text()))
        {
            apply(read);
            EventLog.log(errorHandler, "Loaded the authorization rules from " + rulesPath + ".");
        }
    }

    /** Clients read the rules again when the version changes, so it is set last. */
    private void apply(final RulesFile read) throws IOException
    {
        engineDirectory.rules(trust.identity(), read.text());
        rules = read;
        credentials.rules(read.rules());
        fields.accept(EngineField.AUTHORIZATION_VERSION, ++rulesVersion);
    }

    private static String describe(final IOException ex)
    {
        return ex instanceof FileSystemException named ? FileFailure.describe(named) : ex.getMessage();
    }
}
