package io.hearsay.system.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.system.check.ClientHistory;
import io.hearsay.system.check.ClientTraces;
import io.hearsay.system.check.History;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Subscriber;

/** Adds the events that the processes have recorded to a history. */
final class Replay
{
    private static final Set<EventLog.Type> FILE_EVENTS =
        EnumSet.range(EventLog.Type.FILE_PUT, EventLog.Type.FILE_STATE);

    private final History history;
    private final Map<String, Operation> operations = new HashMap<>();
    private final Map<String, Integer> summary = new TreeMap<>();
    private final RoleHistory roles;
    private final FileHistory files;

    private record Begin(NodeHistory node, EventLog.Event event)
    {
    }

    /** Replays processes that have no role and no file store. */
    Replay(final History history, final List<NodeProcess> processes) throws IOException
    {
        this(history, processes, new RoleHistory(List.of()), new FileHistory(List.of()));
    }

    Replay(final History history, final List<NodeProcess> processes, final RoleHistory roles, final FileHistory files)
        throws IOException
    {
        this.history = history;
        this.roles = roles;
        this.files = files;
        final List<Begin> begins = new ArrayList<>();
        for (final NodeProcess process : processes)
        {
            EventLog.read(process.eventLog(), event ->
            {
                if (event.type() == EventLog.Type.BEGIN)
                {
                    begins.add(new Begin(process.history(), event));
                }
                else if (event.type() == EventLog.Type.NODE_ID)
                {
                    process.history().addNodeId(event.number(0));
                }
                else if (FILE_EVENTS.contains(event.type()))
                {
                    files.add(process.toString(), event);
                }
            });
        }
        begins.sort(Comparator.comparingLong(begin -> begin.event().timeNs()));
        begins.forEach(begin -> begin(begin.node(), begin.event()));
        begins.clear();

        for (final NodeProcess process : processes)
        {
            process.history().subscribe("the listener", Subscriber.Mode.LISTENERS, process.history().startNs());
            EventLog.read(process.eventLog(), event -> apply(process.history(), event));
        }
    }

    /** Adds the events of attached processes. */
    Replay addClients(final List<AttachedProcess> processes) throws IOException
    {
        for (final AttachedProcess process : processes)
        {
            EventLog.read(process.eventLog(), event -> apply(process.history(), event));
        }
        return this;
    }

    /** Returns the number of deliveries, and of each kind of outcome, gap and error. */
    Map<String, Integer> summary()
    {
        return summary;
    }

    private void begin(final NodeHistory node, final EventLog.Event event)
    {
        operations.put(event.text(0), history.begin(
            node, Operation.Type.valueOf(event.text(1)), event.text(2).intern(), (int)event.number(3), event.timeNs()));
    }

    private void apply(final ClientHistory client, final EventLog.Event event)
    {
        if (event.type() == EventLog.Type.CLIENT_DELIVERY)
        {
            client.deliveries.add(new ClientHistory.Delivery(event.timeNs(), operations.get(event.text(0))));
            count("deliveries to clients");
        }
        else
        {
            client.add(event.timeNs(), ClientHistory.Kind.valueOf(event.text(0)), event.text(1));
            count("client events of the kind " + event.text(0));
        }
    }

    private void apply(final NodeHistory node, final EventLog.Event event)
    {
        final long timeNs = event.timeNs();
        switch (event.type())
        {
            case CONFIRMED ->
            {
                final Operation operation = operations.get(event.text(0));
                operation.succeed(timeNs, payloadOf(event.text(1)));
                count(operation.type() + " confirmed");
            }
            case FAILED ->
            {
                final Operation operation = operations.get(event.text(0));
                operation.fail(timeNs, event.error(1));
                count(operation.type() + " failed with " + operation.failure().getClass().getName());
            }
            case OWN_READ -> node.ownReads.add(
                new NodeHistory.OwnRead(operations.get(event.text(0)), event.text(1), event.text(2)));
            case DELIVERY ->
            {
                node.listener().add(new Subscriber.Delivery(
                    timeNs, operations.get(event.text(0)), event.number(1), Boolean.parseBoolean(event.text(2))));
                if (Boolean.parseBoolean(event.text(3)))
                {
                    node.listener().markAsRedelivered(operations.get(event.text(0)));
                }
                count("deliveries");
            }
            case GAP ->
            {
                node.listener().add(new Subscriber.GapNotice(
                    timeNs, event.number(0), event.number(1), GapCause.valueOf(event.text(2))));
                count("gaps with the cause " + event.text(2));
            }
            case MEMBER -> node.listener().add(
                new Subscriber.MemberChange(timeNs, Member.Event.valueOf(event.text(0)), event.number(1)));
            case ERROR ->
            {
                if (!files.tryAddError(node.toString(), timeNs, event.error(0)))
                {
                    node.errors.add(new NodeHistory.ErrorReport(timeNs, event.error(0)));
                }
                count("reported: " + String.valueOf(event.error(0).getMessage()).replaceAll("\\w*\\d[\\w.:]*", "#"));
            }
            case ADDRESSED -> history.nodeOf(event.number(1)).ifPresent(operations.get(event.text(0))::onAddressed);
            case EXECUTED -> operations.get(event.text(0)).onExecuted(node);
            case CLIENT_TRACE -> node.clientTraces.add(ClientTraces.Kind.valueOf(event.text(0)), event.text(1));
            case READY -> node.onReady(timeNs);
            case NODE_ID -> count("processes");
            case CLOSING -> node.onClosing(timeNs);
            case CLOSED -> node.onClosed(timeNs);
            case THREADS -> node.onThreadsAfterClose((int)event.number(0));
            case SNAPSHOT -> node.onFinished(new NodeHistory.Snapshot(
                words(event.text(0)).map(Long::valueOf).collect(Collectors.toSet()), entries(event.text(1)),
                entries(event.text(2)), event.text(3).isEmpty() ? List.of() : List.of(event.text(3))));
            case ROLE_HELD, MAJORITY_LISTED, ROLE_STATE -> roles.add(node.toString(), event);
            case BEGIN -> count("operations");
            default -> count("events of file stores");
        }
    }

    private Map<String, String> entries(final String text)
    {
        return words(text).map(entry -> entry.split("="))
            .collect(Collectors.toMap(entry -> entry[0], entry -> payloadOf(entry[1])));
    }

    /** Returns the payload by which the checkers know an operation, or the name itself if there is no operation. */
    private String payloadOf(final String name)
    {
        return operations.containsKey(name) ? operations.get(name).payload() : name;
    }

    private static Stream<String> words(final String text)
    {
        return Arrays.stream(text.split(" ")).filter(word -> !word.isEmpty());
    }

    private void count(final String description)
    {
        summary.merge(description, 1, Integer::sum);
    }
}
