package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;

import io.hearsay.engine.GossipClient;
import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.MemberReadiness;
import io.hearsay.internal.status.MemberStatus;
import io.hearsay.internal.status.RoleHolders;
import io.hearsay.internal.status.RoleHolders.Holder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Lists the nodes of the cluster. */
@Command(
    name = "members",
    mixinStandardHelpOptions = true,
    description = {
        "List the cluster members known to an engine.",
        "state: ready, syncing, degraded, out of sync, in minority or closing for a member that responds. Otherwise " +
            "suspect, unreachable (only from this node), failed (exited or timed out) or left (shut down " +
            "gracefully). Departed members remain listed for one hour.",
        "seen: time since the member's last packet.",
        "cannot reach: nodes that the member reports as unreachable, which helps to locate a partition.",
        "serial, expires, crl: with certificates, the serial number and the remaining time of the member's " +
            "certificate, and the numbers of its CRLs.",
        "A second table lists the roles that are held on reachable members, with their terms.",
        "This command also works after a crash.",
        "Example: hearsay members --watch"})
final class MembersCommand implements Callable<Integer>
{
    private static final double CHECK_SECONDS = 0.02;
    private static final int MAX_CHECKS = 250;

    @Spec
    private CommandSpec spec;

    @Mixin
    private StatusView view;

    @Override
    public Integer call() throws IOException
    {
        return view.withHealth().show((status, isJson) ->
            lines(status.members(), MemberReadiness.in(status), holders(), System.currentTimeMillis(), isJson));
    }

    private Map<String, Holder> holders() throws IOException
    {
        try
        {
            return RoleHolders.read(view.shownDirectory());
        }
        catch (final NoSuchFileException ignore) // An engine that has closed leaves no tables.
        {
            return Map.of();
        }
    }

    @Command(
        name = "forget",
        mixinStandardHelpOptions = true,
        description = {
            "Stop counting the members that are missing, on this node and on the members that it reaches.",
            "This ends a minority after most hosts have been lost. Use it only if those members are permanently " +
                "gone: if they are still running, both sides confirm writes."})
    int forget() throws IOException
    {
        final PrintWriter out = spec.commandLine().getOut();
        try (GossipClient attached = GossipClient.attach(view.running(), ClientConsole.context().publishOnly(true)))
        {
            final EngineClient client = (EngineClient)attached;
            final long count = client.field(EngineField.MISSING_MEMBERS);
            if (count == 0 && client.field(EngineField.MEMBERS) < client.minMembers())
            {
                throw new IllegalStateException("Forgetting members has no effect, because hearsay.minMembers is " +
                    client.minMembers() + ". Start more members, or restart the nodes with a lower value.");
            }

            boolean isWaiting = count > 0 && client.forgetMissingMembers() >= 0;
            for (int i = 0; isWaiting && i < MAX_CHECKS; i++)
            {
                isWaiting = !view.pause(CHECK_SECONDS) && client.field(EngineField.MISSING_MEMBERS) > 0;
            }
            if (!client.isConnected() || client.field(EngineField.MISSING_MEMBERS) > 0)
            {
                throw new IllegalStateException("The engine still counts missing members. Check that it is running, " +
                    "and that no other member can reach them.");
            }
            final String forgotten = "Forgot " + count + (count == 1 ? " missing member." : " missing members.");
            out.println(count == 0 ? "No member is missing." : forgotten);
            out.flush();
            return 0;
        }
    }

