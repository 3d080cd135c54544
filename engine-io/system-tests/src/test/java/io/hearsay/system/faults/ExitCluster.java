package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.system.support.Namespace;
import io.hearsay.system.support.SwitchedNetwork;
import org.agrona.CloseHelper;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Processes that run the {@link ExitWorkload}, either on the loopback interface or on hosts in network namespaces. */
final class ExitCluster implements AutoCloseable
{
    static final int PORT = 7400;

    /** With this option, only exit detection can remove a member during a test. */
    static final String NO_TIMEOUT = "-Dhearsay.peerTimeout=10m";

    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");

    private final Path directory;
    private final String transport;
    private final TestCa ca;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Process> programs = new ArrayList<>();
    private SwitchedNetwork network;
    private String seed = "";

    /** Controls one process. */
    static final class Node extends ChildProcess
    {
        private String address;

        private Node(final String name, final Path directory, final List<String> launcher, final List<String> options)
            throws IOException
        {
            super(name, directory, launcher, options, ExitWorkload.class);
        }

        /** Waits until the node has started, and returns its address. */
        String address()
        {
            if (address == null)
            {
                address = nextResponse();
            }
            return address;
        }

        void await(final String command, final Object expected)
        {
            assertTrue(
                RealTime.await(() -> call(command).equals(expected.toString()), FaultRun.TIMEOUT),
                () -> this + " responds to \"" + command + "\" with " + call(command) + " instead of " + expected);
        }

        @Override
        String call(final String command)
        {
            address();
            return super.call(command);
        }
    }

    ExitCluster(final Path directory, final String transport, final boolean hasCertificates) throws IOException
    {
        this.directory = directory;
        this.transport = transport;
        ca = hasCertificates ? new TestCa("exits") : null;
        KeyFile.generate(directory.resolve("cluster.key"));
    }

    /** Makes the nodes run in network namespaces, or skips the test if this machine cannot create them. */
    SwitchedNetwork createHosts(final int count) throws IOException
    {
        final Optional<String> unavailableReason = Deployment.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);
        network = new SwitchedNetwork(count, Deployment.LINK_MBPS);
        return network;
    }

    /** Sets the only seed of all nodes, which is otherwise the first node. */
    void seed(final String address)
    {
        seed = address;
    }

    /** Starts a process, and waits for its node only if that becomes the seed. */
    Node start(final int host, final String... options) throws IOException
    {
        final String name = "n" + nodes.size();
        final List<String> all = new ArrayList<>(List.of(options));
        all.add("-Dhearsay.transport=" + transport);
        all.add("-Dhearsay.bind=" + (network == null ? "127.0.0.1:0" : network.address(host) + ":" + PORT));
        all.add("-Dhearsay.discovery=" + seed);
        all.add("-Dhearsay.directory=" + directory.resolve(name));
        all.add("-Dhearsay.warmUp=false");
        all.add(ca == null ?
            "-Dhearsay.keyFile=" + directory.resolve("cluster.key") :
            "-Dhearsay.certificates=" + ca.issue("spiffe://exits/node").writeTo(directory.resolve("tls-" + name), ca));
        final Node node = launch(network == null ? List.of() : network.host(host).launcher(), all);
        if (seed.isEmpty())
        {
            seed = node.address();
        }
        return node;
    }

    /** Starts one node on each of the first hosts, and waits until they have formed a cluster. */
    List<Node> startAll(final int count, final String... options) throws IOException
    {
        final List<Node> started = new ArrayList<>();
        for (int host = 0; host < count; host++)
        {
            started.add(start(host, options));
        }
        awaitRunning(started);
        return started;
    }

    Node attachTo(final Node engine) throws IOException
    {
        return launch(List.of(), List.of("-D" + ExitWorkload.ATTACH + "=" + directory.resolve(engine.toString())));
    }

    static void awaitRunning(final List<Node> members)
    {
        members.forEach(node -> node.await("state", "RUNNING " + members.size()));
    }

    static void awaitWatching(final List<Node> members)
    {
        members.forEach(node -> node.await("watched", members.size() - 1));
    }

    /** Starts HAProxy as a round-robin TCP proxy without health checks, or skips the test if it is not installed. */
    Process startProxy(final Namespace namespace, final String address, final List<String> backends) throws IOException
    {
        assumeTrue(Files.isExecutable(HAPROXY), "The test needs the package haproxy.");
        final List<String> lines = new ArrayList<>(List.of(
            "global", "maxconn 500", "listen proxy", "mode tcp", "balance roundrobin", "retries 0",
            "timeout connect 5s", "timeout client 5m", "timeout server 5m", "bind " + address));
        backends.forEach(backend -> lines.add("server s" + lines.size() + " " + backend));
        final Path file = Files.write(directory.resolve("haproxy.cfg"), lines);
        final List<String> command = new ArrayList<>(namespace.launcher());
        command.addAll(List.of(HAPROXY.toString(), "-db", "-f", file.toString()));
        final Process proxy = new ProcessBuilder(command)
            .redirectErrorStream(true).redirectOutput(directory.resolve("haproxy.log").toFile()).start();
        programs.add(proxy);
        namespace.run("timeout 60 sh -c 'until ss -Hltn src " + address + " | grep -q .; do sleep 0.05; done'");
        return proxy;
    }

    @Override
    public void close()
    {
        nodes.forEach(Node::destroy);
        programs.forEach(program -> program.destroyForcibly().onExit().join());
        CloseHelper.close(network);
    }

    private Node launch(final List<String> launcher, final List<String> options) throws IOException
    {
        final List<String> all = new ArrayList<>(ChildProcess.SMALL_JVM);
        all.addAll(options);
        nodes.add(new Node("n" + nodes.size(), directory, launcher, all));
        return nodes.get(nodes.size() - 1);
    }
}
