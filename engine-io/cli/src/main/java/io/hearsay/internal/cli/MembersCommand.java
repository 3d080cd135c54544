package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.MemberStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the nodes of the cluster. */
@Command(
    name = "members",
    mixinStandardHelpOptions = true,
    description = {
        "List the cluster members known to an engine.",
        "state: alive, suspect (not responding), left (shut down gracefully) or failed (timed out). Departed " +
            "members remain listed for one hour.",
        "seen: time since the member's last packet.",
        "cannot reach: nodes that the member reports as unreachable, which helps to locate a partition.",
        "This command also works after a crash.",
        "Example: hearsay members --watch"})
final class MembersCommand implements Callable<Integer>
{
    @Mixin
    private StatusView view;

    @Override
    public Integer call() throws IOException
    {
        return view.show((status, isJson) -> lines(status.members(), System.currentTimeMillis(), isJson));
    }

    static List<String> lines(final List<MemberStatus> members, final long nowMs, final boolean isJson)
    {
        final List<MemberStatus> sorted = members.stream()
            .sorted(Comparator.comparing(MembersCommand::name).thenComparing(MemberStatus::nodeId)).toList();
        if (isJson)
        {
            return sorted.stream().map(MembersCommand::json).toList();
        }

        final List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(new ReportTable<MemberStatus>()
            .text("name", member -> SafeText.line(name(member)))
            .text("state", MembersCommand::state)
            .text("address", member -> SafeText.line(member.entry().get(MemberEntry.ADDRESS)))
            .number("seen", member -> member.lastSeenMs() == 0 ?
                "never" : Amounts.duration(Math.max(0, nowMs - member.lastSeenMs())))
            .text("cannot reach", member -> SafeText.line(String.join(" ", member.entry().unreachable())))
            .text("version", member -> SafeText.line(member.entry().get(MemberEntry.VERSION)))
            .text("tags", member -> SafeText.line(member.entry().get(MemberEntry.TAGS)))
            .freeText("metadata", member -> SafeText.line(member.entry().text()))
            .lines(sorted));
        return lines;
    }

    private static String name(final MemberStatus member)
    {
        return member.entry().get(MemberEntry.NAME);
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

    private static String json(final MemberStatus member)
    {
        return JsonLines.object(
            "id", Amounts.nodeId(member.nodeId()),
            "name", name(member),
            "state", state(member),
            "address", member.entry().get(MemberEntry.ADDRESS),
            "zone", member.entry().get(MemberEntry.ZONE),
            "version", member.entry().get(MemberEntry.VERSION),
            "metadata", member.entry().text(),
            "tags", member.entry().tags(),
            "unreachable", member.entry().unreachable(),
            "startedMs", member.entry().startedMs(),
            "lastSeenMs", member.lastSeenMs());
    }
}
