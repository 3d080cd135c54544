package io.hearsay.system.catalog;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The violations of one run, and the timeline of observations that helps to explain them. */
final class Findings
{
    private static final int MAX_LISTED_VIOLATIONS = 4;
    private static final int MAX_TIMELINE_LINES = 60;

    private final Map<Criterion, List<String>> violations = new EnumMap<>(Criterion.class);
    private final List<String> timeline = new ArrayList<>();
    private final Set<String> notedTexts = new HashSet<>();

    enum Criterion
    {
        WRITES("No write of a healthy member fails"),
        REQUESTS("At most 2% of the requests of healthy members fail"),
        LATENCY("An operation takes at most 1 s plus the injected RTT, or its caller names the member"),
        OUTDATED("A member with outdated data is never RUNNING without a notice"),
        ROLES("A member with outdated data does not remain the oldest member unless another member names it"),
        OLDEST("Exactly one member is the oldest, if the fault is constant and complete"),
        MINORITY("A minority reports that, confirms nothing, and reports at close what only it has"),
        CACHES("The healthy members bypass their caches for at most a tenth of the time"),
        EVENTS("No member sees more than six joins and failures"),
        DELIVERY("Messages arrive once and in order, and only the faulty member may receive a gap instead"),
        RECOVERY("All is normal after the recovery time");

        private final String text;

        Criterion(final String text)
        {
            this.text = text;
        }
    }

    static String format(final long timeMs)
    {
        return String.format(Locale.ROOT, "%.3f s", timeMs / 1_000.0);
    }

    /** Removes the numbers that are not a part of a node name. */
    static String withoutNumbers(final String text)
    {
        return text.replaceAll("(?<![-\\d])\\d+", "");
    }

    void add(final Criterion criterion, final String text)
    {
        violations.computeIfAbsent(criterion, ignore -> new ArrayList<>()).add(text);
    }

    void checkOneOldest(final long timeMs, final List<Participant> running)
    {
        final List<String> names = running.stream()
            .filter(participant -> participant.node().isOldest()).map(participant -> participant.name).toList();
        if (names.size() != 1)
        {
            add(Criterion.OLDEST, "at " + format(timeMs) + ", the oldest members are " + names);
        }
    }

    void note(final long timeMs, final String text)
    {
        timeline.add(format(timeMs) + " " + text);
    }

    /** Adds a text to the timeline, unless it differs from an earlier text only in its numbers. */
    void noteOnce(final long timeMs, final String text)
    {
        if (notedTexts.add(withoutNumbers(text)))
        {
            note(timeMs, text);
        }
    }

    /** Fails if any but the given criteria are violated. */
    void assertViolations(final Set<Criterion> tolerated, final String name)
    {
        if (tolerated.containsAll(violations.keySet()))
        {
            return;
        }

        final List<String> lines = new ArrayList<>();
        lines.add(name + " violates " + violations.keySet() + ", but may violate only " + tolerated +
            ". Times count from the start of the fault.");
        violations.forEach((criterion, texts) ->
        {
            lines.add(criterion + ": " + criterion.text + ". Violations: " + texts.size());
            addExcerpt(texts, MAX_LISTED_VIOLATIONS, lines);
        });
        lines.add("Timeline:");
        addExcerpt(timeline, Integer.getInteger("catalog.lines", MAX_TIMELINE_LINES), lines);
        throw new AssertionError(String.join(System.lineSeparator(), lines));
    }

    /** Adds the first and the last texts. */
    private static void addExcerpt(final List<String> texts, final int maxCount, final List<String> lines)
    {
        for (int i = 0; i < texts.size(); i++)
        {
            if (i < maxCount / 2 || i >= texts.size() - maxCount / 2)
            {
                lines.add("    " + texts.get(i));
            }
            else if (i == maxCount / 2)
            {
                lines.add("    ...");
            }
        }
    }
}
