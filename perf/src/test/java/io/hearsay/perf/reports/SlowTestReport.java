package io.hearsay.perf.reports;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;

import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** Lists the slow tests of all modules. A slow test does not fail the build, because the machine may be busy. */
public final class SlowTestReport extends DefaultHandler
{
    private static final int LIMIT_S = 2;

    private final List<Result> slowTests = new ArrayList<>();
    private int testCount;

    private record Result(String name, double seconds)
    {
    }

    private SlowTestReport()
    {
    }

    /** Prints the report for the repository <code>args[0]</code> and the build that started at <code>args[1]</code>. */
    public static void main(final String[] args) throws IOException, ParserConfigurationException, SAXException
    {
        lines(Path.of(args[0]), Instant.parse(args[1])).forEach(System.out::println);
    }

    /** Reads the Surefire reports, and ignores those that an earlier build has left. */
    static List<String> lines(final Path root, final Instant buildStart)
        throws IOException, ParserConfigurationException, SAXException
    {
        final SlowTestReport report = new SlowTestReport();
        final SAXParser parser = SAXParserFactory.newDefaultInstance().newSAXParser();
        for (final Path directory : BuildOutput.find(root, "surefire-reports"))
        {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "TEST-*.xml"))
            {
                for (final Path file : files)
                {
                    if (!Files.getLastModifiedTime(file).toInstant().isBefore(buildStart))
                    {
                        parser.parse(file.toFile(), report);
                    }
                }
            }
        }

        final List<String> lines = new ArrayList<>();
        lines.add(report.slowTests.size() + " of " + report.testCount + " tests took more than " + LIMIT_S + " s.");
        report.slowTests.sort(Comparator.comparingDouble(Result::seconds).reversed());
        report.slowTests.forEach(test -> lines.add(String.format(Locale.ROOT, "%7.1f s  %s", test.seconds, test.name)));
        return lines;
    }

    @Override
    public void startElement(final String uri, final String localName, final String name, final Attributes attributes)
    {
        if (name.equals("testcase"))
        {
            testCount++;
            final double seconds = Double.parseDouble(attributes.getValue("time").replace(",", ""));
            if (seconds > LIMIT_S)
            {
                final String type = attributes.getValue("classname").replaceAll(".*\\.", "");
                slowTests.add(new Result(type + "#" + attributes.getValue("name").replaceAll("\\(.*\\)", ""), seconds));
            }
        }
    }
}
