package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

import io.hearsay.system.check.ClientHistory.Mode;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/** Scenarios in which clients and their engine fail independently. */
final class ClientScripts
{
    private static final int SLOT = 1;

    private ClientScripts()
    {
    }

    /** The traffic would fill the log within a second if the engine waited for the dead clients. */
    static void clientsAreKilled(final Cluster cluster)
    {
        final List<ClientProcess> victims = start(withSmallLog(cluster));
        cluster.startClient(SLOT, Mode.TYPED);
        victims.forEach(ClientProcess::kill);
        Traffic.bulk(cluster, 0, 500_000, 10_000);
        cluster.run(ofSeconds(8));
    }

    static void clientsPause(final Cluster cluster, final Duration duration)
    {
        start(cluster).forEach(client -> client.pause(duration));
        cluster.run(duration.plusSeconds(2));
    }

    /** The engine has stopped counting the client when it reads the messages, to which only the owner subscribes. */
    static void timedOutClientReadsOneWayMessages(final Cluster cluster)
    {
        cluster.useClients().start(2);
        final ClientProcess client = cluster.startClient(SLOT, Mode.TYPED);
        cluster.run(ofSeconds(1));
        client.pause(ofSeconds(15));
        cluster.node(1 - SLOT).send(cluster.node(SLOT), 100);
        cluster.run(ofSeconds(20));
    }

    static void clientsSkipMessages(final Cluster cluster)
    {
        withSmallLog(cluster).useClients().start(2);
        final List<ClientProcess> clients = Stream.of(Mode.REATTACHING, Mode.DEFAULT, Mode.EMBEDDED)
            .map(mode -> cluster.startClient(SLOT, mode)).toList();
        cluster.run(ofSeconds(1));
        clients.forEach(client -> client.pause(ofSeconds(8)));
        cluster.node(0).publish(100, 10_000);
    }

    /** Some clients start before the new engine, whose initial sync a partition delays. */
    static void engineRestarts(final Cluster cluster, final IntConsumer end)
    {
        start(cluster);
        end.accept(SLOT);
        cluster.runUntil(cluster.node(SLOT)::hasEnded);
        startProcesses(cluster);
        cluster.run(ofSeconds(2));
        cluster.restart(SLOT);
        cluster.network().partition(ofSeconds(1), SLOT);
        cluster.run(ofSeconds(4));
    }

    /** The new engine starts at the messages that a dead member has kept from being confirmed. */
    static void engineRestartsBeforeConfirmation(final Cluster cluster)
    {
        start(cluster);
        cluster.kill(2);
        cluster.node(0).publish(3, 5_000);
        cluster.run(ofMillis(10));
        cluster.kill(SLOT);
        cluster.replace(SLOT);
        cluster.network().partition(ofMillis(300), SLOT);
        cluster.run(ofSeconds(4));
    }

    private static Cluster withSmallLog(final Cluster cluster)
    {
        Capacity.LOG.shrink(cluster, 3);
        Capacity.DELIVERY_RING.shrink(cluster, 3);
        return cluster;
    }

    private static List<ClientProcess> start(final Cluster cluster)
    {
        Traffic.small(cluster.useClients().useSmallProbes().start(3), ofMillis(100));
        final List<ClientProcess> clients = startProcesses(cluster);
        cluster.run(ofSeconds(1));
        return clients;
    }

    private static List<ClientProcess> startProcesses(final Cluster cluster)
    {
        return Stream.of(Mode.TYPED, Mode.REATTACHING, Mode.DEFAULT).map(mode -> cluster.startClient(SLOT, mode))
            .toList();
    }
}
