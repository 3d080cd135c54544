package io.hearsay.system.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

import io.hearsay.system.check.Fault;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.support.Namespace;
import io.hearsay.system.support.SwitchedNetwork;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The faults that a run injects. Each method returns after its fault has ended. */
final class Faults
{
    /** The length and number of messages that fill a journal's queue, and then the log. */
    private static final int BULK_LENGTH = 16_000;
    private static final int BULK_COUNT = 3_500;
    private static final Duration BEYOND_CLIENT_TIMEOUT = ofSeconds(12);

    /**
     * From this loss, a TCP connection carries less than the workload (Padhye et al., 1998, with Linux's minimum
     * timeout of 200 ms), and GUARANTEES.md treats the link as failing.
     */
    private static final int HEAVY_TCP_LOSS_PERCENT = 10;

    /** A file of 31 chunks, whose transfer lasts long enough to be interrupted. */
    private static final String LARGE_FILE = "large";
    private static final int LARGE_FILE_LENGTH = 8_000_000;
    private static final int MAX_TRANSFER_ATTEMPTS = 5;

    private final List<Interval> evenSplits = new ArrayList<>();
    private final Deployment deployment;
    private final Random random;
    private final int maxSeconds;

    /** A fault that lasts until it is closed. */
    interface Active extends AutoCloseable
    {
        @Override
        void close() throws IOException;
    }

    /** A step of a run. */
    interface Step
    {
        void run() throws IOException;
    }

    /** Creates faults that each last for up to the given time. */
    Faults(final Deployment deployment, final Random random, final int maxSeconds)
    {
        this.deployment = deployment;
        this.random = random;
        this.maxSeconds = maxSeconds;
    }

    /** Returns each kind of fault once, in random order. Some process faults overlap with a network fault. */
    List<Step> shuffled()
    {
        final List<Step> steps = new ArrayList<>(List.of(
            () -> during(partition(), this::waitForDuration),
            () -> during(loss(), this::waitForDuration),
            () -> during(slowLink(), this::waitForDuration),
            () -> during(anyOrNone(), this::pause),
            () -> during(anyOrNone(), this::kill),
            () -> during(random.nextBoolean() ? loss() : null, this::rollingRestart),
            () -> pauseClients(nextDuration()),
            () -> pauseClients(BEYOND_CLIENT_TIMEOUT),
            () -> killDuringTransfer(true),
            () -> killDuringTransfer(false),
            this::killClient,
            this::fullDisk));
        Collections.shuffle(steps, random);
        return steps;
    }

    /** Returns the partitions in which the end of a process may have left two halves of equal size. */
    List<Interval> evenSplits()
    {
        return evenSplits;
    }

    private static void during(final Active fault, final Step step) throws IOException
    {
        try (fault)
        {
            step.run();
        }
    }

    private Active anyOrNone() throws IOException
    {
        return switch (random.nextInt(6))
        {
            case 0 -> partition();
            case 1 -> loss();
            case 2 -> slowLink();
            default -> null;
        };
    }

    private Active partition() throws IOException
    {
        final Set<Integer> island = random.ints(1 + random.nextInt(2), 0, Deployment.SIZE).boxed()
            .collect(Collectors.toSet());
        final String addresses = island.stream().map(deployment.network()::address)
            .collect(Collectors.joining(", ", "{ ", " }"));
        final String outgoing = "ip saddr " + addresses + " ip daddr != " + addresses;
        final String incoming = "ip daddr " + addresses + " ip saddr != " + addresses;
        final int direction = random.nextInt(4);
        deployment.log("hosts " + island + " cannot " + List.of("send", "receive", "send or receive").get(
            Math.min(direction, 2)));
        final Active drop = deployment.dropPackets("partition", switch (direction)
        {
            case 0 -> outgoing;
            case 1 -> incoming;
            default -> outgoing + " drop; " + incoming;
        });
        final long startNs = RealTime.nowNs();
        final Set<NodeHistory> members = new HashSet<>();
        island.forEach(host -> members.add(deployment.node(host).history()));
        final List<NodeProcess> others = deployment.nodes().stream()
            .filter(node -> !members.contains(node.history())).toList();
        return () ->
        {
            if (island.size() == Deployment.SIZE / 2 && !others.stream().allMatch(NodeProcess::isAlive))
            {
                evenSplits.add(new Interval(startNs, RealTime.nowNs()));
            }
            island.forEach(host -> members.add(deployment.node(host).history()));
            record(Fault.Kind.PARTITION, members, startNs, 0);
            drop.close();
            deployment.log("the partition has ended");
        };
    }