    static List<String> lines(
        final List<MemberStatus> members,
        final Function<MemberStatus, MemberReadiness> readiness,
        final Map<String, Holder> holders,
        final long nowMs,
        final boolean isJson)
    {
        final List<MemberStatus> sorted = members.stream()
            .sorted(Comparator.comparing(MembersCommand::name).thenComparing(MemberStatus::nodeId)).toList();
        if (isJson)
        {
            return sorted.stream().map(member -> json(member, readiness.apply(member), holders)).toList();
        }

        final ReportTable<MemberStatus> table = new ReportTable<MemberStatus>()
            .text("name", member -> SafeText.line(name(member)))
            .text("state", member -> readiness.apply(member).label())
            .text("zone", member -> attribute(member, MemberEntry.ZONE))
            .text("address", member -> attribute(member, MemberEntry.ADDRESS))
            .number("seen", member -> member.lastSeenMs() == 0 ?
                "never" : Amounts.duration(Math.max(0, nowMs - member.lastSeenMs())));
        if (members.stream().anyMatch(member -> member.entry().expiresMs() != 0))
        {
            table.text("serial", member -> attribute(member, MemberEntry.SERIAL))
                .number("expires", member -> expiry(member.entry().expiresMs(), nowMs))
                .text("crl", member -> attribute(member, MemberEntry.CRL));
        }

        final List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(table
            .text("cannot reach", member -> SafeText.line(String.join(" ", member.entry().unreachable())))
            .text("version", member -> attribute(member, MemberEntry.VERSION))
            .text("cluster", member -> attribute(member, MemberEntry.CLUSTER))
            .freeText("tags", member -> attribute(member, MemberEntry.TAGS))
            .lines(sorted));
        if (!holders.isEmpty())
        {
            lines.add("");
            lines.addAll(new ReportTable<Map.Entry<String, Holder>>()
                .text("role", role -> SafeText.line(role.getKey()))
                .text("holder", role -> SafeText.line(nameOf(role.getValue().nodeId(), members)))
                .number("term", role -> role.getValue().term())
                .lines(List.copyOf(holders.entrySet())));
        }
        return lines;
    }

    private static String nameOf(final long nodeId, final List<MemberStatus> members)
    {
        return members.stream().filter(member -> member.nodeId() == nodeId).map(MembersCommand::name)
            .filter(name -> !name.isEmpty()).findFirst().orElse(Amounts.nodeId(nodeId));
    }

    private static Map<String, Long> termsOf(final MemberStatus member, final Map<String, Holder> holders)
    {
        final Map<String, Long> terms = new TreeMap<>();
        holders.forEach((role, holder) ->
        {
            if (holder.nodeId() == member.nodeId())
            {
                terms.put(role, holder.term());
            }
        });
        return terms;
    }

    private static String expiry(final long expiresMs, final long nowMs)
    {
        if (expiresMs == 0)
        {
            return "";
        }
        return expiresMs < nowMs ? "expired" : Amounts.duration(expiresMs - nowMs);
    }

    private static String name(final MemberStatus member)
    {
        return member.entry().name();
    }

    private static String attribute(final MemberStatus member, final String attribute)
    {
        return SafeText.line(member.entry().get(attribute));
    }

    private static String state(final MemberStatus member)
    {
        return switch (member.state())
        {
            case MemberEntry.STATE_ALIVE -> "alive";
            case MemberEntry.STATE_LEFT -> "left";
            case MemberEntry.STATE_FAILED -> "failed";
            default -> "suspect";
        };
    }

    private static String json(
        final MemberStatus member, final MemberReadiness readiness, final Map<String, Holder> holders)
    {
        return JsonLines.object(
            "id", Amounts.nodeId(member.nodeId()),
            "name", name(member),
            "state", state(member),
            "address", member.entry().get(MemberEntry.ADDRESS),
            "zone", member.entry().get(MemberEntry.ZONE),
            "version", member.entry().get(MemberEntry.VERSION),
            "cluster", member.entry().get(MemberEntry.CLUSTER),
            "tags", member.entry().tags(),
            "unreachable", member.entry().unreachable(),
            "startedMs", member.entry().startedMs(),
            "lastSeenMs", member.lastSeenMs(),
            "identity", member.entry().get(MemberEntry.IDENTITY),
            "serial", member.entry().get(MemberEntry.SERIAL),
            "expiresMs", member.entry().expiresMs(),
            "crl", member.entry().get(MemberEntry.CRL),
            "nodeState", member.entry().get(MemberEntry.STATE),
            "readiness", readiness.label(),
            "roles", termsOf(member, holders));
    }
}
