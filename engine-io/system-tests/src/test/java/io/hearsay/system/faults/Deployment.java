package io.hearsay.system.faults;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.system.check.History;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.Subscriber;
import io.hearsay.system.support.Link;
import io.hearsay.system.support.Namespace;
import io.hearsay.system.support.SwitchedNetwork;
import io.hearsay.system.workload.ClientWorkload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;

/**
 * Five hosts in network namespaces, each of which runs one process at a time. All nodes have the first host as their
 * only seed. They use default options, apart from the key or the certificates, authorization rules and journals.
 */
final class Deployment implements AutoCloseable
{
    static final int SIZE = 5;
    static final int LINK_MBPS = 1_000;

    /** The transport of all tests on real processes. With TCP, the hosts drop all UDP. */
    static final String TRANSPORT = System.getProperty("faults.transport", "udp");

    /** The host that has attached processes. */
    static final int SHARED = 1;
    /** The host whose journal is on a file system that can be filled. */
    static final int SMALL_DISK = 3;

    /** The host whose process is never restarted, so that a leak has time to show. */
    static final int LONG_LIVED = 4;

    /** The time by which a thread may be delayed while {@link LoadMonitor} finds the machine busy. */
    static final Duration SCHEDULING_DELAY = ofSeconds(5);
    static final Duration REQUEST_TIMEOUT = History.REQUEST_TIMEOUT.plus(SCHEDULING_DELAY);
    private static final String IDENTITY_PREFIX = "spiffe://faults/host-";
    /** Each host has its own /dev/shm, in which a restart reuses the directory. */
    private static final Path ENGINE_DIRECTORY = Path.of("/dev/shm/hearsay");
    private static final String RULES_FILE = "rules.txt";

    private final History history = new History(SCHEDULING_DELAY);
    private final TestCa ca = new TestCa("faults");
    private final NodeProcess[] current = new NodeProcess[SIZE];
    private final List<NodeProcess> processes = new ArrayList<>();
    private final Path directory;
    private final boolean hasCertificates;
    private final PrintStream out;
    private final PrintStream logFile;
    private final SwitchedNetwork network;
    private final AttachedProcesses clients;
    private boolean hasFilesAndRoles;

    Deployment(final Path directory, final boolean hasCertificates, final PrintStream out) throws IOException
    {
        this(directory, hasCertificates, out, null);
    }

    /** Puts the hosts with odd numbers behind a zone link, unless the link is null. */
    Deployment(final Path directory, final boolean hasCertificates, final PrintStream out, final Link zoneLink)
        throws IOException
    {
        this.directory = directory;
        this.hasCertificates = hasCertificates;
        this.out = out;
        logFile = new PrintStream(directory.resolve("run.log").toFile(), UTF_8);
        network = new SwitchedNetwork(SIZE, LINK_MBPS, zoneLink);
        clients = new AttachedProcesses(history, network.host(SHARED).launcher(), ENGINE_DIRECTORY, directory);
    }

    /** Returns the reason why this machine cannot run a deployment, if there is one. */
    static Optional<String> unavailableReason()
    {
        try (SwitchedNetwork network = new SwitchedNetwork(1, LINK_MBPS))
        {
            network.router(0).run("mount -t tmpfs none /dev/shm");
            dropPackets(network.router(0), "probe", "numgen random mod 100 < 1");
            return Optional.empty();
        }
        catch (final IOException ex)
        {
            return Optional.of("The fault tests need root on Linux with veth and tbf support, and the packages " +
                "iproute2, nftables and util-linux. Cause: " + ex.getMessage());
        }
    }

    /** Makes each later process a candidate for a role, and gives it a file store in a directory of its host. */
    void enableFilesAndRoles()
    {
        hasFilesAndRoles = true;
    }

    void startAll() throws IOException
    {
        prepare();
        for (int host = 0; host < SIZE; host++)
        {
            start(host);
        }
    }

