package io.hearsay.engine;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.internal.core.testing.TestCa;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs nodes with the modules that GETTING-STARTED.md lists for each feature, and without them. */
@Tag("ci")
@Timeout(60)
class SmallRuntimeTest
{
    private static final String BASE =
        System.getProperty("os.name").startsWith("Mac") ? "java.base,jdk.security.auth" : "java.base";

    @TempDir
    Path directory;

    @Test
    void shouldNeedNoFurtherModuleByDefault()
    {
        assertEquals("started", run("", "-Dhearsay.insecure=true"));
    }

    @Test
    void shouldNameModulesOfJournal()
    {
        final String[] options = {"-Dhearsay.insecure=true", "-Dhearsay.journal=" + directory.resolve("journal")};

        assertNames("java.management,jdk.unsupported", run("", options));
        assertNames("jdk.unsupported", run(",java.se", options));
        assertEquals("started", run(",java.management,jdk.unsupported", options));
    }

    @Test
    void shouldNameModuleOfSrvDiscovery()
    {
        assertNames("jdk.naming.dns", run("", "-Dhearsay.insecure=true", "-Dhearsay.discovery=dns:_a._udp.invalid"));
    }

    @Test
    void shouldNameModuleOfBouncyCastle()
    {
        final Path file = directory.resolve("passphrase");
        TestCa.write(file, "gecko fjord maple tundra quill");

        assertNames("java.logging", run("", "-Dhearsay.passphraseFile=" + file));
        assertNames("java.logging", run("", "-Dhearsay.certificates=" + directory));
    }

    private static void assertNames(final String modules, final String message)
    {
        assertTrue(message.contains("--add-modules " + modules + " to jlink"), message);
    }

    private String run(final String furtherModules, final String... options)
    {
        final List<String> command = ChildJvm.command(NodeProcess.class, directory.resolve("engine").toString());
        command.add(1, "--limit-modules=" + BASE + furtherModules);
        command.add(1, "-Djdk.net.hosts.file=" + directory.resolve("hosts"));
        command.addAll(1, List.of(options));
        try (ChildJvm child = ChildJvm.start(command))
        {
            return child.line();
        }
    }

    static final class NodeProcess
    {
        public static void main(final String[] args)
        {
            final PrintStream out = System.out;
            System.setOut(System.err); // Libraries may log there.
            String result = "started";
            try (Hearsay node = Hearsay.builder().bind("127.0.0.1:0").directory(Path.of(args[0])).build().start())
            {
                node.table("t").put("k", "v").join();
            }
            catch (final RuntimeException | LinkageError ex)
            {
                result = ex.toString();
            }
            out.println(result);
        }
    }
}
