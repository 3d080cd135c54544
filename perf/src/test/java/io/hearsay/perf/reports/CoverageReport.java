package io.hearsay.perf.reports;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageNodeImpl;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ICoverageNode;
import org.jacoco.core.tools.ExecFileLoader;

/** Prints the coverage of the main code. A line counts as covered if a test of any module executed it in its JVM. */
public final class CoverageReport
{
    private CoverageReport()
    {
    }

    /** Prints one line for each module of the repository <code>args[0]</code>, and the total. */
    public static void main(final String[] args) throws IOException
    {
        final Path root = Path.of(args[0]);
        final ExecFileLoader executions = new ExecFileLoader();
        for (final Path file : BuildOutput.find(root, "jacoco.exec"))
        {
            executions.load(file.toFile());
        }

        final CoverageNodeImpl total = new CoverageNodeImpl(ICoverageNode.ElementType.GROUP, "Total");
        for (final Path classes : BuildOutput.find(root, "classes"))
        {
            final CoverageNodeImpl module = new CoverageNodeImpl(
                ICoverageNode.ElementType.BUNDLE, root.relativize(classes.getParent().getParent()).toString());
            new Analyzer(executions.getExecutionDataStore(), type ->
            {
                if (!type.getName().contains("/jmh_generated/"))
                {
                    module.increment(type);
                }
            }).analyzeAll(classes.toFile());
            print(module);
            total.increment(module);
        }
        print(total);
    }

    private static void print(final ICoverageNode node)
    {
        if (node.containsCode())
        {
            System.out.printf(
                "%-30s lines %-25s branches %s%n",
                node.getName(), format(node.getLineCounter()), format(node.getBranchCounter()));
        }
    }

    private static String format(final ICounter counter)
    {
        return String.format(
            Locale.ROOT, "%5.1f%% (%d of %d)",
            100.0 * counter.getCoveredCount() / Math.max(1, counter.getTotalCount()),
            counter.getCoveredCount(), counter.getTotalCount());
    }
}