    private Active loss() throws IOException
    {
        final int percent = 1 + random.nextInt(30);
        deployment.log(percent + "% of all packets are lost");
        final long startNs = RealTime.nowNs();
        final Active drop = deployment.dropPackets("loss", "numgen random mod 100 < " + percent);
        return () ->
        {
            drop.close();
            record(Fault.Kind.POOR_NETWORK, Set.of(), startNs, Fault.lossDelayNs(percent / 100.0));
            if ("tcp".equals(Deployment.TRANSPORT) && percent >= HEAVY_TCP_LOSS_PERCENT)
            {
                record(Fault.Kind.HEAVY_LOSS, Set.of(), startNs, 0);
            }
        };
    }

    private Active slowLink() throws IOException
    {
        final int host = random.nextInt(Deployment.SIZE);
        final int mbps = 1 << random.nextInt(4);
        deployment.log("the link of host " + host + " carries " + mbps + " Mbit/s");
        final long startNs = RealTime.nowNs();
        final NodeHistory first = deployment.node(host).history();
        deployment.network().limitRate(host, mbps);
        return () ->
        {
            deployment.network().limitRate(host, Deployment.LINK_MBPS);
            record(
                Fault.Kind.SLOW_LINK, Set.copyOf(List.of(first, deployment.node(host).history())), startNs,
                Fault.linkDelayNs(mbps * 1_000_000L, SwitchedNetwork.DOWNLINK_QUEUE_KB * 1_000L));
        };
    }

    /** Records a fault that ends now. */
    private void record(final Fault.Kind kind, final Set<NodeHistory> nodes, final long startNs, final long delayNs)
    {
        deployment.history().faults.add(new Fault(kind, nodes, new Interval(startNs, RealTime.nowNs()), delayNs, ""));
    }

    private void pause() throws IOException
    {
        final NodeProcess node = deployment.node(random.nextInt(Deployment.SIZE));
        final Duration duration = nextDuration();
        deployment.log(node + " pauses for " + History.format(duration.toNanos()));
        deployment.history().faults.add(new Fault(Fault.Kind.PAUSE, Set.of(node.history()), node.pause(duration)));
    }

    private void kill() throws IOException
    {
        final int host = random.nextInt(Deployment.LONG_LIVED);
        RealTime.pass(ofMillis(random.nextInt(2_000)));
        killAndRestart(host, "");
    }

    /** Kills the publisher or a receiver of a file, of which that receiver has only a part. */
    private void killDuringTransfer(final boolean isPublisher) throws IOException
    {
        final int host = random.nextInt(Deployment.LONG_LIVED);
        final NodeProcess other = deployment.node((host + 1 + random.nextInt(Deployment.SIZE - 1)) % Deployment.SIZE);
        final NodeProcess publisher = isPublisher ? deployment.node(host) : other;
        final NodeProcess receiver = isPublisher ? other : deployment.node(host);
        long length = 0;
        for (int attempt = 0; length == 0; attempt++)
        {
            assertTrue(attempt < MAX_TRANSFER_ATTEMPTS, receiver + " never had a part of a file from " + publisher);
            publisher.call("put " + LARGE_FILE + ' ' + LARGE_FILE_LENGTH);
            length = receiver.number("await-part " + LARGE_FILE);
        }
        killAndRestart(host, " while " + receiver + " has " + length + " bytes of a file from " + publisher);
        // The other checkers do not know this transfer, so it must not compete with their traffic on a slow link.
        assertTrue(
            RealTime.await(
                () -> deployment.nodes().stream().allMatch(node -> node.call("files").startsWith("0 ")),
                FaultRun.TIMEOUT),
            "The transfer from " + publisher + " did not resume");
    }

