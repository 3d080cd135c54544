package io.hearsay.system.check;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.Warning;

/** Checks that exactly the running clients have their ephemeral entries and endpoints at the end of a run. */
record OwnershipChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        final List<ClientHistory> running = history.clients.stream().filter(ClientHistory::isRunning).toList();
        final List<String> keys =
            running.stream().flatMap(client -> Stream.of(client.toString(), ClientTraces.SHARED_KEY)).toList();
        final List<String> endpoints = running.stream()
            .filter(client -> client.mode() == ClientHistory.Mode.TYPED).map(Object::toString).toList();
        for (final NodeHistory node : history.survivors())
        {
            compare(node, ClientTraces.Kind.ENTRY, keys);
            compare(node, ClientTraces.Kind.ENDPOINT, endpoints);
        }
    }

    private void compare(final NodeHistory node, final ClientTraces.Kind kind, final List<String> expected)
    {
        final List<String> actual = node.clientTraces.get(kind);
        expected.stream().distinct().filter(name -> !actual.contains(name))
            .filter(name -> !history.excuses()
                .add(Excuse.CLIENT_TABLE_FULL, kind == ClientTraces.Kind.ENTRY && isStillRefused(name))
                .add(Excuse.CLIENT_TABLE_FULL, kind == ClientTraces.Kind.ENTRY && isReportedLost(name)).accept())
            .forEach(name -> report.accept(
                new Violation(Rule.OWNERSHIP_NOT_RESTORED, node, null, "is missing the " + kind + " " + name)));
        actual.stream().filter(name -> !expected.contains(name)).forEach(name -> report.accept(
            new Violation(Rule.OWNERSHIP_NOT_WITHDRAWN, node, null, "still has the " + kind + " " + name)));
    }

    /** Returns true if every owner has reported a failed restoration. {@link ClientChecker} judges those reports. */
    private boolean isReportedLost(final String key)
    {
        return history.clients.stream().filter(ClientHistory::isRunning)
            .filter(client -> key.equals(ClientTraces.SHARED_KEY) || key.equals(client.toString()))
            .allMatch(client -> client.events(ClientHistory.Kind.ERROR)
            .anyMatch(event -> event.cause().equals(Warning.Code.EPHEMERAL_ENTRIES_LOST.name())));
    }

    /** A client repeats its first write until it is confirmed, which a full table can prevent until the end. */
    private boolean isStillRefused(final String key)
    {
        return history.clients.stream().flatMap(client -> client.events(ClientHistory.Kind.UNCONFIRMED))
            .anyMatch(event -> event.text().equals(key) && history.endNs() - event.timeNs() <= Timeouts.SECOND_NS &&
            history.mayRefuseWrite(Interval.at(event.timeNs())));
    }
}
