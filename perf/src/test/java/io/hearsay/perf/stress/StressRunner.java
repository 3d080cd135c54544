package io.hearsay.perf.stress;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

import org.openjdk.jcstress.Main;
import org.openjdk.jcstress.infra.runners.TestList;

/**
 * Runs the jcstress tests that match a regular expression. jcstress normally creates thousands of test states in
 * advance, which is too expensive for states with files or an engine, so tests are grouped by class name suffix. The
 * runner fails on a forbidden outcome, a crashed or hung JVM, or an expression that matches no test.
 * <pre>
 * io.hearsay.perf.stress.StressRunner quick|default|... regex directory [jcstress options]
 * </pre>
 * To save time, quick mode disables split compilation and compiles all actors in the same way.
 */
public final class StressRunner
{
    private static final int FIRST_OPTION = 3;

    private StressRunner()
    {
    }

    /** A category of stress tests, which determines how many test states jcstress creates in advance. */
    private enum Group
    {
        /** Tests whose states use files or threads, or take about a millisecond to close. */
        LIFECYCLE(".*\\.\\w*LifecycleStress\\..*", 4, 4),

        /** Tests that launch an engine for each state. */
        ENGINE(".*\\.\\w*EngineStress\\..*", 1, 1),

        /** All other tests, whose states need only a small buffer. */
        MEMORY(".*", 64, 40);

        private final Pattern names;
        private final int strideSize;
        private final int strideCount;

        Group(final String names, final int strideSize, final int strideCount)
        {
            this.names = Pattern.compile(names);
            this.strideSize = strideSize;
            this.strideCount = strideCount;
        }

        static Group of(final String test)
        {
            return Arrays.stream(values())
                .filter(group -> group.names.matcher(test).matches()).findFirst().orElseThrow();
        }
    }

    /**
     * Runs the selected stress tests.
     *
     * @param args the jcstress mode, a regular expression for test names, the report directory, and further jcstress
     *     options.
     * @throws Exception if a test cannot be run.
     */
    public static void main(final String[] args) throws Exception
    {
        final Pattern wanted = Pattern.compile(args[1]);
        final List<String> tests =
            TestList.tests().stream().filter(test -> wanted.matcher(test).find()).sorted().toList();
        if (tests.isEmpty())
        {
            throw new IllegalArgumentException("No stress test name matches \"" + wanted + "\".");
        }

        AssertionError failure = null;
        for (final Group group : Group.values())
        {
            final List<String> members = tests.stream().filter(test -> Group.of(test) == group).toList();
            try
            {
                run(group, members, args);
            }
            catch (final AssertionError ex)
            {
                failure = ex;
            }
        }
        if (failure != null)
        {
            throw failure;
        }
    }

    private static void run(final Group group, final List<String> tests, final String[] args) throws Exception
    {
        if (tests.isEmpty())
        {
            return;
        }

        final List<String> options = new ArrayList<>(List.of(
            "-m", args[0],
            "-t", "^(" + String.join("|", tests.stream().map(Pattern::quote).toList()) + ")$",
            "-r", args[2] + "/" + group.name().toLowerCase(Locale.ROOT),
            "-strideSize", Integer.toString(group.strideSize),
            "-strideCount", Integer.toString(group.strideCount)));
        if (args[0].equals("quick"))
        {
            options.addAll(List.of("-sc", "false", "-f", "1", "-fsm", "1"));
        }
        options.addAll(Arrays.asList(args).subList(FIRST_OPTION, args.length));
        Main.main(options.toArray(new String[0]));
    }
}
