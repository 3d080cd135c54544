package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.counters.TopicTable;
import io.hearsay.internal.status.Amounts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the topics on which an engine has recently published or received messages. */
@Command(
    name = "topics",
    mixinStandardHelpOptions = true,
    description = {
        "List the busiest topics.",
        "The engine samples its message log and keeps the " + TopicTable.MAX_TOPICS + " topics that have recently " +
            "had the most messages. Under load, the counts are estimates and a rare topic can be missing.",
        "messages: messages that this node has published or received since the topic entered the list.",
        "seen: time since the last sampled message.",
        "Example: hearsay topics --watch"})
final class TopicsCommand implements Callable<Integer>
{
    @Mixin
    private StatusView view;

    @Override
    public Integer call() throws IOException
    {
        return view.show((status, isJson) -> lines(status.topics(), System.currentTimeMillis(), isJson));
    }

    static List<String> lines(final List<TopicTable.Row> topics, final long nowMs, final boolean isJson)
    {
        if (isJson)
        {
            return topics.stream().map(TopicsCommand::json).toList();
        }
        if (topics.isEmpty())
        {
            return List.of("", "No topic has messages.");
        }

        final List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(new ReportTable<TopicTable.Row>()
            .text("topic", topic -> SafeText.printable(topic.label()))
            .number("messages", topic -> Amounts.full(topic.messageCount()))
            .number("seen", topic -> Amounts.duration(nowMs - topic.lastSeenMs()))
            .lines(topics));
        return lines;
    }

    private static String json(final TopicTable.Row topic)
    {
        return JsonLines.object(
            "topic", topic.name().isEmpty() ? (Object)topic.number() : topic.name(),
            "number", topic.number(),
            "messages", topic.messageCount(),
            "lastSeenMs", topic.lastSeenMs());
    }
}
