package io.hearsay.perf.reports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SlowTestReportTest
{
    private static final Instant BUILD_START = Instant.parse("2026-01-01T12:00:00Z");

    @TempDir
    Path root;

    @Test
    void shouldListSlowTestsOfAllModulesSlowestFirst() throws Exception
    {
        write("core", "FastTest", "shouldPass", "2.0", BUILD_START);
        write("core", "SlowTest", "shouldPass(int, Path)[3]", "2.06", BUILD_START);
        write("io/examples/spring", "SlowestTest", "shouldPass", "1,234.5", BUILD_START.plusSeconds(60));

        assertEquals(
            List.of(
                "2 of 3 tests took more than 2 s.",
                " 1234.5 s  SlowestTest#shouldPass",
                "    2.1 s  SlowTest#shouldPass[3]"),
            SlowTestReport.lines(root, BUILD_START));
    }

    @Test
    void shouldIgnoreReportsOfEarlierBuilds() throws Exception
    {
        write("core", "DeletedTest", "shouldPass", "9", BUILD_START.minusSeconds(1));

        assertEquals(List.of("0 of 0 tests took more than 2 s."), SlowTestReport.lines(root, BUILD_START));
    }

    private void write(final String module, final String type, final String name, final String time, final Instant at)
        throws IOException
    {
        final Path reports = Files.createDirectories(root.resolve(module).resolve("target/surefire-reports"));
        Files.writeString(root.resolve(module).resolve("pom.xml"), "");
        final Path file = Files.writeString(reports.resolve("TEST-io.hearsay." + type + ".xml"), """
            <testsuite time="9999"><testcase name="%s" classname="io.hearsay.%s" time="%s"/></testsuite>
            """.formatted(name, type, time));
        Files.setLastModifiedTime(file, FileTime.from(at));
    }
}
