package io.hearsay.internal.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.GossipEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the tools in child processes with a given locale, since the JVM selects its encodings at startup. */
@Tag("ci")
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class LocaleTest
{
    private static final String MUNICH = "M\u00fcnchen";
    /** The shell supplies the bytes, because this JVM would encode an argument in its own locale. */
    private static final String MUNICH_IN_UTF_8 = "\"$(printf 'M\\303\\274nchen')\"";

    @TempDir
    Path parent;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    private Hearsay node;

    @BeforeEach
    void startNode()
    {
        node = Hearsay.builder().bind("127.0.0.1:0").insecure(true).nodeName("a").directory(parent.resolve("a"))
            .build().start();
    }

    @AfterEach
    void closeNode()
    {
        node.close();
    }

    @Test
    void shouldRefuseAnArgumentThatTheJvmHasDamaged() throws Exception
    {
        final String ascii = run(2, "C", "table put cities key " + MUNICH_IN_UTF_8);
        assertTrue(ascii.startsWith("hearsay: Argument 5 ") && ascii.contains("LC_ALL"), ascii);
        final String utf8 = run(2, "C.UTF-8", "table put cities \"$(printf 'M\\374nchen')\" 1");
        assertTrue(utf8.contains("Argument 4 ") && !utf8.contains("LC_ALL"), utf8);
        run(0, "C.UTF-8", "table put cities " + MUNICH_IN_UTF_8 + " " + MUNICH_IN_UTF_8);

        assertEquals(Map.of(MUNICH, MUNICH), node.table("cities").entries(""));
    }

    @Test
    void shouldPrintUtf8WithoutALocale() throws Exception
    {
        node.table("cities").put(MUNICH, MUNICH).join();
        node.topic(MUNICH).publish(MUNICH).join();

        assertEquals(MUNICH + " = " + MUNICH + "\n", run(0, "C", "table list cities"));
        final String message = run(0, "C", "tail --from memory --count 1 --json");
        assertTrue(message.contains("\"topic\":\"" + MUNICH + "\",\"text\":\"" + MUNICH + "\""), message);
    }

    /** Returns standard output and standard error. */
    private String run(final int exitCode, final String locale, final String arguments)
        throws IOException, InterruptedException
    {
        final List<String> java = ChildJvm.command(HearsayCommand.class);
        java.addAll(1, ChildJvm.moduleFlags());
        final List<String> command = new ArrayList<>(List.of(
            "sh", "-c", "exec \"$@\" " + arguments + " --dir \"$0\"", GossipEngine.of(node).directory().toString()));
        command.addAll(java);
        final Process process =
            processes.fork(command, builder -> builder.redirectErrorStream(true).environment().put("LC_ALL", locale));
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(exitCode, process.waitFor(), output);
        return output;
    }
}