    /** Prepares the hosts without starting any process. */
    void prepare() throws IOException
    {
        KeyFile.generate(directory.resolve("cluster.key"));
        Files.write(directory.resolve(RULES_FILE), Stream
            .of("publish " + Subscriber.EVENTS + " " + ClientWorkload.FEED, "serve *", "write-tables")
            .map(permission -> IDENTITY_PREFIX + "* " + permission).toList());
        for (int host = 0; host < SIZE; host++)
        {
            network.host(host).run("mount -t tmpfs -o size=50% none /dev/shm");
            if ("tcp".equals(TRANSPORT))
            {
                network.host(host).run("nft 'table inet firewall { chain input { type filter hook input priority 0; " +
                    "meta l4proto udp drop; }; }'");
            }
        }
    }

    /** Starts a process on a host that has none. With certificates, the process gets a new certificate. */
    NodeProcess start(final int host, final String... options) throws IOException
    {
        // With a fixed heap, any growth of the resident memory is off-heap.
        final List<String> properties = new ArrayList<>(List.of("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch"));
        properties.add("-Dhearsay.transport=" + TRANSPORT);
        properties.addAll(List.of(options));
        properties.add("-Dhearsay.directory=" + ENGINE_DIRECTORY);
        if (hasFilesAndRoles)
        {
            properties.add("-D" + Workload.FILES_PROPERTY + '=' + directory.resolve("files-" + host));
        }
        if (hasCertificates)
        {
            properties.add("-Dhearsay.certificates=" + renewCertificate(host));
            properties.add("-Dhearsay.allowedIdentities=" + IDENTITY_PREFIX + '*');
            properties.add("-Dhearsay.authorizationFile=" + directory.resolve(RULES_FILE));
            properties.add("-Dhearsay.journal=" +
                (host == SMALL_DISK ? "/dev/shm/journal" : directory.resolve("journal-" + host)));
        }
        else
        {
            properties.add("-Dhearsay.keyFile=" + directory.resolve("cluster.key"));
        }
        current[host] = new NodeProcess(
            network.host(host).launcher(), properties, network.address(0) + ":7400", directory, history,
            new NodeHistory.Setup(
                host == 0 ? null : current[0].history(), hasCertificates,
                hasCertificates && current[host] != null ? current[host].history() : null, NodeHistory.Sizes.DEFAULT));
        processes.add(current[host]);
        if (host == SHARED)
        {
            clients.onEngineStarted(current[host]);
        }
        final NodeHistory node = current[host].history();
        log(node + " has started on host " + host + " in " + History.format(node.startedNs() - node.startNs()));
        return current[host];
    }

    Path renewCertificate(final int host)
    {
        return ca.issue(IDENTITY_PREFIX + host).writeTo(directory.resolve("tls-" + host), ca);
    }

    /** Drops the forwarded packets that match an nftables expression, until the returned fault is closed. */
    Faults.Active dropPackets(final String name, final String match) throws IOException
    {
        dropPackets(network.router(0), name, match);
        return () -> network.router(0).run("nft delete table ip " + name);
    }

    boolean hasCertificates()
    {
        return hasCertificates;
    }

    History history()
    {
        return history;
    }

    SwitchedNetwork network()
    {
        return network;
    }

    AttachedProcesses clients()
    {
        return clients;
    }

    NodeProcess node(final int host)
    {
        return current[host];
    }

    List<NodeProcess> nodes()
    {
        return List.of(current);
    }

    /** Returns all processes, including those that have ended. */
    List<NodeProcess> processes()
    {
        return processes;
    }

    void log(final String text)
    {
        final String line = History.format(RealTime.nowNs()) + "  " + text;
        out.println(line);
        logFile.println(line);
    }

    @Override
    public void close()
    {
        clients.close();
        processes.forEach(NodeProcess::destroy);
        network.close();
        logFile.close();
    }

    private static void dropPackets(final Namespace router, final String name, final String match) throws IOException
    {
        router.run("nft 'table ip " + name + " { chain forward { type filter hook forward priority 0; " + match +
            " drop; }; }'");
    }
}
