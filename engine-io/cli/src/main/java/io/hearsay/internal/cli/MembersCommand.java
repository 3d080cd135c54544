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
        "List the nodes of the cluster, as one engine sees them.",
        "state: alive, silent (not heard for a moment), left (closed in good order) or failed (no longer heard). " +
            "Those that are gone are listed for an hour.",
        "does not hear: what each node says itself, so you see where the network is cut.",
        "The engine may be running or dead.",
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
        lines.addAll(new Table<MemberStatus>()
            .text("name", member -> SafeText.line(name(member)))
            .text("state", MembersCommand::state)
            .text("address", member -> SafeText.line(member.entry().get(MemberEntry.ADDRESS)))
            .number("heard", member -> member.lastSeenMs() == 0 ?
                "never" : Amounts.duration(Math.max(0, nowMs - member.lastSeenMs())))
            .text("does not hear", member -> SafeText.line(String.join(" ", member.entry().unreachable())))
            .text("version", member -> SafeText.line(member.entry().get(MemberEntry.VERSION)))
            .text("metadata", member -> SafeText.line(member.entry().text()))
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
            default -> "silent";
        };
    }

    private static String json(final MemberStatus member)
    {
        return Json.object(
            "id", Amounts.nodeId(member.nodeId()),
            "name", name(member),
            "state", state(member),
            "address", member.entry().get(MemberEntry.ADDRESS),
            "version", member.entry().get(MemberEntry.VERSION),
            "metadata", member.entry().text(),
            "unheard", member.entry().get(MemberEntry.UNREACHABLE),
            "startedMs", member.entry().startedMs(),
            "lastHeardMs", member.lastSeenMs());
    }
}
