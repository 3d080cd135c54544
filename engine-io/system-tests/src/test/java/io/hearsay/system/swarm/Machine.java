package io.hearsay.system.swarm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.system.check.NodeHistory;

/** The engine directory and the wall clock that the successive nodes of a slot share with their clients. */
record Machine(Path directory, List<NodeHistory> engines, List<ClientProcess> clients)
{
    Machine(final Path directory)
    {
        this(directory, new ArrayList<>(), new ArrayList<>());
    }

    List<ClientProcess> runningClients()
    {
        return clients.stream().filter(ClientProcess::isRunning).toList();
    }

    /** Returns the clients that have a process of their own, including those that are closing. */
    Stream<ClientProcess> processes()
    {
        return clients.stream().filter(client -> !client.isEmbedded() && client.host().threadCount() > 0);
    }

    void skewClocks(final Duration skew)
    {
        processes().forEach(client -> client.host().clock().skewUs(skew.toNanos() / 1_000));
    }
}