    private void killAndRestart(final int host, final String circumstances) throws IOException
    {
        deployment.log(deployment.node(host) + " is killed" + circumstances);
        deployment.node(host).kill();
        RealTime.pass(random.nextBoolean() ? Duration.ZERO : nextDuration());
        deployment.start(host).call("load true");
    }

    private void pauseClients(final Duration duration) throws IOException
    {
        deployment.log("the attached processes pause for " + History.format(duration.toNanos()));
        deployment.clients().pause(duration);
    }

    private void killClient()
    {
        final List<AttachedProcess> clients = deployment.clients().running();
        final AttachedProcess client = clients.get(random.nextInt(clients.size()));
        deployment.log(client + " is killed");
        client.kill();
    }

    private void rollingRestart() throws IOException
    {
        for (int host = 0; host < Deployment.LONG_LIVED; host++)
        {
            deployment.log(deployment.node(host) + " closes");
            deployment.node(host).stop();
            final NodeProcess node = deployment.start(host);
            node.call("load true");
            assertTrue(
                RealTime.await(() -> node.number("members") >= Deployment.SIZE, FaultRun.TIMEOUT),
                node + " did not join the cluster");
        }
        if (deployment.hasCertificates())
        {
            deployment.renewCertificate(Deployment.LONG_LIVED);
        }
    }

    /** Fills the file system that has a node's shared-memory files and its journal, and publishes at full speed. */
    private void fullDisk() throws IOException
    {
        final Namespace host = deployment.network().host(Deployment.SMALL_DISK);
        final NodeProcess node = deployment.node(Deployment.SMALL_DISK);
        final NodeProcess publisher = deployment.node(random.nextInt(Deployment.SIZE));
        deployment.log("the disk of " + node + " is full, and " + publisher + " publishes at full speed");
        final long startNs = RealTime.nowNs();
        removeFreeSpace(host);
        publisher.call("publish " + BULK_COUNT + ' ' + BULK_LENGTH);
        if (deployment.hasCertificates())
        {
            // The journal frees space by removing its oldest segments.
            while (!RealTime.await(() -> node.number("counter journal-write-failing") == 1, ofSeconds(5)))
            {
                assertTrue(
                    RealTime.nowNs() - startNs < FaultRun.TIMEOUT.toNanos(), node + " did not report the full disk");
                removeFreeSpace(host);
            }
        }
        waitForDuration();
        host.run("mount -o remount,size=50% /dev/shm");
        record(Fault.Kind.FULL_DISK, Set.of(node.history()), startNs, 0);
        deployment.log("the disk has free space again");
        // Until the journal resumes, it cannot record what was delivered, and a restart would repeat those messages.
        assertTrue(
            RealTime.await(
                () -> node.number("counter journal-write-failing") == 0 && node.number("counter journal-lag") == 0,
                FaultRun.BULK_TIMEOUT),
            node + " did not resume journaling");
    }

    /** A file system cannot shrink below its use, which the node may increase between the two commands. */
    private static void removeFreeSpace(final Namespace host) throws IOException
    {
        host.run("for slack in 0 16 64 256 1024 4096; do used=$(df --output=used -k /dev/shm | tail -1); " +
            "mount -o remount,size=$((used + slack))k /dev/shm && exit; done; exit 1");
    }

    private void waitForDuration()
    {
        RealTime.pass(nextDuration());
    }

    /** Returns short durations more often than long ones. */
    private Duration nextDuration()
    {
        return ofMillis(500 + (long)(Math.pow(random.nextDouble(), 2) * maxSeconds * 1_000));
    }
}
