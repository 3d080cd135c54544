package io.hearsay.internal.cli;

import java.util.List;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.status.Amounts;
import org.jspecify.annotations.NullMarked;

/** Formats the conditions of an engine and its owner. */
@NullMarked
final class ConditionReport
{
    private ConditionReport()
    {
    }

    /** Returns one paragraph per condition, such as <code>notice for 12 s: text [CODE]</code>. */
    static List<String> text(final List<Condition> rows, final long nowMs)
    {
        return rows.stream()
            .map(row -> row.level() + " for " + Amounts.duration(Math.max(0, nowMs - row.sinceMs())) + ": " + row)
            .flatMap(line -> TextLayout.wrapHanging(line, 2).stream()).toList();
    }

    static List<String> json(final List<Condition> rows, final long nowMs)
    {
        return rows.stream().map(row -> JsonLines.object(
            "ms", nowMs,
            "condition", row.code(),
            "level", row.level(),
            "member", row.memberId() == 0 ? null : Amounts.nodeId(row.memberId()),
            "topic", row.topic() == 0 ? null : row.topic(),
            "sinceMs", row.sinceMs(),
            "text", row.text())).toList();
    }
}
